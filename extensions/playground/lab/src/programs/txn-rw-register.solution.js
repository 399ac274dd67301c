// Totally available read committed (Bailis et al. 2013, §5.1.1).
// A transaction runs on one server, and all its writes get one Lamport
// timestamp. The highest timestamp wins, so every register orders the
// transactions alike. Peers see only the results of whole transactions.
const GOSSIP_MS = 500;

export function init(node) {
  // For each key, its latest version: { value, time, origin }.
  node.state.registers = node.stored ?? {};
  // The random delay keeps the servers from all gossiping at once.
  node.setTimer('gossip', GOSSIP_MS * node.random());
}

export function onMessage(node, msg) {
  if (msg.body.type === 'txn') {
    onTransaction(node, msg);
  } else if (msg.body.type === 'merge') {
    merge(node.state.registers, msg.body.registers);
  }
}

export function onTimer(node) {
  for (const peer of node.nodeIds) {
    if (peer !== node.id) {
      node.send(peer, { type: 'merge', registers: node.state.registers });
    }
  }
  node.setTimer('gossip', GOSSIP_MS);
}

// A transaction is a list of writes such as ['w', 1, 5] and reads such
// as ['r', 1, null]. The reply repeats it, with the values that were read.
function onTransaction(node, msg) {
  const { registers } = node.state;
  const time = latestTime(registers) + 1;
  const txn = [];
  let hasWritten = false;
  for (const [operation, key, value] of msg.body.txn) {
    if (operation === 'w') {
      registers[key] = { value, time, origin: node.id };
      hasWritten = true;
    }
    txn.push([operation, key, registers[key]?.value ?? null]);
  }
  if (hasWritten) {
    node.persist(registers);
  }
  node.reply(msg, { type: 'txn_ok', txn });
}

function latestTime(registers) {
  let latest = 0;
  for (const version of Object.values(registers)) {
    latest = Math.max(latest, version.time);
  }
  return latest;
}

// Takes over each of a peer's versions that is newer than this server's.
function merge(registers, peerRegisters) {
  for (const [key, version] of Object.entries(peerRegisters)) {
    if (!registers[key] || isNewer(version, registers[key])) {
      registers[key] = version;
    }
  }
}

// Two servers may choose the same time. Then their ids break the tie.
function isNewer(version, other) {
  if (version.time === other.time) {
    return version.origin > other.origin;
  }
  return version.time > other.time;
}
