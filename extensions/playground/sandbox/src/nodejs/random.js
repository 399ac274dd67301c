// Random numbers, all of which follow from the seed.

() => {
  // sfc32. With a state of 32 bits, the sequences of two servers could overlap, and repeat a UUID.
  let [a, b, c, counter] = [0, 0, 0, 0];
  const nextWord = () => {
    const word = (a + b + counter++) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + word) | 0;
    return word >>> 0;
  };
  const setSeed = (seed) => {
    [b, counter] = [seed, 1];
    for (let round = 0; round < 12; round++) nextWord();
  };
  const random = () => (nextWord() * 2 ** 21 + (nextWord() >>> 11)) / 2 ** 53;

  const getRandomValues = (array) => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(bytes.map(nextWord));
    return array;
  };
  const randomBytes = (size, callback) => {
    const bytes = getRandomValues(Buffer.alloc(size));
    return callback ? void setImmediate(callback, null, bytes) : bytes;
  };
  const randomUUID = () => {
    const bytes = randomBytes(16);
    // The version and the variant (RFC 9562, section 5.4).
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    return bytes.toHex().replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };
  const randomInt = (min, max) => (max === undefined ? randomInt(0, min ?? 0) : min + Math.floor(random() * (max - min)));

  Math.random = random;
  const webcrypto = { getRandomValues, randomUUID };
  globalThis.crypto = webcrypto;
  return { setSeed, crypto: { ...webcrypto, webcrypto, randomBytes, randomInt, randomFillSync: getRandomValues } };
}
