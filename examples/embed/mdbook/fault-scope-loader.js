// Loads the <fault-scope> element from the Faultscope site. mdBook includes `additional-js` on every page.
{
  const script = document.createElement('script');
  script.src = new URL('../../faultscope/fault-scope.js', document.baseURI).href;
  document.head.append(script);
}
