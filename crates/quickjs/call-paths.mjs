// Prints `FUNCTIONS` for `build/suspension.rs`: the functions that are active in each way of calling JavaScript.
// The package's module has no names, so this reads their indices from stack traces.
//
// Usage: node call-paths.mjs PACKAGE/quickjs.wasm

import { readFileSync } from 'node:fs';

const PROGRAM = `
  const read = () => { probe(); return 1; };
  read.call(); read.apply(); read.apply(null, []); read.bind()(); read(...[]); Reflect.apply(read, null, []);
  class Base { constructor() { read(); } get line() { return read(); } }
  class Derived extends Base { field = read(); }
  new Derived().line; new Base(...[]);
  [0].forEach(read); [0].map(read); [0].reduce(read, 0); [0].find(read); [0].flatMap(read); Array.from({ length: 1 }, read);
  new Set([0]).forEach(read);
  function* lines() { yield read(); }
  const iterable = { [Symbol.iterator]: () => ({ next: () => ({ done: read() }) }) };
  for (const create of [lines, () => iterable, function* () { yield* lines(); }]) {
    for (const line of create());
    const [first] = create();
    [...create()];
  }
  lines().next();
  new Promise(read); queueMicrotask(read); Promise.resolve().then(read).finally(read); Promise.resolve({ then: read });
  (async () => {
    read();
    for await (const line of lines()) read();
    for await (const line of (async function* () { yield read(); await 0; yield read(); })());
  })();
`;

Error.stackTraceLimit = Infinity;
const found = new Set();
const module = new WebAssembly.Module(readFileSync(process.argv[2]));
const imports = {};
for (const entry of WebAssembly.Module.imports(module)) imports[entry.module] = { ...imports[entry.module], [entry.name]: () => 0 };
imports.env.host_call = () => {
  for (const [, index] of new Error().stack.matchAll(/wasm-function\[(\d+)\]/g)) found.add(Number(index));
  return api.qjs_get_true();
};
const api = new WebAssembly.Instance(module, imports).exports;
const allocate = (text) => {
  const address = api.wasm_malloc(text.length + 1);
  Buffer.from(api.memory.buffer).write(`${text}\0`, address);
  return address;
};

api._initialize();
api.qjs_init();
const name = allocate('probe');
const probe = api.qjs_new_host_function(name, 0, 0);
api.qjs_set_prop_string(api.qjs_get_global(), name, probe);
api.qjs_call(probe, probe, 0, 0);
for (const source of [PROGRAM, 'probe(); await 0; probe();']) {
  const promise = api.qjs_eval(allocate(source), source.length, name, 1);
  while (api.qjs_is_job_pending()) api.qjs_execute_pending_job();
  if (api.qjs_promise_state(promise) !== 1) throw new Error(`the module failed: ${source}`);
}
console.log([...found].sort((a, b) => a - b).join(', '));
