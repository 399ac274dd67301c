//! Links, names and the stored forms of work.

use faultscope_assignment::{
    Answer, Assignment, AssignmentRoute, Attempt, Error, Item, ItemKind, Name, Points, TaskId, TaskList, Work,
};
use faultscope_sim::stable_hash;

use crate::{QUESTIONS, assignment, completed, grade, notes, tasks, totals};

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
}

#[test]
fn unknown_item_costs_only_its_own_points() {
    let unknown = Item { lab: String::new(), id: "essay.raft".to_owned(), kind: ItemKind::Unknown };
    let others = ["skill.none.owner.2", "skill.ring.none.1", "lesson.ring.none", "challenge.raft.basic.loss"];
    for (item, max) in
        others.map(|it| Item::parse(it).unwrap()).into_iter().chain([unknown]).zip([5, 4, 4, 4, 4])
    {
        let items = [&[item], assignment(QUESTIONS).items()].concat();
        let link = Assignment::new(1, "", items).unwrap().to_string();
        let list = TaskList::new(Assignment::parse(&link).unwrap());
        assert_eq!((list.assignment.to_string(), list.max_points()), (link, Points::whole(max)));
        let mut work = completed(&list, "Ada");
        work.attempts.push(Attempt { task: TaskId(1, 1), ..work.attempts[0].clone() });
        let book = grade(&list, &[work.to_file()]);
        assert_eq!(totals(&book), ["Ada 3"]);
        assert!(
            notes(&book)[0].starts_with("Answered, but not scored: item 1,")
                && book.most_missed(5).is_empty()
        );
        assert_eq!(book.rows[0].card.work().attempts.len(), 4, "the answer should be kept");
        assert!(list.items[0].unknown_note().is_some() && list.items[1].unknown_note().is_none());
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
        // The questions are answered in any order, over several hours.
        let (round, time_s) =
            (u8::from(choices > 2 && index % 2 == 1), 1_800_000_000 + (hash >> 48) as u32 / 4);
        let key_hash = Some(hash as u16);
        work.attempts.push(Attempt {
            task,
            round,
            number: round,
            time_s,
            key_hash,
            answer,
            replaces: Vec::new(),
        });
    }
    let expected = work.clone();
    let source = (0..1_000_u64).map(|index| stable_hash(&index).to_string()).collect();
    work.attempts.push(Attempt {
        task: TaskId(31, 1),
        answer: Answer::Program(source),
        ..work.attempts[0].clone()
    });
    let compact = work.to_compact(4_000);
    assert!(compact.text.len() <= 4_000 && compact.omitted == 1, "{}", compact.text.len());
    assert_eq!(Work::from_compact(&work.assignment, &compact.text), Ok(expected));
    assert_eq!(Work::from_compact(&work.assignment, &compact.text[..2_000]), Err(Error::Damaged));
    assert_eq!(Work::from_compact(&assignment("skill.a.b.1"), &compact.text), Err(Error::Damaged));
}
