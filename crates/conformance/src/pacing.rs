//! Plays lessons and free runs on a virtual clock, and checks that a viewer can follow them.

use faultscope_framework::lab::control::ControlKind;
use faultscope_framework::lab::liveness_timeout_us;
use faultscope_framework::render::diagram::render;
use faultscope_framework::render::export::{self, AnimationOptions};
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::lesson::LessonError;
use faultscope_framework::run::opening::seek_start;
use faultscope_framework::run::pacing::last_effect;
use faultscope_framework::run::playback::{CursorTransition, Pace, Playback, PlaybackTarget, TickOutcome};
use faultscope_scene::Theme;
use faultscope_sim::Property;

use crate::pacing_recording::{Event, MAX_PLAYING_US, Recording};
use crate::prelude::*;

pub(crate) const CHECKS: &[Check] = &[
    per_lab!(lessons_can_be_followed),
    per_lab!(opening_can_be_followed),
    per_lab!(direct_controls_can_be_followed),
    once!(programs_can_be_followed),
    once!(large_cluster_can_be_followed),
    once!(failing_program_reaches_its_verdict),
    once!(exported_animation_can_be_followed),
    once!(hurried_step_is_rejected),
    once!(election_in_beats_can_be_followed),
    once!(still_step_is_rejected),
    once!(released_message_is_seen_before_it_arrives),
    once!(text_and_directives_select_the_foreground),
];

const FRAME_US: u64 = 25_000;
/// The number of times that an event in a lesson must be shown in full before it may be accelerated.
const SHOWN_REPEATS: usize = 3;
/// The longest step that leads to an on-call exercise, in microseconds.
const MAX_ALERT_US: u64 = 8_000_000;
/// The longest time for which a playing step may show one picture, in microseconds.
const MAX_STILL_US: u64 = 3_000_000;
/// The real time between the pictures that are compared, in microseconds.
const SAMPLE_US: u64 = 200_000;

/// Plays until playback pauses, or for `max_us` of real time.
fn record(session: &mut Session, target: PlaybackTarget, max_us: u64) -> Recording {
    let (mut recording, mut playback) = (Recording::new(session, FRAME_US), Playback::default());
    playback.set_paced(true);
    playback.set_target(target);
    while recording.real_us() < max_us
        && playback.advance_by(session, FRAME_US, 50_000) == TickOutcome::Advanced
    {
        recording
            .add_frame(session, playback.fast_forward(session).is_some_and(|it| it.count_label().is_some()));
    }
    recording.end_step = session.step();
    recording
}

fn record_transition(session: &mut Session, transition: CursorTransition) -> Recording {
    let target = PlaybackTarget::Transition(transition.with_lead_in());
    let mut recording = record(session, target, MAX_PLAYING_US + FRAME_US);
    recording.must_show_end = true;
    recording
}

/// Describes the first part of a recording in which the picture stays the same for too long.
fn standstill(recording: &Recording, session: &Session) -> Option<String> {
    let mut session = session.fork();
    let mut first_still_us = |sample_us: u64, limit_us: u64| {
        let mut scenes = Vec::new();
        for &at in recording.frames.iter().step_by((sample_us / FRAME_US) as usize) {
            session.go_to(at, u64::MAX);
            let options =
                RenderOptions { width: 870.0, height: 520.0, now_us: at.now_us, ..RenderOptions::default() };
            scenes.push(render(&session, &options));
        }
        scenes.chunk_by(PartialEq::eq).map(|same| same.len() as u64 * sample_us).find(|&us| us > limit_us)
    };
    // Rendering is slow, and a few pictures rule out most steps.
    first_still_us(MAX_STILL_US / 2, MAX_STILL_US / 2)?;
    let still_us = first_still_us(SAMPLE_US, MAX_STILL_US)?;
    Some(format!("the picture stands still for {} ms", still_us / 1_000))
}

