//! Tests of the rate limiters, of their monitors against an oracle, and of their diagram.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    DESKTOP, any_contains, body_of, observe, oracle_seeds, random_trial, sent_messages, session_at, texts_at,
    triggered_properties,
};
use faultscope_core::NodeId;
use faultscope_protocol::balance::Message;
use faultscope_sim::{Action, StepKind};
use lab_balance::LAB;

const RATE: i64 = 10;
const SIZE: i64 = 6;

/// Returns whether the last of these times exceeds the bucket's bound, by trying every interval that ends there.
fn exceeds_bucket(times_us: &[i64]) -> bool {
    let Some(last_us) = times_us.last() else { return false };
    (1..)
        .zip(times_us.iter().rev())
        .any(|(count, at_us)| (count - SIZE) * 1_000_000 > RATE * (last_us - at_us))
}

fn exceeds_window(times_us: &[i64]) -> bool {
    let seconds = times_us.iter().map(|at_us| at_us.div_euclid(1_000_000));
    seconds.clone().filter(|&second| Some(second) == seconds.clone().next_back()).count() as i64 > RATE
}

/// The oracle reads only messages, and must name the same step as each monitor.
#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    let cases = ["fixed-window", "token-bucket"].map(|kind| ["none", "rate-limit"].map(|rule| (kind, rule)));
    for (seed, (kind, without)) in oracle_seeds(16).zip(cases.into_iter().flatten().cycle()) {
        let limits = [("limit_per_s", "10"), ("bucket_size", "6"), ("balancers", "2")];
        let settings = [&limits[..], &[("limiter", kind), ("without", without)]].concat();
        let spec = random_trial(&LAB, "rate-limit", &settings, seed, 6_000_000).spec().to_string();
        let exceeds = if kind == "fixed-window" { exceeds_window } else { exceeds_bucket };
        let (mut all_us, mut own_us) = (Vec::new(), BTreeMap::<NodeId, Vec<i64>>::new());
        let mut found = BTreeMap::new();
        let run = observe(&LAB, &spec, 6_000_000, |state, step| {
            if let Some(Action::Clock { node, .. } | Action::StepClock { node, .. } | Action::Restart(node)) =
                &step.action
            {
                own_us.remove(node);
            }
            let is_request = |body: &Message| matches!(body, Message::Request { .. });
            let is_admitted = body_of(step, StepKind::Deliver).is_some_and(is_request)
                && sent_messages(step).any(is_request);
            let Some(node) = step.node.and_then(|id| state.world.node(id)).filter(|_| is_admitted) else {
                return;
            };
            let times_us = own_us.entry(node.id).or_default();
            times_us.push(node.clock.wall_us(step.at_us));
            all_us.push(step.at_us.cast_signed());
            for (id, is_exceeded) in
                [("within-limit", exceeds(times_us)), ("over-rate", exceeds_bucket(&all_us))]
            {
                if is_exceeded {
                    found.entry(id).or_insert(step.number);
                }
            }
        });
        for id in ["within-limit", "over-rate"] {
            let property = run.head().properties.iter().find(|property| property.id == id).expect(id);
            assert_eq!(
                property.status.step_and_time().map(|(step, _)| step),
                found.get(id).copied(),
                "{id}: {spec}"
            );
        }
        assert_eq!(found.contains_key("within-limit"), without != "none", "{spec}");
        seen.insert(found.contains_key("over-rate"));
    }
    assert_eq!(seen.len(), 2, "some runs should stay within the bucket's bound, and some exceed it");
}

/// Two bursts of 15 arrive 100 ms apart, on either side of a window's end.
#[test]
fn bursts_around_a_boundary_get_what_the_limiter_and_its_faults_allow() {
    for (kind, faults, admitted, caption) in [
        ("fixed-window", "", 20, "fixed window: 10 of 10 used"),
        ("token-bucket", "", 11, "token bucket: 0 of 10 left"),
        ("token-bucket", "@990000crash.n1;@995000restart.n1;", 20, "token bucket: 0 of 10 left"),
        ("token-bucket", "@990000step.n1.500000;", 16, "token bucket: 0 of 10 left"),
        ("token-bucket", "@990000step.n1.-5000000;", 10, "token bucket: 0 of 10 left"),
        ("token-bucket", "@990000do.n1.limit.fixed-window;", 20, "fixed window: 10 of 10 used"),
    ] {
        let spec = format!(
            "balance:rate-limit;r1;s1;requests=0;latency_us=1000-1000;limiter={kind};limit_per_s=10;bucket_size=10;\
             @950000do.c1.burst.15;{faults}@1050000do.c1.burst.15"
        );
        let texts = texts_at(&session_at(&LAB, &spec, 1_100_000), DESKTOP);
        for text in [&format!("{admitted} admitted in 200 ms"), caption] {
            assert!(any_contains(&texts, text), "{spec}: {texts:?}");
        }
        let expected: &[&str] = if admitted > 11 { &["over-rate"] } else { &[] };
        assert_eq!(triggered_properties(&LAB, &spec, 1_100_000), expected, "{spec}");
    }
}
