//! Tests of pacing on the ball example. Conformance tests check the same rules for every lesson.

use super::*;
use crate::examples::open;
use crate::run::focus::Focus;
use crate::run::session::{CursorPosition, Session};

const FRAME_US: u64 = 20_000;

fn open_session() -> Session {
    let mut session = open("ball:again;r1;s7;latency_us=10000-15000").unwrap();
    session.seek_step(session.boot_steps());
    session
}

fn plan_until(session: &mut Session, until_us: u64, pace: Pace) -> CursorTransition {
    let from = session.cursor_position();
    session.advance(until_us, u64::MAX);
    let end = session.cursor_position();
    session.go_to(from, 0);
    CursorTransition::new(session, from, &[end], pace)
}

/// Plays a transition, calling `observe` with the elapsed time after each frame.
fn play(transition: &CursorTransition, session: &mut Session, mut observe: impl FnMut(&Session, u64)) {
    let mut elapsed_us = 0;
    while !transition.seek(session, elapsed_us) {
        observe(session, elapsed_us);
        elapsed_us += FRAME_US;
    }
    assert_eq!(session.cursor_position(), transition.end());
}

#[test]
fn long_repetition_is_shown_three_times_and_then_counted() {
    // Players hold the ball for long enough that one throw shares no time with the next.
    let mut session = open("ball:again;r1;s7;latency_us=10000-15000;hold_us=60000").unwrap();
    let transition = plan_until(&mut session, 5_000_000, Pace::Normal);
    let (mut shown_us, mut label, mut previous) = ([0; 4], None, session.cursor_position());
    play(&transition, &mut session, |session, elapsed_us| {
        assert!(std::mem::replace(&mut previous, session.cursor_position()) <= session.cursor_position());
        // Each throw is one `Ball` and one `Ack`.
        for ball in session.world().messages_in_flight().filter(|message| message.body.name() == "Ball") {
            shown_us.get_mut(ball.id as usize / 2).into_iter().for_each(|shown_us| *shown_us += FRAME_US);
        }
        label =
            transition.fast_forward(session, elapsed_us).and_then(FastForward::count_label).or(label.take());
    });
    assert!(shown_us[..3].iter().all(|&us| us >= MIN_CUE_US) && shown_us[3] < MIN_CUE_US, "{shown_us:?}");
    let sent = session.stats().messages()[0].sent;
    assert!([sent - 1, sent].map(|count| Some(format!("Ball × {count}"))).contains(&label), "{label:?}");
}

#[test]
fn ignored_messages_get_no_time() {
    let mut session = open_session();
    let shows_thanks = |session: &mut Session| {
        plan_until(session, 1_000_000, Pace::Normal)
            .parts()
            .any(|(subject, _)| subject == Subject::Message("Ack"))
    };
    assert!(shows_thanks(&mut session));
    session.set_focus(Focus { ignored_types: vec!["Ack".to_owned()], ..Focus::default() });
    assert!(!shows_thanks(&mut session));
}

#[test]
fn paces_bound_the_duration() {
    let mut session = open_session();
    let [normal, slow, quick, instant] = [Pace::Normal, Pace::Slow, Pace::Quick, Pace::Instant]
        .map(|pace| plan_until(&mut session, 1_000_000, pace).with_lead_in().real_us());
    assert!(
        instant == 0 && quick <= 2_000_000 && quick < normal && normal < slow && slow <= MAX_TRANSITION_US
    );
}

#[test]
fn overlong_transition_is_compressed_and_reported() {
    let faults: String = (1..40).map(|n| format!(";@{n}00000pause.n1;@{n}50000resume.n1")).collect();
    let mut session = open(&format!("ball:again;r1;s7{faults}")).unwrap();
    let transition = plan_until(&mut session, 4_000_000, Pace::Normal).with_lead_in();
    assert!(transition.overrun_us() > 0 && transition.real_us() <= MAX_TRANSITION_US);
    play(&transition, &mut session, |_, _| {});
}

#[test]
fn action_in_the_middle_of_a_very_long_transition_is_shown() {
    let mut session = open("ball:again;r1;s7;@300000000clock.n1.5").unwrap();
    let transition = plan_until(&mut session, 600_000_000, Pace::Normal);
    assert!(transition.end().step > 15_000, "{:?}", transition.end());
    assert!(transition.parts().any(|(subject, _)| subject == Subject::Change("fault")));
}

#[test]
fn simultaneous_actions_are_shown_one_by_one() {
    let mut session = open("ball:again;r1;s1;manual;@0+5fire.n1.0;@0+6deliver.n1-n2.1").unwrap();
    session.seek_step(session.boot_steps());
    let (from, end) = (session.cursor_position(), CursorPosition { step: session.len(), now_us: 0 });
    let mut shown_us = [0; 2];
    play(&CursorTransition::new(&session, from, &[end], Pace::Normal), &mut session, |session, _| {
        shown_us[usize::from(session.step() == end.step)] += FRAME_US;
    });
    assert!(shown_us.iter().all(|&us| us >= MIN_CUE_US), "{shown_us:?}");
}

#[test]
fn routine_traffic_is_no_effect() {
    let mut session = open_session();
    session.advance(3_000_000, u64::MAX);
    session.discard_future();
    let cursor = session.cursor_position();
    assert_eq!(last_effect(&session, 5_000_000), cursor);
    session.apply_action(faultscope_sim::Action::parse("crash.n2").unwrap()).unwrap();
    let len = session.len();
    let last = last_effect(&session, 5_000_000);
    assert!(last.now_us > cursor.now_us && last.now_us < cursor.now_us + 2_000_000, "{last:?}");
    assert_eq!(session.len(), len, "looking ahead should not extend the run");
}
