// Buffers and text encodings, as far as reading standard input and formatting random ids need them.

() => {
  const fromLatin1 = (text) => {
    const bytes = new Buffer(text.length);
    for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index);
    return bytes;
  };
  const toLatin1 = (bytes) => {
    // The arguments of a call must fit on the stack.
    const PIECE_BYTES = 4096;
    let text = '';
    for (let start = 0; start < bytes.length; start += PIECE_BYTES) {
      text += String.fromCharCode.apply(null, bytes.subarray(start, start + PIECE_BYTES));
    }
    return text;
  };
  const decodeCharacter = (latin1) => {
    try {
      return decodeURIComponent(escape(latin1));
    } catch {
      return '\ufffd';
    }
  };
  const latin1 = { encode: fromLatin1, decode: toLatin1 };
  const base64 = (options) => ({
    encode: (text) => new Buffer(Uint8Array.fromBase64(text, options)),
    decode: (bytes) => bytes.toBase64(options),
  });
  const ENCODINGS = {
    utf8: {
      encode: (text) => fromLatin1(unescape(encodeURIComponent(text.toWellFormed()))),
      decode: (bytes) => toLatin1(bytes).replace(/[\x80-\xff][\x80-\xbf]*/g, decodeCharacter),
    },
    hex: { encode: (text) => new Buffer(Uint8Array.fromHex(text)), decode: (bytes) => bytes.toHex() },
    base64: base64({}),
    base64url: base64({ alphabet: 'base64url', omitPadding: true }),
    latin1,
    ascii: latin1,
  };
  const codec = (name = 'utf8') => {
    const found = ENCODINGS[name.toLowerCase().replace('-', '')];
    if (!found) throw new TypeError(`Unknown encoding: ${name}`);
    return found;
  };

  class Buffer extends Uint8Array {
    static from(value, ...rest) { return typeof value === 'string' ? codec(rest[0]).encode(value) : new Buffer(value, ...rest); }
    static alloc(size, byte = 0) { return new Buffer(size).fill(byte); }
    static allocUnsafe(size) { return new Buffer(size); }
    static allocUnsafeSlow(size) { return new Buffer(size); }
    static compare(one, other) {
      const [left, right] = [toLatin1(one), toLatin1(other)];
      return Number(left > right) - Number(left < right);
    }
    static isBuffer(value) { return value instanceof Buffer; }
    static byteLength(value, encoding) { return Buffer.from(value, encoding).length; }
    static concat(pieces) {
      const joined = new Buffer(pieces.reduce((sum, piece) => sum + piece.length, 0));
      let offset = 0;
      for (const piece of pieces) {
        joined.set(piece, offset);
        offset += piece.length;
      }
      return joined;
    }
    toString(encoding, start, end) { return codec(encoding).decode(this.subarray(start, end)); }
    toJSON() { return { type: 'Buffer', data: [...this] }; }
    slice(start, end) { return this.subarray(start, end); }
    copy(target, targetStart = 0, start = 0, end = this.length) {
      const bytes = this.subarray(start, Math.min(end, start + Math.max(0, target.length - targetStart)));
      if (bytes.length > 0) target.set(bytes, targetStart);
      return bytes.length;
    }
    write(text, ...rest) {
      const encoding = typeof rest.at(-1) === 'string' ? rest.pop() : undefined;
      const [offset = 0, length = Infinity] = rest;
      const bytes = Buffer.from(text, encoding);
      let end = Math.min(bytes.length, length, this.length - offset);
      // A character is written whole or not at all.
      while (codec(encoding) === ENCODINGS.utf8 && (bytes[end] & 0xc0) === 0x80) end--;
      return bytes.copy(this, offset, 0, end);
    }
    compare(other, otherStart, otherEnd, start, end) { return Buffer.compare(this.subarray(start, end), other.subarray(otherStart, otherEnd)); }
    equals(other) { return this.compare(other) === 0; }
    includes(value, start) { return this.indexOf(value, start) >= 0; }
    indexOf(value, start) { return toLatin1(this).indexOf(searchText(value), start); }
    lastIndexOf(value, start) { return toLatin1(this).lastIndexOf(searchText(value), start); }
  }
  // Defines `readUInt8`, `writeDoubleLE` and the like.
  for (const name of 'Int8 Int16 Int32 UInt8 UInt16 UInt32 Uint8 Uint16 Uint32 BigInt64 BigUInt64 BigUint64 Float Double'.split(' ')) {
    const type = { Float: 'Float32', Double: 'Float64' }[name] ?? name.replace('UInt', 'Uint');
    const sizeBytes = /\d+/.exec(type)[0] / 8;
    const view = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (const order of sizeBytes === 1 ? [''] : ['BE', 'LE']) {
      Object.assign(Buffer.prototype, {
        [`read${name}${order}`](offset = 0) { return view(this)[`get${type}`](offset, order === 'LE'); },
        [`write${name}${order}`](value, offset = 0) {
          view(this)[`set${type}`](offset, value, order === 'LE');
          return offset + sizeBytes;
        },
      });
    }
  }
  const searchText = (value) => toLatin1(Buffer.from(typeof value === 'number' ? [value] : value));

  class TextEncoder {
    encode(text = '') { return new Uint8Array(Buffer.from(text)); }
  }
  const PARTIAL_CHARACTER = /([\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})?$/;
  class TextDecoder {
    // The start of a character that the previous chunk has split.
    #partial = [];
    constructor(encoding = 'utf-8') { this.encoding = encoding; }
    decode(bytes = [], { stream } = {}) {
      const all = Buffer.concat([this.#partial, Buffer.from(bytes)]);
      const maySplit = stream && codec(this.encoding) === ENCODINGS.utf8;
      const end = all.length - (maySplit ? PARTIAL_CHARACTER.exec(toLatin1(all.subarray(-3)))[0].length : 0);
      this.#partial = all.subarray(end);
      return all.toString(this.encoding, 0, end);
    }
  }

  Object.assign(globalThis, { Buffer, TextEncoder, TextDecoder });
}
