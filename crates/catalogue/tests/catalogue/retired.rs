//! Tests that retired items still work. The tests of the listed ones do not reach them.

use faultscope_catalogue::{all_labs, open_puzzle, skill, skills, start_lesson};
use faultscope_lesson::Lesson;

#[test]
fn retired_items_are_found_but_not_listed() {
    for lab in all_labs() {
        for source in lab.retired.lessons.iter().chain(lab.retired.puzzles) {
            assert_eq!(lab.lesson(source.id).map(|found| found.text), Some(source.text));
            let mut listed = lab.lessons.iter().chain(lab.puzzles);
            assert!(listed.all(|other| other.id != source.id), "{}/{} is listed", lab.id, source.id);
        }
        for id in lab.retired.skills {
            assert!(skill(lab.id, id).is_some(), "{} has no skill {id}", lab.id);
            let is_listed = skills(lab.id).iter().any(|listed| listed.id == *id);
            assert!(!is_listed, "move {id} to the end of the SKILLS of {}", lab.id);
        }
    }
}

#[test]
fn retired_lessons_and_puzzles_can_be_solved() {
    for lab in all_labs() {
        for source in lab.retired.puzzles {
            assert_eq!(open_puzzle(source.text).map(|puzzle| puzzle.id), Ok(source.id.to_owned()));
        }
        for source in lab.retired.lessons {
            let lesson = Lesson::parse(source.text).expect(source.id);
            let (mut session, mut player) = start_lesson(&lesson).expect(source.id);
            while player.next(&mut session).expect(source.id) {
                player.verify_goal(&session).expect(source.id);
            }
        }
    }
}
