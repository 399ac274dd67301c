// The ES module entry point. Importing it has no side effects, so it is safe during server-side rendering.

// A variable keeps bundlers from resolving `new URL('site/', import.meta.url)` as a file.
const moduleUrl = import.meta.url;

/** @type {typeof import('./index.d.ts').defineFaultScope} */
export async function defineFaultScope({ baseUrl } = {}) {
  if (typeof customElements === 'undefined') return;
  const url = baseUrl === undefined ? new URL('site/', moduleUrl) : new URL(baseUrl, document.baseURI);
  // @ts-expect-error: `site` exists only in the built package.
  await import('./site/fault-scope.js');
  Object.assign(customElements.get('fault-scope'), { baseUrl: url.href });
}
