//! Steps that are written as beats: their timing, their focus, and the question that follows them.

use faultscope_controller::{Effect, script_api};
use faultscope_export::Timeline;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::focus::Focus;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::import;
use faultscope_lesson::language::sentence::{Sentence, SpanKind};
use faultscope_scene::HitTarget;

use crate::prelude::*;

const LESSON: &str = "run raft:basic;r1;s1;servers=5;clients=1;commands=0
hide c1 logs
step
  beat
    en: {C} times out first, and becomes a *candidate*.
    zh: {C} 最先超时。
    until any.role = candidate as C
    focus $C
    note $C
      text: a {C.role}
  beat
    text: It asks for votes.
    until arrives RequestVote
    focus $C RequestVote
  mask majority
  ask
    text: How many does {C} need?
    correct
      text: Three
      explanation A majority.
    wrong
      text: Five
      explanation Too many.
step
  beat
    text: The third vote makes a majority.
    until any.role = leader as L
    focus $L seats
    hold
  beat
    text: {L} is now the leader.
    focus $L
  beat
    text: The client waits.
    focus c1
step
  beat
    text: Freeze {L}.
    focus $L
  goal
    reach $L.status = paused
    allow pause 1
    solve do pause.$L
";

fn open_in(lesson: &str, environment: Environment) -> Page {
    Page::open_in(&import::link_for_lesson(lesson).unwrap(), None, environment)
}

fn open() -> Page {
    open_in(LESSON, Environment::default())
}

fn at_question() -> Page {
    let mut page = open();
    page.settle();
    page
}

fn sentences(page: &Page) -> Vec<Sentence> {
    page.lesson().sentences(&page.session(), page.controller.state.environment.lang)
}

fn focus(page: &Page) -> Focus {
    page.session().focus().clone()
}

/// Returns the real time until a condition holds, in milliseconds.
fn time_until(page: &mut Page, condition: impl FnMut(&Page) -> bool) -> f64 {
    let start_ms = page.now_ms;
    page.wait_until(condition);
    page.now_ms - start_ms
}

/// Returns the real time until the cursor moves, in milliseconds.
fn time_until_movement(page: &mut Page) -> f64 {
    let start = page.session().cursor_position();
    time_until(page, |page| page.session().cursor_position() != start)
}

#[track_caller]
fn assert_near(actual_ms: f64, expected_ms: f64) {
    assert!((actual_ms - expected_ms).abs() <= 70.0, "{actual_ms} ms instead of {expected_ms} ms");
}

/// Opens the lesson, and plays until its first sentence appears.
fn at_first_sentence() -> Page {
    let mut page = open();
    page.wait_until(|page| page.lesson().told_beats() == 1);
    page
}

/// Returns the real time until the next beat or the step's end, in milliseconds.
fn time_until_next_beat(page: &mut Page) -> f64 {
    let beat = page.controller.state.playback().beat();
    time_until(page, |page| page.controller.state.playback().beat() != beat)
}

#[test]
fn sentence_appears_once_its_event_is_drawn() {
    let mut page = open();
    let beats = [("n1 times out first, and becomes a candidate.", 2_000.0), ("It asks for votes.", 1_000.0)];
    for (index, (text, read_ms)) in beats.into_iter().enumerate() {
        assert_eq!((page.lesson().beat_position(), sentences(&page).len()), ((index, 2), index));
        assert!(focus(&page).dims() && focus(&page).lights("RequestVote") == (index == 1));
        assert_near(time_until_movement(&mut page), 400.0);
        let play_ms = time_until(&mut page, |page| sentences(page).len() > index);
        assert!((950.0..=2_550.0).contains(&play_ms), "{play_ms} ms");
        assert_eq!(sentences(&page)[index].text(), text);
        let told_at = page.session().cursor_position();
        assert_near(time_until_next_beat(&mut page), read_ms + 600.0);
        assert_eq!(page.session().cursor_position(), told_at);
        assert_eq!(page.controller.state.live_region().text(), "", "nothing may talk over the sentence");
    }
    assert!(page.lesson().is_awaiting_answer() && page.lesson().played_beats() == 2);
}

