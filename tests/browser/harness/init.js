// Runs after `clock.js` in every document under test, and adds the functions that know the app to `harness`.

addEventListener('faultscope-started', () => {
  window.programStarted = true;
});

// Mark the user as a returning visitor, who has left the Inspect drawer open. Links to lessons ignore this.
try {
  localStorage.setItem('faultscope.inspect', 'yes');
} catch {
  /* This frame has no storage. */
}

{
  let initialState;

  // The latest pointer events, which tell a missed element from a gesture that the browser did not take for a click.
  const inputs = [];
  for (const type of ['pointerdown', 'pointerup', 'pointercancel', 'contextmenu', 'click']) {
    addEventListener(
      type,
      (event) => {
        const { target, clientX, clientY, timeStamp } = /** @type {MouseEvent & { target: Element }} */ (
          event
        );
        const element = `${target.localName}.${target.getAttribute?.('class') ?? ''}`;
        inputs.push(
          `${type} on ${element} at ${Math.round(clientX)},${Math.round(clientY)}, ${Math.round(timeStamp)} ms`,
        );
        if (inputs.length > 6) inputs.shift();
      },
      { capture: true, passive: true },
    );
  }

  // Rasterising is half of the cost of playback. The painter starts each frame with `save`, so an empty clip there makes
  // Chromium discard its drawing. The canvases of exports are not in the document.
  const { prototype } = CanvasRenderingContext2D,
    { save, getImageData } = prototype;
  const isDiscarded = ({ canvas }) => canvas.isConnected && !harness.hasPixels;
  prototype.save = function () {
    save.call(this);
    if (isDiscarded(this)) this.clip(new Path2D());
  };
  prototype.getImageData = function (...args) {
    if (isDiscarded(this)) throw new Error('reading a canvas needs a view with `has_pixels`');
    return Reflect.apply(getImageData, this, args);
  };

  // Summarises the state that outlives a lab page: storage, and the globals that tests define.
  const sharedState = () =>
    JSON.stringify([
      localStorage,
      sessionStorage,
      Object.keys(window).filter((name) => !name.startsWith('faultscope')),
    ]);

  Object.assign(harness, {
    // Resolves once the app has seen the new fragment.
    /** @returns {Promise<void>} */
    setHash: (hash) =>
      new Promise((resolve) => {
        const before = location.hash;
        location.hash = hash;
        if (location.hash === before) resolve();
        else addEventListener('hashchange', () => resolve(), { once: true });
      }),

    // Makes CSS animations and transitions end as soon as they start.
    skipCssAnimations() {
      // Blank pages are used to inspect exported animations.
      if (location.protocol === 'about:') return;
      const hasEnd = (it) =>
        it.timeline === document.timeline && Number.isFinite(it.effect.getComputedTiming().endTime);
      const finish = ({ target }) => {
        for (const animation of target.getAnimations({ subtree: true }).filter(hasEnd)) animation.finish();
      };
      for (const type of ['animationstart', 'transitionrun']) addEventListener(type, finish, true);
    },

    // Returns whether an element exists, and no CSS animation is moving it.
    isAtRest: (element) =>
      element !== null &&
      !document
        .getAnimations()
        .some(
          (it) =>
            it instanceof CSSAnimation &&
            it.timeline === document.timeline &&
            it.playState === 'running' &&
            /** @type {KeyframeEffect} */ (it.effect).target.contains(element),
        ),

    recordInitialState() {
      initialState = sharedState();
    },

    // Returns whether the app is paused in a lab and the test has left nothing behind.
    isAppReusable: () =>
      initialState !== undefined &&
      initialState === sharedState() &&
      document.querySelector('.app')?.dataset.playing === 'false',

    // Describes the page for a failure report.
    describe() {
      const text = (selector) =>
        [...document.querySelectorAll(selector)].map((it) => it.textContent.trim().slice(0, 200));
      const app = document.querySelector('.app');
      return Object.entries({
        url: location.href.slice(0, 500),
        clock: harness.describeClock(),
        app: app && JSON.stringify({ class: app.className, ...app.dataset }),
        lesson: text('.lesson h2, .step-label, .lesson-nav .primary, .goal-status').join(' | '),
        sheet: document.querySelector('.sheet')?.className,
        messages: text('.notice, [role=alert]').join(' | '),
        focus: document.activeElement?.cloneNode().outerHTML.slice(0, 200),
        inputs: inputs.join('; '),
        'the condition threw': harness.lastError,
      })
        .filter(([, value]) => value)
        .map(([name, value]) => `  ${name}: ${value}`)
        .join('\n');
    },
  });
}
