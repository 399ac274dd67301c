//! Tests of request liveness verdicts, and of how violated assumptions are reported.

use faultscope_catalogue::open;
use faultscope_conformance::prelude::*;
use faultscope_framework::analysis::assumptions;
use faultscope_framework::analysis::verdict::{
    InconclusiveReason, PropertyResult, PropertyVerdict, evaluate_property,
};
use faultscope_lab::request_liveness::STRINGS;

/// Returns the result of property `id` after `seconds`, and a description of any violated assumptions.
fn evaluate(spec: &str, seconds: u64, id: &str) -> (PropertyResult, String) {
    let mut session = open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(seconds * 1_000_000, 200_000);
    let property =
        session.properties().iter().find(|property| property.id == id).expect("the property should exist");
    let assumptions = assumptions::summarize(&assumptions::violations(&session, session.end_us()), Lang::En);
    (evaluate_property(&session, property), assumptions.unwrap_or_default())
}

fn request_liveness(spec: &str) -> (PropertyVerdict, String) {
    let (result, _) = evaluate(spec, 20, STRINGS.id);
    (result.verdict.clone(), result.reason(Lang::En).unwrap_or_default())
}

/// The leader receives no messages, and the only symptom is that clients get no responses.
#[test]
fn stall_during_active_fault_is_inconclusive() {
    let (verdict, reason) = request_liveness(
        "raft:prevote;r1;s1;servers=5;clients=2;@20000fire.n1.0;@2000000oneway.n2_n3_n4_n5.n1",
    );
    assert!(
        matches!(verdict, PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(_))),
        "{verdict:?}"
    );
    assert!(!reason.is_empty());
    let (verdict, _) = request_liveness("raft:prevote;r1;s1;servers=5;clients=2;@20000fire.n1.0");
    assert!(
        matches!(verdict, PropertyVerdict::Reached { .. }),
        "a pending request is not necessarily overdue: {verdict:?}"
    );
}

#[test]
fn stall_after_healing_violates_liveness() {
    for spec in ["raft:fixed-timeout;r1;s1;clients=2", "lock:setnx;r1;s1;@18000crash.c1;@50000restart.c1"] {
        let (verdict, _) = request_liveness(spec);
        assert!(matches!(verdict, PropertyVerdict::Unmet { .. }), "{spec}: {verdict:?}");
    }
    let (_, reason) = request_liveness("lock:setnx;r1;s1;@18000crash.c1;@50000restart.c1");
    assert!(reason.starts_with("the service records c1 as the holder"), "{reason}");
}

#[test]
fn stall_reason_names_partitioned_client() {
    let (_, reason) = request_liveness("raft:basic;r1;s1;servers=3;clients=1;@2000000cut.c1");
    assert!(reason.starts_with("the requester, c1, cannot reach any server"), "{reason}");
}

#[test]
fn liveness_is_inconclusive_without_surviving_requests() {
    assert_eq!(
        request_liveness("raft:basic;r1;s1;clients=0").0,
        PropertyVerdict::Inconclusive(InconclusiveReason::NoRequests)
    );
    let crashed = "raft:basic;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;\
        latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0;@100000do.n1.write.x.1;@111000crash.n1;\
        @400000fire.n2.0;@600000restart.n1";
    assert_eq!(
        request_liveness(crashed).0,
        PropertyVerdict::Inconclusive(InconclusiveReason::RequestsAbandoned)
    );
}

