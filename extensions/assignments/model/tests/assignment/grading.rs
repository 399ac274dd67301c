//! The scoring rule, and the files that a dishonest or careless class hands in.

use std::sync::Arc;

use faultscope_assignment::{
    Answer, Assignment, Error, MAX_FILE_BYTES, Name, Points, Status, TaskKind, TaskList, Work,
};
use faultscope_lab::i18n::Lang;
use faultscope_store::ProgressFile;

use crate::{QUESTIONS, answer, completed, grade, notes, start, tasks, totals};

#[test]
fn second_attempt_is_a_new_question_for_half_a_point() {
    let mut card = start(&tasks(QUESTIONS), "Ada");
    assert_ne!(card.question(1, 0), card.question(1, 1));
    for (task, is_right) in [(0, true), (1, false), (1, true), (2, false), (2, false)] {
        assert!(!card.is_finished());
        answer(&mut card, task, is_right);
    }
    assert!(card.is_finished() && (0..3).all(|task| !card.submit(task, Answer::Number(0))));
    assert_eq!(totals(&grade(card.list(), &[card.work().to_file()])), ["Ada 1.5"]);
}

#[test]
fn each_bad_file_has_its_reason_and_the_rest_are_graded() {
    let list = tasks(QUESTIONS);
    let ada = completed(&list, "Ada");
    let last_year = TaskList::new(Assignment::new(2, "Week 1", list.assignment.items().to_vec()).unwrap());
    let repeated = |count| Work { attempts: vec![ada.attempts[0].clone(); count], ..ada.clone() }.to_file();
    let file = ada.to_file();
    let (bad, reasons): (Vec<_>, Vec<_>) = [
        (file.clone(), Error::Duplicate("Ada".into(), "0.json".into())),
        (start(&list, "Ada").work().to_file(), Error::Superseded("Ada".into(), "0.json".into())),
        (file.replace("Ada", "Eve"), Error::Edited("Eve".into())),
        (file.replacen('{', "{\"score\": 100,", 1), Error::Edited("Ada".into())),
        (repeated(3_000), Error::Damaged),
        (file.replace("\"version\": 2", "\"version\": 3"), Error::Version),
        (completed(&last_year, "Eve").to_file(), Error::Foreign("Week 1".into())),
        (completed(&tasks("skill.ring.owner.1"), "Eve").to_file(), Error::Foreign("Week 1".into())),
        (String::new(), Error::Damaged),
        ("[".repeat(100_000), Error::NotHandIn),
        (ProgressFile::default().to_text(), Error::ProgressFile),
        ("7".into(), Error::NotHandIn),
        (" ".repeat(MAX_FILE_BYTES + 1), Error::TooLarge),
    ]
    .into_iter()
    .unzip();
    let book = grade(&list, &[vec![file], bad, vec![completed(&list, "Bob").to_file()]].concat());
    assert_eq!(Vec::from_iter(book.refused.iter().map(|it| it.error.clone())), reasons);
    assert_eq!(totals(&book), ["Ada 3", "Bob 3"]);
    assert_eq!(notes(&book), ["Also handed in as 1.json.", ""]);
}

#[test]
fn copy_is_refused_instead_of_the_authors_file_in_any_order() {
    let list = tasks(QUESTIONS);
    let work = completed(&list, "Ada Lovelace");
    let mut paths = ["lovelaceada_7_", "Aaron Adams/", "Zoe/"].map(|it| format!("{it}{}", work.file_name()));
    let own = paths[0].clone();
    for _ in 0..paths.len() {
        paths.rotate_left(1);
        let mut book = grade(&list, &[]);
        for path in &paths {
            book.add(path, Ok(work.to_file().into()));
        }
        assert_eq!((&book.rows[0].file, book.refused.len()), (&own, 2));
        let reason = Error::Duplicate("Ada Lovelace".into(), own.clone());
        assert!(book.refused.iter().all(|it| it.file != own && it.error == reason), "{:?}", book.refused);
    }
}

#[test]
fn recomputing_the_checksum_neither_transfers_work_nor_removes_an_attempt() {
    let list = tasks(QUESTIONS);
    let renamed = Work { name: Name::new("Eve").unwrap(), ..completed(&list, "Ada") };
    let mut card = start(&list, "Mallory");
    answer(&mut card, 0, false);
    answer(&mut card, 0, true);
    let shortened = Work { attempts: card.work().attempts[1..].to_vec(), ..card.work().clone() };
    let book = grade(&list, &[renamed.to_file(), shortened.to_file()]);
    assert_eq!(totals(&book), ["Eve 0", "Mallory 0"]);
    assert!(notes(&book)[0].starts_with("Not verified, so not scored: 1.1, 1.2 and 2.1."));
}

#[test]
fn reworded_question_keeps_its_score() {
    let list = tasks("lesson.ring.hash-ring");
    let mut card = start(&list, "Ada");
    let TaskKind::LessonQuestion(.., question) = &list.tasks[0].kind else { panic!() };
    card.submit(
        0,
        Answer::Choices(vec![question.options.iter().position(|it| it.is_correct).unwrap() as u16]),
    );
    let reworded =
        TaskList::with_lessons(list.assignment.clone(), &|_, it| Some(it.text.replace('?', " now?")));
    assert_eq!(totals(&grade(&reworded, &[card.work().to_file()])), ["Ada 1"]);
}

