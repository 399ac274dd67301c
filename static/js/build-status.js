// Follows the build of `cargo xtask serve`, and opens the site when it is ready.

const POLL_INTERVAL_MS = 500;

// Returns the compiler's output from its first error on, without terminal colours.
/** @param {string} output */
function errorText(output) {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's colours start with this character
  const text = output.replace(/\x1b\[[0-9;]*m/g, '');
  return text.slice(Math.max(0, text.search(/^error/m)));
}

// Shows the current status, and returns whether the site is ready.
async function update() {
  const response = await fetch('/build-status.json');
  if (response.status === 404) return true;
  const { built, total, error } = await response.json();
  document.body.dataset.state = error ? 'failed' : 'building';
  const output = document.querySelector('pre');
  // Replacing equal text would clear the user's selection.
  if (error && output.textContent !== errorText(error)) output.textContent = errorText(error);
  if (total) {
    Object.assign(document.querySelector('progress'), { max: total, value: built });
    document.querySelector('label span').textContent = `${built} / ${total}`;
  }
  return false;
}

function showStopped() {
  document.body.dataset.state = 'stopped';
  return false;
}

while (!(await update().catch(showStopped)))
  await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
location.reload();
