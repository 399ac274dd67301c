//! Work that is done in several tabs and on several devices, and merged through storage and files.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use faultscope_assignment::{Answer, Attempt, Error, Points, SavedAssignments, Scorecard, TaskList, Work};
use faultscope_sim::{hash_text, stable_hash};
use faultscope_store::{Device, Document, FileError, Format, Kind, ProgressFile, Store, Stored};
use serde_json::{Value, json};

use crate::{QUESTIONS, answer, completed, grade, notes, start, tasks, totals};

const SAVED: Kind<SavedAssignments> = SavedAssignments::KIND;
const PROGRAM: Kind<Document> = Kind::new("code");
const CHALLENGE: &str = "challenge.playground.echo.none";

/// A browser's storage, which its tabs share.
#[derive(Clone, Default)]
struct Browser {
    entries: Rc<RefCell<BTreeMap<String, String>>>,
    is_full: Rc<Cell<bool>>,
}

impl Device for Browser {
    fn get(&self, key: &str) -> Option<String> {
        self.entries.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        let fits = !self.is_full.get() || self.get(key).is_some_and(|old| value.len() <= old.len());
        if fits {
            self.entries.borrow_mut().insert(key.to_owned(), value.to_owned());
        }
        fits
    }

    fn keys(&self) -> Vec<String> {
        self.entries.borrow().keys().cloned().collect()
    }
}

fn import(store: &mut Store<Browser>, text: &str) -> Result<(), FileError> {
    store.import(&ProgressFile::parse(text.as_bytes())?, &[SAVED.registration(), PROGRAM.registration()])
}

fn graded(list: &Arc<TaskList>, work: Work) -> Scorecard {
    let mut card = Scorecard::new(list.clone(), work).unwrap();
    while card.step() {}
    card
}

/// Returns the hand-in that release 0.1.0 wrote for these answers to the first item's first task.
fn undated(list: &TaskList, answers: &[Answer]) -> Value {
    let attempts =
        Vec::from_iter(answers.iter().map(|it| json!({"task": [1, 1], "fingerprint": 7, "answer": it})));
    let mut file = json!({
        "format": "faultscope-hand-in", "version": 1, "name": "Ada", "title": "Week 1",
        "assignment": list.assignment.to_string(), "attempts": attempts,
    });
    file["checksum"] = format!("{:016x}", hash_text(&file.to_string())).into();
    file
}

fn programs(list: &TaskList) -> [Answer; 2] {
    let solution = list.tasks[0].lab.variant("echo").unwrap().coding_task().unwrap().solution;
    ["throw 1", solution].map(|source| Answer::Program(source.to_owned()))
}

/// What the students did, recorded apart from the code under test.
#[derive(Default)]
struct Record {
    attempts: Vec<(usize, Attempt)>,
    /// Whether the first answer to each student's question was right, by student, task and round.
    first_answers: BTreeMap<(usize, usize, usize), bool>,
    /// The texts that were typed, and not edited afterwards, oldest first.
    programs: Vec<String>,
}

impl Record {
    fn points(&self, student: usize) -> Points {
        let of_task = |task| match [0, 1].map(|round| self.first_answers.get(&(student, task, round))) {
            [Some(true), _] => Points::for_attempt(0),
            [Some(false), Some(true)] => Points::for_attempt(1),
            _ => Points::whole(0),
        };
        (0..3).map(of_task).sum()
    }
}

