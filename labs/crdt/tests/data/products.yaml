# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [variant text, variant lww-register, variant mv-register, variant counter]
  product: Automerge 3.5.0
  behavior: >-
    Orders insertions and writes by Lamport time and then actor id, keeps concurrent writes as conflicts, and sums
    a counter's increments.
  sources: [measured, labs/crdt/tests/data/recordings/automerge-random.tsv]
  model: Gives the same reads in 100 random histories of three replicas.
  tests: [labs/crdt/tests/lab/libraries.rs::random_histories_match_automerge_only_with_the_same_semantics]
  difference: A run has one object and keeps no full history. Registers and counters send states, not operations.

- items: [variant text]
  product: Yjs 13.6.33, Automerge 3.5.0 and Loro 1.20.0
  behavior: >-
    Words typed forwards stay whole. Typed backwards, they interleave in Automerge, and can in Yjs if a client id
    changes. All three duplicate a concurrent correction. Only Loro's movable list does not duplicate an item that two
    replicas move.
  sources: [measured, labs/crdt/tests/data/recordings/crdt-libraries.tsv]
  model: The text variant gives the same texts as Automerge.
  tests:
    - labs/crdt/tests/lab/libraries.rs::each_scenario_matches_exactly_these_libraries
    - labs/crdt/tests/lab/libraries.rs::the_recording_confirms_each_correct_answer_and_refutes_each_wrong_one
  difference: The algorithms of Yjs and Loro are not modelled, and there is no move operation.

- items: [variant lww-register]
  product: Yjs 13.6.33, Automerge 3.5.0 and Loro 1.20.0
  behavior: >-
    Of two writes to a key, the higher client id wins in Yjs, and the higher document-wide Lamport time in the others.
    A nested map is replaced or deleted as a whole. In Yjs, a key is missing while its overwrite waits for an earlier
    update. Wall clocks never decide the winner, but in Automerge and Loro, unrelated edits can.
  sources: [measured, labs/crdt/tests/data/recordings/crdt-libraries.tsv]
  model: Chooses the same winner as Automerge and Loro.
  tests:
    - labs/crdt/tests/lab/libraries.rs::each_scenario_matches_exactly_these_libraries
    - labs/crdt/tests/lab/libraries.rs::the_recording_confirms_each_documented_behavior
  difference: There are no maps, so unrelated edits, nested maps and the missing key are only recorded.

- items: [variant or-set]
  product: Yjs 13.6.33, Automerge 3.5.0 and Loro 1.20.0
  behavior: >-
    A write survives a concurrent deletion in Yjs and Automerge, but only Automerge always keeps it against a write
    that is then deleted. Loro orders deletions by timestamp. Automerge and Loro skip a write of an unchanged number.
  sources: [measured, labs/crdt/tests/data/recordings/crdt-libraries.tsv]
  model: An item is present when Automerge's key is, except that adding it again creates a tag, as in Yjs.
  tests:
    - labs/crdt/tests/lab/libraries.rs::each_scenario_matches_exactly_these_libraries
    - labs/crdt/tests/lab/libraries.rs::the_recording_confirms_each_documented_behavior
  difference: The libraries were measured on the keys of a map, whereas items here have no values.

- items: [variant lww-register]
  product: Yjs 13.6.33, Automerge 3.5.0 and Loro 1.20.0
  behavior: If two replicas share an id, Yjs diverges silently, and Automerge and Loro raise an error.
  sources: [measured, labs/crdt/tests/data/recordings/crdt-libraries.tsv]
  model: As in Yjs, a reused id is not detected.
  tests:
    - labs/crdt/tests/lab/libraries.rs::each_scenario_matches_exactly_these_libraries
    - labs/crdt/tests/lab/libraries.rs::the_recording_confirms_each_documented_behavior
  difference: Ids are fixed, so a run reuses a tag only after a disk is wiped.