/// Plays the beats of the player's step. Returns what is wrong with each, after its one-based number.
fn beat_faults(player: &Player, session: &mut Session) -> Vec<(usize, String)> {
    let is_dashboard = player.step().is_some_and(|step| step.hides_diagram);
    let (transition, mut start_us, mut faults) = (player.transition(session).with_lead_in(), 0, Vec::new());
    for ((beat, timing), number) in player.beats().iter().zip(transition.timings()).zip(1..) {
        let event_us = start_us + timing.read_us;
        for elapsed_us in (start_us..event_us).step_by(SAMPLE_US as usize) {
            transition.seek(session, elapsed_us);
            assert_eq!(
                (session.cursor_position(), session.focus()),
                (beat.start, &beat.focus),
                "line {}",
                beat.line
            );
        }
        start_us = event_us + timing.play_us + timing.hold_us;
        beat.show(session, beat.start);
        let mut recording = Recording::new(session, FRAME_US);
        for elapsed_us in (event_us..start_us).step_by(FRAME_US as usize) {
            transition.seek(session, elapsed_us);
            let passage = transition.fast_forward(session, elapsed_us);
            recording.add_frame(session, passage.is_some_and(|it| it.count_label().is_some()));
        }
        assert_eq!(session.cursor_position(), beat.end, "line {}", beat.line);
        // The dashboard shows no messages. One sentence announces an event, so one showing of it suffices.
        if !is_dashboard {
            let hurried = recording.hurried(session, 1);
            recording.frames.truncate((timing.play_us / FRAME_US) as usize);
            faults.extend(hurried.or_else(|| standstill(&recording, session)).map(|fault| (number, fault)));
        }
    }
    faults
}

/// Plays a lesson as the page does, and describes what is wrong with each step.
fn lesson_faults(lab: &'static Lab, text: &str) -> Vec<String> {
    let lesson = Lesson::parse(text).expect("the lesson should parse");
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
    let mut faults = Vec::new();
    for (step, number) in lesson.steps.iter().zip(1..) {
        player.next(&mut session).expect("the step should play");
        if step.has_beats {
            let place = |(beat, fault)| format!("{}/{} beat {number}.{beat}: {fault}", lab.id, lesson.id);
            faults.extend(beat_faults(&player, &mut session).into_iter().map(place));
            continue;
        }
        let transition = player.transition(&mut session);
        let is_compressed = transition.overrun_us() > 0;
        let recording = record_transition(&mut session, transition);
        let fault = match step.pace {
            // A set-up step may be skipped, provided that it asks to watch nothing.
            Pace::Instant => {
                let narration = step.narration.get(Lang::En).to_lowercase();
                (narration.starts_with("watch") || narration.contains(". watch"))
                    .then(|| "it is instant, but asks to watch something".to_owned())
            }
            Pace::Quick => {
                recording.fault(&session, SHOWN_REPEATS).or_else(|| Some("it uses `pace quick`".to_owned()))
            }
            // The dashboard shows no messages, so the reader waits only for the alert.
            _ if step.hides_diagram => {
                (recording.real_us() > MAX_ALERT_US).then(|| "the alert comes late".to_owned())
            }
            _ if is_compressed => Some("it needs more than 20 s".to_owned()),
            _ => recording.fault(&session, SHOWN_REPEATS).or_else(|| standstill(&recording, &session)),
        };
        faults.extend(fault.map(|fault| format!("{}/{} step {number}: {fault}", lab.id, lesson.id)));
    }
    faults
}

