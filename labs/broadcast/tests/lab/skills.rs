//! The delivery rules of best-effort, FIFO and causal broadcast.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_broadcast::{LAB, SKILLS};

#[test]
#[ignore = "slow"]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("best-effort", best_effort), ("fifo", fifo), ("causal", causal)]);
}

#[test]
#[should_panic(expected = "disagree: broadcast/fifo/0")]
fn delivering_every_arrival_is_wrong() {
    check_lab(
        &LAB,
        SKILLS,
        &[("best-effort", best_effort), ("fifo", |shown| shown.select(|_| true)), ("causal", causal)],
    );
}

#[test]
#[should_panic(expected = "disagree: broadcast/causal/0")]
fn fifo_rule_is_wrong_for_causal_broadcast() {
    check_lab(&LAB, SKILLS, &[("best-effort", best_effort), ("fifo", fifo), ("causal", fifo)]);
}

fn best_effort(shown: &Shown<'_>) -> Response {
    let sends = match shown.caption(0) {
        fate if fate.contains("before the first") => 1,
        fate if fate.contains("after one") => 2,
        _ => u64::MAX,
    };
    let rows = &shown.table(0).rows;
    shown.select(|name| {
        rows.iter().any(|row| label(&row[0][0]) == name && numbers(label(&row[1][0]))[0] < sends)
    })
}

const SENDERS: [&str; 3] = ["Alice", "Bob", "Carol"];

/// Returns whether each of a sender's first `count` messages was delivered before or has arrived since.
fn has_received(shown: &Shown<'_>, sender: usize, count: u64) -> bool {
    (numbers(shown.caption(0))[sender] + 1..=count)
        .all(|sequence| shown.choices.contains(&format!("{} #{sequence}", SENDERS[sender]).as_str()))
}

fn fifo(shown: &Shown<'_>) -> Response {
    shown.select(|name| {
        let sender = SENDERS.iter().position(|sender| name.starts_with(sender));
        has_received(shown, sender.expect("the sender should be known"), numbers(name)[0])
    })
}

/// A vector covers the message's whole causal past, so no order of delivery has to be found.
fn causal(shown: &Shown<'_>) -> Response {
    shown.select(|name| {
        let row = shown.table(0).rows.iter().find(|row| label(&row[1][0]) == name);
        let vector = numbers(label(&row.expect("the message should be listed")[2][0]));
        vector.into_iter().enumerate().all(|(sender, count)| has_received(shown, sender, count))
    })
}
