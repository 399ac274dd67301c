// Totally available read committed (Bailis et al. 2013, §5.1.1).
// A transaction runs on one server, and all its writes get one Lamport
// timestamp. The highest timestamp wins, so every register orders the
// transactions alike. Peers see only the results of whole transactions.
const GOSSIP_MS = 500;

export function init(node) {
  node.state.registers = node.stored ?? {};
  node.setTimer('gossip', GOSSIP_MS * node.random());
}

function isNewer(one, other) {
  if (!other) return true;
  return one.time === other.time ? one.origin > other.origin : one.time > other.time;
}

export function onMessage(node, msg) {
  const { registers } = node.state;
  if (msg.body.type === 'txn') {
    const time = 1 + Math.max(0, ...Object.values(registers).map((it) => it.time));
    const txn = msg.body.txn.map(([f, key, value]) => {
      if (f === 'w') registers[key] = { value, time, origin: node.id };
      return [f, key, registers[key]?.value ?? null];
    });
    if (txn.some(([f]) => f === 'w')) node.persist(registers);
    node.reply(msg, { type: 'txn_ok', txn });
  } else if (msg.body.type === 'merge') {
    for (const [key, version] of Object.entries(msg.body.registers)) {
      if (isNewer(version, registers[key])) registers[key] = version;
    }
  }
}

export function onTimer(node) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) node.send(peer, { type: 'merge', registers: node.state.registers });
  }
  node.setTimer('gossip', GOSSIP_MS);
}