/// Two students work in two tabs of each of two browsers. Whoever reloads a tab that warns of unsaved work exports it first.
fn play_at_random(list: &Arc<TaskList>, seed: u64) {
    let students = ["Ada", "Bob"].map(|name| start(list, name).work().clone());
    let browsers = [Browser::default(), Browser::default()];
    let open = |tab: usize| Store::new(browsers[tab / 2].clone());
    let mut tabs = [0, 1, 2, 3].map(open);
    let mut editors = [const { String::new() }; 4];
    let mut files = Vec::new();
    let mut record = Record::default();
    for step in 1..40_u32 {
        let draw = |purpose: u8, count: usize| (stable_hash(&(seed, step, purpose)) % count as u64) as usize;
        let (tab, student, task) = (draw(0, 4), draw(1, 2), draw(2, 3));
        let store = &mut tabs[tab];
        match draw(3, 9) {
            0..=2 => {
                let mut card = graded(list, store.edit(&SAVED, "", |saved| saved.add(&students[student])));
                let Some(round) = card.next_attempt(task) else { continue };
                card.set_time(1_800_000_000 + step);
                answer(&mut card, task, draw(4, 2) == 0);
                store.edit(&SAVED, "", |saved| saved.add(card.work()));
                record.first_answers.entry((student, task, round)).or_insert(draw(4, 2) == 0);
                record.attempts.extend(card.work().attempts.iter().map(|it| (student, it.clone())));
            }
            3 | 4 => {
                let base = std::mem::replace(&mut editors[tab], format!("// {step}"));
                store.edit(&PROGRAM, "", |it| it.edit(&base, editors[tab].clone(), u64::from(step) * 1_000));
                record.programs.retain(|text| *text != base);
                record.programs.push(editors[tab].clone());
            }
            5 => files.push(store.export().to_text()),
            6 if !files.is_empty() => import(store, &files[draw(4, files.len())]).unwrap(),
            7 => browsers[tab / 2].is_full.set(draw(4, 2) == 0),
            _ => {
                files.extend((store.unsaved_keys().count() > 0).then(|| store.export().to_text()));
                *store = open(tab);
                editors[tab] = store.read(&PROGRAM, "").text().unwrap_or_default().to_owned();
            }
        }
    }
    files.extend(tabs.iter().map(|store| store.export().to_text()));
    files.sort_by_key(|file| hash_text(file));
    let mut last = Store::new(Browser::default());
    for file in &files {
        import(&mut last, file).unwrap();
    }
    for (student, owner) in students.iter().enumerate() {
        let card = graded(list, last.edit(&SAVED, "", |saved| saved.add(owner)));
        let mut own = record.attempts.iter().filter(|(author, _)| *author == student);
        assert!(own.all(|(_, attempt)| card.work().attempts.contains(attempt)), "seed {seed}");
        assert_eq!(card.points(), Some(record.points(student)), "seed {seed}");
    }
    let program = last.read(&PROGRAM, "");
    assert_eq!(program.text(), record.programs.last().map(String::as_str), "seed {seed}");
    for text in &record.programs {
        assert!(program.versions().iter().any(|it| it.text == *text), "seed {seed} lost {text}");
    }
}

#[test]
fn random_tabs_reloads_and_imports_lose_nothing() {
    let list = tasks("skill.ring.owner.3");
    (0..40).for_each(|seed| play_at_random(&list, seed));
}

#[test]
fn full_storage_is_reported_until_the_work_is_written() {
    let browser = Browser::default();
    let mut store = Store::new(browser.clone());
    store.edit(&PROGRAM, "", |it| it.edit("", "old".to_owned(), 1));
    browser.is_full.set(true);
    store.edit(&PROGRAM, "", |it| it.edit("old", "newer".to_owned(), 2));
    assert!(store.unsaved_keys().eq(["code"]) && store.export().to_text().contains("newer"));
    assert_eq!(Store::new(browser.clone()).read(&PROGRAM, "").text(), Some("old"));
    browser.is_full.set(false);
    store.edit(&SAVED, "", |_| ());
    assert_eq!(store.unsaved_keys().count(), 0);
    assert_eq!(Store::new(browser).read(&PROGRAM, "").text(), Some("newer"));
}

#[test]
fn export_has_kinds_that_nobody_registered_but_no_preferences() {
    let [from, to] = [Browser::default(), Browser::default()];
    from.set("later-kind", "work");
    from.set("theme", "dark");
    import(&mut Store::new(to.clone()), &Store::new(from).export().to_text()).unwrap();
    assert_eq!((to.get("later-kind").as_deref(), to.get("theme")), (Some("work"), None));
}

