//! Tests that the diagrams agree with the members' state.

use faultscope_conformance::testing::{
    body_of, diagram_at, machine_of, marks_of, node_labels, observe, play, session_at, texts_of,
};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::units::format_duration;
use faultscope_protocol::detector::monitor::{self, MonitoringNode, SampleStatus};
use faultscope_protocol::detector::{Member, Message, PeerStatus};
use faultscope_scene::{HitTarget, Layer, Mark, Shape};
use faultscope_sim::StepKind;
use lab_detector::LAB;

const FAULTS: &str = "@700000crash.n3;@1300000cut.n4;@2500000restart.n3;@2900000heal";

/// Plays a run, then calls `check` with the session and the texts that belong to n1 at several earlier times.
fn check_backwards(spec: &str, mut check: impl FnMut(&Session, &[String])) {
    let mut session = play(&LAB, spec, 4_000_000);
    for at_us in (1..=13).rev().map(|index| index * 290_000) {
        session.seek_time(at_us);
        check(&session, &texts_of(marks_of(&diagram_at(&session, (860.0, 520.0)), NodeId::server(1))));
    }
}

/// Returns the texts that are among `words`, in drawing order.
fn only<'a>(texts: &'a [String], words: &[&str]) -> Vec<&'a str> {
    texts.iter().map(String::as_str).filter(|text| words.contains(text)).collect()
}

#[test]
fn verdicts_match_the_observer() {
    let lanes = ["trusted", "suspected", "suspected"];
    for (variant, words) in
        [("heartbeat", lanes), ("ping", lanes), ("phi", lanes), ("swim", ["alive", "suspect", "faulty"])]
    {
        let mut suspicions = 0;
        check_backwards(&format!("detector:{variant};r1;s1;{FAULTS}"), |session, texts| {
            let peers = &machine_of::<Member>(session, NodeId::server(1)).peers;
            let expected: Vec<&str> = peers.values().map(|peer| words[peer.status as usize]).collect();
            assert_eq!(only(texts, &words), expected, "{variant} at {} µs", session.now_us());
            suspicions += peers.values().filter(|peer| peer.status != PeerStatus::Trusted).count();
            for peer in peers.values().filter(|_| variant == "phi") {
                let tenths = peer.arrivals.phi / 100;
                assert!(texts.contains(&format!("φ = {}.{}", tenths / 10, tenths % 10)), "{texts:?}");
            }
        });
        assert!(suspicions > 0, "{variant}");
    }
}

#[test]
fn silence_is_the_time_since_the_last_heartbeat() {
    check_backwards(&format!("detector:heartbeat;r1;s1;{FAULTS}"), |session, texts| {
        let mut heard_us = [0; 3];
        session.run().replay(1, session.step(), |_, step| {
            let is_heartbeat = matches!(body_of(step, StepKind::Deliver), Some(Message::Heartbeat { .. }));
            if let Some(from) = step.from.filter(|_| is_heartbeat && step.node == Some(NodeId::server(1))) {
                heard_us[usize::from(from.number()) - 2] = step.at_us;
            }
        });
        let shown = texts.iter().filter_map(|text| text.strip_prefix("silent "));
        let shown: Vec<String> =
            shown.map(|text| text.replace(|ch: char| !ch.is_ascii_digit(), "")).collect();
        assert_eq!(shown, heard_us.map(|at_us| ((session.now_us() - at_us) / 1_000).to_string()));
    });
}

#[test]
fn monitor_table_matches_its_samples() {
    let spec = "detector:locate-by-trace;r1;s1;@700000crash.n6;@1300000do.n1.remove.n5;@2500000restart.n6";
    check_backwards(spec, |session, texts| {
        let MonitoringNode::Monitor(monitor) = machine_of(session, NodeId::server(1)) else {
            panic!("n1 is not the monitor")
        };
        let expected = monitor.targets.values().map(|target| match target.value {
            SampleStatus::None => "no data",
            SampleStatus::Fresh => "up",
            SampleStatus::TimedOut => "down",
            SampleStatus::Stale => "up (old)",
        });
        assert_eq!(only(texts, &["no data", "up", "down", "up (old)"]), expected.collect::<Vec<_>>());
        assert_eq!(only(texts, &["Down", "Errors", "Restarted"]).len(), monitor.alarms.len());
        let blames_database = texts.iter().any(|text| text == "Root cause: Database");
        assert_eq!(blames_database, monitor.root_cause == Some(NodeId::server(6)));
    });
}

