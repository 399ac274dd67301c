// Installs the packages into copies of the projects in `examples/embedding`, as the guide for authors describes, and plays their
// embeds in Chromium. Run these tests with `cargo xtask test dist hosts`.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { chromium } from 'playwright-core';

import { TIMEOUT_MS, freePort, run, withServer } from './processes.mjs';
import { SCREENS, checkDeck } from './slides.mjs';
import { writeSveltePage } from './svelte.mjs';

const { CHROME, FAULTSCOPE_EXAMPLES, FAULTSCOPE_NPM_TARBALL, FAULTSCOPE_SITE_ARCHIVE, FAULTSCOPE_WHEEL } =
  process.env;
const { FAULTSCOPE_CLI, FAULTSCOPE_PLAYER_ARCHIVE } = process.env;
// The folder OUTPUT is served at SITE_URL, under a sub-path.
const { FAULTSCOPE_OUTPUT: OUTPUT, FAULTSCOPE_URL: SITE_URL } = process.env;
// Optional: the names of the generators to test, separated by commas, and a folder in which to keep their sites.
const { FAULTSCOPE_HOSTS, FAULTSCOPE_KEEP_SITES } = process.env;
const BASE_PATH = new URL(SITE_URL).pathname;

const PYTHON = '.venv/bin/python';
const NPM_INSTALL = ['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', FAULTSCOPE_NPM_TARBALL];
const pipInstall = (...args) => [
  ['python3', '-m', 'venv', '.venv'],
  [PYTHON, '-m', 'pip', 'install', '--no-compile', FAULTSCOPE_WHEEL, ...args],
];

// `links` lead from the home page to nested pages. `serve` starts the development server, which serves at `servePath`.
// Generators with client-side navigation have `isRouterReady`, which runs in the page. It also tells when one that `hydrates` has.
// `deck` is the path of a slide show. `hasFigures` is set if the site has the page of figures. `copied` is what a plugin installs.
const GENERATORS = {
  mkdocs: {
    copied: { folder: 'assets/faultscope', labs: ['commit', 'raft', 'ring'] },
    hasFigures: true,
    install: [...pipInstall('-r', 'requirements.txt'), [FAULTSCOPE_CLI, 'stills', 'docs']],
    build: [PYTHON, '-m', 'mkdocs', 'build', '--strict', '--site-dir', OUTPUT],
    serve: (port) => [PYTHON, '-m', 'mkdocs', 'serve', '--dev-addr', `127.0.0.1:${port}`],
    // The server adds its live-reload script to every HTML file, and the frame's Content-Security-Policy blocks it.
    serveError: /\/embed\.html\S*: .*inline script/,
    isRouterReady: () =>
      performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/sitemap.xml')),
    checksPaths: true,
  },
  sphinx: {
    copied: { folder: '_static/faultscope', labs: ['raft'] },
    install: [...pipInstall('-r', 'requirements.txt'), [FAULTSCOPE_CLI, 'stills', '.']],
    // `dirhtml` puts a page one level deeper than its source file, so unresolved paths would fail.
    build: [PYTHON, '-m', 'sphinx', '--builder', 'dirhtml', '--fail-on-warning', '.', OUTPUT],
    links: ['how elections work', 'how failover works'],
    checksPaths: true,
  },
  mdbook: {
    hasFigures: true,
    install: [['python3', '-m', 'zipfile', '--extract', FAULTSCOPE_PLAYER_ARCHIVE, 'src']],
    build: ['mdbook', 'build', '--dest-dir', OUTPUT],
    serve: (port) => ['mdbook', 'serve', '--hostname', '127.0.0.1', '--port', port],
    servePath: '/',
  },
  vitepress: {
    install: [NPM_INSTALL, ['npx', 'faultscope', 'copy', 'docs/public/faultscope', '--labs', 'raft']],
    build: ['npx', 'vitepress', 'build', 'docs', '--outDir', OUTPUT],
    serve: (port) => ['npx', 'vitepress', 'dev', 'docs', '--host', '127.0.0.1', '--port', port],
    isRouterReady: () => '__vue_app__' in document.getElementById('app'),
    hydrates: true,
  },
  vuepress: {
    install: [
      NPM_INSTALL,
      ['npx', 'faultscope', 'copy', 'docs/.vuepress/public/faultscope', '--labs', 'raft'],
    ],
    build: ['npx', 'vuepress', 'build', 'docs', '--dest', OUTPUT],
    serve: (port) => ['npx', 'vuepress', 'dev', 'docs', '--host', '127.0.0.1', '--port', port],
    isRouterReady: () => '__vue_app__' in document.getElementById('app'),
    hydrates: true,
  },
  docusaurus: {
    hasFigures: true,
    install: [NPM_INSTALL, ['npx', 'faultscope', 'copy', 'static/faultscope', '--labs', 'raft,ring,commit']],
    build: ['npx', 'docusaurus', 'build', '--out-dir', OUTPUT],
    serve: (port) => ['npx', 'docusaurus', 'start', '--no-open', '--host', '127.0.0.1', '--port', port],
    isRouterReady: () => document.documentElement.dataset.hasHydrated === 'true',
    hydrates: true,
  },
  quarto: {
    install: [['python3', '-m', 'zipfile', '--extract', FAULTSCOPE_SITE_ARCHIVE, '.']],
    build: ['quarto', 'render', '--output-dir', OUTPUT],
    deck: 'guide/slides.html',
  },
  revealjs: {
    install: [
      NPM_INSTALL,
      ['npx', 'faultscope', 'copy', 'faultscope', '--labs', 'raft,ring', '--with', 'practice'],
    ],
    build: ['cp', '-R', '.', OUTPUT],
    links: [],
    deck: 'index.html',
  },
  marp: {
    install: [NPM_INSTALL, ['npx', 'faultscope', 'copy', join(OUTPUT, 'faultscope')]],
    build: ['npx', 'marp', '--html', 'slides.md', '--output', join(OUTPUT, 'index.html')],
    links: [],
    deck: 'index.html',
  },
};

