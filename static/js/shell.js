// For a link to a run, shows only the linked lab in the app shell.

{
  const [, lab] = /^#(?:play:)?([a-z-]+)(?:[:/]|$)/.exec(location.hash) ?? [];
  const card = lab && document.querySelector(`.topic-list [data-topic="${lab}"]`);
  if (card) {
    const summary = document.createElement('div');
    summary.className = 'linked-lab';
    // The problem describes the lab's usual scenario, which a link's own settings or names may contradict.
    const hasOwnRun = /[;&]|%3B/i.test(location.hash);
    for (const part of card.querySelectorAll(hasOwnRun ? 'h3 a' : 'h3 a, .problem')) {
      const copy = document.createElement(part.matches('a') ? 'h3' : 'p');
      copy.append(...part.cloneNode(true).childNodes);
      summary.append(copy);
    }
    document.getElementById('loading').before(summary);
  }
  const { dataset } = document.documentElement;
  // A first frame is shown where the diagram will be, so lay out the shell as src/pages/lab/layout.rs does.
  if (dataset.firstFrame) {
    const main = document.querySelector('.shell main');
    const text = main.querySelectorAll('.linked-lab, #loading');
    const isSmall = matchMedia('(max-width: 760px), (max-height: 640px)').matches;
    main.className = `layout view-learn compact${isSmall ? ' small' : ''}`;
    main.innerHTML = '<div class="lesson-pane"></div><div class="diagram"></div>';
    main.firstElementChild.append(...text);
    main.parentElement.classList.remove('home-page');
  }
  const topic = lab && document.querySelector(`.topics [href="#${lab}"]`);
  if (topic) document.querySelector('.topics summary > span').innerHTML = topic.innerHTML;
  if (dataset.start === 'run') dataset.start = 'lab';

  // The pattern takes only what `atob` accepts. See `lesson_link.rs` in the framework.
  const [, encoded = ''] = /^#block=\d+\.((?:[\w-]{4})*(?:[\w-]{2,3})?)/.exec(location.hash) ?? [];
  const block = atob(encoded.replaceAll('-', '+').replaceAll('_', '/'));
  const blockLab = /^(?:lab|run) +([a-z-]+)/m.exec(block)?.[1];
  if (/^control\b/m.test(block)) dataset.figureLab = blockLab ?? '';

  // The embed page has a smaller style sheet for figures; see `xtask/src/postprocess/embed.rs`.
  /** @param {'figure' | 'player'} kind */
  const loadStyles = (kind) =>
    new Promise((resolve) => {
      const link = document.querySelector(`link[rel=${kind}-styles]`);
      // As with a link in the markup, the browser reports a failure, and the app starts anyway.
      if (link) Object.assign(link, { onload: resolve, onerror: resolve, rel: 'stylesheet' });
      else resolve(undefined);
    });
  const styled = faultscopeHost
    .waitForPageFile(loadStyles(dataset.figureLab === undefined ? 'player' : 'figure'))
    .then(faultscopeHost.waitForShell);
  faultscopeHost.waitForShell = () => styled;
  addEventListener('hashchange', () => loadStyles('player'));

  const linkedChunks = () => {
    if (['search', 'programmers', 'progress'].includes(lab)) return [];
    if (block) return ['figure', blockLab];
    return dataset.start === 'home' ? ['home'] : ['runs', lab];
  };

  // Prefetch this URL's chunks while the main module downloads. `static/js/chunk-loader.js` consumes them.
  const neededChunks = linkedChunks();
  if (dataset.embed !== undefined) neededChunks.push('embed');
  // The embed page leaves that to the loader, which knows what other frames have loaded.
  if (!document.querySelector('link[rel=chunk]')) globalThis.faultscopeEmbedChunks = neededChunks;
  globalThis.faultscopePrefetched = new Map();
  for (const link of document.querySelectorAll('link[rel=chunk]')) {
    if (!link.dataset.for.split(' ').some((chunk) => neededChunks.includes(chunk))) continue;
    // After a failure, the chunk loader tries again and reports it.
    const content = faultscopeHost
      .download(link.href, link.integrity)
      .catch(/** @returns {undefined} */ () => {});
    faultscopePrefetched.set(link.getAttribute('href'), content);
  }
}
