# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: ['preset ZooKeeper 3.8.0, 1 s']
  product: ZooKeeper 3.8.0
  behavior: >-
    Raises a session timeout to at least two ticks of 2 s, and expires sessions on a tick. A lock outlived its holder by
    4.0 to 6.0 s.
  sources: [https://zookeeper.apache.org/doc/r3.8.0/zookeeperAdmin.html, measured]
  model: Has the same minimum and tick.
  tests: [labs/lock/tests/lab/products.rs::handover_takes_min_session_timeout_plus_rest_of_tick]
  difference: The maximum of 20 ticks is omitted.

- items: ['preset ZooKeeper 3.8.0, 10 s']
  product: ZooKeeper 3.8.0
  behavior: >-
    A new leader restarts every session timer. With the leader killed after 8 s, a 10 s session lasted 18.5 to 20.3 s.
  sources:
    - https://github.com/apache/zookeeper/blob/065939ac9434/zookeeper-server/src/main/java/org/apache/zookeeper/server/SessionTrackerImpl.java
    - measured
  model: Does the same.
  tests: [labs/lock/tests/lab/products.rs::new_leader_restarts_session_timeout]

- items: ['preset etcd 3.4.23, 1 s']
  product: etcd 3.4.23
  behavior: >-
    A lease lasts at least 1.5 election timeouts, rounded up to seconds, so a request for 1 s got 2 s. A new leader
    restores its full time and adds one election timeout.
  sources:
    - https://github.com/etcd-io/etcd/blob/v3.4.23/lease/lessor.go
    - https://github.com/etcd-io/etcd/blob/v3.4.23/etcdserver/server.go
    - measured
  model: Runs the ZooKeeper model with etcd's minimum and tick.
  tests: [labs/lock/tests/lab/products.rs::handover_takes_min_session_timeout_plus_rest_of_tick]
  difference: >-
    Only the minimum and the tick are etcd's, and a new leader adds no time. A woken old leader of etcd also revoked
    leases that were being renewed, which is omitted.

- items: ['preset Redis 7.0.15, 10 s']
  product: Redis 7.0.15
  behavior: >-
    Replicates a key's absolute expiry time. Promoting a replica whose clock was 20 s ahead gave a 10 s lock to two
    clients.
  sources: [https://github.com/redis/docs/blob/104faa4a1d40/content/commands/expire.md, measured]
  model: Each server expires keys by its own wall clock.
  tests: [labs/lock/tests/lab/products.rs::skewed_replica_grants_lock_twice]

- items: [setting replicas, lesson redis-failover]
  product: Redis 7.0.15
  behavior: Replication is asynchronous, so a promoted replica may lack the key and grant the lock again.
  sources:
    - https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md
    - measured
  model: Does the same.
  tests:
    - labs/lock/tests/lab/main.rs::tokens_repeat_after_a_failover_that_lost_them
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
  difference: The user promotes the replica. Sentinel's elections and WAIT are omitted.

- items: [lesson redis-failover]
  product: ZooKeeper 3.8.0
  behavior: Needs a majority of its servers to accept a change.
  sources: [https://zookeeper.apache.org/doc/r3.8.0/zookeeperAdmin.html]
  model: Cites it as a contrast. The ZooKeeper variants store each grant on a majority.
  tests: [labs/lock/tests/lab/main.rs::tracked_grants_match_disk_oracle]

- items: [variant setnx, lesson setnx-without-expiry]
  product: Redis, documentation at commit 095cf30
  behavior: The lock pattern gives the key an expiry time, so that it is released even if its holder crashes.
  sources: [https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md]
  model: Omits the expiry, so a crashed holder keeps the lock.
  tests: [labs/lock/tests/lab/main.rs::lock_without_expiry_is_stuck_after_holder_crash]

- items: [variant setex-first, lesson setex-before-setnx]
  product: Redis, documentation at commit 095cf30
  behavior: >-
    The lock pattern sets the key and its expiry in one command, `SET NX PX`, which succeeds only if the key does not
    exist.
  sources: [https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md]
  model: Reproduces a tutorial whose SETEX creates the key before its SETNX.
  tests: [labs/lock/tests/lab/main.rs::setex_first_starves_a_single_client]

- items: [variant ttl-plain-del, variant ttl]
  product: Redis, documentation at commit 095cf30
  behavior: >-
    Acquire with `SET NX PX` and a unique value, and delete only if the value is unchanged. A plain DEL can remove
    another client's lock.
  sources: [https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md]
  model: Has one variant for each kind of release.
  tests: [labs/lock/tests/lab/main.rs::tracked_grants_match_disk_oracle]

- items: [variant redlock, setting masters, lesson redlock-clock-jump]
  product: Redis, documentation at commit 095cf30
  behavior: >-
    Redlock sets the key on a majority of independent masters, five in the example, and subtracts the elapsed time from
    the lease. It assumes that clocks advance at about the same rate.
  sources: [https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md]
  model: Follows these steps, and lets a clock jump.
  tests:
    - labs/lock/tests/lab/main.rs::redlock_double_grants_after_clock_jump_or_lost_write
    - labs/lock/tests/lab/main.rs::expired_redlock_votes_are_ignored
  difference: A client never extends its lock.

- items: [setting fsync]
  product: Redis, documentation at commit 095cf30
  behavior: >-
    With an fsync every second, a key may be missing after a power failure. `fsync=always` or a delayed restart keeps
    the lock safe.
  sources: [https://github.com/redis/docs/blob/095cf30fa341/content/develop/clients/patterns/distributed-locks.md]
  model: A crash loses the keys that have not been flushed.
  tests:
    - labs/lock/tests/lab/main.rs::redlock_double_grants_after_clock_jump_or_lost_write
    - labs/lock/tests/lab/main.rs::delayed_restart_keeps_redlock_exclusive
  difference: A crash here is a power failure. Killing only the process would not lose writes that the kernel holds.

- items: [variant znode, lesson zookeeper-lock, lesson herd-effect]
  product: ZooKeeper at commit 3677123
  behavior: >-
    In the lock recipe, each client creates an ephemeral sequential znode. The lowest holds the lock, and the others
    watch only their predecessors, which avoids the herd effect.
  sources: [https://github.com/apache/zookeeper/blob/3677123f7557/zookeeper-docs/src/main/resources/markdown/recipes.md]
  model: Follows the recipe, and uses the sequence number as a fencing token.
  tests:
    - labs/lock/tests/lab/main.rs::short_partition_preserves_queue_order
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
  difference: The recipe has no fencing. Sequence numbers never overflow here.

- items: [variant znode-persistent, lesson persistent-znode]
  product: ZooKeeper at commit 3677123
  behavior: >-
    The recipe needs the ephemeral and sequence flags, and notes that a lock can be broken by deleting its znode.
  sources: [https://github.com/apache/zookeeper/blob/3677123f7557/zookeeper-docs/src/main/resources/markdown/recipes.md]
  model: Uses one persistent znode, which outlives its creator.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: This is a deliberate misuse. Access control lists are omitted.

- items: [variant chubby, lesson chubby-failover, setting lock_delay_us, lesson fencing-token]
  product: Google's Chubby, paper of 2006
  behavior: >-
    A client whose lease expires is in jeopardy for a grace period, 45 s by default. Sequencers, or a lock-delay of up
    to a minute, protect against a former holder's requests (§2.4, §2.8).
  sources: [https://static.googleusercontent.com/media/research.google.com/en//archive/chubby-osdi06.pdf]
  model: Models sessions, jeopardy, sequencers and the lock-delay.
  tests:
    - labs/lock/tests/lab/main.rs::lock_released_in_jeopardy_is_not_resumed
    - labs/lock/tests/lab/main.rs::lock_delay_follows_only_a_failed_holder
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
  difference: Files, caches and shared locks are omitted. Chubby is not public, so nothing was measured.

- items: [variant znode, lesson zookeeper-lock]
  product: ZooKeeper 3.8.0 with kazoo 2.11.0
  behavior: >-
    A follower that was cut off together with a client answered its pings for 10 s, while the majority expired its 6 s
    session. In an election, that client and its successor both led for 2.1 to 4.2 s (8 of 8 runs).
  sources: [measured]
  model: Only the ensemble's leader serves clients.
  difference: >-
    A real holder can lose its session unawares without being frozen, so partitions need fencing tokens too.
