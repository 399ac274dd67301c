// Elections work until a server crashes. But the leader applies each
// request at once, and has no log to send to its followers.
const HEARTBEAT_MS = 150;
const ELECTION_TIMEOUT_MS = 400;

// The codes of error replies.
const TEMPORARILY_UNAVAILABLE = 11;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

export function init(node) {
  node.state = {
    term: 0,
    role: 'follower',
    votedFor: null,
    votes: [],
    // The number of operations that this server has applied.
    index: 0,
    // The keys and values.
    data: {},
  };
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (isClient(msg.src)) {
    const result = onRequest(node, msg.body);
    node.reply(msg, result);
    return;
  }
  if (term > state.term) {
    state.term = term;
    state.votedFor = null;
    state.votes = [];
    become(node, 'follower');
  }
  if (term < state.term) {
    return;
  }
  if (type === 'AppendEntries') {
    // The leader is alive, so the wait for an election starts again.
    become(node, 'follower');
  } else if (type === 'RequestVote' && state.votedFor === null) {
    state.votedFor = msg.src;
    node.send(msg.src, { type: 'RequestVoteReply', term, voteGranted: true });
  } else if (type === 'RequestVoteReply') {
    countVote(node, msg.src);
  }
}

export function onTimer(node) {
  if (node.state.role === 'leader') {
    // This sends the next heartbeat.
    become(node, 'leader');
  } else {
    startElection(node);
  }
}

function startElection(node) {
  const { state } = node;
  state.term += 1;
  state.votedFor = node.id;
  state.votes = [];
  state.role = 'candidate';
  sendToPeers(node, { type: 'RequestVote', term: state.term });
  countVote(node, node.id);
}

function countVote(node, voter) {
  const { role, votes } = node.state;
  if (role !== 'candidate') {
    return;
  }
  votes.push(voter);
  if (2 * votes.length > node.nodeIds.length) {
    become(node, 'leader');
  } else {
    become(node, 'candidate');
  }
}

// Takes or keeps a role, reports it to the simulator, and restarts the
// timer. A leader also sends a heartbeat.
function become(node, role) {
  node.state.role = role;
  const { term, votes } = node.state;
  node.report({ term, role, votes });
  if (role === 'leader') {
    sendToPeers(node, { type: 'AppendEntries', term, entries: [] });
    node.setTimer('timeout', HEARTBEAT_MS);
  } else {
    // With random timeouts, two servers rarely become candidates together.
    const extraMs = ELECTION_TIMEOUT_MS * node.random();
    node.setTimer('timeout', ELECTION_TIMEOUT_MS + extraMs);
  }
}

// Handles a client's request, and returns the body of the reply.
function onRequest(node, request) {
  const { state } = node;
  if (state.role !== 'leader') {
    return { type: 'error', code: TEMPORARILY_UNAVAILABLE };
  }
  if (request.type === 'leader') {
    return { type: 'leader_ok', term: state.term, leader: node.id };
  }
  state.index += 1;
  // The simulator checks that all servers apply the same at each index.
  const description = `${request.type} #${request.msg_id} (term ${state.term})`;
  node.applied(state.index, description, state.term);
  return apply(state.data, request);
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

// Clients are called c1, c2 and so on.
function isClient(id) {
  return id.startsWith('c');
}

function sendToPeers(node, body) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, body);
    }
  }
}
