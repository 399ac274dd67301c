//! Tests of the queue lab. The oracle compares client replies with the final logs, without using notes or
//! messages.

mod diagram;
mod products;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{open, oracle_seeds, play, random_trial, state_of, verdict_on};
use faultscope_conformance::{open_link, stale_verdicts};
use faultscope_core::NodeId;
use faultscope_framework::analysis::assumptions;
use faultscope_framework::analysis::assumptions::AssumptionViolation;
use faultscope_framework::analysis::check::Trial;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_sim::{Payload, StepKind};
use lab_queue::LAB;
use serde_json::Value;

faultscope_conformance::tests!(lab_queue::LAB);

const UNTIL_US: u64 = 14_000_000;

fn state(session: &Session, node: &str) -> Value {
    state_of(session, node.parse().expect("the node ID should parse"))
}

/// Returns a trial with random faults and a bounded workload, so that it ends in a quiescent state.
fn bounded_trial(variant: &str, overrides: &[(&str, &str)], seed: u64) -> Trial {
    random_trial(&LAB, variant, &[&[("sends", "100")], overrides].concat(), seed, UNTIL_US)
}

/// Returns the values in the leader's final log of the only partition, excluding aborted transactions.
fn final_log(session: &Session) -> Vec<u64> {
    final_log_at(session, "")
}

/// Like `final_log`, for the partition at the given JSON pointer in node state.
fn final_log_at(session: &Session, path: &str) -> Vec<u64> {
    let partition_of =
        |node: &str| state(session, node).pointer(path).expect("the partition should exist").clone();
    let leader =
        partition_of("n1")["leader"].as_str().expect("the partition should have a leader").to_owned();
    let state = partition_of(&leader);
    let entries = state["log"]
        .as_array()
        .expect("the log should be an array")
        .iter()
        .map(|entry| entry.as_str().expect("a log entry should be a string"));
    let (mut log, mut open) = (Vec::new(), Vec::new());
    for entry in entries {
        match entry {
            "A" => open.clear(),
            "C" => log.append(&mut open),
            record => open.push(record[1..].parse().expect("the record value should parse")),
        }
    }
    log.append(&mut open);
    log
}

/// Returns the values acknowledged to the producer, two per command.
fn acked_values(session: &Session) -> Vec<u64> {
    let (mut open, mut stored) = (Vec::new(), Vec::new());
    session.run().replay(1, session.len(), |_, step| {
        let sent_value = |body: &Payload| body.value()["send"]["value"].as_u64();
        match (step.kind, step.op, &step.body) {
            (StepKind::Command, Some(op), Some(body)) => {
                open.extend(sent_value(body).map(|value| (op, value)));
            }
            (StepKind::Reply, Some(op), Some(body)) if body.value() == "stored" => {
                stored.extend(open.iter().filter(|it| it.0 == op).flat_map(|it| [it.1, it.1 + 1]));
            }
            _ => {}
        }
    });
    stored
}

/// Splits the log by the producer incarnation that sent each value.
fn by_incarnation(session: &Session, log: &[u64]) -> BTreeMap<u64, Vec<u64>> {
    let (mut incarnation, mut sent_by) = (0, BTreeMap::new());
    session.run().replay(1, session.len(), |_, step| {
        let value = step.body.as_ref().and_then(|body| body.value()["send"]["value"].as_u64());
        match (step.kind, value) {
            (StepKind::Crash, _) if step.node == Some(NodeId::client(1)) => incarnation += 1,
            (StepKind::Command, Some(value)) => {
                sent_by.extend([(value, incarnation), (value + 1, incarnation)]);
            }
            _ => {}
        }
    });
    let mut groups: BTreeMap<u64, Vec<u64>> = BTreeMap::new();
    for value in log {
        groups.entry(sent_by[value]).or_default().push(*value);
    }
    groups
}

/// A record is delayed by 2.6 s while its producer crashes, restarts and continues. An idempotent producer
/// gets a new ID, so nothing fences the old record. A transactional producer's old epoch would be rejected.
#[test]
fn order_is_not_guaranteed_across_producer_restarts() {
    let late = "r1;s1505;@4200000latency.c1-n2.2637433;@4210000latency.c1-n2.1000-3000;@4700000crash.c1;@4700001restart.c1;\
                @6200000reordering.182033";
    let session = play(&LAB, &format!("queue:eligible-leader-replicas;{late}"), UNTIL_US);
    let log = final_log(&session);
    assert!(!log.is_sorted() && by_incarnation(&session, &log).values().all(|log| log.is_sorted()));
    assert!(!session.properties().iter().any(|it| it.id == "in-order" && it.is_violated()));
}

