//! Tests that grading accepts the solutions of lessons and the flaws of naive variants, but no shortcuts.

use faultscope_framework::analysis::counterexample_lessons::{CHALLENGE_LESSON, lesson_text, referee};
use faultscope_framework::analysis::grade::{Assignment, Grade, Rejection};
use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_framework::run::link;
use faultscope_sim::{ActionTime, ScheduledAction};

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(grading_agrees_with_the_lessons),
    once!(move_that_is_not_offered_is_refused),
    per_lab!(only_the_flaw_reaches_the_goal),
    once!(unrepaired_fault_misses_a_liveness_goal),
    once!(run_outside_the_assumptions_is_refused),
    once!(run_that_breaks_the_correct_variant_is_refused),
];

/// Plays a lesson to its last step, and prepares the goal of that step if it has one.
fn last_goal(lab: &'static Lab, text: &str) -> Option<(Assignment, Player, Session)> {
    let lesson = Lesson::parse(text).expect("the lesson should parse");
    lesson.steps.last()?.goal.as_ref()?;
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
    while player.next(&mut session).expect("the lesson should play") {}
    Some((Assignment::new(lab, &lesson, None).expect("the goal should need an action"), player, session))
}

/// The grader replays without a session, so it could see other states than the page does.
fn grading_agrees_with_the_lessons(lab: &'static Lab) {
    for source in lab.lessons {
        let Some((assignment, player, session)) = last_goal(lab, source.text) else { continue };
        let grade = |text: &str| assignment.grade(&link::decode_link(text).expect("the link should decode"));
        assert_eq!(grade(&assignment.link()), Grade::Missed, "{}", source.id);
        let solved = grade(&player.solved_session(&session).expect("the solution should play").link());
        assert!(matches!(solved, Grade::Reached(_)), "{}: {solved:?}", source.id);
    }
}

/// Each of these commands satisfies the goal's predicate without the technique that the lesson teaches.
fn move_that_is_not_offered_is_refused() {
    for (lab, id, moves) in [
        ("lock", "persistent-znode", "do.c2.release"),
        ("quorum", "read-repair", "restart.n1 do.c1.write.2.6"),
        ("quorum", "tombstones", "restart.n3 do.c1.write.1.8"),
    ] {
        let lab = faultscope_labs::lab(lab).expect("the lab should exist");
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

/// Returns the goal of breaking the variant of `stored`, if it has one.
fn assignment(lab: &'static Lab, stored: &RunSpec) -> Option<(Assignment, Lesson)> {
    let lesson = Lesson::parse(&lesson_text(lab, lab.variant(&stored.variant)?, &CHALLENGE_LESSON)?);
    let lesson = lesson.expect("the generated lesson should parse");
    Some((Assignment::new(lab, &lesson, None).expect("the goal should need an action"), lesson))
}

/// Grades the link that the page would give for `run`, or returns `None` if the run is invalid.
fn grade(lab: &'static Lab, assignment: &Assignment, run: &RunSpec) -> Option<Grade> {
    let mut session = Session::open(lab, run).ok()?;
    session.advance(run.actions.last().map_or(0, |last| last.time.at_us), u64::MAX);
    Some(assignment.grade(&session.spec()))
}

/// Returns runs with one fault that is never repaired, or with a lost disk or an extreme setting.
fn cheats(stored: &RunSpec) -> Vec<RunSpec> {
    let with = |actions: &str| {
        let time = ActionTime { at_us: 100_000, after_steps: 0 };
        let parse =
            |text| ScheduledAction { time, action: Action::parse(text).expect("the action should parse") };
        RunSpec { actions: actions.split(' ').map(parse).collect(), ..stored.clone() }
    };
    let mut runs = vec![with("crash.n1 wipe.n1 restart.n1"), with("loss.1000000")];
    for node in &["n1", "c1", "n2", "n3"][..by_tier(2, 4)] {
        runs.extend(["crash", "cut", "pause"].map(|verb| with(&format!("{verb}.{node}"))));
    }
    let mut slow = stored.clone();
    slow.settings.retain(|(key, _)| key != "disk_us");
    slow.settings.push(("disk_us".to_owned(), "9000000-9000000".to_owned()));
    runs.push(slow);
    runs
}

/// The stored counterexample reaches the goal. A cheat does so only if it happens to be a counterexample too.
fn only_the_flaw_reaches_the_goal(lab: &'static Lab) {
    for variant in variants(lab) {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        let stored: RunSpec = broken_by.parse().expect("the counterexample should parse");
        let Some((assignment, lesson)) = assignment(lab, &stored) else { continue };
        let mut solution = stored.clone();
        // The goal begins just after the start.
        solution.actions.iter_mut().for_each(|it| it.time.at_us = it.time.at_us.max(1));
        let solved = grade(lab, &assignment, &solution);
        assert!(matches!(solved, Some(Grade::Reached(_))), "{}: {solved:?}", qualified_name(lab, variant));
        let goal = lesson.steps[0].goal.as_ref().expect("the lesson should have a goal");
        for cheat in cheats(&stored) {
            // Whatever exceeds the budget is refused, however long it is simulated.
            if !cheat.actions.iter().all(|scheduled| goal.allows_action(&scheduled.action))
                && by_tier(true, false)
            {
                continue;
            }
            let Some(Grade::Reached(at_us)) = grade(lab, &assignment, &cheat) else { continue };
            let mut session = Session::open(lab, &cheat).expect("a graded run should open");
            session.advance(at_us, u64::MAX);
            let is_violated = |property| verdict::for_session(&session, property).is_violated();
            assert!(session.properties().iter().any(is_violated), "{cheat}");
            assert_eq!(
                (&cheat.settings, assumptions::violations(&session, at_us)),
                (&stored.settings, Vec::new()),
                "{cheat}"
            );
        }
    }
}

fn unrepaired_fault_misses_a_liveness_goal() {
    let run: RunSpec = "lock:setnx;r1;s1;@100000crash.n1".parse().expect("the run spec should parse");
    let lab = faultscope_labs::lab("lock").expect("the lab should exist");
    let (assignment, _) = assignment(lab, &run).expect("the variant should have a goal");
    assert_eq!(grade(lab, &assignment, &run), Some(Grade::Missed));
}

/// The budgets exclude most such runs, so this goal's budget is extended by a lost disk.
fn run_outside_the_assumptions_is_refused() {
    let lab = faultscope_labs::lab("raft").expect("the lab should exist");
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
fn run_that_breaks_the_correct_variant_is_refused() {
    let session =
        faultscope_labs::open("incident:blames-the-victim;r1;s1;redundancy=1;stocks=1;@1000000crash.n3");
    let session = session.expect("the run spec should open");
    let (_, lesson) = assignment(session.lab(), &session.spec()).expect("the variant should have a goal");
    let referee = referee(&lesson).expect("the goal should have a referee");
    let objection = referee(&session, "no-last-one", 1_000_000).expect("the referee should object");
    assert!(objection.get(Lang::En).contains("also breaks the correct variant"), "{objection:?}");
}
