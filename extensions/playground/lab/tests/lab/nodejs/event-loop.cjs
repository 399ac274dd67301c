#!/usr/bin/env node
// The order of callbacks. `event-loop.txt` is what Node.js 20 writes to standard error.
const { promisify } = require('node:util');
const timers = require('timers/promises');
log = console.error;
const interface = 010;
log('sloppy', interface, require.main === module, this === exports, process.argv[1] === __filename, process.env.ABSENT);
process.on('uncaughtException', (error) => log('uncaught', error.message));
process.on('unhandledRejection', (reason) => log('unhandled', reason));
process.on('beforeExit', () => log('before exit')).on('exit', (status) => log('exit', status));

function schedule(name) {
  log(name);
  Promise.resolve().then(() => process.nextTick(log, name, 'tick of a job'));
  queueMicrotask(() => log(name, 'job'));
  process.nextTick(() => process.nextTick(log, name, 'nested tick'));
}
schedule('main');
Promise.reject(1);
Promise.reject(2);
const late = Promise.reject(3);
queueMicrotask(() => process.nextTick(() => late.catch(log)));
queueMicrotask(() => { throw new Error('in a job'); });
setInterval(log, 60000, 'never').unref();

(async () => {
  setTimeout(schedule, 0, 'first timer');
  setTimeout(schedule, NaN, 'second timer');
  clearTimeout(+setTimeout(log, 1, 'cleared'));
  await promisify(setTimeout)(100);
  setTimeout(() => { throw new Error('in a timer'); }, 50);
  setImmediate(() => setImmediate(log, 'next round'));
  setImmediate(() => clearImmediate(cleared));
  const cleared = setImmediate(log, 'cleared');
  setImmediate(schedule, 'immediate');
  const refreshed = setTimeout(log, 300, 'refreshed');
  setTimeout(log, 400, 'before the refreshed timer');
  log(await timers.setTimeout(200, 'slept'));
  refreshed.refresh();
  await timers.scheduler.wait(400);

  let count = 0;
  setInterval(function () { if (++count === 3) clearInterval(this); }, 2);
  while (count < 3) await timers.setImmediate();
  for await (const step of timers.setInterval(5, 2)) if ((count += step) > 6) break;
  log('count', count);
  await timers.setTimeout(60000, 0, { signal: AbortSignal.timeout(5) }).catch((error) => log(error.name, error.cause.name));
  const [startMs, start, startNs] = [Date.now(), process.hrtime(), process.hrtime.bigint()];
  while (Date.now() === startMs);
  log(process.hrtime(start)[1] > 0, process.hrtime.bigint() > startNs, new Date().getFullYear() > 2020);
  process.exitCode = 3;
})();
return;
