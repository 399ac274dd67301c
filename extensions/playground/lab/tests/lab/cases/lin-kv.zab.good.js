// Zab (discovery, synchronisation, broadcast) with forwarding, retries, deduplication and snapshots.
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

const isOp = b => ['read', 'write', 'cas'].includes(b.type);
const opOf = ({ msg_id, ...op }) => op;
function execute(kv, op) {
  if (op.type === 'write') { kv[op.key] = op.value; return { type: 'write_ok' }; }
  if (!(op.key in kv)) return { type: 'error', code: 20 };
  if (op.type === 'read') return { type: 'read_ok', value: kv[op.key] };
  if (kv[op.key] !== op.from) return { type: 'error', code: 22 };
  kv[op.key] = op.to;
  return { type: 'cas_ok' };
}

const last = () => d.snap.index + d.log.length;
const entry = i => d.log[i - d.snap.index - 1];
const quorumOf = (own, of) => [own, ...peers.map(p => of[p] ?? 0)].sort((a, b) => b - a)[majority - 1];
const armElection = () => node.setTimer('election', 350 + Math.floor(node.random() * 350));

let role = 'follower', leader = null, heard = -Infinity, sm, applied, probe = null, histories, acked, contact, seq = 0;
const pending = new Map();
const history = () => ({ current: d.current, snap: d.snap, log: d.log, last: last() });
const rank = h => h.current;
function start() {
  d = node.stored ?? { boot: 0, accepted: 0, current: 0, snap: { index: 0, epoch: 0, sm: { kv: {}, sessions: {} } }, log: [] };
  d.boot++; dirty = true;
  restore(); armElection();
  node.setTimer('tick', 100);
}
function restore() { sm = copy(d.snap.sm); applied = d.snap.index; }
function adopt(h, epoch) {
  d.snap = h.snap; d.log = h.log; d.current = epoch; dirty = true;
  if (d.snap.index > applied) restore();
}
function promise(epoch) { d.accepted = epoch; dirty = true; role = 'follower'; leader = probe = null; }
function apply(t) {
  let s = sm.sessions[t.origin];
  if (s && t.boot < s.boot) return;
  if (!s || t.boot !== s.boot) s = sm.sessions[t.origin] = { boot: t.boot, floor: 0, done: {} };
  if (t.seq >= s.floor && !s.done[t.seq]) s.done[t.seq] = execute(sm.kv, t.op);
  s.floor = Math.max(s.floor, t.floor);
  for (const k of Object.keys(s.done)) if (+k < s.floor) delete s.done[k];
}
function deliver(commit) {
  while (applied < Math.min(commit, last())) {
    const t = entry(++applied);
    node.applied(applied, [t.origin, t.boot, t.seq, t.op], t.epoch);
    apply(t);
  }
  const s = sm.sessions[node.id];
  if (s?.boot === d.boot)
    for (const [k, r] of pending) if (s.done[k]) { reply(r.msg, s.done[k]); pending.delete(k); }
  if (applied - d.snap.index >= 25 && entry(applied)) {
    const snap = { index: applied, epoch: entry(applied).epoch, sm: copy(sm) };
    d.log = d.log.slice(applied - d.snap.index); d.snap = snap; dirty = true;
  }
}
function forward(k) {
  if (!leader) return;
  const r = pending.get(k);
  r.sent = now();
  send(leader, { type: 'forward', txn: { origin: node.id, boot: d.boot, seq: k, floor: Math.min(...pending.keys()), op: opOf(r.msg.body) } });
}
function propose(p) {
  const prev = Math.max(acked[p] ?? last(), d.snap.index);
  send(p, { type: 'propose', epoch: d.current, prev, txns: d.log.slice(prev - d.snap.index), commit: applied });
}
function sync(p) { send(p, { type: 'sync', epoch: d.current, history: history(), commit: applied }); }
function timer(name) {
  if (name === 'election') {
    armElection();
    if (role === 'leader') return;
    leader = null;
    probe = { id: `${d.boot}/${now()}`, epochs: {} };
    return toPeers({ type: 'probe', id: probe.id });
  }
  node.setTimer('tick', 100);
  if (role === 'leader' && now() - quorumOf(now(), contact) > 1000) { role = 'follower'; leader = null; }
  if (role === 'leader') peers.forEach(propose);
  for (const [k, r] of pending) {
    if (now() - r.since > 1000) pending.delete(k);
    else if (now() - r.sent > 180) forward(k);
  }
}
function receive(msg) {
  const b = msg.body, p = msg.src;
  if (isOp(b)) { pending.set(++seq, { msg, since: now(), sent: -Infinity }); return forward(seq); }
  switch (b.type) {
    case 'forward':
      if (role !== 'leader') return send(p, { type: 'not_leader', boot: b.txn.boot, seq: b.txn.seq });
      d.log.push({ ...b.txn, epoch: d.current }); dirty = true;
      return peers.forEach(propose);
    case 'not_leader':
      if (leader === p) leader = null;
      return;
    case 'probe':
      if (role !== 'leader' && now() - heard > 300) send(p, { type: 'probe_ok', id: b.id, accepted: d.accepted });
      return;
    case 'probe_ok':
      if (probe?.id !== b.id) return;
      probe.epochs[p] = b.accepted;
      if (Object.keys(probe.epochs).length + 1 < majority) return;
      promise(Math.max(d.accepted, ...Object.values(probe.epochs)) + 1);
      role = 'candidate'; histories = { [node.id]: history() }; armElection();
      return toPeers({ type: 'new_epoch', epoch: d.accepted });
    case 'new_epoch':
      if (b.epoch <= d.accepted) return;
      promise(b.epoch); armElection();
      return send(p, { type: 'ack_epoch', epoch: b.epoch, history: history() });
    case 'ack_epoch':
      if (role !== 'candidate' || b.epoch !== d.accepted) return;
      histories[p] = b.history;
      if (Object.keys(histories).length < majority) return;
      adopt(Object.values(histories).sort((x, y) => rank(y) - rank(x) || y.last - x.last)[0], b.epoch);
      role = 'leader'; leader = node.id; probe = null; acked = {}; contact = {};
      for (const q of peers) { contact[q] = now(); sync(q); }
      return;
    case 'stale':
      if (b.epoch > d.accepted) promise(b.epoch);
      return;
    case 'sync': case 'propose': case 'commit':
      if (b.epoch < d.accepted) return send(p, { type: 'stale', epoch: d.accepted });
      if (b.epoch > d.accepted) promise(b.epoch);
      role = 'follower'; leader = p; heard = now(); probe = null; armElection();
      if (b.type === 'commit') {
        if (d.current === b.epoch) deliver(b.commit);
        return;
      }
      if (b.type === 'sync') {
        if (d.current < b.epoch || b.history.last > last()) adopt(b.history, b.epoch);
      } else {
        if (d.current !== b.epoch || b.prev > last()) return send(p, { type: 'need_sync', epoch: b.epoch });
        for (const t of b.txns.slice(last() - b.prev)) { d.log.push(t); dirty = true; }
      }
      deliver(b.commit);
      return send(p, { type: 'ack', epoch: b.epoch, last: last() });
    case 'need_sync': case 'ack': {
      if (role !== 'leader' || b.epoch !== d.current) return;
      contact[p] = now();
      if (b.type === 'need_sync') return sync(p);
      acked[p] = Math.max(acked[p] ?? 0, b.last);
      const commit = quorumOf(last(), acked);
      if (commit > applied) { deliver(commit); toPeers({ type: 'commit', epoch: d.current, commit }); }
    }
  }
}
