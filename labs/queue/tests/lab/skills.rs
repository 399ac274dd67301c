//! Oracles for the skills of message queues.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_queue::{LAB, SKILLS};

/// The high watermark is the least log end offset in the ISR.
fn high_watermark(shown: &Shown<'_>) -> Response {
    let (_, isr) = shown.caption(0).split_once("ISR").expect("the caption should list the ISR");
    let in_sync = shown.table(0).rows.iter().filter(|row| isr.contains(label(&row[0][0])));
    Response::Number(in_sync.map(|row| row.len() as u64 - 1).min().expect("the leader should be in sync"))
}

/// At-least-once delivery repeats the processed part of the open batch, and at-most-once delivery skips the rest.
fn consumer_crash(shown: &Shown<'_>) -> Response {
    let batch = &shown.table(0).rows[1];
    shown.select(|record| {
        let [is_fetched, is_processed] =
            [1, 2].map(|column| batch[column].iter().any(|item| numbers(label(item)) == numbers(record)));
        match shown.caption(0) {
            policy if policy.contains("after processing") => is_processed,
            policy if policy.contains("before processing") => is_fetched && !is_processed,
            _ => false,
        }
    })
}

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("high-watermark", high_watermark), ("consumer-crash", consumer_crash)]);
}
