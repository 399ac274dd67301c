//! Links, names and the stored forms of work.

use faultscope_assignment::{
    Answer, Assignment, AssignmentRoute, Attempt, Error, Item, Name, Progress, TaskId, TaskList, Work,
};
use faultscope_sim::stable_hash;

use crate::{QUESTIONS, answer, assignment, completed, start, tasks};

#[test]
fn link_survives_copying_but_not_truncation_or_edits() {
    let items = assignment("skill.ring.owner.3 lesson.raft.first-election challenge.playground.echo.loss");
    let set = Assignment::new(7, " 作业 #1; 100% a/b ", items.items().to_vec()).unwrap();
    let link = set.to_string();
    for copy in [format!("(https://example.org/a/#{link})."), link.replace(';', "%3B"), format!("{link}/2")] {
        assert_eq!(Assignment::parse(&copy).as_ref(), Ok(&set));
    }
    for end in 0..link.len() {
        assert_eq!(Assignment::parse(&link[..end]), Err(Error::Link));
    }
    assert_eq!(Assignment::parse(&link.replace("owner.3", "owner.1")), Err(Error::Link));
    let place = AssignmentRoute::parse(&AssignmentRoute::teacher(&set, &[0, 4]));
    assert_eq!(place, Ok(Some(AssignmentRoute { assignment: set, is_teacher: true, path: vec![0, 4] })));
}

/// Links and files that have been handed out must keep their meaning.
#[test]
fn link_and_seeds_are_stable() {
    let work = Work::new(assignment(QUESTIONS), Name::new("Ada").unwrap());
    assert_eq!(
        (work.assignment.to_string().as_str(), work.seed(TaskId(1, 1), 0)),
        (
            "assignment:00000001;V2VlayAx;skill.ring.owner.2;skill.raft.votes.1;745211a0",
            17_019_797_897_641_964_564
        )
    );
}

#[test]
fn impossible_assignments_are_refused() {
    for items in ["", "skill.a.b.0", "skill.a.b.60 skill.a.c.41", "skill.a.b.1 skill.a.b.2"] {
        let items = items.split_whitespace().map(|item| Item::parse(item).unwrap()).collect();
        assert_eq!(Assignment::new(1, "", items), Err(Error::Size));
    }
    for item in ["skill.none.owner.1", "skill.ring.none.1", "lesson.ring.none", "challenge.raft.basic.loss"] {
        assert_eq!(TaskList::new(assignment(item)).err(), Some(Error::UnknownItem(item.to_owned())));
    }
}

#[test]
fn spellings_of_one_name_share_their_seeds() {
    let seed = |name| Work::new(assignment(QUESTIONS), Name::new(name).unwrap()).seed(TaskId(1, 1), 0);
    for name in ["  ZOË\to’neil.", "Zoe\u{308} ONeil", "Ｚoë\u{200b} \u{202e}O'Neil"] {
        assert_eq!(seed(name), seed("Zoë O'Neil"), "{name}");
    }
    assert_ne!(seed("Zoe O'Neil"), seed("Zoë O'Neil"));
    assert_eq!(Name::new("a\u{202e}b\n\u{1b}c").unwrap().to_string(), "ab c");
    for name in ["", " - ", "\u{3164}", "\u{ffa0}", &"a".repeat(101)] {
        assert_eq!(Name::new(name), Err(Error::Name));
    }
}

#[test]
fn hand_in_may_be_reformatted_and_holds_no_seed() {
    let work = completed(&tasks(QUESTIONS), "../Ada <b>");
    let file = work.to_file();
    assert!(!file.contains(&work.seed(TaskId(1, 1), 0).to_string()));
    assert_eq!(work.file_name(), "Week-1-Ada-b.hand-in.json");
    assert_eq!(Work::from_file(format!("\u{feff}{}", file.replace('\n', "\r\n")).as_bytes()), Ok(work));
    for end in 40..file.len() - 1 {
        assert_eq!(Work::from_file(&file.as_bytes()[..end]), Err(Error::Damaged));
    }
}

#[test]
fn longest_work_fits_in_suspend_data() {
    let mut work = Work::new(assignment(QUESTIONS), Name::new("Ada Lovelace").unwrap());
    // Two attempts at 100 generated questions, and two questions in each of 25 lessons.
    let questions = (0..200).map(|index| (TaskId(1 + index / 40, 1 + index % 40 / 2), 12));
    for (index, (task, choices)) in
        (0_u64..).zip(questions.chain((0..50).map(|it| (TaskId(6 + it / 2, 1 + it % 2), 2))))
    {
        let hash = stable_hash(&index);
        let answer = Answer::Choices((0..choices).filter(|bit| hash >> (32 + bit) & 1 == 1).collect());
        work.attempts.push(Attempt { task, fingerprint: hash as u32, answer });
    }
    let expected = work.clone();
    let source = (0..1_000_u64).map(|index| stable_hash(&index).to_string()).collect();
    work.attempts.push(Attempt { task: TaskId(31, 1), fingerprint: 0, answer: Answer::Program(source) });
    let compact = work.to_compact(4_096);
    assert!(compact.text.len() <= 4_096 && compact.omitted == 1, "{}", compact.text.len());
    assert_eq!(Work::from_compact(&work.assignment, &compact.text), Ok(expected));
    assert_eq!(Work::from_compact(&work.assignment, &compact.text[..2_000]), Err(Error::Damaged));
    assert_eq!(Work::from_compact(&assignment("skill.a.b.1"), &compact.text), Err(Error::Damaged));
}

#[test]
fn importing_adds_progress_but_takes_back_no_answer() {
    let list = tasks(QUESTIONS);
    let mut card = start(&list, "Ada");
    let blank = card.work().to_file();
    answer(&mut card, 0, false);
    let mut device = Progress { lessons: "a/b".into(), ..Progress::default() };
    device.assignments.store(card.work());
    let mut other = Progress { lessons: "a/c a/b".into(), ..Progress::default() };
    other.assignments.store(&completed(&list, "ada"));
    other.assignments.store(&completed(&list, "Bob"));
    for file in [blank, other.to_file(), other.to_file()] {
        device.merge(&Progress::from_file(file.as_bytes()).unwrap());
    }
    card.update(device.assignments.find(card.work()).unwrap());
    assert_eq!((card.points().unwrap().to_string().as_str(), card.next_attempt(0)), ("2", Some(1)));
    assert_eq!((device.lessons.as_str(), device.assignments.works().count()), ("a/b a/c", 2));
    let edited = other.to_file().replace("Bob", "Eve");
    assert_eq!(Progress::from_file(edited.as_bytes()), Err(Error::Edited("Eve".into())));
}
