// Starts the single-file build from its inlined, compressed module. Makes no requests, so it works from a local file,
// where browsers block modules and fetches.

{
  /** @param {string} id */
  const decompress = (id) => {
    const compressed = atob(document.getElementById(id).textContent);
    const bytes = Uint8Array.from(compressed, (ch) => ch.charCodeAt(0));
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
    return new Response(stream, { headers: { 'Content-Type': 'application/wasm' } });
  };
  faultscopeHost.inlineModule = (id) => WebAssembly.compileStreaming(decompress(id));
  const start = async () => {
    const program = await faultscopeHost.inlineModule('program');
    await faultscope.default({ module_or_path: program });
  };
  start();
}