#[test]
#[ignore = "slow"]
fn verdicts_match_log_oracle() {
    let mut seen = BTreeSet::new();
    let variants =
        ["eligible-leader-replicas", "acks-all", "acks-1", "min-isr-1", "no-idempotence", "fire-and-forget"];
    for variant in variants {
        for seed in oracle_seeds(8) {
            let result = bounded_trial(variant, &[], seed).evaluate();
            let spec = result.run.to_string();
            let violated: BTreeSet<&str> =
                result.properties.iter().filter(|it| it.is_violated()).map(|it| it.id).collect();
            let session = play(&LAB, &spec, UNTIL_US);
            let (log, stored) = (final_log(&session), acked_values(&session));
            assert!(stored.len() > 100, "{spec}");
            let unique: BTreeSet<u64> = log.iter().copied().collect();
            if stored.iter().any(|value| !unique.contains(value)) {
                assert!(
                    violated.contains("committed-kept") || violated.contains("no-gap"),
                    "lost: {violated:?} {spec}"
                );
                seen.insert((variant, "lost"));
            }
            if unique.len() < log.len() {
                assert!(violated.contains("no-duplicate"), "twice: {violated:?} {spec}");
                seen.insert((variant, "twice"));
            } else if by_incarnation(&session, &log).values().any(|log| !log.is_sorted()) {
                assert!(violated.contains("in-order"), "out of order: {violated:?} {spec}");
            }
        }
    }
    let expected = [("acks-1", "lost"), ("fire-and-forget", "lost"), ("no-idempotence", "twice")];
    assert!(expected.iter().all(|it| seen.contains(it)), "{seen:?}");
    assert!(!seen.iter().any(|it| ["eligible-leader-replicas", "acks-all"].contains(&it.0)), "{seen:?}");
}

/// Each command writes an odd value to `payments` and the next value to `orders`.
#[test]
fn transactions_are_atomic_across_topics() {
    let mut count = 0;
    for seed in oracle_seeds(8) {
        let result = bounded_trial("transactional", &[], seed).evaluate();
        let spec = result.run.to_string();
        let session = play(&LAB, &spec, UNTIL_US);
        let topic = |name: &str| -> BTreeSet<u64> {
            final_log_at(&session, &format!("/partitions/{name}")).into_iter().collect()
        };
        let (orders, payments) = (topic("orders-0"), topic("payments-0"));
        assert_eq!(payments.iter().map(|value| value + 1).collect::<BTreeSet<_>>(), orders, "{spec}");
        assert!(!result.properties.iter().any(|it| it.id == "atomic" && it.is_violated()), "{spec}");
        count += orders.len();
    }
    assert!(count > 300, "{count}");
}

/// Under faults, the consumer's final sum is at most, at least or exactly the log's sum, depending on the
/// commit mode.
#[test]
fn commit_mode_determines_delivery_semantics() {
    let (mut undercounts, mut overcounts) = (0, 0);
    for seed in 0..12 {
        for mode in ["before", "after", "together"] {
            let mut run = bounded_trial("eligible-leader-replicas", &[("offset_commit", mode)], seed).spec();
            // Keep polling until the consumer catches up.
            let polls = (0..30).map(|poll| format!(";@{}do.c2.poll", 10_000_000 + poll * 100_000));
            run = (run.to_string() + &polls.collect::<String>()).parse().expect("the run spec should parse");
            let session = play(&LAB, &run.to_string(), UNTIL_US);
            let (sum, total) =
                (state(&session, "c2")["sum"].as_u64(), final_log(&session).iter().sum::<u64>());
            let sum = sum.expect("the consumer should have a sum");
            match mode {
                "before" => undercounts += u32::from(sum < total),
                "after" => overcounts += u32::from(sum > total),
                _ => assert_eq!(sum, total, "{run}"),
            }
            assert!(mode == "before" || sum >= total, "{run}: {sum} of {total}");
            assert!(mode == "after" || sum <= total, "{run}: {sum} of {total}");
        }
    }
    assert!(undercounts > 0 && overcounts > 0, "{undercounts} {overcounts}");
}

