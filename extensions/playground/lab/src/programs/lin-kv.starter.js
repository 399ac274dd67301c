// Each server applies a request to its own copy, replies at once,
// and then sends the new value to the others.
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

export function init(node) {
  node.state.data = {};
}

export function onMessage(node, msg) {
  const { data } = node.state;
  const { type, key, value, from, to } = msg.body;
  if (type === 'replicate') {
    data[key] = value;
  } else if (type === 'write') {
    update(node, key, value);
    node.reply(msg, { type: 'write_ok' });
  } else if (!(key in data)) {
    node.reply(msg, { type: 'error', code: KEY_DOES_NOT_EXIST });
  } else if (type === 'read') {
    node.reply(msg, { type: 'read_ok', value: data[key] });
  } else if (data[key] !== from) {
    // What remains is a compare-and-set (cas): it writes `to`, but only
    // if the key has the value `from`.
    node.reply(msg, { type: 'error', code: PRECONDITION_FAILED });
  } else {
    update(node, key, to);
    node.reply(msg, { type: 'cas_ok' });
  }
}

function update(node, key, value) {
  node.state.data[key] = value;
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, { type: 'replicate', key, value });
    }
  }
}