// Text that each embed of a nested page shows while it plays. The last embed has no lesson.
const LESSON_TEXTS = [
  /(Frankfurt|Dublin|Paris) is the primary of our config store/,
  /wins the first election/,
  null,
];

const FIGURES = [
  { button: 'Add server', outcome: 'store-d' },
  { button: 'Crash Checkout', outcome: 'Restart Checkout' },
];

// A tenth of what every copy had at commit 95391279, and three tenths of a notebook's output.
const [MAX_LAB_FILES, MAX_LAB_BYTES, MAX_NOTEBOOK_BYTES] = [85, 3_900_000, 2_420_000];
// A block for each extra, and a function that waits until its frame works.
const EXTRAS = [
  {
    part: 'chart',
    block: 'lab ring\nexperiment ring-balance',
    use: (frame) => frame.locator('.block-view svg text').first().waitFor(),
  },
  {
    part: 'practice',
    block: 'lab raft\nsetup',
    use: (frame) => frame.getByRole('textbox').first().waitFor(),
  },
  {
    part: 'puzzle',
    block: 'raft/two-leaders',
    use: (frame) =>
      frame
        .getByRole('button', { name: /Hint|Start/ })
        .first()
        .waitFor(),
  },
];

const browser = await chromium.launch({ executablePath: CHROME });
after(() => browser.close());

