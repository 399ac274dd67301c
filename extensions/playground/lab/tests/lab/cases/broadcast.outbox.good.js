// Each server streams its durable outbox to every peer, with cumulative acknowledgements.
let N, d;
const acked = {}, sent = {};
const peers = () => N.nodeIds.filter(p => p !== N.id);
export function init(node) {
  N = node; d = N.stored ?? { outbox: [], values: [], have: {} };
  for (const p of peers()) acked[p] = sent[p] = 0;
  N.setTimer('retry', 400);
}
function push(p, from) {
  if (from < d.outbox.length) N.send(p, { type: 'push', from, values: d.outbox.slice(from) });
  sent[p] = d.outbox.length;
}
export function onTimer() {
  for (const p of peers()) push(p, acked[p]);
  N.setTimer('retry', 400);
}
export function onMessage(node, msg) {
  const b = msg.body, p = msg.src;
  if (b.type === 'broadcast') {
    d.outbox.push(b.message); N.persist(d);
    N.reply(msg, { type: 'broadcast_ok' });
    for (const q of peers()) push(q, sent[q]);
  } else if (b.type === 'read') N.reply(msg, { type: 'read_ok', messages: [...new Set([...d.outbox, ...d.values])] });
  else if (b.type === 'push') {
    const have = d.have[p] ?? 0, fresh = b.values.filter(v => !d.values.includes(v));
    d.values.push(...fresh);
    if (b.from <= have) d.have[p] = Math.max(have, b.from + b.values.length);
    if (fresh.length) N.persist(d);
    N.send(p, { type: 'ack', have: d.have[p] ?? 0 });
  } else if (b.type === 'ack') acked[p] = b.have;
}
