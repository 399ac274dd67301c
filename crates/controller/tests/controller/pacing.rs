//! The pace of an exercise's moves, and of free play: after a fault, at a chosen speed and while paused.

use faultscope_conformance::pacing_recording::Recording;
use faultscope_framework::run::pacing::FastForward;
use faultscope_sim::{IndexEntry, Node};

use crate::prelude::*;

/// What the learner sees of one move.
pub(super) struct MoveRecording {
    diagram: Recording,
    /// Each change of the dashboard's severities, with its real time in milliseconds, if the diagram is hidden.
    dashboard: Option<Vec<(Vec<u8>, f64)>>,
}

impl MoveRecording {
    pub(super) fn new(page: &Page) -> Self {
        let diagram = Recording::new(&page.session(), (page.frame_ms * 1_000.0) as u64);
        Self { diagram, dashboard: page.controller.state.is_on_call().then(Vec::new) }
    }

    pub(super) fn add_frame(&mut self, page: &Page) {
        let session = page.session();
        let passage = page.controller.state.playback().fast_forward(&session);
        self.diagram.add_frame(&session, passage.and_then(FastForward::count_label).is_some());
        if let Some(changes) = &mut self.dashboard {
            let console = session.variant().console(session.world(), Lang::En.into()).unwrap();
            let severities: Vec<u8> = console.gauges.iter().map(|gauge| gauge.severity as u8).collect();
            if changes.last().is_none_or(|(latest, _)| *latest != severities) {
                changes.push((severities, page.now_ms));
            }
        }
    }

    /// Checks that each kind of event could be followed. Nobody can split a move, so one showing must suffice.
    pub(super) fn check(&self, page: &Page) -> Result<(), String> {
        let Some(changes) = &self.dashboard else {
            return self.diagram.fault(&page.session(), 1).map_or(Ok(()), Err);
        };
        // The first state was visible before the move, and the last stays.
        let states = || changes.windows(2).skip(1).map(|pair| (&pair[0].0, pair[1].1 - pair[0].1));
        let is_shown = |state| states().any(|(other, shown_ms)| other == state && shown_ms >= 700.0);
        match states().find(|(state, _)| !is_shown(*state)) {
            Some((state, shown_ms)) => Err(format!("the dashboard shows {state:?} for {shown_ms} ms")),
            None => Ok(()),
        }
    }
}

/// Opens a Raft cluster that has a leader, and returns the action that crashes the
/// leader.
fn open_cluster() -> (Page, Action) {
    let page = Page::open("raft:basic;r1;s1;clients=0;t300");
    let session = page.session();
    let is_leader = |node: &&Node| session.variant().state(node)["role"] == "leader";
    let leader = session.world().servers().find(is_leader).expect("the cluster should have a leader").id;
    drop(session);
    (page, Action::Crash { node: leader, keep: 0 })
}

fn is_in_flight(page: &Page, name: &str) -> bool {
    page.session().world().messages_in_flight().any(|message| message.body.name() == name)
}

/// Returns the real time until a message of this type is in flight, and for how long one is, in milliseconds.
fn time_message(page: &mut Page, name: &str) -> (f64, f64) {
    let start_ms = page.now_ms;
    page.wait_until(|page| is_in_flight(page, name));
    let sent_ms = page.now_ms;
    page.wait_until(|page| !is_in_flight(page, name));
    (sent_ms - start_ms, page.now_ms - sent_ms)
}

#[test]
fn effects_of_a_direct_control_are_paced_and_playback_continues() {
    let (mut page, crash) = open_cluster();
    page.send(Intent::ActAndPlay(vec![crash]));
    let (wait_ms, flight_ms) = time_message(&mut page, "RequestVote");
    assert!((700.0..3_000.0).contains(&wait_ms) && flight_ms >= 700.0, "{wait_ms} ms, {flight_ms} ms");
    let until_ms = page.now_ms + 30_000.0;
    page.wait_until(|page| page.now_ms > until_ms);
    assert!(page.is_playing());
}

#[test]
fn fault_while_paused_waits_for_playback() {
    let (mut page, crash) = open_cluster();
    page.send(Intent::Pause);
    page.send(Intent::Act(crash));
    assert!(!page.is_playing());
    page.send(Intent::TogglePlay);
    assert!(time_message(&mut page, "RequestVote").1 >= 700.0);
    let position = page.session().cursor_position();
    page.send(Intent::Pause);
    page.settle();
    assert_eq!(page.session().cursor_position(), position, "pausing should not skip the remaining effects");
}

#[test]
fn chosen_speed_is_constant_until_it_is_reset() {
    let (mut page, crash) = open_cluster();
    page.send(Intent::Speed(-100));
    page.send(Intent::ActAndPlay(vec![crash]));
    page.frame();
    for _ in 0..200 {
        let before_us = page.session().now_us();
        page.frame();
        assert_eq!(page.session().now_us() - before_us, 2_000);
    }
    page.send(Intent::AutomaticSpeed);
    assert!(page.controller.state.is_paced());
}

#[test]
fn routine_traffic_before_a_late_effect_is_counted() {
    let mut page = Page::open("raft:basic;r1;s1;clients=1;@1000000clock.n1.1;@4000000crash.n2");
    let action = page.session().run().index().iter().position(IndexEntry::is_action).unwrap();
    page.send(Intent::SeekStep(action as u64 + 1));
    page.send(Intent::TogglePlay);
    let start_ms = page.now_ms;
    page.wait_until(|page| {
        matches!(
            page.controller.state.playback().fast_forward(&page.session()),
            Some(FastForward::Repetition(..))
        )
    });
    assert!(page.now_ms - start_ms < 30_000.0);
}
