# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [lesson github-partition]
  product: GitHub, report of 30 October 2018
  behavior: >-
    A loss of connectivity for 43 seconds caused a failover, and 24 hours and 11 minutes of degraded service.
    Unreplicated writes were reconciled by hand.
  sources: [https://github.blog/2018-10-30-oct21-post-incident-analysis/]
  model: Two sites with asynchronous replication fail over during a partition.
  tests: [crates/conformance/src/lessons_and_traces.rs::every_lesson_passes]
  difference: The old active site discards its unreplicated writes, and recovery takes seconds.
