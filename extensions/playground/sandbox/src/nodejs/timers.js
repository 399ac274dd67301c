// The clocks and timers. The clocks follow the same rules as those of a WASI program.

({ EventEmitter, abortable, requireFunction, util }) => {
  const RealDate = Date;
  const EPOCH_US = Date.UTC(2026, 0, 1) * 1000;
  const MAX_DELAY_MS = 2 ** 31 - 1;

  const clock = { monotonicUs: 0, startUs: 0, wallOffsetUs: 0 };
  // Each reading takes a microsecond, so that a loop that waits for the next millisecond ends.
  const readUs = () => ++clock.monotonicUs;
  const wallMs = (monotonicUs) => (EPOCH_US + clock.wallOffsetUs + monotonicUs) / 1000;
  const now = () => Math.floor(wallMs(readUs()));
  globalThis.Date = new Proxy(RealDate, {
    apply: () => new RealDate(now()).toString(),
    construct: (target, values, newTarget) => Reflect.construct(target, values.length ? values : [now()], newTarget),
  });
  RealDate.now = now;
  RealDate.prototype.constructor = Date;
  globalThis.performance = {
    now: () => (readUs() - clock.startUs) / 1000,
    get timeOrigin() { return wallMs(clock.startUs); },
  };
  const hrtime = ([seconds, nanoseconds] = [0, 0]) => {
    const elapsedUs = readUs() - seconds * 1e6 - nanoseconds / 1000;
    return [Math.floor(elapsedUs / 1e6), (elapsedUs % 1e6) * 1000];
  };
  hrtime.bigint = () => BigInt(readUs()) * 1000n;

  // The pending tasks, in the order in which they run.
  const [timeouts, immediates] = [[], []];
  let lastId = 0;

  class Task {
    id = ++lastId;
    isReferenced = true;
    constructor(queue, callback, values) {
      requireFunction(callback);
      // Not enumerable, because programs log and serialise objects that hold timers.
      Object.defineProperties(this, { queue: { value: queue }, call: { value: () => callback.apply(this, values) } });
    }
    ref() { return Object.assign(this, { isReferenced: true }); }
    unref() { return Object.assign(this, { isReferenced: false }); }
    hasRef() { return this.isReferenced; }
    dequeue() {
      const index = this.queue.indexOf(this);
      if (index >= 0) this.queue.splice(index, 1);
    }
    close() {
      this.dequeue();
      return Object.assign(this, { isClosed: true });
    }
    run() {
      this.dequeue();
      this.call();
    }
  }

  class Timeout extends Task {
    constructor(callback, delayMs, values, repeats) {
      super(timeouts, callback, values);
      this.delayUs = (delayMs >= 1 && delayMs <= MAX_DELAY_MS ? Math.trunc(delayMs) : 1) * 1000;
      this.repeats = repeats;
      this.refresh();
    }
    refresh() {
      if (this.isClosed) return this;
      this.dequeue();
      this.dueUs = clock.monotonicUs + this.delayUs;
      timeouts.splice(timeouts.findLastIndex((other) => other.dueUs <= this.dueUs) + 1, 0, this);
      return this;
    }
    run() {
      try {
        super.run();
      } finally {
        if (this.repeats) this.refresh();
      }
    }
    [Symbol.toPrimitive]() { return this.id; }
  }

  const clear = (task) => {
    if (task instanceof Task) task.close();
    else if (task) timeouts.find((it) => it.id === Number(task))?.close();
  };
  const timers = {
    setTimeout: (callback, delayMs, ...values) => new Timeout(callback, delayMs, values, false),
    setInterval: (callback, delayMs, ...values) => new Timeout(callback, delayMs, values, true),
    setImmediate(callback, ...values) {
      immediates.push(new Task(immediates, callback, values));
      return immediates.at(-1);
    },
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  Object.assign(globalThis, timers);

  const wait = (start, { signal, ref = true } = {}) => abortable(signal, (resolve) => {
    const task = Object.assign(start(resolve), { isReferenced: ref });
    return () => task.close();
  });
  const promises = {
    setTimeout: (delayMs, value, options) => wait((resolve) => timers.setTimeout(resolve, delayMs, value), options),
    setImmediate: (value, options) => wait((resolve) => timers.setImmediate(resolve, value), options),
    async *setInterval(delayMs, value, { signal, ref = true } = {}) {
      const emitter = new EventEmitter();
      const task = Object.assign(timers.setInterval(() => emitter.emit('expiry'), delayMs), { isReferenced: ref });
      try {
        yield* EventEmitter.on(emitter, 'expiry', { signal }, () => value);
      } finally {
        task.close();
      }
    },
    scheduler: {
      wait: (delayMs, options) => promises.setTimeout(delayMs, undefined, options),
      yield: () => promises.setImmediate(),
    },
  };
  for (const name of ['setTimeout', 'setImmediate']) timers[name][util.promisify.custom] = promises[name];

  return { clock, hrtime, timeouts, immediates, timers: { ...timers, promises } };
}
