# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [omitted]
  product: Maelstrom at commit 0dbdf98
  behavior: Nodes exchange JSON on standard input and output, and first receive an `init` message.
  sources: [https://github.com/jepsen-io/maelstrom/blob/0dbdf98b0ea4/doc/protocol.md]
  model: Built-in clients send Maelstrom's requests to JavaScript handlers, or to the standard input of a WASI program.
  difference: Programs run in virtual time, without threads, files or preemption.
