// Formatting, comparing and copying values: the modules `util` and `assert`, and `structuredClone`.

({ namedError }) => {
  const MAX_ITEMS = 100;
  const isObject = (value) => typeof value === 'object' && value !== null;

  const show = (value, depth, ancestors) => {
    if (typeof value === 'string') return `'${value.replaceAll('\n', '\\n')}'`;
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'function') return value.name ? `[Function: ${value.name}]` : '[Function (anonymous)]';
    if (!isObject(value)) return String(value);
    if (ancestors.includes(value)) return '[Circular]';
    const name = value.constructor?.name ?? 'Object';
    if (depth < 0) return `[${name}]`;
    const path = [...ancestors, value];
    const showItem = (item) => show(item, depth - 1, path);
    const list = (items, toText) => {
      const rest = items.length > MAX_ITEMS ? `, ... ${items.length - MAX_ITEMS} more items` : '';
      return items.length > 0 ? ` ${items.slice(0, MAX_ITEMS).map(toText).join(', ')}${rest} ` : '';
    };
    const fields = () => `{${list(Object.keys(value), (key) => `${key}: ${showItem(value[key])}`)}}`;
    if (name === 'Object') return fields();
    if (Array.isArray(value)) return `[${list(value, showItem)}]`;
    if (value instanceof Set) return `${name}(${value.size}) {${list([...value], showItem)}}`;
    if (value instanceof Map) return `${name}(${value.size}) {${list([...value], (pair) => pair.map(showItem).join(' => '))}}`;
    if (value instanceof Error) return [value, .../node\.js:\d+/.exec(value.stack) ?? []].join(' at ');
    if (value instanceof Date || value instanceof RegExp) return value.toJSON?.() ?? String(value);
    return `${name} ${fields()}`;
  };
  // Unlike Node.js, this writes one line, which is one entry of the event log.
  const inspect = (value, options) => show(value, options?.depth === null ? Infinity : options?.depth ?? 2, []);
  inspect.custom = Symbol.for('nodejs.util.inspect.custom');

  const plain = (value) => (typeof value === 'string' ? value : inspect(value));
  const CONVERSIONS = {
    s: (value) => (value instanceof Buffer ? String(value) : plain(value)),
    d: Number, i: parseInt, f: parseFloat, j: JSON.stringify, o: inspect, O: inspect, c: () => '',
  };
  const format = (...values) => {
    if (values.length < 2 || typeof values[0] !== 'string' || !values[0].includes('%')) return values.map(plain).join(' ');
    const start = values.shift().replace(/%([%sdifjoOc])/g, (whole, letter) => {
      if (letter === '%') return letter;
      return values.length > 0 ? CONVERSIONS[letter](values.shift()) : whole;
    });
    return [start, ...values.map(plain)].join(' ');
  };

  const promisify = (original) => original[promisify.custom] ?? function (...values) {
    return new Promise((resolve, reject) => {
      original.call(this, ...values, (error, result) => (error ? reject(error) : resolve(result)));
    });
  };
  promisify.custom = Symbol.for('nodejs.util.promisify.custom');

  const isDeepStrictEqual = (one, other) => {
    if (!isObject(one) || !isObject(other) || one === other) return Object.is(one, other);
    if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false;
    if (one instanceof Date) return one.getTime() === other.getTime();
    if (one instanceof Set || one instanceof Map) {
      const covers = (all, some) => [...some].every((item) => all.has(item) || [...all].some((it) => isDeepStrictEqual(it, item)));
      return one.size === other.size && covers(one, other) && covers(other, one);
    }
    const hasEqualField = (key) => Object.hasOwn(other, key) && isDeepStrictEqual(one[key], other[key]);
    return Object.keys(one).length === Object.keys(other).length && Object.keys(one).every(hasEqualField);
  };

  const fail = (message = 'Failed') => {
    throw message instanceof Error ? message : namedError('AssertionError', message, { code: 'ERR_ASSERTION' });
  };
  const assert = (value, message) => {
    if (!value) fail(message ?? 'The expression evaluated to a falsy value');
  };
  const comparison = (isEqual, expected) => (one, other, message) => {
    if (isEqual(one, other) !== expected) fail(message ?? `${inspect(one)} should ${expected ? '' : 'not '}equal ${inspect(other)}`);
  };
  // biome-ignore lint/suspicious/noDoubleEquals: `assert.equal` is defined that way.
  const isLooselyEqual = (one, other) => one == other || Object.is(one, other);
  Object.assign(assert, {
    ok: assert,
    fail,
    equal: comparison(isLooselyEqual, true),
    notEqual: comparison(isLooselyEqual, false),
    strictEqual: comparison(Object.is, true),
    notStrictEqual: comparison(Object.is, false),
    deepStrictEqual: comparison(isDeepStrictEqual, true),
  });

  const clone = (value, copies) => {
    if (typeof value === 'function') throw namedError('DataCloneError', `${inspect(value)} could not be cloned`);
    if (!isObject(value)) return value;
    if (value instanceof Date || value instanceof RegExp || ArrayBuffer.isView(value)) return new value.constructor(value);
    if (copies.has(value)) return copies.get(value);
    const Type = [Array, Map, Set].find((type) => value instanceof type) ?? Object;
    const copy = value instanceof Error ? new Error(value.message) : new Type();
    copies.set(value, copy);
    if (Type === Map) for (const [key, item] of value) copy.set(clone(key, copies), clone(item, copies));
    if (Type === Set) for (const item of value) copy.add(clone(item, copies));
    for (const key of Object.keys(value)) copy[key] = clone(value[key], copies);
    return copy;
  };
  globalThis.structuredClone = (value) => clone(value, new Map());

  return { assert, util: { format, inspect, promisify, isDeepStrictEqual, TextEncoder, TextDecoder } };
}
