// Called when the server starts, and again after each crash.
export function init(node) {
  node.state.registers = {};
}

export function onMessage(node, msg) {
  const { registers } = node.state;
  if (msg.body.type === 'txn') {
    const txn = msg.body.txn.map(([f, key, value]) => {
      if (f === 'r') return [f, key, registers[key] ?? null];
      registers[key] = value;
      for (const peer of node.nodeIds) {
        if (peer !== node.id) node.send(peer, { type: 'replicate', key, value });
      }
      return [f, key, value];
    });
    node.reply(msg, { type: 'txn_ok', txn });
  } else if (msg.body.type === 'replicate') {
    registers[msg.body.key] = msg.body.value;
  }
}

// Called when a timer from node.setTimer(name, ms) expires.
export function onTimer(node, name) {}
