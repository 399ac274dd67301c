//! Compares the diagram with the servers' state.

use faultscope_conformance::testing::{
    DESKTOP, assert_shows, counterexample, diagram_at, marks_of, node_labels, render_options, session_at,
    state_of, texts_at, texts_of, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::{Frame, render_into};
use faultscope_framework::render::eventlog;
use faultscope_framework::run::focus::{Focus, FocusNote};
use faultscope_framework::run::session::Session;
use faultscope_lab::diagram::parts::group_of;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_protocol::raft::{LogOperation, Raft, Role, key_name};
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, Rect, Scene, Shape, out_of_view};
use faultscope_sim::TypedWorld;
use lab_raft::LAB;

const N1: NodeId = NodeId::server(1);
/// The sizes of the diagram on a laptop, on a phone, in an embed and on the smallest screen.
const SIZES: [(f64, f64); 4] = [(870.0, 670.0), (390.0, 515.0), (420.0, 430.0), (344.0, 320.0)];

/// Returns the marks of a node that belong to one part of the diagram.
fn marks_in<'a>(session: &Session, scene: &'a Scene, id: NodeId, part: &str) -> Vec<&'a Mark> {
    let group = group_of(&session.variant().parts(), part);
    marks_of(scene, id).filter(|mark| mark.groups & group != 0).collect()
}

/// Draws the diagram as a beat does that lights every server and `part`.
fn diagram_lighting(session: &Session, part: &str) -> Scene {
    diagram_of_beat(session, part, None, DESKTOP)
}

/// Like [`diagram_lighting`], with a note and a size.
fn diagram_of_beat(session: &Session, part: &str, note: Option<FocusNote>, size: (f64, f64)) -> Scene {
    let lit_nodes = session.world().servers().map(|node| node.id).collect();
    let focus = Focus { lit_nodes, lit_parts: vec![part.to_owned()], note, ..Focus::default() };
    render_into(Scene::default(), Frame { focus: &focus, ..session.into() }, &render_options(session, size))
}

#[test]
fn terms_votes_and_logs_match_state() {
    let spec = "raft:basic;r1;s1;clients=1;@500000crash.n1;@1000000restart.n1;@1200000cut.n2_n3;@1800000heal";
    visit_forwards_and_backwards(&LAB, spec, 2_200_000, |session| {
        let world: TypedWorld<'_, Raft> = session.world().into();
        // The log of a crashed server is drawn from its disk.
        let last_indexes = world.servers().filter_map(|node| match node.machine() {
            Some(raft) => raft.as_server().map(|server| server.log.last_index()),
            None => node.durable().map(|stable| stable.log.last_index()),
        });
        let newest_index = last_indexes.max().unwrap_or(0);
        for node in world.servers() {
            let Some(server) = node.machine().and_then(|raft| raft.as_server()) else { continue };
            assert_shows(session, node.id, &format!("term {}", server.current_term));
            if let Some(entry) = server.log.get(server.log.last_index()) {
                let label = match entry.op {
                    LogOperation::Write { key, value, .. } => format!("{}={value}", key_name(key)),
                    LogOperation::Read { key, .. } => format!("read {}", key_name(key)),
                    LogOperation::Noop => "no-op".to_owned(),
                    LogOperation::Config { .. } => panic!("the membership should not change"),
                };
                let labels = node_labels(session, node.id);
                let behind = format!("{} behind", newest_index - server.log.last_index());
                assert!(
                    labels.contains(&label) || labels.contains(&behind),
                    "{label} or {behind}: {labels:?}"
                );
            }
            for voter in server.votes_granted.iter().filter(|_| server.role == Role::Candidate) {
                assert_shows(session, node.id, &voter.to_string());
            }
            let is_shown_as_leader = node_labels(session, node.id).iter().any(|label| label == "Leader");
            assert_eq!(is_shown_as_leader, server.role == Role::Leader);
        }
    });
}

