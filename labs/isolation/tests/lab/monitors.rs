//! Tests of the monitors against oracles that see the whole run.

use std::collections::BTreeSet;

use faultscope_conformance::testing::{
    observe, oracle_seeds, random_trial, session_at, step_notes, violated_properties,
};
use faultscope_lab::i18n::Lang;
use faultscope_protocol::isolation::{Note, TxnId};
use faultscope_sim::{MonitorStatus, SimState, Step};
use lab_isolation::LAB;
use lab_isolation::checker::{Anomaly, Scope};

use super::checker::history;
use super::oracle::{Log, Operation};

/// Variants, each with a rule to disable.
const CASES: [(&str, Option<&str>); 9] = [
    ("repeatable-read", None),
    ("serializable", None),
    ("two-phase-locking", None),
    ("write-skew", None),
    ("lost-update", None),
    ("early-unlock", None),
    ("repeatable-read", Some("snapshot")),
    ("repeatable-read", Some("read-committed")),
    ("read-committed", Some("read-committed")),
];

/// Returns runs of random transactions under random faults.
fn random_runs(seeds: u64, until_us: u64) -> impl Iterator<Item = String> {
    CASES.into_iter().flat_map(move |(id, rule)| {
        oracle_seeds(3 * seeds).map(move |seed| {
            let overrides = [("scenario", "random")].into_iter().chain(rule.map(|rule| ("without", rule)));
            random_trial(&LAB, id, &Vec::from_iter(overrides), seed, until_us).spec().to_string()
        })
    })
}

/// Appends a step's operations to `log`, and returns whether a transaction ended.
fn record(log: &mut Log, step: &Step) -> bool {
    let id = |txn: TxnId| u64::from(txn.number) * 10 + u64::from(txn.session);
    let start = log.0.len();
    for note in step_notes::<Note>(step) {
        match *note {
            Note::Read { txn, ref versions } => {
                for version in versions {
                    log.read(id(txn), version.key.index, version.writer.map_or(0, id));
                }
            }
            Note::Wrote { txn, version } => {
                log.0.push((id(txn), Operation::Write { key: version.key.index }));
            }
            Note::Committed { txn, .. } => log.0.push((id(txn), Operation::Commit)),
            Note::Aborted { txn, .. } => log.0.push((id(txn), Operation::Abort)),
            _ => {}
        }
    }
    log.0[start..].iter().any(|entry| matches!(entry.1, Operation::Commit | Operation::Abort))
}

fn has_dirty_read(log: &Log) -> bool {
    log.0.iter().enumerate().any(|(position, &(reader, operation))| {
        let Operation::Read { value: Some(write), .. } = operation else { return false };
        let writer = log.0[write].0;
        writer != reader && !log.0[..position].contains(&(writer, Operation::Commit))
    })
}

/// Compares the monitors with `holds` whenever a transaction ends, until the first violation. Returns the properties
/// that were violated.
fn compare(seeds: u64, until_us: u64, holds: fn(&Log, &str) -> Option<bool>) -> Vec<&'static str> {
    let mut violated = BTreeSet::new();
    for spec in random_runs(seeds, until_us) {
        let (mut log, mut is_over) = (Log::default(), false);
        observe(&LAB, &spec, until_us, |state: &SimState, step| {
            if is_over || !record(&mut log, step) {
                return;
            }
            for property in &state.properties {
                let Some(holds) = holds(&log, property.id) else { continue };
                assert_eq!(property.is_violated(), !holds, "{spec}: {} at step {}", property.id, step.number);
                violated.extend((!holds).then_some(property.id));
                is_over |= !holds;
            }
        });
    }
    violated.into_iter().collect()
}

#[test]
fn monitors_agree_with_brute_force() {
    let violated = compare(12, 500_000, |log, property| match property {
        "no-dirty-reads" => Some(!has_dirty_read(log)),
        // A dirty read is not an anomaly of the committed transactions until its writer ends.
        _ if log.committed().len() > 7 || has_dirty_read(log) => None,
        "serializable" => Some(log.is_serializable()),
        "snapshot-isolation" => Some(log.is_snapshot_isolated()),
        _ => None,
    });
    assert_eq!(violated, ["no-dirty-reads", "serializable", "snapshot-isolation"]);
}

#[test]
fn forgetting_transactions_does_not_change_verdicts() {
    let violated = compare(4, 3_000_000, |log, property| {
        let finding = || history(log).graph(Scope::Committed).verdict().err();
        match property {
            "serializable" => Some(finding().is_none()),
            "snapshot-isolation" => {
                Some(finding().is_none_or(|finding| finding.anomaly >= Anomaly::WriteSkew))
            }
            _ => None,
        }
    });
    assert_eq!(violated, ["serializable", "snapshot-isolation"]);
}

/// T2 ends before T3 begins, and T4 ends after T1, so only the edge from T1 keeps T2 in the monitor's history.
#[test]
fn a_cycle_may_include_a_transaction_that_overlaps_no_active_one() {
    let schedule = [("schedule", "r1(y) w2(y=1) c2 r3(y) w1(x=1) c1 r4(z) c4 r3(x) c3")];
    let mut spec = random_trial(&LAB, "write-skew", &schedule, 1, 1).spec();
    spec.actions.clear();
    assert_eq!(violated_properties(&LAB, &spec.to_string(), 2), ["serializable"]);
}

#[test]
fn an_abandoned_transaction_does_not_exhaust_the_monitor() {
    let spec =
        "isolation:serializable;r1;s1;scenario=counter;think_us=1000;idle_timeout_us=600000000;@4000crash.c1";
    let run = observe(&LAB, spec, 15_000_000, |_, _| {});
    let property = &run.head().properties[0];
    assert!(property.premise_count > 250 && !matches!(property.status, MonitorStatus::LimitExceeded { .. }));
}

#[test]
fn waiting_for_the_user_is_not_a_stall() {
    let spec =
        "isolation:two-phase-locking;r1;s1;automatic=off;@10000do.c1.next;@30000do.c2.next;@50000do.c1.next";
    assert_eq!(violated_properties(&LAB, spec, 20), [""; 0]);
}

#[test]
fn a_commit_survives_a_crash_but_not_the_loss_of_the_disk() {
    for (wipe, violated) in [("", &[][..]), ("@210000wipe.n1;", &["durable"])] {
        let spec = format!("isolation:serializable;r1;s1;@200000crash.n1;{wipe}@220000restart.n1");
        assert_eq!(violated_properties(&LAB, &spec, 2), violated);
    }
}

/// Only commits make the database abort an idle transaction, so rollbacks can exhaust the monitor.
#[test]
fn an_exhausted_monitor_is_undecided() {
    let mut spec = "isolation:serializable;r1;s1;automatic=off;@1000do.c1.next;@2000do.c2.next".to_owned();
    for round in 1..=201 {
        spec += &format!(";@{0}000do.c2.abort;@{0}500do.c2.retry", 30 * round);
    }
    let session = session_at(&LAB, &spec, 7_000_000);
    let summary = faultscope_export::summary(&session, session.run().head().world.steps()).format(Lang::En);
    assert!(summary.contains("not yet decided: serializable"), "{summary}");
}
