#!/usr/bin/env node
// The built-in modules. `library.txt` is what Node.js 20 writes to standard error.
import assert from 'node:assert';
import { randomBytes, randomInt, randomUUID } from 'crypto';
import EventEmitter, { once } from 'events';
import * as fs from 'node:fs';
import { createRequire } from 'module';
import { argv, stderr } from 'node:process';
import { fileURLToPath } from 'url';

const log = console.warn;
process.nextTick(log, 'tick');
queueMicrotask(() => log('job'));
await new Promise(setImmediate);
const { isDeepStrictEqual } = await import('node:util');
log(fileURLToPath(import.meta.url) === argv[1], createRequire(import.meta.url)('events') === EventEmitter);
log('%s %d %j %% %s', 'a', '4', { a: [1] }, 5n, null, { a: { b: { c: { d: 1 } } } }.a, [[], 'x']);
log(new Set([1]), new Map([['a', {}]]), new (class Point { x = 1; })(), new Date(0), JSON.stringify(new Set([1])));
console.assert(false, 'no %s', 'luck');
const own = new console.Console({ stdout: stderr });
own.group('group');
own.count();
log(fs.writeSync(2, 'é\n'));
await new Promise((resolve) => stderr.write(Buffer.from('written\n'), resolve));

const bytes = Buffer.concat([Buffer.from('节点\n'), Buffer.from('ff61', 'hex')]);
log(bytes.length, bytes.indexOf('\n'), `${bytes.slice(7)}`, bytes.toString('base64'), new TextDecoder().decode(bytes.subarray(0, 6)));
log(/^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/.test(randomUUID()), randomBytes(3).toString('hex').length, randomInt(4, 5));

const value = { map: new Map([[1, new Set([[2]])]]) };
const copy = structuredClone(value);
assert.deepStrictEqual(copy, value);
copy.map.get(1).add(3);
log(isDeepStrictEqual(copy, value));
try { assert.strictEqual(1, '1'); } catch (error) { log(error.code); }

const emitter = new (class extends EventEmitter {})().once('a', log).prependListener('a', () => log('first'));
const next = once(emitter, 'a');
log(emitter.emit('a', 1, 2), emitter.emit('b'), await next, emitter.listenerCount('a'));
try { process.exit(3); } finally { log('after the exit'); }
