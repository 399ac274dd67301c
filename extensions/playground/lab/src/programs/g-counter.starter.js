// Called when the server starts, and again after each crash.
export function init(node) {
  node.state.value = 0;
}

export function onMessage(node, msg) {
  const { type, delta } = msg.body;
  if (type === 'add') {
    node.state.value += delta;
    for (const peer of node.nodeIds) {
      if (peer !== node.id) {
        node.send(peer, { type: 'replicate', delta });
      }
    }
    node.reply(msg, { type: 'add_ok' });
  } else if (type === 'replicate') {
    node.state.value += delta;
  } else if (type === 'read') {
    node.reply(msg, { type: 'read_ok', value: node.state.value });
  }
}

// Called when a timer from node.setTimer(name, ms) expires.
export function onTimer(node, name) {}
