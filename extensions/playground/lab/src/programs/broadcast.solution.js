// The server that accepts a message resends it to each peer until
// that peer acknowledges it. A server persists a message before it
// acknowledges it, so a crash loses nothing that was promised.
const RETRY_MS = 300;

export function init(node) {
  // unacknowledged lists, for each peer, the messages to resend to it.
  node.state = node.stored ?? { messages: [], unacknowledged: {} };
  // After a crash, resending continues at once.
  onTimer(node);
}

export function onMessage(node, msg) {
  const { type } = msg.body;
  if (type === 'broadcast') {
    onBroadcast(node, msg);
  } else if (type === 'gossip') {
    store(node, msg.body.messages);
    node.send(msg.src, { type: 'gossip_ok', messages: msg.body.messages });
  } else if (type === 'gossip_ok') {
    onGossipOk(node, msg.src, msg.body.messages);
  } else if (type === 'read') {
    node.reply(msg, { type: 'read_ok', messages: node.state.messages });
  }
}

export function onTimer(node) {
  const peers = Object.keys(node.state.unacknowledged);
  gossip(node, peers);
  if (peers.length > 0) {
    node.setTimer('retry', RETRY_MS);
  }
}

function onBroadcast(node, msg) {
  const { unacknowledged } = node.state;
  const { message } = msg.body;
  const peers = node.nodeIds.filter((id) => id !== node.id);
  for (const peer of peers) {
    if (!unacknowledged[peer]) {
      unacknowledged[peer] = [];
    }
    unacknowledged[peer].push(message);
  }
  store(node, [message]);
  gossip(node, peers);
  node.reply(msg, { type: 'broadcast_ok' });
  node.setTimer('retry', RETRY_MS);
}

// Stops resending the messages that a peer has received.
function onGossipOk(node, peer, received) {
  const { unacknowledged } = node.state;
  const pending = unacknowledged[peer] ?? [];
  const remaining = pending.filter((message) => !received.includes(message));
  if (remaining.length > 0) {
    unacknowledged[peer] = remaining;
  } else {
    delete unacknowledged[peer];
  }
}

// Sends each of the peers everything that it has not acknowledged.
function gossip(node, peers) {
  for (const peer of peers) {
    const messages = node.state.unacknowledged[peer];
    node.send(peer, { type: 'gossip', messages });
  }
}

// Adds the messages that are new, and writes the state to disk.
function store(node, messages) {
  const known = node.state.messages;
  const newMessages = messages.filter((message) => !known.includes(message));
  known.push(...newMessages);
  node.persist(node.state);
}
