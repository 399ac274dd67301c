// Subprocesses for the integration tests.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

/** The time limit for any wait in a browser. */
export const TIMEOUT_MS = 60_000;
/** Development servers compile on start-up, which takes minutes on a busy machine. */
const START_TIMEOUT_MS = 300_000;

// Servers are detached, so they do not receive these signals. Exiting normally stops them.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

/** Runs a command and returns its standard output. Throws an error with its standard error if it fails. */
export function run(command, options) {
  const [program, ...args] = command;
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: Infinity, ...options });
}

/** Returns the port of a listening server. */
export const portOf = (server) => server.address().port;

export async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const port = portOf(server);
  await once(server.close(), 'close');
  return port;
}

/** Starts a server, calls `use` once it responds at `url`, and then stops it together with its children. */
export async function withServer([program, ...args], options, url, use) {
  const server = spawn(program, args, {
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
    ...options,
  });
  await once(server, 'spawn');
  const exited = once(server, 'exit');
  const isRunning = () => server.exitCode === null && server.signalCode === null;
  const stop = () => isRunning() && process.kill(-server.pid);
  process.once('exit', stop);
  try {
    const signal = AbortSignal.timeout(START_TIMEOUT_MS);
    const responds = () =>
      fetch(url, { signal, headers: { accept: 'text/html' } }).then(
        ({ ok }) => ok,
        () => false,
      );
    while (!(await responds())) {
      if (!isRunning()) throw new Error(`${program} exited before responding at ${url}`);
      if (signal.aborted) throw new Error(`${program} did not respond at ${url}`);
      await delay(250);
    }
    await use();
  } finally {
    process.off('exit', stop);
    stop();
    await exited;
  }
}
