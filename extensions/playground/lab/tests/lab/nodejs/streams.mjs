// Uses the methods of the standard streams. `streams.txt` has what Node.js logs.
import { once } from 'events';
import fs from 'fs';
import { createInterface } from 'readline';
import { promisify } from 'util';

const log = console.error;
const textOf = (chunk) => JSON.parse(chunk).body.text;

const { bytesRead, buffer } = await promisify(fs.read)(0, Buffer.alloc(200), 3, 150, null);
log(textOf(buffer.subarray(3, 3 + bytesRead)));
log((await promisify(fs.write)(2, Buffer.from('abc\nd'), 1, 3)).bytesWritten);
await new Promise((resolve) => fs.createWriteStream(null, { fd: 2 }).write('written\n', resolve));

// In Node.js, `fs.read` no longer waits once `process.stdin` has been used.
const { stdin, stdout, stderr } = process;
stdin.pipe(stderr);
log(stdin.unpipe(stderr).isPaused());
for await (const chunk of stdin.iterator({ destroyOnReturn: false })) {
  stdin.unshift(chunk);
  break;
}
log(textOf(stdin.read()));

const texts = stdin.map(textOf).drop(1).filter(async (text) => text !== '节5').take(3);
const lines = createInterface(texts.compose(async function* (source) {
  for await (const text of source) yield* [text, '\n+'];
}));
for await (const line of lines) log(line);
log(await stdin.toArray().catch(() => 'destroyed'));

await new Promise((resolve) => stdout.end(resolve));
await once(stderr.destroy(), 'close');
log('still open');
process.exit(3);
