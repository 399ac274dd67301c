# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [lesson hinted-handoff, lesson vector-clocks]
  product: Amazon's Dynamo, paper of 2007
  behavior: >-
    Stores an unavailable replica's writes elsewhere with a hint, and keeps concurrent versions. Over 24 hours, 99.94%
    of shopping cart requests saw one version.
  sources: [https://www.allthingsdistributed.com/files/amazon-dynamo-sosp2007.pdf]
  model: Models sloppy quorums, hints and siblings.
  tests: [labs/quorum/tests/lab/main.rs::verdicts_match_history_oracle, crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: There is no hash ring or gossip, and the percentage is not reproduced.

- items: [lesson last-write-wins]
  product: Cassandra's Dynamo-style replication, documentation at commit 0aad2e9
  behavior: The write with the later timestamp wins, so correctness depends on synchronised clocks.
  sources: [https://github.com/apache/cassandra/blob/0aad2e9e864d/doc/modules/cassandra/pages/architecture/dynamo.adoc]
  model: Does the same.
  tests:
    - labs/quorum/tests/lab/real_systems.rs::timestamped_write_needs_only_w_replicas
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
  difference: A write first reads the key, which Cassandra's does not.

- items: [lesson tombstones]
  product: Cassandra, documentation at commit 0742f15
  behavior: A delete writes a tombstone, which compaction removes after `gc_grace_seconds`, ten days by default.
  sources:
    - https://github.com/apache/cassandra/blob/0742f15f1019/doc/modules/cassandra/pages/managing/operating/compaction/tombstones.adoc
  model: A delete writes a tombstone, unless that rule is disabled.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: There is no compaction.

- items: [lesson tombstones]
  product: Mosquitto 2.0.11
  behavior: >-
    On connecting, a bridge subscribes and also sends its own retained messages. After a disconnection, two bridged
    brokers swapped their retained values.
  sources:
    - https://github.com/eclipse-mosquitto/mosquitto/blob/v2.0.11/src/bridge.c
    - findings/mosquitto-bridge-swaps-retained-messages.sh
  model: Cites it as an example of an old value that returns.
  difference: Bridges are not modelled.

- items: [setting tombstone_us]
  product: Cassandra, documentation at commit 0742f15
  behavior: A replica that is away for longer than `gc_grace_seconds` can bring deleted data back.
  sources:
    - https://github.com/apache/cassandra/blob/0742f15f1019/doc/modules/cassandra/pages/managing/operating/compaction/tombstones.adoc
  model: Every replica discards a tombstone this long after the delete.
  tests: [labs/quorum/tests/lab/main.rs::deleted_value_returns_only_after_the_grace_period]
  difference: The default is never, and a tombstone is discarded at once instead of at the next compaction.
