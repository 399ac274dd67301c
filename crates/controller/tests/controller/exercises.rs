//! Exercises: the reader's actions, their budget, the stored solution and the on-call console.

use faultscope_controller::intent::Overlay;
use faultscope_controller::view::panels::context_actions::node_actions;
use faultscope_controller::view::panels::exercise::ExerciseView;
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::run::lesson_link;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::lesson::counterexample_lessons::{CHALLENGE_LESSON, lesson_text};
use faultscope_lesson::{GoalStatus, Lesson};
use faultscope_scene::HitTarget;
use faultscope_testing::by_tier;

use crate::prelude::*;

/// The leader in [`election_exercise`].
const LEADER: NodeId = NodeId::server(2);
const FOLLOWER: NodeId = NodeId::server(1);

/// Opens the last step of a built-in lesson.
fn open_exercise(lab: &str, id: &str, environment: Environment) -> Page {
    let lesson = Lesson::parse(faultscope_catalogue::lab(lab).unwrap().lesson(id).unwrap().text).unwrap();
    Page::open_in(&lesson_link(&lesson, lesson.steps.len() - 1), None, environment)
}

/// Opens an exercise that is solved by pausing the leader until another server is elected, and resuming it.
fn election_exercise(environment: Environment) -> Page {
    open_exercise("raft", "first-election", environment)
}

/// Opens a user's lesson whose only step has this goal, once the Raft servers have elected `n1`.
fn user_exercise(goal: &str) -> Page {
    user_exercise_after("until n1.role = leader", goal)
}

fn user_exercise_after(directive: &str, goal: &str) -> Page {
    let run = "raft:basic;r1;s1;clients=1;commands=0";
    let text =
        format!("run {run}\nstep\n  {directive}\n  text: Go\n  goal\n    {}", goal.replace("; ", "\n    "));
    let mut page = Page::open(&lesson_link::join(run, &text));
    page.settle();
    page
}

fn goal_status(page: &Page) -> &GoalStatus {
    page.lesson().goal().expect("the step should have a goal").1
}

fn view(page: &Page) -> ExerciseView {
    page.controller.exercise_view().expect("the step should have an exercise")
}

/// Sends an intent and returns the state at which playback stops.
fn play(page: &mut Page, intent: Intent) -> AttemptState {
    page.send(intent);
    page.settle();
    view(page).state
}

fn menu(page: &Page, node: NodeId) -> Vec<Action> {
    let items = node_actions(&page.session(), node, page.controller.exercise_rules().as_ref(), Lang::En);
    items.into_iter().map(|item| item.action).collect()
}

const WAIT: Intent = Intent::Lesson(LessonIntent::Wait);

#[test]
fn playback_stops_for_the_next_move_and_solving_is_recorded_at_once() {
    for prefers_reduced_motion in [false, true] {
        let mut page = election_exercise(Environment {
            is_phone: true,
            prefers_reduced_motion,
            ..Environment::default()
        });
        let act = |page: &mut Page, action| {
            page.input(Input::Tap(Selection::Node(LEADER)));
            assert_eq!(page.controller.state.layout().overlay, Some(Overlay::Actions));
            page.send(Intent::Act(action));
            assert_ne!(view(page).state, AttemptState::Paused, "a move should start playback");
            assert_eq!(page.controller.state.layout().overlay, None, "the sheet would cover the effect");
            page.settle();
            assert!(!page.is_playing());
            view(page).state
        };
        assert_eq!(view(&page).state, AttemptState::Ready);
        assert_eq!(act(&mut page, Action::Pause(LEADER)), AttemptState::Turn);
        let ExerciseView { report, budget, .. } = view(&page);
        assert!(report.summary.contains("n1 became leader"), "{report:?}");
        assert_eq!(report.reason, "You can resume n2, or let time pass.");
        assert!(budget.is_empty(), "one move needs no budget: {budget:?}");
        assert_eq!(act(&mut page, Action::Resume(LEADER)), AttemptState::Solved);
        assert!(page.url().contains(&format!(";t{};", page.session().step())), "{}", page.url());
        assert!(
            page.controller
                .state
                .environment
                .completed_lessons
                .contains(page.session().lab(), "first-election")
        );
        assert_eq!(page.controller.state.lesson_state().main_button().unwrap().label.get(Lang::En), "Finish");
        page.send_lesson(LessonIntent::Next);
        assert!(page.lesson().has_ended());
    }
}

