// The part of `fs` that works on the standard streams. There are no files. Nothing can block, not even `Atomics.wait`.

({ input, requireFunction, stdin, stdout, stderr, timers, util, writable }) => {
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
  // A step must return before time passes or input arrives. `../diagnosis.rs` recognises this error.
  const refuseToBlock = (name) => () => { throw new Error(`cannot block in '${name}': use readline and timers`); };
  globalThis.Atomics = { wait: refuseToBlock('Atomics.wait') };

  const fs = {
    openSync: (file) => streamOf('openSync', file).fd,
    // Closing what `openSync` has returned leaves the standard stream open.
    closeSync: (file) => void streamOf('closeSync', file),
    readSync: refuseToBlock('fs.readSync'),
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

  return { fs, missingExport, reads };
}
