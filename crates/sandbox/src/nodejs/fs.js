// The part of `fs` that works on the standard streams. There are no files. Also `Atomics.wait`, which blocks as a read does.

({ clock, input, requireFunction, stdin, stdout, stderr, timers, util, writable }) => {
  // `../diagnosis.rs` recognises this error.
  const missingExport = (name, key) => new Error(`Could not find export '${key}' in module '${name}'`);
  const STREAMS = new Map(Object.entries({ stdin, stdout, stderr }).flatMap(([name, stream]) => (
    [stream.fd, `/dev/${name}`, `/dev/fd/${stream.fd}`, `/proc/self/fd/${stream.fd}`].map((file) => [file, stream])
  )));
  // Returns the stream of a path or descriptor, if it has `method`. `key` names the caller.
  const streamOf = (key, file, method = 'on') => {
    if (!STREAMS.get(file)?.[method]) throw missingExport('fs', key);
    return STREAMS.get(file);
  };
  // Takes an offset and a length, or an object with them.
  const bytesOf = (view, first, second) => {
    if (!ArrayBuffer.isView(view)) throw new TypeError(`expected a Buffer, but got ${util.inspect(view)}`);
    const { offset = 0, length } = first instanceof Object ? first : { offset: first ?? 0, length: second };
    if (offset < 0 || offset + (length ?? 0) > view.byteLength) throw new RangeError('the offset or length is outside the buffer');
    return new Uint8Array(view.buffer, view.byteOffset + offset, length ?? view.byteLength - offset);
  };
  const write = (key, file, data, offset, length) => {
    const chunk = typeof data === 'string' ? data : bytesOf(data, offset, length);
    streamOf(key, file, 'write').write(chunk);
    return typeof chunk === 'string' ? unescape(encodeURIComponent(chunk.toWellFormed())).length : chunk.length;
  };

  const DEFAULT_READ_BYTES = 16384;
  // The unfinished calls of `read`, each as the function that finishes it.
  const reads = [];
  // `suspend` returns true in a later step, or false at once if the interpreter cannot save the call stack.
  const blocking = { untilUs: undefined, suspend: undefined };
  // Blocks until the next input or a monotonic time. `name` is that of the caller.
  const block = (name, untilUs) => {
    blocking.untilUs = untilUs;
    const hasWaited = blocking.suspend();
    blocking.untilUs = undefined;
    if (!hasWaited) throw new Error(`${name} cannot wait here: call it by that name, outside callbacks of built-in functions`);
  };
  globalThis.Atomics = {
    // This is how a synchronous program sleeps. There is no other thread to notify it.
    wait(array, index, value, timeoutMs = Infinity) {
      if (array[index] !== value) return 'not-equal';
      const untilUs = clock.monotonicUs + Math.ceil(timeoutMs * 1000);
      while (clock.monotonicUs < untilUs) block('Atomics.wait', untilUs);
      return 'timed-out';
    },
  };

  const fs = {
    openSync: (file) => streamOf('openSync', file).fd,
    // Closing what `openSync` has returned leaves the standard stream open.
    closeSync: (file) => void streamOf('closeSync', file),
    readSync(file, buffer, offset, length) {
      streamOf('readSync', file, 'read');
      const target = bytesOf(buffer, offset, length);
      while (target.length > 0 && !input.hasData()) block('fs.readSync', Infinity);
      return input.readInto(target);
    },
    read(file, ...values) {
      streamOf('read', file, 'read');
      const callback = requireFunction(values.pop());
      const buffer = ArrayBuffer.isView(values[0]) ? values.shift() : values[0]?.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES);
      const target = bytesOf(buffer, ...values);
      const finish = () => callback(null, input.readInto(target), buffer);
      if (target.length > 0) reads.push(finish);
      else process.nextTick(finish);
    },
    write(file, data, ...values) {
      const callback = requireFunction(values.pop());
      timers.setImmediate(callback, null, write('write', file, data, ...values), data);
    },
    writeSync: (...values) => write('writeSync', ...values),
    writeFileSync: (file, data) => void write('writeFileSync', file, data),
    appendFileSync: (file, data) => void write('appendFileSync', file, data),
    createWriteStream(file, options) {
      const stream = streamOf('createWriteStream', options?.fd ?? file, 'write');
      return writable(stream === stdout ? 'stdout' : 'stderr', stream.fd);
    },
    createReadStream(file, options) {
      const stream = streamOf('createReadStream', options?.fd ?? file, 'read');
      const encoding = typeof options === 'string' ? options : options?.encoding;
      return encoding ? stream.setEncoding(encoding) : stream;
    },
  };
  for (const [method, field] of [[fs.read, 'bytesRead'], [fs.write, 'bytesWritten']]) {
    method[util.promisify.custom] = (...values) => new Promise((resolve) => {
      method(...values, (_, count, buffer) => resolve({ [field]: count, buffer }));
    });
  }

  return {
    blocking, fs, missingExport, reads,
    setSuspend(suspend) { blocking.suspend = suspend; },
  };
}
