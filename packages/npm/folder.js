// Replaces the copy in a folder, and nothing that its author has added or changed. `_folder.py` in the Python package does the same.
//
// A record in the folder lists what was written. Each line has a digest, two spaces and a path, and other lines are ignored.

import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

const RECORD = 'faultscope-files.txt';
const APP_SCRIPT = 'faultscope-page.js';
const EMBED_PAGE = 'embed.html';
// The files of an unrecorded copy that depend on the compiler, apart from its WebAssembly. Each mentions the app or its script.
const COMPILED_FILES = [
  APP_SCRIPT,
  EMBED_PAGE,
  'embed-start.js',
  'faultscope.html',
  'index.html',
  'offline.js',
  'parts.json',
];

/**
 * Returns the start of the SHA-256 of `content` without its carriage returns, which Git may add or remove.
 * @param {Buffer} content
 * @returns {string}
 */
function digestOf(content) {
  const text = content.toString('latin1').replaceAll('\r', '');
  return createHash('sha256').update(text, 'latin1').digest('hex').slice(0, 16);
}

/** @param {string} path @param {Buffer} content @returns {string} */
function lineOf(path, content) {
  return `${digestOf(content)}  ${path}`;
}

/** @param {string} line @returns {string} */
function pathOf(line) {
  return line.slice(line.indexOf('  ') + 2);
}

/**
 * Returns the lines of a record whose paths stay within its folder.
 * @param {string | URL} file
 * @returns {Set<string>}
 */
function readRecord(file) {
  const lines = readFileSync(file, 'utf8').split(/\r?\n/);
  return new Set(lines.filter((line) => /^[0-9a-f]{16} {2}(\w[\w.-]*\/)*\w[\w.-]*$/.test(line)));
}

/** @param {string} folder @param {Iterable<string>} lines */
function writeRecord(folder, lines) {
  writeFileSync(join(folder, RECORD), `${[...lines].join('\n')}\n`);
}

/**
 * Returns the content of a regular file. A link or a folder is never ours.
 * @param {string} file
 * @returns {Buffer | undefined}
 */
function readRegular(file) {
  return lstatSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : undefined;
}

/**
 * Returns the record of a copy that was made before there were records.
 * @param {string} folder
 * @returns {Set<string>}
 */
function inferRecord(folder) {
  const record = readRecord(new URL('unrecorded-files.txt', import.meta.url));
  const page = readRegular(join(folder, EMBED_PAGE)) ?? Buffer.of();
  const original = page.toString().replace(/ data-(site|omitted)="[^"]*"/g, '');
  if (record.has(lineOf(EMBED_PAGE, Buffer.from(original)))) record.add(lineOf(EMBED_PAGE, page));
  const script = readFileSync(join(folder, APP_SCRIPT));
  if (record.has(lineOf(APP_SCRIPT, script))) return record;
  // Another compiler has built this copy.
  const chunks = script.toString().match(/chunks\/[\w-]+\.wasm/g) ?? [];
  for (const path of new Set([...COMPILED_FILES, 'faultscope-page_bg.wasm', ...chunks])) {
    const content = readRegular(join(folder, path));
    if (content && (path.endsWith('.wasm') || /faultscope-page(\.js|_bg)/.test(content.toString())))
      record.add(lineOf(path, content));
  }
  return record;
}

/**
 * Removes a file, and the folders within `folder` that this leaves empty.
 * @param {string} folder @param {string} path
 */
function remove(folder, path) {
  rmSync(join(folder, path));
  for (let parent = dirname(path); parent !== '.'; parent = dirname(parent)) {
    const directory = join(folder, parent);
    if (!lstatSync(directory).isDirectory() || readdirSync(directory).length > 0) return;
    rmdirSync(directory);
  }
}

/** @param {string} folder @returns {boolean} */
export function hasCopy(folder) {
  return [RECORD, APP_SCRIPT].some((name) => existsSync(join(folder, name)));
}

/**
 * Makes `files`, given by path, the copy in `folder`. Returns the paths at which the author's own version stays instead.
 * Throws before it changes anything if one of those is code that would not match the rest of the copy.
 * @param {string} folder @param {Map<string, Buffer>} files
 * @returns {string[]}
 */
export function replaceCopy(folder, files) {
  /** @type {Set<string>} */
  let record = new Set();
  if (existsSync(join(folder, RECORD))) record = readRecord(join(folder, RECORD));
  else if (existsSync(join(folder, APP_SCRIPT))) record = inferRecord(folder);
  const lines = new Map([...files].map(([path, content]) => [path, lineOf(path, content)]));

  /** @param {string} path @returns {boolean} */
  const isOurs = (path) => {
    const content = readRegular(join(folder, path));
    if (!content) return false;
    const line = lineOf(path, content);
    return record.has(line) || line === lines.get(path);
  };
  /** @param {string} path @returns {boolean} */
  const exists = (path) => Boolean(lstatSync(join(folder, path), { throwIfNoEntry: false }));
  const kept = [...files.keys()].filter((path) => exists(path) && !isOurs(path));
  const outdated = kept.filter(
    (path) => (path === EMBED_PAGE || /\.(js|wasm)$/.test(path)) && !record.has(lines.get(path)),
  );
  if (outdated.length > 0) {
    const names = outdated.map((path) => join(folder, path)).join(', ');
    throw new Error(
      `nothing was copied, because the player needs its own version of files that you have added or changed. Move these away, and try again: ${names}`,
    );
  }

  mkdirSync(folder, { recursive: true });
  // If this is interrupted, the next copy recognises the files of both versions.
  writeRecord(folder, new Set([...record, ...lines.values()]));
  for (const path of new Set([...record].map(pathOf))) {
    if (!files.has(path) && isOurs(path)) remove(folder, path);
  }
  for (const [path, content] of files) {
    if (kept.includes(path)) continue;
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  writeRecord(folder, lines.values());
  return kept;
}