/// Ownership is checked when a commit arrives, not when it becomes durable.
#[test]
fn only_current_owner_can_commit() {
    let is_violated = |spec: &str| {
        play(&LAB, spec, UNTIL_US).properties().iter().any(|it| it.id == "one-owner" && it.is_violated())
    };
    // n1 resumes, accepts c2's commits and reassigns its partition to c3 before any write completes.
    assert!(!is_violated(
        "queue:eligible-leader-replicas;r1;s2;consumers=2;@400000pause.n1;@1200000resume.n1"
    ));
    // Duplicates of an old heartbeat and commit from c2 arrive after c3 has taken over the partition.
    let late = "r1;s1;sends=0;consumers=2;partitions=2;work_us=100000;latency_us=2000-2000;@50000do.c1.send.1.1;\
                @100000do.c2.poll;@150000do.c3.poll;@171000duplicate.c2-n1.4;@171000delay.c2-n1.4.341000;\
                @211000duplicate.c2-n1.5;@211000delay.c2-n1.5.303000;@400000do.c1.send.3.1;@400001do.c3.poll";
    assert!(!is_violated(&format!("queue:eligible-leader-replicas;{late}")));
    let late = late.replace("r1;s1;", "r1;s1;without=member-epoch;");
    assert!(is_violated(&format!("queue:eligible-leader-replicas;{late}")));
}

/// A variant's own preset never violates its assumptions.
#[test]
fn flawed_settings_violate_correct_variant_assumptions() {
    let violates_assumptions = |spec: &str| {
        let session = open(&LAB, spec);
        assumptions::violations(&session, 0).iter().any(|it| matches!(it, AssumptionViolation::Setting(..)))
    };
    for variant in LAB.variants {
        let id = variant.info().id;
        assert!(!violates_assumptions(&format!("queue:{id};r1;s1")), "{id}");
    }
    let [eligible, flushed, transactional] = ["eligible-leader-replicas", "acks-all", "transactional"];
    for variant in [eligible, flushed, transactional] {
        for overrides in ["acks=1", "acks=0", "unclean=true", "offset_reset=latest", "offset_commit=before"] {
            assert!(
                violates_assumptions(&format!("queue:{variant};r1;s1;{overrides}")),
                "{variant} {overrides}"
            );
        }
    }
    let others = [
        (eligible, "idempotence=false", true),
        (transactional, "idempotence=false", false),
        (eligible, "min_isr=1", true),
        (flushed, "min_isr=1", false),
        (flushed, "flush=os", true),
        (transactional, "isolation=read_uncommitted", true),
        ("work-queue", "delivery_limit=1", true),
        ("confirms", "delivery_limit=1", false),
    ];
    for (variant, overrides, expected) in others {
        assert_eq!(
            violates_assumptions(&format!("queue:{variant};r1;s1;{overrides}")),
            expected,
            "{variant} {overrides}"
        );
    }
}

#[test]
fn more_topics_than_partitions_is_rejected() {
    let error = open_link(&LAB, "queue:eligible-leader-replicas;r1;s1;topics=3")
        .err()
        .expect("the settings should be rejected");
    let message = error.message(Lang::En);
    assert!(message.contains("topics") && message.contains("partitions=1"), "{message}");
}

#[test]
fn backlog_after_a_repair_counts_until_the_group_advances_or_stops_polling() {
    let verdict = |spec, until_us| verdict_on(&stale_verdicts::play(&LAB, spec, until_us), "group-advances");
    let restarted = "queue:acks-all;r1;s7;@1000000crash.c2;@2000000restart.c2";
    assert!(verdict(restarted, 2_001_000).is_undecided());
    assert!(verdict(restarted, 4_000_000).is_satisfied());
    let unpolled = "queue:acks-all;r1;s7;sends=0;@300000do.c1.send.1.2;@400000do.c2.poll;\
                    @1000000crash.c2;@1100000do.c1.send.3.2;@2000000restart.c2";
    assert!(verdict(unpolled, 2_500_000).is_undecided());
    assert!(verdict(unpolled, 6_000_000).is_satisfied());
}

#[test]
fn crashed_worker_and_publisher_keep_their_roles() {
    let session = play(&LAB, "queue:work-queue;r1;s1;@1000crash.n1;@2000crash.n2;@3000crash.c1", 10_000);
    assert_eq!(
        ["n1", "n2", "c1"].map(|id| state(&session, id)["role"].clone()),
        ["broker", "worker", "publisher"]
    );
}
