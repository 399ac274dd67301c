//! Tests of the `range` variant: an oracle for its scans, and the figures in its diagram.

use faultscope_conformance::testing::{
    body_of, observe, oracle_seeds, random_trial, session_at, step_notes, texts_at, violations_of,
};
use faultscope_protocol::ring::{Command, Note, Reply, key_name};
use faultscope_sim::StepKind;

use super::LAB;

/// What the oracle found in the scans of one run.
#[derive(Default)]
struct Scans {
    has_missing_key: bool,
    has_duplicate: bool,
    /// The number of scans that completed while a range was moving.
    during_moves: usize,
}

/// Judges every scan from the complete history of commands and replies, by key name, and asserts that the monitor agrees.
fn judge(spec: &str) -> Scans {
    let mut acknowledged: Vec<(u64, String)> =
        (1001..=1012).map(|number| (0, format!("order-{number}"))).collect();
    let (mut started, mut is_moving, mut scans) = (Vec::new(), false, Scans::default());
    let run = observe(&LAB, spec, 6_000_000, |_, step| {
        for note in step_notes::<Note>(step) {
            is_moving = (is_moving || matches!(note, Note::ChangeStarted { .. }))
                && !matches!(note, Note::ChangeFinished { .. });
        }
        if let Some(Command::Scan { orders }) = body_of(step, StepKind::Command) {
            started.push((
                step.op,
                step.number,
                format!("order-{}", orders.first)..=format!("order-{}", orders.last),
            ));
        }
        match body_of(step, StepKind::Reply) {
            Some(Reply::Stored { key, .. }) => acknowledged.push((step.number, key_name(*key))),
            Some(Reply::Scanned { keys, .. }) => {
                let (_, start, interval) = started
                    .iter()
                    .find(|(op, ..)| *op == step.op)
                    .expect("a reply should follow its command");
                let names: Vec<String> = keys.iter().map(|&key| key_name(key)).collect();
                assert!(names.is_sorted() && names.iter().all(|name| interval.contains(name)), "{spec}");
                let mut due = acknowledged.iter().filter(|(at, name)| at < start && interval.contains(name));
                scans.has_missing_key |= due.any(|(_, name)| !names.contains(name));
                scans.has_duplicate |= names.windows(2).any(|pair| pair[0] == pair[1]);
                scans.during_moves += usize::from(is_moving);
            }
            _ => {}
        }
    });
    assert_eq!(
        violations_of(&run).contains("scan-once"),
        scans.has_missing_key || scans.has_duplicate,
        "{spec}"
    );
    scans
}

fn judge_random_runs(overrides: &[(&str, &str)], seeds: u64) -> Vec<Scans> {
    let spec = |seed| random_trial(&LAB, "range", overrides, seed, 6_000_000).spec().to_string();
    oracle_seeds(seeds).map(|seed| judge(&spec(seed))).collect()
}

#[test]
fn scans_are_exact_during_moves_under_faults() {
    let runs = judge_random_runs(&[], 20);
    assert!(runs.iter().all(|scans| !scans.has_missing_key && !scans.has_duplicate));
    let during_moves: usize = runs.iter().map(|scans| scans.during_moves).sum();
    assert!(during_moves >= 5 * runs.len(), "{during_moves}");
}

#[test]
fn scans_repeat_or_miss_keys_without_their_rules() {
    assert!(judge_random_runs(&[("without", "scan-owned")], 10).iter().any(|scans| scans.has_duplicate));
    for rule in ["pending-ranges", "copy-then-switch"] {
        assert!(
            judge_random_runs(&[("without", rule)], 10).iter().any(|scans| scans.has_missing_key),
            "{rule}"
        );
    }
}

#[test]
fn scan_must_return_every_key_of_an_insert() {
    // Only the last of the six keys is named in the reply, and it is outside the scan.
    let spec = "ring:range;r1;s1;reads=none;@10000do.c1.insert.1013.6.none;@500000crash.n3;@510000wipe.n3;\
                @520000restart.n3;@600000do.c1.scan.1013.3.none";
    assert!(violations_of(&observe(&LAB, spec, 1_000_000, |_, _| ())).contains("scan-once"));
}

#[test]
fn diagram_compares_ranges_with_hashing() {
    let spec =
        "ring:range;r1;s1;clients=1;reads=none;@10000do.c1.scan.1002.4.none;@100000do.c1.insert.1013.6.none";
    let session = session_at(&LAB, spec, 500_000);
    let count = |size, text: &str| texts_at(&session, size).iter().filter(|shown| *shown == text).count();
    for (size, text, expected) in [
        ((870.0, 570.0), "A scan of 1002–1005 asks 1 server", 1),
        ((870.0, 570.0), "A scan of 1002–1005 asks 3 servers", 1),
        ((870.0, 570.0), "0 new writes", 2),
        ((870.0, 570.0), "6 new writes: hot spot", 1),
        ((870.0, 570.0), "1 new write", 1),
        ((870.0, 570.0), "2 new writes", 1),
        ((870.0, 570.0), "3 new writes", 1),
        ((870.0, 570.0), "db-1", 2),
        ((344.0, 320.0), "Scan: 1 server", 1),
        ((344.0, 320.0), "Writes: 3 servers", 1),
        ((344.0, 320.0), "18", 2),
    ] {
        assert_eq!(count(size, text), expected, "{text}");
    }
}
