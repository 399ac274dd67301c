#!/usr/bin/env node
// Sends each message to every peer until that acknowledges it.
const { setTimeout: sleep } = require('node:timers/promises');

const [messages, unacknowledged] = [new Set(), new Set()];
let [id, peers, lastId] = ['', [], 0];
const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));

async function forward(peer, message) {
  const msg_id = ++lastId;
  unacknowledged.add(msg_id);
  do {
    send(peer, { type: 'gossip', message, msg_id });
    await sleep(1000 + Math.random() * 1000);
  } while (unacknowledged.has(msg_id));
}

require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (unacknowledged.delete(body.in_reply_to) || body.in_reply_to) return;
  if (body.type === 'init') {
    [id, peers] = [body.node_id, body.node_ids.filter((other) => other !== body.node_id)];
    console.error('started', new Date(), crypto.randomUUID(), process.pid);
  }
  if ('message' in body) messages.add(body.message);
  if (body.type === 'broadcast') peers.forEach((peer) => forward(peer, body.message));
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, messages: body.type === 'read' ? [...messages] : undefined });
});
