#!/usr/bin/env node
// `faultscope copy DIR`: copies the site into a folder that a site generator publishes unchanged.

import { cpSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const USAGE = 'usage: faultscope copy DIR\n\nCopies the Faultscope site into DIR, such as public/faultscope.';

/** @param {string} folder */
function copy(folder) {
  // The site has an index.html, which must not replace the author's.
  if (existsSync(folder) && readdirSync(folder).length > 0 && !existsSync(join(folder, 'faultscope.html'))) {
    throw new Error(`${folder} contains other files: use a new folder, such as ${join(folder, 'faultscope')}`);
  }
  cpSync(fileURLToPath(new URL('site', import.meta.url)), folder, { recursive: true });
  console.log(`Copied the site. Load ${join(folder, 'fault-scope.js')} in your pages.`);
}

const args = process.argv.slice(2);
if (args.includes('--help') || args.includes('-h')) {
  console.log(USAGE);
} else if (args.length !== 2 || args[0] !== 'copy' || args[1].startsWith('-')) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  try {
    copy(args[1]);
  } catch (error) {
    console.error(`error: ${error.message}`);
    process.exitCode = 1;
  }
}
