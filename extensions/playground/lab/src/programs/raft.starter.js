// Elections work until a server crashes. But the leader applies each
// request at once, and has no log to send to its followers.
export function init(node) {
  node.state = { term: 0, role: 'follower', votedFor: null, votes: [], index: 0, data: {} };
  become(node, 'follower');
}

export function onMessage(node, msg) {
  const { state } = node;
  const { type, term } = msg.body;
  if (msg.src.startsWith('c')) return node.reply(msg, onRequest(node, msg.body));
  if (term > state.term) {
    Object.assign(state, { term, votedFor: null, votes: [] });
    become(node, 'follower');
  }
  if (term < state.term) return;
  if (type === 'AppendEntries') {
    become(node, 'follower');
  } else if (type === 'RequestVote' && state.votedFor === null) {
    state.votedFor = msg.src;
    node.send(msg.src, { type: 'RequestVoteReply', term, voteGranted: true });
  } else if (type === 'RequestVoteReply') {
    countVote(node, msg.src);
  }
}

export function onTimer(node) {
  const { state } = node;
  if (state.role === 'leader') return become(node, 'leader');
  Object.assign(state, { term: state.term + 1, votedFor: node.id, votes: [], role: 'candidate' });
  sendToPeers(node, { type: 'RequestVote', term: state.term });
  countVote(node, node.id);
}

function onRequest(node, { type, key, value, from, to, msg_id: id }) {
  const { state } = node;
  if (state.role !== 'leader') return { type: 'error', code: 11 };
  if (type === 'leader') return { type: 'leader_ok', term: state.term, leader: node.id };
  node.applied(++state.index, `${type} #${id} (term ${state.term})`, state.term);
  if (type !== 'write' && !(key in state.data)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: state.data[key] };
  if (type === 'cas' && state.data[key] !== from) return { type: 'error', code: 22 };
  state.data[key] = type === 'cas' ? to : value;
  return { type: `${type}_ok` };
}

function countVote(node, voter) {
  const { role, votes } = node.state;
  if (role === 'candidate') become(node, 2 * votes.push(voter) > node.nodeIds.length ? 'leader' : 'candidate');
}

function become(node, role) {
  const { term, votes } = Object.assign(node.state, { role });
  node.report({ term, role, votes });
  if (role === 'leader') sendToPeers(node, { type: 'AppendEntries', term, entries: [] });
  node.setTimer('timeout', role === 'leader' ? 150 : 400 + 400 * node.random());
}

function sendToPeers(node, body) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) node.send(peer, body);
  }
}
