// Readable streams of objects, and the methods that derive one stream from another.

({ EventEmitter, abortable, requireFunction }) => {
  // What a stream of bytes overrides: `[TAKE](size)` removes a chunk or returns null, and `[FLOW]()` emits all chunks.
  const [TAKE, FLOW, HAS_DATA] = [Symbol('take'), Symbol('flow'), Symbol('hasData')];
  // The size for reading a chunk as it arrived.
  const ONE_CHUNK = Symbol('oneChunk');
  const CHANGE = Symbol('change');
  const nextChange = (emitter) => new Promise((resolve) => emitter.once(CHANGE, resolve));

  // Yields the results in order, while up to `concurrency` calls are in progress.
  async function* mapConcurrently(source, callback, { concurrency = 1, highWaterMark = concurrency - 1, signal } = {}) {
    const [results, changes] = [[], new EventEmitter()];
    let [activeCount, isOpen] = [0, true];
    const settle = () => {
      activeCount--;
      changes.emit(CHANGE);
    };
    const close = () => {
      isOpen = false;
      changes.emit(CHANGE);
    };
    const reading = (async () => {
      for await (const chunk of source) {
        if (!isOpen) return;
        activeCount++;
        results.push(Promise.try(callback, chunk, { signal }));
        results.at(-1).then(settle, settle);
        changes.emit(CHANGE);
        while (isOpen && (activeCount >= concurrency || results.length >= concurrency + highWaterMark)) await nextChange(changes);
        if (!isOpen) return;
      }
    })();
    reading.then(close, close);
    try {
      while (isOpen || results.length > 0) {
        if (results.length === 0) {
          await nextChange(changes);
          continue;
        }
        yield results[0];
        results.shift();
        changes.emit(CHANGE);
      }
      await reading;
    } finally {
      close();
    }
  }

  class Readable extends EventEmitter {
    readable = true;
    readableFlowing = null;
    readableEnded = false;
    destroyed = false;
    errored = null;
    isReading = false;
    #chunks = [];
    // The asynchronous iterator that supplies the chunks, and whether it has been asked for one.
    #source;
    #isPulling = false;
    // The function that disconnects each destination.
    #pipes = new Map();

    constructor(source) {
      super();
      this.#source = source;
      this.on('newListener', (name) => {
        if (name === 'readable') this.#startReading();
        if (name === 'data' && !this.isPaused()) this.resume();
      });
    }
    [HAS_DATA]() { return this.#chunks.length > 0; }
    [TAKE]() { return this[HAS_DATA]() ? this.#chunks.shift() : null; }
    [FLOW]() {
      while (this.readableFlowing && this.read() !== null);
    }
    deliver = () => {
      if (this.destroyed || !this[HAS_DATA]()) return;
      if (!this.emit(CHANGE) && !this.emit('readable') && this.readableFlowing) this[FLOW]();
    };
    #startReading() {
      this.#pull();
      process.nextTick(this.deliver);
    }
    #pull() {
      this.isReading = !this.destroyed;
      if (!this.#source || this.#isPulling || this.destroyed || this[HAS_DATA]()) return;
      this.#isPulling = true;
      this.#source.next().then(({ done, value }) => {
        this.#isPulling = false;
        if (value === null && !done) throw new TypeError('May not write null values to stream');
        if (!done) this.#chunks.push(value);
        process.nextTick(done ? () => this.#end() : this.deliver);
      }).catch((error) => this.destroy(error));
    }
    #end() {
      if (this.destroyed || this[HAS_DATA]()) return;
      this.readableEnded = true;
      this.destroy().emit('end');
    }

    setEncoding(encoding = 'utf8') { return Object.assign(this, { readableEncoding: encoding }); }
    isPaused() { return this.readableFlowing === false; }
    pause() { return Object.assign(this, { readableFlowing: false, isReading: false }); }
    resume() {
      this.#startReading();
      return Object.assign(this, { readableFlowing: true });
    }
    read(size) {
      const chunk = this.destroyed ? null : this[TAKE](size);
      this.#pull();
      if (chunk !== null) this.emit('data', chunk);
      return chunk;
    }
    unshift(chunk) {
      this.#chunks.unshift(chunk);
      process.nextTick(this.deliver);
    }
    destroy(error = null) {
      if (this.destroyed) return this;
      this.#source?.return?.();
      process.nextTick(() => {
        this.emit(CHANGE);
        if (error) this.emit('error', error);
        this.emit('close');
      });
      return Object.assign(this, { destroyed: true, readable: false, isReading: false, errored: error });
    }
    pipe(destination, { end = true } = {}) {
      const write = (chunk) => destination.write(chunk);
      const finish = () => end && destination !== process.stdout && destination !== process.stderr && destination.end();
      this.#pipes.set(destination, () => this.off('data', write).off('end', finish));
      this.on('data', write).on('end', finish).resume();
      return destination;
    }
    unpipe(destination) {
      for (const [target, disconnect] of this.#pipes) {
        if (destination && target !== destination) continue;
        disconnect();
        this.#pipes.delete(target);
        if (this.#pipes.size === 0) this.pause();
      }
      return this;
    }

    [Symbol.asyncIterator]() { return this.iterator(); }
    async *iterator({ destroyOnReturn = true } = {}) {
      // The iterator throws the error instead. It also stops the flow, so that chunks wait while its consumer is busy.
      const listener = () => {};
      this.on('error', listener).on('readable', listener);
      try {
        while (!this.destroyed) {
          const chunk = this.read(ONE_CHUNK);
          if (chunk === null) await nextChange(this);
          else yield chunk;
        }
        if (!this.readableEnded) throw this.errored ?? Object.assign(new Error('Premature close'), { code: 'ERR_STREAM_PREMATURE_CLOSE' });
      } finally {
        if (destroyOnReturn) this.destroy();
        if (!this.destroyed) this.off('error', listener).off('readable', listener);
      }
    }
    // Takes an asynchronous generator function, or an asynchronous function that consumes the stream.
    compose(transform, { signal } = {}) {
      const result = requireFunction(transform)(this, { signal });
      const stream = result.then ? new Readable({ next: () => result.then(() => ({ done: true })) }).resume() : new Readable(result[Symbol.asyncIterator]());
      abortable(signal, (resolve) => {
        stream.on('close', resolve);
        return () => stream.off('close', resolve);
      }).catch((error) => stream.destroy(error));
      return stream;
    }
    map(callback, options) { return this.compose(() => mapConcurrently(this, requireFunction(callback), options), options); }
    flatMap(callback, options) {
      return this.compose(async function* (source) {
        for await (const chunks of mapConcurrently(source, callback, options)) yield* chunks;
      }, options);
    }
    filter(test, options) { return this.flatMap(async (chunk, context) => (await test(chunk, context) ? [chunk] : []), options); }
    drop(count, options) { return this.filter(() => count-- <= 0, options); }
    take(count, options) {
      return this.compose(async function* (source) {
        for await (const chunk of source) {
          if (count-- > 0) yield chunk;
          if (count <= 0) return;
        }
      }, options);
    }
    async toArray(options) { return Array.fromAsync(this.compose(() => this, options)); }
    async find(test, options) { return (await this.filter(test, options).take(1).toArray())[0]; }
    async some(test, options) { return (await this.filter(test, options).take(1).toArray()).length > 0; }
    async every(test, options) { return !await this.some(async (...values) => !await test(...values), options); }
    async forEach(callback, options) { await this.some(async (...values) => void await callback(...values), options); }
    async reduce(callback, ...rest) {
      let [result, hasResult] = [rest[0], rest.length > 0];
      await this.forEach(async (chunk, context) => {
        result = hasResult ? await callback(result, chunk, context) : chunk;
        hasResult = true;
      }, { signal: rest[1]?.signal });
      if (!hasResult) throw new TypeError('Reduce of an empty stream requires an initial value');
      return result;
    }
  }

  return { Readable, FLOW, HAS_DATA, ONE_CHUNK, TAKE };
}
