// Called when the server starts, and again after each crash.
export function init(node) {
  node.state.registers = {};
}

export function onMessage(node, msg) {
  if (msg.body.type === 'txn') {
    onTransaction(node, msg);
  } else if (msg.body.type === 'replicate') {
    node.state.registers[msg.body.key] = msg.body.value;
  }
}

// A transaction is a list of writes such as ['w', 1, 5] and reads such
// as ['r', 1, null]. The reply repeats it, with the values that were read.
function onTransaction(node, msg) {
  const txn = [];
  for (const [operation, key, value] of msg.body.txn) {
    if (operation === 'r') {
      txn.push([operation, key, node.state.registers[key] ?? null]);
    } else {
      write(node, key, value);
      txn.push([operation, key, value]);
    }
  }
  node.reply(msg, { type: 'txn_ok', txn });
}

function write(node, key, value) {
  node.state.registers[key] = value;
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, { type: 'replicate', key, value });
    }
  }
}

// Called when a timer from node.setTimer(name, ms) expires.
export function onTimer(node, name) {}
