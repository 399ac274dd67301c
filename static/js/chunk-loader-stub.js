// Chunk loader stub for unsplit builds. Every load succeeds immediately, and each chunk import forwards to the export
// of the same name. The build inserts this into the page's script.

// biome-ignore lint/correctness/noUnusedVariables: the app's script uses it
const chunkImports = new Proxy(
  {},
  {
    /** @type {(target: object, name: string) => (...args: number[]) => unknown} */
    get: (_, name) =>
      name.startsWith('__wasm_split_load_')
        ? (callbackIndex, data) => wasm.__indirect_function_table.get(callbackIndex)(data, 1)
        : (...args) => wasm[name.replace('_import_', '_export_')](...args),
  },
);