/** Empties OUTPUT, and returns a new folder outside the repository that is removed after the test. */
function prepareFolders(t) {
  rmSync(OUTPUT, { recursive: true, force: true });
  mkdirSync(OUTPUT);
  const folder = mkdtempSync(join(tmpdir(), 'faultscope-host-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Opens `url` and calls `use` with the page. Fails on any exception or console error other than `expectedError`. */
async function withPage(url, use, expectedError) {
  const page = await browser.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.stack));
  page.on('console', (message) => {
    const source = message.location().url;
    const text = `${source}: ${message.text()}`;
    if (message.type() === 'error' && !source.endsWith('/favicon.ico') && !expectedError?.test(text))
      errors.push(text);
  });
  // A timeout is reported together with the page's errors, which usually explain it.
  await page
    .goto(url)
    .then(() => use(page))
    .catch((error) => errors.push(error.stack));
  await page.close();
  assert.deepEqual(errors, []);
}

/** Starts an embed and waits until its run advances and it shows `lessonText`. */
async function play(embed, lessonText) {
  await embed.scrollIntoViewIfNeeded();
  await embed.evaluate((element) => element.play());
  if (lessonText) await embed.frameLocator('iframe').getByText(lessonText).first().waitFor();
  const element = await embed.elementHandle();
  await embed.page().waitForFunction((element) => element.currentStep > 3, element);
  await embed.evaluate((element) => element.pause());
}

/** Plays the embeds of a nested page, and checks that each block has been replaced exactly once. */
async function playAll(page) {
  const embeds = page.locator('fault-scope');
  await embeds.nth(LESSON_TEXTS.length - 1).waitFor();
  for (const [index, text] of LESSON_TEXTS.entries()) await play(embeds.nth(index), text);
  assert.equal(await embeds.count(), LESSON_TEXTS.length);
  assert.equal(await page.locator('pre:visible').count(), 0);
}

/** Reaches each nested page through a link and then by reloading, which hydrates server-rendered markup. */
async function checkSite(url, generator, expectedError) {
  const { links = ['how elections work'], isRouterReady } = generator;
  for (const name of links) {
    await withPage(
      url,
      async (page) => {
        const link = page.getByRole('link', { name });
        await link.waitFor();
        // A link is an ordinary one until the router has started.
        if (isRouterReady) await page.waitForFunction(isRouterReady);
        await page.evaluate(() => (window.isFirstDocument = true));
        await link.click();
        await playAll(page);
        assert.equal(await page.evaluate(() => 'isFirstDocument' in window), Boolean(isRouterReady));
        await page.reload();
        // Docusaurus replaces its blocks, and so their embeds, once it has hydrated.
        if (generator.hydrates) await page.waitForFunction(isRouterReady);
        await playAll(page);
      },
      expectedError,
    );
  }
}

/** Returns the text of each heading, paragraph, item and block of code. */
function textsOf(page) {
  return page.locator('h1, h2, h3, p, li, pre').allTextContents();
}

/**
 * Opens `url`, and waits until no request has been open for half a second. Playwright's own `networkidle` may never come once
 * a frame has changed its address.
 */
async function gotoUntilIdle(page, url) {
  const open = new Set();
  let endedMs = 0;
  const onEnd = (request) => {
    open.delete(request);
    endedMs = Date.now();
  };
  page.on('request', (request) => open.add(request));
  page.on('requestfinished', onEnd);
  page.on('requestfailed', onEnd);
  await page.goto(url);
  const deadlineMs = Date.now() + 60_000;
  while (open.size > 0 || Date.now() - endedMs < 500) {
    assert.ok(
      Date.now() < deadlineMs,
      `${url} is still loading ${[...open].map((request) => request.url())}`,
    );
    await page.waitForTimeout(50);
  }
}

/** Runs in a page, and logs an error if a script changes how one of its nodes leads to others. */
function reportRedefinedNodes() {
  Object.defineProperty = new Proxy(Object.defineProperty, {
    apply(define, self, [target, name, descriptor]) {
      if (
        ['nextSibling', 'nodeType'].includes(name) &&
        target instanceof Node &&
        !Object.hasOwn(target, 'constructor')
      )
        console.error(`${name} of ${target.nodeName} was redefined`);
      return define.call(self, target, name, descriptor);
    },
  });
}

/** Returns the texts of a page once its scripts have run. `loader` says whether the embeds' is `absent`, `first` or `last`. */
async function readTexts(url, { isRouterReady, hydrates }, loader) {
  let texts;
  await withPage('about:blank', async (page) => {
    let hostReady;
    const waitForHost = () => (hostReady ??= isRouterReady && page.waitForFunction(isRouterReady));
    // An embed that an author wrote as an element is there from the start.
    const waitForEmbed = () =>
      page.locator('fault-scope[data-from-block]').first().waitFor({ state: 'attached' });
    await page.addInitScript(reportRedefinedNodes);
    await page.route(/\.m?js(\?|$)/, async (route) => {
      const request = route.request();
      const isLoader = request.url().includes('/fault-scope.js');
      if (isLoader && loader === 'absent') return route.fulfill({ contentType: 'text/javascript', body: '' });
      // Other generators have scripts that block the parser, so those cannot be held back.
      if (hydrates && isLoader && loader === 'last') await waitForHost();
      if (hydrates && loader === 'first' && !request.url().includes('/faultscope/')) await waitForEmbed();
      return route.continue();
    });
    // Hydration removes the frames, and Chromium logs an error for each response that they have only partly read.
    if (hydrates && loader === 'first') {
      await page.route('**/*.wasm*', async (route) => {
        await waitForHost();
        return route.continue();
      });
    }
    await gotoUntilIdle(page, url);
    await waitForHost();
    if (loader !== 'absent') {
      await waitForEmbed();
      // The page's own scripts find each embed, as an element.
      await page.waitForFunction(() => {
        const embeds = [...document.querySelectorAll('fault-scope[data-from-block]')];
        return embeds.length > 0 && embeds.every((embed) => embed.nodeType === Node.ELEMENT_NODE);
      });
    }
    texts = await textsOf(page);
  });
  return texts;
}

/** Checks that a page has the same text with and without the embeds' script, whichever script runs first. */
async function checkText(url, generator) {
  const expected = await readTexts(url, generator, 'absent');
  for (const loader of generator.hydrates ? ['first', 'last'] : ['first'])
    assert.deepEqual(await readTexts(url, generator, loader), expected, `${url}, with the loader ${loader}`);
}

/** Checks the text of a site's slide show, and of each page with blocks to which its home page links. */
async function checkTexts(generator) {
  const { links = ['how elections work'], hasFigures, deck } = generator;
  const urls = deck ? [SITE_URL + deck] : [];
  await withPage(SITE_URL, async (page) => {
    for (const name of hasFigures ? [...links, 'two live figures'] : links)
      urls.push(await page.getByRole('link', { name }).evaluate((link) => link.href));
  });
  for (const url of urls) await checkText(url, generator);
}

/** Checks that each embed of a nested page shows its still while the player is held back. */
async function checkStills(page) {
  await page.route('**/*.wasm*', () => {});
  await page.getByRole('link', { name: 'how elections work' }).click();
  for (const index of LESSON_TEXTS.keys()) {
    const embed = page.locator('fault-scope').nth(index);
    await embed.scrollIntoViewIfNeeded();
    await embed.locator('img[src*=faultscope-stills]:visible').waitFor();
  }
}

/** Uses each figure without a script's help, and checks that it follows the page's theme and fits a phone. */
async function checkFigures(page) {
  await page.getByRole('link', { name: 'two live figures' }).click();
  for (const [index, { button, outcome }] of FIGURES.entries()) {
    const embed = page.locator('fault-scope').nth(index);
    await embed.scrollIntoViewIfNeeded();
    await embed.frameLocator('iframe').getByRole('button', { name: button }).click();
    await embed
      .frameLocator('iframe')
      .locator('.figure-sentence, .direct-controls')
      .filter({ hasText: outcome })
      .waitFor();
  }
  const last = await page.locator('fault-scope').last().elementHandle();
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({ colorScheme });
    await page.waitForFunction(
      ([embed, theme]) => {
        const { documentElement, body } = embed.shadowRoot.querySelector('iframe').contentDocument;
        const [own, ...ofPage] = [body, document.body, document.documentElement].map(
          (element) => getComputedStyle(element).backgroundColor,
        );
        return (
          documentElement.dataset.theme === theme &&
          own === (ofPage.find((color) => color.startsWith('rgb(')) ?? 'rgb(255, 255, 255)')
        );
      },
      [last, colorScheme],
    );
  }
  await page.setViewportSize({ width: 390, height: 664 });
  await page.waitForFunction((embed) => embed.offsetWidth <= innerWidth, last);
}

