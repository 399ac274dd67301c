// Called when the server starts, and again after each crash.
export function init(node) {
  node.state.messages = [];
}

export function onMessage(node, msg) {
  const { type, message } = msg.body;
  if (type === 'broadcast') {
    store(node, message);
    for (const peer of node.nodeIds) {
      if (peer !== node.id) {
        node.send(peer, { type: 'gossip', message });
      }
    }
    node.reply(msg, { type: 'broadcast_ok' });
  } else if (type === 'gossip') {
    store(node, message);
  } else if (type === 'read') {
    node.reply(msg, { type: 'read_ok', messages: node.state.messages });
  }
}

// Called when a timer from node.setTimer(name, ms) expires.
export function onTimer(node, name) {}

function store(node, message) {
  const { messages } = node.state;
  if (!messages.includes(message)) {
    messages.push(message);
  }
}
