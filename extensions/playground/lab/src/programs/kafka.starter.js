// Each log is one value in the lin-kv service, and a message's offset
// is its index. The servers keep nothing, so a crash loses nothing.

// For each request to the service, by msg_id: the function that takes
// its reply.
const waiting = new Map();
let lastId;

export function init(node) {
  // A reply from before a crash must not match a new request.
  lastId = Math.floor(node.now() * 1000);
}

export async function onMessage(node, msg) {
  const { type } = msg.body;
  if (msg.src === 'lin-kv') {
    onServiceReply(msg.body);
  } else if (type === 'send') {
    await onSend(node, msg);
  } else if (type === 'poll') {
    await onPoll(node, msg);
  } else if (type === 'commit_offsets') {
    await onCommitOffsets(node, msg);
  } else if (type === 'list_committed_offsets') {
    await onListCommittedOffsets(node, msg);
  }
}

async function onSend(node, msg) {
  const append = (oldLog) => [...oldLog, msg.body.msg];
  const log = await update(node, `log-${msg.body.key}`, [], append);
  node.reply(msg, { type: 'send_ok', offset: log.length - 1 });
}

async function onPoll(node, msg) {
  const msgs = {};
  for (const [key, firstOffset] of Object.entries(msg.body.offsets)) {
    const log = await read(node, `log-${key}`, []);
    const pairs = log.map((message, offset) => [offset, message]);
    msgs[key] = pairs.slice(firstOffset);
  }
  node.reply(msg, { type: 'poll_ok', msgs });
}

async function onCommitOffsets(node, msg) {
  for (const [key, offset] of Object.entries(msg.body.offsets)) {
    // A committed offset never decreases.
    const raise = (oldOffset) => Math.max(oldOffset, offset);
    await update(node, `commit-${key}`, -1, raise);
  }
  node.reply(msg, { type: 'commit_offsets_ok' });
}

async function onListCommittedOffsets(node, msg) {
  const offsets = {};
  for (const key of msg.body.keys) {
    // A key without a commit is undefined, so the reply leaves it out.
    offsets[key] = await read(node, `commit-${key}`, undefined);
  }
  node.reply(msg, { type: 'list_committed_offsets_ok', offsets });
}

// Returns the value of a key, or `initial` if it has none yet.
async function read(node, key, initial) {
  const reply = await call(node, { type: 'read', key });
  return reply.value ?? initial;
}

// Replaces the value of a key by change(value), and returns the result.
async function update(node, key, initial, change) {
  const oldValue = await read(node, key, initial);
  const value = change(oldValue);
  await call(node, { type: 'write', key, value });
  return value;
}

// Sends a request to the service. Await the result to get the reply.
function call(node, body) {
  lastId += 1;
  const id = lastId;
  node.send('lin-kv', { ...body, msg_id: id });
  return new Promise((resolve) => {
    waiting.set(id, resolve);
  });
}

// Passes a reply to the call that waits for it, if there is one.
function onServiceReply(reply) {
  const resolve = waiting.get(reply.in_reply_to);
  if (resolve) {
    waiting.delete(reply.in_reply_to);
    resolve(reply);
  }
}
