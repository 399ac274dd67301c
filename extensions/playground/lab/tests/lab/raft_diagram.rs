//! Compares the Raft challenge's diagram with what the servers report.

use faultscope_conformance::testing::{
    any_contains, assert_shows, diagram_at, marks_of, node_labels, session_at, state_of, texts_at,
    visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::legend;
use faultscope_lab::diagram::Tint;
use faultscope_lab::schema::Settings;
use faultscope_scene::{ColorToken, Shape};
use lab_playground::LAB;
use serde_json::Value;

use super::*;

const N1: NodeId = NodeId::server(1);
const N2: NodeId = NodeId::server(2);
const N3: NodeId = NodeId::server(3);
const PHONE: (f64, f64) = (344.0, 454.0);
/// A run in which n1 leads term 1 and is cut off for three seconds, during which n3 leads term 2.
const PARTITION: &str = "playground:raft;r1;s1;code=solution;@2000000cut.n1.n2_n3;@5000000heal";

/// Returns the run spec of a program that runs `body` on each server when it starts, without clients.
fn scripted(body: &str) -> String {
    let source = format!("export function init(node) {{ {body} }} export function onMessage() {{}}");
    let code = code_setting::encode(&source).expect("the program should fit a link");
    format!("playground:raft;r1;s1;clients=0;code={code}")
}

/// Returns the number of a server's marks that have the colour of a violation as their fill.
fn red_marks(session: &Session, id: NodeId) -> usize {
    let scene = diagram_at(session, PHONE);
    let shapes = marks_of(&scene, id).filter(|mark| !matches!(mark.shape, Shape::Text(_)));
    shapes.filter(|mark| mark.style.fill == Some(ColorToken::Danger)).count()
}

/// The solution's own variables are the oracle, because the diagram does not read them.
#[test]
#[ignore = "slow"]
fn roles_terms_and_lag_match_the_programs_state() {
    let mut lagging = 0;
    visit_forwards_and_backwards(&LAB, PARTITION, 5_500_000, |session| {
        let state = |id| state_of(session, id)["state"].clone();
        let applied = |id| state(id)["commitIndex"].as_u64().unwrap();
        for id in [N1, N2, N3] {
            let labels = node_labels(session, id);
            assert_shows(session, id, &format!("term {}", state(id)["term"]));
            assert_eq!(any_contains(&labels, "Leader"), state(id)["role"] == "leader", "{labels:?}");
            assert_eq!(state_of(session, id)["role"], state(id)["role"]);
            let missing = applied(N1).max(applied(N3)) - applied(id);
            if id == N1 && (3_800_000..5_000_000).contains(&session.now_us()) {
                assert_shows(session, id, &format!("{missing} behind"));
                lagging += 1;
            } else if missing == 0 || session.now_us() < 2_000_000 {
                assert!(!any_contains(&labels, "behind"), "{labels:?} in {}", session.link());
            }
        }
    });
    assert!(lagging > 0);
}

#[test]
fn lag_of_one_entry_is_named_once_it_outlasts_a_heartbeat() {
    let spec = scripted(
        "node.applied(1, 'k0=4 #7'); if (node.id !== 'n2') node.applied(2, { op: 'a long value' });",
    );
    let mut session = session_at(&LAB, &spec, 0);
    session.advance(100_000, 100);
    assert_shows(&session, N2, "k0=4");
    assert_shows(&session, N1, r#"{"op":"a…"#);
    assert!(!any_contains(&texts_at(&session, PHONE), "behind"));
    session.advance(400_000, 100);
    assert_shows(&session, N2, "1 behind");
    assert!(!any_contains(&node_labels(&session, N1), "behind"));
}

#[test]
fn restart_leaves_only_the_snapshot() {
    let body = "node.restored(10); if (!node.stored) node.applied(11, 'k0? #1'); node.persist(true);";
    let mut session =
        session_at(&LAB, &format!("{};@100000crash.n1;@200000restart.n1", scripted(body)), 50_000);
    assert_shows(&session, N1, "k0?");
    session.advance(400_000, 100);
    let labels = node_labels(&session, N1);
    assert!(any_contains(&labels, "≤10") && !any_contains(&labels, "k0?"), "{labels:?}");
}

#[test]
fn large_cluster_names_its_leader_and_the_lagging_server() {
    let body = "node.report({ term: 7, role: node.id === 'n20' ? 'leader' : 'follower' });
        for (let index = 1; index <= (node.id === 'n13' ? 10 : 60); index++) node.applied(index, 'no-op');";
    let texts = texts_at(&session_at(&LAB, &format!("{};servers=25", scripted(body)), 400_000), PHONE);
    for text in ["n20: leads term 7", "n13: 50 behind"] {
        assert!(any_contains(&texts, text), "{text} in {texts:?}");
    }
}

#[test]
fn candidate_has_a_seat_for_each_vote() {
    let body = "if (node.id === 'n1') node.report({ term: 2, role: 'candidate', votes: ['n4', 'n1'] });";
    let session = session_at(&LAB, &format!("{};servers=5", scripted(body)), 1_000);
    assert_shows(&session, N1, "Candidate");
    let labels = node_labels(&session, N1);
    assert_eq!(labels.iter().filter(|label| *label == "n4").count(), 1);
    assert_eq!(state_of(&session, N1)["votes"], Value::from(["n1", "n4"]));
}

#[test]
fn violations_are_marked_on_the_responsible_servers() {
    let body = "if (node.id !== 'n3') node.report({ term: 1, role: 'leader', votes: [node.id, 'n3'] });";
    let session = session_at(&LAB, &scripted(body), 50_000);
    for (id, text) in [(N1, "both won term 1"), (N2, "both won term 1"), (N3, "voted twice")] {
        assert!(any_contains(&node_labels(&session, id), text), "{:?}", node_labels(&session, id));
    }
    assert_eq!([N1, N2, N3].map(|id| red_marks(&session, id)), [1, 1, 0]);
    // Twenty more entries follow, so the table must go back to show the wrong one.
    for (entry, text) in [
        ("index, node.id === 'n3' && index === 2 ? 'b' : 'a'", "entry 2 differs"),
        ("node.id === 'n3' && index > 1 ? index + 1 : index, 'a'", "applied 3, not 2"),
    ] {
        let body = format!("for (let index = 1; index <= 22; index++) node.applied({entry});");
        let session = session_at(&LAB, &scripted(&body), 50_000);
        assert!(any_contains(&node_labels(&session, N3), text), "{:?}", node_labels(&session, N3));
        assert_eq!([N1, N2, N3].map(|id| red_marks(&session, id)), [0, 0, 1], "{text}");
    }
}

#[test]
fn every_visible_entry_has_its_label() {
    // The wide label is in a shorter log, and then also far from the newest entries.
    for last_index in [2, 30] {
        let body = format!(
            "node.applied(1, 'a');
            if (node.id === 'n1') node.applied(2, 'k100:3→4');
            else for (let index = 2; index <= {last_index}; index++) node.applied(index, 'k0?');"
        );
        let session = session_at(&LAB, &scripted(&body), 50_000);
        for size in [PHONE, (298.0, 282.0), (760.0, 520.0)] {
            let texts = texts_at(&session, size);
            for label in ["k100:3→4", "k0?"] {
                assert!(texts.iter().any(|text| text == label), "{label} at {size:?} in {texts:?}");
            }
        }
    }
}

#[test]
fn crashed_and_failed_servers_do_not_lead() {
    let body = "node.report({ term: 3, role: node.id === 'n1' ? 'leader' : 'follower' }); if (node.id === 'n2') throw 1;";
    let session = session_at(&LAB, &format!("{};@1000crash.n1", scripted(body)), 2_000);
    assert_shows(&session, N1, "Crashed");
    assert_shows(&session, N1, "term 3");
    assert!(any_contains(&node_labels(&session, N2), "program error"));
}

#[test]
fn rpcs_have_their_own_names_and_hide_fields_with_an_underscore() {
    let body =
        "if (node.id === 'n1') node.send('n2', { type: 'AskVoteReply', _gob: 'AAAA', Term: 2, Ok: true });";
    let session = session_at(&LAB, &scripted(body), 3_000);
    let texts = texts_at(&session, (736.0, 567.0));
    assert!(any_contains(&texts, "AskVoteReply") && any_contains(&texts, "granted"), "{texts:?}");
    let session = session_at(&LAB, &scripted(body), 50_000);
    let mut events = Vec::new();
    faultscope_export::events(&session, session.step(), &mut events).unwrap();
    let mut shown = String::from_utf8(events).unwrap();
    session.run().replay(1, session.step(), |state, step| {
        shown += &session.describe_step(step, Lang::En);
        shown.extend((task("raft").handler_call)(&state.world, step, Lang::En).map(|call| call.argument));
    });
    assert!(shown.matches(r#""Term":2"#).count() == 4 && !shown.contains("_gob"), "{shown}");
}

#[test]
fn only_this_challenge_has_its_legend() {
    for &variant in LAB.variants {
        let (id, entries) =
            (variant.info().id, legend(&LAB, variant, &Settings::defaults(&variant.settings()), Lang::En));
        let count = |part: &str| entries.iter().filter(|entry| entry.description.contains(part)).count();
        let counts = ["candidate's votes", "node.show", "network partition"].map(count);
        assert_eq!(counts, if id == "raft" { [1, 0, 1] } else { [0, 1, 1] }, "{id}");
    }
}

/// An entry of an earlier term must not look like one of the current term, as in Figure 8 of the paper.
#[test]
fn an_entry_has_the_colour_of_the_term_that_created_it() {
    let body = "node.report({ term: 4, role: 'follower' }); node.applied(1, 'k0=1 #5', 1);";
    let scene = diagram_at(&session_at(&LAB, &scripted(body), 1_000), PHONE);
    assert!(marks_of(&scene, N1).any(|mark| mark.style.fill == Some(Tint::Epoch(1).fill())));
}
