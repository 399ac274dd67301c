- items: [variant commit-wait, lesson commit-wait]
  product: Spanner, as published in 2012
  behavior: >-
    A commit timestamp is at least `TT.now().latest`, and the write stays hidden until `TT.after` holds for it (§4.1.2).
    ε varies from about 1 to 7 ms between synchronisations (§3). Not verified against the service.
  sources: [https://research.google.com/archive/spanner-osdi2012.pdf]
  model: Two servers apply both rules, with ε = 4 ms by default.
  tests: [labs/clocks/commit_wait.rs::post_at_108_is_followed_by_101_without_the_wait_and_109_with_it]
  difference: >-
    ε is constant, and a server runs one transaction at a time. There are no reads, no two-phase commit, and no Paxos
    round for the wait to overlap.
