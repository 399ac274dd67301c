//! Every built-in exercise answers its solution and plausible mistakes, made with the controls that it offers.

use faultscope_controller::intent::Tool;
use faultscope_controller::view::panels::context_actions::{message_actions, node_actions};
use faultscope_lab::appearance::NodeAppearance;
use faultscope_lesson::Lesson;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::exercise::trials;
use faultscope_lesson::exercise::trials::{ExerciseFlaw, Trial, Trials};
use faultscope_sim::StepKind;
use faultscope_testing::by_tier;

use super::pacing::MoveRecording;
use crate::prelude::*;

/// The time between frames, in milliseconds: that of a slow device, which also makes the test cheaper.
const FRAME_MS: f64 = 50.0;
/// The time within which a move must have a visible response, in milliseconds.
const RESPONSE_MS: f64 = 3_000.0;
/// The time within which the verdict must follow the last effect, in milliseconds.
const VERDICT_MS: f64 = 1_000.0;

/// Makes a move or lets time pass with one of the page's controls. Returns whether there is one for it.
fn use_control(page: &mut Page, input: &trials::Input) -> bool {
    use trials::Input::{Move, MoveEarly, Wait};

    let view = page.controller.exercise_view().unwrap();
    let has_button = |intent: &Intent| {
        view.groups
            .iter()
            .flat_map(|group| &group.buttons)
            .any(|it| it.refusal.is_none() && it.intent == *intent)
    };
    let action = match input {
        Wait if !view.state.can_wait() => return false,
        Wait => {
            let wait = Intent::Lesson(LessonIntent::Wait);
            page.send(if has_button(&wait) { wait } else { Intent::TogglePlay });
            return true;
        }
        Move(action) | MoveEarly(action) => action,
    };
    let draw = Intent::Tool(Some(Tool::Cut));
    if has_button(&Intent::Act(action.clone())) {
        page.send(Intent::Act(action.clone()));
    } else if let Some(item) = menu_with(page, action) {
        page.input(Input::Tap(item));
        page.send(Intent::Act(action.clone()));
    } else if has_button(&draw)
        && matches!(action, Action::Partition { to, one_way: false, .. } if to.is_empty())
    {
        page.send(draw);
        page.input(Input::Cut(Some(action.clone())));
    } else {
        return false;
    }
    assert_eq!(page.session().run().actions().last().map(|last| &last.action), Some(action));
    true
}

/// Returns the node or message whose menu contains the action.
fn menu_with(page: &Page, action: &Action) -> Option<Selection> {
    let (session, rules) =
        (page.session(), page.controller.exercise_rules().filter(|_| !page.controller.state.is_on_call())?);
    let nodes = session.world().nodes();
    let nodes =
        nodes.map(|it| (Selection::Node(it.id), node_actions(&session, it.id, Some(&rules), Lang::En)));
    let messages = session.world().messages_in_flight();
    let messages =
        messages.map(|it| (Selection::Message(it.id), message_actions(&session, it, Some(&rules), Lang::En)));
    let mut menus = nodes.chain(messages);
    menus.find(|(_, menu)| menu.iter().any(|item| item.action == *action)).map(|(item, _)| item)
}

fn appearances(session: &Session) -> Vec<NodeAppearance> {
    let world = session.world();
    world.nodes().map(|node| session.variant().appearance(world, node, Lang::En.into())).collect()
}

/// Returns whether the steps after `step` had a note or a reply, or a foreground message is on its way.
fn is_eventful(session: &Session, step: u64) -> bool {
    let world = session.world();
    let mut moving = world.messages_in_flight().filter(|message| !message.held && !message.waiting);
    let mut entries = session.run().index().iter().take(session.step() as usize).skip(step as usize);
    entries.any(|entry| entry.has_note() || entry.kind == StepKind::Reply)
        || moving.any(|message| {
            !session.focus().message_style(session.variant(), world, message, Lang::En.into()).is_background
        })
}

/// Plays to the next stop, and checks how long the learner waits at either end.
fn watch(page: &mut Page) -> Result<(), String> {
    let (start_ms, start) = (page.now_ms, page.session().cursor_position());
    let (mut effect_ms, mut step, mut looks) = (start_ms, start.step, appearances(&page.session()));
    let mut recording = MoveRecording::new(page);
    let (mut narration, mut narrated_step) = (String::new(), None);
    while matches!(page.controller.attempt_state(), Some(AttemptState::Playing | AttemptState::Waiting(..))) {
        // Only the view computes the move's story. Its sentence stays empty until the first event.
        if narration.is_empty() && narrated_step.replace(step) != Some(step) {
            narration = page.controller.exercise_view().unwrap().report.summary;
            if narration.contains('{') {
                return Err(format!("a placeholder is not filled: {narration}"));
            }
        }
        assert!(page.frame(), "a playing attempt should request frames");
        let session = page.session();
        if session.cursor_position() == start && page.now_ms - start_ms > RESPONSE_MS {
            return Err("nothing plays".to_owned());
        }
        // The last frame of a miss jumps over routine events, which nobody sees.
        if page.controller.attempt_state() == Some(AttemptState::Missed) && !page.is_playing() {
            break;
        }
        recording.add_frame(page);
        let has_changed = session.step() != step && {
            let now = appearances(&session);
            std::mem::replace(&mut looks, now.clone()) != now
        };
        if has_changed || is_eventful(&session, step) {
            effect_ms = page.now_ms;
        }
        step = session.step();
    }
    let silent_ms = page.now_ms - effect_ms;
    match page.controller.attempt_state() {
        Some(AttemptState::Paused) | None => Err("playback ended before its stop".to_owned()),
        Some(AttemptState::Missed | AttemptState::Solved) if silent_ms > VERDICT_MS => {
            Err(format!("the verdict comes {silent_ms} ms after the last effect"))
        }
        _ => recording.check(page),
    }
}