#[test]
fn violated_assumption_is_reported() {
    let high_latency = "raft:basic;r1;s1;servers=3;latency_us=250000-250000";
    let (result, assumptions) = evaluate(high_latency, 10, "leader-elected");
    assert!(
        matches!(result.verdict, PropertyVerdict::Unmet { .. }) && assumptions.contains("election timeout"),
        "{assumptions}"
    );
    let wiped = "raft:basic;r1;s1;servers=3;clients=1;@1000000crash.n3;@1001000wipe.n3;@2000000restart.n3";
    let (result, assumptions) = evaluate(wiped, 10, "term-monotone");
    assert!(result.is_violated() && assumptions.ends_with("disks lose data"), "{assumptions}");
    assert_eq!(evaluate("raft:basic;r1;s1", 10, "term-monotone").1, "");
    let blamed = "incident:whole;r1;s1;@1000000cut.n2;@5000000heal";
    assert!(evaluate(blamed, 6, "wrongly-blamed").1.contains("the faults violate “At most one host"));
    assert_eq!(evaluate("incident:whole;r1;s1;@1000000crash.n3", 6, "wrongly-blamed").1, "");
    let two_down = "lock:znode;r1;s1;@1000000crash.n2;@1000000crash.n3;@1500000crash.n4";
    assert!(evaluate(two_down, 2, "fifo").1.contains("servers down at once"));
}

/// A property that was never exercised is vacuous rather than held.
#[test]
fn unexercised_property_is_inconclusive() {
    let (result, _) = evaluate("raft:fixed-timeout;r1;s1", 10, "leader-completeness");
    assert_eq!(
        (result.verdict, result.premises),
        (PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous), 0)
    );
    let (result, _) = evaluate("raft:basic;r1;s1", 10, "leader-completeness");
    assert_eq!(result.verdict, PropertyVerdict::Held);
}

/// Liveness is not violated if nothing was requested or a planned change is still in progress.
#[test]
fn liveness_is_violated_only_when_due() {
    let (single_server, _) = evaluate("quorum:strict;r1;s1;servers=1", 20, "converges");
    assert!(matches!(single_server.verdict, PropertyVerdict::Reached { .. }), "{:?}", single_server.verdict);
    let (no_clients, _) = evaluate("quorum:strict;r1;s1;clients=0", 20, "converges");
    assert_eq!(no_clients.verdict, PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous));
    let (rebalancing, _) = evaluate("ring:ring;r1;s1;leave_after_us=3900000", 4, "placed");
    assert!(
        matches!(rebalancing.verdict, PropertyVerdict::Inconclusive(InconclusiveReason::TooSoon { .. })),
        "{:?}",
        rebalancing.verdict
    );
}

#[test]
fn deleted_key_reads_as_never_written() {
    let spec = "quorum:abd;r1;s1;commands=0;without=tombstone;\
        @10000do.c1.write.1.1;@200000do.c1.delete.1;@400000do.c1.read.1";
    let (result, _) = evaluate(spec, 2, "linearizable");
    assert_eq!(result.verdict, PropertyVerdict::Held);
}

#[test]
fn timeout_below_ping_interval_violates_assumptions() {
    let (_, assumptions) = evaluate("replication:sync;r1;s1;detect_us=50000", 1, "one-writer");
    assert!(assumptions.contains("ping interval"), "{assumptions}");
}

#[test]
fn command_with_unknown_node_is_rejected() {
    for spec in ["replication:async;r1;s1;@100do.c1.read.n9", "ring:ring;r1;s1;@100do.n1.remove.n99"] {
        let error = open(spec).err().unwrap_or_else(|| panic!("{spec} should not open")).message(Lang::En);
        assert!(error.contains("no node n9"), "{error}");
    }
}

/// Writes issued to a slow disk keep their latency after the disk recovers, so liveness must allow for them.
#[test]
fn liveness_allows_for_pending_slow_writes() {
    let spec = "queue:confirms;r1;s4088;prefetch=10;request_us=10000;@1400000first.n1.timers;\
        @10760000processor.n1.6854-27416;@10890000disk.n1.12957-51828;@11000000processor.n1.0-0;@11170000disk.n1.500-1500";
    let (result, _) = evaluate(spec, 15, STRINGS.id);
    assert!(!matches!(result.verdict, PropertyVerdict::Unmet { .. }), "{:?}", result.verdict);
}
