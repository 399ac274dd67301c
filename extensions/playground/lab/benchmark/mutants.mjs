// The benchmark's correct programs, and their mutants.

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as babel from '@babel/core';
import { Instrumenter } from '@stryker-mutator/instrumenter';

const read = (...paths) => paths.map((path) => readFileSync(new URL(path, import.meta.url), 'utf8')).join('');

export const PROGRAMS = [
  { name: 'raft', set: 'tuning', variant: 'raft', source: read('../src/programs/raft.solution.js', '../src/programs/raft.common.js') },
  { name: 'read-index', set: 'tuning', variant: 'lin-kv', source: read('../tests/lab/cases/lin-kv.read-index.good.js') },
  { name: 'leases', set: 'tuning', variant: 'lin-kv', source: read('../tests/lab/cases/lin-kv.leases.good.js') },
  { name: 'caspaxos', set: 'tuning', variant: 'lin-kv', source: read('programs/caspaxos.js') },
  { name: 'multi-paxos', set: 'held-out', variant: 'lin-kv', source: read('programs/multi-paxos.js') },
  { name: 'key-log', set: 'held-out', variant: 'lin-kv', source: read('programs/key-log.js') },
];

export const digest = (data) => createHash('sha256').update(data).digest('hex').slice(0, 12);

/** Returns every change that Stryker makes, as a range of the source and its replacement. */
async function strykerEdits(source) {
  const silent = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false };
  const file = { name: 'node.js', content: source, mutate: true };
  const { mutants } = await new Instrumenter(silent).instrument([file], { plugins: null, excludedMutations: [], ignorers: [] });
  const lines = source.split('\n');
  const offset = ({ line, column }) => lines.slice(0, line).reduce((sum, text) => sum + text.length + 1, column);
  return mutants.map(({ location, mutatorName, replacement }) => ({
    start: offset(location.start),
    end: offset(location.end),
    // Stryker replaces a node of the syntax tree, and these operators differ in precedence.
    text: mutatorName === 'LogicalOperator' ? `(${replacement})` : replacement,
  }));
}

/** Returns the changes that Stryker lacks: omit a statement or a field, and share an object instead of copying it. */
function omissions(source) {
  const edits = [];
  const textOf = ({ start, end }) => source.slice(start, end);
  const replace = ({ start, end }, text) => edits.push({ start, end, text });
  babel.traverse(babel.parseSync(source), {
    ExpressionStatement({ node }) {
      replace(node, ';');
    },
    ObjectExpression({ node }) {
      const { properties } = node;
      if (properties.length > 1) for (const property of properties) replace(property, '...{}');
      else if (properties[0]?.type === 'SpreadElement') replace(node, textOf(properties[0].argument));
    },
  });
  return edits;
}

/** Returns a program's mutants in a random order that depends only on `seed`, so that each prefix is a fair sample. */
export async function mutantsOf({ variant, source: original }, seed) {
  const mutants = new Map();
  for (const { start, end, text } of [...(await strykerEdits(original)), ...omissions(original)]) {
    const source = original.slice(0, start) + text + original.slice(end);
    const line = original.slice(0, start).split('\n').length;
    const change = `line ${line}: ${original.slice(start, end).slice(0, 80)} → ${text}`.replace(/\s+/g, ' ');
    mutants.set(digest(`${seed}\n${source}`), { variant, source, change });
  }
  return [...mutants.keys()].sort().map((rank) => mutants.get(rank));
}
