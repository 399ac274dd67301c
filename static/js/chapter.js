// Enhances a chapter of the book, which is complete without it. One frame of `embed.html` covers the still of the step
// that plays; `static/js/embed-frame.js` is the other end of its messages. On a wide screen, that is the step being read.
// This runs before the first paint, so that nothing moves afterwards.

{
  const root = document.documentElement;
  const { lab, root: siteUrl, serviceWorker } = root.dataset;
  // The time for which scrolling must rest before a step plays.
  const REST_MS = 200;
  // The time after which a simulator that has not answered counts as failed.
  const LOAD_TIMEOUT_MS = 60000;
  const isWide = matchMedia('(min-width: 1100px) and (min-height: 540px)');
  const reducesMotion = matchMedia('(prefers-reduced-motion: reduce)');

  /** @type {<T>(use: (storage: Storage) => T) => T | null} */
  const withStorage = (use) => {
    try {
      return use(localStorage);
    } catch {
      return null; // Storage may be disabled; the defaults apply.
    }
  };
  const theme = withStorage((storage) => storage.getItem('faultscope.theme'));
  if (theme === 'light' || theme === 'dark') root.dataset.theme = theme;
  root.classList.add('scripted');

  /** @param {HTMLElement} step */
  const figureOf = (step) => step.querySelector(':scope > .passage > figure');

  // The frame, which runs commands in order. `onState` receives each report of its state.
  class Simulator {
    frame = document.createElement('iframe');
    /** @type {EmbedState | null} */
    state = null;
    /** @type {Set<() => void>} */
    #checks = new Set();
    /** @type {Map<number, { error?: string }>} */
    #replies = new Map();
    #nextId = 0;

    /** @param {string} lesson @param {(state: EmbedState) => void} onState */
    constructor(lesson, onState) {
      const options = new URLSearchParams({ managed: '', figure: '', lesson, lang: root.lang, theme: root.dataset.theme ?? '' });
      Object.assign(this.frame, { name: `faultscope?${options}`, title: 'Faultscope', inert: true, src: `${siteUrl}embed.html#${lab}` });
      addEventListener('message', ({ source, data }) => {
        if (!source || source !== this.frame.contentWindow) return;
        if (data?.faultscope === 'state') {
          this.state = data.state;
          onState(this.state);
        }
        if (data?.faultscope === 'done') this.#replies.set(data.id, data);
        if (data?.faultscope === 'error') this.error = data.message;
        for (const check of this.#checks) check();
      });
      document.body.append(this.frame);
    }

    // Waits for a condition on the frame's messages.
    /** @param {() => unknown} isMet @returns {Promise<void>} */
    until(isMet) {
      return new Promise((resolve, reject) => {
        const check = (isLate = false) => {
          if (!isMet() && !this.error && !isLate) return;
          this.#checks.delete(check);
          clearTimeout(timer);
          if (isMet()) resolve();
          else reject(new Error(this.error ?? 'the simulator did not answer'));
        };
        const timer = setTimeout(check, LOAD_TIMEOUT_MS, true);
        this.#checks.add(check);
        check();
      });
    }

    /** @param {string} command */
    async run(command) {
      await this.until(() => this.state);
      const id = this.#nextId++;
      this.frame.contentWindow.postMessage({ faultscope: 'command', id, command }, location.origin);
      await this.until(() => this.#replies.has(id));
      const { error } = this.#replies.get(id);
      this.#replies.delete(id);
      if (error) throw new Error(error);
    }
  }

  const enhance = () => {
    const steps = [...document.querySelectorAll('.lesson > .step')].filter(figureOf);
    const template = document.querySelector('template');
    // The step being read, the one that should be live, and the one that is.
    let /** @type {HTMLElement} */ current, /** @type {HTMLElement} */ wanted, /** @type {HTMLElement} */ live;
    /** @type {Simulator | undefined} */
    let simulator;
    /** @type {(() => Promise<void>) | undefined} */
    let nextJob;
    let isBusy = false;
    let restTimer = 0, sliderFrame = 0, stateAtMs = 0;

    /** @param {HTMLElement} step @param {string} state */
    const setButton = (step, state) => {
      const button = step.querySelector('.play');
      if (button.dataset.state === state) return;
      button.dataset.state = state;
      button.textContent = template.dataset[state];
    };

    // Lays the frame over the step's first row of pictures.
    /** @param {HTMLElement | undefined} step */
    const place = (step) => {
      if (!step || !simulator) return;
      const frames = [...figureOf(step).querySelectorAll('.frame')].filter((frame) => frame.offsetWidth);
      if (!frames.length) return;
      const row = frames.filter((frame) => frame.offsetTop === frames[0].offsetTop);
      for (const frame of frames) frame.classList.toggle('covered', row.includes(frame));
      const [first, last] = [row[0], row.at(-1)].map((frame) => frame.getBoundingClientRect());
      // The diagram and its controls must fit a phone that is held sideways.
      let [width, height, zoom] = [last.right - first.left, Math.min(first.height, innerHeight - 60), 1];
      let [left, top] = [first.left, first.bottom - height + scrollY];
      if (isWide.matches) {
        // The diagram has the layout of the still that it replaces, and is scaled like it.
        [width, height] = ['width', 'height'].map((name) => Number(row[0].querySelector('.wide').getAttribute(name)));
        zoom = Math.min(first.width / width, first.height / height);
        [left, top] = [(first.left + first.width / 2) / zoom - width / 2, (first.top + first.height / 2) / zoom - height / 2];
      }
      simulator.frame.style.zoom = String(zoom);
      for (const [name, px] of Object.entries({ left, top, width, height })) simulator.frame.style.setProperty(name, `${px}px`);
    };

    const moveSlider = () => {
      cancelAnimationFrame(sliderFrame);
      if (!live) return;
      const { paused, lesson: { isAnimating, elapsedUs, durationUs } } = simulator.state;
      // The state is reported only when it changes visibly.
      const nowUs = elapsedUs + (paused ? 0 : 1000 * (performance.now() - stateAtMs));
      if (!isBusy) live.querySelector('input').value = String(isAnimating && durationUs ? 100 * nowUs / durationUs : 100);
      if (!paused) sliderFrame = requestAnimationFrame(moveSlider);
    };

    /** @param {EmbedState} state */
    const showState = ({ paused, lesson, run, step }) => {
      stateAtMs = performance.now();
      if (!live) return;
      live.classList.toggle('playing', lesson.isAnimating);
      for (const sentence of live.querySelectorAll('[data-beat]')) sentence.classList.toggle('spoken', sentence.dataset.beat === `${lesson.beat}`);
      setButton(live, !lesson.isAnimating ? 'replay' : paused ? 'play' : 'pause');
      // The still's link leads to the step's end, and keeps an exercise's secret.
      const link = live.querySelector('.bar a');
      link.dataset.end ??= link.href;
      const isMidway = lesson.isAnimating && !live.matches('.exercise');
      link.href = isMidway ? `${siteUrl}#${run};t${step};${link.dataset.end.split(';').at(-1)}` : link.dataset.end;
      moveSlider();
    };

    // Runs a job after the one in progress. A later job replaces one that still waits, so animations never queue.
    /** @param {() => Promise<void>} job */
    const request = async (job) => {
      nextJob = job;
      if (isBusy) return;
      isBusy = true;
      while (nextJob) {
        [job, nextJob] = [nextJob, undefined];
        await job().catch((error) => {
          console.warn('faultscope: the figure cannot play:', error);
          const failed = wanted;
          simulator?.frame.remove();
          simulator = undefined;
          stop();
          if (failed) setButton(failed, 'failed');
        });
      }
      isBusy = false;
      moveSlider();
    };

    // Returns to the stills.
    const stop = () => {
      if (wanted) setButton(wanted, 'play');
      const link = live?.querySelector('.bar a');
      if (link) link.href = link.dataset.end;
      live?.classList.remove('live', 'playing');
      if (wanted && simulator) request(async () => simulator?.run('pause'));
      wanted = live = undefined;
    };

    /** @param {HTMLElement} step */
    const load = (step) => {
      simulator ??= new Simulator(step.parentElement.id, showState);
      place(step);
    };

    /** @param {HTMLElement} step */
    const play = (step) => {
      stop();
      wanted = step;
      if (!simulator?.state) setButton(step, 'loading');
      const { id } = step.parentElement;
      request(async () => {
        if (wanted !== step) return;
        load(step);
        await simulator.until(() => simulator.state);
        if (wanted === step && simulator.state.lesson.id !== id) {
          await simulator.run(`lesson ${id}`);
          await simulator.until(() => simulator.state.lesson.id === id);
        }
        if (wanted === step) await simulator.run(`lesson-step ${step.dataset.step}`);
        // Under reduced motion, only a replay shows the beats.
        if (wanted === step && reducesMotion.matches) await simulator.run('replay');
        if (wanted === step && step.querySelector('.question [open]')) await simulator.run('reveal');
        if (wanted !== step) return;
        live = step;
        live.classList.add('live');
        place(step);
        showState(simulator.state);
      });
    };

    /** @param {HTMLElement} step */
    const toggle = (step) => {
      if (wanted !== step) return play(step);
      const command = { play: 'play', pause: 'pause', replay: 'replay' }[step.querySelector('.play').dataset.state];
      if (live) request(() => simulator.run(command));
    };

    for (const step of steps.filter((step) => step.querySelector('[data-plays]'))) {
      step.querySelector('.bar').prepend(template.content.cloneNode(true));
      setButton(step, 'play');
      figureOf(step).addEventListener('click', ({ target }) => /** @type {Element} */ (target).closest('.frame, .play') && toggle(step));
      const slider = step.querySelector('input');
      slider.oninput = () => {
        const command = `step-percent ${slider.value}`;
        request(() => simulator.run(command));
      };
      step.querySelector('.question')?.addEventListener('toggle', () => live === step && request(() => simulator.run('reveal')), true);
    }

    // A lesson's first step begins at its heading.
    /** @param {HTMLElement} step */
    const topOf = (step) => (step.previousElementSibling.matches('h2') ? step.parentElement : step).getBoundingClientRect().top;
    let lastScrollY = scrollY;
    let hasPlayed = false;
    /** @type {HTMLElement | undefined} */
    let reached;
    let layout = '';
    const follow = () => {
      // Stills appear or change size in another layout, which would carry the reader to another lesson.
      const newLayout = `${innerWidth} ${isWide.matches}`;
      if (reached && layout !== newLayout) scrollBy(0, reached.getBoundingClientRect().top - innerHeight / 2 + 60);
      // The figure that plays may now be off the screen.
      if (layout !== newLayout && !isWide.matches) stop();
      const isForward = scrollY >= lastScrollY;
      [layout, lastScrollY] = [newLayout, scrollY];
      reached = steps.findLast((step) => topOf(step) <= innerHeight / 2);
      document.querySelector('a.language').hash = reached?.id ?? '';
      if (!isWide.matches) return;
      const step = reached ?? steps[0];
      if (step !== current) {
        stop();
        current?.classList.remove('current');
        current = step;
        current.classList.add('current');
        // Scrolling back shows last frames.
        hasPlayed = !isForward;
        for (const link of document.querySelectorAll('.top-bar nav a')) link.ariaCurrent = link.hash === `#${step.parentElement.id}` ? 'location' : null;
      }
      clearTimeout(restTimer);
      restTimer = setTimeout(() => {
        const index = steps.indexOf(step);
        for (const near of steps.slice(Math.max(index - 2, 0), index + 4)) near.querySelector('img.wide')?.removeAttribute('loading');
        if (document.readyState !== 'complete' || reducesMotion.matches || !reached) return;
        if (!hasPlayed && wanted !== step && step.querySelector('.play')) play(step);
        hasPlayed = true;
      }, REST_MS);
    };
    follow();
    addEventListener('scroll', follow, { passive: true });
    addEventListener('resize', follow);
    isWide.addEventListener('change', stop);
    new ResizeObserver(() => place(live)).observe(document.body);
    addEventListener('resize', () => place(live));

    const loadStills = () => Promise.allSettled([...document.images].map((image) => {
      image.loading = 'eager';
      return image.decode();
    }));
    addEventListener('beforeprint', loadStills);
    document.querySelector('.print').onclick = () => loadStills().then(() => print());

    // The other pages of the site take their language from storage.
    addEventListener('click', ({ target }) => withStorage((storage) => {
      const link = /** @type {Element} */ (target).closest('a');
      if (link?.hreflang || (link && !storage.getItem('faultscope.language'))) storage.setItem('faultscope.language', (link.hreflang || root.lang).slice(0, 2));
    }));

    addEventListener('load', () => {
      follow();
      // The simulator is ready by the time that the opening has been read.
      if (isWide.matches && !reducesMotion.matches && !simulator) request(async () => {
        load(current);
        await simulator.run('pause');
      });
      if (serviceWorker) keepOffline().catch((reason) => console.debug('failed to register the service worker:', reason));
    });
  };

  // Asks the service worker to cache this page and its figures. On a first visit, it has seen none of their requests.
  const keepOffline = async () => {
    await navigator.serviceWorker.register(serviceWorker, { updateViaCache: 'none' });
    const urls = new Set([location.href.split(/[?#]/)[0], ...[...document.images].map((image) => image.src)]);
    (await navigator.serviceWorker.ready).active.postMessage({ chapter: [...urls] });
  };

  addEventListener('DOMContentLoaded', enhance);
}