#[test]
fn note_appears_with_the_sentence() {
    let before = focus(&open());
    assert_eq!((before.lit_nodes, before.note), (vec![NodeId::server(1)], None));
    let page = at_first_sentence();
    let kinds: Vec<_> = sentences(&page)[0].spans.iter().map(|span| span.kind).collect();
    assert!(matches!(kinds[..], [SpanKind::Name(_), SpanKind::Plain, SpanKind::Emphasis, SpanKind::Plain]));
    assert_eq!(focus(&page).note.unwrap().text.get(Lang::En), "a candidate");
}

#[test]
fn next_cuts_each_wait_short() {
    let mut page = open();
    for index in 0..2 {
        assert_eq!((page.lesson().beat_position().0, sentences(&page).len()), (index, index));
        page.send_lesson(LessonIntent::Next);
        assert!(sentences(&page).len() == index + 1 && page.controller.state.playback().is_reading());
        page.key("PageDown");
    }
    assert!(page.lesson().is_awaiting_answer());
    assert_eq!(page.session().cursor_position(), at_question().session().cursor_position());
}

#[test]
fn back_goes_one_beat_and_pauses() {
    for environment in [Environment::default(), reduced_motion()] {
        let (mut page, first) = (open_in(LESSON, environment), at_first_sentence());
        page.settle();
        page.leave_step();
        page.settle();
        for expected in [(1, 2, true), (1, 1, true), (0, 2, false), (0, 2, true), (0, 1, true)] {
            page.send_lesson(LessonIntent::Back);
            page.settle();
            assert_eq!(
                (page.lesson().position(), sentences(&page).len(), page.controller.state.is_step_paused()),
                expected
            );
        }
        assert_eq!((page.diagram(), page.session().branches().len()), (first.diagram(), 1));
        page.send_lesson(LessonIntent::Next);
        assert!(page.is_playing() && page.lesson().beat_position().0 == 1);
    }
}

#[test]
fn next_leaves_a_step_that_has_nothing_more_to_show() {
    let beat = |ms: u32| format!("step\n  beat\n    text: On.\n    until time >= {ms}ms\n");
    let mut page =
        open_in(&format!("run raft:basic;r1;s1\n{}{}", beat(20), beat(40)), Environment::default());
    page.wait_until(|page| page.controller.state.playback().has_shown_all());
    assert!(page.lesson().is_in_transition());
    page.send_lesson(LessonIntent::Next);
    assert_eq!(page.lesson().position(), 1);
}

#[test]
fn back_and_replay_skip_the_reading() {
    let mut page = at_question();
    page.send_lesson(LessonIntent::Replay);
    assert_eq!(sentences(&page).len(), 0);
    assert_near(time_until_movement(&mut page), 0.0);
    page.settle();
    let end = (page.session().cursor_position(), focus(&page));
    page.leave_step();
    page.key("PageUp");
    assert_near(time_until(&mut page, |page| !page.lesson().is_in_transition()), 0.0);
    assert_eq!((page.session().cursor_position(), focus(&page)), end);
    assert_eq!((sentences(&page).len(), page.lesson().choice()), (2, Some(0)), "the answer should be kept");
}

#[test]
fn victory_is_held_before_its_heartbeats_are_drawn() {
    let mut page = at_question();
    page.leave_step();
    let heartbeats = |page: &Page| -> Vec<HitTarget> {
        let session = page.session();
        let sent = session.world().messages_in_flight().filter(|it| it.body.name() == "AppendEntries");
        sent.map(|message| HitTarget::Message(message.id)).collect()
    };
    page.wait_until(|page| !heartbeats(page).is_empty());
    let (width, height, now_us) = (870.0, 580.0, page.session().now_us());
    let scene = render(&page.session(), &RenderOptions { width, height, now_us, ..RenderOptions::default() });
    assert!(!scene.marks().any(|mark| heartbeats(&page).contains(&mark.hit_target)));
    for expected_ms in [1_500.0 + 1_200.0, 1_250.0 + 600.0, 750.0 + 600.0] {
        assert!(focus(&page).dims());
        assert_near(time_until_next_beat(&mut page), expected_ms);
    }
    assert!(!focus(&page).dims(), "dimming should end with the step");
    assert_eq!((page.session().now_us(), sentences(&page).len()), (now_us, 3));
}

