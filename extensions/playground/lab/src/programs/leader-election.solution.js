// Raft's election (Ongaro and Ousterhout 2014, §5.2). A leader needs the
// votes of a majority, and a server votes only once per term.
const HEARTBEAT_MS = 150;
const ELECTION_TIMEOUT_MS = 400;

export function init(node) {
  node.state = {
    term: 0,
    votedFor: null,
    // After a crash, the saved values replace the two above.
    ...node.stored,
    leader: null,
    votes: [],
  };
  follow(node);
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (type === 'leader') {
    // A client asks who leads.
    node.reply(msg, { type: 'leader_ok', term: state.term, leader: state.leader });
    return;
  }
  if (term > state.term) {
    startTerm(node, term, null);
    follow(node);
  }
  if (term < state.term) {
    // An old leader steps down when it hears of the newer term.
    if (type === 'heartbeat') {
      node.send(msg.src, { type: 'stale', term: state.term });
    }
  } else if (type === 'heartbeat') {
    state.leader = msg.src;
    follow(node);
  } else if (type === 'request_vote' && state.votedFor === null) {
    startTerm(node, term, msg.src);
    node.send(msg.src, { type: 'vote', term });
    follow(node);
  } else if (type === 'vote') {
    countVote(node, msg.src);
  }
}

export function onTimer(node, name) {
  if (name === 'heartbeat') {
    sendHeartbeats(node);
  } else {
    startElection(node);
  }
}

function startElection(node) {
  // A candidate votes for itself.
  startTerm(node, node.state.term + 1, node.id);
  node.show({ label: 'candidate', color: 'orange' });
  sendToPeers(node, { type: 'request_vote', term: node.state.term });
  resetElectionTimer(node);
  countVote(node, node.id);
}

// The vote must survive a crash, or the server could vote twice.
function startTerm(node, term, votedFor) {
  const { state } = node;
  state.term = term;
  state.votedFor = votedFor;
  state.leader = null;
  state.votes = [];
  node.persist({ term, votedFor });
}

function countVote(node, voter) {
  const { state } = node;
  if (!state.votes.includes(voter)) {
    state.votes.push(voter);
  }
  const hasMajority = 2 * state.votes.length > node.nodeIds.length;
  if (state.leader === null && hasMajority) {
    state.leader = node.id;
    node.show({ label: 'leader', color: 'green' });
    node.clearTimer('election');
    sendHeartbeats(node);
  }
}

function follow(node) {
  node.show({ label: 'follower' });
  node.clearTimer('heartbeat');
  resetElectionTimer(node);
}

// With random timeouts, two servers rarely become candidates together.
function resetElectionTimer(node) {
  const extraMs = ELECTION_TIMEOUT_MS * node.random();
  node.setTimer('election', ELECTION_TIMEOUT_MS + extraMs);
}

function sendHeartbeats(node) {
  sendToPeers(node, { type: 'heartbeat', term: node.state.term });
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function sendToPeers(node, body) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, body);
    }
  }
}