for (const name of FAULTSCOPE_HOSTS?.split(',') ?? Object.keys(GENERATORS)) {
  const generator =
    GENERATORS[name] ?? assert.fail(`FAULTSCOPE_HOSTS: “${name}” is not one of ${Object.keys(GENERATORS)}`);
  test(name, async (t) => {
    const cwd = prepareFolders(t);
    const options = { cwd, env: { ...process.env, SITE_URL } };
    cpSync(join(FAULTSCOPE_EXAMPLES, name), cwd, { recursive: true });
    for (const command of generator.install) run(command, options);
    const build = () => {
      const { status, stdout, stderr } = spawnSync(generator.build[0], generator.build.slice(1), options);
      return { status, log: `${stdout}${stderr}` };
    };

    await t.test('production build', async () => {
      const { status, log } = build();
      assert.equal(status, 0, log);
      assert.doesNotMatch(log, /language.*faultscope/i);
      if (FAULTSCOPE_KEEP_SITES)
        cpSync(OUTPUT, join(FAULTSCOPE_KEEP_SITES, name, BASE_PATH), { recursive: true });
      if (generator.copied)
        assert.deepEqual(
          readdirSync(join(OUTPUT, generator.copied.folder, 'frames/embeds')),
          generator.copied.labs,
        );
      await checkSite(SITE_URL, generator);
    });

    await t.test('text', () => checkTexts(generator));
    if (generator.copied) await t.test('stills', () => withPage(SITE_URL, checkStills));
    if (generator.hasFigures) await t.test('figures', () => withPage(SITE_URL, checkFigures));

    for (const screen of generator.deck ? SCREENS : []) {
      const check = () => withPage(SITE_URL + generator.deck, (page) => checkDeck(page, screen));
      await t.test(`slides at ${screen.width}x${screen.height}`, check);
    }

    if (generator.serve) {
      await t.test('development server', async () => {
        const port = await freePort();
        const url = `http://127.0.0.1:${port}${generator.servePath ?? BASE_PATH}`;
        await withServer(generator.serve(port), options, url, () =>
          checkSite(url, generator, generator.serveError),
        );
      });
    }

    if (generator.checksPaths) {
      await t.test('a missing lesson file fails a strict build', () => {
        run(['find', '.', '-name', 'failover.lesson', '-delete'], options);
        const { status, log } = build();
        assert.notEqual(status, 0, log);
        assert.match(log, /guide\/raft\/failover\.lesson/);
      });
    }
  });
}

