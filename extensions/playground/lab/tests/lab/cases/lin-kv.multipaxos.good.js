// Multi-Paxos with a stable leader, forwarding with sessions, and snapshots.
const copy = x => JSON.parse(JSON.stringify(x));
function execute(kv, op) {
  if (op.type === 'write') { kv[op.key] = op.value; return { type: 'write_ok' }; }
  if (!(op.key in kv)) return { type: 'error', code: 20 };
  if (op.type === 'read') return { type: 'read_ok', value: kv[op.key] };
  if (kv[op.key] !== op.from) return { type: 'error', code: 22 };
  kv[op.key] = op.to;
  return { type: 'cas_ok' };
}
let N;
const peers = () => N.nodeIds.filter(p => p !== N.id);
const majority = () => (N.nodeIds.length >> 1) + 1;
const rank = () => N.nodeIds.indexOf(N.id);

let d, role = 'follower', ballot = 0, seen = 0, leader = null, promises, open = {}, top = 0;
let origin, count = 0;
const tail = {}, pending = new Map();
const save = () => N.persist(d);
const arm = () => N.setTimer('election', 450 + Math.floor(N.random() * 500));
const same = (a, b) => a?.origin === b?.origin && a?.n === b?.n;
const cast = b => peers().forEach(p => N.send(p, b));
export function init(node) {
  N = node;
  d = N.stored ?? { boot: 0, promised: 0, accepted: {}, applied: 0, kv: {}, sessions: {} };
  origin = N.id + '.' + ++d.boot; save();
  if (d.promised) arm(); else N.setTimer('election', 20 + 300 * rank());
  N.setTimer('tick', 100);
}
function apply(cmd) {
  const i = ++d.applied;
  delete d.accepted[i]; tail[i] = cmd; delete tail[i - 6];
  N.applied(i, cmd ? cmd.origin + '.' + cmd.n : 'noop');
  if (!cmd) return;
  const s = d.sessions[cmd.origin] ??= { floor: 0, results: {} };
  if (cmd.n < s.floor || s.results[cmd.n]) return;
  s.results[cmd.n] = execute(d.kv, cmd.op);
  s.floor = Math.max(s.floor, cmd.floor);
  for (const n in s.results) if (+n < s.floor) delete s.results[n];
}
function answer() {
  for (const [n, w] of pending) {
    const r = d.sessions[origin]?.results[n];
    if (r) { N.reply(w.msg, r); pending.delete(n); }
  }
}
function transfer(from) {
  const entries = {};
  for (let i = from + 1; i <= d.applied; i++) {
    if (!(i in tail)) return { snap: copy({ applied: d.applied, kv: d.kv, sessions: d.sessions }) };
    entries[i] = tail[i];
  }
  return { entries };
}
function absorb({ snap, entries = {} }) {
  if (snap && snap.applied > d.applied) {
    d.applied = snap.applied; d.kv = snap.kv; d.sessions = snap.sessions;
    for (const i in d.accepted) if (+i <= d.applied) delete d.accepted[i];
  }
  while (d.applied + 1 in entries) apply(entries[d.applied + 1]);
  save(); answer();
}
function accept(slot, b, cmd) {
  if (slot > d.applied) { d.accepted[slot] = { ballot: b, cmd }; save(); }
}
function propose(cmd) {
  open[++top] = { cmd, acks: new Set([N.id]) };
  accept(top, ballot, cmd);
  cast({ type: 'accept', ballot, slot: top, cmd });
}
function submit(cmd) {
  if (role === 'leader') { if (!Object.values(open).some(o => same(o.cmd, cmd))) propose(cmd); }
  else if (leader) N.send(leader, { type: 'forward', cmd });
}
const beat = () => cast({ type: 'commit', ballot, upto: d.applied });
let stalled = 0;
export function onTimer(node, name) {
  if (name === 'election') {
    if (role === 'leader') return;
    d.promised = ballot = (Math.floor(Math.max(seen, d.promised) / 100) + 1) * 100 + rank(); save();
    role = 'candidate'; leader = null; promises = { [N.id]: copy(d.accepted) };
    cast({ type: 'prepare', ballot, applied: d.applied });
    return arm();
  }
  N.setTimer('tick', 100);
  if (role === 'leader' && top > d.applied && ++stalled > 12) { role = 'follower'; arm(); }
  if (role === 'leader') {
    beat();
    for (const [slot, o] of Object.entries(open).slice(0, 8))
      for (const p of peers()) if (!o.acks.has(p)) N.send(p, { type: 'accept', ballot, slot: +slot, cmd: o.cmd });
  }
  for (const [n, w] of pending) {
    if (++w.age > 10) pending.delete(n);
    else if (w.age % 3 === 0) submit(w.cmd);
  }
}
export function onMessage(node, msg) {
  const b = msg.body, p = msg.src;
  if (!N.nodeIds.includes(p)) {
    const n = ++count, cmd = { origin, n, floor: Math.min(n, ...pending.keys()), op: b };
    pending.set(n, { msg, cmd, age: 0 });
    return submit(cmd);
  }
  switch (b.type) {
    case 'forward': if (role === 'leader') submit(b.cmd); return;
    case 'behind': if (role === 'leader') N.send(p, { type: 'state', ballot, ...transfer(b.have) }); return;
    case 'nack':
      seen = Math.max(seen, b.ballot);
      if (role !== 'follower' && b.ballot > ballot) { role = 'follower'; arm(); }
      return;
    case 'promise': {
      if (role !== 'candidate' || b.ballot !== ballot) return;
      absorb(b); promises[p] = b.accepted;
      if (Object.keys(promises).length < majority()) return;
      const best = {};
      for (const a of Object.values(promises))
        for (const i in a) if (!best[i] || a[i].ballot > best[i].ballot) best[i] = a[i];
      role = 'leader'; open = {}; top = d.applied; stalled = 0;
      const end = Math.max(top, ...Object.keys(best).map(Number));
      while (top < end) propose(best[top + 1]?.cmd ?? null);
      return beat();
    }
    case 'accepted': {
      if (role !== 'leader' || b.ballot !== ballot) return;
      open[b.slot]?.acks.add(p);
      const from = d.applied;
      while (open[d.applied + 1]?.acks.size >= majority()) { apply(open[d.applied + 1].cmd); delete open[d.applied]; }
      if (d.applied > from) { stalled = 0; save(); answer(); beat(); }
      return;
    }
  }
  if (b.ballot < d.promised) return N.send(p, { type: 'nack', ballot: d.promised });
  if (b.ballot > d.promised) { d.promised = b.ballot; save(); }
  role = 'follower'; leader = p; arm();
  if (b.type === 'prepare') N.send(p, { type: 'promise', ballot: b.ballot, accepted: copy(d.accepted), ...transfer(b.applied) });
  else if (b.type === 'accept') { accept(b.slot, b.ballot, b.cmd); N.send(p, { type: 'accepted', ballot: b.ballot, slot: b.slot }); }
  else if (b.type === 'state') absorb(b);
  else if (b.type === 'commit' && d.applied < b.upto) {
    while (d.applied < b.upto && d.accepted[d.applied + 1]?.ballot === b.ballot) apply(d.accepted[d.applied + 1].cmd);
    save(); answer();
    if (d.applied < b.upto) N.send(p, { type: 'behind', have: d.applied });
  }
}