#[test]
fn damaged_file_changes_nothing() {
    let mut from = Store::new(Browser::default());
    from.edit(&PROGRAM, "", |it| it.replace("text".to_owned(), 1));
    from.edit(&SAVED, "", |saved| saved.add(&completed(&tasks(QUESTIONS), "Bob")));
    let (file, browser) = (from.export().to_text(), Browser::default());
    for (text, error) in [
        (&*file.replace("Bob", "Eve"), FileError::Damaged),
        (&file[..file.len() / 2], FileError::Damaged),
        ("{}", FileError::OtherFormat),
    ] {
        assert_eq!(import(&mut Store::new(browser.clone()), text), Err(error));
    }
    assert!(browser.keys().is_empty());
}

#[test]
fn older_copy_takes_back_no_move_and_no_hint_takes_back_a_win() {
    let list = tasks("puzzle.ring.six-transfers");
    let moves = ["do.n1.move.n2.0.18", "do.n1.move.n3.0.6", "do.n1.move.n4.0.12", "do.n1.move.n5.0.24"];
    let mut card = start(&list, "Ada");
    card.submit(0, Answer::Unfinished(moves[0].to_owned()));
    let early = card.work().clone();
    card.submit(0, Answer::Unfinished(moves[..3].join(";")));
    assert!(!card.merge(&early));
    for (hint_s, points) in [(100, "0.5"), (300, "1")] {
        let [mut hinted, mut won] = [&early, card.work()].map(|work| graded(&list, work.clone()));
        hinted.set_time(hint_s);
        won.set_time(200);
        assert!(hinted.submit(0, Answer::HintShown) && won.submit(0, Answer::Solved(moves.join(";"))));
        won.merge(hinted.work());
        assert_eq!(won.points().unwrap().to_string(), points);
    }
}

#[test]
fn later_program_counts_and_conflicting_ones_are_both_kept() {
    let list = tasks(CHALLENGE);
    let [failing, passing] = programs(&list);
    let mut card = start(&list, "Ada");
    card.submit(0, failing);
    let early = card.work().clone();
    card.submit(0, passing);
    assert!(!card.merge(&early) && card.work().attempts.len() == 1);
    for files in [[&early, card.work()], [card.work(), &early]] {
        let book = grade(&list, &files.map(Work::to_file));
        assert_eq!((totals(&book), book.refused.len()), (vec!["Ada 1".to_owned()], 1));
        assert!(matches!(book.refused[0].error, Error::Superseded(..)));
    }
    let mut elsewhere = graded(&list, early);
    elsewhere.set_time(100);
    elsewhere.submit(0, Answer::Program("throw 2".to_owned()));
    card.merge(elsewhere.work());
    let book = grade(&list, &[card.work().to_file()]);
    assert_eq!((totals(&book), card.work().attempts.len()), (vec!["Ada 0".to_owned()], 2));
    assert!(notes(&book)[0].starts_with("Done in more than one place: task 1.1."));
}

#[test]
fn of_two_programs_without_a_time_the_passing_one_counts() {
    let list = tasks(CHALLENGE);
    let mut files = programs(&list).map(|program| format!("{:#}", undated(&list, &[program])));
    for _ in 0..2 {
        files.reverse();
        assert_eq!(totals(&grade(&list, &files)), ["Ada 1"]);
    }
}

#[test]
fn file_without_times_never_lowers_a_score_unless_its_order_is_known() {
    let read = |list: &TaskList, answers: &[Answer]| {
        Work::from_file(undated(list, answers).to_string().as_bytes()).unwrap()
    };
    let total = |mut card: Scorecard, other: &Work| {
        card.merge(other);
        totals(&grade(card.list(), &[card.work().to_file()])).concat()
    };
    let list = tasks("skill.ring.owner.1");
    let wrong = read(&list, &[Answer::Choices(vec![99])]);
    assert_eq!(total(graded(&list, completed(&list, "Ada")), &wrong), "Ada 1");
    let mut card = graded(&list, wrong.clone());
    answer(&mut card, 0, true);
    assert_eq!(total(card, &wrong), "Ada 0.5");

    let list = tasks("puzzle.ring.six-transfers");
    let hinted = read(&list, &[Answer::HintShown]);
    let win =
        Answer::Solved("do.n1.move.n2.0.18;do.n1.move.n3.0.6;do.n1.move.n4.0.12;do.n1.move.n5.0.24".into());
    for (known, expected) in [(read(&list, &[]), "Ada 1"), (hinted.clone(), "Ada 0.5")] {
        let mut card = graded(&list, known);
        assert!(card.submit(0, win.clone()));
        let mut merged = card.work().clone();
        merged.merge(&hinted);
        assert_eq!(graded(&list, merged).has_conflict(0), expected == "Ada 1");
        assert_eq!(total(card, &hinted), expected);
    }

    let list = tasks(CHALLENGE);
    let [failing, passing] = programs(&list);
    let passed = read(&list, &[passing]);
    for (known, expected) in [(read(&list, &[]), "Ada 1"), (passed.clone(), "Ada 0")] {
        let mut card = graded(&list, known);
        assert!(card.submit(0, failing.clone()));
        assert_eq!(totals(&grade(&list, &[passed.to_file(), card.work().to_file()])), [expected]);
        assert_eq!(total(card, &passed), expected);
    }
}

