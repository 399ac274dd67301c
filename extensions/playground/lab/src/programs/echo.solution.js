export function onMessage(node, msg) {
  if (msg.body.type === 'echo') {
    // Unlike send, reply sets in_reply_to to the request's msg_id.
    node.reply(msg, { type: 'echo_ok', echo: msg.body.echo });
  }
}
