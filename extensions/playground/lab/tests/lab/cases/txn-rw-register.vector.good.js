// Always available, read committed: Lamport-stamped atomic transactions, pushes and version-vector pulls.
// d is the durable state. Messages leave only after the handler's write.
let node, d, peers, majority, dirty = false;
const outbox = [], copy = x => JSON.parse(JSON.stringify(x)), now = () => performance.now();
function send(to, body) { outbox.push([to, copy(body)]); }
function reply(msg, body) { send(msg.src, { ...body, in_reply_to: msg.body.msg_id }); }
function toPeers(body) { for (const p of peers) send(p, body); }
function flush() {
  for (let i; (i = outbox.findIndex(m => m[0] === node.id)) >= 0;)
    receive({ src: node.id, body: outbox.splice(i, 1)[0][1] });
  if (dirty) node.persist(d);
  dirty = false;
  for (const [to, body] of outbox.splice(0)) node.send(to, body);
}
export function init(n) {
  node = n;
  peers = n.nodeIds.filter(p => p !== n.id);
  majority = (n.nodeIds.length >> 1) + 1;
  start(); flush();
}
export function onMessage(n, msg) { node = n; receive(msg); flush(); }
export function onTimer(n, name) { node = n; timer(name); flush(); }

let clock = 0;
function start() {
  d = node.stored ?? { rows: {}, have: {} };
  for (const r of Object.values(d.rows)) clock = Math.max(clock, r.time);
  node.setTimer('pull', 300);
}
function merge(rows) {
  for (const r of rows) {
    const old = d.rows[r.key];
    clock = Math.max(clock, r.time);
    if (!old || r.time > old.time || (r.time === old.time && r.origin > old.origin)) { d.rows[r.key] = r; dirty = true; }
  }
}
const have = p => d.have[p] ?? 0;
function note(p, seq) { if (seq > have(p)) { d.have[p] = seq; dirty = true; } }
function timer() { toPeers({ type: 'pull', have: d.have }); node.setTimer('pull', 300); }
function receive(msg) {
  const b = msg.body, p = msg.src;
  if (b.type === 'txn') {
    const writes = {}, stamp = { time: clock + 1, origin: node.id, seq: have(node.id) + 1 };
    const txn = b.txn.map(([f, key, value]) => {
      if (f === 'w') writes[key] = { key, value, ...stamp };
      return [f, key, (writes[key] ?? d.rows[key])?.value ?? null];
    });
    const rows = Object.values(writes);
    if (rows.length) {
      merge(rows); note(node.id, stamp.seq);
      toPeers({ type: 'push', seq: stamp.seq, rows });
    }
    reply(msg, { type: 'txn_ok', txn });
  } else if (b.type === 'push') {
    merge(b.rows);
    if (b.seq === have(p) + 1) note(p, b.seq);
  } else if (b.type === 'pull') {
    const rows = Object.values(d.rows).filter(r => r.seq > (b.have[r.origin] ?? 0));
    if (rows.length) send(p, { type: 'delta', rows, have: d.have });
  } else if (b.type === 'delta') {
    merge(b.rows);
    for (const q in b.have) note(q, b.have[q]);
  }
}