#[test]
fn idle_time_names_the_awaited_timer_and_a_tap_pauses_instead_of_skipping() {
    let mut page = election_exercise(Environment::default());
    page.send(Intent::Act(Action::Pause(LEADER)));
    page.wait_until(|page| matches!(view(page).state, AttemptState::Waiting(..)));
    assert!(view(&page).report.reason.contains("election timeout"), "{:?}", view(&page).report);
    let position = page.session().cursor_position();
    page.input(Input::Tap(Selection::Node(LEADER)));
    page.settle();
    assert_eq!((view(&page).state, page.session().cursor_position()), (AttemptState::Paused, position));
    assert_eq!(play(&mut page, Intent::TogglePlay), AttemptState::Turn);
}

#[test]
fn turn_has_a_button_for_the_repair_and_a_wait_does_not_repeat_earlier_effects() {
    let mut page = election_exercise(Environment::default());
    play(&mut page, Intent::Act(Action::Pause(LEADER)));
    assert!(view(&page).report.summary.starts_with("You froze n2. After that, "));
    assert_eq!(view(&page).groups.pop().unwrap().buttons[0].name, "Resume n2");
    play(&mut page, WAIT);
    assert_eq!(view(&page).report.summary, "You froze n2.");
}

#[test]
fn repair_that_the_solution_does_not_make_is_not_suggested() {
    let page = open_exercise("raft", "split-vote", Environment::default());
    assert_eq!(view(&page).instruction, "");
}

#[test]
fn dead_end_decides_only_what_the_search_cannot() {
    let goal = "reach n2.status = down and n3.status = down; solve do crash.n2; solve do crash.n3; \
                dead-end n4.status = down\n      text: Stuck";
    let crash = |number| Intent::Act(Action::Crash { node: NodeId::server(number), keep: 0 });
    // There are too many sequences of partitions to try.
    let mut page = user_exercise(&format!("{goal}; allow crash 2; allow cut 3"));
    assert_eq!(play(&mut page, crash(4)), AttemptState::Missed);
    assert!(view(&page).report.reason.starts_with("Stuck"), "{:?}", view(&page).report);

    let mut page = user_exercise(&format!("{goal}; within 100ms; allow crash 3"));
    assert!(play(&mut page, crash(4)).can_wait(), "the search should refute the dead end");
}

#[test]
fn undecided_attempt_gives_the_reason_that_applies() {
    let mut page = user_exercise(
        "reach n2.status = down and n3.status = down; allow crash 2; allow cut 3; solve do crash.n2; \
         solve do crash.n3; miss made crash.n4\n      text: Wrong server.",
    );
    play(&mut page, Intent::Act(Action::parse("crash.n4").unwrap()));
    assert_eq!(play(&mut page, WAIT), AttemptState::Settled);
    assert!(view(&page).report.reason.starts_with("Wrong server. You can"), "{:?}", view(&page).report);
}

#[test]
fn first_move_plays_as_far_as_the_solution_still_works() {
    // The second move may follow the whole write, or must precede its arrival.
    for (reach, commits) in
        [("n1.commit >= 1; within 2s", true), ("n2.log.len = 0 and n1.log.len >= 1; within 2s", false)]
    {
        let mut page = user_exercise(&format!(
            "reach n2.status = down and {reach}; allow do 1; allow crash 1; solve do do.n1.write.x.7; \
             solve do crash.n2"
        ));
        let start_us = page.session().now_us();
        assert_eq!(
            play(&mut page, Intent::Act(Action::parse("do.n1.write.x.7").unwrap())),
            AttemptState::Turn
        );
        let latency_us = page.session().world().network().latency.range_us.start;
        let played_us = page.session().now_us() - start_us;
        assert!(played_us > 0 && (played_us > 2 * latency_us) == commits, "{reach}: {played_us}");
        assert_eq!(play(&mut page, Intent::Act(Action::parse("crash.n2").unwrap())), AttemptState::Solved);
    }
}

