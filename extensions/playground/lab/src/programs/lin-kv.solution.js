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
  else if (type === 'append_result' && state.role === 'leader') onAppendResult(node, msg.src, msg.body.ok, msg.body.index);
}

export function onTimer(node, name) {
  if (name === 'heartbeat') return replicate(node);
  node.state.leader = null;
  startElection(node, 'request_vote');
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

function onRequestVote(node, msg) {
  if (!grantVote(node, msg)) return;
  node.send(msg.src, { type: 'vote', term: node.state.term });
  become(node, 'follower');
}

function countVote(node, voter) {
  const { state } = node;
  if (state.role !== 'candidate' || state.votes.includes(voter)) return;
  if (2 * state.votes.push(voter) <= node.nodeIds.length) return;
  state.leader = node.id;
  becomeLeader(node);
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
  const index = body.prevIndex + body.entries.length;
  commit(node, Math.min(body.commitIndex, index));
  respond(true, index);
}

function commit(node, index) {
  const { state } = node;
  while (state.commitIndex < index) {
    const entry = state.log[++state.commitIndex];
    const result = entry.type === 'noop' ? null : apply(state.data, entry);
    node.applied(state.commitIndex, entry);
    const request = state.waiting[state.commitIndex];
    if (request) node.reply(request, result);
    delete state.waiting[state.commitIndex];
  }
}

// Later messages are not sent until this write is durable.
function persist(node) {
  const { term, votedFor, log } = node.state;
  node.persist({ term, votedFor, log });
}

function report(node) {
  const { role } = node.state;
  node.show({ label: role, color: { leader: 'green', candidate: 'orange' }[role] });
}

function entryAt({ log }, index) {
  return log[index];
}

function lastIndex({ log }) {
  return log.length - 1;
}
