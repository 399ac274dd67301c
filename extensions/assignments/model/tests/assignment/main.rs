//! Tests of assignments, from the teacher's link to the class's grades.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

mod files;
mod golden;
mod grading;
mod lab_runs;
mod merges;
mod versions;

use std::sync::Arc;

use faultscope_assignment::{Answer, Assignment, Gradebook, Item, Name, Row, Scorecard, TaskList, Work};
use faultscope_lab::i18n::Lang;

/// Simulations run 10 to 20% faster with this allocator than with glibc's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const QUESTIONS: &str = "skill.ring.owner.2 skill.raft.votes.1";

fn assignment(items: &str) -> Assignment {
    Assignment::new(1, "Week 1", items.split(' ').map(|item| Item::parse(item).unwrap()).collect()).unwrap()
}

fn tasks(items: &str) -> Arc<TaskList> {
    TaskList::new(assignment(items))
}

fn start(list: &Arc<TaskList>, name: &str) -> Scorecard {
    let work = Work::new(list.assignment.clone(), Name::new(name).unwrap());
    let mut card = Scorecard::new(list.clone(), work).unwrap();
    while card.step() {}
    card
}

/// Makes the next attempt at a generated question.
fn answer(card: &mut Scorecard, task: usize, is_right: bool) {
    let key = card.question(task, card.next_attempt(task).unwrap()).unwrap().answer.key();
    assert!(card.submit(task, if is_right { key.into() } else { Answer::Choices(vec![u16::MAX]) }));
}

/// Answers every generated question correctly.
fn completed(list: &Arc<TaskList>, name: &str) -> Work {
    let mut card = start(list, name);
    (0..list.tasks.len()).for_each(|task| answer(&mut card, task, true));
    card.work().clone()
}

/// Grades files under the names `0.json`, `1.json` and so on.
fn grade(list: &Arc<TaskList>, files: &[String]) -> Gradebook {
    let mut book = Gradebook::new(list.clone());
    for (index, file) in files.iter().enumerate() {
        book.add(&format!("{index}.json"), Ok(file.clone().into()));
    }
    while book.step() {}
    book
}

fn totals(book: &Gradebook) -> Vec<String> {
    book.rows.iter().map(|row| format!("{} {}", row.card.work().name, row.card.points().unwrap())).collect()
}

fn notes(book: &Gradebook) -> Vec<String> {
    let of_row = |row: &Row| book.notes(row).iter().map(|note| note.get(Lang::En)).collect();
    book.rows.iter().map(of_row).collect()
}
