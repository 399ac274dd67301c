// Implements the node API inside the sandbox, and evaluates to the functions that `interpreter.rs` calls. Effects are
// collected as lines of tab-separated fields, which `effect.rs` parses.

(() => {
  'use strict';
  const { parse, stringify } = JSON;
  const RealDate = Date;
  const MAX_OUTPUT_LENGTH = 256 * 1024;
  const MAX_LOG_LENGTH = 500;
  const MAX_LOGS = 100;
  const MAX_NAME_LENGTH = 100;
  const MAX_TIMERS = 1000;
  const MAX_DELAY_MS = 86_400_000;
  const ROLES = ['follower', 'candidate', 'leader'];
  const COLORS = ['gray', 'blue', 'orange', 'green', 'pink', 'brown', 'cyan', 'yellow', 'purple', 'red'];

  let handlers;
  let nodeIds;
  let nowMs = 0;
  let monotonicMs = 0;
  let randomState = 0;
  let storedJson = 'null';
  let output = '';
  let logCount = 0;
  const timers = new Set();

  const emit = (line) => {
    if (output.length + line.length > MAX_OUTPUT_LENGTH) {
      throw new RangeError('one handler may send, persist and log at most 256 KiB');
    }
    output += `${line}\n`;
  };
  const quote = (text, maxLength) => stringify(text.slice(0, maxLength).toWellFormed());

  // Mulberry32.
  const random = () => {
    randomState = (randomState + 0x6d2b79f5) | 0;
    let bits = Math.imul(randomState ^ (randomState >>> 15), randomState | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  };
  const now = () => nowMs;
  // Takes microseconds: one number, or one for each clock if they differ.
  const setTime = (time) => {
    nowMs = (time.wall ?? time) / 1000;
    monotonicMs = (time.monotonic ?? time) / 1000;
  };

  // Converts any value to JSON data for display, without running its getters.
  const toData = (value, ancestors = []) => {
    if (typeof value === 'function') return '[function]';
    if (typeof value === 'bigint' || typeof value === 'symbol' || value instanceof Error) return String(value);
    if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
    if (typeof value === 'string') return value.toWellFormed();
    if (typeof value !== 'object' || value === null) return value ?? null;
    if (ancestors.includes(value) || ancestors.length > 16) return '[…]';
    const path = [...ancestors, value];
    if (Array.isArray(value) || value instanceof Set) return Array.from(value, (item) => toData(item, path));
    const field = (key) => [key, Object.getOwnPropertyDescriptor(value, key).value];
    const entries = value instanceof Map ? [...value] : Object.keys(value).map(field);
    return Object.fromEntries(entries.map(([key, item]) => [String(key).toWellFormed(), toData(item, path)]));
  };

  const log = (...values) => {
    if (++logCount > MAX_LOGS) throw new RangeError(`one handler may log at most ${MAX_LOGS} lines`);
    const format = (value) => (typeof value === 'object' && value ? stringify(toData(value)) : String(value));
    emit(`log\t${quote(values.map(format).join(' '), MAX_LOG_LENGTH)}`);
  };

  const send = (dest, body) => {
    if (!nodeIds.has(dest) && !(typeof dest === 'string' && /^c\d{1,4}$/.test(dest))) {
      if (dest !== 'seq-kv' && dest !== 'lin-kv' && dest !== 'lww-kv') {
        throw new TypeError(`cannot send to ${stringify(dest)}: expected one of node.nodeIds, or a client`);
      }
    }
    const json = stringify(body);
    if (json?.[0] !== '{') throw new TypeError('a message body must be an object, such as { type: "ping" }');
    const type = typeof body.type === 'string' ? body.type : '';
    emit(`send\t${dest}\t${quote(type, MAX_NAME_LENGTH)}\t${body.in_reply_to != null}\t${json}`);
  };

  // A name keeps its JSON text, so that a number comes back as a number.
  const timerKey = (name) => {
    const key = stringify(name);
    if (!['string', 'number'].includes(typeof name) || key.length > MAX_NAME_LENGTH) {
      throw new TypeError(`a timer's name must be a number or a string of less than ${MAX_NAME_LENGTH} characters`);
    }
    return key;
  };

  const node = {
    state: {},
    get stored() {
      return parse(storedJson);
    },
    set stored(_) {
      throw new TypeError('node.stored is read-only: call node.persist(value)');
    },
    send,
    reply(msg, body) {
      if (typeof msg?.src !== 'string' || typeof body !== 'object') throw new TypeError('expected node.reply(msg, body)');
      send(msg.src, { ...body, in_reply_to: msg.body?.msg_id });
    },
    setTimer(name, ms) {
      const key = timerKey(name);
      if (typeof ms !== 'number' || !(ms >= 0 && ms <= MAX_DELAY_MS)) {
        throw new RangeError(`a timer's delay must be a number of milliseconds from 0 to ${MAX_DELAY_MS}`);
      }
      if (!handlers?.onTimer) throw new TypeError('to use timers, export function onTimer(node, name)');
      if (timers.add(key).size > MAX_TIMERS) throw new RangeError(`at most ${MAX_TIMERS} timers may be set`);
      emit(`set\t${stringify(key)}\t${Math.round(ms * 1000)}`);
    },
    clearTimer(name) {
      const key = timerKey(name);
      if (timers.delete(key)) emit(`clear\t${stringify(key)}`);
    },
    persist(value) {
      const json = stringify(value);
      if (json === undefined) throw new TypeError('only JSON data can be persisted');
      emit(`persist\t${json}`);
      storedJson = json;
    },
    applied(index, value, term = null) {
      const json = stringify(value);
      if (!Number.isSafeInteger(index) || index < 0 || json === undefined) {
        throw new TypeError('expected node.applied(index, value), with an integer from 0 and JSON data');
      }
      if (term !== null && (!Number.isSafeInteger(term) || term < 0)) {
        throw new TypeError('the term in node.applied(index, value, term) must be an integer from 0');
      }
      emit(`applied\t${index}\t${json}\t${term}`);
    },
    restored(index) {
      if (!Number.isSafeInteger(index) || index < 0) throw new TypeError('expected node.restored(index), with an integer from 0');
      emit(`restored\t${index}`);
    },
    report({ term, role, votes = [] } = {}) {
      if (!Number.isSafeInteger(term) || term < 0 || !ROLES.includes(role) || !Array.isArray(votes)) {
        throw new TypeError(`expected node.report({term, role, votes}), with an integer from 0, one of ${ROLES} and an array`);
      }
      emit(`status\t${term}\t${role}\t${votes}`);
    },
    now,
    random,
    log,
    show({ label = '', color } = {}) {
      const name = String(color ?? 'gray');
      // Any other colour gets a place in the palette too, so that equal colours still look equal.
      const hash = () => [...name].reduce((sum, ch) => (sum * 31 + ch.codePointAt(0)) % 6007, 0) % 8 + 1;
      const index = COLORS.includes(name) ? COLORS.indexOf(name) : hash();
      emit(`show\t${quote(String(label), MAX_NAME_LENGTH)}\t${index}`);
    },
  };

  Math.random = random;
  globalThis.Date = new Proxy(RealDate, {
    apply: () => new RealDate(nowMs).toString(),
    construct: (target, args, newTarget) => Reflect.construct(target, args.length ? args : [nowMs], newTarget),
  });
  RealDate.now = () => Math.floor(nowMs);
  RealDate.prototype.constructor = Date;
  globalThis.performance = { now: () => monotonicMs };
  globalThis.console = { log, info: log, warn: log, error: log, debug: log };
  globalThis.structuredClone ??= (value) => (value === undefined ? value : parse(stringify(value)));
  const unavailable = (advice) => () => {
    throw new TypeError(advice);
  };
  globalThis.setTimeout = unavailable('setTimeout is not available: use node.setTimer(name, ms)');
  globalThis.setInterval = unavailable('setInterval is not available: call node.setTimer(name, ms) again in onTimer');
  // `diagnosis.rs` recognises this wording, which is that of a failed import.
  globalThis.require = (specifier) => {
    throw new Error(`could not load module '${specifier}'`);
  };
  // JSON.stringify would silently turn these into {}.
  const forbidJson = (type, advice) => {
    const value = unavailable(`a ${type.name} is not JSON data: convert it with ${advice}`);
    Object.defineProperty(type.prototype, 'toJSON', { value, writable: true, configurable: true });
  };
  forbidJson(Set, '[...set]');
  forbidJson(Map, 'Object.fromEntries(map)');

  return {
    configure(json) {
      const [time, id, ids, stored, seed] = parse(json);
      setTime(time);
      [randomState, storedJson, nodeIds] = [seed, stored, new Set(ids)];
      Object.defineProperties(node, { id: { value: id, enumerable: true }, nodeIds: { value: ids, enumerable: true } });
    },
    start(module) {
      if (!module) throw new SyntaxError('the program never finished loading: remove its top-level await');
      if (typeof module.onMessage !== 'function') {
        throw new SyntaxError('the program must contain: export function onMessage(node, msg)');
      }
      handlers = module;
      handlers.init?.(node);
    },
    dispatch(json) {
      const event = parse(json);
      setTime(event[0]);
      if (event.length === 3) {
        handlers.onMessage(node, { src: event[1], dest: node.id, body: event[2] });
      } else {
        timers.delete(stringify(event[1]));
        handlers.onTimer(node, event[1]);
      }
    },
    flush() {
      const lines = output;
      output = '';
      logCount = 0;
      return lines;
    },
    describe(error) {
      const isError = error instanceof Error;
      const text = isError ? String(error) : `Uncaught ${stringify(toData(error))}`;
      return `${text.replace(/[\0-\x1f]+/g, ' ').slice(0, MAX_LOG_LENGTH)}\n${isError ? error.stack : ''}`;
    },
    inspect: () => stringify(toData(node.state)),
  };
})();
