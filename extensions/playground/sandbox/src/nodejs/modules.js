// The built-in modules, and the start of the program. `../diagnosis.rs` recognises the errors for what is missing.

({ EventEmitter, assert, crypto, fs, missingExport, readline, runCallback, timers, util }) => {
  // `../interpreter/nodejs.rs` has the same path.
  const [FOLDER, PATH] = ['/srv/app', '/srv/app/node.js'];

  const require = (specifier) => {
    const found = modules.get(specifier.replace(/^node:/, ''));
    if (!found) throw Object.assign(new Error(`could not load module '${specifier}'`), { code: 'MODULE_NOT_FOUND' });
    return found;
  };
  const modules = new Map(Object.entries({
    assert, console, crypto, fs, process, readline, timers, util,
    'readline/promises': readline.promises,
    'timers/promises': timers.promises,
    buffer: { Buffer },
    events: EventEmitter,
    module: { createRequire: () => require },
    os: { EOL: '\n' },
    perf_hooks: { performance },
    url: {
      fileURLToPath: (url) => String(url).replace('file://', ''),
      pathToFileURL: (path) => ({ href: `file://${path}`, toString: () => `file://${path}` }),
    },
  }));

  // Names what a partial module lacks, in place of "not a function". Bundlers copy a module, but keep its prototype.
  const PROBED_KEYS = ['__esModule', 'default', 'then', 'toJSON'];
  for (const name of ['assert', 'buffer', 'crypto', 'fs', 'module', 'os', 'perf_hooks', 'readline', 'url', 'util']) {
    const get = (target, key) => {
      if (key in target || typeof key === 'symbol' || PROBED_KEYS.includes(key)) return target[key];
      throw missingExport(name, key);
    };
    Object.setPrototypeOf(require(name), new Proxy(Object.getPrototypeOf(require(name)), { get }));
  }
  // Programs test these objects for optional members, so only a call may fail.
  for (const [name, object, keys] of [
    ['process', process, 'abort chdir cpuUsage cwd emitWarning kill memoryUsage resourceUsage'],
    ['Buffer', Buffer, 'copyBytesFrom isEncoding'],
    ['Buffer', Buffer.prototype, 'readIntBE readIntLE readUIntBE readUIntLE writeIntBE writeIntLE writeUIntBE writeUIntLE swap16 swap32 swap64'],
  ]) {
    for (const key of keys.split(' ')) object[key] = () => { throw missingExport(name, key); };
  }
  process.argv.push(PATH);
  // Also in an ES module, where the output of esbuild looks for it.
  globalThis.require = require;

  // Why the program is not CommonJS, until it has started as an ES module.
  let scriptError;
  const lineOf = (error) => Number(/node\.js:(\d+)/.exec(error.stack)?.[1]);

  return {
    // Returns a line with the name and the source of each ES module.
    moduleSources: () => [...modules].flatMap(([name, members]) => {
      const source = `const all = require('${name}'); export default all; export const { ${Object.keys(members)} } = all;`;
      return [`${name} ${source}`, `node:${name} ${source}`];
    }).join('\n'),
    setScriptError(error) {
      scriptError = error;
    },
    // Takes the function that wraps a CommonJS module, or the promise of an ES module's evaluation.
    start(program) {
      scriptError = undefined;
      if (program instanceof Promise) {
        program.catch((error) => process.nextTick(() => { throw error; }));
        return;
      }
      const module = { id: '.', filename: PATH, exports: {}, parent: null, require };
      require.main = module;
      runCallback(() => program.call(module.exports, module.exports, require, module, PATH, FOLDER));
    },
    describe(thrown) {
      // A CommonJS program with a syntax error may break a rule of ES modules on an earlier line.
      // But the function around it misplaces an extra or missing brace.
      const isSloppy = scriptError && lineOf(scriptError) > lineOf(thrown) && !/expecting|'}?'$/.test(thrown.message);
      const error = isSloppy ? scriptError : thrown;
      const [text, stack] = error instanceof Error ? [String(error), error.stack] : [`Uncaught ${util.inspect(error)}`, ''];
      return `${text.replace(/\p{Cc}+/gu, ' ')}\n${stack}`;
    },
  };
}
