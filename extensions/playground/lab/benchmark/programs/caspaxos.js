// CASPaxos (Rystsov 2018): each key is a register that any server may change in two rounds. There is no leader or log.
const ROUND_TIMEOUT_MS = 200;
const MAX_ATTEMPTS = 4;

export function init(node) {
  node.state = { counter: 0, registers: {}, ...node.stored, queues: {}, proposals: {} };
}

export function onMessage(node, msg) {
  if (!msg.src.startsWith('c')) return receive(node, msg.src, msg.body);
  const queue = (node.state.queues[msg.body.key] ??= []);
  if (queue.push(msg) === 1) propose(node, msg.body.key, 1);
}

export function onTimer(node, key) {
  const { attempt, mayHaveChanged } = node.state.proposals[key];
  // Another server may complete a change that one acceptor has, so it must be neither repeated nor refused.
  if (mayHaveChanged) finish(node, key, { type: 'error', code: 13 });
  else if (attempt === MAX_ATTEMPTS) finish(node, key, { type: 'error', code: 11 });
  else propose(node, key, attempt + 1);
}

function propose(node, key, attempt) {
  const ballot = ++node.state.counter * 100 + node.nodeIds.indexOf(node.id);
  node.state.proposals[key] = { ballot, attempt, awaited: 'promise', answers: [], mayHaveChanged: false };
  broadcast(node, { type: 'prepare', key, ballot });
}

function receive(node, src, body) {
  const { state } = node;
  const { type, key, ballot } = body;
  state.counter = Math.max(state.counter, Math.floor((body.promised ?? ballot) / 100));
  if (type === 'prepare' || type === 'accept') return send(node, src, { key, ballot, ...vote(node, body) });
  const proposal = state.proposals[key];
  if (!proposal || proposal.ballot !== ballot) return;
  if (type === 'reject') return node.setTimer(key, 20 + 100 * node.random());
  if (type !== proposal.awaited || 2 * proposal.answers.push(body) <= node.nodeIds.length) return;
  if (type === 'accepted') return finish(node, key, proposal.result);
  const latest = proposal.answers.reduce((best, answer) => (answer.accepted > best.accepted ? answer : best));
  const [value, result] = change(latest.value, state.queues[key][0].body);
  // Even a read writes back what it has found, which only a minority may have.
  Object.assign(proposal, { awaited: 'accepted', answers: [], result, mayHaveChanged: value !== latest.value });
  broadcast(node, { type: 'accept', key, ballot, value });
}

function vote(node, { type, key, ballot, value }) {
  const { counter, registers } = node.state;
  const [promised, accepted, current] = registers[key] ?? [0, 0, null];
  if (ballot < promised) return { type: 'reject', promised };
  registers[key] = type === 'accept' ? [ballot, ballot, value] : [ballot, accepted, current];
  node.persist({ counter, registers });
  return type === 'accept' ? { type: 'accepted' } : { type: 'promise', accepted, value: current };
}

function change(current, { type, value, from, to }) {
  if (type === 'write') return [value, { type: 'write_ok' }];
  if (current === null) return [current, { type: 'error', code: 20 }];
  if (type === 'read') return [current, { type: 'read_ok', value: current }];
  return current === from ? [to, { type: 'cas_ok' }] : [current, { type: 'error', code: 22 }];
}

function finish(node, key, result) {
  const { queues, proposals } = node.state;
  node.reply(queues[key].shift(), result);
  node.clearTimer(key);
  delete proposals[key];
  if (queues[key].length > 0) propose(node, key, 1);
}

// The server's own vote comes first, so that the ballot is on disk before any other server sees it.
function broadcast(node, body) {
  node.setTimer(body.key, ROUND_TIMEOUT_MS);
  receive(node, node.id, body);
  for (const id of node.nodeIds) if (id !== node.id) node.send(id, body);
}

function send(node, dest, body) {
  if (dest === node.id) receive(node, dest, body);
  else node.send(dest, body);
}
