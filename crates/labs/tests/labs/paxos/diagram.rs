//! Compares the diagram with the nodes' state, as exported for traces.

use faultscope_core::NodeId;
use faultscope_labs::paxos::LAB;
use faultscope_scene::{HitTarget, Icon, Shape};

use crate::testing::{
    assert_shows, counterexample, desktop_diagram, session_at, visit_forwards_and_backwards,
};

const FAULTS: &str = "clients=1;@100000crash.n3;@200000restart.n3;@250000cut.n5;@400000heal";

#[test]
fn promises_and_accepted_values_match_state() {
    visit_forwards_and_backwards(&format!("paxos:single;r1;s1;{FAULTS}"), 600_000, |session| {
        let state = |id| session.variant().state(session.world().node(id).expect("the node should exist"));
        let instance = state(NodeId::server(1))["instance"].to_string();
        for id in (3..=5).map(NodeId::server) {
            let state = state(id);
            let Some(slot) = state.get("slots").and_then(|slots| slots.get(&instance)) else { continue };
            assert_shows(session, id, slot["promised"].as_str().expect("a slot should have a promise"));
            if let Some(value) = slot["accepted"].get("value") {
                assert_shows(session, id, &value.to_string());
            }
        }
    });
}

#[test]
fn multi_paxos_logs_match_state() {
    visit_forwards_and_backwards(&format!("paxos:multi;r1;s1;{FAULTS}"), 600_000, |session| {
        let acceptor = session.world().node(NodeId::server(4)).expect("the acceptor should exist");
        let state = session.variant().state(acceptor);
        let slots = state["accepted"].as_object().into_iter().flatten();
        let Some((slot, vote)) = slots.max_by_key(|(slot, _)| slot.parse::<u64>().ok()) else { return };
        assert_shows(session, acceptor.id, &format!("#{slot}"));
        if let Some(key) = vote["value"]["write"].as_str() {
            assert_shows(session, acceptor.id, &format!("{key}={}", vote["value"]["value"]));
        }
    });
}

#[test]
fn wrongly_learned_values_are_marked() {
    assert_shows(
        &session_at(counterexample(&LAB, "forgetful-acceptor"), 190_000),
        NodeId::server(2),
        "wrong",
    );
    assert_shows(
        &session_at(counterexample(&LAB, "counts-across-ballots"), 400_000),
        NodeId::server(1),
        "wrong",
    );
}

#[test]
fn a_replaced_leader_has_its_promises_crossed_out() {
    let spec = "paxos:multi;r1;s1;clients=0;@100000cut.n1";
    for (at_us, proposer, crosses) in [(90_000, 1, 0), (1_000_000, 1, 3), (1_000_000, 2, 0)] {
        let scene = desktop_diagram(&session_at(spec, at_us));
        let marks =
            scene.marks().filter(|mark| mark.hit_target == HitTarget::Node(NodeId::server(proposer).code()));
        let count = marks.filter(|mark| matches!(mark.shape, Shape::Glyph { icon: Icon::Cross, .. })).count();
        assert_eq!(count, crosses, "n{proposer} at {at_us} µs");
    }
}
