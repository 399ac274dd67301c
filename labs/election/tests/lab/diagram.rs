//! Tests that the diagram agrees with the nodes' state under faults, also after seeking backwards.

use faultscope_conformance::testing::{
    DESKTOP, Page, any_contains, assert_shows, render_options, session_at, texts_at, texts_of,
    visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_protocol::election::{Election, PARTICIPANT};
use faultscope_sim::Status;
use faultscope_sim::TypedWorld;
use lab_election::LAB;

fn assert_matches_state(session: &Session) {
    let world: TypedWorld<'_, Election> = session.world().into();
    let mut leaders: Vec<NodeId> = Vec::new();
    for node in world.servers().filter(|node| node.role() == PARTICIPANT && node.status == Status::Up) {
        let Some((machine, view)) = node.machine().and_then(|it| Some((it, it.leader_view()?))) else {
            continue;
        };
        // A bully leads only once its epoch is durable.
        if view.is_leader
            && matches!(machine, Election::Bully(_))
            && node.pending_writes().any(|write| write.force)
        {
            continue;
        }
        if view.is_leader {
            leaders.push(node.id);
            assert_shows(session, node.id, "Leader");
        }
        match (machine, view.leader) {
            (Election::Bully(_), Some(leader)) if leader != node.id => {
                assert_shows(session, node.id, &format!("follows {leader}"));
            }
            (Election::RandomMax(machine), _) => assert_shows(session, node.id, &machine.number.to_string()),
            (Election::Ring(ring), _) => assert_shows(session, node.id, &format!("ID {}", ring.id / 1_000)),
            (Election::Candidate(candidate), _) => {
                if let Some(digits) = candidate.znode.as_ref().and_then(|name| name.rsplit('_').next()) {
                    let number: u32 = digits.parse().expect("the znode should be sequential");
                    assert_shows(session, node.id, &format!("#{number}"));
                }
            }
            _ => {}
        }
    }
    let texts = texts_at(session, DESKTOP);
    assert_eq!(texts.contains(&"Split brain".to_owned()), leaders.len() > 1, "{}", session.link());
    if let [leader] = leaders[..] {
        assert!(texts.contains(&format!("{leader} leads")), "{}", session.link());
    }
}

#[test]
fn labels_match_node_state() {
    for spec in [
        "election:bully;r1;s1;@300000cut.n1_n2;@1200000heal;@1500000crash.n5",
        "election:ring;r1;s1;@500000crash.n4",
        "election:unique-max;r1;s1;@1000cut.n1_n2;@900000crash.n3",
        "election:znode;r1;s1;@900000pause.n3;@1900000resume.n3",
    ] {
        visit_forwards_and_backwards(&LAB, spec, 2_500_000, assert_matches_state);
    }
}

#[test]
fn leader_whose_renewed_lease_has_expired_is_marked() {
    let spec = "election:lease-not-extended;r1;s1";
    let shows = |at_us, text| any_contains(&texts_at(&session_at(&LAB, spec, at_us), DESKTOP), text);
    for text in ["Split brain", "lease expired", "(elections: 2)"] {
        assert_eq!([1_000_000, 1_500_000].map(|at_us| shows(at_us, text)), [false, true], "{text}");
    }
}

#[test]
fn message_counts_match_the_formulas() {
    let bully = "election:bully;r1;s1;start=settled;@50000crash.n5;@51000do.n1.elect";
    for (spec, expected) in [
        (bully, &["ELECTION ×10", "OK ×6", "COORDINATOR ×3"][..]),
        ("election:ring;r1;s1;order=descending", &["ELECTION ×15", "ELECTED ×5"]),
    ] {
        let texts = texts_at(&session_at(&LAB, spec, 500_000), DESKTOP);
        assert!(expected.iter().all(|count| texts.iter().any(|text| text == count)), "{spec}: {texts:?}");
    }
}

#[test]
fn pairwise_leader_shows_its_last_comparison() {
    let spec = "election:random-pairwise;r1;s2";
    assert_shows(&session_at(&LAB, spec, 5_200), NodeId::server(3), "9 ≥ 2");
    assert_shows(&session_at(&LAB, spec, 50_000), NodeId::server(3), "9 ≥ 9");
}

#[test]
fn messages_between_neighboring_columns_are_labeled() {
    // The two messages of n3 look alike and are named once. The only one of n4 goes to its neighbour.
    for (candidate, tokens) in [("n3", 2), ("n4", 1)] {
        let spec = format!("election:bully;r1;s1;start=settled;@120000crash.n5;@120000do.{candidate}.elect");
        let texts = texts_at(&session_at(&LAB, &spec, 124_000), DESKTOP);
        let count = |wanted: &str| texts.iter().filter(|text| *text == wanted).count();
        assert_eq!((count("ELECTION"), count("E")), (1, tokens), "{texts:?}");
    }
}

#[test]
fn waiting_candidates_keep_their_verb_on_a_phone() {
    let session = session_at(&LAB, "election:znode;r1;s1", 1_000_000);
    let texts = texts_of(render(&session, &render_options(&session, (344.0, 400.0))).marks());
    assert_eq!(texts.iter().filter(|text| text.starts_with("watches")).count(), 3, "{texts:?}");
}

#[test]
fn headline_names_the_latest_of_several_frozen_leaders() {
    let spec = "election:bully;r1;s1;@500000crash.n5;@1500000pause.n4;@1510000restart.n5;@3000000pause.n5";
    let page = Page::open(&LAB, spec, 3_010_000, (880.0, 560.0));
    assert!(page.shows("n5 leads"), "{:?}", page.texts());
}
