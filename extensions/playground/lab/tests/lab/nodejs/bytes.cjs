// Buffers. `bytes.txt` is what Node.js 20 writes to standard error.
const { Buffer } = require('buffer');

const log = console.error;
const bytes = Buffer.alloc(12).subarray(4);
log(bytes.write('a节点', 1, 6), bytes.toString('hex'), bytes.readUInt8(1), bytes.readInt16LE(2));
log(bytes.writeUInt32BE(258, 4), bytes.readUint32LE(4), bytes.writeDoubleLE(0.5), bytes.readBigUInt64BE().toString());
log(bytes.equals(Buffer.from(bytes)), Buffer.from('a').compare(Buffer.from('ab')), Buffer.from(bytes.buffer, 10, 1)[0]);

setTimeout(() => process.exit(3), 1);
