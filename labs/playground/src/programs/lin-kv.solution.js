// Raft (Ongaro and Ousterhout 2014, Figure 2). Every operation, even a
// read, goes through the log. Followers forward requests to the leader.
const HEARTBEAT_MS = 150;
const MAX_BATCH = 32;

export function init(node) {
  node.state = {
    term: 0, votedFor: null, log: [{ term: 0 }], // persistent
    ...node.stored,
    role: 'follower', leader: null, votes: [],
    commitIndex: 0, nextIndex: {}, matchIndex: {},
    data: {}, waiting: {},
  };
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (type === 'forward') return onRequest(node, msg.body.request, false);
  if (msg.src.startsWith('c')) return onRequest(node, msg, true);
  if (term > state.term) {
    Object.assign(state, { term, votedFor: null, leader: null, waiting: {} });
    persist(node);
    if (state.role !== 'follower') become(node, 'follower');
  }
  if (type === 'append') onAppend(node, msg);
  else if (term < state.term) return;
  else if (type === 'request_vote') onRequestVote(node, msg);
  else if (type === 'vote') countVote(node, msg.src);
  else if (type === 'append_result' && state.role === 'leader') onAppendResult(node, msg);
}

export function onTimer(node, name) {
  const { state } = node;
  if (name === 'heartbeat') return replicate(node);
  Object.assign(state, { term: state.term + 1, votedFor: node.id, leader: null, votes: [] });
  persist(node);
  become(node, 'candidate');
  const last = { lastIndex: state.log.length - 1, lastTerm: state.log.at(-1).term };
  for (const peer of peers(node)) node.send(peer, { type: 'request_vote', term: state.term, ...last });
  countVote(node, node.id);
}

function onRequest(node, request, mayForward) {
  const { state } = node;
  if (state.role === 'leader') {
    const { type, key, value, from, to } = request.body;
    state.waiting[state.log.length] = request;
    append(node, { type, key, value, from, to });
  } else if (state.leader && mayForward) {
    node.send(state.leader, { type: 'forward', request });
  } else {
    node.reply(request, { type: 'error', code: 11, text: 'no leader' });
  }
}

function onRequestVote(node, { src, body }) {
  const { state } = node;
  const order = body.lastTerm - state.log.at(-1).term || body.lastIndex - (state.log.length - 1);
  if (order < 0 || (state.votedFor ?? src) !== src) return;
  state.votedFor = src;
  persist(node);
  node.send(src, { type: 'vote', term: state.term });
  become(node, 'follower');
}

function countVote(node, voter) {
  const { state } = node;
  if (state.role !== 'candidate' || state.votes.includes(voter)) return;
  if (2 * state.votes.push(voter) <= node.nodeIds.length) return;
  state.leader = node.id;
  for (const peer of peers(node)) {
    state.nextIndex[peer] = state.log.length;
    state.matchIndex[peer] = 0;
  }
  become(node, 'leader');
  // Entries of earlier terms commit only through one of this term (§5.4.2).
  append(node, { type: 'noop' });
}

function append(node, operation) {
  node.state.log.push({ term: node.state.term, ...operation });
  persist(node);
  replicate(node);
  advanceCommitIndex(node);
}

function replicate(node) {
  const { term, log, nextIndex, commitIndex } = node.state;
  for (const peer of peers(node)) {
    const prevIndex = nextIndex[peer] - 1;
    const entries = log.slice(prevIndex + 1, prevIndex + 1 + MAX_BATCH);
    node.send(peer, { type: 'append', term, prevIndex, prevTerm: log[prevIndex].term, entries, commitIndex });
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function onAppend(node, { src, body }) {
  const { state } = node;
  const { log } = state;
  const respond = (ok, index) => node.send(src, { type: 'append_result', term: state.term, ok, index });
  if (body.term < state.term) return respond(false, 0);
  state.leader = src;
  become(node, 'follower');
  if (log[body.prevIndex]?.term !== body.prevTerm) return respond(false, state.commitIndex);
  // A delayed message must not remove entries that arrived after it.
  const firstNew = body.entries.findIndex((entry, i) => log[body.prevIndex + 1 + i]?.term !== entry.term);
  if (firstNew >= 0) {
    log.splice(body.prevIndex + 1 + firstNew, log.length, ...body.entries.slice(firstNew));
    persist(node);
  }
  const lastIndex = body.prevIndex + body.entries.length;
  commit(node, Math.min(body.commitIndex, lastIndex));
  respond(true, lastIndex);
}

function onAppendResult(node, { src, body }) {
  const { nextIndex, matchIndex } = node.state;
  if (body.ok) matchIndex[src] = Math.max(matchIndex[src], body.index);
  nextIndex[src] = Math.max(matchIndex[src], body.index) + 1;
  advanceCommitIndex(node);
}

function advanceCommitIndex(node) {
  const { log, term, matchIndex } = node.state;
  const indices = [log.length - 1, ...Object.values(matchIndex)].sort((a, b) => b - a);
  const index = indices[Math.floor(indices.length / 2)];
  if (log[index].term === term) commit(node, index);
}

function commit(node, index) {
  const { state } = node;
  while (state.commitIndex < index) {
    const result = apply(state.data, state.log[++state.commitIndex]);
    node.applied(state.commitIndex, state.log[state.commitIndex]);
    const request = state.waiting[state.commitIndex];
    if (request) node.reply(request, result);
    delete state.waiting[state.commitIndex];
  }
}

function apply(data, { type, key, value, from, to }) {
  if (type === 'noop') return null;
  if (type !== 'write' && !(key in data)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: data[key] };
  if (type === 'cas' && data[key] !== from) return { type: 'error', code: 22 };
  data[key] = type === 'cas' ? to : value;
  return { type: `${type}_ok` };
}

function become(node, role) {
  node.state.role = role;
  node.show({ label: role, color: { leader: 'green', candidate: 'orange' }[role] });
  if (role === 'leader') return node.clearTimer('election');
  node.clearTimer('heartbeat');
  node.setTimer('election', 400 + 400 * node.random());
}

// Later messages are not sent until this write is durable.
function persist(node) {
  const { term, votedFor, log } = node.state;
  node.persist({ term, votedFor, log });
}

function peers(node) {
  return node.nodeIds.filter((id) => id !== node.id);
}
