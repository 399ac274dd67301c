# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [preset RabbitMQ 3.10.8, variant work-queue]
  product: RabbitMQ 3.10.8
  behavior: >-
    Requeues the unacknowledged messages of a consumer that fails. With a prefetch count of 10, ten returned after three
    acknowledgements.
  sources: [https://www.rabbitmq.com/docs/confirms, measured]
  model: Does the same.
  tests: [labs/queue/tests/lab/products.rs::redeliveries_match_measurements]
  difference: There is one broker, and there are no negative acknowledgements.

- items: ['preset RabbitMQ 3.10.8, quorum, delivery-limit=3', setting delivery_limit, lesson poison-message]
  product: RabbitMQ 3.10.8
  behavior: >-
    A quorum queue counts deliveries, so nine prefetched messages were dropped with one poison message. There is no
    limit by default before 4.0, and since then it is 20.
  sources:
    - https://www.rabbitmq.com/docs/quorum-queues
    - https://github.com/rabbitmq/rabbitmq-server/blob/v4.0.0/deps/rabbit/src/rabbit_quorum_queue.erl
    - measured
  model: Counts deliveries too.
  tests: [labs/queue/tests/lab/products.rs::redeliveries_match_measurements]
  difference: The queue is not replicated.

- items:
    - preset RabbitMQ 3.10.8, persistent
    - preset RabbitMQ 3.10.8, persistent, confirm.select
    - variant persistent-only
    - setting idle_us
  product: RabbitMQ 3.10.8
  behavior: >-
    A classic queue syncs messages that need no confirmation once it has been idle for 200 ms. Killed under steady load,
    it lost all 12,000 unconfirmed persistent messages, and no confirmed ones.
  sources:
    - https://www.rabbitmq.com/docs/confirms
    - https://github.com/rabbitmq/rabbitmq-server/blob/v3.10.8/deps/rabbit/src/rabbit_amqqueue_process.erl
    - measured
  model: Writes unconfirmed messages only after the idle time.
  tests: [labs/queue/tests/lab/products.rs::restart_durability_matches_measurements]
  difference: RabbitMQ also writes after 32,768 changes.

- items: ['preset NATS 2.9.10, WorkQueuePolicy', setting duplicates_us]
  product: NATS 2.9.10
  behavior: >-
    Remembers message IDs for 2 minutes by default. After a restart, it had forgotten those of consumed messages.
  sources: [https://docs.nats.io/using-nats/developer/develop_jetstream/model_deep_dive, measured]
  model: Rebuilds its IDs from the messages that are still stored.
  tests: [labs/queue/tests/lab/products.rs::restart_durability_matches_measurements]
  difference: Only deduplication is modelled; the rest is the RabbitMQ model.

- items:
    - preset librdkafka 2.16.0, max.in.flight=1
    - preset librdkafka 2.16.0, enable.idempotence
    - setting ahead
    - setting idempotence
  product: librdkafka 2.16.0
  behavior: >-
    One transient error reordered a partition even with one request in flight, unless idempotence was enabled. It is off
    by default.
  sources: [https://github.com/confluentinc/librdkafka/blob/01bdc1654e97/CONFIGURATION.md, measured]
  model: Sends a prepared request before it retries the rejected one.
  tests: [labs/queue/tests/lab/products.rs::rejected_record_reorders_without_idempotence]
  difference: The measurement used librdkafka's mock broker.

- items: [setting idempotence, setting in_flight]
  product: Kafka's Java client at commit 0106e70
  behavior: >-
    Idempotence is on by default, and needs `max.in.flight.requests.per.connection` of at most 5. Without it, a retry
    can reorder batches if more than one is in flight.
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
  model: Allows 1 to 5 records in flight.
  tests: [labs/queue/tests/lab/products.rs::rejected_record_reorders_without_idempotence]
  difference: A request holds one record. The setting's title shortens the key.

- items: [setting acks]
  product: Kafka's Java client at commit 0106e70
  behavior: '`acks` is 0, 1 or `all`, the default.'
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
  model: Offers the same three levels.
  tests: [labs/queue/tests/lab/main.rs::verdicts_match_log_oracle]

- items: [setting transactions, lesson exactly-once]
  product: Kafka's Java client at commit 0106e70
  behavior: A `transactional.id` enables transactions across producer sessions, and implies idempotence.
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
  model: Commits the records of one command atomically.
  tests:
    - labs/queue/tests/lab/main.rs::transactions_are_atomic_across_topics
    - labs/queue/tests/lab/main.rs::commit_mode_determines_delivery_semantics
  difference: The lesson's consumer stores its offset with its result, rather than in a Kafka transaction.

- items: [setting isolation, variant read-uncommitted, lesson cross-topic-transaction]
  product: Kafka's Java client at commit 0025ade, and librdkafka at commit 01bdc16
  behavior: '`isolation.level` defaults to `read_uncommitted` in Java, but to `read_committed` in librdkafka.'
  sources:
    - https://github.com/apache/kafka/blob/0025adef0001/clients/src/main/java/org/apache/kafka/clients/consumer/ConsumerConfig.java
    - https://github.com/confluentinc/librdkafka/blob/01bdc1654e97/CONFIGURATION.md
  model: Offers both levels.
  tests: [labs/queue/tests/lab/main.rs::transactions_are_atomic_across_topics]
  difference: '"Kafka''s default" in the lab means that of the Java client.'

- items: [setting offset_reset, variant joins-late, lesson log-replay]
  product: Kafka's Java client at commit 0025ade
  behavior: '`auto.offset.reset` defaults to `latest`.'
  sources:
    - https://github.com/apache/kafka/blob/0025adef0001/clients/src/main/java/org/apache/kafka/clients/consumer/ConsumerConfig.java
  model: A new group starts at either end of the log.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: There is no retention, so an offset is never out of range.

- items: [variant eligible-leader-replicas, variant acks-all]
  product: Kafka 4.1
  behavior: >-
    New clusters enable eligible leader replicas. The controller elects from the in-sync replicas, then the eligible
    ones, then the last known leader. Without them, even `acks=all` can lose a record if the last in-sync
    replica loses its page cache (KIP-966).
  sources: [https://kafka.apache.org/41/operations/eligible-leader-replicas]
  model: Elects in the same order. `acks-all` has no eligible replicas.
  tests:
    - labs/queue/tests/lab/main.rs::verdicts_match_log_oracle
    - labs/queue/tests/lab/real_systems.rs::last_in_sync_replica_loses_records_unless_others_are_eligible
  difference: There is one controller rather than a quorum.

- items: [setting min_isr, variant min-isr-1, lesson min-in-sync-replicas]
  product: Kafka at commit 0aaa990
  behavior: '`min.insync.replicas` defaults to 1.'
  sources:
    - https://github.com/apache/kafka/blob/0aaa99055724/server-common/src/main/java/org/apache/kafka/server/config/ServerLogConfigs.java
  model: Rejects `acks=all` writes below the minimum.
  tests:
    - labs/queue/tests/lab/main.rs::flawed_settings_violate_correct_variant_assumptions
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes

- items: [setting unclean]
  product: Kafka at commits 017deec and 0555757
  behavior: >-
    `unclean.leader.election.enable` is off by default. It lets a replica that is not in sync become leader as a last
    resort, which can lose data.
  sources:
    - https://github.com/apache/kafka/blob/017deec60609/storage/src/main/java/org/apache/kafka/storage/internals/log/LogConfig.java
    - https://github.com/apache/kafka/blob/05557571f543/server/src/main/java/org/apache/kafka/server/config/ReplicationConfigs.java
  model: Elects any live replica if no safe candidate is available.
  tests: [labs/queue/tests/lab/main.rs::flawed_settings_violate_correct_variant_assumptions]

- items: [setting flush]
  product: Kafka at commit 2bbb452
  behavior: By default it never calls fsync for a record, and relies on replication and the operating system.
  sources: [https://github.com/apache/kafka/blob/2bbb452d6d8f/docs/operations/hardware-and-os.md]
  model: Flushes either in the background or before each acknowledgement.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: Kafka can also flush after a number of records or a time.

- items: [setting flush_us]
  product: Linux at commit 8e9d5ea
  behavior: Dirty pages become due for write-back after 30 s by default.
  sources: [https://github.com/torvalds/linux/blob/8e9d5ead865a/mm/page-writeback.c]
  model: Writes a record to disk after this delay.
  difference: Every crash loses the page cache, as a power failure does.

- items: [setting heartbeat_us, setting session_us]
  product: Kafka 4.0
  behavior: >-
    Brokers send a heartbeat every 2 s and expire after 9 s. Classic consumers use 3 s and 45 s. With KIP-848 the broker
    sets both instead, and the interval defaults to 5 s.
  sources:
    - https://github.com/apache/kafka/blob/094f040b4545/server/src/main/java/org/apache/kafka/server/config/KRaftConfigs.java
    - https://github.com/apache/kafka/blob/0af53e5dbf3d/docs/operations/consumer-rebalance-protocol.md
    - https://github.com/confluentinc/librdkafka/blob/01bdc1654e97/CONFIGURATION.md
  model: Groups use the heartbeats of KIP-848.
  difference: >-
    Brokers and consumers share one interval and one timeout. The titles give the keys of the classic protocol, which is
    not modelled.

- items: [setting lag_us]
  product: Kafka at commit 0555757
  behavior: '`replica.lag.time.max.ms` defaults to 30 s.'
  sources:
    - https://github.com/apache/kafka/blob/05557571f543/server/src/main/java/org/apache/kafka/server/config/ReplicationConfigs.java
  model: A follower that lags for this long leaves the in-sync replicas.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]

- items: [setting fetch_us]
  product: Kafka, with librdkafka at commit 01bdc16
  behavior: >-
    The broker waits up to 500 ms by default for `fetch.min.bytes` of records. librdkafka calls this
    `fetch.wait.max.ms`.
  sources: [https://github.com/confluentinc/librdkafka/blob/01bdc1654e97/CONFIGURATION.md]
  model: A fetch waits this long for a record.
  difference: There is no minimum size.

- items: [setting request_us]
  product: Kafka's Java client at commit 0106e70
  behavior: '`request.timeout.ms` defaults to 30 s.'
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
  model: A client retries a request after this long.
  difference: One timeout serves producers and consumers.

- items: [setting delivery_us]
  product: Kafka's Java client at commit 0106e70
  behavior: '`delivery.timeout.ms` defaults to 2 minutes, and ends the retries of any send.'
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
  model: Aborts a transaction whose records are unacknowledged for this long.
  difference: Outside a transaction, a send is retried for ever.

- items: [setting transaction_us]
  product: Kafka, with librdkafka at commit 01bdc16
  behavior: The coordinator aborts a transaction after `transaction.timeout.ms`, 1 minute by default.
  sources:
    - https://github.com/apache/kafka/blob/0106e705f28a/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java
    - https://github.com/confluentinc/librdkafka/blob/01bdc1654e97/CONFIGURATION.md
  model: Does the same.
  difference: There is no `transaction.max.timeout.ms`.

- items: [setting poll_interval_us]
  product: Kafka's Java client at commit 0025ade
  behavior: '`max.poll.interval.ms` defaults to 5 minutes.'
  sources:
    - https://github.com/apache/kafka/blob/0025adef0001/clients/src/main/java/org/apache/kafka/clients/consumer/ConsumerConfig.java
  model: A consumer that polls later loses its partitions. The setting accepts Kafka's default.
  tests: [labs/queue/tests/lab/real_systems.rs::product_defaults_are_accepted, labs/queue/tests/lab/main.rs::only_current_owner_can_commit]

- items: [variant transactional]
  product: Kafka 4.0
  behavior: Bumps the producer's epoch on every transaction (KIP-890), if the client is also 4.0 or later.
  sources: [https://github.com/apache/kafka-site/blob/095c666f408d/content/en/41/operations/transaction-protocol.md]
  model: Has this rule. Without it, a delayed record opens a transaction that never ends.
  tests: [labs/queue/tests/lab/real_systems.rs::delayed_record_hangs_a_transaction_unless_the_epoch_changes]
