//! Tests of the cache lab.

mod load;
mod monitors;
mod orders;
mod skills;
mod view;

use faultscope_conformance::testing::{session_at, state_of, texts_at};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use serde_json::Value;

faultscope_conformance::tests!(lab_cache::LAB);

/// Returns the run in which `actions` follow each other at intervals of 10 ms. A bare node takes its next step.
fn stepped(variant_and_settings: &str, actions: &str) -> String {
    let (variant, settings) = variant_and_settings.split_once(';').unwrap_or((variant_and_settings, ""));
    let action = |(word, number): (&str, u64)| match word.contains('.') {
        true => format!(";@{number}0000{word}"),
        false => format!(";@{number}0000do.{word}.next"),
    };
    let actions = String::from_iter(actions.split_whitespace().zip(1..).map(action));
    format!("cache:{variant};r1;s1;automatic=off;{settings}{actions}").replace(";;", ";")
}

/// Returns whether the cache has another price than the primary.
fn is_stale(session: &Session) -> bool {
    let [cached, current] = [1, 2].map(|number| state_of(session, NodeId::server(number))["price"].clone());
    !cached.is_null() && cached != current
}

fn summary(session: &Session, key: &str) -> Value {
    session.variant().summary(&session.run().state_after(session.step()), session.settings())[key].clone()
}

#[test]
fn wiping_a_running_node_keeps_its_drawn_data() {
    let texts = |spec| texts_at(&session_at(&lab_cache::LAB, spec, 1_500_001), (760.0, 520.0));
    assert_eq!(texts("cache:lease;r1;s1;@1500000wipe.n2"), texts("cache:lease;r1;s1"));
}
