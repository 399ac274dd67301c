// Each log is one value in the lin-kv service, and a message's offset
// is its index. The servers keep nothing, so a crash loses nothing.
const waiting = new Map();
let nextId;

export function init(node) {
  // A reply from before a crash must not match a new request.
  nextId = Math.floor(node.now() * 1000);
}

function call(node, body) {
  node.send('lin-kv', { ...body, msg_id: ++nextId });
  return new Promise((resolve) => waiting.set(nextId, resolve));
}

async function read(node, key, initial) {
  return (await call(node, { type: 'read', key })).value ?? initial;
}

// Changes a value, and starts again if another request came between.
async function update(node, key, initial, change) {
  for (;;) {
    const from = await read(node, key, initial);
    const to = change(from);
    if (to === from) return to;
    const reply = await call(node, { type: 'cas', key, from, to, create_if_not_exists: true });
    if (reply.type === 'cas_ok') return to;
  }
}

export async function onMessage(node, msg) {
  const { type, key, keys, offsets, in_reply_to } = msg.body;
  if (msg.src === 'lin-kv') {
    waiting.get(in_reply_to)?.(msg.body);
    waiting.delete(in_reply_to);
  } else if (type === 'send') {
    const log = await update(node, `log-${key}`, [], (log) => [...log, msg.body.msg]);
    node.reply(msg, { type: 'send_ok', offset: log.length - 1 });
  } else if (type === 'poll') {
    const msgs = {};
    for (const key in offsets) {
      const log = await read(node, `log-${key}`, []);
      msgs[key] = [...log.entries()].slice(offsets[key]);
    }
    node.reply(msg, { type: 'poll_ok', msgs });
  } else if (type === 'commit_offsets') {
    for (const key in offsets) {
      await update(node, `commit-${key}`, -1, (old) => Math.max(old, offsets[key]));
    }
    node.reply(msg, { type: 'commit_offsets_ok' });
  } else if (type === 'list_committed_offsets') {
    const offsets = {};
    for (const key of keys) offsets[key] = await read(node, `commit-${key}`);
    node.reply(msg, { type: 'list_committed_offsets_ok', offsets });
  }
}
