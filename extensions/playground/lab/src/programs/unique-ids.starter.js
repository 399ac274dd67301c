// Called when the server starts, and again after each crash.
export function init(node) {
  node.state.count = 0;
}

export function onMessage(node, msg) {
  if (msg.body.type === 'generate') {
    node.state.count += 1;
    const id = `${node.id}-${node.state.count}`;
    node.reply(msg, { type: 'generate_ok', id });
  }
}