test('Svelte', async (t) => {
  prepareFolders(t);
  run(['python3', '-m', 'zipfile', '--extract', FAULTSCOPE_PLAYER_ARCHIVE, OUTPUT], {});
  await writeSveltePage(OUTPUT);
  await checkText(SITE_URL, { isRouterReady: () => 'isHydrated' in window, hydrates: true });
});

// Each library's file, and a script that hydrates `app` with `elements`, given as pairs of a tag and its text.
const LIBRARIES = {
  'Vue from a script tag': {
    file: 'vue/dist/vue.runtime.global.prod.js',
    hydrate: `const element = ([tag, text]) => Vue.h(tag, { class: { faultscope: tag === 'pre' } }, text);
      Vue.createSSRApp({ render: () => Vue.h('main', elements.map(element)) }).mount(app);`,
  },
  Preact: {
    file: 'preact/dist/preact.min.js',
    hydrate:
      "preact.hydrate(preact.h('main', null, elements.map(([tag, text]) => preact.h(tag, null, text))), app);",
  },
};

for (const [name, { file, hydrate }] of Object.entries(LIBRARIES)) {
  test(name, async (t) => {
    prepareFolders(t);
    run(['python3', '-m', 'zipfile', '--extract', FAULTSCOPE_PLAYER_ARCHIVE, OUTPUT], {});
    const elements = [1, 2, 3].flatMap((number) => [
      ['pre', 'lab raft\ncontrol crash-leader'],
      ['p', `Paragraph ${number}`],
    ]);
    const markup = elements.map(
      ([tag, text]) => `<${tag}${tag === 'pre' ? ' class="faultscope"' : ''}>${text}</${tag}>`,
    );
    cpSync(new URL(`node_modules/${file}`, import.meta.url), join(OUTPUT, 'library.js'));
    writeFileSync(
      join(OUTPUT, 'client.js'),
      `const elements = ${JSON.stringify(elements)}; ${hydrate} isHydrated = true;`,
    );
    writeFileSync(
      join(OUTPUT, 'index.html'),
      `<!doctype html><script src="faultscope/fault-scope.js" async></script><script src="library.js" defer></script>
      <script src="client.js" defer></script><div id="app"><main>${markup.join('')}</main></div>`,
    );
    await checkText(SITE_URL, { isRouterReady: () => 'isHydrated' in window, hydrates: true });
  });
}

