# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [omitted]
  product: Maelstrom at commit 0dbdf98
  behavior: Nodes exchange JSON on standard input and output, and first receive an `init` message.
  sources: [https://github.com/jepsen-io/maelstrom/blob/0dbdf98b0ea4/doc/protocol.md]
  model: Built-in clients send Maelstrom's requests to JavaScript handlers, or to the standard input of a WASI program.
  difference: Programs run in virtual time, without threads, files or preemption.

- items: [setting conventions, setting update_window, setting rate]
  product: Maelstrom 0.2.5-SNAPSHOT
  behavior: Clients send requests at about `--rate` per second until `--time-limit`. The final reads follow 10 s after the faults end.
  sources: [https://github.com/jepsen-io/maelstrom/blob/main/src/maelstrom/core.clj]
  model: Clients send a fixed number of requests. Every server gets a final read after 10 s of quiet.
  tests: [extensions/playground/lab/tests/lab/conventions.rs::final_reads_follow_ten_quiet_seconds_on_every_server]
  difference: The runs are shorter, and every final read must succeed.

- items: [variant kafka]
  product: The Kafka-style workload of Maelstrom 0.2.5-SNAPSHOT
  behavior: Clients append to logs, poll them and commit offsets. Offsets may be sparse.
  sources: [https://github.com/jepsen-io/maelstrom/blob/main/src/maelstrom/workload/kafka.clj]
  model: The same requests, checked for lost, skipped, repeated and reordered messages.
  tests: [extensions/playground/lab/tests/lab/workloads.rs::log_anomalies_are_named_and_explained]
  difference: This is not Apache Kafka's protocol, and there are no consumer groups.