#[test]
fn question_with_another_key_is_reported_and_can_be_answered_again() {
    let list = tasks("lesson.ring.hash-ring");
    let mut card = start(&list, "Ada");
    card.submit(0, Answer::Choices(vec![0]));
    let mut changed = TaskList::new(list.assignment.clone());
    let TaskKind::LessonQuestion(.., question) = &mut Arc::get_mut(&mut changed).unwrap().tasks[0].kind
    else {
        panic!()
    };
    question.options.rotate_left(1);
    let right = question.options.iter().position(|it| it.is_correct).unwrap() as u16;
    let mut book = grade(&changed, &[card.work().to_file()]);
    assert!(notes(&book)[0].contains("another version"));
    let card = &mut book.rows[0].card;
    assert_eq!(card.mark(0).unwrap().status, Status::Unverified);
    assert!(card.submit(0, Answer::Choices(vec![right])));
    assert_eq!((card.mark(0).unwrap().points, card.work().attempts.len()), (Points::whole(1), 2));
}

#[test]
fn namesakes_with_equal_answers_are_both_graded() {
    let list = tasks(QUESTIONS);
    let files = [1_800_000_000, 1_800_000_060].map(|now_s| {
        let mut card = start(&list, "Wei Zhang");
        card.set_time(now_s);
        answer(&mut card, 0, true);
        card.work().to_file()
    });
    assert_eq!(totals(&grade(&list, &files)), ["Wei Zhang 1"; 2]);
    let files = [start(&list, "Lin A").work().to_file(), completed(&list, "Li Na").to_file()];
    assert_eq!(totals(&grade(&list, &files)), ["Lin A 0", "Li Na 3"]);
}

#[test]
fn work_that_was_continued_in_two_places_is_graded_together() {
    let list = tasks(QUESTIONS);
    let mut home = start(&list, "Ada");
    answer(&mut home, 0, true);
    let mut school = start(&list, "Ada");
    school.merge(home.work());
    answer(&mut home, 1, true);
    answer(&mut school, 2, true);
    let book = grade(&list, &[home.work().to_file(), school.work().to_file()]);
    assert_eq!(totals(&book), ["Ada 3"]);
    assert_eq!(book.refused[0].error, Error::Combined("Ada".into(), "1.json".into()));
}

#[test]
fn later_copy_replaces_an_earlier_one_but_a_restart_is_reported() {
    let list = tasks(QUESTIONS);
    let mut card = start(&list, "Ada");
    answer(&mut card, 0, false);
    let earlier = card.work().to_file();
    answer(&mut card, 0, true);
    let book = grade(&list, &[earlier, card.work().to_file(), completed(&list, "ADA").to_file()]);
    assert_eq!(totals(&book), ["Ada 0.5", "ADA 3"]);
    assert_eq!(book.refused[0].error, Error::Superseded("Ada".into(), "1.json".into()));
    assert!(notes(&book).iter().all(|note| note.starts_with("The same name has different answers")));
}

#[test]
fn every_earlier_copy_names_the_graded_file() {
    let mut card = start(&tasks(QUESTIONS), "Ada");
    let files = [0, 1, 2].map(|task| {
        answer(&mut card, task, true);
        card.work().to_file()
    });
    let reasons = Vec::from_iter(grade(card.list(), &files).refused.into_iter().map(|it| it.error));
    assert_eq!(reasons, vec![Error::Superseded("Ada".into(), "2.json".into()); 2]);
}

#[test]
fn csv_has_no_formulas_and_no_score_for_ungraded_work() {
    let list = tasks("skill.ring.owner.1");
    let mut book = grade(&list, &["\t＝A(\"x\",1)", "b;+1"].map(|name| completed(&list, name).to_file()));
    book.add("-c\r\n.json", Ok(completed(&list, "陈").to_file().into()));
    book.add("@d", Err(Error::Damaged));
    assert_eq!(
        Vec::from_iter(book.to_csv(Lang::En).lines().skip(1)),
        [
            r#""'=A(""x"",1)",1,1,100,1,0.json,"#,
            r#""b;'+1",1,1,100,1,1.json,"#,
            "陈,,1,,,'-c .json,Not graded yet.",
            ",,,,,'@d,The file is damaged or incomplete. It must be downloaded again.",
        ]
    );
}

#[test]
fn unattempted_item_is_neither_zero_nor_missed() {
    let list = tasks(&format!("{QUESTIONS} lesson.quorum.tombstones"));
    let [mut ada, mut bob, mut eve] = ["Ada", "Bob", "Eve"].map(|name| start(&list, name));
    for (task, is_right) in [(0, true), (2, false), (2, true)] {
        answer(&mut ada, task, is_right);
    }
    answer(&mut bob, 2, false);
    answer(&mut eve, 1, false);
    assert!(eve.submit(3, Answer::SolutionShown));
    let book = grade(&list, &[ada, bob, eve].map(|card| card.work().to_file()));
    assert!(book.to_csv(Lang::En).contains("\nBob,0,4,0,,0,,1.json"));
    let items = book.most_missed(5);
    assert_eq!(Vec::from_iter(items.iter().map(|it| (it.missed, it.attempted))), [(2, 2), (1, 2), (1, 1)]);
    assert_eq!(items[0].title, list.items[1].title);
    assert!(items[2].question.as_ref().unwrap().get(Lang::En).ends_with("What does it return?"));
}