#[test]
fn violations_are_marked_on_the_responsible_node() {
    for (spec, at_us, node, label) in [
        (counterexample(&LAB, "forget-vote"), 150_000, NodeId::server(2), "split brain"),
        (counterexample(&LAB, "no-log-check"), 200_000, NodeId::server(3), "lacks committed x=1"),
        (counterexample(&LAB, "local-read"), 300_000, NodeId::client(1), "stale: got x=none"),
    ] {
        // A remark that does not fit beside its node is in the middle, after the node's id.
        let (labels, named) = (node_labels(&session_at(&LAB, spec, at_us), node), format!("{node}: {label}"));
        assert!(labels.iter().any(|shown| shown == label || *shown == named), "{named} in {labels:?}");
    }
}

/// A run in which n1 wins term 1 and commits x=1 before 200 ms, and no other server times out.
const SETTLED: &str = "raft:basic;r1;s1;clients=0;election_timeout_us=8000000-9000000;latency_us=10000-10000;\
    disk_us=0-0;@10000fire.n1.0;@100000do.n1.write.x.1";

/// Returns the servers in n1's seats, from the left.
fn seats(session: &Session) -> Vec<String> {
    texts_of(marks_in(session, &diagram_at(session, DESKTOP), N1, "seats").into_iter())
}

#[test]
fn seats_count_votes_and_then_the_replicas_of_the_newest_entry() {
    let all = ["n1", "n2", "n3", "n4", "n5"];
    let write = "@210000do.n1.write.y.2";
    for (faults, at_ms, label, seated) in [
        (String::new(), 15, "Candidate", &all[..1]),
        (String::new(), 35, "Leader", &all[..3]),
        (String::new(), 90, "Leader", &[]),
        (String::new(), 105, "x=1", &all[..1]),
        (String::new(), 130, "x=1", &all),
        (String::new(), 190, "x=1", &[]),
        (";@200000cut.n1_n2".to_owned(), 300, "reaches 2 of 5", &[]),
        (format!(";@200000cut.n1_n2;{write}"), 300, "2 of 5: cannot commit", &all[..2]),
        (format!(";@200000oneway.n2_n3_n4_n5.n1;{write}"), 300, "1 of 5: cannot commit", &all[..1]),
        (format!(";@200000crash.n4;{write}"), 260, "y=2", &["n1", "n2", "n3", "n5"]),
        (
            format!(";@200000crash.n2;@200001crash.n3;@200002pause.n4;{write}"),
            300,
            "2 of 5: cannot commit",
            &["n1", "n5"],
        ),
        // A late acknowledgement takes the next free seat.
        (format!(";@200000pause.n2;{write};@250000resume.n2"), 270, "y=2", &["n1", "n3", "n4", "n5", "n2"]),
    ] {
        let session = session_at(&LAB, &format!("{SETTLED}{faults}"), at_ms * 1_000);
        assert_shows(&session, N1, label);
        assert_eq!(seats(&session), seated, "{faults} at {at_ms} ms");
    }
}

#[test]
fn victory_lasts_for_a_moment_or_while_the_majority_is_lit() {
    for (at_ms, part, is_victory) in
        [(35, None, true), (45, None, false), (35, Some("crown"), false), (90, Some("majority"), true)]
    {
        let session = session_at(&LAB, SETTLED, at_ms * 1_000);
        let scene =
            part.map_or_else(|| diagram_at(&session, DESKTOP), |part| diagram_lighting(&session, part));
        assert_eq!(
            texts_of(scene.marks()).contains(&"3 of 5".to_owned()),
            is_victory,
            "{part:?} at {at_ms} ms"
        );
        // The votes become the crown, unless a lesson holds them in their seats.
        let has = |name| !marks_in(&session, &scene, N1, name).is_empty();
        assert_eq!(
            (has("crown"), has("votes")),
            (part != Some("majority"), at_ms != 45),
            "{part:?} at {at_ms} ms"
        );
    }
}

/// The sizes of the diagram on upright phones of several heights, and on one that lies on its side.
const PHONE_SIZES: [(f64, f64); 4] = [(390.0, 470.0), (390.0, 440.0), (390.0, 354.0), (500.0, 290.0)];

