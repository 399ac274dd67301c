
function startElection(node, requestType) {
  const { state } = node;
  state.term += 1;
  state.votedFor = node.id;
  state.votes = [];
  persist(node);
  become(node, 'candidate');
  const request = {
    type: requestType,
    term: state.term,
    lastIndex: lastIndex(state),
    lastTerm: state.log.at(-1).term,
  };
  for (const peer of peers(node)) {
    node.send(peer, request);
  }
}

// Votes at most once per term, and only for a log that is up to date
// (§5.4.1). Returns whether the candidate gets the vote.
function grantVote(node, msg) {
  const { state } = node;
  if (compareLogs(state, msg.body) < 0) {
    return false;
  }
  if (state.votedFor !== null && state.votedFor !== msg.src) {
    return false;
  }
  state.votedFor = msg.src;
  persist(node);
  return true;
}

// Returns a negative number if the candidate's log is behind this
// server's. The terms of the last entries decide, and then the lengths.
function compareLogs(state, request) {
  const ownLastTerm = state.log.at(-1).term;
  if (request.lastTerm !== ownLastTerm) {
    return request.lastTerm - ownLastTerm;
  }
  return request.lastIndex - lastIndex(state);
}

function hasMajority(node) {
  return 2 * node.state.votes.length > node.nodeIds.length;
}

function becomeLeader(node) {
  const { state } = node;
  for (const peer of peers(node)) {
    state.nextIndex[peer] = lastIndex(state) + 1;
    state.matchIndex[peer] = 0;
  }
  become(node, 'leader');
}

// A follower that accepts entries sends the index of the last one. One
// that refuses them sends its commit index, and the leader goes on from
// there.
function onAppendResult(node, follower, isAccepted, index) {
  const { nextIndex, matchIndex } = node.state;
  // Replies can overtake each other, so an old one must not undo progress.
  const highestIndex = Math.max(matchIndex[follower], index);
  if (isAccepted) {
    matchIndex[follower] = highestIndex;
  }
  nextIndex[follower] = highestIndex + 1;
  advanceCommitIndex(node);
}

// Commits the entries that a majority has. For example, if the logs of
// five servers reach 9, 8, 6, 3 and 2, then three of them have entry 6.
function advanceCommitIndex(node) {
  const { state } = node;
  const indices = [lastIndex(state), ...Object.values(state.matchIndex)];
  indices.sort((a, b) => b - a);
  const index = indices[Math.floor(indices.length / 2)];
  // Entries of earlier terms commit only through one of this term (§5.4.2).
  if (entryAt(state, index)?.term === state.term) {
    commit(node, index);
  }
}

// Carries out a write, a read or a compare-and-set (cas) on the data,
// and returns the body of the reply.
function apply(data, operation) {
  const { type, key, value, from, to } = operation;
  if (type === 'write') {
    data[key] = value;
    return { type: 'write_ok' };
  }
  if (!(key in data)) {
    return { type: 'error', code: KEY_DOES_NOT_EXIST };
  }
  if (type === 'read') {
    return { type: 'read_ok', value: data[key] };
  }
  if (data[key] !== from) {
    return { type: 'error', code: PRECONDITION_FAILED };
  }
  data[key] = to;
  return { type: 'cas_ok' };
}

// Takes a role. A follower or candidate also restarts its election timer.
function become(node, role) {
  node.state.role = role;
  report(node);
  if (role === 'leader') {
    node.clearTimer('election');
  } else {
    node.clearTimer('heartbeat');
    // With random timeouts, two servers rarely become candidates together.
    const extraMs = ELECTION_TIMEOUT_MS * node.random();
    node.setTimer('election', ELECTION_TIMEOUT_MS + extraMs);
  }
}

function peers(node) {
  return node.nodeIds.filter((id) => id !== node.id);
}

// Clients are called c1, c2 and so on.
function isClient(id) {
  return id.startsWith('c');
}
