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
  // Returns the English and the Chinese explanation. An element that fails to load gives no reason.
  /** @param {string | Error | undefined} reason */
  const describe = (reason) => {
    if (missingFeature())
      return [`this browser has no ${missingFeature()}`, `浏览器不支持 ${missingFeature()}`];
    if (!reason || (reason instanceof Error && reason.cause === 'network'))
      return ['a file cannot be loaded. Check your connection.', '有文件无法加载，请检查网络连接。'];
    return [reason, reason];
  };
  /** @param {string | Error | undefined} reason */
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
    const messages = describe(reason);
    const isFirst = statusElement().dataset.failed === undefined;
    statusElement().dataset.failed = '';
    statusElement().textContent = `Faultscope cannot start: ${messages[0]} · Faultscope 无法启动：${messages[1]}`;
    if (!isFirst || missingFeature()) return;
    const reload = Object.assign(document.createElement('button'), { className: 'btn' });
    reload.dataset.recovery = 'reload';
    reload.textContent = 'Reload · 重新加载';
    statusElement().after(reload);
  };
  const needsSingleFile = () =>
    !isSingleFile() &&
    (location.protocol === 'file:' || (self.origin === 'null' && /^http/.test(location.protocol)));
  addEventListener(
    'error',
    // The app starts without its pictures.
    ({ target, message }) => target instanceof HTMLImageElement || reportStartupError(message),
    true,
  );
  addEventListener('unhandledrejection', (event) => reportStartupError(event.reason));
}
