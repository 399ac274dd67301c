// Records what Yjs, Automerge and Loro make of concurrent edits. The tests only read the two files that it writes.
//
//     dir=$(mktemp -d)
//     npm install --prefix "$dir" yjs@13.6.33 @automerge/automerge@3.5.0 loro-crdt@1.20.0
//     NODE_PATH=$dir/node_modules node record-crdt.cjs
//
// A history is a list of steps on replicas n1 to n3, whose ids ascend. `n1.set.4` is an edit, `n1>n2` sends all that
// n1 knows, `n1>>n2` sends only its last edit, and `n2?text` reads. `n2.id.1` gives the empty n2 the id of n1, and
// `n1.clock.3600` puts a wall clock that many seconds ahead. A result lists the reads, with `-` for no value.

const fs = require('node:fs');
const Y = require('yjs');
const A = require('@automerge/automerge');
const { LoroDoc, LoroMap } = require('loro-crdt');

const type = (node, text, index) =>
  [...text].map((char, at) => `${node}.insert.${index ?? at}.${char}`).join(' ');
const merge = (field) => `n1>n2 n2>n1 n1?${field} n2?${field}`;
const SHARED_KEY = 'n3.set.1 n3>n1 n3>n2';
const SCENARIOS = [
  ['forwards', `${type('n1', 'abc')} ${type('n2', 'xyz')} ${merge('text')}`],
  ['backwards', `${type('n1', 'cba', 0)} ${type('n2', 'zyx', 0)} ${merge('text')}`],
  ['backwards-new-id', `n3.insert.0.c n3>n1 ${type('n1', 'ba', 0)} ${type('n2', 'zyx', 0)} ${merge('text')}`],
  ['same-correction', `${type('n1', 'helo')} n1>n2 n1.insert.3.l n2.insert.3.l ${merge('text')}`],
  ['move', `n1.push.a n1.push.b n1.push.c n1>n2 n1.move.0.2 n2.move.0.2 ${merge('list')}`],
  ['two-sets', `n2.set.2 n1.set.1 ${merge('key')}`],
  ['more-sets', `n1.set.3 n1.set.1 n2.set.2 ${merge('key')}`],
  ['loser', `n1.set.1 n2.set.2 ${merge('values')}`],
  ['wall-clock', `n1.clock.3600 n2.set.2 n1.set.1 ${merge('key')}`],
  ['unrelated-typing', `${type('n1', 'abc')} n2.set.2 n1.set.1 ${merge('key')}`],
  ['set-delete', `${SHARED_KEY} n1.set.2 n2.unset ${merge('key')}`],
  ['set-delete', `${SHARED_KEY} n2.set.2 n1.unset ${merge('key')}`],
  ['set-then-delete', `n1.set.1 n2.set.2 n2.unset ${merge('key')}`],
  ['set-then-delete', `n2.set.1 n1.set.2 n1.unset ${merge('key')}`],
  ['unchanged-value', `${SHARED_KEY} n1.set.1 n2.unset ${merge('key')}`],
  ['unchanged-value', `${SHARED_KEY} n2.set.1 n1.unset ${merge('key')}`],
  ['overtaking', 'n1.set.1 n1>n2 n1.insert.0.a n1.set.2 n1>>n2 n2?key n1>n2 n2?key'],
  ['shared-id', `n2.id.1 n1.set.1 n2.set.2 ${merge('key')}`],
  ['nested-maps', `n1.create n1.put.a n2.create n2.put.b ${merge('nested')}`],
  ['deleted-map', `n3.create n3>n1 n3>n2 n1.put.a n2.unset ${merge('nested')}`],
  ['deleted-map', `n3.create n3>n1 n3>n2 n2.put.a n1.unset ${merge('nested')}`],
];

// The edits and reads that Yjs and Loro spell alike.
const commonEdits = (text, map) => ({
  insert: (index, char) => text.insert(index, char),
  set: (value) => map.set('key', value),
  unset: () => map.delete('key'),
  put: (name) => map.get('key').set(name, 1),
});
const commonState = (text, map, list) => ({
  text: text.toString(),
  key: map.toJSON().key,
  list: list.toJSON(),
});

function yjs(id) {
  const doc = new Y.Doc();
  doc.clientID = id;
  const [text, map, list] = [doc.getText('text'), doc.getMap('map'), doc.getArray('list')];
  const edits = {
    ...commonEdits(text, map),
    create: () => map.set('key', new Y.Map()),
    push: (item) => list.push([item]),
    move(from, to) {
      const item = list.get(from);
      list.delete(from);
      list.insert(to, [item]);
    },
  };
  let last;
  doc.on('update', (update) => (last = update));
  return {
    edit: (name, args) => doc.transact(() => edits[name](...args)),
    send: (onlyLast) => (onlyLast ? last : Y.encodeStateAsUpdate(doc)),
    receive: (update) => Y.applyUpdate(doc, update),
    state: () => commonState(text, map, list),
  };
}