/** Checks that a `copy` command can update its own copy, but does not overwrite other files. */
function checkCopy(command, cwd) {
  run([...command, 'copy', 'public/faultscope'], { cwd });
  run([...command, 'copy', 'public/faultscope'], { cwd });
  assert.ok(existsSync(join(cwd, 'public/faultscope/fault-scope.js')));
  writeFileSync(join(cwd, 'public/index.html'), 'mine');
  assert.throws(() => run([...command, 'copy', 'public'], { cwd }), /public contains other files/);
  assert.equal(readFileSync(join(cwd, 'public/index.html'), 'utf8'), 'mine');
}

/** Writes a home page that loads the copy in OUTPUT, and has one block. */
function writePage(block) {
  writeFileSync(
    join(OUTPUT, 'index.html'),
    `<!doctype html><script src="faultscope/fault-scope.js"></script><pre class="faultscope">${block}</pre>`,
  );
}

/** Checks the size of a copy with one lab, its link to the lab, and that each other part is either named as missing or works. */
async function checkParts(command, cwd) {
  const folder = join(OUTPUT, 'faultscope');
  const copy = (...options) => run([...command, 'copy', folder, ...options], { cwd });
  assert.throws(() => copy('--labs', 'rafx'), /unknown name "rafx".* raft,/);
  writePage('lab raft\ncontrol crash-leader');
  const site = 'https://example.org/labs/';
  for (const [expected, ...options] of [
    [`${SITE_URL}faultscope/`, '--full'],
    [site, '--site', site],
    [undefined, '--labs', 'raft'],
  ]) {
    copy(...options);
    await withPage(SITE_URL, async (page) => {
      const link = page.frameLocator('iframe').locator('.full-page-link');
      const href = await link.getAttribute('href');
      assert.equal((await link.isVisible()) ? href.split('#')[0] : undefined, expected);
    });
  }
  const files = readdirSync(folder, { recursive: true })
    .map((path) => statSync(join(folder, path)))
    .filter((it) => it.isFile());
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  assert.ok(files.length <= MAX_LAB_FILES && bytes <= MAX_LAB_BYTES, `${files.length} files, ${bytes} bytes`);
  for (const { part, block, use } of EXTRAS) {
    writePage(block);
    copy('--labs', 'raft,ring', '--with', 'frames');
    await withPage(SITE_URL, (page) =>
      page.frameLocator('iframe').getByText(`“${part}” is not installed`).waitFor(),
    );
    copy('--labs', 'raft,ring', '--with', `frames,${part}`);
    await withPage(SITE_URL, (page) => use(page.frameLocator('iframe')));
  }
}

/** Checks that a full copy has the essays, with their pictures and live figures. */
async function checkEssays(command, cwd) {
  run([...command, 'copy', join(OUTPUT, 'faultscope'), '--full'], { cwd });
  for (const path of ['book/raft.html', 'book/zh/ring.html']) {
    await withPage(`${SITE_URL}faultscope/${path}`, async (page) => {
      const figure = page.locator('fault-scope').first();
      await figure.scrollIntoViewIfNeeded();
      await figure.frameLocator('iframe').getByRole('button').first().click();
    });
  }
}

test('npm package', async (t) => {
  const cwd = prepareFolders(t);
  writeFileSync(join(cwd, 'package.json'), '{}');
  run(NPM_INSTALL, { cwd });

  await t.test('copy', () => checkCopy(['npx', 'faultscope'], cwd));
  await t.test('parts', () => checkParts(['npx', 'faultscope'], cwd));
  await t.test('essays', () => checkEssays(['npx', 'faultscope'], cwd));

  await t.test('other commands', () => {
    run(['npx', 'faultscope', '--version'], { cwd });
    assert.throws(
      () => run(['npx', 'faultscope', 'lesson', 'a.md'], { cwd }),
      /only the command "copy".*native program/s,
    );
  });

  await t.test('types', () => {
    cpSync(new URL('types.mts', import.meta.url), join(cwd, 'types.mts'));
    const tsc = fileURLToPath(new URL('node_modules/.bin/tsc', import.meta.url));
    run([tsc, '--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2022', 'types.mts'], {
      cwd,
      stdio: 'inherit',
    });
  });

  await t.test('the module does nothing on a server', () => {
    run(['node', '--eval', "import('faultscope').then((module) => module.defineFaultScope())"], { cwd });
  });

  await t.test('the module finds the site', async () => {
    cpSync(join(cwd, 'node_modules/faultscope'), join(OUTPUT, 'package'), { recursive: true });
    writeFileSync(
      join(OUTPUT, 'index.html'),
      `<!doctype html><fault-scope lab="raft"></fault-scope>
      <script type="module">import { defineFaultScope } from './package/index.js'; defineFaultScope();</script>`,
    );
    await withPage(SITE_URL, (page) => play(page.locator('fault-scope:defined')));
  });
});

