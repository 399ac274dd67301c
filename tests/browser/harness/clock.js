// Runs first in every document under test, and defines `harness` with the page's virtual clock.
//
// Timers, idle callbacks and animation frames run only when the test asks for them, so what a test sees does not
// depend on the machine's speed. `Date.now` stays real, because the app uses it only to measure work. `performance.now`
// adds the virtual time to the real time, because the app also uses it to tell a burst of moves from moves with a pause.

{
  // The longest frame that the app plays in full.
  const FRAME_MS = 50;
  // The real time between two looks at a page that waits for the browser, a worker or a frame.
  const POLL_MS = 10;
  const { requestAnimationFrame, setTimeout, clearTimeout } = window;
  const realNowMs = performance.now.bind(performance);
  const frames = new Map(),
    timers = new Map();
  // Virtual ids start far above the browser's own.
  let nowMs = 0,
    lastId = 2 ** 30;
  // Work that ends by itself: downloads, compilations, and timers without a delay, which only yield to the browser.
  const tasks = new Set();
  // The number of downloads and compilations so far.
  let loadCount = 0;
  const busyWorkers = new Set();
  const wakers = [];

  const endTask = (task) => {
    if (tasks.delete(task) && tasks.size === 0) for (const wake of wakers.splice(0)) wake();
  };

  // Resolves in a task of its own, and so after every microtask and every message that is already posted.
  /** @returns {Promise<void>} */
  const nextTask = () =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => {
        port1.close();
        resolve();
      };
      port2.postMessage(null);
    });

  // Lets the app render, which it does in microtasks, without letting the browser paint.
  const flushMicrotasks = async () => {
    for (let turn = 0; turn < 20; turn++) await null;
  };

  // Resolves once no task is left, or after `timeoutMs`.
  const finishTasks = async (timeoutMs) => {
    await new Promise((resolve) => {
      wakers.push(resolve);
      setTimeout(resolve, timeoutMs);
    });
    await nextTask();
  };

  const run = async (callback) => {
    try {
      callback();
    } catch (error) {
      reportError(error);
    }
    await flushMicrotasks();
  };

  // Runs the requested animation frames without advancing the clock.
  const runFrames = async () => {
    for (const [id, callback] of [...frames]) if (frames.delete(id)) await run(() => callback(nowMs));
  };

  const tick = async () => {
    nowMs += FRAME_MS;
    const due = [...timers]
      .filter(([, { dueMs }]) => dueMs <= nowMs)
      .sort(([, a], [, b]) => a.dueMs - b.dueMs);
    // A timeout must not overtake the message that it waits for.
    if (due.length > 0) await nextTask();
    for (const [id, { callback }] of due) if (timers.delete(id)) await run(callback);
    await runFrames();
  };

  const install = () => {
    performance.now = () => realNowMs() + nowMs;
    window.requestAnimationFrame = (callback) => {
      frames.set(++lastId, callback);
      return lastId;
    };
    window.cancelAnimationFrame = (id) => {
      frames.delete(id);
    };
    window.setTimeout = (handler, delayMs, ...args) => {
      const callback = /** @type {Function} */ (handler);
      if (delayMs > 0) {
        timers.set(++lastId, { callback: () => callback(...args), dueMs: nowMs + Number(delayMs) });
        return lastId;
      }
      const id = setTimeout(() => {
        endTask(id);
        callback(...args);
      });
      tasks.add(id);
      return id;
    };
    window.clearTimeout = (id) => {
      timers.delete(id);
      clearTimeout(id);
      endTask(id);
    };
    window.requestIdleCallback = (callback) => window.setTimeout(callback, FRAME_MS);

    /** @type {[object, string[]][]} */
    const slowMethods = [
      [window, ['fetch']],
      [Response.prototype, ['arrayBuffer', 'json', 'text']],
      [Blob.prototype, ['arrayBuffer', 'text']],
      ...(crypto.subtle ? [/** @type {[object, string[]]} */ ([crypto.subtle, ['digest']])] : []),
      [WebAssembly, ['compile', 'compileStreaming', 'instantiate', 'instantiateStreaming']],
    ];
    for (const [owner, names] of slowMethods) {
      for (const name of names) {
        const original = owner[name];
        owner[name] = function (...args) {
          const promise = original.apply(this, args),
            task = `${name} ${++lastId}`;
          tasks.add(task);
          loadCount++;
          return promise.finally(() => endTask(task));
        };
      }
    }

    // The app yields through this between slices of long work.
    addEventListener('DOMContentLoaded', () => {
      const host = Reflect.get(window, 'faultscopeHost');
      if (!host?.nextTask) return;
      const original = host.nextTask;
      host.nextTask = () => {
        const task = `slice ${++lastId}`;
        tasks.add(task);
        return original().finally(() => endTask(task));
      };
    });

    const { postMessage, terminate } = Worker.prototype;
    const onWorkerMessage = ({ target }) => busyWorkers.delete(target);
    Worker.prototype.postMessage = function (...args) {
      Reflect.apply(postMessage, this, args);
      // The page posts to a new worker before it listens, so this runs before a listener posts the next request.
      this.addEventListener('message', onWorkerMessage);
      if (!this.isTerminated) busyWorkers.add(this);
    };
    Worker.prototype.terminate = function () {
      terminate.call(this);
      this.isTerminated = true;
      busyWorkers.delete(this);
    };
  };

  if (window === top) {
    install();
  } else {
    // A frame plays in real time, because the test cannot reach the clock of another origin. With the date standing
    // still, Yew never leaves an update half rendered to yield to the browser.
    const startMs = Date.now();
    Date.now = () => startMs;
  }

  window.harness = {
    now: () => nowMs,
    isBusy: () => tasks.size > 0,

    // Checks `condition` for up to `sliceMs`, whenever no task is left. Between checks, advances the clock by a frame if
    // `fastForward` is set. Resolves to true if the condition holds, and otherwise to the number of checks during which
    // the document was loaded and no worker was busy. The condition may return a promise, and may throw.
    async poll(condition, sliceMs, fastForward) {
      const deadline = realNowMs() + sliceMs;
      let attempts = 0;
      do {
        if (tasks.size > 0) {
          await finishTasks(sliceMs);
          continue;
        }
        try {
          if (await condition()) return true;
          this.lastError = undefined;
        } catch (error) {
          this.lastError = String(error);
        }
        const isWaiting = busyWorkers.size > 0;
        if (!isWaiting && document.readyState === 'complete') attempts++;
        if (fastForward && !isWaiting && frames.size + timers.size > 0) {
          await tick();
        } else {
          await runFrames();
          await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        }
      } while (realNowMs() < deadline);
      return attempts;
    },

    // Advances the clock by `durationMs`, one frame at a time.
    async advance(durationMs) {
      for (const endMs = nowMs + durationMs; nowMs < endMs;)
        await (tasks.size > 0 ? finishTasks(1000) : tick());
    },

    // Resolves once the browser has rendered the page, and the app has reacted to the resulting resize, scroll and
    // media events.
    async settle() {
      const finishAll = async () => {
        while (tasks.size > 0) await finishTasks(1000);
      };
      await finishAll();
      // Only a load needs another round. Yew yields after any slow frame, and an animation always has another.
      for (let seenLoads = -1; seenLoads !== loadCount;) {
        seenLoads = loadCount;
        await document.fonts.ready;
        await new Promise(requestAnimationFrame);
        await nextTask();
        await runFrames();
        await finishAll();
      }
    },

    describeClock() {
      const pending = `${frames.size} frames, ${timers.size} timers, ${busyWorkers.size} workers, tasks [${[...tasks]}]`;
      return `${nowMs} ms; pending: ${pending}`;
    },
  };
}
