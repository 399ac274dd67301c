# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [setting backoff_us]
  product: Kubernetes, documentation at commit 00aacfa
  behavior: >-
    Restarts a container at once after its first crash. It then waits 10, 20, 40 s and so on, up to five minutes, and
    resets the delay after 10 minutes without a crash.
  sources:
    - https://github.com/kubernetes/website/blob/00aacfad13ad/content/en/docs/concepts/workloads/pods/pod-lifecycle.md
  model: Doubles the delay after each crash, up to 30 times the initial one.
  tests: [crates/protocol/tests/protocol/incident.rs::crash_loop_backs_off_until_rollback]
  difference: The first restart is delayed too.

- items: [setting check_us]
  product: Prometheus at commit 00315ce
  behavior: '`scrape_interval` defaults to 1 minute.'
  sources: [https://github.com/prometheus/prometheus/blob/00315ce15e33/docs/configuration/configuration.md]
  model: The monitor checks every host at this interval.
  difference: 'Only the interval is comparable: this monitor also locates and repairs faults.'