test('Python package', async (t) => {
  const cwd = prepareFolders(t);
  for (const command of pipInstall()) run(command, { cwd });

  await t.test('copy', () => checkCopy([PYTHON, '-m', 'faultscope_embed'], cwd));
  await t.test('parts', () => checkParts([PYTHON, '-m', 'faultscope_embed'], cwd));
  await t.test('essays', () => checkEssays([PYTHON, '-m', 'faultscope_embed'], cwd));

  await t.test("a figure's address plays in the markup of Jupyter Book", async () => {
    run([PYTHON, '-m', 'faultscope_embed', 'copy', join(OUTPUT, 'book/faultscope'), '--labs', 'raft'], {
      cwd,
    });
    cpSync(new URL('jupyter-book.html', import.meta.url), join(OUTPUT, 'book/index.html'));
    await withPage(`${SITE_URL}book/index.html`, async (page) => {
      const frame = page.frameLocator('iframe');
      await frame.getByRole('button', { name: 'Crash the leader' }).click();
      await frame.getByRole('button', { name: 'Restart n1' }).waitFor();
      assert.equal((await page.locator('iframe').boundingBox()).height, 560);
    });
  });

  const writeOutput = (block) => {
    const output = run(
      [
        PYTHON,
        '-c',
        'import sys, faultscope_embed; print(faultscope_embed.Embed(sys.argv[1])._repr_html_())',
        block,
      ],
      { cwd },
    );
    writeFileSync(join(OUTPUT, 'index.html'), output);
    return String(output);
  };

  await t.test('notebook output has the extra that its block needs', async () => {
    for (const { block, use } of EXTRAS) {
      writeOutput(block);
      await withPage(SITE_URL, (page) => use(page.frameLocator('iframe')));
    }
  });

  await t.test('notebook output fits the markup of JupyterLab and marimo', async () => {
    const output = writeOutput('lab raft\ncontrol crash-leader');
    const readFixture = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
    // Shows an output's markup after a cell, and compares the page's text with that of a page without it.
    const open = async (name, cell, markup, use) => {
      const texts = [];
      for (const shown of ['', markup]) {
        writeFileSync(join(OUTPUT, name), `${cell}<p>Before</p>${shown}<p>After</p>`);
        await withPage(SITE_URL + name, async (page) => {
          if (shown) await use(page);
          texts.push(await textsOf(page));
        });
      }
      assert.deepEqual(texts[1], texts[0], name);
    };
    const waitForButton = (parent) =>
      parent.frameLocator('iframe').getByRole('button', { name: 'Crash the leader' }).waitFor();
    await open('jupyterlab.html', readFixture('jupyterlab.html'), output, async (page) => {
      await waitForButton(page);
      assert.ok(await page.locator('pre').isVisible(), 'a fence should stay code');
    });
    await open('marimo.html', '', readFixture('marimo.html'), async (page) => {
      const frame = page.frameLocator('iframe');
      await waitForButton(frame);
      assert.ok(
        await frame.locator('html').evaluate((it) => it.scrollHeight > it.clientHeight),
        'marimo enlarges only a frame that overflows',
      );
    });
  });

  await t.test('notebook output plays without the site', async () => {
    const lesson =
      'title A\nrun raft:basic;r1;s42\nstep\n  until any.role = leader\n  text: Not </script> markup.';
    const output = writeOutput(lesson);
    assert.ok(output.startsWith('<!doctype html>'), "marimo's frame does not grow in quirks mode");
    assert.ok(output.length <= MAX_NOTEBOOK_BYTES, `${output.length} bytes`);
    await withPage(SITE_URL, (page) => play(page.locator('fault-scope'), 'Not </script> markup.'));
  });
});
