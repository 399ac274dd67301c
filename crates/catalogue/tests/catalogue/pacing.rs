//! Tests the pacing of particular runs, and that its check rejects bad lessons.

use faultscope_conformance::pacing::{FRAME_US, SHOWN_REPEATS, lesson_faults, record, record_transition};
use faultscope_conformance::pacing_recording::{Event, MAX_PLAYING_US};
use faultscope_conformance::prelude::*;
use faultscope_export::AnimationOptions;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::playback::{CursorTransition, Pace, PlaybackTarget};
use faultscope_lesson::LessonError;
use faultscope_scene::Theme;

use crate::reference_lab;

#[test]
fn large_cluster_can_be_followed() {
    let mut session =
        faultscope_catalogue::open("detector:swim;r1;s1;members=70").expect("the run should open");
    session.seek_time(300_000);
    session
        .apply_action(Action::Crash { node: NodeId::server(3), keep: 0 })
        .expect("the server should crash");
    let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
    assert!(recording.messages(&session).iter().any(Event::is_shown));
    assert_eq!(recording.fault(&session, SHOWN_REPEATS), None);
}

/// The window is too eventful for 20 s. The file must last as long as a transition that can be followed.
#[test]
fn exported_animation_can_be_followed() {
    let spec =
        "raft:basic;r1;s1;servers=3;clients=1;think_us=150000-250000;@600000crash.n1;@1200000restart.n1";
    let mut session = faultscope_catalogue::open(spec).expect("the run should open");
    let window = AnimationOptions::new(TimeWindow { from_us: 0, until_us: 1_500_000 });
    let svg = faultscope_export::animation(&session, &window, &RenderOptions::default(), Theme::Light, None)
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

#[test]
fn hurried_step_is_rejected() {
    assert_eq!(lesson_faults(reference_lab(), ELECTION), [""; 0]);
    let faults = lesson_faults(reference_lab(), &format!("{ELECTION}  pace quick\n"));
    assert!(faults.iter().any(|fault| fault.contains("RequestVote")), "{faults:?}");
}

#[test]
fn election_in_beats_can_be_followed() {
    let beat =
        |until: &str, focus: &str| format!("  beat\n    text: Look.\n    until {until}\n    focus {focus}\n");
    let beats = [
        beat("any.role = candidate as C", "$C"),
        beat("any.role = leader", "$C RequestVote"),
        beat("all.leader = $C", "AppendEntries timers"),
    ];
    let text = format!("run raft:basic;r1;s1;clients=0\nstep\n{}", beats.concat());
    assert_eq!(lesson_faults(reference_lab(), &text), [""; 0]);
}

#[test]
fn still_step_is_rejected() {
    let text =
        "run commit:2pc;r1;s1;transfers=0\nstep\n  until time >= 1s\n  pace slow\n  text: Nothing happens.\n";
    let faults = lesson_faults(faultscope_catalogue::lab("commit").expect("2PC should be a lab"), text);
    assert!(faults.iter().any(|fault| fault.contains("stands still")), "{faults:?}");
}

#[test]
fn released_message_is_seen_before_it_arrives() {
    let mut session = faultscope_catalogue::open("raft:basic;r1;s1;clients=0").expect("the run should open");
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

#[test]
fn text_and_directives_select_the_foreground() {
    let heartbeats = |lines: &str| {
        let text = format!("{ELECTION}step\n  until time >= 1s\n  {lines}\n");
        let (mut session, mut player) = Player::new(reference_lab(), &Lesson::parse(&text)?)?;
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
