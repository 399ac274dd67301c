// Brings the parts of the program that come when they are first needed. The build puts it into the page's script, with
// `PACKS` in front: for each part, the files that it needs, by address and digest. A file holds pieces of the program,
// which were cut out of it and go back to their places in its memory and its table of functions: a piece of another
// build would break it, so a file is taken by its digest or not at all.

const arrived = new Map();

// The program asks for a part: `done` is a place in its table, to be called with `data`, and 1 if the part is there.
const loader = (part) => async (done, data) => {
  const files = PACKS[part] ?? [];
  const isThere = await Promise.all(files.map(bring)).then(() => 1, (reason) => {
    console.error(`part ${part}:`, reason);
    return 0;
  });
  wasm.__indirect_function_table.get(done)(data, isThere);
};

// What failed is forgotten, so that it can be asked for again.
const bring = ([address, digest]) => {
  if (!arrived.has(address)) {
    const coming = ask(address, digest).then((module) => WebAssembly.instantiate(module, { __wasm_split: wasm }));
    arrived.set(address, coming);
    coming.catch(() => arrived.delete(address));
  }
  return arrived.get(address);
};

// The page may have asked already, before there was a program (`static/shell.js`).
const ask = async (address, digest) => {
  const early = globalThis.faultscopeEarly?.get(address);
  globalThis.faultscopeEarly?.delete(address);
  const place = new URL(address, import.meta.url);
  try {
    const answer = await (early ?? fetch(place, { integrity: digest }));
    if (answer.ok) return await answer.arrayBuffer();
  } catch {
    // Asked again below, past what the browser has kept.
  }
  try {
    const answer = await fetch(place, { integrity: digest, cache: 'reload' });
    if (answer.ok) return await answer.arrayBuffer();
    throw new Error(`${answer.status}`);
  } catch (reason) {
    // A browser does not say whether the line or the digest was wrong: what comes without a digest tells.
    const answer = await fetch(place, { cache: 'reload' }).catch(() => undefined);
    globalThis.faultscopeTrouble = answer ? 'changed' : 'line';
    throw reason;
  }
};

const parts = new Proxy({}, { get: (_, name) => loader(name.replace('__wasm_split_load_', '')) });
