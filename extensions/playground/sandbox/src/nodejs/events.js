// Event emitters and abort signals. See `../runtime.rs` for how the files of this folder are combined.

() => {
  const LISTENERS = Symbol('listeners');
  const listenersOf = (emitter, name) => emitter[LISTENERS]?.get(name) ?? [];
  // A list is replaced rather than changed, so that a listener cannot disturb an `emit` in progress.
  const setListeners = (emitter, name, listeners) => {
    emitter[LISTENERS] ??= new Map();
    emitter[LISTENERS].set(name, listeners);
    if (listeners.length === 0) emitter[LISTENERS].delete(name);
    return emitter;
  };
  const requireFunction = (value) => {
    if (typeof value !== 'function') throw new TypeError(`the callback must be a function, but its type is ${typeof value}`);
    return value;
  };
  const adder = ({ isOnce, isFirst }) => function (name, callback) {
    this.emit('newListener', name, requireFunction(callback));
    const [added, others] = [{ callback, isOnce }, listenersOf(this, name)];
    return setListeners(this, name, isFirst ? [added, ...others] : [...others, added]);
  };
  const remove = (emitter, name, listener) => setListeners(emitter, name, listenersOf(emitter, name).filter((it) => it !== listener));
  function off(name, callback) {
    return remove(this, name, listenersOf(this, name).findLast((it) => it.callback === callback));
  }

  // Not a class, because code that was compiled to ES5 calls it without `new`.
  function EventEmitter() {}
  Object.assign(EventEmitter.prototype, {
    on: adder({}),
    addListener: adder({}),
    once: adder({ isOnce: true }),
    prependListener: adder({ isFirst: true }),
    prependOnceListener: adder({ isOnce: true, isFirst: true }),
    off,
    removeListener: off,
    removeAllListeners(name) {
      if (name === undefined) this[LISTENERS]?.clear();
      return setListeners(this, name, []);
    },
    emit(name, ...values) {
      const listeners = listenersOf(this, name);
      if (name === 'error' && listeners.length === 0) throw values[0];
      for (const listener of listeners) {
        if (listener.isOnce) remove(this, name, listener);
        listener.callback.apply(this, values);
      }
      return listeners.length > 0;
    },
    listeners(name) { return listenersOf(this, name).map((it) => it.callback); },
    listenerCount(name) { return listenersOf(this, name).length; },
    eventNames() { return [...this[LISTENERS]?.keys() ?? []]; },
    // The limit only causes a warning.
    setMaxListeners() { return this; },
  });

  const namedError = (name, message, fields) => Object.assign(new Error(message), { name }, fields);
  class AbortSignal extends EventEmitter {
    aborted = false;
    addEventListener(name, callback) { this.on(name, callback); }
    removeEventListener(name, callback) { this.off(name, callback); }
    throwIfAborted() {
      if (this.aborted) throw this.reason;
    }
    static timeout(delayMs) {
      const controller = new AbortController();
      setTimeout(() => controller.abort(namedError('TimeoutError', 'The operation was aborted due to timeout')), delayMs).unref();
      return controller.signal;
    }
  }
  class AbortController {
    signal = new AbortSignal();
    abort(reason = namedError('AbortError', 'This operation was aborted')) {
      if (this.signal.aborted) return;
      const event = { type: 'abort', target: Object.assign(this.signal, { aborted: true, reason }) };
      this.signal.onabort?.(event);
      this.signal.emit('abort', event);
    }
  }

  // Creates a promise that `signal` can reject. `start` must settle it later, and returns the function that cleans up.
  const abortable = (signal, start) => new Promise((resolve, reject) => {
    const settle = (action) => (value) => {
      signal?.off('abort', abort);
      cleanUp();
      action(value);
    };
    const abort = () => settle(reject)(namedError('AbortError', 'The operation was aborted', { code: 'ABORT_ERR', cause: signal.reason }));
    const cleanUp = start(settle(resolve), settle(reject));
    signal?.on('abort', abort);
    if (signal?.aborted) abort();
  });

  const once = (emitter, name, { signal } = {}) => abortable(signal, (resolve, reject) => {
    const listener = (...values) => resolve(values);
    emitter.on(name, listener).on('error', reject);
    return () => emitter.off(name, listener).off('error', reject);
  });

  // Iterates over the events from now until one of those in `close`. `toItem` gets the arguments of each.
  const on = (emitter, name, { signal, close = [] } = {}, toItem = Array.of) => {
    const [items, changes] = [[], new EventEmitter()];
    let isOpen = true;
    const add = (...values) => {
      items.push(toItem(...values));
      changes.emit('change');
    };
    const end = () => {
      isOpen = false;
      emitter.off(name, add);
      for (const last of close) emitter.off(last, end);
      changes.emit('change');
    };
    emitter.on(name, add);
    for (const last of close) emitter.on(last, end);
    const nextChange = () => abortable(signal, (resolve) => {
      changes.on('change', resolve);
      return () => changes.removeAllListeners('change');
    });
    return (async function* () {
      try {
        while (isOpen || items.length > 0) {
          if (items.length > 0) yield items.shift();
          else await nextChange();
        }
      } finally {
        end();
      }
    })();
  };

  Object.assign(EventEmitter, { EventEmitter, once, on });
  Object.assign(globalThis, { AbortController, AbortSignal });
  return { EventEmitter, abortable, namedError, requireFunction };
}
