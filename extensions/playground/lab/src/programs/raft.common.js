
// Votes at most once per term, and only for a log that is up to date (§5.4.1).
function grantVote(node, { src, body }) {
  const { state } = node;
  const order = body.lastTerm - state.log.at(-1).term || body.lastIndex - lastIndex(state);
  if (order < 0 || (state.votedFor ?? src) !== src) return false;
  state.votedFor = src;
  persist(node);
  return true;
}

function startElection(node, type) {
  const { state } = node;
  Object.assign(state, { term: state.term + 1, votedFor: node.id, votes: [] });
  persist(node);
  become(node, 'candidate');
  const last = { lastIndex: lastIndex(state), lastTerm: state.log.at(-1).term };
  for (const peer of peers(node)) node.send(peer, { type, term: state.term, ...last });
}

function becomeLeader(node) {
  const { state } = node;
  for (const peer of peers(node)) {
    state.nextIndex[peer] = lastIndex(state) + 1;
    state.matchIndex[peer] = 0;
  }
  become(node, 'leader');
}

function onAppendResult(node, src, isAccepted, index) {
  const { nextIndex, matchIndex } = node.state;
  if (isAccepted) matchIndex[src] = Math.max(matchIndex[src], index);
  nextIndex[src] = Math.max(matchIndex[src], index) + 1;
  advanceCommitIndex(node);
}

function advanceCommitIndex(node) {
  const { state } = node;
  const indices = [lastIndex(state), ...Object.values(state.matchIndex)].sort((a, b) => b - a);
  const index = indices[Math.floor(indices.length / 2)];
  // Entries of earlier terms commit only through one of this term (§5.4.2).
  if (entryAt(state, index)?.term === state.term) commit(node, index);
}

function apply(data, { type, key, value, from, to }) {
  if (type !== 'write' && !(key in data)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: data[key] };
  if (type === 'cas' && data[key] !== from) return { type: 'error', code: 22 };
  data[key] = type === 'cas' ? to : value;
  return { type: `${type}_ok` };
}

function become(node, role) {
  node.state.role = role;
  report(node);
  if (role === 'leader') return node.clearTimer('election');
  node.clearTimer('heartbeat');
  node.setTimer('election', 400 + 400 * node.random());
}

function peers(node) {
  return node.nodeIds.filter((id) => id !== node.id);
}
