// Service worker for offline use after the first visit. Caches all files of one version, verifies their digests and
// serves them only from that cache, so a page never mixes versions. An update downloads in the background and activates
// once no page uses the old version. Chapters, and files that only the playground needs, are cached on first use. The
// build prepends `site`.

const CACHE_PREFIX = `faultscope ${registration.scope} `;
const CACHE = CACHE_PREFIX + site.version;
const START_URL = new URL('./', registration.scope).href;
const BOOK_URL = `${START_URL}book/`;
// The page that stands in for one that is neither cached nor reachable.
const UNAVAILABLE_URL = `${START_URL}unavailable.html`;
// A published site keeps each release in a folder such as `v1.2.0/`, which is in this scope but has its own worker.
const RELEASE_FOLDER = /^v\d+\.\d+\.\d+/;

addEventListener('install', (event) => event.waitUntil(precache()));
addEventListener('activate', (event) => event.waitUntil(deleteOldCaches()));
addEventListener('message', (event) => {
  if (event.data === 'take over if alone') event.waitUntil(activateIfOnlyClient());
  if (event.data?.chapter) event.waitUntil(cacheChapter(event.data.chapter));
  if (event.data?.used) event.waitUntil(Promise.all(event.data.used.map(cacheOptional)));
});
addEventListener('fetch', (event) => {
  const { request } = event;
  if (request.method !== 'GET' || !request.url.startsWith(START_URL)) return;
  const isInRelease = RELEASE_FOLDER.test(request.url.slice(START_URL.length));
  if (request.mode === 'navigate')
    event.respondWith((isInRelease ? fetch(request) : respond(event)).catch(explainUnavailable));
  else if (!isInRelease) event.respondWith(respond(event));
});

/** @param {string} url */
function isStartUrl(url) {
  const page = url.split(/[?#]/)[0];
  return page === START_URL || page === `${START_URL}index.html`;
}

// Unlike `caches.open`, this needs no free storage.
/** @param {Request | string} request @param {boolean} ignoreSearch */
function findCached(request, ignoreSearch) {
  return caches.match(request, { cacheName: CACHE, ignoreVary: true, ignoreSearch });
}

/** @param {FetchEvent} event */
async function respond(event) {
  const { request } = event;
  // The book has hundreds of files and no digests, so the server's copy comes first.
  if (request.url.startsWith(BOOK_URL))
    return fetch(request).catch(async (error) => (await findCached(request, true)) ?? Promise.reject(error));
  const isPage = request.mode === 'navigate';
  const cached = await findCached(isPage && isStartUrl(request.url) ? START_URL : request, isPage);
  if (cached) return cached;
  const response = await fetch(request);
  const digest = optionalDigest(request.url);
  if (!digest || !response.ok) return response;
  // The page gets the file as it arrives, to show the progress, and checks the digest itself (`static/js/downloads.js`).
  const headers = { 'Content-Type': response.headers.get('Content-Type') ?? '' };
  const copy = new Response(response.clone().body, { headers });
  // The file is of use even if storage is full. The page reports a failed download.
  event.waitUntil(
    cacheIfCurrent(request, copy, digest).catch((reason) => console.debug('not cached:', reason)),
  );
  return new Response(response.body, { headers: { ...headers, 'Faultscope-Digest': `sha256-${digest}` } });
}

/** @param {Request} request @param {Response} response @param {string} digest */
async function cacheIfCurrent(request, response, digest) {
  if ((await computeDigest(await response.clone().arrayBuffer())) === digest)
    await (await caches.open(CACHE)).put(request, response);
  // The site was updated. The page advises a reload, which helps once the new version is installed.
  else await registration.update();
}

// Caches a file that is cached on first use, and ignores any other.
/** @param {string} url */
async function cacheOptional(url) {
  const digest = optionalDigest(url);
  if (digest && !(await findCached(url, false)))
    await cacheIfCurrent(new Request(url), await fetch(url), digest);
}

/** @param {string} url @returns {string | undefined} */
function optionalDigest(url) {
  return site.optional.find(([name]) => new URL(name, START_URL).href === url)?.[1];
}

// Returns the page that says that this address needs a connection. Its links must work from any folder.
/** @param {unknown} error */
async function explainUnavailable(error) {
  const page = await findCached(UNAVAILABLE_URL, false);
  if (!page) throw error;
  const markup = (await page.text()).replaceAll('href="./', `href="${START_URL}`);
  return new Response(markup, { headers: { 'Content-Type': 'text/html; charset=utf-8' } });
}

// Caches all files of a chapter or none, so that a cached chapter has its pictures.
/** @param {string[]} urls */
async function cacheChapter(urls) {
  const files = urls.filter((url) => url.startsWith(BOOK_URL));
  const cached = await Promise.all(files.map((url) => findCached(url, false)));
  await (await caches.open(CACHE)).addAll(files.filter((_, index) => !cached[index]));
}

async function precache() {
  const cache = await caches.open(CACHE);
  try {
    await Promise.all(
      site.files.map(async ([name, digest]) => cache.put(name, await fetchVerified(name, digest))),
    );
  } catch (error) {
    await caches.delete(CACHE);
    throw error;
  }
}

// The HTTP cache may hold another version, so retry from the server before failing.
/** @param {string} name @param {string} digest */
async function fetchVerified(name, digest) {
  for (const cache of /** @type {const} */ (['default', 'reload'])) {
    const response = await fetch(name, { cache });
    const content = await response.arrayBuffer();
    // Some hosts add a script or comment to every page, so a page states the digest that it was built with.
    const isPage = name === './' || name.endsWith('.html');
    const isVerified = isPage
      ? new TextDecoder().decode(content).includes(digest)
      : (await computeDigest(content)) === digest;
    if (response.ok && isVerified) {
      return new Response(content, {
        headers: { 'Content-Type': response.headers.get('Content-Type') ?? '' },
      });
    }
  }
  throw new Error(`${name}: not the file of version ${site.version}`);
}

/** @param {ArrayBuffer} content */
async function computeDigest(content) {
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', content));
  return btoa(String.fromCharCode(...digest.slice(0, 12)));
}

async function deleteOldCaches() {
  const names = await caches.keys();
  await Promise.all(
    names
      .filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE)
      .map((name) => caches.delete(name)),
  );
}

// A loading page keeps the old worker busy, and a tab that just closed still counts as a client. Without this delay,
// the browser may defer activation until the next visit.
const ACTIVATION_DELAY_MS = 1500;

async function activateIfOnlyClient() {
  await new Promise((resolve) => setTimeout(resolve, ACTIVATION_DELAY_MS));
  const pages = await clients.matchAll({ includeUncontrolled: true, type: 'window' });
  const appPages = pages.filter((page) => isStartUrl(page.url) || page.url.startsWith(`${START_URL}embed`));
  if (appPages.length <= 1) await skipWaiting();
}
