// The standard streams, `console` and `readline`. Standard input is a pipe that never ends.

({ EventEmitter, Readable, FLOW, HAS_DATA, ONE_CHUNK, TAKE, abortable, util: { format, inspect } }) => {
  // What has been written in this step, and the status once the program has exited.
  const output = { stdout: '', stderr: '', exitStatus: undefined };
  const writable = (name, fd) => Object.assign(new EventEmitter(), {
    fd,
    writable: true,
    write(chunk, encoding, callback = encoding) {
      if (typeof chunk !== 'string' && !(chunk instanceof Uint8Array)) {
        throw new TypeError(`only a string or a Buffer can be written, but not ${inspect(chunk)}`);
      }
      if (this?.writableEnded) {
        const error = Object.assign(new Error('write after end'), { code: 'ERR_STREAM_WRITE_AFTER_END' });
        if (typeof callback === 'function') process.nextTick(callback, error);
        this.destroy(error);
        return false;
      }
      if (output.exitStatus === undefined) output[name] += typeof chunk === 'string' ? chunk : Buffer.from(chunk);
      if (typeof callback === 'function') process.nextTick(callback, null);
      return true;
    },
    end(...values) {
      if (typeof values.at(-1) === 'function') this.once('finish', values.pop());
      if (values[0]) this.write(values[0]);
      process.nextTick(() => this.destroy().emit('finish'));
      return Object.assign(this, { writable: false, writableEnded: true });
    },
    // As in Node.js, this leaves a standard stream open.
    destroy(error) {
      process.nextTick(() => {
        if (error) this.emit('error', error);
        this.emit('close');
      });
      return this;
    },
    // A step's output is sent at once and in UTF-8, so these make no difference.
    cork() {},
    uncork() {},
    setEncoding() { return this; },
    setDefaultEncoding() { return this; },
  });
  const [stdout, stderr] = [writable('stdout', 1), writable('stderr', 2)];

  function Console(first, second = first.stderr) {
    const [counts, startsMs] = [new Map(), new Map()];
    let indent = '';
    const printer = (stream) => (...values) => void stream.write(`${indent}${format(...values)}\n`);
    const log = printer(first.stdout ?? first);
    const error = second ? printer(second) : log;
    const timeLog = (label = 'default', ...values) => log(`${label}: ${(performance.now() - startsMs.get(label)).toFixed(3)}ms`, ...values);
    const group = (...values) => {
      if (values.length > 0) log(...values);
      indent += '  ';
    };
    return {
      Console, log, info: log, debug: log, table: log, error, warn: error, group, groupCollapsed: group, timeLog, timeEnd: timeLog,
      groupEnd() { indent = indent.slice(2); },
      dir: (value, options) => log(inspect(value, options)),
      trace: (...values) => error(`Trace: ${format(...values)}`),
      assert(holds, ...values) {
        if (!holds) error(values.length > 0 ? `Assertion failed: ${format(...values)}` : 'Assertion failed');
      },
      count(label = 'default') {
        counts.set(label, (counts.get(label) ?? 0) + 1);
        log(`${label}: ${counts.get(label)}`);
      },
      countReset(label = 'default') { counts.delete(label); },
      time(label = 'default') { startsMs.set(label, performance.now()); },
    };
  }
  globalThis.console = new Console(stdout, stderr);

  // Like `data`, but always with a string, which saves `readline` two conversions.
  const TEXT = Symbol('text');
  // A string, or a buffer after a read of some of its bytes.
  let unread = '';
  const takeFrom = (all, length) => {
    unread = length < all.length ? all.slice(length) : '';
    return all.slice(0, length);
  };
  const unreadBytes = () => (typeof unread === 'string' ? Buffer.from(unread) : unread);
  const input = {
    hasData: () => unread.length > 0,
    push(line) {
      unread = typeof unread === 'string' ? unread + line : Buffer.concat([unread, Buffer.from(line)]);
    },
    readInto(target) {
      const bytes = takeFrom(unreadBytes(), target.length);
      target.set(bytes);
      return bytes.length;
    },
  };
  const stdin = Object.assign(new Readable(), {
    fd: 0,
    [HAS_DATA]: input.hasData,
    [TAKE](size) {
      if (!input.hasData()) return null;
      const all = stdin.readableEncoding ? String(unread) : unreadBytes();
      const length = size === ONE_CHUNK ? all.indexOf('\n') + 1 || all.length : size ?? all.length;
      return length === 0 || length > all.length ? null : takeFrom(all, length);
    },
    [FLOW]() {
      const text = String(unread);
      if (stdin.listenerCount('data') > 0) stdin.read();
      else unread = '';
      stdin.emit(TEXT, text);
    },
    unshift(chunk, encoding) {
      unread = Buffer.concat([Buffer.from(chunk, encoding), unreadBytes()]);
      if (chunk.length > 0) process.nextTick(stdin.deliver);
    },
  });

  class Interface extends EventEmitter {
    #answer;
    #prompt;
    #event;
    #partialLine = '';
    #onText = (text) => {
      const lines = (this.#partialLine + text).split('\n');
      this.#partialLine = lines.pop();
      for (const line of lines) {
        const answer = this.#answer;
        this.#answer = undefined;
        if (answer) answer(line);
        else this.emit('line', line);
      }
    };
    #onEnd = () => {
      if (this.#partialLine) this.#onText('\n');
      this.close();
    };
    constructor(first, second) {
      super();
      const options = first instanceof Readable ? { input: first, output: second } : first;
      if (!(options?.input instanceof Readable)) throw new TypeError('the input of readline must be process.stdin, or derived from it');
      [this.input, this.output, this.#prompt] = [options.input, options.output, options.prompt ?? '> '];
      this.#event = this.input === stdin ? TEXT : 'data';
      this.input.on(this.#event, this.#onText).on('end', this.#onEnd).resume();
    }
    setPrompt(prompt) { this.#prompt = prompt; }
    prompt() { this.resume().output?.write(this.#prompt); }
    question(query, options, callback = options) {
      this.resume().output?.write(query);
      this.#answer ??= callback;
    }
    cancelQuestion(callback) {
      if (this.#answer === callback) this.#answer = undefined;
    }
    pause() {
      if (!this.input.isPaused()) {
        this.input.pause();
        this.emit('pause');
      }
      return this;
    }
    resume() {
      if (this.input.isPaused()) {
        this.input.resume();
        this.emit('resume');
      }
      return this;
    }
    close() {
      if (this.closed) return;
      this.closed = true;
      this.input.off(this.#event, this.#onText).off('end', this.#onEnd);
      this.pause().emit('close');
    }
    [Symbol.asyncIterator]() {
      this[TEXT] ??= EventEmitter.on(this, 'line', { close: ['close'] }, (line) => line);
      return this[TEXT];
    }
  }
  class PromiseInterface extends Interface {
    question(query, options) {
      return abortable(options?.signal, (resolve) => {
        super.question(query, resolve);
        return () => this.cancelQuestion(resolve);
      });
    }
  }
  const moduleOf = (Type) => ({ Interface: Type, createInterface: (first, second) => new Type(first, second) });

  return { input, output, stdin, stdout, stderr, writable, readline: { ...moduleOf(Interface), promises: moduleOf(PromiseInterface) } };
}
