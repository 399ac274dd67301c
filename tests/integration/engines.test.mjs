// Smoke tests of the built site in Firefox and WebKit. Run them with `cargo xtask test dist engines`.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { Builder, By, until } from 'selenium-webdriver';

import { TIMEOUT_MS, freePort, portOf, run, withServer } from './processes.mjs';

const { FAULTSCOPE_CLI, FAULTSCOPE_URL } = process.env;

const ENGINES = {
  Firefox: {
    driver: 'geckodriver',
    capabilities: { browserName: 'firefox', 'moz:firefoxOptions': { args: ['-headless'] } },
  },
  // Its canvases return random pixels.
  'Firefox that resists fingerprinting': {
    driver: 'geckodriver',
    capabilities: {
      browserName: 'firefox',
      'moz:firefoxOptions': { args: ['-headless'], prefs: { 'privacy.resistFingerprinting': true } },
    },
  },
  WebKit: { driver: 'WebKitWebDriver', capabilities: { browserName: 'MiniBrowser' } },
};

const LESSON = `title Our outage
run raft:basic;r1;s42;servers=3;clients=0

step
  until any.role = leader as L
  text: The servers elect a primary.

step
  do crash.$L
  until note "became leader"
  text: The primary crashes.
`;

const FIGURE = `lab ring
names store-a, store-b, store-c, store-d
set size 100
set positions 10, 40, 75
control add-server
`;

/** Serves a page that embeds the lesson or the figure, on another origin than the site. */
const host = createServer((request, response) => {
  const block = request.url === '/figure' ? FIGURE : LESSON;
  response.setHeader('Content-Type', 'text/html');
  response.end(`<!doctype html><body style="background: rgb(30, 33, 41); color: white">
    <pre class="faultscope">${block}</pre><script src="${FAULTSCOPE_URL}fault-scope.js"></script>`);
});
await once(host.listen(0, '127.0.0.1'), 'listening');
after(() => host.close());

/** One run of each lab under random faults, as simulated by the native CLI. */
const nativeRuns = JSON.parse(run([FAULTSCOPE_CLI, 'labs', '--json'])).map(
  ({ id, variants, runs_user_code }) => {
    // A starter program fails its challenge, and the command with it.
    const spec = `${id}:${variants[0].id};r1;s7${runs_user_code ? ';code=solution' : ''}`;
    return JSON.parse(run([FAULTSCOPE_CLI, 'run', spec, '--faults', 'random', '--until', '3s', '--json']));
  },
);

async function openLab(browser) {
  await browser.get('about:blank');
  await browser.get(`${FAULTSCOPE_URL}#raft:basic;r1;s42`);
  await browser.wait(until.elementLocated(By.css('.app[data-lab=raft]')), TIMEOUT_MS);
}

async function compareFingerprints(browser) {
  await openLab(browser);
  assert.ok(nativeRuns.length > 0);
  for (const { run, steps, fingerprint } of nativeRuns) {
    const response = await browser.executeScript((request) => faultscope_request(request), {
      fingerprint: { run, steps },
    });
    assert.equal(response, `${steps} ${fingerprint}`, run);
  }
}

async function playFencedLesson(browser) {
  await browser.get(`http://127.0.0.1:${portOf(host)}/`);
  const embed = await browser.wait(until.elementLocated(By.css('fault-scope')), TIMEOUT_MS);
  await browser.executeScript((embed) => embed.play(), embed);
  await browser.wait(() => browser.executeScript((embed) => embed.currentStep > 3, embed), TIMEOUT_MS);
  await browser.executeScript((embed) => embed.seek({ lessonStep: 2 }), embed);
  assert.equal(await browser.executeScript((embed) => embed.lessonStep, embed), 2);
  await browser
    .switchTo()
    .frame(await browser.executeScript((embed) => embed.shadowRoot.querySelector('iframe'), embed));
  await browser.wait(
    until.elementTextContains(browser.findElement(By.css('body')), 'The primary crashes.'),
    TIMEOUT_MS,
  );
}

async function useFigure(browser) {
  await browser.get(`http://127.0.0.1:${portOf(host)}/figure`);
  const embed = await browser.wait(until.elementLocated(By.css('fault-scope')), TIMEOUT_MS);
  await browser.wait(() => browser.executeScript((embed) => embed.ready, embed), TIMEOUT_MS);
  await browser
    .switchTo()
    .frame(await browser.executeScript((embed) => embed.shadowRoot.querySelector('iframe'), embed));
  assert.equal(
    await browser.executeScript(() => getComputedStyle(document.body).backgroundColor),
    'rgb(30, 33, 41)',
  );
  await browser.executeScript(
    (button) => button.click(),
    await browser.wait(until.elementLocated(By.css('.direct-controls .btn')), TIMEOUT_MS),
  );
  await browser.wait(
    until.elementTextContains(browser.findElement(By.css('.figure-sentence')), 'store-d'),
    TIMEOUT_MS,
  );
}

async function readEssay(browser) {
  await browser.get(`${FAULTSCOPE_URL}book/raft.html`);
  const embeds = await browser.findElements(By.css('fault-scope'));
  assert.ok(embeds.length > 0);
  for (const embed of embeds) {
    await browser.executeScript((embed) => embed.scrollIntoView({ behavior: 'instant' }), embed);
    await browser.wait(() => browser.executeScript((embed) => embed.ready, embed), TIMEOUT_MS);
  }
}

for (const [name, { driver, capabilities }] of Object.entries(ENGINES)) {
  test(name, async (t) => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    await withServer([driver, `--port=${port}`], {}, `${url}/status`, async () => {
      const browser = await new Builder().usingServer(url).withCapabilities(capabilities).build();
      try {
        t.diagnostic(`${name} ${(await browser.getCapabilities()).getBrowserVersion()}`);
        await browser.manage().setTimeouts({ script: TIMEOUT_MS });
        await t.test('fingerprints match those of the CLI', () => compareFingerprints(browser));
        await t.test('a fenced lesson plays', () => playFencedLesson(browser));
        await t.test('a figure loads by itself, in the colours of its page', () => useFigure(browser));
        await t.test('every figure of an essay loads', () => readEssay(browser));
      } finally {
        await browser.quit();
      }
    });
  });
}