#[test]
fn majority_is_counted_at_every_size() {
    for (servers, figure) in [(5, "3 of 5"), (9, "5 of 9")] {
        let spec = SETTLED.replace("clients=0", &format!("servers={servers};clients=1;commands=0"));
        let session = session_at(&LAB, &spec, 35_000);
        for size in SIZES.into_iter().chain(PHONE_SIZES) {
            let texts = texts_of(diagram_of_beat(&session, "majority", None, size).marks());
            assert!(texts.contains(&figure.to_owned()), "{figure} at {size:?}");
        }
    }
}

#[test]
fn note_on_the_deciding_seat_covers_no_seat() {
    let mut session = session_at(&LAB, "raft:basic;r1;s1;servers=5;clients=1;commands=0", 400_000);
    let lacks_one_vote = (0..session.len()).any(|step| {
        session.seek_step(step);
        state_of(&session, N1)["votes"].as_array().is_some_and(|votes| votes.len() == 2)
    });
    assert!(lacks_one_vote);
    for size in SIZES.into_iter().chain(PHONE_SIZES) {
        let text = LocalizedString::from_fn(&|_| "one more to win".to_owned());
        let note = FocusNote { node: Some(N1), part: Some("deciding".to_owned()), text, is_label: false };
        let scene = diagram_of_beat(&session, "seats", Some(note), size);
        let is_text = |mark: &&Mark| matches!(mark.shape, Shape::Text(_));
        let lines: Vec<&Mark> = scene.layer(Layer::Selection).iter().filter(is_text).collect();
        assert_eq!(texts_of(lines.iter().copied()).join(" "), "one more to win", "{size:?}");
        for seat in marks_in(&session, &scene, N1, "seats") {
            let Shape::Circle { center, radius } = seat.shape else { continue };
            let inside = Rect::from_center(center, radius, radius);
            assert!(lines.iter().all(|line| !line.bounds().intersects(inside)), "{size:?}");
        }
    }
}

#[test]
fn only_the_leader_is_solid_and_has_no_timer() {
    let session = session_at(&LAB, SETTLED, 90_000);
    let scene = diagram_at(&session, DESKTOP);
    for id in session.world().servers().map(|node| node.id) {
        let is_solid = marks_of(&scene, id).any(|mark| {
            matches!(mark.shape, Shape::Circle { .. }) && mark.style.fill == Some(ColorToken::EpochInk(1))
        });
        assert_eq!(
            (is_solid, marks_in(&session, &scene, id, "timers").is_empty()),
            (id == N1, id == N1),
            "{id}"
        );
    }
    assert!(!scene.marks().any(|mark| matches!(mark.hit_target, HitTarget::Link(..))));
}

#[test]
fn only_a_heartbeat_counts_as_a_refill() {
    let spec = "raft:basic;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0";
    // n2 votes at 20 ms, and gets its first heartbeat at 40 ms.
    for (at_us, is_refilled) in [(21_000, false), (41_000, true)] {
        let session = session_at(&LAB, spec, at_us);
        let scene = diagram_lighting(&session, "refills");
        assert_eq!(
            marks_in(&session, &scene, NodeId::server(2), "refills").is_empty(),
            !is_refilled,
            "{at_us}"
        );
    }
}

/// n1 commits x=1 at 120 ms, and its heartbeat tells the others at 140 ms.
#[test]
fn entry_turns_solid_when_its_own_server_knows_of_the_commit() {
    let leader_only = [true, false, false, false, false];
    for (faults, at_us, is_solid) in [
        ("", 115_000, [false; 5]),
        ("", 139_000, leader_only),
        ("", 141_000, [true; 5]),
        (";@115000crash.n1", 300_000, [false; 5]),
        (";@121000crash.n1", 300_000, leader_only),
        (";@125000cut.n5", 300_000, [true, true, true, true, false]),
        (";@200000crash.n1;@210000restart.n1", 300_000, [false, true, true, true, true]),
    ] {
        let session = session_at(&LAB, &format!("{SETTLED}{faults}"), at_us);
        for size in SIZES {
            let scene = diagram_at(&session, size);
            // A row starts with its server's name.
            let first_cell = |id| marks_in(&session, &scene, id, "logs")[1].style.dash.is_none();
            let drawn: Vec<bool> = session.world().servers().map(|node| first_cell(node.id)).collect();
            assert_eq!(drawn, is_solid, "{faults} at {at_us} µs, {size:?}");
        }
    }
}

