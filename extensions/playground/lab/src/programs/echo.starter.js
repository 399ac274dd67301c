// Called for every message. msg is { src, dest, body }.
export function onMessage(node, msg) {
  if (msg.body.type === 'echo') {
    node.log('received', msg.body.echo);
    node.send(msg.src, { type: 'echo_ok', echo: msg.body.echo });
  }
}
