//! Tests that a liveness property does not stay *met* while later work is stalled.

use faultscope_conformance::stale_verdicts::play;
use faultscope_framework::analysis::verdict::{self, InconclusiveReason, PropertyVerdict};

use crate::lab_of;

fn verdict_at(spec: &str, until_us: u64, id: &str) -> PropertyVerdict {
    let session = play(lab_of(spec), spec, until_us);
    verdict::for_session(&session, session.properties().iter().find(|it| it.id == id).expect(id))
}

#[test]
fn stalled_work_is_inconclusive() {
    let blocks_missing = "mapreduce:mapreduce;r1;s1;replicas=1;jobs=0;@500000crash.n2;@500000crash.n3;@500000crash.n4;\
        @510000crash.n1;@600000restart.n1;@2000000do.n1.count";
    for (spec, until_ms, id) in [
        (blocks_missing, 501, "copies"),
        (blocks_missing, 10_000, "copies"),
        ("mapreduce:mapreduce;r1;s1;jobs=0;@1500000cut.n1", 2_000, "copies"),
        (
            "mapreduce:mapreduce;r1;s1;jobs=0;@10000do.n1.count;@1500000do.n1.count;@1501000cut.n1",
            2_000,
            "finishes",
        ),
        ("commit:2pc;r1;s1;@1000000crash.n2", 2_000, "ac5"),
        ("saga:orchestrated;r1;s1;@1000000crash.n2", 2_000, "order-ends"),
        ("replication:async;r1;s1;@1000000crash.n2", 2_000, "caught-up"),
        ("lock:znode;r1;s1;@1000000crash.n1;@1000000crash.n2;@1000000crash.n3", 2_000, "lock-granted"),
        ("isolation:serializable;r1;s1;@1000000cut.n1", 2_000, "transactions-finish"),
        ("raft:basic;r1;s1;servers=3;clients=1;@1000000cut.c1", 2_000, "answered"),
        ("queue:acks-all;r1;s7;@1000000crash.c2", 15_000, "group-advances"),
        ("queue:acks-all;r1;s7;@1000000cut.c2", 2_000, "group-advances"),
        ("queue:eligible-leader-replicas;r1;s7;@1000000crash.n1", 5_000, "group-advances"),
        ("ring:ring;r1;s1;@1900000crash.n3;@1900000wipe.n3", 2_000, "placed"),
    ] {
        let verdict = verdict_at(spec, 1_000 * until_ms, id);
        let is_excused = matches!(verdict, PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(_)));
        assert!(is_excused, "{spec}: {id} is {verdict:?}");
    }
    let healed = "commit:2pc;r1;s1;@1000000crash.n2;@2000000restart.n2";
    assert!(verdict_at(healed, 2_000_001, "ac5").is_undecided());
    assert!(verdict_at(healed, 3_000_000, "ac5").is_satisfied());
}

#[test]
fn work_that_avoids_the_fault_is_met() {
    for (spec, id) in [
        ("raft:basic;r1;s1;servers=3;clients=1;@1000000crash.n3", "answered"),
        ("mapreduce:mapreduce;r1;s1;jobs=0;@500000crash.n2", "copies"),
        ("queue:acks-all;r1;s7;@1000000crash.c1", "group-advances"),
        ("queue:acks-all;r1;s7;@1000000crash.n4", "group-advances"),
    ] {
        assert!(verdict_at(spec, 3_000_000, id).is_satisfied(), "{spec}: {id}");
    }
}
