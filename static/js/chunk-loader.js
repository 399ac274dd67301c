// Loads WebAssembly chunks on demand. The build inserts this into the page's script after `CHUNKS`, which lists the URL
// and digest of each chunk's files. A file writes to fixed offsets in the main module's memory and function table, so
// one from another build would corrupt it. Files are therefore accepted only if their digest matches.

/** @type {Map<string, Promise<unknown>>} */
const chunkFileCache = new Map();

// Returns a chunk's load function, which calls function table entry `callbackIndex` with `data` and 1 on success or 0
// on failure.
/** @type {(chunk: string) => (callbackIndex: number, data: number) => Promise<void>} */
const chunkLoader = (chunk) => async (callbackIndex, data) => {
  const files = CHUNKS[chunk] ?? [];
  const loaded = await Promise.all(files.map(loadChunkFile)).then(() => 1, (reason) => {
    console.error(`chunk ${chunk}:`, reason);
    return 0;
  });
  wasm.__indirect_function_table.get(callbackIndex)(data, loaded);
};

// Loads a file once. Failures are evicted from the cache so that they can be retried.
/** @param {[path: string, digest: string]} file */
const loadChunkFile = ([path, digest]) => {
  if (!chunkFileCache.has(path)) {
    const pending = fetchChunkFile(path, digest).then((module) => WebAssembly.instantiate(unpackModule(module), { __wasm_split: wasm }));
    chunkFileCache.set(path, pending);
    pending.catch(() => chunkFileCache.delete(path));
  }
  return chunkFileCache.get(path);
};

// Fetches a file, reusing any request that `static/js/shell.js` made before the app started.
/** @param {string} path @param {string} digest */
const fetchChunkFile = async (path, digest) => {
  const prefetched = globalThis.faultscopePrefetched?.get(path);
  globalThis.faultscopePrefetched?.delete(path);
  const url = new URL(path, import.meta.url);
  try {
    const response = await (prefetched ?? fetch(url, { integrity: digest }));
    if (response.ok) return await response.arrayBuffer();
  } catch {
    // Retry below, bypassing the HTTP cache.
  }
  try {
    const response = await fetch(url, { integrity: digest, cache: 'reload' });
    if (response.ok) return await response.arrayBuffer();
    throw new Error(`${response.status}`);
  } catch (reason) {
    // Browsers report network and integrity errors alike; a fetch without the digest distinguishes them.
    const response = await fetch(url, { cache: 'reload' }).catch(() => false);
    globalThis.faultscopeLoadFailure = response ? 'version-mismatch' : 'network';
    if (response) globalThis.dispatchEvent(new Event('faultscope-stale'));
    throw reason;
  }
};

// Downloads the main module, in place of wasm-bindgen's `fetch`.
/** @param {string | URL} url */
// biome-ignore lint/correctness/noUnusedVariables: the app's script uses it
const fetchMainModule = async (url) => {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return unpackModule(await response.arrayBuffer());
};

// Reverses `xtask/src/chunks/packing.rs`, which also defines the constants.
/** @param {ArrayBuffer} buffer */
const unpackModule = (buffer) => {
  const packed = new Uint8Array(buffer), header = new Uint32Array(buffer, 0, STREAM_COUNT + 3);
  let offset = header.byteLength;
  const cursors = header.subarray(1).map((length) => {
    offset += length;
    return offset - length;
  });
  const [before, after] = cursors.subarray(STREAM_COUNT);
  const module = new Uint8Array(header[0]);
  const codeEnd = module.length - (packed.length - after);
  const operandStreams = Array.from({ length: 256 }, (_, opcode) => OPERAND_STREAMS[opcode] ?? []);
  for (let at = after - before, start = at; at < codeEnd;) {
    const opcode = packed[cursors[0]++], streams = operandStreams[opcode];
    if (opcode === TERMINATOR) {
      const size = [];
      for (let rest = at - start; rest > 0; rest >>= 7) size.push(rest > 0x7f ? rest | 0x80 : rest);
      module.copyWithin(start + size.length, start, at).set(size, start);
      start = at += size.length;
    } else {
      module[at++] = opcode === ESCAPE ? packed[cursors[0]++] : opcode;
    }
    for (let operand = 0; operand < streams.length; operand++) {
      do module[at] = packed[cursors[streams[operand]]++];
      while (module[at++] & 0x80);
    }
  }
  module.set(packed.subarray(before, after));
  module.set(packed.subarray(after), codeEnd);
  return module;
};

// biome-ignore lint/correctness/noUnusedVariables: the app's script uses it
const chunkImports = new Proxy({}, { get: (_, name) => chunkLoader(String(name).replace('__wasm_split_load_', '')) });