#[test]
fn tab_of_the_earlier_release_adds_its_answers_after_the_known_ones() {
    let list = tasks("skill.ring.owner.1");
    let mut saved = SavedAssignments::default();
    let work = saved.add(&completed(&list, "Ada"));
    let mut json: Value = serde_json::from_str(saved.encode().text()).unwrap();
    let old_tabs = undated(&list, &[Answer::Choices(vec![99])]);
    json["hand_ins"].as_array_mut().unwrap().push(old_tabs.clone());
    let mut saved = SavedAssignments::decode(&Stored::new(json.to_string()));
    let card = graded(&list, saved.add(&work));
    assert_eq!((card.points(), card.work().attempts.len()), (Some(Points::whole(1)), 2));
    assert_eq!(totals(&grade(&list, &[old_tabs.to_string(), card.work().to_file()])), ["Ada 1"]);
    assert!(saved.encode().text().contains(&old_tabs.to_string()), "that release should still find its work");
}

#[test]
fn files_that_continue_one_undated_program_on_two_devices_are_graded_together() {
    let list = tasks(&format!("{CHALLENGE} skill.ring.owner.2"));
    let [failing, _] = programs(&list);
    let continued = |earlier: Answer, task: usize| {
        let work = Work::from_file(undated(&list, &[earlier]).to_string().as_bytes()).unwrap();
        let mut card = graded(&list, work);
        answer(&mut card, task, true);
        card.work().to_file()
    };
    let files = [1, 2].map(|task| continued(failing.clone(), task));
    assert_eq!(totals(&grade(&list, &files)), ["Ada 2"]);
    // Namesakes may both have looked at the solution, or submitted a program that the page gave them.
    let provided = list.tasks[0].lab.variant("echo").unwrap().coding_task().unwrap();
    for (earlier, total) in [
        (Answer::SolutionShown, "Ada 1"),
        (Answer::Program(provided.starter.to_owned()), "Ada 1"),
        (Answer::Program(format!("// Mine\n{}", provided.solution)), "Ada 2"),
    ] {
        let files = [1, 2].map(|task| continued(earlier.clone(), task));
        assert_eq!(totals(&grade(&list, &files)), [total; 2]);
    }
}

#[test]
fn files_that_continue_the_same_undated_answers_on_two_devices_are_graded_together() {
    let list = tasks("skill.ring.owner.5");
    let continued = |undated_count: usize, task: usize| {
        let mut card = start(&list, "Ada");
        (0..undated_count).for_each(|task| answer(&mut card, task, true));
        let mut work = card.work().clone();
        work.attempts.iter_mut().for_each(|attempt| attempt.time_s = 0);
        let mut card = graded(&list, work);
        answer(&mut card, task, true);
        card.work().to_file()
    };
    assert_eq!(totals(&grade(&list, &[continued(3, 3), continued(3, 4)])), ["Ada 5"]);
    // Namesakes may agree on a few answers, or on all that the slower one has given.
    assert_eq!(totals(&grade(&list, &[continued(2, 3), continued(2, 4)])), ["Ada 3", "Ada 3"]);
    assert_eq!(totals(&grade(&list, &[continued(3, 3), continued(2, 4)])).len(), 2);
}