/// Plays a trial from the start of the exercise, and returns the final state.
fn play(page: &mut Page, trial: &Trial, solution: &Trial) -> Result<AttemptState, String> {
    page.send_lesson(LessonIntent::Retry);
    for input in &trial.0 {
        if !matches!(input, trials::Input::MoveEarly(_)) {
            watch(page)?;
        }
        if matches!(page.controller.attempt_state(), Some(AttemptState::Solved | AttemptState::Missed)) {
            break;
        }
        use_control(page, input);
    }
    watch(page)?;
    while page.controller.attempt_state() == Some(AttemptState::Turn) {
        use_control(page, &trials::Input::Wait);
        watch(page)?;
    }
    let view = page.controller.exercise_view().unwrap();
    let report = &view.report;
    if [&report.headline, &report.summary, &report.reason, &report.progress]
        .iter()
        .any(|text| text.contains('{'))
    {
        return Err(format!("a placeholder is not filled: {report:?}"));
    }
    let is_explained =
        !report.summary.is_empty() && !report.reason.is_empty() && view.hints.len() < view.hint_count;
    if view.state == AttemptState::Missed && !(is_explained && view.can_retry) {
        return Err(format!("the miss lacks a reason, a hint or another try: {report:?}"));
    }
    let rules = page.controller.exercise_rules().filter(|_| view.state == AttemptState::Missed);
    if rules.is_some_and(|rules| !rules.0.has_specific_reason(&page.session())) {
        return Err(format!("the miss has no reason from the run: {report:?}"));
    }
    if view.state == AttemptState::Missed && is_solved_anyway(page, trial, solution)? {
        return Err(format!("the goal is still reachable after the miss: {report:?}"));
    }
    Ok(view.state)
}

/// Makes those moves of the trial and the solution that the budget still permits after a miss, and returns whether
/// they reach the goal.
fn is_solved_anyway(page: &mut Page, trial: &Trial, solution: &Trial) -> Result<bool, String> {
    use trials::Input::{Move, MoveEarly};

    for input in trial.0.iter().chain(&solution.0) {
        let (Move(action) | MoveEarly(action)) = input else { continue };
        let Some(rules) = page.controller.exercise_rules() else { break };
        let is_made = rules.0.moves(&page.session()).iter().any(|made| made.action == *action);
        if !is_made && rules.0.permits(action, &page.session()) {
            page.send(Intent::Act(action.clone()));
            watch(page)?;
        }
    }
    Ok(page.controller.attempt_state() == Some(AttemptState::Solved))
}

/// Returns what is wrong with the exercise in the lesson's step with this index.
fn check_exercise(lesson: &Lesson, index: usize, is_core: bool) -> Vec<String> {
    let mut page = Page::open(&lesson_link(lesson, index));
    page.frame_ms = FRAME_MS;
    let trials = Trials::new(page.lesson(), &page.session()).unwrap();
    let flaws =
        trials.flaws().into_iter().filter(|flaw| is_core || !matches!(flaw, ExerciseFlaw::OnlyButton(_)));
    let mut problems: Vec<String> = flaws.map(|flaw| flaw.to_string()).collect();
    let solution = trials.solution();
    match play(&mut page, &solution, &solution) {
        Ok(AttemptState::Solved) => {}
        result => problems.push(format!("{solution}: {result:?}")),
    }
    let mistakes = trials.mistakes();
    let stride = mistakes.len().div_ceil(by_tier(4, usize::MAX)).max(1);
    let mut has_missed = false;
    for trial in mistakes.iter().step_by(stride) {
        match play(&mut page, trial, &solution) {
            Ok(state) => has_missed |= state == AttemptState::Missed,
            Err(problem) => problems.push(format!("{trial}: {problem}")),
        }
    }
    if stride == 1 && !has_missed && problems.is_empty() {
        problems.push("no wrong move ends in a miss".to_owned());
    }
    problems
}

/// Checks one of [`SHARDS`] parts of the exercises, so that the parts run in parallel.
fn check_shard(shard: usize) {
    let labs = faultscope_catalogue::all_labs().filter(|lab| is_swept(lab.id));
    let sources = labs.flat_map(|lab| lab.lessons.iter().map(move |source| (lab, source)));
    let mut problems = Vec::new();
    for (lab, source) in sources.skip(shard).step_by(SHARDS) {
        let lesson = Lesson::parse(source.text).unwrap();
        for (index, step) in lesson.steps.iter().enumerate() {
            let Some(goal) = &step.goal else { continue };
            let found = if goal.progress.is_none() || !(1..=2).contains(&goal.hints.len()) {
                vec!["the goal needs `progress` and one or two hints".to_owned()]
            } else {
                check_exercise(&lesson, index, source.is_core)
            };
            problems.extend(found.iter().map(|problem| format!("{}/{}: {problem}", lab.id, source.id)));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

const SHARDS: usize = 2;

#[test]
#[ignore = "slow"]
fn exercises_respond_to_every_move_first_half() {
    check_shard(0);
}

#[test]
#[ignore = "slow"]
fn exercises_respond_to_every_move_second_half() {
    check_shard(1);
}
