# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [lesson compensation-after-timeout]
  product: Temporal 1.31.0
  behavior: >-
    An activity learns of its cancellation only when it sends a heartbeat. When a charge that took 5 s timed out, its
    refund ran first and the charge then completed.
  sources:
    - https://github.com/temporalio/documentation/blob/0217b7180e97/docs/encyclopedia/detecting-activity-failures.mdx
    - measured
  model: Does the same, unless a service rejects a step that arrives after its compensation.
  tests: [labs/saga/tests/lab/real_systems.rs::compensation_overtakes_a_timed_out_step]
  difference: A workflow as a whole has no deadline.

- items: [lesson compensation-after-timeout]
  product: Apache Seata at commit 2853ae9
  behavior: >-
    Its TCC fence records each branch in `tcc_fence_log`, to ignore a repeated Confirm or Cancel and reject a Try that
    arrives after its Cancel.
  sources:
    - https://github.com/apache/incubator-seata/pull/3545
    - https://github.com/apache/incubator-seata/blob/2853ae91bfa9/spring/src/main/java/org/apache/seata/rm/fence/SpringFenceHandler.java
  model: The correct TCC variant keeps such a record.
  tests:
    - labs/saga/tests/lab/real_systems.rs::cancel_without_try_needs_its_rule
    - crates/conformance/src/lessons_and_traces.rs::every_lesson_passes
  difference: >-
    Seata also rejects a repeated Try, and queues the record for deletion after either rejection. Here the record is
    kept.

- items: [lesson orchestrator-recovery]
  product: Temporal 1.31.0 with the Python SDK 1.38.0
  behavior: >-
    During a server outage of 20 s, a worker discarded a successful step's result. The step ran again after its whole
    timeout.
  sources: [measured]
  model: A restarted orchestrator resumes from its log, and repeats its requests.
  difference: There are no workers between the orchestrator and the services.

- items: [omitted]
  product: python-cqrs 5.3.0
  behavior: >-
    Commits its decision to roll back only after the first compensation. Restarted in between, it completed the saga,
    and a refunded order was shipped.
  sources: [measured]
  model: Records a decision before acting on it.
  difference: The library is not modelled. Disabling the rule `log-decision` shows the same kind of fault in TCC.