#[test]
fn goal_in_the_first_instant_can_be_reached_by_the_move_itself() {
    let goal = "reach event pause at n1; within 100ms; allow pause 1; solve do pause.n1";
    let mut page = user_exercise_after("highlight n1", goal);
    page.send_lesson(LessonIntent::Solve);
    page.settle();
    assert!(goal_status(&page).is_achieved());
    page.send_lesson(LessonIntent::Retry);
    assert_eq!(play(&mut page, Intent::Act(Action::Pause(NodeId::server(1)))), AttemptState::Solved);
}

#[test]
fn headline_names_the_crashed_node_whose_state_is_lost() {
    let mut page = user_exercise(
        "reach n2.status = down; within 100ms; allow crash 1; solve do crash.n2; \
         progress {n1} is {n1.role}",
    );
    assert_eq!(play(&mut page, Intent::Act(Action::parse("crash.n1").unwrap())), AttemptState::Missed);
    assert_eq!(view(&page).report.headline, "That did not work: n1 is down");
}

#[test]
fn miss_offers_another_try_and_a_hint() {
    let mut page = election_exercise(Environment::default());
    let start = page.session().cursor_position();
    assert!(view(&page).hints.is_empty());
    assert_eq!(play(&mut page, Intent::Act(Action::Pause(FOLLOWER))), AttemptState::Missed);
    let ExerciseView { report, hints, .. } = view(&page);
    assert!(
        report.headline.starts_with("That did not work: ") && report.summary.starts_with("You froze n1."),
        "{report:?}"
    );
    assert!(report.reason.contains("n1") && hints.is_empty(), "{report:?}");
    page.send_lesson(LessonIntent::ShowHint);
    page.send(Intent::StepBack);
    assert_eq!(view(&page).report, report, "reviewing the attempt should keep its verdict");

    assert_eq!(play(&mut page, Intent::Lesson(LessonIntent::Retry)), AttemptState::Ready);
    assert_eq!((page.session().cursor_position(), view(&page).hints.len()), (start, 1));
    assert!(goal_status(&page).usage.iter().all(|(_, used, _)| *used == 0));
}

#[test]
fn only_allowed_actions_are_offered_or_accepted() {
    let mut page = election_exercise(Environment::default());
    let before = page.session().spec_without_cursor();
    assert_eq!(menu(&page, LEADER), [Action::Pause(LEADER)]);
    ["x", "d", "h", "f", "c"].into_iter().for_each(|key| page.key(key));
    assert_eq!(
        (page.controller.state.selection().tool, page.controller.state.layout().overlay),
        (None, None)
    );
    page.send(Intent::Act(Action::Crash { node: LEADER, keep: 0 }));
    assert!(page.controller.state.notice().is_some());
    page.send(Intent::SeekStep(0));
    page.send(Intent::Act(Action::Pause(LEADER)));
    assert_eq!(page.session().spec_without_cursor(), before);

    assert_eq!(play(&mut page, WAIT), AttemptState::Ready, "playback should return to the start");
    play(&mut page, Intent::Act(Action::Pause(LEADER)));
    assert_eq!((menu(&page, LEADER), menu(&page, FOLLOWER)), (vec![Action::Resume(LEADER)], Vec::new()));
    assert_eq!(play(&mut page, Intent::Undo), AttemptState::Ready);
    assert_eq!(menu(&page, FOLLOWER), [Action::Pause(FOLLOWER)]);
}

