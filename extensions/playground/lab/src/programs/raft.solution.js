// Raft (Ongaro and Ousterhout 2014, Figures 2 and 13). Every operation,
// even a read, goes through the log.
const HEARTBEAT_MS = 150;
const ELECTION_TIMEOUT_MS = 400;
// The most entries that one message carries.
const MAX_BATCH = 32;
// The number of entries from one snapshot to the next.
const SNAPSHOT_INTERVAL = 10;

// The codes of error replies.
const TEMPORARILY_UNAVAILABLE = 11;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

export function init(node) {
  node.state = {
    term: 0,
    votedFor: null,
    // log[0] stands for the last entry of the snapshot. See entryAt.
    log: [{ term: 0 }],
    // The keys and values after all entries up to an index.
    snapshot: { index: 0, data: {} },
    // After a crash, the saved values replace the four above.
    ...node.stored,
    role: 'follower',
    votes: [],
    // For each peer, the next entry that the leader will send to it.
    nextIndex: {},
    // For each peer, the last entry that it is known to have.
    matchIndex: {},
    // The requests that have no reply yet, by the index of their entry.
    waiting: {},
  };
  // This adds commitIndex and data to the state.
  restore(node);
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (isClient(msg.src)) {
    onRequest(node, msg);
    return;
  }
  if (term > state.term) {
    adoptTerm(node, term);
  }
  if (type === 'RequestVote') {
    const voteGranted = onRequestVote(node, msg);
    answerPeer(node, msg, { voteGranted });
  } else if (type === 'AppendEntries') {
    const result = onAppendEntries(node, msg.body);
    answerPeer(node, msg, result);
  } else if (type === 'InstallSnapshot') {
    const result = onInstallSnapshot(node, msg.body);
    answerPeer(node, msg, result);
  } else if (term < state.term) {
    // A reply from an earlier term no longer counts.
  } else if (type === 'RequestVoteReply') {
    if (msg.body.voteGranted) {
      countVote(node, msg.src);
    }
  } else if (state.role === 'leader') {
    // This is an AppendEntriesReply or an InstallSnapshotReply.
    onAppendResult(node, msg.src, msg.body.success, msg.body.index);
  }
}

export function onTimer(node, name) {
  if (name === 'heartbeat') {
    replicate(node);
  } else {
    startElection(node, 'RequestVote');
    countVote(node, node.id);
  }
}

// Moves on to a later term, which another server has started.
function adoptTerm(node, term) {
  const { state } = node;
  state.term = term;
  state.votedFor = null;
  state.votes = [];
  // The next leader may put other entries at these requests' indices.
  state.waiting = {};
  persist(node);
  if (state.role === 'follower') {
    // A new term alone does not restart the election timer.
    report(node);
  } else {
    become(node, 'follower');
  }
}

// Every reply carries the term, so that an outdated sender learns of it.
function answerPeer(node, msg, result) {
  const type = `${msg.body.type}Reply`;
  node.send(msg.src, { type, term: node.state.term, ...result });
}

// Adds a client's operation to the log. It is answered once it commits.
function onRequest(node, request) {
  const { state } = node;
  const { type, key, value, from, to } = request.body;
  if (state.role !== 'leader') {
    node.reply(request, { type: 'error', code: TEMPORARILY_UNAVAILABLE });
    return;
  }
  if (type === 'leader') {
    node.reply(request, { type: 'leader_ok', term: state.term, leader: node.id });
    return;
  }
  const id = request.body.msg_id;
  state.log.push({ term: state.term, type, key, value, from, to, id });
  state.waiting[lastIndex(state)] = request;
  persist(node);
  replicate(node);
  // In a cluster of one, the leader alone is a majority.
  advanceCommitIndex(node);
}

// Returns whether the candidate gets the vote.
function onRequestVote(node, msg) {
  if (msg.body.term < node.state.term) {
    return false;
  }
  const isGranted = grantVote(node, msg);
  if (isGranted) {
    become(node, 'follower');
  }
  return isGranted;
}

function countVote(node, voter) {
  const { state } = node;
  if (state.role !== 'candidate' || state.votes.includes(voter)) {
    return;
  }
  state.votes.push(voter);
  if (hasMajority(node)) {
    becomeLeader(node);
    replicate(node);
  } else {
    report(node);
  }
}

