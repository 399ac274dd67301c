#!/usr/bin/env node
// `faultscope copy DIR`: copies the player into a folder that a site generator publishes unchanged.

import { cpSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const USAGE = `usage: faultscope copy DIR [--labs LAB,... [--with EXTRA,...]] [--site URL] [--full]

Copies the player into DIR, such as public/faultscope. It replaces an earlier copy, so name every lab that you use.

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
  if (
    existsSync(folder) &&
    readdirSync(folder).length > 0 &&
    !existsSync(join(folder, 'faultscope-page.js'))
  ) {
    throw new Error(
      `${folder} contains other files: use a new folder, such as ${join(folder, 'faultscope')}`,
    );
  }
  removeCopy(SITE, folder);
  // An earlier version's chunks have other names.
  rmSync(join(folder, 'chunks'), { recursive: true, force: true });
  const filesOf = (name) =>
    PARTS[name].filter((path) => name !== 'frames' || parts.includes(path.split('/')[2]));
  const paths = isFull ? ['.'] : new Set(PLAYER.concat(...parts.map(filesOf)));
  for (const path of paths) cpSync(join(SITE, path), join(folder, path), { recursive: true });
  if (!isFull) {
    const [page, omitted] = [
      join(folder, 'embed.html'),
      Object.keys(PARTS).filter((name) => !parts.includes(name)),
    ];
    writeFileSync(
      page,
      readFileSync(page, 'utf8').replace(
        '<html',
        () => `<html data-site="${site}" data-omitted="${omitted.join(' ')}"`,
      ),
    );
  }
  console.log(
    `Copied the ${isFull ? 'site' : 'player'}. Load ${join(folder, 'fault-scope.js')} in your pages.`,
  );
}

// Removes the files of `folder` that `original` also has.
/** @param {string} original @param {string} folder */
function removeCopy(original, folder) {
  for (const entry of readdirSync(original, { withFileTypes: true })) {
    if (entry.isDirectory()) removeCopy(join(original, entry.name), join(folder, entry.name));
    else rmSync(join(folder, entry.name), { force: true });
  }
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
