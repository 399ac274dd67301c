//! The textbook rules for CRDTs and consistency guarantees.

use faultscope_conformance::skills::{Oracle, Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_crdt::{LAB, SKILLS};

fn check(sets: Oracle, counters: Oracle) {
    check_lab(&LAB, SKILLS, &[("merge-sets", sets), ("merge-counters", counters), ("baseball", baseball)]);
}

#[test]
fn answers_follow_the_rules() {
    check(observed_remove, |shown| counter(shown, u64::max));
}

#[test]
#[should_panic(expected = "disagree: crdt/merge-sets/0")]
fn letting_any_tombstone_win_is_wrong() {
    check(|shown| shown.select(|item| tags(shown, item, true).is_empty()), |shown| counter(shown, u64::max));
}

#[test]
#[should_panic(expected = "disagree: crdt/merge-counters/0")]
fn adding_entries_is_wrong() {
    check(observed_remove, |shown| counter(shown, |ours, theirs| ours + theirs));
}

/// Returns an item's tombstones, or its other tags, on both replicas.
fn tags<'a>(shown: &'a Shown<'_>, item: &str, is_tombstone: bool) -> Vec<&'a str> {
    let rows = shown.table(0).rows.iter().filter(|row| label(&row[0][0]) == item);
    let tags = rows.flat_map(|row| &row[1..]).flatten().filter(|tag| tag.is_dashed == is_tombstone);
    tags.map(|tag| label(tag).trim_start_matches('×')).collect()
}

fn observed_remove(shown: &Shown<'_>) -> Response {
    shown.select(|item| tags(shown, item, false).iter().any(|tag| !tags(shown, item, true).contains(tag)))
}

fn counter(shown: &Shown<'_>, merge: fn(u64, u64) -> u64) -> Response {
    let total = |row: usize| -> u64 {
        let [ours, theirs] = [1, 2].map(|column| numbers(label(&shown.table(0).rows[row][column][0])));
        ours.into_iter().zip(theirs).map(|(ours, theirs)| merge(ours, theirs)).sum()
    };
    Response::Number(total(0) - total(1))
}

fn baseball(shown: &Shown<'_>) -> Response {
    possible_scores(shown, shown.caption(0).contains("prefix"))
}

fn possible_scores(shown: &Shown<'_>, needs_prefix: bool) -> Response {
    let mut occurred = vec![vec![0, 0]];
    for write in shown.table(0).rows.iter().map(|row| label(&row[1][0])) {
        let mut score = occurred[occurred.len() - 1].clone();
        score[usize::from(write.starts_with("home"))] = numbers(write)[0];
        occurred.push(score);
    }
    let least = if shown.caption(0).contains("monotonic") { numbers(shown.caption(0)) } else { vec![0, 0] };
    shown.select(|choice| {
        let score = numbers(choice);
        score[0] >= least[0] && score[1] >= least[1] && (!needs_prefix || occurred.contains(&score))
    })
}

#[test]
#[should_panic(expected = "disagree: crdt/baseball/")]
fn expecting_only_real_scores_is_wrong() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("merge-sets", observed_remove),
            ("merge-counters", |shown| counter(shown, u64::max)),
            ("baseball", |shown| possible_scores(shown, true)),
        ],
    );
}
