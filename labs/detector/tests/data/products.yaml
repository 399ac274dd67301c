# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [preset serf 0.9.4, 'preset serf 0.9.4, n = 30']
  product: serf 0.9.4
  behavior: >-
    Probes every second, with a timeout of 500 ms. Among five members it detected one crash in 5.2 to 6.5 s and four in
    25 to 56 s; among 30, one in 7.5 to 8.7 s.
  sources: [https://github.com/hashicorp/memberlist/blob/v0.2.2/config.go, measured]
  model: Runs SWIM with these times. A suspicion lasts longer if nobody confirms it.
  tests: [labs/detector/tests/lab/products.rs::detection_slows_with_more_simultaneous_crashes]
  difference: There is no TCP fallback or full state sync.

- items: [variant swim]
  product: memberlist 0.2.2 and foca 2.0.0
  behavior: >-
    In memory, three memberlist members stayed split after a partition of 12 s or more, until one joined again. With
    foca's `new_lan` configuration, all three gave up after the partition healed.
  sources: [measured]
  model: Also pings one faulty member in each round, so three members trust each other again within 5 s of the heal.
  tests: [labs/detector/tests/lab/products.rs::swim_heals_after_a_long_partition_only_by_probing_faulty_members]
  difference: The model heals by itself. Without the rule `ask-the-dead`, it stays split like memberlist.

- items: [preset serf 0.9.4]
  product: serf 0.9.4
  behavior: >-
    A member that was killed and restarted within 3 s was never reported. Its membership library reports a join only for
    a member that it held to be dead or gone.
  sources: [https://github.com/hashicorp/memberlist/blob/v0.2.2/state.go, measured]
  model: Without generation numbers, a quick restart goes unnoticed.
  tests:
    - labs/detector/tests/lab/products.rs::only_long_outages_are_reported

- items: ['preset Prometheus 2.42.0, for: 5s']
  product: Prometheus 2.42.0
  behavior: >-
    With all intervals at 1 s, the alert fired 5.9 to 6.8 s after a target was killed, and 1 s later after a hang.
  sources: [https://github.com/prometheus/prometheus/blob/00315ce15e33/docs/configuration/configuration.md, measured]
  model: Scrapes, evaluates rules and holds the alert for the same times.
  tests: [labs/detector/tests/lab/products.rs::detection_time_depends_on_how_target_disappears]
  difference: The offset between scrapes and evaluations is drawn for each trial.

- items: ['preset Prometheus 2.42.0, scrape_interval: 5s', setting lookback_us]
  product: Prometheus 2.42.0
  behavior: >-
    Queries look back 5 minutes by default. After a whole job was deleted, they returned its last samples for 297 s.
  sources: [https://prometheus.io/docs/prometheus/latest/querying/basics/#staleness, measured]
  model: A deleted job's samples stay valid for the lookback window.
  tests: [labs/detector/tests/lab/products.rs::detection_time_depends_on_how_target_disappears]
  difference: The window starts at the deletion, not at the last scrape.

- items: [setting stale_rounds]
  product: Prometheus 2.42.0
  behavior: Waits two scrape intervals before it marks a removed target stale. With a 5 s interval, that took 12 s.
  sources: [https://github.com/prometheus/prometheus/blob/main/scrape/scrape.go, measured]
  model: Waits this many intervals.
  tests: [labs/detector/tests/lab/products.rs::detection_time_depends_on_how_target_disappears]
  difference: The delay in applying a changed target list is omitted.

- items: [setting scrape_us, setting rules_us]
  product: Prometheus at commit 00315ce
  behavior: >-
    `scrape_interval` and `evaluation_interval` are separate. Both default to 1 minute, and the sample configuration
    sets them to 15 s.
  sources:
    - https://github.com/prometheus/prometheus/blob/00315ce15e33/docs/configuration/configuration.md
    - https://github.com/prometheus/docs/blob/129cf383ae4c/docs/introduction/first_steps.md
  model: Has both timers. Rules can also be evaluated after each scrape.
  tests: [labs/detector/tests/lab/products.rs::detection_time_depends_on_how_target_disappears]
  difference: Prometheus has no evaluation after each scrape.

- items: [preset Alertmanager 0.25, setting group_wait_us, setting group_interval_us]
  product: Alertmanager 0.25
  behavior: >-
    `group_wait` defaults to 30 s and `group_interval` to 5 minutes. An alert that joined its group at 40 s was sent at
    330 s.
  sources:
    - https://prometheus.io/docs/alerting/latest/configuration/
    - https://github.com/prometheus/alertmanager/blob/v0.25.0/dispatch/route.go
    - measured
  model: Pages on the same timers.
  tests: [labs/detector/tests/lab/products.rs::pages_follow_group_timer]
  difference: Routing by labels is omitted.

- items: [lesson monitor-failure]
  product: Prometheus 2.42.0 with Alertmanager 0.25
  behavior: >-
    An alert is valid for four resend delays or evaluation intervals, whichever is longer. Four minutes after Prometheus
    was killed, its firing alert was reported as resolved.
  sources: [https://github.com/prometheus/prometheus/blob/00f2a31d1af3/rules/alerting.go, measured]
  model: An alert expires unless the monitor refreshes it.
  tests:
    - labs/detector/tests/lab/products.rs::pages_follow_group_timer
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes

- items: [setting threshold]
  product: Akka at commit 20357ba
  behavior: Computes φ from a normal distribution of the intervals. The default threshold is 8.
  sources: [https://github.com/akka/akka/blob/20357ba6614b/akka-docs/src/main/paradox/typed/failure-detector.md]
  model: Uses a normal distribution of the last 20 intervals.
  tests: [labs/detector/tests/lab/main.rs::phi_accuracy_requires_margin_of_one_interval]
  difference: Akka approximates the distribution, and the lab computes it exactly.

- items: [setting threshold]
  product: Cassandra at commit 2d05bff
  behavior: >-
    The default threshold is 8, but φ assumes exponentially distributed intervals, so it reaches 8 after about 18 mean
    intervals.
  sources:
    - https://github.com/apache/cassandra/blob/2d05bff0ba40/src/java/org/apache/cassandra/gms/FailureDetector.java
  model: Uses a normal distribution.
  difference: With regular heartbeats, the same threshold suspects a member much sooner here.

- items: [setting gossip_us]
  product: memberlist 0.2.2, which serf 0.9.4 uses
  behavior: '`DefaultLANConfig` gossips to 3 members every 200 ms. The WAN configuration uses 500 ms.'
  sources: [https://github.com/hashicorp/memberlist/blob/v0.2.2/config.go]
  model: Sends pending updates at this interval, besides piggybacking them.
  tests: [labs/detector/tests/lab/products.rs::detection_slows_with_more_simultaneous_crashes]

- items: [lesson tcp-health-check]
  product: HAProxy 2.6.12
  behavior: TCP checks missed an idle hung server for all 150 s. HTTP checks detected it in 11.7 s.
  sources: [https://docs.haproxy.org/2.6/configuration.html, measured]
  model: The kernel of a hung host answers every check.
  tests:
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
    - labs/balance/tests/lab/products.rs::hang_detection_depends_on_check_kind
