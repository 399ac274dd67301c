//! Compares the diagram with the nodes' state, as exported for traces.

use faultscope_conformance::skills::numbers;
use faultscope_conformance::testing::{
    DESKTOP, assert_shows, counterexample, diagram_at, marks_of, node_labels, render_options, session_at,
    state_of, texts_of, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::TextView;
use faultscope_scene::{ColorToken, Icon, Shape, Style};
use lab_paxos::LAB;

const FAULTS: &str = "clients=1;@100000crash.n3;@200000restart.n3;@250000cut.n5;@400000heal";

#[test]
fn promises_and_accepted_values_match_state() {
    visit_forwards_and_backwards(&LAB, &format!("paxos:single;r1;s1;{FAULTS}"), 600_000, |session| {
        let state = |id| state_of(session, id);
        let instance = state(NodeId::server(1))["instance"].to_string();
        for id in (3..=5).map(NodeId::server) {
            let state = state(id);
            let Some(slot) = state.get("slots").and_then(|slots| slots.get(&instance)) else { continue };
            let promised = numbers(slot["promised"].as_str().expect("a slot should have a promise"));
            assert_shows(session, id, &format!("≥{}", 5 * (promised[0] - 1) + promised[1]));
            if slot["accepted"].get("value").is_some() {
                assert_shows(session, id, "juice");
            }
        }
    });
}

#[test]
fn headline_counts_the_acceptors_of_one_ballot() {
    let similar = "paxos:ignores-accepted;r1;s1;clients=0;@1000do.n1.propose.2.1;@100000do.n2.propose.2.11";
    let wiped = "paxos:single;r1;s1;clients=0;@1000do.n1.propose.1.7;@100000crash.n3;@101000wipe.n3";
    for (spec, at_us, headline) in [
        (wiped, 110_000, "tea was chosen in ballot 1"),
        (counterexample(&LAB, "forgetful-acceptor"), 20_000, "Nothing is chosen yet"),
        (counterexample(&LAB, "forgetful-acceptor"), 50_000, "2 of 3 accepted tea: chosen"),
        (counterexample(&LAB, "forgetful-acceptor"), 190_000, "tea and coffee both chosen"),
        (counterexample(&LAB, "counts-across-ballots"), 170_000, "1 of 3 accepted ballot 6: nothing chosen"),
        (similar, 200_000, "1 and juice both chosen"),
    ] {
        let labels = node_labels(&session_at(&LAB, spec, at_us), None);
        assert!(labels.iter().any(|label| label == headline), "{headline}: {labels:?}");
    }
}

#[test]
fn lagging_log_keeps_its_labels() {
    let spec = "paxos:multi;r1;s1;clients=1;@400000do.c1.write.x.999;@450000cut.n5";
    let session = session_at(&LAB, spec, 1_600_000);
    for width in [344.0, 493.0, 760.0] {
        let labels = texts_of(marks_of(&diagram_at(&session, (width, 520.0)), NodeId::server(5)));
        assert!(labels.iter().any(|label| label == "x=999"), "{labels:?} at width {width}");
    }
}

#[test]
fn multi_paxos_logs_match_state() {
    visit_forwards_and_backwards(&LAB, &format!("paxos:multi;r1;s1;{FAULTS}"), 600_000, |session| {
        let acceptor = NodeId::server(4);
        let state = state_of(session, acceptor);
        let slots = state["accepted"].as_object().into_iter().flatten();
        let Some((slot, vote)) = slots.max_by_key(|(slot, _)| slot.parse::<u64>().ok()) else { return };
        assert_shows(session, acceptor, &format!("#{slot}"));
        if let Some(key) = vote["value"]["write"].as_str() {
            assert_shows(session, acceptor, &format!("{key}={}", vote["value"]["value"]));
        }
    });
}

#[test]
fn wrongly_learned_values_are_marked() {
    assert_shows(
        &session_at(&LAB, counterexample(&LAB, "forgetful-acceptor"), 190_000),
        NodeId::server(2),
        "conflict",
    );
    assert_shows(
        &session_at(&LAB, counterexample(&LAB, "counts-across-ballots"), 400_000),
        NodeId::server(1),
        "wrong",
    );
}

/// In the duel, n3 promises a higher ballot at 55 ms, and its `Nack` reaches n1 at 75 ms. The isolated leader never
/// hears that it has been replaced.
#[test]
fn promise_is_crossed_out_once_the_proposer_hears_of_its_rejection() {
    let duel = "paxos:single;r1;s1;learners=0;clients=0;latency_us=10000-10000;disk_us=30000-30000;backoff=random;\
        backoff_us=10000-80000;phase_timeout_us=300000;@0disk.n1.0-0;@0disk.n2.0-0;@0disk.n3.0-0;\
        @5000do.n1.propose.1.7;@45000do.n2.propose.1.8";
    let isolated = "paxos:multi;r1;s1;clients=0;@100000cut.n1";
    for (spec, at_us, proposer, crosses) in
        [(duel, 70_000, 1, 0), (duel, 80_000, 1, 1), (duel, 80_000, 2, 0), (isolated, 1_000_000, 1, 0)]
    {
        let scene = diagram_at(&session_at(&LAB, spec, at_us), DESKTOP);
        let marks = marks_of(&scene, NodeId::server(proposer));
        let count = marks.filter(|mark| matches!(mark.shape, Shape::Glyph { icon: Icon::Cross, .. })).count();
        assert_eq!(count, crosses, "n{proposer} at {at_us} µs");
    }
}

/// A majority has accepted the value at 35 ms, and the proposer learns that at 45 ms.
#[test]
fn chosen_value_is_solid_only_where_it_has_been_learned() {
    let spec = "paxos:single;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;@5000do.n1.propose.1.7";
    let has = |at_us, number, is_match: fn(&Style) -> bool| {
        let scene = diagram_at(&session_at(&LAB, spec, at_us), DESKTOP);
        // Empty seats are dashed too, but are not rectangles. A proposer's body is dashed only in phase 1.
        marks_of(&scene, NodeId::server(number))
            .any(|mark| matches!(mark.shape, Shape::Rect { .. }) && is_match(&mark.style))
    };
    let is_dashed = |style: &Style| style.dash.is_some();
    let is_marked_chosen = |style: &Style| style.stroke == Some(ColorToken::Ok);
    assert!(!has(30_000, 3, is_marked_chosen) && has(40_000, 3, is_marked_chosen));
    assert!(has(40_000, 1, is_dashed) && !has(50_000, 1, is_dashed) && has(50_000, 3, is_dashed));
}

#[test]
fn text_view_says_why_a_chosen_value_is_pending_at_an_acceptor() {
    let spec = "paxos:single;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;@5000do.n1.propose.1.7";
    let session = session_at(&LAB, spec, 50_000);
    let view = TextView::new(&session, render_options(&session, DESKTOP));
    let line = view.nodes.get(&NodeId::server(3)).unwrap();
    assert!(line.contains("pending") && line.contains("holds a chosen value without knowing it"), "{line}");
}

#[test]
fn a_promise_is_drawn_while_a_slow_disk_writes_it() {
    let spec = "paxos:single;r1;s1;clients=0;@0disk.n4.90000-90000;@1000do.n1.propose.1.7";
    assert_shows(&session_at(&LAB, spec, 50_000), NodeId::server(4), "≥1");
}

#[test]
fn narrator_leaves_values_untranslated_like_the_diagram() {
    let narrator = include_str!("../../lessons/paxos.narrator");
    assert_eq!(narrator.lines().find(|line| line.contains('茶') || line.contains("咖啡")), None);
}
