// Multi-Paxos with snapshots (Chandra et al. 2007). Any server may lead, and first learns what a majority has accepted.
// It reports nothing to the simulator, so only clients can see its faults.
const HEARTBEAT_MS = 120;
const SNAPSHOT_INTERVAL = 16;

export function init(node) {
  node.state = { promised: 0, slots: {}, snapshot: { index: 0, data: {} }, ...node.stored, leader: null, term: null };
  load(node);
  awaitLeader(node);
}

export function onTimer(node, name) {
  const { state } = node;
  if (name === 'heartbeat') return replicate(node);
  const ballot = (Math.floor(state.promised / 100) + 1) * 100 + node.nodeIds.indexOf(node.id);
  promise(node, ballot);
  state.term = { promises: [], last: 0, matched: {}, waiting: {} };
  for (const peer of peers(node)) node.send(peer, { type: 'prepare', ballot });
  onPromise(node, { slots: { ...state.slots }, snapshot: state.snapshot });
}

export function onMessage(node, msg) {
  const { state } = node;
  const { src, body } = msg;
  if (src.startsWith('c')) return onRequest(node, msg, true);
  if (body.type === 'forward') return onRequest(node, body.request, false);
  const answer = (fields) => node.send(src, { ballot: state.promised, ...fields });
  if (body.ballot < state.promised) return body.type === 'accept' && answer({ type: 'refuse' });
  if (body.ballot > state.promised) promise(node, body.ballot);
  if (body.type === 'prepare') answer({ type: 'promise', slots: state.slots, snapshot: state.snapshot });
  else if (body.type === 'accept' || body.type === 'snapshot') answer({ type: 'accepted', index: follow(node, src, body) });
  else if (body.type === 'promise' && state.term && state.leader === null) onPromise(node, body);
  else if (body.type === 'accepted' && state.leader === node.id) {
    state.term.matched[src] = body.index;
    decide(node);
  }
}

function promise(node, ballot) {
  Object.assign(node.state, { promised: ballot, leader: null, term: null });
  persist(node);
  node.clearTimer('heartbeat');
  awaitLeader(node);
}

function onPromise(node, body) {
  const { state } = node;
  const { term } = state;
  if (2 * term.promises.push(body) <= node.nodeIds.length) return;
  for (const { snapshot } of term.promises) install(node, snapshot);
  term.last = Math.max(state.applied, ...term.promises.flatMap(({ slots }) => Object.keys(slots)));
  for (let index = state.applied + 1; index <= term.last; index++) {
    let best = { ballot: 0, command: null };
    for (const { slots } of term.promises) {
      if (slots[index] && slots[index].ballot > best.ballot) best = slots[index];
    }
    state.slots[index] = { ballot: state.promised, command: best.command };
  }
  state.leader = node.id;
  persist(node);
  node.clearTimer('election');
  replicate(node);
}

function onRequest(node, request, mayForward) {
  const { leader, term, slots, promised } = node.state;
  if (leader !== node.id) {
    if (leader && mayForward) return node.send(leader, { type: 'forward', request });
    return node.reply(request, { type: 'error', code: 11 });
  }
  const { type, key, value, from, to } = request.body;
  slots[++term.last] = { ballot: promised, command: [type, key, value ?? to, from] };
  term.waiting[term.last] = request;
  persist(node);
  replicate(node);
  decide(node);
}

function replicate(node) {
  const { promised: ballot, term, slots, snapshot, applied } = node.state;
  for (const peer of peers(node)) {
    const first = (term.matched[peer] ?? applied) + 1;
    if (first <= snapshot.index) {
      node.send(peer, { type: 'snapshot', ballot, snapshot, decided: applied });
    } else {
      const commands = [];
      for (let index = first; index <= term.last; index++) commands.push(slots[index].command);
      node.send(peer, { type: 'accept', ballot, first, commands, decided: applied });
    }
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

// Returns the index up to which every slot is decided or has the leader's command.
function follow(node, leader, { ballot, snapshot, first, commands = [], decided }) {
  const { state } = node;
  state.leader = leader;
  awaitLeader(node);
  if (snapshot) install(node, snapshot);
  commands.forEach((command, offset) => {
    if (first + offset > state.snapshot.index) state.slots[first + offset] = { ballot, command };
  });
  if (commands.length > 0) persist(node);
  let index = state.applied;
  while (state.slots[index + 1] && state.slots[index + 1].ballot === ballot) index++;
  applyThrough(node, Math.min(decided, index));
  return index;
}

function decide(node) {
  const { last, matched } = node.state.term;
  const indices = [last, ...peers(node).map((peer) => matched[peer] ?? 0)].sort((a, b) => b - a);
  applyThrough(node, Math.min(last, indices[Math.floor(indices.length / 2)]));
}

function applyThrough(node, index) {
  const { state } = node;
  while (state.applied < index) {
    const { command } = state.slots[++state.applied];
    const result = command && execute(state.data, command);
    const request = state.term?.waiting[state.applied];
    if (request) node.reply(request, result);
  }
  if (state.applied - state.snapshot.index >= SNAPSHOT_INTERVAL) compact(node, { index: state.applied, data: { ...state.data } });
}

function execute(data, [type, key, value, from]) {
  if (type !== 'write' && !(key in data)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: data[key] };
  if (type === 'cas' && data[key] !== from) return { type: 'error', code: 22 };
  data[key] = value;
  return { type: `${type}_ok` };
}

function install(node, snapshot) {
  if (snapshot.index <= node.state.applied) return;
  compact(node, snapshot);
  load(node);
}

function compact(node, snapshot) {
  const { state } = node;
  state.snapshot = snapshot;
  for (const index of Object.keys(state.slots)) if (index <= snapshot.index) delete state.slots[index];
  persist(node);
}

function load({ state }) {
  state.applied = state.snapshot.index;
  state.data = { ...state.snapshot.data };
}

function awaitLeader(node) {
  node.setTimer('election', 350 + 350 * node.random());
}

function persist(node) {
  const { promised, slots, snapshot } = node.state;
  node.persist({ promised, slots, snapshot });
}

function peers(node) {
  return node.nodeIds.filter((id) => id !== node.id);
}
