// Raft (Ongaro and Ousterhout 2014, Figures 2 and 13). Every operation,
// even a read, goes through the log.
const HEARTBEAT_MS = 150;
const MAX_BATCH = 32;
const SNAPSHOT_INTERVAL = 10;

export function init(node) {
  node.state = {
    // Persistent. log[0] stands for the last entry of the snapshot.
    term: 0, votedFor: null, log: [{ term: 0 }], snapshot: { index: 0, data: {} },
    ...node.stored,
    role: 'follower', votes: [], nextIndex: {}, matchIndex: {}, waiting: {},
  };
  restore(node);
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (msg.src.startsWith('c')) return onRequest(node, msg);
  if (term > state.term) {
    Object.assign(state, { term, votedFor: null, votes: [], waiting: {} });
    persist(node);
    if (state.role === 'follower') report(node);
    else become(node, 'follower');
  }
  const reply = (body) => node.send(msg.src, { type: `${type}Reply`, term: state.term, ...body });
  if (type === 'RequestVote') reply({ voteGranted: onRequestVote(node, msg) });
  else if (type === 'AppendEntries') reply(onAppendEntries(node, msg.body));
  else if (type === 'InstallSnapshot') reply(onInstallSnapshot(node, msg.body));
  else if (term < state.term) return;
  else if (type === 'RequestVoteReply') countVote(node, msg.src, msg.body.voteGranted);
  else if (state.role === 'leader') onAppendResult(node, msg.src, msg.body.success, msg.body.index);
}

export function onTimer(node, name) {
  if (name === 'heartbeat') return replicate(node);
  startElection(node, 'RequestVote');
  countVote(node, node.id, true);
}

function onRequest(node, request) {
  const { state } = node;
  const { type, key, value, from, to, msg_id: id } = request.body;
  if (state.role !== 'leader') return node.reply(request, { type: 'error', code: 11 });
  if (type === 'leader') return node.reply(request, { type: 'leader_ok', term: state.term, leader: node.id });
  state.log.push({ term: state.term, type, key, value, from, to, id });
  state.waiting[lastIndex(state)] = request;
  persist(node);
  replicate(node);
  advanceCommitIndex(node);
}

function onRequestVote(node, msg) {
  if (msg.body.term < node.state.term || !grantVote(node, msg)) return false;
  become(node, 'follower');
  return true;
}

function countVote(node, voter, isGranted) {
  const { state } = node;
  if (!isGranted || state.role !== 'candidate' || state.votes.includes(voter)) return;
  if (2 * state.votes.push(voter) <= node.nodeIds.length) return report(node);
  becomeLeader(node);
  replicate(node);
}

function replicate(node) {
  const { term, log, snapshot, nextIndex, commitIndex } = node.state;
  for (const peer of peers(node)) {
    const prevIndex = nextIndex[peer] - 1;
    if (prevIndex < snapshot.index) {
      node.send(peer, { type: 'InstallSnapshot', term, lastTerm: log[0].term, snapshot });
    } else {
      const [prev, ...entries] = log.slice(prevIndex - snapshot.index).slice(0, 1 + MAX_BATCH);
      node.send(peer, { type: 'AppendEntries', term, prevIndex, prevTerm: prev.term, entries, commitIndex });
    }
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function onAppendEntries(node, { term, prevIndex, prevTerm, entries, commitIndex }) {
  const { state } = node;
  if (term < state.term) return { success: false, index: 0 };
  become(node, 'follower');
  if (entryAt(state, prevIndex)?.term !== prevTerm) return { success: false, index: state.commitIndex };
  // A delayed message must not remove entries that arrived after it.
  const firstNew = entries.findIndex((entry, i) => entryAt(state, prevIndex + 1 + i)?.term !== entry.term);
  if (firstNew >= 0) {
    state.log.splice(prevIndex + 1 + firstNew - state.snapshot.index, Infinity, ...entries.slice(firstNew));
    persist(node);
  }
  const index = prevIndex + entries.length;
  commit(node, Math.min(commitIndex, index));
  return { success: true, index };
}

function onInstallSnapshot(node, { term, lastTerm, snapshot }) {
  const { state } = node;
  if (term < state.term) return { success: false, index: 0 };
  become(node, 'follower');
  if (snapshot.index > state.commitIndex) {
    compact(node, snapshot, lastTerm);
    restore(node);
  }
  return { success: true, index: snapshot.index };
}

function commit(node, index) {
  const { state } = node;
  while (state.commitIndex < index) {
    const entry = entryAt(state, ++state.commitIndex);
    const result = apply(state.data, entry);
    node.applied(state.commitIndex, describe(entry), entry.term);
    const request = state.waiting[state.commitIndex];
    if (request) node.reply(request, result);
    delete state.waiting[state.commitIndex];
    if (state.commitIndex % SNAPSHOT_INTERVAL === 0) {
      compact(node, { index: state.commitIndex, data: { ...state.data } }, entry.term);
    }
  }
}

// The diagram shows the text before " #", and a failure's report all of it.
function describe({ term, type, key, value, from, to, id }) {
  return `${{ read: `k${key}?`, write: `k${key}=${value}`, cas: `k${key}:${from}→${to}` }[type]} #${id} (term ${term})`;
}

// Replaces the entries that a snapshot covers. Later ones stay if they follow from it.
function compact(node, snapshot, term) {
  const { state } = node;
  const matches = entryAt(state, snapshot.index)?.term === term;
  state.log = [{ term }, ...(matches ? state.log.slice(snapshot.index - state.snapshot.index + 1) : [])];
  state.snapshot = snapshot;
  persist(node);
}

function restore(node) {
  const { index, data } = node.state.snapshot;
  Object.assign(node.state, { commitIndex: index, data: { ...data } });
  if (index > 0) node.restored(index);
}

function report(node) {
  const { term, role, votes } = node.state;
  node.report({ term, role, votes });
}

// Later messages are not sent until this write is durable.
function persist(node) {
  const { term, votedFor, log, snapshot } = node.state;
  node.persist({ term, votedFor, log, snapshot });
}

function entryAt({ log, snapshot }, index) {
  return log[index - snapshot.index];
}

function lastIndex({ log, snapshot }) {
  return snapshot.index + log.length - 1;
}