// Sends each peer its next entries. Without any, this is a heartbeat.
function replicate(node) {
  const { term, log, snapshot, nextIndex, commitIndex } = node.state;
  for (const peer of peers(node)) {
    const prevIndex = nextIndex[peer] - 1;
    if (prevIndex < snapshot.index) {
      // The entries that this peer needs are no longer in the log.
      const lastTerm = log[0].term;
      node.send(peer, { type: 'InstallSnapshot', term, lastTerm, snapshot });
    } else {
      const start = nextIndex[peer] - snapshot.index;
      node.send(peer, {
        type: 'AppendEntries',
        term,
        prevIndex,
        prevTerm: log[start - 1].term,
        entries: log.slice(start, start + MAX_BATCH),
        commitIndex,
      });
    }
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function onAppendEntries(node, request) {
  const { state } = node;
  const { prevIndex, prevTerm, entries } = request;
  if (request.term < state.term) {
    return { success: false, index: 0 };
  }
  become(node, 'follower');
  // The entries fit only if this log has the leader's entry before them.
  if (entryAt(state, prevIndex)?.term !== prevTerm) {
    return { success: false, index: state.commitIndex };
  }
  // A delayed message must not remove entries that arrived after it. So
  // the log is cut only at the first entry that is missing or differs.
  const start = prevIndex + 1 - state.snapshot.index;
  const isNew = (entry, offset) => state.log[start + offset]?.term !== entry.term;
  const firstNew = entries.findIndex(isNew);
  if (firstNew >= 0) {
    state.log.splice(start + firstNew);
    state.log.push(...entries.slice(firstNew));
    persist(node);
  }
  // Any entries after this index may still differ from the leader's.
  const index = prevIndex + entries.length;
  commit(node, Math.min(request.commitIndex, index));
  return { success: true, index };
}

function onInstallSnapshot(node, request) {
  const { state } = node;
  const { snapshot, lastTerm } = request;
  if (request.term < state.term) {
    return { success: false, index: 0 };
  }
  become(node, 'follower');
  // A delayed snapshot must not undo entries that have been applied.
  if (snapshot.index > state.commitIndex) {
    compact(node, snapshot, lastTerm);
    restore(node);
  }
  return { success: true, index: snapshot.index };
}

// Applies the entries up to an index, and answers their requests.
function commit(node, index) {
  const { state } = node;
  while (state.commitIndex < index) {
    state.commitIndex += 1;
    const entry = entryAt(state, state.commitIndex);
    const result = apply(state.data, entry);
    node.applied(state.commitIndex, describe(entry), entry.term);
    const request = state.waiting[state.commitIndex];
    if (request) {
      node.reply(request, result);
      delete state.waiting[state.commitIndex];
    }
    if (state.commitIndex % SNAPSHOT_INTERVAL === 0) {
      // The data is copied, so that later entries do not change the snapshot.
      const snapshot = { index: state.commitIndex, data: { ...state.data } };
      compact(node, snapshot, entry.term);
    }
  }
}

// Returns a text such as "k1=5 #12 (term 3)". The diagram shows the part
// before " #", and a failure's report all of it.
function describe(entry) {
  const { term, type, key, value, from, to, id } = entry;
  const labels = {
    read: `k${key}?`,
    write: `k${key}=${value}`,
    cas: `k${key}:${from}→${to}`,
  };
  return `${labels[type]} #${id} (term ${term})`;
}

// Replaces the entries that a snapshot covers. Later entries stay only if
// the log has the snapshot's last entry, whose term is lastTerm.
function compact(node, snapshot, lastTerm) {
  const { state } = node;
  let laterEntries = [];
  if (entryAt(state, snapshot.index)?.term === lastTerm) {
    laterEntries = state.log.slice(snapshot.index - state.snapshot.index + 1);
  }
  state.log = [{ term: lastTerm }, ...laterEntries];
  state.snapshot = snapshot;
  persist(node);
}

// Resets the keys and values to those of the snapshot.
function restore(node) {
  const { index, data } = node.state.snapshot;
  node.state.commitIndex = index;
  node.state.data = { ...data };
  if (index > 0) {
    node.restored(index);
  }
}

// Tells the simulator this server's term, role and votes.
function report(node) {
  const { term, role, votes } = node.state;
  node.report({ term, role, votes });
}

// Later messages are not sent until this write is durable.
function persist(node) {
  const { term, votedFor, log, snapshot } = node.state;
  node.persist({ term, votedFor, log, snapshot });
}

// Indices count from the very first entry, but the array starts at the
// snapshot. After a snapshot at index 10, entry 12 is log[2].
function entryAt(state, index) {
  return state.log[index - state.snapshot.index];
}

function lastIndex(state) {
  return state.snapshot.index + state.log.length - 1;
}
