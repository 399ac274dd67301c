//! Oracles for the skills, which answer from the question alone.

use faultscope_conformance::skills::{Shown, check_lab, label};
use faultscope_practice::Response;
use lab_ball::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("messages", messages), ("catches", catches)]);
}

/// Returns the number of attempts whose `Ball` arrives.
fn arrivals(shown: &Shown<'_>) -> u64 {
    shown.table(0).rows.iter().filter(|row| label(&row[1][0]) != "Ball is lost").count() as u64
}

fn messages(shown: &Shown<'_>) -> Response {
    Response::Number(shown.table(0).rows.len() as u64 + arrivals(shown))
}

fn catches(shown: &Shown<'_>) -> Response {
    Response::Number(if shown.prompt.contains("discards duplicates") { 1 } else { arrivals(shown) })
}
