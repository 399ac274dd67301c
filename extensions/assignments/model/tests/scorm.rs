//! Tests what is stored in a learning platform. The browser tests run a package.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

use faultscope_assignment::scorm::{Launch, Report};
use faultscope_assignment::{Answer, Assignment, Item, Scorecard, TaskList};
use faultscope_sim::stable_hash;

fn launch(id: &str, name: &str, report: Option<&Report>) -> (Launch, Scorecard) {
    let items =
        ["challenge.playground.echo.none", "skill.ring.join.100"].map(|item| Item::parse(item).unwrap());
    let list = TaskList::new(Assignment::new(1, "Week 1", items.into()).unwrap());
    let suspend_data = report.and_then(|report| report.suspend_data.clone()).unwrap_or_default();
    let launch = Launch { student_id: id.to_owned(), student_name: name.to_owned(), suspend_data };
    let mut card = Scorecard::new(list.clone(), launch.work(&list.assignment).unwrap()).unwrap();
    while card.step() {}
    (launch, card)
}

#[test]
fn namesakes_differ_however_long_their_ids_are() {
    for padding in [String::new(), "x".repeat(250)] {
        let [first, second] =
            [1, 2].map(|id| launch(&format!("{padding}{id}"), &format!("Li{padding}"), None).1);
        assert_ne!(first.work().name, second.work().name);
    }
}

#[test]
fn every_answer_fits_and_survives_a_change_of_name() {
    let (first, mut card) = launch("7", "Byron, Ada", None);
    for task in 1..=100 {
        assert!(card.submit(task, Answer::Choices(vec![0, task as u16 % 7, 99])));
        assert!(card.submit(task, card.question(task, 1).unwrap().answer.key().into()));
    }
    let report = first.report(&card);
    assert!(report.suspend_data.as_ref().unwrap().len() <= 4_096 && report.percent == Some(50));
    assert_eq!(launch("7", "Lovelace, Ada", Some(&report)).1.work(), card.work());
}

#[test]
fn a_program_that_does_not_fit_is_named_until_it_is_replaced() {
    let (first, mut card) = launch("7", "Ada", None);
    card.submit(
        0,
        Answer::Program((0..500_u32).map(|line| format!("// {:x}\n", stable_hash(&line))).collect()),
    );
    let mut report = first.report(&card);
    assert_eq!((&report.omitted, &report.missing), (&vec![1], &vec![]));
    for task in [1, 2] {
        let (elsewhere, mut card) = launch("7", "Ada", Some(&report));
        card.submit(task, Answer::Number(0));
        report = elsewhere.report(&card);
        assert_eq!((&report.omitted, &report.missing), (&vec![], &vec![1]));
    }
    let (last, mut card) = launch("7", "Ada", Some(&report));
    card.submit(0, Answer::Program("// short".to_owned()));
    assert!(last.report(&card).missing.is_empty());
}

#[test]
fn truncated_work_is_reported_and_not_overwritten() {
    let (first, mut card) = launch("7", "Ada", None);
    assert!(!first.report(&card).is_unreadable);
    card.submit(1, Answer::Number(0));
    let mut report = first.report(&card);
    report.suspend_data.as_mut().unwrap().truncate(41);
    let (second, card) = launch("7", "Ada", Some(&report));
    assert!(matches!(second.report(&card), Report { is_unreadable: true, suspend_data: None, .. }));
}
