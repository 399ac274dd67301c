// Raft with pre-vote, ReadIndex, bounded batches and snapshots.
let node, peers, majority;
const copy = x => JSON.parse(JSON.stringify(x));
function setup(n) {
  node = n;
  peers = n.nodeIds.filter(p => p !== n.id);
  majority = (n.nodeIds.length >> 1) + 1;
}
function execute(kv, op) {
  if (op.type === 'write') { kv[op.key] = op.value; return { type: 'write_ok' }; }
  if (!(op.key in kv)) return { type: 'error', code: 20 };
  if (op.type === 'read') return { type: 'read_ok', value: kv[op.key] };
  if (kv[op.key] !== op.from) return { type: 'error', code: 22 };
  kv[op.key] = op.to;
  return { type: 'cas_ok' };
}

let d, kv, commit, role = 'follower', votes, polls = null, heard = -1e9;
let next = {}, match = {}, echoed = {}, round = 0, first = 0, reads = [], waiting = {};
const save = () => node.persist(d);
const last = () => d.base + d.log.length;
const termAt = i => i === d.base ? d.baseTerm : d.log[i - d.base - 1]?.term;
const send = (p, b) => node.send(p, { ...b, term: d.term });
const arm = () => node.setTimer('election', 350 + Math.floor(node.random() * 350));
const quorum = f => peers.filter(f).length + 1 >= majority;
function become(r) { role = r; polls = null; reads = []; waiting = {}; node.report({ term: d.term, role }); }
export function init(n) {
  setup(n);
  d = n.stored ?? { term: 0, vote: null, base: 0, baseTerm: 0, snap: {}, log: [] };
  kv = copy(d.snap); commit = d.base;
  if (d.base) n.restored(d.base);
  become('follower'); arm();
}
function ask(type) { for (const p of peers) send(p, { type, last: last(), lastTerm: termAt(last()) }); }
export function onTimer(_, name) {
  if (name === 'beat') {
    if (role === 'leader') { peers.forEach(replicate); node.setTimer('beat', 100); }
    return;
  }
  arm();
  if (role !== 'leader') { polls = new Set(); ask('prevote'); }
}
function replicate(p) {
  const prev = next[p] - 1;
  if (prev < d.base) send(p, { type: 'snapshot', index: d.base, lastTerm: d.baseTerm, data: d.snap, round });
  else send(p, { type: 'append', prev, prevTerm: termAt(prev), entries: d.log.slice(prev - d.base, prev - d.base + 4), commit, round });
}
function lead() {
  become('leader');
  for (const p of peers) { next[p] = last() + 1; match[p] = 0; echoed[p] = 0; }
  d.log.push({ term: d.term, op: null }); save();
  first = last();
  onTimer(node, 'beat');
}
function advance(to) {
  while (commit < to) {
    const e = d.log[commit++ - d.base];
    node.applied(commit, e.op ?? 'noop', e.term);
    const result = e.op && execute(kv, e.op);
    if (waiting[commit]) { node.reply(waiting[commit], result); delete waiting[commit]; }
  }
  if (commit - d.base >= 10) {
    d.baseTerm = termAt(commit);
    d.log = d.log.slice(commit - d.base); d.base = commit; d.snap = copy(kv);
    save();
  }
}
function append(p, b) {
  if (b.prev >= d.base && termAt(b.prev) !== b.prevTerm)
    return send(p, { type: 'ack', ok: false, index: commit, round: b.round });
  let i = b.prev, changed = false;
  for (const e of b.entries) {
    if (++i <= d.base || termAt(i) === e.term) continue;
    d.log.length = i - d.base - 1;
    d.log.push(e); changed = true;
  }
  if (changed) save();
  advance(Math.min(b.commit, i));
  send(p, { type: 'ack', ok: true, index: i, round: b.round });
}
function install(p, b) {
  if (b.index > commit) {
    d.log = termAt(b.index) === b.lastTerm ? d.log.slice(b.index - d.base) : [];
    d.base = commit = b.index; d.baseTerm = b.lastTerm; d.snap = b.data;
    kv = copy(b.data);
    save(); node.restored(commit);
  }
  send(p, { type: 'ack', ok: true, index: b.index, round: b.round });
}
export function onMessage(_, msg) {
  const b = msg.body, p = msg.src;
  if (!peers.includes(p)) {
    if (role !== 'leader') return node.reply(msg, { type: 'error', code: 11 });
    if (b.type === 'leader') return node.reply(msg, { type: 'leader_ok', term: d.term, leader: node.id });
    if (b.type === 'read') reads.push({ msg, round: ++round, index: Math.max(commit, first) });
    else { d.log.push({ term: d.term, op: { ...b, client: p } }); save(); waiting[last()] = msg; }
    return peers.forEach(replicate);
  }
  if (b.term > d.term) { d.term = b.term; d.vote = null; save(); become('follower'); }
  if (b.term < d.term) {
    if (['append', 'snapshot', 'prevote', 'vote'].includes(b.type)) send(p, { type: 'stale' });
    return;
  }
  const fresh = () => b.lastTerm > termAt(last()) || (b.lastTerm === termAt(last()) && b.last >= last());
  switch (b.type) {
    case 'prevote':
      if (role !== 'leader' && performance.now() - heard > 250 && fresh()) send(p, { type: 'prevoted' });
      break;
    case 'prevoted':
      if (!polls || polls.add(p).size + 1 < majority) break;
      d.term++; d.vote = node.id; save();
      votes = new Set(); become('candidate'); arm(); ask('vote');
      break;
    case 'vote':
      if ((d.vote ?? p) === p && fresh()) { d.vote = p; save(); arm(); send(p, { type: 'voted' }); }
      break;
    case 'voted':
      if (role === 'candidate' && votes.add(p).size + 1 >= majority) lead();
      break;
    case 'append': case 'snapshot':
      if (role !== 'follower') become('follower');
      polls = null; heard = performance.now(); arm();
      (b.type === 'append' ? append : install)(p, b);
      break;
    case 'ack': {
      if (role !== 'leader') break;
      const before = next[p];
      echoed[p] = Math.max(echoed[p], b.round);
      if (b.ok) { match[p] = Math.max(match[p], b.index); next[p] = Math.max(next[p], b.index + 1); }
      else next[p] = b.index + 1;
      for (let i = last(); i > commit && termAt(i) === d.term; i--)
        if (quorum(q => match[q] >= i)) advance(i);
      reads = reads.filter(r => {
        if (commit < r.index || !quorum(q => echoed[q] >= r.round)) return true;
        node.reply(r.msg, execute(kv, r.msg.body));
        return false;
      });
      if (next[p] !== before && next[p] <= last()) replicate(p);
    }
  }
}
