// Leaderless: a sequence of Fast Paxos instances per key, each choosing a batch of commands; quorum reads.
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

// base is the result of all slots before base.slot, and travels with every message. Ballot 0 is the fast one.
const locals = {};
let counter = 0, slowUntil = -Infinity;
const fresh = () => `${node.id}.${d.boot}.${++counter}`;
const disk = k => d.keys[k] ??= { base: { slot: 0, kv: {}, done: {} }, promised: 0, vote: null };
const local = k => locals[k] ??= { queue: [], mine: null, attempt: null, seen: 0, tries: 0, reads: [], query: null };
const tell = (p, k, body) => send(p, { ...body, k, base: disk(k).base });
const tellAll = (k, body) => node.nodeIds.forEach(p => tell(p, k, body));
function start() {
  d = node.stored ?? { boot: 0, keys: {} };
  d.boot++; dirty = true;
}
function ballot(k) {
  const n = node.nodeIds.length, a = disk(k);
  return (Math.floor(Math.max(a.promised, local(k).seen) / n) + 1) * n + (node.nodeIds.indexOf(node.id) + a.base.slot) % n;
}
function phase(k, type, bal, batch) {
  const l = local(k);
  l.attempt = { type, bal, batch, yes: {} };
  tellAll(k, { type, bal, batch });
  node.setTimer('p' + k, Math.floor(150 + node.random() * 100 * Math.min(1 + l.tries, 6)));
}
function drive(k) {
  const l = local(k), a = disk(k);
  if (l.attempt) return;
  if (!l.mine) {
    const msgs = l.queue.splice(0).filter(m => now() - m.at < 1000);
    if (!msgs.length) return;
    l.mine = { msgs, batch: { id: fresh(), origin: node.id, ops: msgs.map(m => opOf(m.body)) } };
  }
  if (now() < slowUntil || a.promised || a.vote) phase(k, 'prepare', ballot(k));
  else phase(k, 'fast', 0, l.mine.batch);
}
function learn(k, base) {
  const l = local(k);
  d.keys[k] = { base, promised: 0, vote: null }; dirty = true;
  l.attempt = null; l.seen = l.tries = 0;
  node.clearTimer('p' + k);
  const done = base.done[node.id];
  if (l.mine && done?.id === l.mine.batch.id) {
    l.mine.msgs.forEach((m, i) => reply(m, done.results[i]));
    l.mine = null;
  }
  drive(k);
}
function decide(k, batch) {
  const base = copy(disk(k).base);
  base.slot++;
  base.done[batch.origin] = { id: batch.id, results: batch.ops.map(op => execute(base.kv, op)) };
  toPeers({ type: 'learn', k, base });
  learn(k, base);
}
// The highest ballot's value; among fast votes, the most frequent.
function choose(votes) {
  const count = v => votes.filter(w => w.batch.id === v.batch.id).length;
  return [...votes].sort((x, y) => y.bal - x.bal || count(y) - count(x))[0]?.batch;
}
function query(k) {
  const l = local(k);
  if (l.query || !l.reads.length) return;
  l.query = { id: fresh(), msgs: l.reads.splice(0), open: {} };
  tellAll(k, { type: 'query', id: l.query.id });
  node.setTimer('q' + k, 200);
}
function endQuery(k, settled) {
  const l = local(k);
  for (const m of l.query.msgs) {
    if (settled) reply(m, execute(disk(k).base.kv, m.body));
    else l.queue.push(m);
  }
  l.query = null;
  node.clearTimer('q' + k);
  drive(k); query(k);
}
function timer(name) {
  const k = name.slice(1), l = local(k), t = l.attempt;
  if (name[0] === 'q') { if (l.query) endQuery(k, false); return; }
  if (!t) return;
  if (t.type === 'fast') slowUntil = now() + 1000;
  l.tries++;
  phase(k, 'prepare', ballot(k));
}
function receive(msg) {
  const b = msg.body, p = msg.src;
  if (isOp(b)) {
    const k = String(b.key);
    local(k)[b.type === 'read' ? 'reads' : 'queue'].push({ src: p, body: b, at: now() });
    query(k);
    return drive(k);
  }
  if (!b.base) return;
  const k = b.k;
  if (b.base.slot > disk(k).base.slot) learn(k, b.base);
  const a = disk(k), l = local(k), t = l.attempt;
  if (b.type === 'learn') return;
  if (b.type === 'query') return tell(p, k, { type: 'status', id: b.id, open: a.vote ? a.base.slot : -1 });
  if (b.type === 'status') {
    if (!l.query || l.query.id !== b.id) return;
    l.query.open[p] = b.open;
    const open = Object.values(l.query.open);
    if (open.length >= majority) endQuery(k, open.every(s => s < a.base.slot));
    return;
  }
  if (b.base.slot < a.base.slot) {
    if (b.type !== 'answer') tell(p, k, { type: 'learn' });
    return;
  }
  const answer = ok => tell(p, k, { type: 'answer', phase: b.type, bal: b.bal, id: b.batch?.id, ok, promised: a.promised, vote: a.vote });
  switch (b.type) {
    case 'fast':
      if (a.promised || a.vote) return answer(false);
      a.vote = { bal: 0, batch: b.batch }; dirty = true;
      return answer(true);
    case 'prepare':
      if (b.bal <= a.promised) return answer(false);
      a.promised = b.bal; dirty = true;
      return answer(true);
    case 'accept':
      if (b.bal < a.promised) return answer(false);
      a.promised = b.bal; a.vote = { bal: b.bal, batch: b.batch }; dirty = true;
      return answer(true);
    case 'answer': {
      l.seen = Math.max(l.seen, b.promised);
      if (!t || t.type !== b.phase || t.bal !== b.bal || t.batch?.id !== b.id) return;
      if (!b.ok) {
        if (t.type === 'fast' && !b.promised && !a.promised) phase(k, 'prepare', ballot(k));
        return;
      }
      t.yes[p] = b.vote;
      const yes = Object.values(t.yes);
      if (yes.length < (t.type === 'fast' ? Math.ceil(node.nodeIds.length * 3 / 4) : majority)) return;
      if (t.type === 'prepare') phase(k, 'accept', t.bal, choose(yes.filter(Boolean)) ?? l.mine.batch);
      else decide(k, t.batch);
    }
  }
}