#[test]
fn logs_appear_with_their_first_entry_and_form_a_table() {
    let session = session_at(&LAB, SETTLED, 90_000);
    assert!(marks_in(&session, &diagram_at(&session, DESKTOP), N1, "logs").is_empty());
    let session = session_at(&LAB, counterexample(&LAB, "commit-by-counting"), 300_000);
    let scene = diagram_at(&session, DESKTOP);
    let first_cell_x = |id| {
        let cells = marks_in(&session, &scene, id, "logs").into_iter();
        cells
            .filter(|mark| matches!(mark.shape, Shape::Rect { .. }))
            .map(|mark| mark.bounds().center().x.round())
            .next()
    };
    assert!(
        first_cell_x(N1).is_some()
            && session.world().servers().all(|node| first_cell_x(node.id) == first_cell_x(N1))
    );
}

/// The run has nine candidates at once, a leader, long logs, crashes and a partition.
#[test]
fn nine_servers_are_legible_at_every_size() {
    let fires = (1..=9).map(|server| format!("@10000fire.n{server}.0;")).collect::<Vec<_>>().concat();
    let spec =
        format!("raft:basic;r1;s1;servers=9;clients=3;zones=3;{fires}@900000crash.n4;@950000cut.n8_n9");
    let mut session = session_at(&LAB, &spec, 0);
    for now_us in (15_000..1_400_000).step_by(65_000) {
        session.advance(now_us, 100_000);
        for size in SIZES {
            let scene = diagram_at(&session, size);
            assert_eq!((scene.hidden_texts, out_of_view(&scene)), (0, Vec::new()), "{size:?} at {now_us} µs");
            for id in session.world().servers().map(|node| node.id) {
                assert!(
                    texts_of(marks_of(&scene, id)).contains(&id.to_string()),
                    "{id}, {size:?} at {now_us} µs"
                );
                let seats = marks_in(&session, &scene, id, "seats").into_iter();
                let count = seats.filter(|mark| matches!(mark.shape, Shape::Circle { .. })).count();
                assert!(count == 9 || count == 0 && now_us > 15_000, "{id}, {size:?} at {now_us} µs");
            }
        }
    }
}

#[test]
fn leader_that_cannot_receive_is_not_said_to_reach_nobody() {
    let session = session_at(&LAB, &format!("{SETTLED};@200000oneway.n2_n3_n4_n5.n1"), 300_000);
    assert_shows(&session, N1, "hears 1 of 5");
}

#[test]
fn new_leader_does_not_count_the_replicas_of_a_committed_entry() {
    let session = session_at(&LAB, &format!("{SETTLED};@200000crash.n1;@210000fire.n2.0"), 400_000);
    assert_shows(&session, NodeId::server(2), "Leader");
    assert!(marks_in(&session, &diagram_at(&session, DESKTOP), NodeId::server(2), "seats").is_empty());
}

#[test]
fn result_of_a_read_is_shown_even_if_the_server_has_lost_an_entry() {
    let spec = "raft:forget-vote;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;\
                latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3;\
                @100000heal;@101000cut.n1;@110000fire.n2.0;@160000do.n1.write.x.1;@161000do.n2.write.x.2;\
                @200000heal;@300000do.n1.read.x";
    assert_shows(&session_at(&LAB, spec, 400_000), N1, "got x=1");
}

#[test]
fn replica_on_a_crashed_server_keeps_its_seat_when_the_write_commits() {
    let spec = "raft:basic;r1;s1;clients=1;commands=0;heartbeat_us=100000;client_retry_us=9000000;\
                latency_us=10000-14000;@10000fire.n1.0;@100000crash.n3;@100000crash.n4;@100000crash.n5;\
                @110000do.c1.write.y.8;@200000crash.n2;@200000restart.n3";
    let mut session = session_at(&LAB, spec, 500_000);
    let is_shown_as_committed = (0..session.len()).any(|step| {
        session.seek_step(step);
        let scene = diagram_at(&session, DESKTOP);
        marks_in(&session, &scene, N1, "logs").get(1).is_some_and(|cell| cell.style.dash.is_none())
    });
    assert!(is_shown_as_committed);
    assert_shows(&session, N1, "y=8");
    assert_eq!(state_of(&session, N1)["commit"], 1);
    assert_eq!(seats(&session), ["n1", "n2", "n3"]);
}

