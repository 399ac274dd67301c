//! Tests the labels of a crowd of messages.

use faultscope_conformance::legibility::{assert_legible, view_lesson};

use crate::reference_lab;

/// All nine servers campaign at once, which puts 72 requests in flight.
#[test]
fn crowd_has_a_label_for_each_type() {
    let fire = (1..=9).map(|server| format!("  do fire.n{server}.0\n")).collect::<Vec<_>>().concat();
    let text = format!(
        "run raft:basic;r1;s1;servers=9;clients=0\nstep\n  until time >= 1ms\n{fire}  until time >= 80ms\n  text: Votes.\n"
    );
    let viewings = view_lesson(reference_lab(), &text);
    assert!(viewings.iter().all(|(_, viewing)| viewing.messages.len() > 72));
    assert_legible(&viewings);
}
