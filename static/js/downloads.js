// Downloads the site's files, and shows one status line for all of them while they are slow. A download that stalls or
// breaks midway stays pending until the user tries again, so its caller needs no code for either case.

{
  const TICK_MS = 250;
  const SLOW_MS = 1000;
  // The time without a received byte after which a retry is offered.
  const STALLED_MS = 8000;
  const TEXTS = {
    slow: ['Loading …', '正在加载……'],
    stalled: ['The download has stalled.', '下载停滞。'],
    // The browser does not report the progress of the page's own files.
    overdue: ['Loading is taking a long time.', '加载时间过长。'],
    broken: ['The connection broke during a download.', '下载过程中连接中断。'],
    retry: ['Try again', '重试'],
  };

  /** @typedef {{ state: 'stalled' | 'overdue' | 'broken', retry: () => void }} Wait The state applies once no bytes arrive. */
  /** @type {Set<Wait>} */
  const waits = new Set();
  let [elapsedMs, silentMs, receivedBytes, timer] = [0, 0, 0, 0];
  // The HTTP cache joins a new request to a stalled one for the same file, even to another frame's.
  let avoidsCache = false;

  const line = Object.assign(document.createElement('div'), { className: 'download-status' });
  const [message, amount, button] = ['span', 'span', 'button'].map((tag) =>
    line.appendChild(document.createElement(tag)),
  );
  message.role = 'status';
  amount.role = 'progressbar';
  button.className = 'btn';

  /** @param {keyof typeof TEXTS} key */
  const text = (key) => TEXTS[key][Number(document.documentElement.lang !== 'en')];
  /** @param {Wait['state']} state */
  const isAny = (state) => [...waits].some((wait) => wait.state === state);
  const currentState = () => {
    if (isAny('broken')) return 'broken';
    if (silentMs < STALLED_MS) return 'slow';
    return isAny('stalled') ? 'stalled' : 'overdue';
  };

  const render = () => {
    const state = currentState();
    const isShown = waits.size > 0 && (elapsedMs >= SLOW_MS || state === 'broken');
    const wasShown = line.isConnected;
    // A modal dialog makes the rest of the page inert.
    const container = document.querySelector('dialog[open]') ?? document.body;
    if (!isShown) line.remove();
    else if (line.parentNode !== container) container?.prepend(line);
    if (line.isConnected !== wasShown) faultscopeHost.reportDownloading?.(isShown);
    if (!isShown) return;
    // A screen reader would announce the same text again.
    if (message.textContent !== text(state)) message.textContent = text(state);
    amount.ariaLabel = text('slow');
    amount.textContent = amount.ariaValueText = `${Math.ceil(receivedBytes / 1000)} KB`;
    amount.hidden = state !== 'slow' || receivedBytes === 0;
    button.textContent = text('retry');
    button.hidden = state === 'slow';
  };

  // Counting ticks leaves out the time during which the page was busy or suspended, and could receive nothing.
  const tick = () => {
    elapsedMs += TICK_MS;
    silentMs += TICK_MS;
    timer = setTimeout(tick, TICK_MS);
    render();
  };

  const retry = () => {
    const hasStalled = silentMs >= STALLED_MS;
    avoidsCache ||= hasStalled && waits.size > 0;
    for (const wait of [...waits]) if (hasStalled || wait.state === 'broken') wait.retry();
    silentMs = 0;
  };
  button.onclick = retry;
  addEventListener('online', retry);

  // Shows the status line until `use` has finished.
  /** @type {<T>(wait: Wait, use: () => Promise<T>) => Promise<T>} */
  const track = async (wait, use) => {
    if (waits.size === 0) {
      elapsedMs = silentMs = receivedBytes = 0;
      timer = setTimeout(tick, TICK_MS);
    }
    waits.add(wait);
    try {
      return await use();
    } finally {
      waits.delete(wait);
      if (waits.size === 0) clearTimeout(timer);
      render();
    }
  };

  // Returns the content if it has the digest, which is written as for `integrity` and may be truncated.
  /** @param {ArrayBuffer} content @param {string} url @param {string} digest @param {AbortSignal} signal */
  const verify = async (content, url, digest, signal) => {
    // Outside a secure context only `fetch` can check a digest, and it then reports no progress. It reads the cached copy.
    if (!crypto.subtle)
      return (await fetch(url, { integrity: digest, cache: 'force-cache', signal })).arrayBuffer();
    const actual = new Uint8Array(await crypto.subtle.digest('SHA-256', content));
    if (!`sha256-${btoa(String.fromCharCode(...actual))}`.startsWith(digest)) throw new Error('wrong digest');
    return content;
  };

  // Makes one attempt. An error's cause is `broken`, or the name of a `LoadFailure` (src/components/error_card.rs).
  /** @param {string} url @param {string | undefined} digest @param {RequestInit} options */
  const receive = async (url, digest, options) => {
    /** @type {(cause: typeof faultscopeLoadFailure | 'broken') => (detail: unknown) => never} */
    const fail = (cause) => (detail) => {
      throw new Error(`${url}: ${detail}`, { cause });
    };
    const response = await fetch(url, options).catch(fail('network'));
    if (!response.ok) fail(response.status === 404 ? 'version-mismatch' : 'network')(response.status);
    const counter = new TransformStream({
      transform(bytes, output) {
        receivedBytes += bytes.length;
        silentMs = 0;
        output.enqueue(bytes);
      },
    });
    const content = await new Response(response.body?.pipeThrough(counter))
      .arrayBuffer()
      .catch(fail('broken'));
    // `static/js/offline.js` adds this header to a file that it has yet to cache.
    const expected = digest ?? response.headers.get('Faultscope-Digest');
    return expected
      ? verify(content, url, expected, options.signal).catch(fail('version-mismatch'))
      : content;
  };

  // Returns a file's content. Rejects if the server does not answer, or the file is missing or lacks the digest.
  /** @type {FaultscopeHost['download']} */
  const download = (url, digest) => {
    /** @type {Wait} */
    const wait = { state: 'stalled', retry() {} };
    return track(wait, async () => {
      /** @type {Error | undefined} */
      let firstError;
      for (let attempt = 0; ; attempt++) {
        const controller = new AbortController();
        const { signal } = controller;
        Object.assign(wait, { state: 'stalled', retry: () => controller.abort() });
        try {
          // The HTTP cache may hold another version.
          const cache = attempt > 0 || avoidsCache ? 'reload' : 'default';
          return await receive(url, digest, { signal, cache });
        } catch (error) {
          if (attempt === 0) firstError = error;
          if (attempt === 0 || signal.aborted) continue;
          // A connection that has broken may also refuse the automatic second attempt.
          const isStillDown = attempt === 1 && firstError.cause === 'broken' && error.cause === 'network';
          if (error.cause !== 'broken' && !isStillDown) {
            globalThis.faultscopeLoadFailure = error.cause;
            throw error;
          }
          await new Promise((retry) => Object.assign(wait, { state: 'broken', retry }));
        }
      }
    });
  };

  // Waits for a download that this page does not control. Resolves to `undefined` if the user wants to try again instead.
  /** @type {FaultscopeHost['waitForDownload']} */
  const waitForDownload = (promise) => {
    /** @type {Wait} */
    const wait = { state: 'overdue', retry() {} };
    const abandoned = new Promise((resolve) => {
      wait.retry = () => resolve(undefined);
    });
    return track(wait, () => Promise.race([promise, abandoned]));
  };

  // Waits for a file that the page's markup names. Only a reload requests it again.
  /** @type {FaultscopeHost['waitForPageFile']} */
  const waitForPageFile = async (promise) => {
    if (!(await waitForDownload(promise.then(() => true)))) location.reload();
  };

  Object.assign(faultscopeHost, { download, waitForDownload, waitForPageFile });
  // This event follows the download of the page itself, and of the app's script.
  waitForPageFile(new Promise((resolve) => addEventListener('DOMContentLoaded', resolve)));
}
