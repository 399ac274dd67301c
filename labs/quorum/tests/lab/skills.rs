//! The quorum rules, applied to the figures.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_quorum::{LAB, SKILLS};

/// A read returns the highest version among the first R responses.
fn read(shown: &Shown<'_>) -> Response {
    let mut responses = Vec::from_iter(shown.table(0).rows.iter().filter(|row| !row[0][0].is_down));
    responses.sort_by_key(|row| numbers(label(&row[3][0])));
    let quorum = responses.get(..numbers(shown.prompt)[1] as usize).unwrap_or_default();
    let newest = quorum.iter().max_by_key(|row| numbers(label(&row[2][0])));
    shown.select(|choice| choice == newest.map_or("An error", |row| label(&row[1][0])))
}

/// A request needs R or W live replicas on its own side.
fn partition(shown: &Shown<'_>) -> Response {
    shown.select(|request| {
        let needed = numbers(shown.prompt)[if request.ends_with("reads") { 1 } else { 2 }];
        let side = shown.table(0).rows.iter().filter(|row| row[1].iter().any(|item| label(item) == request));
        side.flat_map(|row| &row[0]).filter(|replica| !replica.is_down).count() as u64 >= needed
    })
}

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("read", read), ("partition", partition)]);
}
