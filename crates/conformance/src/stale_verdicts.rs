//! Tests that a liveness property does not stay *met* while later work is stalled.

use faultscope_framework::analysis::verdict::{self, InconclusiveReason, PropertyVerdict};
use faultscope_sim::Property;

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(work_that_becomes_overdue_is_not_met_before),
    once!(stalled_work_is_inconclusive),
    once!(work_that_avoids_the_fault_is_met),
];

fn play(spec: &str, until_us: u64) -> Session {
    let mut session = faultscope_labs::catalogue::open_at_start(spec).expect(spec);
    session.advance(until_us, u64::MAX);
    session
}

fn verdict_at(spec: &str, until_us: u64, id: &str) -> PropertyVerdict {
    let session = play(spec, until_us);
    verdict::for_session(&session, session.properties().iter().find(|it| it.id == id).expect(id))
}

/// If a property never holds again soon after a crash, and its monitor later reports it, it was not met in between.
fn work_that_becomes_overdue_is_not_met_before(lab: &'static Lab) {
    let mut problems = Vec::new();
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let nodes = variant.cluster_spec(&Settings::defaults(&variant.settings())).nodes;
        for node in nodes.iter().take(2) {
            let spec = format!("{};r1;s1;@1000000crash.{}", qualified_name(lab, variant), node.id);
            let mut session = play(&spec, 3_000_000);
            let is_met = |property: &&Property| verdict::for_session(&session, property).is_satisfied();
            let met = Vec::from_iter(session.properties().iter().filter(is_met).map(|property| property.id));
            session.advance(7_000_000, u64::MAX);
            // Work that begins later, such as the ring's scheduled departure, is reported as progress.
            let is_stalled = |it: &&Property| it.is_due() && it.held_us.max(it.progress_us) < 2_000_000;
            let stalled = session.properties().iter().filter(is_stalled);
            problems.extend(stalled.filter(|it| met.contains(&it.id)).map(|it| format!("{}: {spec}", it.id)));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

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
