// Reloads the development site after `cargo xtask serve` has rebuilt it. The server's side is in `xtask/devserver`.
//
// A browser opens at most six connections to a host, and each figure of an essay is a page of its own. So only the page
// that holds the lock listens to the server, and it tells the others.

{
  const channel = new BroadcastChannel('live-reload');
  channel.onmessage = () => location.reload();
  const listen = () => {
    new EventSource('./live-reload').onmessage = () => {
      channel.postMessage('rebuilt');
      location.reload();
    };
    // The lock is held until this page closes.
    return new Promise(() => {});
  };
  // A sandboxed frame may not take locks.
  navigator.locks?.request('live-reload', listen).catch((reason) => console.debug('no live reload:', reason));
}