#[test]
fn phone_shows_what_the_lessons_refer_to() {
    let forgotten = "raft:forget-vote;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;\
                     latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3";
    for (spec, at_ms, label) in [
        (SETTLED.to_owned(), 15, "Candidate"),
        (format!("{SETTLED};@200000cut.n1_n2"), 300, "reaches 2 of 5"),
        (format!("{SETTLED};@200000crash.n1;@210000fire.n2.0"), 400, "x=1"),
        (forgotten.to_owned(), 71, "has not voted"),
    ] {
        let texts = texts_at(&session_at(&LAB, &spec, at_ms * 1_000), (390.0, 354.0));
        assert!(texts.contains(&label.to_owned()), "{label} at {at_ms} ms of {spec}");
    }
}

/// n1 wins in one configuration, and n2 in the joint configuration that removes n1.
#[test]
fn only_a_single_configuration_has_one_count() {
    let spec = "raft:membership-joint;r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;\
                election_timeout_us=200000-400000;change_every=0;@10000fire.n1.0;@100000do.n1.remove.n1;\
                @115000crash.n1;@320000fire.n2.0";
    for (at_us, is_single) in [(55_000, true), (365_000, false)] {
        let texts = texts_at(&session_at(&LAB, spec, at_us), DESKTOP);
        let shows = |text: &str| texts.iter().any(|shown| shown == text);
        assert_eq!((shows("Leader"), shows("a majority")), (true, is_single), "{texts:?}");
    }
}

#[test]
fn leader_keeps_its_title_when_seats_replace_its_crown() {
    let spec = "raft:check-quorum-prevote;r1;s1;clients=1;commands=0;think_us=150000-250000;@300000do.c1.write.x.1;\
                @775285cut.n3;@1445585disk.n1.200000-200001;@2186640do.c1.write.x.2;@2658937+1fire.n2.0";
    let texts = texts_at(&session_at(&LAB, spec, 2_900_000), (390.0, 450.0));
    assert!(texts.iter().any(|text| text == "Leader"), "{texts:?}");
}

#[test]
fn restarted_client_no_longer_awaits_its_request() {
    let spec = "raft:basic;r1;s1;clients=1;commands=0;@300000cut.c1;@310000do.c1.write.x.1;@500000crash.c1;\
                @510000restart.c1";
    for (at_us, is_waiting) in [(490_000, true), (900_000, false)] {
        let texts = texts_at(&session_at(&LAB, spec, at_us), DESKTOP);
        assert_eq!(texts.iter().any(|text| text == "write x=1 …"), is_waiting, "{texts:?}");
    }
}

#[test]
fn client_shows_the_request_in_flight_and_not_a_queued_one() {
    let spec = "raft:basic;r1;s1;clients=1;commands=0;@500000do.c1.write.x.2;@500001do.c1.write.x.3";
    assert_shows(&session_at(&LAB, spec, 502_000), NodeId::client(1), "write x=2 …");
}

#[test]
fn initial_logs_are_shown_whole_and_by_their_terms() {
    let spec = "raft:basic;r1;s1;clients=0;logs=1.1.1.4.4.5.5.6.6.6.7.7_1_1_1_1_1_1;@10000fire.n1.0";
    for at_us in (20_000..200_000).step_by(10_000) {
        let session = session_at(&LAB, spec, at_us);
        for &size in &SIZES[..2] {
            let texts = texts_at(&session, size);
            assert!((1..=12).all(|index| texts.contains(&index.to_string())), "{texts:?}");
            assert!(!texts.iter().any(|text| text.contains("no-op")), "{texts:?}");
        }
    }
}