#[test]
fn hidden_things_appear_when_named_and_in_an_exercise() {
    let mut page = at_question();
    let hidden = |page: &Page| (focus(page).hidden_nodes.len(), focus(page).hidden_parts.len());
    page.leave_step();
    assert_eq!(hidden(&page), (1, 1));
    page.settle();
    assert_eq!(hidden(&page), (0, 1));
    page.leave_step();
    page.settle();
    assert!(hidden(&page) == (0, 0) && !focus(&page).dims() && page.controller.exercise_view().is_some());
    page.leave_step();
    assert!(page.lesson().has_ended() && focus(&page) == Focus::default());
}

#[test]
fn opening_exercise_draws_only_what_has_been_introduced() {
    for (lab, lesson, words) in [
        ("raft", "first-election", &["term", "Leader", "index"][..]),
        ("commit", "two-phase-commit", &["Prepare (skipped)", "Commit each"]),
    ] {
        let mut page = Page::open_in(lab, Some(lesson), Environment::default());
        page.settle();
        assert!(page.controller.exercise_view().is_some());
        for is_solved in [false, true] {
            if is_solved {
                page.send_lesson(LessonIntent::Solve);
                page.settle();
            }
            let diagram = page.diagram();
            assert_eq!(words.iter().find(|word| diagram.contains(&format!(">{word}"))), None, "{lab}");
        }
    }
}

#[test]
fn first_step_of_a_lab_draws_no_term_that_comes_later() {
    for (lab, word) in [
        ("election", "epoch"),
        ("replication", "epoch"),
        ("failover", "epoch"),
        ("recovery", "recovery line"),
        ("queue", "acks="),
        ("lock", "Lock service"),
    ] {
        let first = LABS.iter().find(|it| it.id == lab).unwrap().lessons[0].id;
        let mut page = Page::open_in(lab, Some(first), reduced_motion());
        page.settle();
        assert!(page.has_lesson() && !page.diagram().contains(&format!(">{word}")), "{lab}");
    }
}

#[test]
fn nothing_is_dimmed_away_from_the_end_of_a_step() {
    let mut page = at_question();
    let (end_us, end_focus) = (page.session().now_us(), focus(&page));
    page.send(Intent::SeekTime(end_us / 2));
    assert!(!focus(&page).dims() && focus(&page).hidden_parts == ["logs"]);
    page.send(Intent::SeekTime(end_us));
    assert_eq!(focus(&page), end_focus);
    page.send(Intent::Act(Action::Pause(NodeId::server(2))));
    assert!(!focus(&page).dims() && focus(&page).hidden_parts.is_empty());
}

#[test]
fn pause_selection_and_hidden_tab_lose_no_beat() {
    let mut page = at_first_sentence();
    page.send(Intent::Select(Selection::Node(NodeId::server(2))));
    page.send(Intent::Pause);
    page.settle();
    page.send(Intent::TogglePlay);
    for is_hidden in [true, false] {
        page.controller.state.environment.is_hidden = is_hidden;
        page.input(Input::VisibilityChanged);
        page.now_ms += 60_000.0;
    }
    assert_near(time_until(&mut page, |page| !page.controller.state.playback().is_reading()), 2_000.0);
}

#[test]
fn taps_and_overlays_lose_no_beat() {
    for is_phone in [false, true] {
        let mut page = open_in(LESSON, Environment { is_phone, ..Environment::default() });
        page.frame();
        for target in [Selection::Nothing, Selection::Node(NodeId::server(2))] {
            page.input(Input::Tap(target));
            assert!(page.controller.state.is_step_paused());
            page.input(Input::Tap(Selection::Nothing));
            assert!(page.is_playing());
        }
        page.key("?");
        assert!(!page.is_playing());
        page.key("Escape");
        assert!(page.is_playing() && page.lesson().beat_position() == (0, 2));
    }
}

#[test]
fn partition_line_stops_the_beats() {
    let mut page = open();
    page.frame();
    page.input(Input::Cut(Some(Action::parse("cut.n1").unwrap())));
    assert!(!page.is_playing() && !page.lesson().is_in_transition());
}

