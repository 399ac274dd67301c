// Sets the language, theme and page type on the root element before first paint, for the style sheet and the app.

{
  const root = document.documentElement;
  const params = new URLSearchParams(location.search);
  const isEmbedded = params.has('embed');
  const readStorage = (key) => {
    try {
      return localStorage.getItem(`faultscope.${key}`);
    } catch {
      return null; // Storage is unavailable in a sandbox or if disabled.
    }
  };
  // When embedded, use the host page's settings instead of the user's stored preferences.
  const preference = (query, key) => (isEmbedded ? params.get(query) : readStorage(key));
  const language = preference('lang', 'language') || navigator.language;
  root.lang = /^zh(?![a-z])/i.test(language) ? 'zh-CN' : 'en';
  const theme = preference('theme', 'theme');
  if (theme === 'light' || theme === 'dark') root.dataset.theme = theme;
  if (isEmbedded) root.dataset.embed = '';
  if (isEmbedded && params.has('play')) root.dataset.play = '';
  const lesson = params.get('lesson') || params.get('story'); // `story` is an alias.
  if (lesson) root.dataset.lesson = lesson;
  root.dataset.start = location.hash.length > 1 ? 'run' : 'home';
}
