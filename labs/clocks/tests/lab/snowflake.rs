//! Tests of Snowflake ids: worked examples, and the monitors against an oracle.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    notes_of, observe, oracle_seeds, play, random_trial, sent_messages, verdict_on,
};
use faultscope_protocol::clocks::snowflake::{Id, Message, Note};
use lab_clocks::LAB;

/// Returns the first worker's answers from 130 to 230 ms.
fn answers(variant: &str, changes: &str) -> String {
    let notes = notes_of::<Note>(&LAB, &format!("clocks:{variant};r1;s1;{changes}"), 230_000).into_iter();
    let recent = notes.filter(|(at_ms, node, _)| *at_ms >= 130 && node.number() == 1);
    let answers = recent.filter_map(|(.., note)| match note {
        Note::Issued { id } => Some(id.to_string()),
        Note::Refused { behind_ms } => Some(format!("wait-{behind_ms}")),
        Note::Exhausted => Some("full".to_owned()),
        Note::Reserved { .. } => None,
    });
    answers.collect::<Vec<_>>().join(" ")
}

#[test]
fn fields_are_packed_from_the_timestamp_down() {
    assert_eq!(Id { timestamp_ms: 1, worker: 2, sequence: 3 }.number(), 0x40_2003);
    assert_eq!(Id { timestamp_ms: (1 << 41) - 1, worker: 1_023, sequence: 4_095 }.number(), i64::MAX.into());
}

#[test]
fn each_safeguard_survives_one_more_fault() {
    let step = "@135000step.n1.-60000";
    let restart = &format!("{step};@136000crash.n1;@137000restart.n1");
    let (repeated, refused) =
        ("85·1·0 105·1·0 125·1·0 145·1·0 165·1·0", "wait-40 wait-20 125·1·1 145·1·0 165·1·0");
    assert_eq!(answers("trusted-clock", step), repeated);
    assert_eq!(answers("volatile-timestamp", step), refused);
    assert_eq!(answers("volatile-timestamp", restart), repeated);
    assert_eq!(answers("snowflake", step), refused);
    assert_eq!(answers("snowflake", restart), "wait-140 wait-120 wait-100 wait-80 wait-60");
}

#[test]
fn a_full_sequence_is_refused_or_wraps() {
    let burst = "max_sequence=1;@130000pause.n1;@210000resume.n1";
    assert_eq!(answers("snowflake", burst), "210·1·0 210·1·1 full full 225·1·0");
    let wrapped = answers("snowflake", &format!("without=limit-sequence;{burst}"));
    assert_eq!(wrapped, "210·1·0 210·1·1 210·1·0 210·1·1 225·1·0");
}

#[test]
fn a_step_beyond_the_remembered_ids_leaves_uniqueness_undecided() {
    let session = play(&LAB, "clocks:trusted-clock;r1;s1;@4000000step.n1.-3000000", 5_000_000);
    assert!(verdict_on(&session, "unique-ids").is_undecided());
    assert!(verdict_on(&session, "increasing-ids").is_violated());
}

/// The oracle keeps every number that a worker has sent, whereas the monitors keep a few ids from notes.
#[test]
fn monitors_agree_with_an_oracle_under_random_faults() {
    let mut violated = BTreeSet::new();
    for id in ["snowflake", "volatile-timestamp", "trusted-clock"] {
        for seed in oracle_seeds(20) {
            let trial = random_trial(&LAB, id, &[("latency_us", "1000-9000")], seed, 8_000_000);
            let spec = trial.spec().to_string();
            let (mut senders, mut first_us) = (BTreeMap::new(), [None; 2]);
            let run = observe(&LAB, &spec, trial.until_us, |_, step| {
                for message in sent_messages::<Message>(step) {
                    let Message::NewId { id } = message else { continue };
                    let is_late = senders.range(id.number()..).any(|(_, sender)| *sender == step.node);
                    let is_repeated = senders.insert(id.number(), step.node).is_some();
                    for (at_us, is_wrong) in first_us.iter_mut().zip([is_repeated, is_late]) {
                        *at_us = at_us.or(is_wrong.then_some(step.at_us));
                    }
                }
            });
            assert!(senders.len() > 100, "{spec}");
            for (property, expected_us) in run.head().properties.iter().zip(first_us) {
                assert_eq!(property.status.step_and_time().map(|(_, at_us)| at_us), expected_us, "{spec}");
                violated.extend(expected_us.map(|_| (id, property.id)));
            }
        }
    }
    assert!(violated.iter().all(|(id, _)| *id != "snowflake"), "{violated:?}");
    assert!(violated.contains(&("trusted-clock", "unique-ids")), "{violated:?}");
    assert!(violated.contains(&("trusted-clock", "increasing-ids")), "{violated:?}");
}
