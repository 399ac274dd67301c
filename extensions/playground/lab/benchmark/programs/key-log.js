// A log for each key, whose slots any server fills by single-decree Paxos (Lamport 2001). There is no leader.
// A server keeps only the outcome of the decided slots: the value, and each server's latest command with its result.
const RETRY_MS = 180;
const DEADLINE_MS = 1500;

export function init(node) {
  const { epoch, logs } = node.stored ?? { epoch: 0, logs: {} };
  node.state = { epoch: epoch + 1, logs, count: 0, queues: {}, rounds: {} };
  persist(node);
}

export function onMessage(node, msg) {
  const { state } = node;
  if (!msg.src.startsWith('c')) return receive(node, msg.src, msg.body);
  const { type, key, value, from, to } = msg.body;
  const command = { origin: node.id, id: `${state.epoch}.${state.count++}`, type, value, from, to };
  const queue = (state.queues[key] ??= []);
  queue.push({ msg, command, deadline: node.now() + DEADLINE_MS, isProposed: false });
  if (queue.length === 1) prepare(node, key);
}

export function onTimer(node, key) {
  prepare(node, key);
}

function logOf(node, key) {
  return (node.state.logs[key] ??= { decided: { length: 0, value: null, results: {} }, promised: 0 });
}

function prepare(node, key) {
  const { queues, rounds } = node.state;
  const queue = queues[key] ?? [];
  const seen = rounds[key]?.seen ?? 0;
  delete rounds[key];
  while (queue.length > 0 && queue[0].deadline < node.now()) {
    const { msg, isProposed } = queue.shift();
    node.reply(msg, { type: 'error', code: isProposed ? 13 : 11 });
  }
  if (queue.length === 0) return node.clearTimer(key);
  const { decided, promised } = logOf(node, key);
  const ballot = (Math.floor(Math.max(promised, seen) / 100) + 1) * 100 + node.nodeIds.indexOf(node.id);
  rounds[key] = { ballot, promises: 0, accepts: 0, best: null, command: null, seen };
  node.setTimer(key, RETRY_MS * (1 + node.random()));
  broadcast(node, { type: 'prepare', key, decided, ballot });
}

function receive(node, src, body) {
  const { type, key, decided, ballot } = body;
  if (decided.length > logOf(node, key).decided.length) learn(node, key, decided);
  const log = logOf(node, key);
  const isCurrent = decided.length === log.decided.length;
  if (type === 'prepare' || type === 'accept') {
    const answer = (fields) => send(node, src, { key, decided: log.decided, ballot, ...fields });
    if (!isCurrent || ballot < log.promised) return answer({ type: 'refuse', promised: log.promised });
    log.promised = ballot;
    if (type === 'accept') log.vote = { ballot, command: body.command };
    persist(node);
    return answer(type === 'accept' ? { type: 'accepted' } : { type: 'promise', vote: log.vote });
  }
  const round = node.state.rounds[key];
  if (!round || !isCurrent || ballot !== round.ballot) return;
  if (type === 'refuse') round.seen = Math.max(round.seen, body.promised);
  else if (type === 'promise') onPromise(node, round, body);
  else if (isMajority(node, ++round.accepts)) learn(node, key, apply(decided, round.command));
}

function onPromise(node, round, { key, decided, ballot, vote }) {
  if (round.command) return;
  if (vote && (!round.best || vote.ballot > round.best.ballot)) round.best = vote;
  if (!isMajority(node, ++round.promises)) return;
  const [own] = node.state.queues[key];
  if (!round.best) own.isProposed = true;
  round.command = (round.best ?? own).command;
  broadcast(node, { type: 'accept', key, decided, ballot, command: round.command });
}

function apply({ length, value, results }, command) {
  const isChange = command.type === 'write' || (command.type === 'cas' && command.from === value);
  return {
    length: length + 1,
    value: isChange ? (command.value ?? command.to) : value,
    results: { ...results, [command.origin]: [command.id, value] },
  };
}

// This needs no write: a server that forgets it returns to an earlier slot, with its vote there.
function learn(node, key, decided) {
  const { logs, queues, rounds } = node.state;
  logs[key] = { decided, promised: 0 };
  delete rounds[key];
  const own = queues[key]?.[0];
  const [id, found] = decided.results[node.id] ?? [];
  if (own && own.command.id === id) node.reply(queues[key].shift().msg, result(own.command, found));
  prepare(node, key);
}

function result({ type, from }, found) {
  if (type === 'write') return { type: 'write_ok' };
  if (found === null) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: found };
  return found === from ? { type: 'cas_ok' } : { type: 'error', code: 22 };
}

function isMajority(node, count) {
  return 2 * count > node.nodeIds.length;
}

// The server's own vote comes first, so that the ballot is on disk before any other server sees it.
function broadcast(node, body) {
  receive(node, node.id, body);
  for (const id of node.nodeIds) if (id !== node.id) node.send(id, body);
}

function send(node, dest, body) {
  if (dest === node.id) receive(node, dest, body);
  else node.send(dest, body);
}

function persist(node) {
  const { epoch, logs } = node.state;
  node.persist({ epoch, logs });
}
