# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [variant vector]
  product: vectorclock 0.0.0 (npm)
  behavior: >-
    `compare` returns 0 for both equal and concurrent clocks. Sorting with it leaves `{a:2}` before `{a:1}` if `{b:1}`
    lies between them.
  sources: [measured, findings/vectorclock-sort-puts-stale-version-first.sh]
  model: A comparison has four results, and a missing entry counts as zero.
  tests: [labs/clocks/tests/lab/logical.rs::comparison_has_four_results_and_missing_entries_are_zero]
  difference: No variant sorts in this way.

- items: [variant vector]
  product: vectorclock 0.5.3 (PyPI)
  behavior: Its tie-break is cyclic, so any of three versions can win, depending on the order of arrival.
  sources: [measured, findings/python-vectorclock-tie-break-is-cyclic.sh]
  model: The total order of timestamps is transitive and respects causality.
  tests: [labs/clocks/tests/lab/logical.rs::tie_break_is_transitive_and_respects_causality]
  difference: No variant has a cyclic tie-break.

- items: [setting future, setting max_offset_us]
  product: Actual Budget (@actual-app/crdt 3.1.3)
  behavior: >-
    A timestamp more than 5 minutes ahead is an error, even the device's own. After one event stamped an hour ahead,
    correcting the clock causes errors for 55 minutes.
  sources: [measured]
  model: Does the same with `future=refuse` and a maximum offset of 5 minutes.
  tests: [labs/clocks/tests/lab/logical.rs::an_event_an_hour_ahead_causes_errors_for_55_minutes]
  difference: The maximum offset is 500 ms by default.

- items: [setting future]
  product: TinyBase 10.0.1
  behavior: >-
    Peers silently ignore changes stamped more than 5 minutes ahead, including those made after the writer's clock was
    corrected. A full merge recovers them once they are within the limit. If the writer restarts before then,
    it rejects its own file, and saving overwrites it.
  sources: [measured, findings/tinybase-clock-correction-erases-saved-data.sh]
  model: With `future=ignore`, the sender keeps issuing such timestamps, and receivers drop its messages.
  tests: [labs/clocks/tests/lab/logical.rs::correcting_a_fast_clock_does_not_undo_its_timestamps]
  difference: A process stores only its clock, so it has no data to lose in a restart.

- items: [setting future]
  product: hlcpy 0.0.2
  behavior: It accepts a timestamp that is an hour ahead, and later events keep that time.
  sources: [measured]
  model: Does the same with `future=accept`, the default.
  tests: [labs/clocks/tests/lab/logical.rs::correcting_a_fast_clock_does_not_undo_its_timestamps]
  difference: Hybrid time is in milliseconds, not nanoseconds.

- items: [setting max_counter, setting overflow]
  product: Actual Budget (@actual-app/crdt 3.1.3), hlcpy 0.0.2 and TinyBase 10.0.1
  behavior: >-
    Actual and hlcpy raise an error when the counter would exceed 65,535. TinyBase's 24-bit counter carries into the time.
  sources: [measured]
  model: A full counter either carries or refuses the event, according to `overflow`.
  tests: [labs/clocks/tests/lab/logical.rs::a_full_counter_carries_or_is_refused]
  difference: The counter has at most 16 bits.

- items: [variant ntp, setting step_threshold_us, lesson clock-synchronization]
  product: NTP version 4, as specified in RFC 5905
  behavior: >-
    A client estimates its offset from four timestamps. It slews its clock for an offset below 125 ms, steps it for a
    larger one, and should exit beyond 1,000 s. Not verified against a daemon.
  sources: [https://www.rfc-editor.org/rfc/rfc5905.html]
  model: Uses the same estimate, and slews at 500 ppm, steps or refuses according to the two thresholds.
  tests:
    - labs/clocks/tests/lab/ntp.rs::the_offset_decides_between_slewing_stepping_and_refusing
    - labs/clocks/tests/lab/ntp.rs::unequal_latencies_leave_an_error_that_more_samples_do_not_remove
  difference: >-
    A client acts on every sample from one server, with no clock filter, frequency correction or 900 s wait before a
    step. Beyond the panic threshold, it refuses the sample and keeps running.

- items: [variant commit-wait, lesson commit-wait]
  product: Google Spanner, as published in 2012
  behavior: >-
    A commit timestamp is at least `TT.now().latest`, and the write stays hidden until `TT.after` holds for it (§4.1.2).
    ε varies from about 1 to 7 ms between synchronisations (§3). Not verified against the service.
  sources: [https://research.google.com/archive/spanner-osdi2012.pdf]
  model: Two servers apply both rules, with ε = 4 ms by default.
  tests: [labs/clocks/tests/lab/commit_wait.rs::post_at_108_is_followed_by_101_without_the_wait_and_109_with_it]
  difference: >-
    ε is constant, and a server runs one transaction at a time. There are no reads, no two-phase commit, and no Paxos
    round for the wait to overlap.

- items: [variant snowflake, variant volatile-timestamp, setting max_sequence, lesson snowflake-ids]
  product: Twitter Snowflake, tag snowflake-2010
  behavior: >-
    An id has a timestamp in milliseconds, 5 bits each for the datacentre and the worker, and a 12-bit sequence number.
    A worker throws an error while its clock is behind its last timestamp, and spins until the next millisecond when the
    sequence wraps. It keeps that timestamp only in memory. At startup, it checks only that its clock is within 10 s of
    its peers' mean. Read in the source, and not run.
  sources:
    - https://github.com/twitter-archive/snowflake/blob/snowflake-2010/src/main/scala/com/twitter/service/snowflake/IdWorker.scala
    - https://github.com/twitter-archive/snowflake/blob/snowflake-2010/src/main/scala/com/twitter/service/snowflake/SnowflakeServer.scala
  model: The variant `volatile-timestamp` makes the same check in memory, and `snowflake` adds a bound on disk.
  tests:
    - labs/clocks/tests/lab/snowflake.rs::each_safeguard_survives_one_more_fault
    - labs/clocks/tests/lab/snowflake.rs::a_full_sequence_is_refused_or_wraps
  difference: >-
    One 10-bit field holds a fixed worker number, and time counts from the start of the run. A worker whose sequence is
    full refuses the request instead of spinning, and none compares clocks with its peers.

- items: [variant trusted-clock]
  product: snowflake-id 1.1.0 (npm)
  behavior: Any change of the timestamp, even backwards, resets the sequence number, so ids repeat without an error.
  sources: [measured, findings/snowflake-id-duplicates-after-clock-rollback.sh]
  model: Does the same.
  tests: [labs/clocks/tests/lab/snowflake.rs::each_safeguard_survives_one_more_fault]
