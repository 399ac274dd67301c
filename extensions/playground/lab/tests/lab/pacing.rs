//! Tests that the playback of programs can be followed.

use faultscope_conformance::open_link;
use faultscope_conformance::pacing::{SHOWN_REPEATS, record};
use faultscope_conformance::pacing_recording::{Event, MAX_PLAYING_US};
use faultscope_framework::run::opening::seek_start;
use faultscope_framework::run::playback::PlaybackTarget;
use faultscope_sim::Property;
use lab_playground::LAB;

#[test]
fn programs_can_be_followed() {
    for spec in ["playground:echo;r1;s1", "playground:broadcast;r1;s1;code=solution"] {
        let mut session = open_link(&LAB, spec).expect("the run should open");
        seek_start(&mut session);
        session.discard_future();
        let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
        assert!(recording.messages(&session).iter().any(Event::is_shown), "{spec}");
        assert_eq!(recording.fault(&session, SHOWN_REPEATS), None, "{spec}");
    }
}

/// Whoever runs a program waits for its verdict, so the requests before it are accelerated.
#[test]
fn failing_program_reaches_its_verdict() {
    let mut session = open_link(&LAB, "playground:echo;r1;s1").expect("the run should open");
    let recording = record(&mut session, PlaybackTarget::Continuous, MAX_PLAYING_US);
    assert!(session.properties().iter().any(Property::is_violated));
    assert_eq!(recording.fault(&session, SHOWN_REPEATS), None);
}
