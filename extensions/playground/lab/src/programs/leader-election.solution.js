// Raft's election (Ongaro and Ousterhout 2014, §5.2). A leader needs the
// votes of a majority, and a server votes only once per term.
const HEARTBEAT_MS = 150;

export function init(node) {
  node.state = { term: 0, votedFor: null, ...node.stored, leader: null, votes: [] };
  follow(node);
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (type === 'leader') {
    return node.reply(msg, { type: 'leader_ok', term: state.term, leader: state.leader });
  }
  if (term > state.term) {
    startTerm(node, term, null);
    follow(node);
  }
  if (term < state.term) {
    if (type === 'heartbeat') node.send(msg.src, { type: 'stale', term: state.term });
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
  if (name === 'heartbeat') return sendHeartbeats(node);
  startTerm(node, node.state.term + 1, node.id);
  node.show({ label: 'candidate', color: 'orange' });
  sendToPeers(node, { type: 'request_vote', term: node.state.term });
  resetElectionTimer(node);
  countVote(node, node.id);
}

// The vote must survive a crash, or the server could vote twice.
function startTerm(node, term, votedFor) {
  Object.assign(node.state, { term, votedFor, leader: null, votes: [] });
  node.persist({ term, votedFor });
}

function countVote(node, voter) {
  const { state } = node;
  if (!state.votes.includes(voter)) state.votes.push(voter);
  if (state.leader === null && 2 * state.votes.length > node.nodeIds.length) {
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

function resetElectionTimer(node) {
  node.setTimer('election', 400 + 400 * node.random());
}

function sendHeartbeats(node) {
  sendToPeers(node, { type: 'heartbeat', term: node.state.term });
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

function sendToPeers(node, body) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) node.send(peer, body);
  }
}
