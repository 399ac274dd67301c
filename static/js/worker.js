// Web worker that handles requests using the page's WebAssembly module. The first message supplies the URL of the
// page's script and the compiled module. In the single-file build, the script is prepended to this file instead.
//
// Each later request `{ id, text }` receives `{ id, text }`, or `{ id, failure }` if the handler throws. The texts are the
// JSON of a `Request` and a `Response` (`crates/controller/src/worker/request.rs`). If the request is `{"timed": request}`,
// a successful response starts with the processing time in milliseconds, excluding messaging.

const { promise: ready, resolve: resolveReady } = Promise.withResolvers?.() ?? deferred();

/** @returns {Pick<PromiseWithResolvers<any>, 'promise' | 'resolve'>} */
function deferred() {
  let resolve;
  const promise = new Promise((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

/** @param {{ script?: string, program: WebAssembly.Module }} message */
async function load({ script, program }) {
  const glue = globalThis.faultscope ?? (await import(script));
  await glue.default({ module_or_path: program });
  return glue;
}

/** @param {AppScript} glue @param {string} text */
async function handleRequest(glue, text) {
  const { timed } = JSON.parse(text);
  if (!timed) return glue.faultscope_handle_request(text);
  const startMs = performance.now();
  const response = await glue.faultscope_handle_request(JSON.stringify(timed));
  const elapsedMs = performance.now() - startMs;
  const { Ok, Err } = JSON.parse(response);
  return JSON.stringify(Err === undefined ? { Ok: `${elapsedMs} ${Ok}` } : { Err });
}

// The page supplies the JavaScript interpreter, which it has already compiled, and the user's binaries. It also makes the
// downloads, because it shows their progress.
/** @type {Map<number, (result: unknown) => void>} */
const pendingCalls = new Map();
let callCount = 0;
/** @type {(call: string) => (...values: string[]) => Promise<unknown>} */
const callPage =
  (call) =>
  async (...values) => {
    const callId = callCount++;
    const answer = new Promise((resolve) => pendingCalls.set(callId, resolve));
    postMessage({ call, callId, values });
    return (await answer) ?? Promise.reject(new Error(`${call} failed in the page`));
  };
globalThis.faultscopeHost = {
  download: callPage('download'),
  loadInterpreter: callPage('loadInterpreter'),
  readBinary: callPage('readBinary'),
};

// Handle requests one at a time, even while one is waiting for a download.
/** @type {Promise<unknown>} */
let queue = ready;

addEventListener('message', ({ data }) => {
  if (data.program) {
    resolveReady(load(data));
    return;
  }
  if ('result' in data) {
    pendingCalls.get(data.callId)(data.result);
    pendingCalls.delete(data.callId);
    return;
  }
  queue = queue
    .catch(() => {})
    .then(async () => {
      try {
        postMessage({ id: data.id, text: await handleRequest(await ready, data.text) });
      } catch (error) {
        postMessage({ id: data.id, failure: String(error) });
      }
    });
});
