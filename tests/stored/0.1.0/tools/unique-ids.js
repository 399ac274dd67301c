// Second try
let count = 0;
export function onMessage(node, msg) {
  node.reply(msg, { type: 'generate_ok', id: `${node.id}-${++count}` });
}