function loro(id) {
  const doc = new LoroDoc();
  doc.setPeerId(id);
  doc.setRecordTimestamp(true);
  const [text, map, list] = [doc.getText('text'), doc.getMap('map'), doc.getMovableList('list')];
  const edits = {
    ...commonEdits(text, map),
    create: () => map.setContainer('key', new LoroMap()),
    push: (item) => list.push(item),
    move: (from, to) => list.move(from, to),
  };
  let beforeLast;
  return {
    edit(name, args) {
      beforeLast = doc.oplogVersion();
      edits[name](...args);
      doc.commit();
    },
    send: (onlyLast) => doc.export({ mode: 'update', from: onlyLast ? beforeLast : undefined }),
    receive: (update) => doc.import(update),
    state: () => commonState(text, map, list),
  };
}

const ORIGIN = A.from({ text: '', list: [], counter: new A.Counter(0) }, '00');

function automerge(id) {
  let doc = A.clone(ORIGIN, `0${id}`);
  const edits = {
    insert: (draft, index, char) => A.splice(draft, ['text'], index, 0, char),
    delete: (draft, index) => A.splice(draft, ['text'], index, 1),
    set: (draft, value) => (draft.key = value),
    unset: (draft) => delete draft.key,
    create: (draft) => (draft.key = {}),
    put: (draft, name) => (draft.key[name] = 1),
    push: (draft, item) => draft.list.push(item),
    move: (draft, from, to) => draft.list.splice(to, 0, ...draft.list.splice(from, 1)),
    increment: (draft) => draft.counter.increment(1),
    decrement: (draft) => draft.counter.decrement(1),
  };
  return {
    edit: (name, args) => (doc = A.change(doc, (draft) => void edits[name](draft, ...args))),
    send: (onlyLast) => (onlyLast ? [A.getLastLocalChange(doc)] : A.getAllChanges(doc)),
    receive: (changes) => ([doc] = A.applyChanges(doc, changes)),
    state: () => ({ ...doc, conflicts: A.getConflicts(doc, 'key') }),
  };
}

function read(state, field) {
  const values = Object.values(state.conflicts ?? [state.key]).sort((a, b) => a - b);
  const fields = { ...state, values, list: state.list.join(''), nested: Object.keys(state.key ?? {}) };
  return String(fields[field] ?? '') || '-';
}

function play(library, history) {
  const replicas = { n1: library(1), n2: library(2), n3: library(3) };
  const [offsetsS, reads] = [{}, []];
  for (const step of history.split(' ')) {
    const [, node, operator, rest] = step.match(/^(n\d)(>>|[>?.])(.+)$/);
    const [name, ...args] = rest.split('.').map((word) => (Number.isNaN(Number(word)) ? word : Number(word)));
    Date.now = () => 1e12 + 1000 * (offsetsS[node] ?? 0);
    if (operator === '?') reads.push(read(replicas[node].state(), name));
    else if (name === 'id') replicas[node] = library(args[0]);
    else if (name === 'clock') offsetsS[node] = args[0];
    else if (operator === '.') replicas[node].edit(name, args);
    else {
      const update = replicas[node].send(operator === '>>');
      try {
        replicas[name].receive(update);
      } catch (error) {
        console.log(`${library.name} rejects ${step} of "${history}": ${error}`);
        return 'error';
      }
    }
  }
  return reads.join(' ');
}

let seed = 1;
const random = (count) => {
  seed = (seed * 48271) % 2147483647;
  return seed % count;
};

// Every value is written once, because Automerge skips a write that changes nothing.
function randomHistory(field) {
  const steps = [];
  const exchange = (a, b) => steps.push(`${a}>${b} ${b}>${a} ${a}?${field}`);
  for (let count = 1; count <= 9; count++) {
    const index = random(3);
    const node = `n${index + 1}`;
    if (field === 'key' || field === 'values') steps.push(`${node}.set.${count}`);
    else if (field === 'counter') steps.push(`${node}.${random(3) ? 'increment' : 'decrement'}`);
    else {
      const { length } = play(automerge, [...steps, `${node}?text`].join(' ')).match(/\w*$/)[0];
      const insert = `insert.${random(length + 1)}.${String.fromCharCode(96 + count)}`;
      steps.push(`${node}.${length && !random(3) ? `delete.${random(length)}` : insert}`);
    }
    if (!random(3)) exchange(node, `n${((index + 1 + random(2)) % 3) + 1}`);
  }
  exchange('n1', 'n2');
  exchange('n2', 'n3');
  return steps.join(' ');
}

const installed = (name) =>
  JSON.parse(fs.readFileSync(`${process.env.NODE_PATH}/${name}/package.json`)).version;
const write = (name, rows) =>
  fs.writeFileSync(`${__dirname}/${name}`, rows.map((row) => `${row.join('\t')}\n`).join(''));
const automergeTitle = `Automerge ${installed('@automerge/automerge')}`;
write('crdt-libraries.tsv', [
  ['scenario', 'history', `Yjs ${installed('yjs')}`, automergeTitle, `Loro ${installed('loro-crdt')}`],
  ...SCENARIOS.map((row) => [...row, ...[yjs, automerge, loro].map((library) => play(library, row[1]))]),
]);
write('automerge-random.tsv', [
  ['field', 'history', automergeTitle],
  ...Array.from({ length: 100 }, (_, index) => {
    const field = ['text', 'text', 'key', 'values', 'counter'][index % 5];
    const history = randomHistory(field);
    return [field, history, play(automerge, history)];
  }),
]);