#[test]
fn figure_shows_each_result_on_its_side_of_a_partition() {
    let spec = "raft:basic;r1;s1;commands=0;think_us=150000-250000;@300000do.c1.write.x.1;@353570+1cut.n1_n2_c1;\
                @621945do.c1.write.x.7;@621945+1do.c2.write.x.8";
    let session = session_at(&LAB, spec, 1_500_000);
    assert!(texts_at(&session, (374.0, 416.0)).iter().any(|text| text == "write x=8 ✓"));
    let scene = diagram_at(&session, (700.0, 400.0));
    let is_remark =
        |mark: &&Mark| matches!(&mark.shape, Shape::Text(it) if it.content.contains("cannot commit"));
    let remark = scene.marks().find(is_remark).unwrap();
    assert!(remark.shape.bounds().bottom() < 120.0, "the remark should be level with n1");
}

/// Terms 1 and 9 have the same colour.
#[test]
fn entries_show_their_index_and_term() {
    let fires = Vec::from_iter((0..8).map(|it| format!("@{}fire.n2.0;", 200_000 + 100 * it))).concat();
    let session = session_at(&LAB, &format!("{SETTLED};{fires}@300000do.n2.write.x.2"), 400_000);
    for size in SIZES.into_iter().chain(PHONE_SIZES) {
        let texts = texts_at(&session, size).join(" ");
        for row in ["index 1 2", "n1 1 x=1 9 x=2", "n5 1 x=1 9 x=2"] {
            assert!(texts.contains(row), "{row} at {size:?} in {texts}");
        }
    }
}

#[test]
fn only_the_timer_that_fires_first_is_emphasized() {
    for seed in 1..=6 {
        let spec = format!("raft:basic;r1;s{seed};clients=0;@10000fire.n1.0;@600000crash.n1");
        let (mut session, mut emphasized) = (session_at(&LAB, &spec, 0), Vec::new());
        let is_up_for_election = |session: &Session, id| state_of(session, id)["role"] == "candidate";
        session.advance(500_000, u64::MAX);
        let servers = || (2..=5).map(NodeId::server);
        let candidate = (500_000..).step_by(2_000).find_map(|at_us| {
            session.advance(at_us, u64::MAX);
            let is_emphasized =
                |&id: &NodeId| node_labels(&session, id).iter().any(|it| it == "will ask for votes");
            emphasized.extend(servers().filter(is_emphasized).map(|id| (id, at_us)));
            servers().find(|&id| is_up_for_election(&session, id))
        });
        assert!(emphasized.len() > 20, "{spec}");
        assert!(
            emphasized.iter().all(|&(id, at_us)| Some(id) == candidate && at_us > 600_000),
            "{spec}: {emphasized:?}"
        );
    }
}

#[test]
fn refused_vote_gives_the_last_term_and_index_of_both_logs() {
    for variant in ["basic", "prevote"] {
        let spec =
            format!("raft:{variant};r1;s1;servers=3;clients=0;logs=1.1.1_1.2_1.2;terms=2_2_2;@1000fire.n1.0");
        let session = session_at(&LAB, &spec, 60_000);
        let steps: Vec<u64> = (1..=session.step()).collect();
        let lines = eventlog::lines(&session, &steps, Lang::En);
        let expected = "refuses n1, whose log is behind: length 3 against 2, last term 1 against 2";
        assert!(lines.iter().any(|line| line.row.description.contains(expected)), "{variant}");
    }
}

#[test]
fn tokens_name_their_candidate_only_in_a_contested_election() {
    let names = |fires: &str, at_us| {
        let spec = format!("raft:basic;r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;{fires}");
        let scene = diagram_at(&session_at(&LAB, &spec, at_us), DESKTOP);
        let mut texts =
            texts_of(scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_))));
        texts.retain(|text| ["n1", "n2", "n3"].contains(&text.as_str()));
        texts.sort();
        texts.dedup();
        texts
    };
    assert_eq!(names("@1000fire.n1.0", 6_000), [""; 0]);
    assert_eq!(names("@1000fire.n1.0;@2000fire.n2.0", 6_000), ["n1", "n2"]);
    assert_eq!(names("@1000fire.n1.0;@2000fire.n2.0", 16_000), ["n1"]);
}
