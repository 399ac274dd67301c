// Measures how many wrong mutants `faultscope check` refutes. See README.md.

import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { PROGRAMS, digest, mutantsOf } from './mutants.mjs';

const DEFAULT_SEEDS = 40;
const FAULT_LEVELS = ['crashes', 'partitions', 'loss'];
/** The default seeds in parts, because the CLI finishes a batch of seeds even after a violation. */
const SEED_PARTS = ['1..2', '2..3', '3..5', '0..1', '5..8', '8..16', '16..40'];

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    cli: { type: 'string', default: 'target/release/faultscope' },
    cache: { type: 'string', default: fileURLToPath(new URL('../../../../target/mutants', import.meta.url)) },
    count: { type: 'string', default: 'Infinity' },
    factor: { type: 'string', default: '30' },
    minutes: { type: 'string', default: 'Infinity' },
    seed: { type: 'string', default: '0' },
    survivors: { type: 'boolean', default: false },
  },
});
const [count, factor, minutes] = ['count', 'factor', 'minutes'].map((name) => {
  if (!(Number(options[name]) >= 0)) throw new Error(`--${name} must be a number from 0`);
  return Number(options[name]);
});
const programs = (names.length > 0 ? names : ['tuning']).flatMap((name) => {
  const named = PROGRAMS.filter((program) => program.name === name || program.set === name);
  if (named.length === 0) throw new Error(`${name}: expected tuning, held-out, ${PROGRAMS.map((it) => it.name).join(', ')}`);
  return named;
});
const deadlineMs = Date.now() + minutes * 60_000;
const cliDigest = digest(readFileSync(options.cli));
const writtenRuns = JSON.parse(readFileSync(new URL('runs.json', import.meta.url), 'utf8'));

mkdirSync(options.cache, { recursive: true });
const resultsPath = join(options.cache, 'results.jsonl');
const resultLines = readFileSync(resultsPath, { encoding: 'utf8', flag: 'a+' }).split('\n').filter(Boolean);
const results = new Map(resultLines.map((line) => JSON.parse(line)));

/** Returns `passed`, `refuted` or `inconclusive` for a command, or `unfinished` if it is not cached and the time is up. */
function execute({ source }, words, isRefuted) {
  const key = [digest(source), cliDigest, ...words].join(' ');
  if (!results.has(key) && Date.now() < deadlineMs) {
    const path = join(options.cache, `${digest(source)}.js`);
    writeFileSync(path, source);
    const { status, stdout, stderr, error } = spawnSync(options.cli, [...words, '--node', path, '--json'], { maxBuffer: 1 << 28 });
    if (status !== 0 && status !== 1) throw new Error(`${key}: ${error ?? stderr}`);
    const failure = isRefuted(JSON.parse(stdout)) ? 'refuted' : 'inconclusive';
    results.set(key, status === 0 ? 'passed' : failure);
    appendFileSync(resultsPath, `${JSON.stringify([key, results.get(key)])}\n`);
  }
  return results.get(key) ?? 'unfinished';
}

/** Checks ranges of seeds at some levels, until the first violation. */
function check(program, levels, ranges) {
  let verdict = 'passed';
  for (const seeds of ranges) {
    for (const level of levels) {
      const words = ['check', `playground:${program.variant}`, '--level', level, '--seeds', seeds, '--no-shrink'];
      const result = execute(program, words, (report) => report.levels[0].failure !== null);
      if (result === 'refuted' || result === 'unfinished') return result;
      if (result === 'inconclusive') verdict = result;
    }
  }
  return verdict;
}

/** Returns the verdict of a default check, or `excluded` if the program does not even pass without faults. */
function checkByDefault(program) {
  const verdict = check(program, ['none'], ['1..2', '0..1', `2..${DEFAULT_SEEDS}`]);
  if (verdict === 'passed') return check(program, FAULT_LEVELS, SEED_PARTS);
  return verdict === 'unfinished' ? verdict : 'excluded';
}

/** Returns whether any run has refuted a mutant, also with another build of the CLI. */
function isWrong({ source }) {
  const id = digest(source);
  return [...results].some(([key, result]) => result === 'refuted' && key.startsWith(id));
}

function requirePass(program, verdict, what) {
  if (verdict !== 'passed' && verdict !== 'unfinished') throw new Error(`${program.name} itself does not pass ${what}`);
}

const withVerdict = (mutants, ...verdicts) => mutants.filter((mutant) => verdicts.includes(mutant.verdict));
const survivorsOf = (mutants) => withVerdict(mutants, 'passed', 'inconclusive');

/** Checks the programs' mutants in turn. Each sample ends before its first unfinished mutant. */
function sample() {
  const length = Math.min(count, Math.max(...programs.map(({ mutants }) => mutants.length)));
  for (let index = 0; index < length; index++) {
    for (const { mutants, sampled } of programs) {
      if (sampled.length < index || index >= mutants.length) continue;
      const verdict = checkByDefault(mutants[index]);
      if (verdict !== 'unfinished') sampled.push({ ...mutants[index], verdict, factor: 1 });
    }
  }
}

function playWrittenRuns(program) {
  for (const mutant of survivorsOf(program.sampled)) {
    for (const { run, until } of writtenRuns.filter((it) => it.mutant === digest(mutant.source))) {
      const play = (played) => execute(played, ['run', run, '--until', until], () => true);
      requirePass(program, play(program), run);
      mutant.hasWrittenRun = play(mutant) !== 'unfinished';
    }
  }
}

/** Gives every survivor the next seeds before any gets more. */
function searchLonger() {
  for (let done = 1; done < factor; done++) {
    const ranges = [`${done * DEFAULT_SEEDS}..${(done + 1) * DEFAULT_SEEDS}`];
    for (const program of programs) {
      for (const mutant of survivorsOf(program.sampled).filter((it) => it.factor === done && !isWrong(it))) {
        const verdict = check(mutant, FAULT_LEVELS, ranges);
        if (verdict !== 'unfinished') mutant.factor++;
        if (verdict === 'refuted') requirePass(program, check(program, FAULT_LEVELS, ranges), `seeds ${ranges}`);
      }
    }
  }
}

function summarize(group) {
  const sampled = group.flatMap((program) => program.sampled);
  const caught = withVerdict(sampled, 'refuted').length;
  const open = survivorsOf(sampled).filter((mutant) => !isWrong(mutant));
  const missed = survivorsOf(sampled).length - open.length;
  const factors = open.map((mutant) => mutant.factor);
  return {
    mutants: group.flatMap((program) => program.mutants).length,
    sampled: sampled.length,
    excluded: withVerdict(sampled, 'excluded').length,
    caught,
    missed,
    rate: caught + missed > 0 ? `${Math.floor((100 * caught) / (caught + missed))}%` : '',
    unrefuted: open.length,
    searched: open.length > 0 ? `${Math.min(...factors)}–${Math.max(...factors)}×` : '',
    'by hand': sampled.filter((mutant) => mutant.hasWrittenRun).length,
  };
}

for (const program of programs) {
  requirePass(program, checkByDefault(program), 'a default check');
  Object.assign(program, { mutants: await mutantsOf(program, options.seed), sampled: [] });
}
sample();
programs.forEach(playWrittenRuns);
searchLonger();
console.table({ ...Object.fromEntries(programs.map((it) => [it.name, summarize([it])])), all: summarize(programs) });
for (const { name, sampled } of options.survivors ? programs : []) {
  for (const mutant of survivorsOf(sampled)) {
    console.log(name, digest(mutant.source), isWrong(mutant) ? 'MISSED' : mutant.verdict, mutant.change);
  }
}
