// Handles the panic screen's buttons and reports startup failures. Plain JavaScript, so that it works when the
// WebAssembly module does not.

document.addEventListener('click', async (event) => {
  const button = /** @type {Element} */ (event.target).closest?.('[data-recovery]');
  if (button?.dataset.recovery === 'reload') location.reload();
  if (button?.dataset.recovery === 'copy') {
    const textarea = document.querySelector('textarea');
    textarea.select();
    try {
      await navigator.clipboard.writeText(textarea.value);
    } catch {
      // The only option outside a secure context.
      document.execCommand('copy');
    }
  }
});

// Without this, a failure to load or compile the module would leave the shell showing indefinitely.
{
  const isSingleFile = () => Boolean(document.getElementById('glue'));
  const missingFeature = () => {
    if (!globalThis.WebAssembly) return 'WebAssembly';
    return isSingleFile() && !globalThis.DecompressionStream && 'DecompressionStream';
  };
  const statusElement = () => document.getElementById('loading');
  /** @param {unknown} reason */
  const reportStartupError = (reason) => {
    // The running app has its own error screen.
    if (!statusElement()) return;
    if (needsSingleFile()) {
      // Neither a local file nor a sandboxed iframe can load modules without CORS headers; the single-file build can start.
      const url = new URL(`faultscope.html${location.search}${location.hash}`, document.baseURI);
      if (location.pathname.endsWith('/embed.html')) url.searchParams.set('embed', '');
      location.replace(url);
      return;
    }
    // A cached page may not match the files of a newer deployment.
    dispatchEvent(new Event('faultscope-stale'));
    const messages = missingFeature()
      ? [`this browser has no ${missingFeature()}`, `浏览器不支持 ${missingFeature()}`]
      : [reason, reason];
    statusElement().dataset.failed = '';
    statusElement().textContent = `Faultscope cannot start: ${messages[0]} · Faultscope 无法启动：${messages[1]}`;
  };
  const needsSingleFile = () =>
    !isSingleFile() &&
    (location.protocol === 'file:' || (self.origin === 'null' && /^http/.test(location.protocol)));
  addEventListener('error', (event) => reportStartupError(event.message ?? 'a file cannot be loaded'), true);
  addEventListener('unhandledrejection', (event) => reportStartupError(event.reason));
}
