# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.
#
# The orders were measured at read committed, with one key, no TTL, one reader and one writer.

- items: [variant delete-write, variant in-transaction, lesson cache-aside]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    With the delete before the commit, 6 of the 10 orders of a reader and a writer left the old value in a cache that
    started empty. If it started with the old value, or with leases, 2 did. The position of the UPDATE never mattered.
  sources: [measured]
  model: Ends stale in the same orders.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]

- items: [variant write-delete, lesson write-then-delete, tool cache-orders]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    With the delete after the commit, 1 of 10 orders left the old value in a cache that started empty: get, select,
    commit, delete, fill. If it started with the old value, none did.
  sources: [measured]
  model: Ends stale in the same order.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]

- items: [variant write-delete, lesson write-then-delete]
  product: dogpile.cache 1.5.0 and Django 5.2
  behavior: >-
    Both stored the old value in the order get, select, commit, delete, fill: Django with `get_or_set`, and
    dogpile.cache even with its distributed lock.
  sources: [measured]
  model: Ends stale in that order.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]
  difference: There is no lock that only readers take.

- items: [variant double-delete, lesson double-delete]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    With a delete before and after the commit, 3 of 20 orders left the old value in a cache that started empty, and none
    with leases. If it started with the old value, 1 did, although none does with a single delete after the commit: the
    first delete turns a harmless hit into a fill that races with the writer.
  sources: [measured]
  model: Ends stale in the same orders.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]

- items: [setting replica, lesson double-delete, lesson leases]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    The reader selected from a standby that applied the commit only after the delete. Then 12 of 20 orders left the old
    value in a cache that started empty. If it started with the old value, or with leases, 2 did.
  sources: [measured]
  model: Ends stale in the same orders.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]

- items: [variant log, variant log-lease, lesson leases]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    The delete came after the reader's standby had applied the commit. Then 3 of 20 orders left the old value in a cache
    that started empty. If it started with the old value, or with leases, none did.
  sources: [measured]
  model: The follower deletes after the replica applies a commit, and the same orders end stale.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]

- items: [variant lease, lesson leases]
  product: PostgreSQL 18.6 with memcached 1.6.18
  behavior: >-
    A miss of `mg KEY v c N30` returns a token, which `ms` presents. After `md`, that fill was refused, even if another
    reader had missed since, whose own fill was stored. With the delete after the commit, none of 10 orders ended stale.
    A fill with `set` or `add` still stored the old value.
  sources: [measured]
  model: A delete cancels the lease, and the cache refuses a fill without a valid one.
  tests: [labs/cache/tests/lab/orders.rs::measured_orders_have_the_measured_results]
  difference: A reader that has a lease always presents it.

- items: [variant lease, lesson stampede]
  product: memcached 1.6.18
  behavior: >-
    While one reader held the token, another got an empty value and the flag Z. If the holder died, readers got Z until
    the placeholder's TTL ended, and the next one then got a new token.
  sources: [measured]
  model: Other readers wait and try again until the lease is spent, is cancelled or expires.
  difference: The lease lasts for the reader's timeout, and has no TTL of its own.

- items: [omitted]
  product: PostgreSQL 18.6 with Redis 8.8.0 or memcached 1.6.18
  behavior: >-
    The reader took a repeatable-read snapshot before its get, and the writer deleted after its commit. Then 6 of 15
    orders left the old value in a cache that started empty. If it started with the old value, or with leases, 1 did.
  sources: [measured]
  model: A read returns the latest value that its database has committed or applied.
  difference: There are no snapshots. A lagging replica defeats a lease in the same way.

- items: [omitted]
  product: Redis 8.8.0
  behavior: >-
    Filling with `SET NX` or under `WATCH` left the same orders stale as a plain `SET`, whether the writer deleted before
    its commit, after it or both. Deleting an absent key does not trigger `WATCH`, so a lease needs a placeholder.
  sources: [measured]
  model: A fill is unconditional, or needs a lease or a newer version.
  difference: There is no `SET NX` or `WATCH`.

- items: [omitted]
  product: memcached 1.6.18
  behavior: >-
    `md KEY I` marks a value as stale instead of deleting it. An earlier token was then refused, and the next reader got
    the stale value and a new token. A late fill with the flag `I` replaced a newer value, although marked as stale. If the
    reader that won the refill died, the others got the stale value without a limit from their `N`; `md KEY I T2` limited
    that to 2 s. A client that read only the TTL and the token also won the refill, so the next real reader did not.
  sources: [measured]
  model: A delete removes the value.
  difference: There are no stale marks, and no value is served while it is being refilled.

- items: [omitted]
  product: Redis 8.8.0 and Valkey 9.1.0, with redis-py 8.2.1
  behavior: >-
    With client-side caching, one tracked read and two writes caused one invalidation. On a second connection, an
    invalidation could overtake the reply that it invalidated. redis-py read afresh if its connection was closed, but
    served the old value if it went silent; with Valkey it refuses to cache. A full resynchronisation of a replica told
    its tracking clients to drop everything. An atomic slot migration invalidated the keys that existed, but not a
    tracked key that was created only afterwards.
  sources: [measured]
  model: All application servers share one cache server.
  difference: There is no client-side caching, and the cache sends no invalidations.

- items: [setting ttl_us]
  product: Redis 8.8.0 and Valkey 9.1.0, with redis-py 8.2.1
  behavior: >-
    When 50 tracked keys expired among 100,000 with long TTLs, only 5 were invalidated within 30 s, and redis-py still
    served the other 45. Without the other keys, all were invalidated within 1 s. When a TTL passed on a replica with a
    stalled link, `GET` returned nil, `DBSIZE` counted the key and no invalidation was sent. If the primary had extended
    the TTL, the key returned when the link resumed, but a promotion lost it.
  sources: [measured]
  model: No entry is served after its TTL.
  difference: The cache has no replicas, and clients keep no copies that could outlive an entry.

- items: [omitted]
  product: bentocache 1.6.1 and cashews 7.6.0
  behavior: The record of a tag can expire before the entries that have it, which are then served despite an invalidation.
  sources: [findings/bentocache-cashews-tags-expire-before-entries.sh]
  model: Deletes entries by key.
  difference: There are no tags. The `versioned` variant fails in a similar way when its entry expires.
