// Drives the home page's content (`static/templates/home.html`), before and after the app has started.
//
// The content stays outside the app's element, so that starting the app moves neither it nor the focus. It is in the
// document only on the home page. `src/pages/home.rs` renders the figure that `#live-figure` names.

for (const home of document.querySelectorAll('.home')) {
  const root = document.documentElement;
  const app = document.getElementById('app');
  const [live, still] = [home.querySelector('#live-figure'), home.querySelector('.first-frame')];
  // There are none if `cargo xtask serve --labs` names no featured lab.
  const cards = [...home.querySelectorAll('.topic-cards button')];
  const actions = [...home.querySelectorAll('.hero-actions button')];
  let current = 0;

  const showStill = async () => {
    // The single-file build has no stills, and nothing to wait for.
    if (!home.isConnected || !cards.length || !document.querySelector('meta[name="faultscope-frames"]'))
      return;
    const size = matchMedia('(max-width: 560px)').matches ? 'narrow' : 'wide';
    const path = `stills/${cards[current].dataset.topic}.${size}.${root.lang}.svg`;
    if (still.dataset.path === path) return;
    // The gallery's pictures must not delay the first.
    if (!still.dataset.path) home.classList.add('awaits-still');
    still.dataset.path = path;
    still.replaceChildren();
    const markup =
      (await faultscopeHost
        .fetchText(path)
        .catch((reason) => console.debug('failed to load a still:', reason))) || '';
    // Some hosts answer a missing file with a page.
    if (still.dataset.path === path && markup.startsWith('<svg')) still.innerHTML = markup;
    home.classList.remove('awaits-still');
  };

  // Returns the figure's saved state in the address, with its separator. `src/pages/figure.rs` writes it.
  const linkedState = () => /&state=.*/.exec(location.hash)?.[0] ?? '';

  // Asks the app for the current figure, unless it has been asked and has not failed.
  const requestFigure = () => {
    if (!cards.length) return;
    const { topic, block } = cards[current].dataset;
    if (!home.isConnected || (live.dataset.topic === topic && !live.querySelector('.error-card'))) return;
    Object.assign(live.dataset, { topic, block: block + linkedState() });
    dispatchEvent(new Event('faultscope-figure'));
  };

  // The page's button stands in for the figure's: it takes that one's label, and keeps a press until it can pass it on.
  const syncAction = () => {
    const action = actions[current];
    const button = live.querySelector(`[data-lab="${cards[current].dataset.topic}"] .direct-controls .btn`);
    const label = button?.textContent ?? '';
    // Once there is nothing left to break, a puzzle comes next.
    if (button?.classList.contains('repair')) action.parentElement.classList.add('offers-puzzle');
    const isNew = label && !action.dataset.label;
    // An unchanged label keeps a browser's translation.
    if (action.dataset.label !== label) action.querySelector('b').textContent = action.dataset.label = label;
    if (button && action.hasAttribute('aria-busy')) {
      action.removeAttribute('aria-busy');
      button.click();
    } else if (
      isNew &&
      current === 0 &&
      !linkedState() &&
      !matchMedia('(prefers-reduced-motion: reduce)').matches
    ) {
      // A figure waits for its reader, but the page should open on a running system.
      live.querySelector('.play').click();
    }
  };

  /** @param {number} index */
  const markCard = (index) => {
    if (index !== current) actions[current].removeAttribute('aria-busy');
    current = index;
    cards.forEach((card, other) => {
      card.setAttribute('aria-pressed', String(other === index));
      actions[other].parentElement.hidden = other !== index;
    });
  };

  /** @param {number} index */
  const select = (index) => {
    if (index !== current) {
      const url = new URL(location.href);
      url.hash = index === 0 ? '' : `home:${cards[index].dataset.topic}`;
      history.replaceState(history.state, '', url);
    }
    markCard(index);
    showStill();
    requestFigure();
    syncAction();
  };

  cards.forEach((card, index) => {
    card.addEventListener('click', () => {
      select(index);
      live.scrollIntoView({ block: 'nearest' });
    });
    actions[index].addEventListener('click', () => {
      actions[index].setAttribute('aria-busy', 'true');
      select(index);
    });
  });
  live.addEventListener('click', requestFigure);

  // See src/state/progress.rs.
  const showProgress = () => {
    try {
      const lessons = (localStorage.getItem('faultscope.lessons') ?? '').split(' ');
      for (const card of home.querySelectorAll('.topic-list li')) {
        // Only listed items count, and not retired ones.
        /** @param {string[]} ids */
        const countDone = (ids) => ids.filter((id) => lessons.includes(`${card.dataset.topic}/${id}`)).length;
        const solved = card.querySelector('small');
        if (solved) {
          const count = countDone(solved.dataset.puzzles.split(' '));
          solved.hidden = count === 0;
          for (const text of solved.children)
            text.textContent = text.textContent.replace(/\d+/, String(count));
        } else {
          const listed = card.dataset.lessons.trim().split(' ');
          const count = countDone(listed);
          if (count) card.dataset.done = `✓ ${count} / ${listed.length}`;
        }
      }
    } catch (reason) {
      console.debug('storage is unavailable:', reason);
    }
  };

  // The browser would restore the position on Back before the content is there.
  home.addEventListener('click', ({ target }) => {
    if (/** @type {Element} */ (target).closest('a')) history.replaceState({ scrollY }, '');
  });

  // Suspends playback as in an embed; see src/platform/embed.rs.
  /** @param {boolean} isOffscreen */
  const setOffscreen = (isOffscreen) => {
    if (root.hasAttribute('data-offscreen') === isOffscreen) return;
    root.toggleAttribute('data-offscreen', isOffscreen);
    document.dispatchEvent(new Event('visibilitychange'));
  };
  const visibility = new IntersectionObserver(
    (entries) => home.isConnected && setOffscreen(!entries.at(-1).isIntersecting),
  );

  const followApp = () => {
    // The app empties its element before it first renders.
    if (!app.firstChild) return;
    const isShell = app.querySelector('.shell');
    const homeLink = /^(?:$|#home:([a-z-]*))/.exec(location.hash);
    if (!app.querySelector('.home-top') || (isShell && !homeLink)) {
      if (!home.isConnected) return;
      visibility.disconnect();
      setOffscreen(false);
      scrollTo(0, 0);
      home.remove();
      live.removeAttribute('data-topic');
      actions[current]?.removeAttribute('aria-busy');
      return;
    }
    if (!home.isConnected) {
      app.after(home);
      scrollTo(0, history.state?.scrollY ?? 0);
    }
    if (homeLink && cards.length) {
      const linked = cards.findIndex((card) => card.dataset.topic === homeLink[1]);
      markCard(Math.max(linked, 0));
    }
    showStill();
    showProgress();
    visibility.observe(live);
    if (!isShell) faultscopeHost.waitForIdle().then(requestFigure);
  };

  new MutationObserver(syncAction).observe(live, { subtree: true, childList: true, characterData: true });
  new MutationObserver(showStill).observe(root, { attributeFilter: ['lang'] });
  new MutationObserver(followApp).observe(app, { childList: true });
  addEventListener('hashchange', () => {
    // The address may have other moves in the same topic.
    live.removeAttribute('data-topic');
    followApp();
  });
  followApp();
}
