# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [variant read-committed, variant repeatable-read, setting postgresql, tool schedule,
    lesson read-committed, lesson lost-update]
  product: PostgreSQL 18.6
  behavior: >-
    Read committed, the default, takes a snapshot for each statement. Repeatable read takes one at the first statement,
    and fails an update of a row that has changed since. Reads never wait for row locks.
  sources: [measured, https://www.postgresql.org/docs/18/transaction-iso.html]
  model: Gives the same values, waits and errors for every recorded schedule.
  tests: [labs/isolation/tests/lab/schedules.rs::every_postgres_row_matches]
  difference: >-
    A deadlock at once aborts the transaction that closes the cycle. PostgreSQL checks after `deadlock_timeout`, so it may
    abort an earlier waiter. Waiters here resume in order, whereas at read committed they race. PostgreSQL treats read
    uncommitted as read committed.

- items: [variant serializable, lesson serializable-snapshots]
  product: PostgreSQL 18.6
  behavior: >-
    Two consecutive read-write dependencies abort a transaction if the last of their transactions commits first. The
    victim is the middle one, unless it has committed.
  sources: [measured, https://www.postgresql.org/docs/18/transaction-iso.html]
  model: Fails the same statement in every recorded schedule.
  tests: [labs/isolation/tests/lab/schedules.rs::every_postgres_row_matches]
  difference: >-
    Predicate locks always cover one row. PostgreSQL locks a whole table for a sequential scan, and merges row locks into
    page locks, so it can abort more transactions. There are no `READ ONLY` or `DEFERRABLE` transactions.

- items: [lesson serializable-snapshots]
  product: PostgreSQL 18.6
  behavior: >-
    Both sides of a write skew committed if one of them ran at repeatable read, or read through postgres_fdw.
  sources: [measured]
  model: Runs all transactions at one level. The lesson says that its guarantee depends on this.
  difference: Levels cannot be mixed, and there are no foreign tables.

- items: [lesson serializable-snapshots]
  product: PostgreSQL 18.6
  behavior: >-
    After a restart or promotion with a prepared serializable writer, serializable reads of its row failed with 40001,
    even `READ ONLY` ones. Retries failed until the writer was committed or rolled back. Before the restart, the same
    reads succeeded.
  sources: [measured]
  model: A retry sees the commit that caused the error, and cannot fail on the same conflict.
  difference: Prepared transactions are omitted, so the lab does not show this limit of retrying.

- items: [omitted]
  product: PostgreSQL 18.6 and MySQL 9.6.0
  behavior: >-
    After TRUNCATE, an older snapshot saw an empty table in PostgreSQL, and got error 1412 in MySQL. MySQL also failed
    after an instant ADD COLUMN.
  sources: [https://www.postgresql.org/docs/18/mvcc-caveats.html, measured]
  model: A snapshot always sees the row versions that were committed when it was taken.
  difference: Schema changes are omitted.

- items: [variant mysql-repeatable-read, tool schedule, lesson lost-update]
  product: MySQL 9.6.0 (InnoDB)
  behavior: >-
    Repeatable read takes its snapshot at the first read, and lets an update overwrite a concurrent commit. A deadlock
    aborts the smallest transaction, and a released lock goes to the waiter that blocks the most others.
  sources: [measured, findings/mysql-binlog-settings-change-what-a-read-returns.sh]
  model: Gives the same values, waits and errors for every recorded schedule.
  tests: [labs/isolation/tests/lab/schedules.rs::every_mysql_row_matches]
  difference: >-
    There are no locking reads, gap locks or lock wait timeout. An update that changes nothing is invisible to its own
    transaction, as with the default binary log settings, but counts as a write in the dependency graph.

- items: [variant percolator, lesson percolator]
  product: Google Percolator, as published in 2010
  behavior: >-
    A client locks every written row, and commits by replacing the primary lock with a write record. Whoever meets an
    abandoned lock rolls it forward or back according to the primary (§2.2). Not verified against the service.
  sources: [https://www.usenix.org/legacy/event/osdi10/tech/full_papers/Peng.pdf]
  model: Reproduces the transfer of Figure 4, with a client crash after any step.
  tests:
    - labs/isolation/tests/lab/percolator.rs::transfer_matches_figure_4_with_two_timestamps_and_four_row_updates
    - labs/isolation/tests/lab/percolator.rs::crash_after_each_message_rolls_back_before_the_commit_point_and_forward_after_it
  difference: >-
    A lock counts as abandoned after a timeout alone, and rows remember rollbacks because requests are retried. Rows are
    not replicated, and there are no observers.