fn lessons_can_be_followed(lab: &'static Lab) {
    let faults: Vec<String> = lab.lessons.iter().flat_map(|source| lesson_faults(lab, source.text)).collect();
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

/// Continuous playback shows every foreground message, and never goes for long without a step.
fn opening_can_be_followed(lab: &'static Lab) {
    let mut session = faultscope_labs::open(lab.opening).expect("the opening should be valid");
    session.seek_step(session.boot_steps());
    session.discard_future();
    let recording = record(&mut session, PlaybackTarget::Continuous, 2 * MAX_PLAYING_US);
    assert_eq!(session.len(), session.step(), "playback should not reveal the future");
    let hurried = recording.messages(&session).into_iter().find(|event| !event.is_shown());
    assert_eq!(hurried.map(|event| event.name), None);
    let longest = recording.frames.chunk_by(|a, b| a.step == b.step).map(<[_]>::len).max().unwrap_or(0);
    assert!(longest as u64 * FRAME_US <= 3_000_000, "nothing happens for {longest} frames");
}

fn direct_controls_can_be_followed(lab: &'static Lab) {
    let mut start = faultscope_labs::open(lab.opening).expect("the opening should be valid");
    seek_start(&mut start);
    let mut faults = Vec::new();
    let controls = start.variant().controls(start.world(), start.settings());
    let buttons = controls.iter().filter_map(|control| match &control.kind {
        ControlKind::Button(actions) if !actions.is_empty() => Some(actions),
        _ => None,
    });
    for actions in buttons {
        let mut session = start.fork();
        for action in actions {
            session.apply_action(action.clone()).expect("the control's action should apply");
        }
        let limit_us = (2 * liveness_timeout_us(session.variant(), session.settings())).min(15_000_000);
        let last = last_effect(&session, limit_us);
        let recording = record(&mut session, PlaybackTarget::Continuous, 2 * MAX_PLAYING_US);
        let is_late =
            (session.cursor_position() < last).then(|| "its effects take more than 40 s".to_owned());
        let fault = is_late.or_else(|| recording.hurried(&session, SHOWN_REPEATS));
        faults.extend(fault.map(|fault| format!("{}: {fault}", session.spec_without_cursor())));
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

fn programs_can_be_followed() {
    for spec in ["playground:echo;r1;s1", "playground:broadcast;r1;s1;code=solution"] {
        let mut session = faultscope_labs::open(spec).expect("the run should open");
        seek_start(&mut session);
        session.discard_future();
        let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
        assert!(recording.messages(&session).iter().any(Event::is_shown), "{spec}");
        assert_eq!(recording.fault(&session, SHOWN_REPEATS), None, "{spec}");
    }
}

fn large_cluster_can_be_followed() {
    let mut session = faultscope_labs::open("detector:swim;r1;s1;members=70").expect("the run should open");
    session.seek_time(300_000);
    session
        .apply_action(Action::Crash { node: NodeId::server(3), keep: 0 })
        .expect("the server should crash");
    let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
    assert!(recording.messages(&session).iter().any(Event::is_shown));
    assert_eq!(recording.fault(&session, SHOWN_REPEATS), None);
}

/// Whoever runs a program waits for its verdict, so the requests before it are accelerated.
fn failing_program_reaches_its_verdict() {
    let mut session = faultscope_labs::open("playground:echo;r1;s1").expect("the run should open");
    let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
    assert!(session.properties().iter().any(Property::is_violated));
    assert_eq!(recording.fault(&session, SHOWN_REPEATS), None);
}

/// The window is too eventful for 20 s. The file must last as long as a transition that can be followed.
fn exported_animation_can_be_followed() {
    let spec =
        "raft:basic;r1;s1;servers=3;clients=1;think_us=150000-250000;@600000crash.n1;@1200000restart.n1";
    let mut session = faultscope_labs::open(spec).expect("the run should open");
    let window = AnimationOptions::new(TimeWindow { from_us: 0, until_us: 1_500_000 });
    let svg = export::animation(&session, &window, &RenderOptions::default(), Theme::Light)
        .expect("the animation should be within the size limit");
    session.advance(window.window.until_us, u64::MAX);
    let end = session.cursor_position();
    session.seek_time(0);
    let transition = CursorTransition::new(&session, session.cursor_position(), &[end], Pace::Normal);
    let duration =
        svg.split_once("var(--k) ").and_then(|(_, rule)| rule.split_once("ms")?.0.parse::<u64>().ok());
    let duration_us = 1_000 * duration.expect("the file should have a duration");
    assert!(
        transition.overrun_us() > 0 && duration_us.abs_diff(transition.real_us()) < 400_000,
        "{duration_us}"
    );
    assert_eq!(record_transition(&mut session, transition).fault(&session, 1), None);
}

const ELECTION: &str =
    "run raft:basic;r1;s1;clients=0\nstep\n  until any.role = leader\n  text: An election.\n";

fn hurried_step_is_rejected() {
    assert_eq!(lesson_faults(crate::reference_lab(), ELECTION), [""; 0]);
    let faults = lesson_faults(crate::reference_lab(), &format!("{ELECTION}  pace quick\n"));
    assert!(faults.iter().any(|fault| fault.contains("RequestVote")), "{faults:?}");
}

fn election_in_beats_can_be_followed() {
    let beat =
        |until: &str, focus: &str| format!("  beat\n    text: Look.\n    until {until}\n    focus {focus}\n");
    let beats = [
        beat("any.role = candidate as C", "$C"),
        beat("any.role = leader", "$C RequestVote"),
        beat("all.leader = $C", "AppendEntries timers"),
    ];
    let text = format!("run raft:basic;r1;s1;clients=0\nstep\n{}", beats.concat());
    assert_eq!(lesson_faults(crate::reference_lab(), &text), [""; 0]);
}

fn still_step_is_rejected() {
    let text =
        "run commit:2pc;r1;s1;transfers=0\nstep\n  until time >= 1s\n  pace slow\n  text: Nothing happens.\n";
    let faults = lesson_faults(faultscope_labs::lab("commit").expect("2PC should be a lab"), text);
    assert!(faults.iter().any(|fault| fault.contains("stands still")), "{faults:?}");
}

fn released_message_is_seen_before_it_arrives() {
    let mut session = faultscope_labs::open("raft:basic;r1;s1;clients=0").expect("the run should open");
    let id = loop {
        session.seek_step(session.step() + 1);
        if let Some(message) = session.world().messages_in_flight().next() {
            break message.message_id();
        }
    };
    session.apply_action(Action::Hold(id)).expect("the message should be held");
    session.advance(session.now_us() + 50_000, u64::MAX);
    session.apply_action(Action::Release(id)).expect("the message should be released");
    let released = session.step();
    let recording = record(&mut session, PlaybackTarget::Continuous, 1_000_000);
    assert!(
        recording.frames.iter().filter(|frame| frame.step == released).count() as u64 * FRAME_US >= 700_000
    );
}

fn text_and_directives_select_the_foreground() {
    let heartbeats = |lines: &str| {
        let text = format!("{ELECTION}step\n  until time >= 1s\n  {lines}\n");
        let (mut session, mut player) = Player::new(crate::reference_lab(), &Lesson::parse(&text)?)?;
        while player.next(&mut session)? {}
        let transition = player.transition(&mut session);
        let messages = record_transition(&mut session, transition).messages(&session);
        let is_shown = |event: &&Event| event.name == "AppendEntries" && event.is_shown();
        Ok::<_, LessonError>(messages.iter().filter(is_shown).count() >= 3 * 4)
    };
    assert_eq!(heartbeats("text: Time passes."), Ok(false));
    assert_eq!(heartbeats("text: It sends AppendEntries."), Ok(true));
    assert_eq!(heartbeats("watch AppendEntries\n  text: Heartbeats."), Ok(true));
    assert_eq!(heartbeats("until arrives AppendEntries\n  text: Heartbeats."), Ok(true));
    assert_eq!(heartbeats("ignore AppendEntries\n  text: It sends AppendEntries."), Ok(false));
    let error = heartbeats("watch AppendEntry\n  text: Heartbeats.").expect_err("the type should be unknown");
    assert!(error.line == 7 && error.to_string().contains("AppendEntries"), "{error}");
}