#[test]
fn repair_that_could_succeed_prevents_a_miss_until_the_time_limit() {
    let mut page = election_exercise(Environment::default());
    let start = page.session().cursor_position();
    play(&mut page, Intent::Act(Action::Pause(LEADER)));
    assert_eq!(play(&mut page, WAIT), AttemptState::Settled);
    page.reload();
    page.settle();
    assert!(view(&page).state.can_wait(), "{:?}", view(&page).state);
    while play(&mut page, WAIT).can_wait() {
        assert!(!goal_status(&page).is_expired);
    }
    assert!(view(&page).report.reason.contains("time limit"), "{:?}", view(&page).report);
    assert!(!page.is_playing() && !goal_status(&page).is_achieved());

    assert_eq!(play(&mut page, Intent::Lesson(LessonIntent::Replay)), AttemptState::Ready);
    assert_eq!(page.session().cursor_position(), start);
    assert!(page.lesson().has_open_goal() && !goal_status(&page).is_expired);
}

#[test]
fn impossible_goal_is_a_miss_although_moves_are_left() {
    for (lab, id) in [("recovery", "message-logging"), ("saga", "orchestrator-recovery")] {
        let mut page = open_exercise(lab, id, Environment::default());
        assert_eq!(play(&mut page, Intent::Act(Action::parse("crash.n1").unwrap())), AttemptState::Missed);
        let ExerciseView { report, groups, .. } = view(&page);
        assert!(report.reason.contains(". The moves that you have left"), "{report:?}");
        let mut usable = groups.iter().flat_map(|group| &group.buttons).filter(|it| it.refusal.is_none());
        assert!(usable.all(|button| matches!(button.intent, Intent::RetryWith(_))), "{groups:?}");
    }
}

#[test]
fn after_a_miss_another_choice_starts_the_next_attempt() {
    let mut page = user_exercise(
        "reach n2.status = down; within 100ms; allow crash 1; solve do crash.n2; offer crash.n2 crash.n3\n      text: Crash",
    );
    let button = |page: &Page, index: usize| view(page).groups.remove(0).buttons.remove(index).intent;
    let wrong = button(&page, 1);
    assert_eq!(play(&mut page, wrong), AttemptState::Missed);
    let right = button(&page, 0);
    assert_eq!(play(&mut page, right), AttemptState::Solved);
    assert!(page.controller.state.notice().is_none());
}

#[test]
fn tool_says_that_the_attempt_is_over_once_the_solution_is_shown() {
    let mut page = user_exercise("reach n2.status = down; allow crash 1; allow cut 1; solve do crash.n2");
    assert_eq!(play(&mut page, Intent::Lesson(LessonIntent::Solve)), AttemptState::SolutionShown);
    let mut buttons = view(&page).groups.into_iter().flat_map(|group| group.buttons);
    let tool = buttons.find(|button| matches!(button.intent, Intent::Tool(_))).unwrap();
    assert_eq!(tool.refusal.as_deref(), Some("This attempt is over. Select “Try again” to start another."));
}

#[test]
fn budget_and_time_are_shown_only_when_they_matter() {
    let mut page = user_exercise(
        "reach n2.status = down and n3.status = down; within 1s; allow crash 2; solve do crash.n2; solve do crash.n3",
    );
    assert_eq!(view(&page).budget, [("crashes".to_owned(), "0 of 2 used".to_owned())]);
    while view(&page).budget.len() == 1 {
        assert!(play(&mut page, WAIT).can_wait());
    }
    assert_eq!(view(&page).budget[1].0, "simulated time left");
}

#[test]
fn choice_between_two_buttons_has_no_budget_and_no_outdated_progress() {
    let mut page = Page::open_in("raft", Some("first-election"), Environment::default());
    page.settle();
    assert_eq!(
        (view(&page).budget, view(&page).report.progress),
        (vec![], "the service still works".to_owned())
    );
    page.send(Intent::Act(Action::parse("crash.n1").unwrap()));
    while view(&page).state != AttemptState::Solved {
        assert_eq!(view(&page).report.progress, "");
        assert!(page.frame());
    }
}

