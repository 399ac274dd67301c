//! The rules of compensation and idempotence.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_saga::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("compensation", compensation), ("retries", retries)]);
}

fn compensation(shown: &Shown<'_>) -> Response {
    let fates = shown.table(0).rows.iter().map(|row| label(&row[2][0]));
    let count = fates.enumerate().find_map(|(index, fate)| match fate {
        _ if fate.contains("rejects") => Some(index),
        _ if fate.contains("lost") => Some(index + 1),
        _ => None,
    });
    Response::Choices((0..count.unwrap_or(0)).collect())
}

fn retries(shown: &Shown<'_>) -> Response {
    let delivered = shown.table(0).rows.iter().filter(|row| label(&row[2][0]) != "request lost");
    let mut applied = Vec::from_iter(delivered.map(|row| (label(&row[0][0]), label(&row[1][0]))));
    if shown.prompt.contains("is idempotent") {
        applied.dedup();
    }
    let total = |kind| {
        applied
            .iter()
            .filter(|(_, request)| request.starts_with(kind))
            .map(|(_, request)| numbers(request)[0])
            .sum::<u64>()
    };
    Response::Number(numbers(shown.prompt)[0] + total("refund") - total("charge"))
}
