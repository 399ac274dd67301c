// Host services for the app: the worker, files, image export and offline use. Hides the
// differences between a static site, the single-file build and a sandboxed iframe.

{
  const root = document.documentElement;
  const isEmbedded = root.dataset.embed !== undefined;
  /** @param {string} name */
  const metaContent = (name) => document.querySelector(`meta[name="faultscope-${name}"]`)?.content;
  /** @param {string} id */
  const inlineText = (id) => document.getElementById(id)?.textContent;
  /** @param {string[]} parts @param {string} type */
  const blobUrl = (parts, type) => URL.createObjectURL(new Blob(parts, { type }));
  /** @returns {null} */
  const ignoreFailure = () => null;
  const JS_MIME_TYPE = 'text/javascript';

  // Starts a worker and passes it the compiled module, to avoid a second download and compilation.
  /** @param {WebAssembly.Module} program */
  const spawnWorker = (program) => {
    const instance = startWorker();
    const script = document.querySelector('link[rel=modulepreload]')?.href;
    instance.postMessage({ script, program });
    instance.addEventListener('message', async ({ data }) => {
      /** @type {{ call?: 'download' | 'loadInterpreter' | 'readBinary', callId: number, values: [string] }} */
      const { call, callId, values } = data;
      if (!call) return;
      instance.postMessage({ callId, result: await faultscopeHost[call]?.(...values).catch(ignoreFailure) });
    });
    return instance;
  };

  const startWorker = () => {
    if (inlineText('glue'))
      return new Worker(blobUrl([inlineText('glue'), inlineText('worker')], JS_MIME_TYPE));
    const url = new URL(metaContent('worker'), document.baseURI).href;
    try {
      return new Worker(url, { type: 'module' });
    } catch {
      // An iframe with an opaque origin cannot start a worker from this URL, but a blob worker can import it.
      return new Worker(blobUrl([`import ${JSON.stringify(url)}`], JS_MIME_TYPE), { type: 'module' });
    }
  };

  /** @type {Map<string, Promise<ArrayBuffer | null>>} */
  const prefetchedFiles = new Map();

  // Requests `url` now, to answer the next `fetchText(path)` if it succeeds. Returns a function that cancels this.
  /** @param {string} path @param {string} url */
  const prefetchText = (path, url) => {
    prefetchedFiles.set(path, faultscopeHost.download(url).catch(ignoreFailure));
    return () => prefetchedFiles.delete(path);
  };

  // Returns the text of a file that is inlined in the page or served alongside it.
  /** @param {string} path */
  const fetchText = async (path) => {
    const inlineFiles = inlineText('files');
    if (inlineFiles)
      return JSON.parse(inlineFiles)[path] ?? Promise.reject(new Error(`${path}: not in this file`));
    const prefetched = await prefetchedFiles.get(path);
    prefetchedFiles.delete(path);
    return new TextDecoder().decode(prefetched ?? (await faultscopeHost.download(path)));
  };

  // Returns a function that calls `load` once, or again after a failure.
  /**
   * @template T
   * @param {() => Promise<T>} load
   */
  const once = (load) => {
    /** @type {Promise<T> | undefined} */
    let result;
    return () =>
      (result ??= load().catch((reason) => {
        result = undefined;
        throw reason;
      }));
  };

  // Returns the compiled JavaScript interpreter. `static/js/single-file-bootstrap.js` defines `inlineModule`.
  const loadInterpreter = once(async () => {
    if (inlineText('interpreter')) return faultscopeHost.inlineModule('interpreter');
    return WebAssembly.compile(await faultscopeHost.download(metaContent('interpreter')));
  });

  // An element reports no progress, and cannot be restarted. It is therefore added once its file is in the cache.
  /** @param {string} tag @param {{ src?: string, href?: string, rel?: string }} properties */
  const loadElement = async (tag, properties) => {
    await faultscopeHost.download(properties.src ?? properties.href);
    return new Promise((onload, onerror) => {
      document.head.append(Object.assign(document.createElement(tag), properties, { onload, onerror }));
    });
  };
  const loadEditor = once(
    async () =>
      inlineText('editor') ??
      Promise.all([
        loadElement('script', { src: metaContent('editor-script') }),
        loadElement('link', { rel: 'stylesheet', href: metaContent('editor-style') }),
      ]),
  );
  const loadVideoEncoder = once(
    async () =>
      faultscopeHost.createVideoEncoder ?? loadElement('script', { src: metaContent('video-encoder') }),
  );

  /** @returns {Promise<void>} */
  const nextTask = () =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => resolve(port1.close());
      port2.postMessage(null);
    });

  // Renders an SVG to a PNG at 2x scale.
  /** @param {string} svg */
  const svgToPng = async (svg) => {
    const image = new Image();
    const url = blobUrl([svg], 'image/svg+xml');
    try {
      image.src = url;
      await image.decode();
      const canvas = document.createElement('canvas');
      [canvas.width, canvas.height] = [image.naturalWidth * 2, image.naturalHeight * 2];
      canvas.getContext('2d').drawImage(image, 0, 0, canvas.width, canvas.height);
      return await new Promise((resolve, reject) => {
        canvas.toBlob(
          (blob) => (blob ? resolve(blob) : reject(new Error('failed to encode the PNG'))),
          'image/png',
        );
      });
    } finally {
      URL.revokeObjectURL(url);
    }
  };

  // Safari allows a write only during the click, so the item gets a promise.
  /** @param {string} svg */
  const copyAsPng = async (svg) =>
    navigator.clipboard.write([new ClipboardItem({ 'image/png': svgToPng(svg) })]);

  // The first paint may show only part of the shell; it is complete by the second frame after that. The timeout covers
  // off-screen iframes, which are never painted, and browsers that do not report paints.
  const shellPainted = new Promise((resolve) => {
    if (document.hidden) resolve(undefined);
    setTimeout(resolve, 500);
    const resolveAfterTwoFrames = () => requestAnimationFrame(() => requestAnimationFrame(resolve));
    new PerformanceObserver(resolveAfterTwoFrames).observe({ type: 'paint', buffered: true });
  });
  const waitForShell = () => shellPainted;

  // Resolves when optional work may run. A busy device is never idle, so the wait is limited.
  const IDLE_TIMEOUT_MS = 1000;
  const waitForIdle = () =>
    new Promise((resolve) => {
      if (navigator.connection?.saveData) return;
      if (globalThis.requestIdleCallback) requestIdleCallback(resolve, { timeout: IDLE_TIMEOUT_MS });
      else setTimeout(resolve);
    });

  const started = new Promise((resolve) => {
    addEventListener('faultscope-started', resolve);
  });
  const notifyStarted = () => dispatchEvent(new Event('faultscope-started'));
  globalThis.faultscopeHost = {
    spawnWorker,
    prefetchText,
    fetchText,
    loadInterpreter,
    loadEditor,
    loadVideoEncoder,
    svgToPng,
    copyAsPng,
    nextTask,
    waitForIdle,
    waitForShell,
    notifyStarted,
    tokens: () => undefined,
  };

  // Enables offline use. A waiting update activates once this page has loaded, unless another page still uses the old
  // version.
  /** @param {string} script */
  const registerServiceWorker = async (script) => {
    const { serviceWorker } = navigator;
    // On the first visit to a release's folder, the controller is the worker of the site's root.
    const isControlled = serviceWorker.controller?.scriptURL === new URL(script, document.baseURI).href;
    // Listen at once: an update that the previous page requested can activate while this one is starting.
    if (isControlled)
      serviceWorker.addEventListener('controllerchange', () => location.reload(), { once: true });
    const waiting = (await serviceWorker.getRegistration())?.waiting;
    await started;
    if (waiting && isControlled) waiting.postMessage('take over if alone');
    await serviceWorker.register(script, { updateViaCache: 'none' });
    if (isControlled) return;
    // On a first visit the worker sees none of this page's requests, some of which are for files that it caches on first use.
    const { active } = await serviceWorker.ready;
    new PerformanceObserver((list) =>
      active.postMessage({ used: list.getEntries().map(({ name }) => name) }),
    ).observe({ type: 'resource', buffered: true });
  };
  if (metaContent('offline') && !isEmbedded) {
    // Registration can fail for many reasons; the page still works online.
    registerServiceWorker(metaContent('offline')).catch((reason) =>
      console.debug('failed to register the service worker:', reason),
    );
  }
}
