// Loads WebAssembly chunks on demand. The build inserts this into the page's script after `CHUNKS`, which lists the URL
// and digest of each chunk's files. A file writes to fixed offsets in the main module's memory and function table, so
// one from another build would corrupt it. Files are therefore accepted only if their digest matches.
//
// The embeds of a page download, unpack and compile each file only once, provided that they have that page's origin.

/** @type {Map<string, Promise<unknown>>} */
const chunkFileCache = new Map();

// The window that lists the compiled modules.
const sharedScope = (() => {
  try {
    if (globalThis.faultscopeEmbedChunks && parent.origin === origin)
      return /** @type {typeof window} */ (parent);
  } catch {
    // The host page has another origin, or this frame is sandboxed.
  }
  return globalThis;
})();
// The list and its promises belong to that window, because a frame can be removed at any time.
sharedScope.faultscopeModules ??= new sharedScope.Map();

// A removed frame still runs its microtasks. A download that it listed then would never end, and other frames would wait for it.
let isPageHidden = false;
addEventListener('pagehide', () => {
  isPageHidden = true;
});
addEventListener('pageshow', () => {
  isPageHidden = false;
});

// Leaving a page cancels its downloads, which looks like a network failure. Such a page runs no further task.
/** @param {unknown} reason @returns {Promise<never>} */
const rejectUnlessUnloading = (reason) => new Promise((_, reject) => setTimeout(reject, 0, reason));

// The keys of the modules that this frame has listed.
/** @type {Set<string>} */
const ownKeys = new Set();

// Compiles the packed module that `download` returns, unless it is listed under `key`.
/** @param {string} key @param {() => Promise<ArrayBuffer>} download @returns {Promise<WebAssembly.Module>} */
const compileOnce = async (key, download) => {
  const modules = sharedScope.faultscopeModules;
  try {
    let listed = modules.get(key);
    // Another frame's download shows its progress in that frame, which may be out of view.
    if (listed && !ownKeys.has(key)) listed = faultscopeHost.waitForDownload(listed);
    const module = listed && (await listed);
    // A clone shares the code, but does not keep the other frame in memory.
    if (module) return module instanceof WebAssembly.Module ? module : structuredClone(module);
  } catch (reason) {
    console.debug('failed to share a module:', reason);
  }
  const compiled = download().then(compilePacked, rejectUnlessUnloading);
  if (isPageHidden) return compiled;
  ownKeys.add(key);
  modules.set(
    key,
    new sharedScope.Promise((resolve) => {
      // Whoever is waiting then loads the file itself, and reports its own failure.
      const withdraw = () => {
        modules.delete(key);
        resolve(undefined);
      };
      compiled.then(resolve, withdraw);
      addEventListener('pagehide', withdraw);
    }),
  );
  return compiled;
};

/** @param {ArrayBuffer} packed */
const compilePacked = (packed) => {
  const bytes = unpackModule(packed),
    module = WebAssembly.compile(bytes);
  // The compiler has its own copy, and the next garbage collection may be a minute away.
  for (const buffer of [packed, bytes.buffer]) buffer.transfer?.(0);
  return module;
};

/** @param {string | URL} path @param {string} [digest] */
const fetchBytes = (path, digest) => faultscopeHost.download(new URL(path, import.meta.url).href, digest);

// Returns a chunk's load function, which calls function table entry `callbackIndex` with `data` and 1 on success or 0
// on failure.
/** @type {(chunk: string) => (callbackIndex: number, data: number) => Promise<void>} */
const chunkLoader = (chunk) => async (callbackIndex, data) => {
  // The app would advise reloading, which cannot help, so it is left waiting.
  if (globalThis.faultscopeHost?.reportOmitted?.(chunk)) return;
  const files = CHUNKS[chunk] ?? [];
  const loaded = await Promise.all(files.map(loadChunkFile)).then(
    () => 1,
    (reason) => {
      console.error(`chunk ${chunk}:`, reason);
      return 0;
    },
  );
  wasm.__indirect_function_table.get(callbackIndex)(data, loaded);
};

// Loads a file once. Failures are evicted from the cache so that they can be retried.
/** @param {[path: string, digest: string]} file */
const loadChunkFile = ([path, digest]) => {
  if (!chunkFileCache.has(path)) {
    const pending = compileOnce(digest, () => fetchChunkFile(path, digest)).then((module) =>
      WebAssembly.instantiate(module, { __wasm_split: wasm }),
    );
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
  try {
    return (await prefetched) ?? (await fetchBytes(path, digest));
  } catch (reason) {
    if (reason.cause === 'version-mismatch') globalThis.dispatchEvent(new Event('faultscope-stale'));
    throw reason;
  }
};

// Downloads and compiles the main module, in place of wasm-bindgen's `fetch`.
/** @param {string | URL} url */
// biome-ignore lint/correctness/noUnusedVariables: the app's script uses it
const fetchMainModule = (url) => compileOnce(new URL(url, import.meta.url).href, () => fetchBytes(url));

// Prefetch an embed's chunks, and a figure's narrator. The app tries again when it needs one, and reports a failure then.
for (const [chunk, files] of Object.entries(CHUNKS)) {
  if (!globalThis.faultscopeEmbedChunks?.includes(chunk)) continue;
  const narrator = `lessons/${chunk}-narrator.txt`;
  if (chunk === document.documentElement.dataset.figureLab) faultscopeHost.prefetchText(narrator, narrator);
  for (const [path, integrity] of files) {
    compileOnce(integrity, () => fetchBytes(path, integrity)).catch(() => {});
  }
}

// Reverses `xtask/src/chunks/packing.rs`, which also defines the constants.
/** @param {ArrayBuffer} buffer */
const unpackModule = (buffer) => {
  const packed = new Uint8Array(buffer),
    header = new Uint32Array(buffer, 0, STREAM_COUNT + 3);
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
    const opcode = packed[cursors[0]++],
      streams = operandStreams[opcode];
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
const chunkImports = new Proxy(
  {},
  { get: (_, name) => chunkLoader(String(name).replace('__wasm_split_load_', '')) },
);