#[test]
fn move_that_would_do_nothing_is_refused_with_the_reason() {
    let mut page = open_exercise("isolation", "lost-update", Environment::default());
    let refusal = |page: &Page, action: &str| {
        let rules = page.controller.exercise_rules().unwrap();
        rules.0.refusal(&Action::parse(action).unwrap(), &page.session(), Lang::En)
    };
    play(&mut page, Intent::Act(Action::parse("do.c1.next").unwrap()));
    assert_eq!(refusal(&page, "do.c1.next").unwrap(), "The transaction of T1 has ended.");
    assert!(refusal(&page, "do.c2.retry").unwrap().starts_with("T2 is still running."));
    play(&mut page, Intent::Act(Action::parse("do.c2.abort").unwrap()));
    assert_eq!(refusal(&page, "do.c2.retry"), None);

    let page = open_exercise("queue", "at-least-once", Environment::default());
    assert!(refusal(&page, "do.c2.poll").unwrap().ends_with("is still busy with its last poll."));
    let (rules, poll) = (page.controller.exercise_rules().unwrap(), Action::parse("do.c2.poll").unwrap());
    let chinese = rules.0.refusal(&poll, &page.session(), Lang::Zh).unwrap();
    assert!(chinese.starts_with("消费者") && !chinese.starts_with("消费者 "), "{chinese}");

    let mut page = user_exercise(
        "reach n3.status = down; allow cut 2; allow pause 1; allow do 1; allow crash 1; solve do crash.n3",
    );
    for action in ["cut.n2", "pause.n2"] {
        page.send(Intent::Act(Action::parse(action).unwrap()));
    }
    assert_eq!(refusal(&page, "cut.n2").unwrap(), "That link is already cut.");
    assert_eq!(refusal(&page, "do.n2.read.x").unwrap(), "n2 is frozen. Resume it first.");
}

#[test]
fn repeated_command_is_refused_with_the_labs_reason() {
    for (run, command, reason) in [
        ("balance:retry-storm;r1;s1;clients=1;requests=0", "c1.rate.7", "That is the load already."),
        ("byzantine:three-generals;r1;s1;automatic=off", "n3.tell.n2.retreat", "already uses this tactic."),
        ("byzantine:pbft;r1;s1;automatic=off", "n1.tell.n4.c2", "already uses this tactic."),
        ("byzantine:pbft;r1;s1;automatic=off", "n1.votes.withhold", "already uses this tactic."),
        ("detector:send-only;r1;s1", "n1.unplug", "is already unplugged."),
        ("failover:sync;r1;s1;operations=0", "n1.activate", "is the active site already."),
        ("lock:ttl;r1;s1;increments=0;replicas=1", "n3.promote", "is already the primary."),
        ("paxos:single;r1;s2;clients=0", "n1.propose.1.7", "so it would start no ballot."),
        ("ring:ring;r1;s1;nodes=3;join_after_us=0;leave_after_us=0", "n3.join", "has already joined."),
    ] {
        // A site may be activated again for as long as it has a standby.
        let setup = if run.starts_with("failover") { "\n  until time >= 50ms\n  do crash.n2" } else { "" };
        let text = format!(
            "run {run}\nstep{setup}\n  until time >= 100ms\n  do do.{command}\n  until time >= 900ms\n  \
             pace instant\n  text: Go\n  goal\n    reach n1.status = down\n    allow crash 1\n    \
             allow do 1\n    offer do.{command}\n      text: Again\n    solve do crash.n1"
        );
        let mut page = Page::open(&lesson_link::join(run, &text));
        page.settle();
        let action = Action::parse(&format!("do.{command}")).unwrap();
        let rules = page.controller.exercise_rules().unwrap();
        let refusal = rules.0.refusal(&action, &page.session(), Lang::En);
        assert!(refusal.as_ref().is_some_and(|it| it.ends_with(reason)), "{run}, {command}: {refusal:?}");
    }
}

