// A crash resets the counter, so each id also includes the
// number of starts. That takes only one disk write per start.
export function init(node) {
  const earlierStarts = node.stored ?? 0;
  node.state = { epoch: earlierStarts + 1, count: 0 };
  node.persist(node.state.epoch);
}

export function onMessage(node, msg) {
  if (msg.body.type === 'generate') {
    node.state.count += 1;
    const id = `${node.id}-${node.state.epoch}-${node.state.count}`;
    node.reply(msg, { type: 'generate_ok', id });
  }
}
