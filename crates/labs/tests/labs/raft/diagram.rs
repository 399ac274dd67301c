//! Compares the diagram with the servers' state.

use faultscope_core::NodeId;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::render::log_table::log_table;
use faultscope_framework::run::session::Session;
use faultscope_labs::raft::LAB;
use faultscope_protocol::raft::{LogOperation, Raft, Role, key_name};
use faultscope_sim::TypedWorld;

use crate::testing::{
    assert_shows, counterexample, node_labels, session_at, texts_at, visit_forwards_and_backwards,
};

#[test]
fn terms_votes_and_logs_match_state() {
    let spec = "raft:basic;r1;s1;clients=1;@500000crash.n1;@1000000restart.n1;@1200000cut.n2_n3;@1800000heal";
    visit_forwards_and_backwards(spec, 2_200_000, |session| {
        let world: TypedWorld<'_, Raft> = session.world().into();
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
                assert_shows(session, node.id, &label);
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
        (counterexample(&LAB, "no-log-check"), 200_000, NodeId::server(3), "lost committed x=1"),
        (counterexample(&LAB, "local-read"), 300_000, NodeId::client(1), "stale: got x=none"),
    ] {
        assert_shows(&session_at(spec, at_us), node, label);
    }
}

/// A run in which n1 wins term 1 and commits x=1 before 200 ms, and no other server times out.
const SETTLED: &str = "raft:basic;r1;s1;clients=0;election_timeout_us=8000000-9000000;latency_us=10000-10000;\
    disk_us=0-0;@10000fire.n1.0;@100000do.n1.write.x.1";

/// Returns the servers in n1's tally, from the left.
fn seats(session: &Session) -> Vec<String> {
    let labels = node_labels(session, NodeId::server(1)).into_iter();
    // One of the ids is the label of n1's disc.
    let mut ids: Vec<String> = labels.filter(|label| label.parse::<NodeId>().is_ok()).collect();
    let own = ids.iter().rposition(|id| id == "n1").expect("n1 should be labelled");
    ids.remove(own);
    ids
}

#[test]
fn the_leader_counts_the_replicas_of_its_newest_entry() {
    let all = ["n1", "n2", "n3", "n4", "n5"];
    let write = "@210000do.n1.write.y.2";
    for (faults, at_ms, status, seated) in [
        (String::new(), 15, "1 of 5 votes", &all[..1]),
        (String::new(), 90, "elected", &all),
        (String::new(), 105, "x=1 on 1 of 5", &all[..1]),
        (String::new(), 190, "x=1 committed", &all),
        (";@200000cut.n1_n2".to_owned(), 300, "reaches 2 of 5", &all[..2]),
        (format!(";@200000cut.n1_n2;{write}"), 300, "2 of 5: cannot commit", &all[..2]),
        (format!(";@200000oneway.n2_n3_n4_n5.n1;{write}"), 300, "1 of 5: cannot commit", &all[..1]),
        (format!(";@200000crash.n4;{write}"), 300, "y=2 committed", &["n1", "n2", "n3", "n5"]),
        (
            format!(";@200000crash.n2;@200001crash.n3;@200002pause.n4;{write}"),
            300,
            "2 of 5: cannot commit",
            &["n1", "n5"],
        ),
        // A late acknowledgement takes the next free seat.
        (
            format!(";@200000pause.n2;{write};@250000resume.n2"),
            300,
            "y=2 committed",
            &["n1", "n3", "n4", "n5", "n2"],
        ),
    ] {
        let session = session_at(&format!("{SETTLED}{faults}"), at_ms * 1_000);
        assert_shows(&session, NodeId::server(1), status);
        assert_eq!(seats(&session), seated, "{faults} at {at_ms} ms");
    }
}

#[test]
fn the_log_table_marks_an_entry_as_committed_before_the_followers_know() {
    for (faults, at_us, is_tentative) in [
        ("", 115_000, true),
        ("", 121_000, false),
        (";@121000crash.n1", 300_000, false),
        (";@115000crash.n1", 300_000, true),
    ] {
        let session = session_at(&format!("{SETTLED}{faults}"), at_us);
        let table = log_table(&session, 8, Lang::En).expect("the servers should have logs");
        let cells = table.rows.iter().map(|row| row.cells[0].as_ref().map(|cell| cell.is_tentative));
        assert_eq!(cells.collect::<Vec<_>>(), [Some(is_tentative); 5], "{faults} at {at_us} µs");
    }
}

#[test]
fn leader_that_cannot_receive_is_not_said_to_reach_nobody() {
    let session = session_at(&format!("{SETTLED};@200000oneway.n2_n3_n4_n5.n1"), 300_000);
    assert_shows(&session, NodeId::server(1), "hears 1 of 5");
}

#[test]
fn new_leader_does_not_count_the_replicas_of_a_committed_entry() {
    let session = session_at(&format!("{SETTLED};@200000crash.n1;@210000fire.n2.0"), 400_000);
    assert_shows(&session, NodeId::server(2), "elected");
}

#[test]
fn result_of_a_read_is_shown_even_if_the_server_has_lost_an_entry() {
    let spec = "raft:forget-vote;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;\
                latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3;\
                @100000heal;@101000cut.n1;@110000fire.n2.0;@160000do.n1.write.x.1;@161000do.n2.write.x.2;\
                @200000heal;@300000do.n1.read.x";
    assert_shows(&session_at(spec, 400_000), NodeId::server(1), "got x=1");
}

#[test]
fn replica_on_a_crashed_server_keeps_its_seat_when_the_write_commits() {
    let spec = "raft:basic;r1;s1;clients=1;commands=0;heartbeat_us=100000;client_retry_us=9000000;\
                latency_us=10000-14000;@10000fire.n1.0;@100000crash.n3;@100000crash.n4;@100000crash.n5;\
                @110000do.c1.write.y.8;@200000crash.n2;@200000restart.n3";
    let mut session = session_at(spec, 500_000);
    let is_shown = (0..session.len()).any(|step| {
        session.seek_step(step);
        node_labels(&session, NodeId::server(1)).iter().any(|label| label == "y=8 committed")
    });
    assert!(is_shown);
    assert_eq!(seats(&session), ["n1", "n2", "n3"]);
}

#[test]
fn phone_shows_what_the_lessons_refer_to() {
    let forgotten = "raft:forget-vote;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;\
                     latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3";
    for (spec, at_ms, label) in [
        (SETTLED.to_owned(), 5, "election timeout"),
        (SETTLED.to_owned(), 15, "Candidate"),
        (format!("{SETTLED};@200000cut.n1_n2"), 300, "2/5"),
        (format!("{SETTLED};@200000crash.n1;@210000fire.n2.0"), 400, "elected"),
        (forgotten.to_owned(), 71, "has not voted"),
    ] {
        let texts = texts_at(&session_at(&spec, at_ms * 1_000), (390.0, 354.0));
        assert!(texts.contains(&label.to_owned()), "{label} at {at_ms} ms of {spec}");
    }
}