#[test]
fn button_that_cannot_be_used_says_why() {
    let mut page = user_exercise(
        "reach n1.commit >= 1 and n2.status = down; allow do 1; allow crash 2; solve do crash.n2; \
         solve do do.n1.write.x.7",
    );
    play(&mut page, Intent::Act(Action::Crash { node: NodeId::server(2), keep: 0 }));
    let refusal = |page: &Page, index: usize| view(page).groups.remove(0).buttons.remove(index).refusal;
    assert_eq!(refusal(&page, 0), None);
    assert_eq!(refusal(&page, 1).as_deref(), Some("n2 has crashed. Restart it first."));
    page.send(Intent::Act(Action::parse("do.n3.write.x.7").unwrap()));
    let reason = refusal(&page, 0).unwrap();
    assert_eq!(reason, "You have no moves of this kind left.");

    let state = view(&page).state;
    page.send(Intent::Notify(reason));
    assert!(page.controller.state.notice().is_some());
    assert_eq!(view(&page).state, state, "the notice should not interrupt playback");
}

#[test]
fn repairs_that_the_solution_does_not_use_are_searched_in_combination() {
    // Only restarting both servers restores a majority, and the solution crashes others.
    let goal = "reach n1.status = down and n2.status = up and n3.status = up and count status = down = 1 and \
                n2.term >= 2; allow crash 3; solve do crash.n1";
    for (crashed, expected) in [([1, 2, 3], AttemptState::Settled), ([4, 2, 3], AttemptState::Missed)] {
        let mut page = user_exercise(goal);
        for number in crashed {
            page.send(Intent::Act(Action::Crash { node: NodeId::server(number), keep: 0 }));
        }
        page.settle();
        assert_eq!(view(&page).state, expected, "{crashed:?}");
    }
}

#[test]
fn lesson_without_offers_or_feedback_gets_buttons_and_a_reason() {
    let mut page = user_exercise("reach n1.commit >= 1; allow do 1; solve do do.n1.write.x.7");
    let group = view(&page).groups.remove(0);
    assert!(group.label.ends_with("x 7") && group.buttons.len() > 1, "{group:?}");
    assert_eq!(menu(&page, NodeId::server(2)), [Action::parse("do.n2.write.x.7").unwrap()]);
    assert_eq!(play(&mut page, group.buttons[0].intent.clone()), AttemptState::Solved);

    let mut page = user_exercise("reach n2.term >= 2; allow crash 1; solve do crash.n1");
    assert_eq!(play(&mut page, Intent::Act(Action::parse("crash.c1").unwrap())), AttemptState::Missed);
    assert_eq!(view(&page).report.headline, "That did not work: the term of n2 is 1, but must be at least 2");
}

#[test]
#[ignore = "slow"]
fn shown_solution_reaches_the_goal_but_does_not_solve_it() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let exercises = lessons_of(lab)
            .filter_map(|lesson| Some((lesson.steps.iter().position(|step| step.goal.is_some())?, lesson)));
        for (index, lesson) in exercises.take(by_tier(2, usize::MAX)) {
            let mut page = Page::open(&lesson_link(&lesson, index));
            assert!(page.lesson().has_open_goal() && !goal_status(&page).is_expired, "{}", lesson.id);
            page.send_lesson(LessonIntent::Solve);
            page.settle();
            assert!(goal_status(&page).is_achieved() && page.lesson().is_solution_shown(), "{}", lesson.id);
            assert!(
                !page.controller.state.environment.completed_lessons.contains(lab, &lesson.id),
                "{}",
                lesson.id
            );
            assert!(!page.lesson().has_solved_last_goal(), "{}", lesson.id);
            assert_eq!(view(&page).state, AttemptState::SolutionShown, "{}", lesson.id);
            assert_eq!(
                play(&mut page, Intent::Lesson(LessonIntent::Retry)),
                AttemptState::Ready,
                "{}",
                lesson.id
            );
        }
    }
}

