// Blocks in each kind of call. `blocking.txt` has what Node.js logs.
const fs = require('fs');

const [file, byte, decoder] = [fs.openSync('/dev/stdin', 'r'), Buffer.alloc(2), new TextDecoder()];
function read() {
  let line = '';
  while (!line.endsWith('\n')) {
    fs.readSync(file, byte, 1, 1);
    byte.copy(byte, 0, 1);
    line += decoder.decode(byte.subarray(0, 1), { stream: true });
  }
  return JSON.parse(line).body.text;
}
const log = console.error;
function* lines() {
  for (;;) yield read();
}
class Base {
  field = read();
  get line() { return read(); }
}
const nest = (depth) => (depth === 0 ? read().length : 0.5 + nest(depth - 1));

setTimeout(() => {
  log('timer', read());
  setImmediate(() => {
    log('immediate', read());
    process.exit(3);
  });
}, 1);
process.nextTick(() => log('tick', read()));
const rejected = Promise.reject(new Error('handled after a read'));
log(read(), read.call(), read.apply(null, []), read.bind()(), read(...[]), Reflect.apply(read, null, []));
log([1, 2].map(read).join(), Array.from({ length: 2 }, read).join(), nest(100));
log(new (class extends Base {})().line);
rejected.catch((error) => log(error.message, read()));
try {
  for (const line of (function* () { yield* lines(); })()) throw line;
} catch (line) {
  log('catch', line, read());
} finally {
  log('finally', read());
}
(async () => {
  log(await new Promise((resolve) => resolve(read())), read());
  for await (const line of (async function* () { yield read(); yield read(); })()) log(line, read());
})();
