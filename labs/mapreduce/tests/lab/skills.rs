//! The rules of the `MapReduce` paper, applied to the figures.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_mapreduce::{LAB, SKILLS};

/// Each occurrence of a word goes to the partition hash mod R.
fn shuffle(shown: &Shown<'_>) -> Response {
    let [reducers, part] = numbers(shown.prompt)[..] else { panic!("the prompt should name a partition") };
    let hashes = shown.table(1).headings.iter().zip(&shown.table(1).rows[0]);
    let own = hashes.filter(|(_, hash)| numbers(label(&hash[0]))[0] % reducers == part);
    let input = || shown.table(0).rows.iter().flat_map(|row| &row[1]);
    Response::Number(own.map(|(word, _)| input().filter(|item| item.text == *word).count() as u64).sum())
}

/// A failed worker's completed map tasks and all its tasks in progress run again.
fn worker_failure(shown: &Shown<'_>) -> Response {
    let row = shown.table(0).rows.iter().find(|row| row[0][0].is_down).expect("a worker should be down");
    let is_in = |column: usize, task: &str| row[column].iter().any(|item| label(item) == task);
    shown.select(|task| is_in(2, task) || is_in(1, task) && task.starts_with("map"))
}

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("shuffle", shuffle), ("worker-failure", worker_failure)]);
}