#[test]
fn sentence_in_another_language_is_read_from_its_start() {
    let mut page = at_first_sentence();
    let later_ms = page.now_ms + 1_500.0;
    page.wait_until(|page| page.now_ms >= later_ms);
    page.controller.state.environment.lang = Lang::Zh;
    assert_eq!(sentences(&page)[0].text(), "n1 最先超时。");
    assert_near(time_until_next_beat(&mut page), 250.0 + 5.0 * 170.0 + 600.0);
}

#[test]
fn reading_does_not_follow_the_speed() {
    let mut page = at_first_sentence();
    page.send(Intent::Speed(-200));
    assert_near(time_until(&mut page, |page| !page.controller.state.playback().is_reading()), 2_000.0);
}

#[test]
fn link_from_within_a_step_opens_at_its_end() {
    let (mut page, expected) = (open(), at_question());
    time_until_movement(&mut page);
    page.reload();
    assert!(page.lesson().is_awaiting_answer() && sentences(&page).len() == 2);
    assert_eq!((page.session().now_us(), focus(&page)), (expected.session().now_us(), focus(&expected)));
}

#[test]
fn reduced_motion_shows_only_the_ends_of_beats() {
    let mut page = open_in(LESSON, reduced_motion());
    assert!(page.lesson().is_awaiting_answer());
    assert_eq!((sentences(&page).len(), page.lesson().played_beats()), (2, 0));
    let end = page.session().cursor_position();
    page.send_lesson(LessonIntent::Replay);
    assert!(sentences(&page).len() == 1 && page.session().now_us() > 0);
    assert_near(time_until_movement(&mut page), 2_000.0 + 600.0);
    assert_eq!((page.session().cursor_position(), sentences(&page).len()), (end, 2));
}

#[test]
fn only_one_input_reveals_an_answer() {
    let mut page = at_question();
    let end = page.session().cursor_position();
    let assert_open = |page: &mut Page, input: &str| {
        page.settle();
        assert!(page.lesson().is_awaiting_answer() && page.lesson().position() == 0, "{input}");
        assert!(page.lesson().predictions().is_empty(), "{input}");
        assert_eq!((page.session().cursor_position(), page.session().len()), (end, end.step), "{input}");
    };
    assert!(!page.controller.state.lesson_state().main_button().unwrap().is_enabled);
    for intent in [Intent::TogglePlay, Intent::Lesson(LessonIntent::Next)] {
        let effects = page.controller.handle(Input::Intent(intent));
        assert!(effects.iter().any(|effect| matches!(effect, Effect::FocusQuestion)));
    }
    for key in [" ", "PageDown", "ArrowRight", "End", ".", "Escape"] {
        page.key(key);
        assert_open(&mut page, key);
    }
    let until = Intent::RunUntil("any.role = leader".to_owned());
    for intent in [Intent::Play, Intent::SeekTime(end.now_us + 500_000), until] {
        page.send(intent);
        assert_open(&mut page, "an intent");
    }
    for (command, is_ok) in
        [("play", true), ("next", false), ("skip", true), ("time 900000", false), ("step 99", false)]
    {
        assert_eq!(script_api::execute(&mut page.controller, command).0.is_ok(), is_ok, "{command}");
        assert_open(&mut page, command);
    }
    page.send_lesson(LessonIntent::RevealAnswers);
    assert!(page.lesson().is_revealed() && page.lesson().predictions().len() == 1);
    page.key("ArrowRight");
    assert_eq!(page.session().step(), end.step + 1);
}

#[test]
fn time_does_not_pass_after_an_action_at_a_question() {
    let mut page = at_question();
    let end_us = page.session().now_us();
    page.send(Intent::ActAndPlay(vec![Action::Pause(NodeId::server(2))]));
    page.settle();
    assert_eq!((page.session().now_us(), page.session().run().actions().len()), (end_us, 1));
}

