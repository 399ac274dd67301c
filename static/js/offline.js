// Service worker for offline use after the first visit. Caches all files of one version, verifies their digests and
// serves them only from that cache, so a page never mixes versions. An update downloads in the background and activates
// once no page uses the old version. Chapters, and files that only the playground needs, are cached on first use. The
// build prepends `site`.

const CACHE_PREFIX = `faultscope ${registration.scope} `;
const CACHE = CACHE_PREFIX + site.version;
const START_URL = new URL('./', registration.scope).href;
const BOOK_URL = `${START_URL}book/`;
// A published site keeps each release in a folder such as `v1.2.0/`, which is in this scope but has its own worker.
const RELEASE_FOLDER = /^v\d+\.\d+\.\d+/;

addEventListener('install', (event) => event.waitUntil(precache()));
addEventListener('activate', (event) => event.waitUntil(deleteOldCaches()));
addEventListener('message', (event) => {
  if (event.data === 'take over if alone') event.waitUntil(activateIfOnlyClient());
  if (event.data?.chapter) event.waitUntil(Promise.all(event.data.chapter.map(cacheBookFile)));
});
addEventListener('fetch', (event) => {
  const { request } = event;
  if (request.method !== 'GET' || !request.url.startsWith(START_URL)) return;
  if (RELEASE_FOLDER.test(request.url.slice(START_URL.length))) return;
  event.respondWith(
    respond(request.mode === 'navigate' && isStartUrl(request.url) ? new Request(START_URL) : request),
  );
});

/** @param {string} url */
function isStartUrl(url) {
  const page = url.split(/[?#]/)[0];
  return page === START_URL || page === `${START_URL}index.html`;
}

/** @param {Request} request */
async function respond(request) {
  const cache = await caches.open(CACHE);
  // The book has hundreds of files and no digests, so the server's copy comes first.
  if (request.url.startsWith(BOOK_URL)) {
    return fetch(request).catch(
      async () => (await cache.match(request, { ignoreVary: true, ignoreSearch: true })) ?? Response.error(),
    );
  }
  const cached = await cache.match(request, { ignoreVary: true });
  const optional = site.optional.find(([name]) => new URL(name, START_URL).href === request.url);
  if (cached || !optional) return cached ?? fetch(request);
  const response = await fetchVerified(...optional);
  await cache.put(request, response.clone());
  return response;
}

/** @param {string} url */
async function cacheBookFile(url) {
  const cache = await caches.open(CACHE);
  if (url.startsWith(BOOK_URL) && !(await cache.match(url, { ignoreVary: true }))) await cache.add(url);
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
