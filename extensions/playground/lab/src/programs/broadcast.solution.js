// The server that accepts a message resends it to each peer until
// that peer acknowledges it. A server persists a message before it
// acknowledges it, so a crash loses nothing that was promised.
const RETRY_MS = 300;

export function init(node) {
  node.state = node.stored ?? { messages: [], unacknowledged: {} };
  onTimer(node);
}

export function onMessage(node, msg) {
  const { type, message, messages } = msg.body;
  const { unacknowledged } = node.state;
  if (type === 'broadcast') {
    const peers = node.nodeIds.filter((id) => id !== node.id);
    for (const peer of peers) (unacknowledged[peer] ??= []).push(message);
    store(node, [message]);
    for (const peer of peers) gossip(node, peer);
    node.reply(msg, { type: 'broadcast_ok' });
    node.setTimer('retry', RETRY_MS);
  } else if (type === 'gossip') {
    store(node, messages);
    node.send(msg.src, { type: 'gossip_ok', messages });
  } else if (type === 'gossip_ok') {
    const rest = unacknowledged[msg.src]?.filter((it) => !messages.includes(it));
    if (rest?.length) unacknowledged[msg.src] = rest;
    else delete unacknowledged[msg.src];
  } else if (type === 'read') {
    node.reply(msg, { type: 'read_ok', messages: node.state.messages });
  }
}

export function onTimer(node) {
  const peers = Object.keys(node.state.unacknowledged);
  for (const peer of peers) gossip(node, peer);
  if (peers.length > 0) node.setTimer('retry', RETRY_MS);
}

function gossip(node, peer) {
  node.send(peer, { type: 'gossip', messages: node.state.unacknowledged[peer] });
}

function store(node, messages) {
  const known = node.state.messages;
  known.push(...messages.filter((it) => !known.includes(it)));
  node.persist(node.state);
}