#[test]
fn question_hides_only_what_it_masks() {
    let masks = |step: &str| {
        let question = "ask\n    text: Q\n    correct\n      text: A\n      explanation B\n    wrong\n      text: C\n      explanation D";
        let mut page =
            open_in(&format!("run raft:basic;r1;s1\nstep\n  {step}\n  {question}"), reduced_motion());
        let masks = (page.lesson().masked_parts().join(" "), page.session().hides_verdicts());
        page.send_lesson(LessonIntent::Choose(0));
        assert!(page.lesson().masked_parts().is_empty() && !page.session().hides_verdicts());
        masks
    };
    let answers = "verdicts counts majority";
    for (step, parts, hides_verdicts) in [
        ("beat\n    text: T", "", false),
        ("beat\n    text: T\n  mask n1 verdicts", "verdicts", true),
        ("beat\n    text: T\n  mask answers", answers, true),
        ("text: T", answers, true),
        ("text: T\n  mask n1", answers, true),
        ("text: T\n  mask majority", "majority", false),
        ("text: T\n  mask none", "", false),
    ] {
        assert_eq!(masks(step), (parts.to_owned(), hides_verdicts), "{step}");
    }
}

#[test]
fn question_dims_only_with_a_focus_of_its_own() {
    let undimmed = focus(&at_question());
    assert!(!undimmed.dims() && undimmed.watches("RequestVote"));
    assert_eq!(undimmed.hidden_parts, ["logs"]);
    let mut page = open_in(&LESSON.replace("  ask\n", "  ask\n    focus seats\n"), reduced_motion());
    assert_eq!(focus(&page).lit_parts, ["seats"]);
    assert!(focus(&page).dims());
    page.send_lesson(LessonIntent::Choose(0));
    assert!(!focus(&page).dims());
}

const RESULTS: &str = "run raft:basic;r1;s1;servers=3;clients=0
title Results
step
  text: Watch.
  result
    text: One of the three servers is now a {C.role}.
  until any.role = candidate as C
step
  result
    text: It wins.
  until any.role = leader
";
const FIRST_RESULT: &str = "One of the three servers is now a candidate.";

#[test]
fn result_appears_once_its_step_has_played() {
    let shown = |page: &Page| -> String {
        let spans = sentences(page).into_iter().flat_map(|sentence| sentence.spans);
        spans.filter(|span| span.kind != SpanKind::Withheld).map(|span| span.text).collect()
    };
    let (mut page, whole) = (open_in(RESULTS, Environment::default()), format!("Watch. {FIRST_RESULT}"));
    assert_eq!((shown(&page).as_str(), &page.narration()), ("Watch.", &whole));
    page.settle();
    assert_eq!(shown(&page), whole);
    page.send_lesson(LessonIntent::Next);
    assert!(sentences(&page).is_empty() && page.controller.state.live_region().text().contains('2'));
    page.settle();
    assert_eq!(shown(&page), "It wins.");
    let reduced = Environment { prefers_reduced_motion: true, ..Environment::default() };
    assert_eq!(shown(&open_in(RESULTS, reduced)), whole);
}

#[test]
fn result_in_a_clip_is_read_after_its_event() {
    let mut page = open_in(RESULTS, Environment { is_embedded: true, ..Environment::default() });
    script_api::execute(&mut page.controller, "clip 1-2").0.unwrap();
    let caption = |page: &Page| page.controller.state.clip_caption().unwrap().text();
    assert_eq!(caption(&page), "Watch.");
    page.send(Intent::TogglePlay);
    page.wait_until(|page| caption(page) != "Watch.");
    assert!(page.session().now_us() >= 150_000 && time_until_movement(&mut page) >= 2_250.0);
    assert_eq!(caption(&page), FIRST_RESULT);
}

#[test]
fn result_in_an_animation_is_read_after_its_event() {
    let page = open_in(RESULTS, Environment::default());
    let (lab, lesson) = (page.session().lab(), page.lesson().lesson());
    let options = RenderOptions { width: 800.0, height: 500.0, ..RenderOptions::default() };
    let mut frames = [0, 0];
    for picture in Timeline::of_lesson(lab, lesson, &(1..=1), &options, 250, None).unwrap() {
        let scene = format!("{:?}", picture.scene);
        assert!(scene.contains("Watch."));
        frames[usize::from(scene.contains(FIRST_RESULT))] += picture.frames;
    }
    // Each of nine words takes a frame, and the step's end four.
    assert!(frames[0] > 0 && frames[1] == 13, "{frames:?}");
}
