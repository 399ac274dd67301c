#!/usr/bin/env node
// `faultscope copy DIR`: copies the player into a folder that a site generator publishes unchanged.

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

import { hasCopy, replaceCopy } from './folder.js';

const USAGE = `usage: faultscope copy DIR [--labs LAB,... [--with EXTRA,...]] [--site URL] [--full]

Copies the player into DIR, such as public/faultscope. It replaces an earlier copy, so name every lab that you use.
Files that you have added or changed stay.

  --labs  only these labs' figures, runs and lessons (default: all labs and extras)
  --with  also these extras: chart (experiments), frames (of built-in lessons), practice (and setups), puzzle
  --site  the site to which "Open in the lab" leads (default: no link)
  --full  the whole site, which pages opened from a file also need

Other commands, such as "faultscope lesson", belong to the native program, which is a separate download.`;
const SITE = fileURLToPath(new URL('site', import.meta.url));
const EXTRAS = ['chart', 'frames', 'practice', 'puzzle'];
/** @type {Record<string, string[]>} */
const { player: PLAYER, ...PARTS } = JSON.parse(readFileSync(join(SITE, 'parts.json'), 'utf8'));

function readArguments() {
  const list = /** @type {const} */ ({ type: 'string', multiple: true });
  const options = /** @type {const} */ ({
    labs: list,
    with: list,
    site: { type: 'string' },
    full: { type: 'boolean' },
  });
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (positionals[0] !== 'copy') throw new Error('this package has only the command "copy"');
  if (positionals.length !== 2) throw new Error('expected "copy DIR"; separate labs with commas');
  if (values.full && Object.keys(values).length > 1) throw new Error('--full takes no other option');
  if (values.with && !values.labs) throw new Error('--with has no effect without --labs');
  const site = String(values.site ?? '');
  if (site && !/^(https?:\/)?\/[^\s"<>&#?]*$/.test(site))
    throw new Error('the site must be a URL such as https://example.org/faultscope/');
  const known = Object.keys(PARTS);
  const parts =
    values.labs
      ?.concat(values.with ?? [])
      .flatMap((names) => names.split(','))
      .map((name) => name.trim()) ?? known;
  const unknown = parts.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const labs = known.filter((name) => !EXTRAS.includes(name));
    throw new Error(`unknown name "${unknown}". Labs: ${labs.join(', ')}. Extras: ${EXTRAS.join(', ')}`);
  }
  return {
    folder: positionals[1],
    parts,
    site: site.replace(/(?<=.)(?<!\/|\.html)$/, '/'),
    isFull: values.full,
  };
}

/** @param {ReturnType<typeof readArguments>} request */
function copy({ folder, parts, site, isFull }) {
  // The site has an index.html, which must not replace the author's.
  if (existsSync(folder) && readdirSync(folder).length > 0 && !hasCopy(folder)) {
    throw new Error(
      `${folder} contains other files: use a new folder, such as ${join(folder, 'faultscope')}`,
    );
  }
  const filesOf = (name) =>
    PARTS[name].filter((path) => name !== 'frames' || parts.includes(path.split('/')[2]));
  const paths = isFull ? listSite('') : PLAYER.concat(...parts.map(filesOf));
  const files = new Map([...new Set(paths)].sort().map((path) => [path, readFileSync(join(SITE, path))]));
  if (!isFull) {
    const omitted = Object.keys(PARTS).filter((name) => !parts.includes(name));
    const root = `<html data-site="${site}" data-omitted="${omitted.join(' ')}"`;
    const page = String(files.get('embed.html')).replace('<html', () => root);
    files.set('embed.html', Buffer.from(page));
  }
  for (const path of replaceCopy(folder, files))
    console.error(
      `Kept your version of ${join(folder, path)}. To get the package's, delete it and copy again.`,
    );
  console.log(
    `Copied the ${isFull ? 'site' : 'player'}. Load ${join(folder, 'fault-scope.js')} in your pages.`,
  );
}

/**
 * Returns the paths of the site's files that start with `prefix`, which is empty or ends in a slash.
 * @param {string} prefix
 * @returns {string[]}
 */
function listSite(prefix) {
  return readdirSync(join(SITE, prefix), { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? listSite(`${prefix}${entry.name}/`) : [prefix + entry.name],
  );
}

if (process.argv.includes('--help') || process.argv.includes('-h')) {
  console.log(USAGE);
} else if (process.argv.includes('--version')) {
  console.log(JSON.parse(readFileSync(new URL('package.json', import.meta.url), 'utf8')).version);
} else {
  let request;
  try {
    request = readArguments();
    copy(request);
  } catch (error) {
    console.error(`error: ${error.message}${request ? '' : `\n\n${USAGE}`}`);
    process.exitCode = request ? 1 : 2;
  }
}
