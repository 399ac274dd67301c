//! Tests that grading refuses answers that miss the point of an exercise.

use faultscope_conformance::goals::{assignment, grade, last_goal};
use faultscope_conformance::prelude::*;
use faultscope_lesson::exercise::grade::{Assignment, Grade, Rejection};
use faultscope_lesson::lesson::counterexample_lessons::{CHALLENGE_LESSON, lesson_text, referee};

/// Each of these commands satisfies the goal's predicate without the technique that the lesson teaches.
#[test]
fn move_that_is_not_offered_is_refused() {
    for (lab, id, moves) in [
        ("lock", "persistent-znode", "do.c2.release"),
        ("quorum", "read-repair", "restart.n1 do.c1.write.2.6"),
        ("quorum", "tombstones", "restart.n3 do.c1.write.1.8"),
    ] {
        let lab = faultscope_catalogue::lab(lab).expect("the lab should exist");
        let source = lab.lessons.iter().find(|source| source.id == id).expect("the lesson should exist");
        let (assignment, _, mut session) = last_goal(lab, source.text).expect("it should have a goal");
        for text in moves.split(' ') {
            let action = Action::parse(text).expect("the action should parse");
            session.apply_action(action).expect("the action should apply");
        }
        let grade = assignment.grade(&session.spec());
        assert!(matches!(grade, Grade::Rejected(Rejection::NotOffered(_))), "{id}: {grade:?}");
    }
}

#[test]
fn unrepaired_fault_misses_a_liveness_goal() {
    let run: RunSpec = "lock:setnx;r1;s1;@100000crash.n1".parse().expect("the run spec should parse");
    let lab = faultscope_catalogue::lab("lock").expect("the lab should exist");
    let (assignment, _) = assignment(lab, &run).expect("the variant should have a goal");
    assert_eq!(grade(lab, &assignment, &run), Some(Grade::Missed));
}

/// The budgets exclude most such runs, so this goal's budget is extended by a lost disk.
#[test]
fn run_outside_the_assumptions_is_refused() {
    let lab = faultscope_catalogue::lab("raft").expect("the lab should exist");
    let variant = lab.variant("forget-vote").expect("the variant should exist");
    let Correctness::Naive { broken_by, .. } = variant.info().correctness else {
        panic!("it should be naive")
    };
    let text = lesson_text(lab, variant, &CHALLENGE_LESSON).expect("the variant should have a goal");
    let lesson = Lesson::parse(&format!("{text}    allow wipe 1\n")).expect("the lesson should parse");
    let assignment = Assignment::new(lab, &lesson, None).expect("the goal should need an action");
    let run =
        broken_by.replace("crash.n3;", "crash.n3;@65000wipe.n3;").parse().expect("the run spec should parse");
    let grade = grade(lab, &assignment, &run).expect("the run should open");
    assert!(matches!(grade, Grade::Rejected(Rejection::Objection(_))), "{grade:?}");
    assert!(grade.message(Lang::En).ends_with("disks lose data."), "{}", grade.message(Lang::En));
}

/// Without redundancy, a crash stops a service whichever replica the monitor blames.
#[test]
fn run_that_breaks_the_correct_variant_is_refused() {
    let session =
        faultscope_catalogue::open("incident:blames-the-victim;r1;s1;redundancy=1;stocks=1;@1000000crash.n3");
    let session = session.expect("the run spec should open");
    let (_, lesson) = assignment(session.lab(), &session.spec()).expect("the variant should have a goal");
    let referee = referee(&lesson).expect("the goal should have a referee");
    let objection = referee(&session, "no-last-one", 1_000_000).expect("the referee should object");
    assert!(objection.get(Lang::En).contains("also breaks the correct variant"), "{objection:?}");
}