#[test]
fn on_call_step_hides_the_fault_until_the_diagram_is_revealed() {
    let steps: Vec<_> = LABS
        .iter()
        .flat_map(|lab| lessons_of(lab))
        .filter_map(|lesson| Some((lesson.steps.iter().position(|step| step.hides_diagram)?, lesson)))
        .collect();
    assert!(!steps.is_empty(), "some lesson should have an on-call step");
    for (index, lesson) in steps {
        let mut page = Page::open(&lesson_link(&lesson, index));
        page.send(Intent::SetViewMode(ViewMode::Inspect));
        let url = page.url();
        assert!(url.contains(&format!("lesson_{}_{}", lesson.id, index + 1)) && !url.contains('@'), "{url}");
        assert!(
            page.controller.state.is_on_call() && page.controller.state.visible_mode() == ViewMode::Learn
        );
        page.key("f");
        assert_eq!(page.controller.state.layout().overlay, None, "the fault sheet would reveal the fault");
        page.send_lesson(LessonIntent::RevealDiagram);
        assert!(
            !page.controller.state.is_on_call() && page.controller.state.visible_mode() == ViewMode::Inspect
        );
    }
}

#[test]
fn liveness_challenge_is_solved_only_with_every_fault_repaired() {
    let lab = faultscope_catalogue::lab("lock").unwrap();
    let text = lesson_text(lab, lab.variant("setnx").unwrap(), &CHALLENGE_LESSON).unwrap();
    let link = lesson_link(&Lesson::parse(&text).unwrap(), 0);
    for (actions, is_achieved) in [("@100000crash.n1", false), ("@18000crash.c1;@50000restart.c1", true)] {
        let mut page = Page::open(&link.replacen(";s1", &format!(";s1;{actions}"), 1));
        page.settle();
        while play(&mut page, WAIT).can_wait() {}
        assert_eq!(goal_status(&page).is_achieved(), is_achieved, "{actions}: {:?}", view(&page).report);
    }
}

#[test]
fn move_without_effects_shows_what_happens_before_the_verdict() {
    let mut page = open_exercise("raft", "partial-partition", Environment::default());
    let write_to_follower = view(&page).groups[0].buttons[2].intent.clone();
    page.send(write_to_follower);
    let mut shown_ms = 0.0;
    while page.frame() {
        if page.session().world().messages_in_flight().any(|message| message.body.name() == "RequestVote") {
            shown_ms += page.frame_ms;
        }
    }
    assert_eq!(view(&page).state, AttemptState::Missed);
    assert!(shown_ms >= 700.0, "the next election was shown for {shown_ms} ms");
}

#[test]
fn targets_are_marked_and_effects_are_narrated() {
    let mut page = user_exercise(
        "reach any.term = 2 and note \"became leader\"; allow crash 1; offer crash.n1 crash.n2;   text: Crash; solve do crash.n1",
    );
    assert_eq!(
        page.controller.move_targets(),
        [NodeId::server(1), NodeId::server(2)].map(|node| HitTarget::Node(node.code()))
    );
    page.send(Intent::Act(Action::Crash { node: NodeId::server(1), keep: 0 }));
    assert_eq!((&*view(&page).report.headline, &*view(&page).report.summary), ("You crashed n1.", ""));
    page.wait_until(|page| !view(page).report.summary.is_empty());
    assert!(page.is_playing() && page.controller.move_targets().is_empty());
    assert!(view(&page).report.summary.contains("term 2"), "{:?}", view(&page).report);
    page.settle();
    assert!(page.controller.state.environment.met_challenges == Environment::default().met_challenges);
}

#[test]
fn solved_exercise_offers_another_try_only_without_its_lesson() {
    let mut page = user_exercise("reach n2.status = down; within 100ms; allow crash 1; solve do crash.n2");
    let crash = || Intent::Act(Action::parse("crash.n2").unwrap());
    assert_eq!(play(&mut page, crash()), AttemptState::Solved);
    assert!(!view(&page).can_retry);
    faultscope_controller::script_api::execute(&mut page.controller, "exercise").0.unwrap();
    for _ in 0..2 {
        assert_eq!(play(&mut page, Intent::Lesson(LessonIntent::Retry)), AttemptState::Ready);
        assert_eq!(play(&mut page, crash()), AttemptState::Solved);
        assert!(view(&page).can_retry);
    }
}
