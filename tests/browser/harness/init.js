// Runs first in every document under test, and defines `harness`.

addEventListener('faultscope-started', () => { window.programStarted = true; });

// Mark the user as a returning visitor, who sees the full interface.
try { localStorage.setItem('faultscope.whole', 'yes'); } catch { /* This frame has no storage. */ }

{
  // The longest frame that the app plays in full.
  const FRAME_MS = 50;
  const { requestAnimationFrame, cancelAnimationFrame, setTimeout, clearTimeout } = window;
  const frames = new Map(), timers = new Map();
  let skippedMs = 0, initialState;
  const now = () => performance.now() + skippedMs;

  // Track frame callbacks and timers, so that `skipFrame` can run them early.
  window.requestAnimationFrame = (callback) => {
    const id = requestAnimationFrame((time) => { frames.delete(id); callback(time + skippedMs); });
    frames.set(id, callback);
    return id;
  };
  window.cancelAnimationFrame = (id) => { frames.delete(id); cancelAnimationFrame(id); };
  window.setTimeout = (callback, delayMs = 0, ...args) => {
    const fire = () => { window.clearTimeout(id); callback(...args); };
    const id = setTimeout(fire, delayMs);
    timers.set(id, { fire, dueMs: now() + delayMs });
    return id;
  };
  window.clearTimeout = (id) => { timers.delete(id); clearTimeout(id); };

  // Lets the app render, which it does in microtasks, without letting the browser paint.
  const flushMicrotasks = async () => { for (let turn = 0; turn < 20; turn++) await null; };

  const skipFrame = async () => {
    skippedMs += FRAME_MS;
    for (const [id, { fire, dueMs }] of [...timers]) {
      if (!timers.has(id) || dueMs > now()) continue;
      fire();
      await flushMicrotasks();
    }
    for (const [id, callback] of [...frames]) {
      if (!frames.has(id)) continue;
      window.cancelAnimationFrame(id);
      callback(now());
      await flushMicrotasks();
    }
  };

  const setHash = (hash) => new Promise((resolve) => {
    addEventListener('hashchange', resolve, { once: true });
    location.hash = hash;
  });

  // Summarises the state that outlives a lab page: storage, and the globals that tests define.
  const sharedState = () => JSON.stringify([
    localStorage, sessionStorage, Object.keys(window).filter((name) => !name.startsWith('faultscope')),
  ]);

  window.harness = {
    now,

    // Resolves to whether `condition` holds within `timeoutMs`. It may throw while the page is loading.
    async poll(condition, timeoutMs, fastForward) {
      const holds = () => { try { return condition(); } catch { return false; } };
      const deadline = performance.now() + timeoutMs;
      for (let attempt = 1; !holds(); attempt++) {
        if (performance.now() > deadline) return false;
        if (fastForward && attempt % 20) await skipFrame().catch(reportError);
        else await new Promise((resolve) => setTimeout(resolve, 15));
      }
      return true;
    },

    // Makes CSS animations and transitions end as soon as they start.
    skipCssAnimations() {
      // Blank pages are used to inspect exported animations.
      if (location.protocol === 'about:') return;
      const finish = ({ target }) => target.getAnimations({ subtree: true })
        .filter((it) => it.timeline === document.timeline && Number.isFinite(it.effect.getComputedTiming().endTime))
        .forEach((it) => it.finish());
      for (const type of ['animationstart', 'transitionrun']) addEventListener(type, finish, true);
    },

    recordInitialState() { initialState = sharedState(); },

    // Returns whether the app is paused in a lab and the test has left nothing behind.
    isAppReusable: () => initialState !== undefined && initialState === sharedState()
      && document.querySelector('.app')?.dataset.playing === 'false',

    // Opens a run by way of the home page, which discards all of the previous lab page's state.
    async reopen(hash) {
      await setHash('');
      if (!await this.poll(() => !document.querySelector('.app').dataset.lab, 30_000)) throw new Error('no home page');
      await setHash(hash);
    },
  };
}
