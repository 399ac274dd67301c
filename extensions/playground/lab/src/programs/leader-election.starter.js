// A server that hears no heartbeat for a while makes itself the leader.
const HEARTBEAT_MS = 150;

export function init(node) {
  node.state = { term: 0, leader: null };
  waitForLeader(node);
}

export function onMessage(node, msg) {
  const { type, term } = msg.body;
  if (type === 'leader') {
    node.reply(msg, {
      type: 'leader_ok',
      term: node.state.term,
      leader: node.state.leader,
    });
  } else if (type === 'heartbeat' && term >= node.state.term) {
    node.state = { term, leader: msg.src };
    node.show({ label: 'follower' });
    node.clearTimer('heartbeat');
    waitForLeader(node);
  }
}

export function onTimer(node, name) {
  if (name === 'election') {
    node.state = { term: node.state.term + 1, leader: node.id };
    node.show({ label: 'leader', color: 'green' });
  }
  // Whichever timer has expired, this server is now the leader.
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, { type: 'heartbeat', term: node.state.term });
    }
  }
  node.setTimer('heartbeat', HEARTBEAT_MS);
}

// Each server waits 200 ms longer than the one before it in the list.
function waitForLeader(node) {
  const rank = node.nodeIds.indexOf(node.id);
  node.setTimer('election', 400 + 200 * rank);
}