/// The shop's log survives its crash, although its counters do not.
#[test]
fn error_logs_match_the_failed_calls() {
    let spec = "detector:locate-by-trace;r1;s1;@500000do.n6.slow;@1000000crash.n3;@1100000restart.n3";
    let (mut counts, mut timeout_us) = ([0; 4], 0);
    observe(&LAB, spec, 1_500_000, |_, step| {
        let response = body_of(step, StepKind::Deliver);
        let is_error = matches!(response, Some(monitor::Message::Response { trace, .. }) if trace[0].1 != monitor::SpanStatus::Ok);
        if let Some(id) = step.node.filter(|_| is_error || step.timer == Some("call timeout")) {
            counts[usize::from(id.number()) - 3] += 1;
            timeout_us = if id == NodeId::server(4) { step.at_us } else { timeout_us };
        }
    });
    let texts = node_labels(&session_at(&LAB, spec, 1_500_000), None);
    let shows = |pair: [&str; 2]| texts.windows(2).any(|shown| shown == pair);
    for (service, count) in ["Shop", "Cart", "Search", "Database"].into_iter().zip(counts) {
        assert!(shows([service, &count.to_string()]), "{service} has {count}: {texts:?}");
    }
    assert!(shows([&format_duration(timeout_us), "call to Database timed out"]), "{texts:?}");
    assert!(counts[0] > counts[1] && shows(["0", "no errors"]), "{texts:?}");
}

#[test]
fn later_timers_are_not_counted_as_queued_at_the_last_step() {
    let spec = "detector:heartbeat;r1;s1;@11000000crash.n2;@11000000crash.n3;@11000000crash.n4;\
        @11020000processor.n1.5000000-5000000";
    let mut session = play(&LAB, spec, 13_000_000);
    let (step, labels) = (session.step(), node_labels(&session, NodeId::server(1)));
    assert!(!labels.iter().any(|label| label.contains("queued")), "{labels:?}");
    assert!(session.step_forward());
    session.seek_step(step);
    assert_eq!(node_labels(&session, NodeId::server(1)), labels);
}

#[test]
fn probe_ends_at_a_partition() {
    let (mut session, mut probes) = (session_at(&LAB, "detector:swim;r1;s1;@1000cut.n1", 0), 0);
    for now_us in (50_000..3_000_000).step_by(50_000) {
        session.advance(now_us, 10_000);
        let scene = diagram_at(&session, (870.0, 588.0));
        let border = &scene.layer(Layer::Partitions)[0];
        for mark in scene.marks() {
            if let (HitTarget::Link(1, _) | HitTarget::Link(_, 1), Shape::Line { to, .. }) =
                (mark.hit_target, &mark.shape)
            {
                assert!(border.distance(*to) < 5.0, "{mark:?} at {now_us} µs");
                probes += 1;
            }
        }
    }
    assert!(probes > 0);
}

#[test]
fn heartbeat_leaves_its_senders_name_in_view_on_a_phone() {
    let mut session = session_at(&LAB, "detector:heartbeat;r1;s1", 0);
    let mut tokens = 0;
    for now_us in (1_000..600_000).step_by(1_000) {
        session.advance(now_us, 10_000);
        let scene = diagram_at(&session, (390.0, 400.0));
        let bounds_of = |words: &'static [&str]| {
            let is_match = |mark: &&Mark| words.contains(&texts_of([*mark].into_iter()).concat().as_str());
            scene.marks().filter(is_match).map(Mark::bounds).collect::<Vec<_>>()
        };
        for label in bounds_of(&["Heartbeat"]) {
            // The token extends 6 px beyond its label.
            assert!(
                bounds_of(&["n2", "n3", "n4"]).iter().all(|name| name.right() <= label.x - 6.0),
                "{now_us} µs"
            );
            tokens += 1;
        }
    }
    assert!(tokens > 0);
}
