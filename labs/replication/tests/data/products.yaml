# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: ['preset MariaDB 10.11.19, semi-sync', setting degrade_us, lesson semi-sync]
  product: MariaDB 10.11.19 and MySQL 9.5
  behavior: >-
    After a timeout, 10 s by default, the primary reverts to asynchronous replication. With MariaDB's replica down, one
    commit took 10 s and the rest under 10 ms, without a warning.
  sources:
    - https://dev.mysql.com/doc/refman/9.5/en/replication-semisync-interface.html
    - https://mariadb.com/kb/en/library/semisynchronous-replication/
    - measured
  model: Does the same.
  tests: [labs/replication/tests/lab/products.rs::only_first_commit_waits_for_timeout]
  difference: MySQL was not measured.

- items:
    - preset PostgreSQL 15.20, synchronous_commit=on
    - preset PostgreSQL 15.20, remote_apply
    - setting confirm
    - lesson synchronous-replication
  product: PostgreSQL 15.20
  behavior: >-
    `on` waits until the standby has flushed a commit, and `remote_apply` until it is visible there. Reads on that
    standby missed 12% of new rows with `on`, and none with `remote_apply`.
  sources: [https://www.postgresql.org/docs/15/runtime-config-wal.html, measured]
  model: Confirms a write when it is received, flushed or applied.
  tests: [labs/replication/tests/lab/products.rs::reads_are_fresh_only_on_awaited_standby]
  difference: The share of stale reads depends on the standby's load, which the presets imitate.

- items: ['preset PostgreSQL 15.20, remote_apply, ANY 1 (a, b)', setting named]
  product: PostgreSQL 15.20
  behavior: >-
    `synchronous_standby_names` lists the standbys that can confirm. With `ANY 1` and `remote_apply`, 12 to 22% of reads
    were stale.
  sources: [https://www.postgresql.org/docs/15/runtime-config-replication.html, measured]
  model: Waits for any of the candidates.
  tests: [labs/replication/tests/lab/products.rs::reads_are_fresh_only_on_awaited_standby]
  difference: There is no `FIRST`, which picks standbys by priority.

- items: ['preset PostgreSQL 15.20, ANY 1 (a, b)', lesson commit-and-failover-quorums]
  product: PostgreSQL 15.20
  behavior: Promoting the slower of two standbys lost acknowledged rows in 10 of 10 runs.
  sources: [https://www.postgresql.org/docs/15/runtime-config-replication.html, measured]
  model: Loses writes if the commit and failover quorums do not overlap.
  tests: [labs/replication/tests/lab/products.rs::promotion_without_overlap_loses_rows]
  difference: The manager that promotes a standby is the lab's own.

- items: [variant quorum-ack]
  product: PostgreSQL 15.20 and 18.6
  behavior: >-
    Cancelling the wait for a standby reported success with a warning, which the driver that we tested ignored. In
    18.6, a retry with `ON CONFLICT DO NOTHING` succeeded at once, with the row on one machine.
  sources: [https://github.com/postgres/postgres/blob/0038c1e2181b/src/backend/replication/syncrep.c, measured]
  model: Does the same. A rule makes the retry wait, as `DO UPDATE` did.
  tests:
    - labs/replication/tests/lab/real_systems.rs::retry_that_finds_its_row_is_not_replicated
    - crates/protocol/tests/protocol/replication.rs::cancelled_write_stays_on_primary

- items: ['preset Redis 7.0.15, Sentinel', setting demote_us]
  product: Redis 7.0.15 with Sentinel
  behavior: >-
    After a planned failover, the old master acknowledged writes for 10.6 to 11.3 s, and all 1,700 to 2,000 were lost.
  sources: [https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/, measured]
  model: Demotes the old primary after a fixed delay.
  tests: [labs/replication/tests/lab/products.rs::old_primary_keeps_writing_without_min_replicas]
  difference: One manager replaces Sentinel's elections and periodic checks.

- items: ['preset Redis 7.0.15, Sentinel, min-replicas-to-write 1']
  product: Redis 7.0.15 with Sentinel
  behavior: >-
    With this option, the same failover lost no writes. It refuses writes when too few replicas are connected, but
    replication stays asynchronous.
  sources: [https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/, measured]
  model: The primary acknowledges only writes that a standby has confirmed.
  tests: [labs/replication/tests/lab/products.rs::old_primary_keeps_writing_without_min_replicas]
  difference: 'The model is stronger: Redis can still lose acknowledged writes in a partition.'

- items: [lesson epoch-fencing]
  product: MongoDB 8.3.7
  behavior: >-
    When the primary with the highest priority was paused for 20 s, another was elected after 11 to 12 s. On resuming,
    the old one acknowledged a waiting `w:1` write, which was then rolled back. It took over again 10 to 13 s later, so
    one pause caused two elections (4 runs).
  sources: [measured]
  model: The old primary waits for a standby, so it acknowledges nothing. `w:1` corresponds to the variant `async`.
  difference: There are no priorities, so a replaced primary stays a standby. A manager replaces the election.

- items: [omitted]
  product: Redis 8.8.0 and Valkey 9.1.0 in cluster mode
  behavior: >-
    With a node timeout of 2 s, writes resumed after 3.3 to 4.5 s in Redis and 2.5 to 3.8 s in Valkey (5 runs each). The
    primaries are the voters: with two of three dead, no replica was promoted until one of them returned.
  sources: [https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/, measured]
  model: One manager promotes a standby of a single primary.
  difference: Shards, and voting among their primaries, are omitted.
