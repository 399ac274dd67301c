// The ES module entry point. Importing it has no side effects, so it is safe during server-side rendering.

// A variable keeps bundlers from resolving `new URL('site/', import.meta.url)` as a file.
const moduleUrl = import.meta.url;

export async function defineFaultScope({ baseUrl } = {}) {
  if (typeof customElements === 'undefined') return;
  const url = baseUrl === undefined ? new URL('site/', moduleUrl) : new URL(baseUrl, document.baseURI);
  await import('./site/fault-scope.js');
  customElements.get('fault-scope').baseUrl = url.href;
}
