let n, s;
const peers = () => n.nodeIds.filter(p => p !== n.id);
const quorum = () => (n.nodeIds.length >> 1) + 1;
const copy = x => JSON.parse(JSON.stringify(x));
const all = b => peers().forEach(p => n.send(p, b));
const refuse = m => n.reply(m, {type: 'error', code: 11});
const isOp = b => ['read', 'write', 'cas'].includes(b.type);
function execute(kv, o) {
  if (o.type === 'write') { kv[o.key] = o.value; return {type: 'write_ok'}; }
  if (!(o.key in kv)) return {type: 'error', code: 20};
  if (o.type === 'read') return {type: 'read_ok', value: kv[o.key]};
  if (kv[o.key] !== o.from) return {type: 'error', code: 22};
  kv[o.key] = o.to;
  return {type: 'cas_ok'};
}

// Viewstamped Replication with a disk and checkpoints. `normal` is the last view whose log we adopted.
const primary = () => n.nodeIds[s.view % n.nodeIds.length];
const active = () => s.normal === s.view;
const leading = () => active() && primary() === n.id;
const top = (x = s) => x.cp.op + x.log.length;
const image = () => ({view: s.view, normal: s.normal, cp: s.cp, log: s.log});
const save = () => n.persist(image());
const wait = () => n.setTimer('suspect', 500 + Math.floor(n.random() * 300));
export function init(node) {
  n = node;
  s = n.state = {view: 0, normal: 0, cp: {op: 0, kv: {}}, log: [], ...n.stored, acks: {}, offers: {}, waiting: {}};
  s.kv = copy(s.cp.kv); s.done = s.cp.op;
  wait(); n.setTimer('tick', 100);
}
function enter(v) { s.view = v; s.acks = {}; s.offers = {}; s.waiting = {}; save(); wait(); }
function adopt(x) {
  s.cp = x.cp; s.log = x.log; s.normal = s.view;
  s.kv = copy(x.cp.kv); s.done = x.cp.op;
  save();
}
function commit(to) {
  while (s.done < Math.min(to, top())) {
    const r = execute(s.kv, s.log[s.done++ - s.cp.op]), w = s.waiting[s.done];
    if (w) { result(w, r); delete s.waiting[s.done]; }
  }
  if (s.done - s.cp.op >= 10) { s.log = s.log.slice(s.done - s.cp.op); s.cp = {op: s.done, kv: copy(s.kv)}; save(); }
}
function prepare() {
  for (const p of peers()) {
    const after = Math.max(s.acks[p] ?? 0, s.cp.op);
    n.send(p, {type: 'prepare', view: s.view, after, ops: s.log.slice(after - s.cp.op), commit: s.done});
  }
}
function request(m, via) { s.log.push(m.body); s.waiting[top()] = {m, via}; save(); prepare(); }
function offer() { if (primary() !== n.id) n.send(primary(), {type: 'do_view_change', ...image()}); }
export function onTimer(_, t) {
  if (t === 'suspect') { if (leading()) return wait(); enter(s.view + 1); }
  n.setTimer('tick', 100);
  if (leading()) prepare();
  else if (!active()) { all({type: 'start_view_change', view: s.view}); offer(); }
}
export function onMessage(_, m) {
  const b = m.body, p = m.src;
  if (isOp(b)) {
    if (!active()) return refuse(m);
    return leading() ? request(m, n.id) : n.send(primary(), {type: 'forward', m});
  }
  if (b.type === 'forward') return leading() ? request(b.m, p) : result({m: b.m, via: p}, {type: 'error', code: 11});
  if (b.type === 'result') return n.reply(b.m, b.r);
  if (b.view < s.view) return;
  if (b.view > s.view) { enter(b.view); offer(); }
  const ok = () => n.send(p, {type: 'prepare_ok', view: s.view, op: top()});
  if (b.type === 'do_view_change' && !active()) {
    s.offers[p] = b;
    const got = [image(), ...Object.values(s.offers)];
    if (got.length < quorum()) return;
    got.sort((x, y) => y.normal - x.normal || top(y) - top(x));
    adopt(copy(got[0])); all({type: 'start_view', ...image()});
  } else if (b.type === 'start_view') {
    if (!active() || top(b) > top()) adopt(b);
    wait(); ok();
  } else if (b.type === 'prepare') {
    wait();
    if (!active() || b.after > top()) return n.send(p, {type: 'get_state', view: s.view});
    const fresh = b.ops.slice(top() - b.after);
    if (fresh.length) { s.log.push(...fresh); save(); }
    commit(b.commit); ok();
  } else if (b.type === 'get_state' && leading()) {
    n.send(p, {type: 'start_view', ...image()});
  } else if (b.type === 'prepare_ok' && leading()) {
    s.acks[p] = Math.max(s.acks[p] ?? 0, b.op);
    commit([top(), ...Object.values(s.acks)].sort((x, y) => y - x)[quorum() - 1] ?? 0);
  }
}
function result(w, r) { if (w.via === n.id) n.reply(w.m, r); else n.send(w.via, {type: 'result', m: w.m, r}); }
