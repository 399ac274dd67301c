// Raft (Ongaro and Ousterhout 2014, Figure 2). Every operation, even a
// read, goes through the log. Followers forward requests to the leader.
const HEARTBEAT_MS = 150;
const ELECTION_TIMEOUT_MS = 400;
// The most entries that one message carries.
const MAX_BATCH = 32;

// The codes of error replies.
const TEMPORARILY_UNAVAILABLE = 11;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

export function init(node) {
  node.state = {
    term: 0,
    votedFor: null,
    // log[0] is a placeholder, so that the first real entry has index 1.
    log: [{ term: 0 }],
    // After a crash, the saved values replace the three above.
    ...node.stored,
    role: 'follower',
    leader: null,
    votes: [],
    commitIndex: 0,
    // For each peer, the next entry that the leader will send to it.
    nextIndex: {},
    // For each peer, the last entry that it is known to have.
    matchIndex: {},
    // The keys and values, after all committed entries.
    data: {},
    // The requests that have no reply yet, by the index of their entry.
    waiting: {},
  };
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (type === 'forward') {
    onRequest(node, msg.body.request, { mayForward: false });
    return;
  }
  if (isClient(msg.src)) {
    onRequest(node, msg, { mayForward: true });
    return;
  }
  if (term > state.term) {
    adoptTerm(node, term);
  }
  // Even an old leader gets an answer, which tells it the current term.
  if (type === 'append') {
    onAppend(node, msg);
    return;
  }
  if (term < state.term) {
    return;
  }
  if (type === 'request_vote') {
    onRequestVote(node, msg);
  } else if (type === 'vote') {
    countVote(node, msg.src);
  } else if (type === 'append_result' && state.role === 'leader') {
    onAppendResult(node, msg.src, msg.body.ok, msg.body.index);
  }
}

export function onTimer(node, name) {
  if (name === 'heartbeat') {
    replicate(node);
  } else {
    node.state.leader = null;
    startElection(node, 'request_vote');
    countVote(node, node.id);
  }
}

// Moves on to a later term, which another server has started.
function adoptTerm(node, term) {
  const { state } = node;
  state.term = term;
  state.votedFor = null;
  state.leader = null;
  // The next leader may put other entries at these requests' indices.
  state.waiting = {};
  persist(node);
  if (state.role !== 'follower') {
    become(node, 'follower');
  }
}

// A request is forwarded at most once, so that it cannot go in circles.
function onRequest(node, request, { mayForward }) {
  const { state } = node;
  if (state.role === 'leader') {
    const { type, key, value, from, to } = request.body;
    state.waiting[lastIndex(state) + 1] = request;
    append(node, { type, key, value, from, to });
  } else if (state.leader && mayForward) {
    node.send(state.leader, { type: 'forward', request });
  } else {
    node.reply(request, {
      type: 'error',
      code: TEMPORARILY_UNAVAILABLE,
      text: 'no leader',
    });
  }
}

function onRequestVote(node, msg) {
  const isGranted = grantVote(node, msg);
  if (isGranted) {
    node.send(msg.src, { type: 'vote', term: node.state.term });
    become(node, 'follower');
  }
}

function countVote(node, voter) {
  const { state } = node;
  if (state.role !== 'candidate' || state.votes.includes(voter)) {
    return;
  }
  state.votes.push(voter);
  if (hasMajority(node)) {
    state.leader = node.id;
    becomeLeader(node);
    // Entries of earlier terms commit only through one of this term (§5.4.2).
    append(node, { type: 'noop' });
  }
}

// Adds an operation to the leader's log, and sends it to the followers.
function append(node, operation) {
  node.state.log.push({ term: node.state.term, ...operation });
  persist(node);
  replicate(node);
  // In a cluster of one, the leader alone is a majority.
  advanceCommitIndex(node);
}

// Sends each peer its next entries. Without any, this is a heartbeat.
function replicate(node) {
  const { term, log, nextIndex, commitIndex } = node.state;
  for (const peer of peers(node)) {
    const start = nextIndex[peer];
    node.send(peer, {
      type: 'append',
      term,
      prevIndex: start - 1,
      prevTerm: log[start - 1].term,
      entries: log.slice(start, start + MAX_BATCH),
      commitIndex,
    });
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function onAppend(node, msg) {
  const { state } = node;
  const { log } = state;
  const { body } = msg;
  if (body.term < state.term) {
    sendAppendResult(node, msg.src, { ok: false, index: 0 });
    return;
  }
  state.leader = msg.src;
  become(node, 'follower');
  // The entries fit only if this log has the leader's entry before them.
  if (log[body.prevIndex]?.term !== body.prevTerm) {
    sendAppendResult(node, msg.src, { ok: false, index: state.commitIndex });
    return;
  }
  // A delayed message must not remove entries that arrived after it. So
  // the log is cut only at the first entry that is missing or differs.
  const start = body.prevIndex + 1;
  const isNew = (entry, offset) => log[start + offset]?.term !== entry.term;
  const firstNew = body.entries.findIndex(isNew);
  if (firstNew >= 0) {
    log.splice(start + firstNew);
    log.push(...body.entries.slice(firstNew));
    persist(node);
  }
  // Any entries after this index may still differ from the leader's.
  const index = body.prevIndex + body.entries.length;
  commit(node, Math.min(body.commitIndex, index));
  sendAppendResult(node, msg.src, { ok: true, index });
}

function sendAppendResult(node, leader, { ok, index }) {
  node.send(leader, { type: 'append_result', term: node.state.term, ok, index });
}

// Applies the entries up to an index, and answers their requests.
function commit(node, index) {
  const { state } = node;
  while (state.commitIndex < index) {
    state.commitIndex += 1;
    const entry = entryAt(state, state.commitIndex);
    const result = entry.type === 'noop' ? null : apply(state.data, entry);
    node.applied(state.commitIndex, entry);
    const request = state.waiting[state.commitIndex];
    if (request) {
      node.reply(request, result);
      delete state.waiting[state.commitIndex];
    }
  }
}

// Later messages are not sent until this write is durable.
function persist(node) {
  const { term, votedFor, log } = node.state;
  node.persist({ term, votedFor, log });
}

// Shows the role in the diagram.
function report(node) {
  const { role } = node.state;
  const colors = { follower: 'gray', candidate: 'orange', leader: 'green' };
  node.show({ label: role, color: colors[role] });
}

function entryAt(state, index) {
  return state.log[index];
}

function lastIndex(state) {
  return state.log.length - 1;
}
