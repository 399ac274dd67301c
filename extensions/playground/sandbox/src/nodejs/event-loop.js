// `process` and the event loop. Only the host can run promise jobs, so `../interpreter/nodejs.rs` drives the loop.

({ EventEmitter, requireFunction, setSeed, clock, hrtime, timeouts, immediates, reads, input, output, stdin, stdout, stderr }) => {
  const { parse, stringify } = JSON;
  // After this many rounds of immediates, the rest wait. A program that polls with them would otherwise stop time.
  const MAX_ROUNDS = 8;
  const ROUNDS_PAUSE_US = 1000;
  const MAX_CLOCK_OFFSET_US = 500;

  const [ticks, rejections] = [[], []];
  let clockOffsetUs = 0;
  let isExiting = false;
  // The tasks of the current step, as an iterator.
  let tasks;

  const process = Object.assign(new EventEmitter(), {
    stdin, stdout, stderr, hrtime,
    env: {},
    argv: ['node'],
    pid: 0,
    platform: 'linux',
    version: 'v20.0.0',
    versions: { node: '20.0.0' },
    uptime: () => performance.now() / 1000,
    openStdin: () => stdin.resume(),
    nextTick(callback, ...values) {
      ticks.push(requireFunction(callback).bind(undefined, ...values));
    },
    exit(status = process.exitCode ?? 0) {
      if (!isExiting) {
        isExiting = true;
        process.emit('exit', status);
      }
      output.exitStatus ??= status & 0xff;
      // The program may catch this, but nothing that it writes afterwards counts.
      throw new Error('the process has exited');
    },
  });

  const guard = (callback) => {
    try {
      callback();
    } catch (error) {
      if (isExiting || !process.emit('uncaughtException', error, 'uncaughtException')) throw error;
    }
  };
  // Returns a non-empty string if there were any.
  const runTicks = () => {
    if (ticks.length === 0) return '';
    while (ticks.length > 0) ticks.splice(0).forEach(guard);
    return 'ran';
  };
  const runCallback = (callback) => {
    guard(callback);
    runTicks();
  };
  const enqueueJob = queueMicrotask;
  const enqueueGuarded = (callback) => enqueueJob(guard.bind(undefined, requireFunction(callback)));
  Object.assign(globalThis, { process, global: globalThis, queueMicrotask: enqueueGuarded });

  const isAlive = () => stdin.isReading || reads.length > 0 || [...timeouts, ...immediates].some((task) => task.hasRef());
  function* stepTasks(nowUs, line) {
    while (timeouts[0]?.dueUs <= nowUs) yield () => timeouts[0].run();
    if (line) yield stdin.deliver;
    for (let round = 0; ; round++) {
      while (reads.length > 0 && input.hasData()) yield reads.shift();
      if (round === MAX_ROUNDS || immediates.length === 0) break;
      const lastId = immediates.at(-1).id;
      while (immediates[0]?.id <= lastId) yield () => immediates[0].run();
    }
    if (isAlive()) return;
    yield () => process.emit('beforeExit', process.exitCode ?? 0);
    if (!isAlive()) yield process.exit;
  }
  const beginStep = (nowUs, wallUs, line) => {
    clock.monotonicUs = Math.max(clock.monotonicUs, nowUs);
    clock.wallOffsetUs = wallUs - nowUs + clockOffsetUs;
    if (line) input.push(line);
    tasks = stepTasks(nowUs, line);
  };

  return {
    runCallback,
    runTicks,
    configure(json) {
      const [nowUs, wallUs, seed] = parse(json);
      setSeed(seed);
      clock.startUs = nowUs;
      clockOffsetUs = Math.floor(Math.random() * MAX_CLOCK_OFFSET_US);
      process.pid = 2 + Math.floor(Math.random() * 2 ** 22);
      beginStep(nowUs, wallUs);
    },
    // Takes both clocks as JSON, followed by a line of input if there is one.
    dispatch(text) {
      const end = text.indexOf(']') + 1;
      beginStep(...parse(text.slice(0, end)), text.slice(end));
    },
    // The host reports the latest rejection first.
    addRejection(reason) {
      rejections.unshift(() => {
        if (!process.emit('unhandledRejection', reason)) throw reason;
      });
    },
    // Returns a non-empty string if there was one.
    runTask() {
      const task = rejections.shift() ?? tasks.next().value;
      if (!task || isExiting) return '';
      runCallback(task);
      return 'ran';
    },
    flush() {
      const wakeAtUs = Math.min(timeouts[0]?.dueUs ?? Infinity, immediates.length > 0 ? clock.monotonicUs + ROUNDS_PAUSE_US : Infinity);
      const json = stringify([output.stdout.toWellFormed(), output.stderr.toWellFormed(), `${wakeAtUs}`, `${output.exitStatus}`]);
      output.stdout = '';
      output.stderr = '';
      return json;
    },
  };
}
