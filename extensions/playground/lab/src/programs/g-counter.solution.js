// A state-based grow-only counter (Shapiro et al. 2011, §3.1.2).
// Each server increases only its own entry. Merging takes the maximum
// of each entry, so lost and repeated messages do no harm.
const GOSSIP_MS = 500;

export function init(node) {
  // For each server, the sum of what has been added there.
  node.state.counts = {};
  node.state.counts[node.id] = node.stored ?? 0;
  // The random delay keeps the servers from all gossiping at once.
  node.setTimer('gossip', GOSSIP_MS * node.random());
}

export function onMessage(node, msg) {
  const { counts } = node.state;
  if (msg.body.type === 'add') {
    counts[node.id] += msg.body.delta;
    node.persist(counts[node.id]);
    node.reply(msg, { type: 'add_ok' });
  } else if (msg.body.type === 'merge') {
    for (const [id, count] of Object.entries(msg.body.counts)) {
      counts[id] = Math.max(counts[id] ?? 0, count);
    }
  } else if (msg.body.type === 'read') {
    let value = 0;
    for (const count of Object.values(counts)) {
      value += count;
    }
    node.reply(msg, { type: 'read_ok', value });
  }
}

export function onTimer(node) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, { type: 'merge', counts: node.state.counts });
    }
  }
  node.setTimer('gossip', GOSSIP_MS);
}
