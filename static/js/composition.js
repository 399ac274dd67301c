// Keeps the keys that belong to an input method, as in typing Chinese, from every key handler of the page. There, Escape
// cancels the composition and Enter accepts it. This listener must be the first.

addEventListener(
  'keydown',
  (event) => {
    // Safari ends the composition before it reports the key, which then has only this code.
    const INPUT_METHOD_KEY_CODE = 229;
    if (event.isComposing || event.keyCode === INPUT_METHOD_KEY_CODE) event.stopImmediatePropagation();
  },
  true,
);
