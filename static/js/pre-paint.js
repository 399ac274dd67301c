// Sets the language, theme and page type on the root element before first paint, for the style sheet and the app.

{
  const root = document.documentElement;
  // `<fault-scope>` passes its options in the frame's name, which survives redirects that drop the query.
  const hasNamedOptions = parent !== window && window.name.startsWith('faultscope?');
  const params = new URLSearchParams(
    hasNamedOptions ? window.name.slice('faultscope'.length) : location.search,
  );
  const isEmbedded = hasNamedOptions || params.has('embed') || root.dataset.embed !== undefined;
  /** @param {string} key */
  const readStorage = (key) => {
    try {
      return localStorage.getItem(`faultscope.${key}`);
    } catch {
      // Storage is unavailable in a sandbox or if disabled.
      return null;
    }
  };
  // When embedded, use the host page's settings instead of the user's stored preferences.
  /** @param {string} query @param {string} key */
  const preference = (query, key) => (isEmbedded ? params.get(query) : readStorage(key));
  const language = preference('lang', 'language') || navigator.language;
  root.lang = /^zh(?![a-z])/i.test(language) ? 'zh-CN' : 'en';
  const theme = preference('theme', 'theme');
  // Forced colours set the background, so the theme must follow the system.
  const areColorsForced = matchMedia('(forced-colors: active)').matches;
  if (!areColorsForced && (theme === 'light' || theme === 'dark')) root.dataset.theme = theme;
  // See src/state/progress.rs.
  if (isEmbedded) root.dataset.embed = String(params);
  if (parent !== window) root.dataset.framed = '';
  const lesson = params.get('lesson');
  if (lesson) root.dataset.lesson = lesson;
  root.dataset.start = /^#(?!home:)./.test(location.hash) ? 'run' : 'home';
}
