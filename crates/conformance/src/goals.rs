//! Tests that grading accepts the solutions of lessons and the flaws of naive variants, but no shortcuts.

use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_framework::run::link;
use faultscope_lesson::exercise::grade::{Assignment, Grade};
use faultscope_lesson::lesson::counterexample_lessons::{CHALLENGE_LESSON, lesson_text};
use faultscope_sim::{ActionTime, ScheduledAction};

use crate::prelude::*;

/// Plays a lesson to its last step, and prepares the goal of that step if it has one.
pub fn last_goal(lab: &'static Lab, text: &str) -> Option<(Assignment, Player, Session)> {
    let lesson = Lesson::parse(text).expect("the lesson should parse");
    lesson.steps.last()?.goal.as_ref()?;
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
    while player.next(&mut session).expect("the lesson should play") {}
    Some((Assignment::new(lab, &lesson, None).expect("the goal should need an action"), player, session))
}

/// The grader replays without a session, so it could see other states than the page does.
pub fn grading_agrees_with_the_lessons(lab: &'static Lab) {
    for source in lab.lessons {
        let Some((assignment, player, session)) = last_goal(lab, source.text) else { continue };
        let grade = |text: &str| assignment.grade(&link::decode_link(text).expect("the link should decode"));
        assert_eq!(grade(&assignment.link()), Grade::Missed, "{}", source.id);
        let solved = grade(&player.solved_session(&session).expect("the solution should play").link());
        assert!(matches!(solved, Grade::Reached(_)), "{}: {solved:?}", source.id);
    }
}

/// Returns the goal of breaking the variant of `stored`, if it has one.
pub fn assignment(lab: &'static Lab, stored: &RunSpec) -> Option<(Assignment, Lesson)> {
    let lesson = Lesson::parse(&lesson_text(lab, lab.variant(&stored.variant)?, &CHALLENGE_LESSON)?);
    let lesson = lesson.expect("the generated lesson should parse");
    Some((Assignment::new(lab, &lesson, None).expect("the goal should need an action"), lesson))
}

/// Grades the link that the page would give for `run`, or returns `None` if the run is invalid.
pub fn grade(lab: &'static Lab, assignment: &Assignment, run: &RunSpec) -> Option<Grade> {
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
pub fn only_the_flaw_reaches_the_goal(lab: &'static Lab) {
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
