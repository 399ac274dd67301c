// Marks completed lessons and switches the language on the course, glossary and tutorials pages.

{
  const root = document.documentElement;
  const readStorage = (key) => {
    try {
      return localStorage.getItem(`faultscope.${key}`) ?? '';
    } catch {
      return ''; // Storage may be disabled; show no progress.
    }
  };
  const updateProgress = () => {
    const completed = new Set(readStorage('stories').split(' '));
    for (const lesson of document.querySelectorAll('[data-lesson]')) {
      const names = [lesson.dataset.lesson, ...lesson.dataset.formerIds?.split(' ') ?? []];
      lesson.classList.toggle('done', names.some((name) => completed.has(name)));
    }
    // Only assigned lessons count, not the further lessons inside `details`.
    const total = document.querySelectorAll('[data-lesson]:not(details *)').length;
    const count = document.querySelectorAll('.done:not(details *)').length;
    for (const counter of document.querySelectorAll('.count')) counter.textContent = `${count} / ${total}`;
  };
  const updateTitle = () => {
    document.title = document.querySelector(`h1 i[lang=${root.lang}]`).textContent + ' · Faultscope';
  };
  document.querySelector('.language').onclick = () => {
    root.lang = root.lang === 'en' ? 'zh-CN' : 'en';
    try {
      localStorage.setItem('faultscope.language', root.lang === 'en' ? 'en' : 'zh');
    } catch {
      // The change still applies, but is not persisted.
    }
    updateTitle();
  };
  document.querySelector('.print').onclick = () => print();
  // Refresh when the user navigates back from a lesson.
  addEventListener('pageshow', updateProgress);
  updateProgress();
  updateTitle();
}
