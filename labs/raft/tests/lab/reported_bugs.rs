//! Reproductions of bugs and incidents reported against real Raft implementations.

use faultscope_conformance::testing::{machine_of, play, property_of, violations_of};
use faultscope_core::{NodeId, Outcome};
use faultscope_framework::analysis::verdict;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_protocol::raft::Raft;
use faultscope_sim::{Payload, StepKind};
use lab_raft::LAB;

/// The observed events of a run.
#[derive(Debug, Default)]
struct RunSummary {
    /// The election winners, with times in microseconds.
    leaders: Vec<(NodeId, u64)>,
    /// The successful replies, with the waiting node and the time.
    replies: Vec<(NodeId, u64)>,
    /// The names of all notes, with the node and the time.
    notes: Vec<(&'static str, NodeId, u64)>,
    violations: Vec<&'static str>,
}

fn summarize(spec: &str, until_us: u64) -> (Session, RunSummary) {
    let session = play(&LAB, spec, until_us);
    let mut summary = RunSummary::default();
    session.run().replay(1, session.len(), |_, step| {
        let Some(node) = step.node else { return };
        let is_done = step.body.as_ref().and_then(Payload::outcome) == Some(Outcome::Ok);
        if step.kind == StepKind::Reply && is_done {
            summary.replies.push((node, step.at_us));
        }
        for note in &step.notes {
            summary.notes.push((note.name(), node, step.at_us));
            if note.name() == "became leader" {
                summary.leaders.push((node, step.at_us));
            }
        }
    });
    summary.violations.extend(violations_of(session.run()));
    (session, summary)
}

fn n(number: u16) -> NodeId {
    NodeId::server(number)
}

fn members(session: &Session, id: u16) -> Vec<u16> {
    let server = machine_of::<Raft>(session, n(id)).as_server().expect("the node should be a server");
    server.config.members.iter().map(NodeId::number).collect()
}

/// databendlabs/openraft issue 2091: n1 is asked to remove itself, crashes, and completes the change after
/// restarting. The original request is no longer pending.
#[test]
fn joint_change_gets_no_reply_after_crash() {
    let run = "raft:membership-joint;r1;s1;servers=2;clients=0;latency_us=10000-10000;disk_us=0-0;\
               election_timeout_us=200000-400000;change_every=0;@10000fire.n1.0;@100000cut.n1;\
               @110000do.n1.remove.n1;@120000crash.n1;@130000heal;@140000restart.n1";
    let (session, summary) = summarize(run, 5_000_000);
    assert_eq!((members(&session, 2), summary.replies), (vec![2], vec![]));
    // Without the crash there is exactly one reply.
    let without_crash = run.replace("@120000crash.n1;", "").replace(";@140000restart.n1", "");
    let (_, summary) = summarize(&without_crash, 5_000_000);
    assert_eq!(summary.replies.len(), 1, "{summary:?}");
}

/// etcd issue 10563: the leader of two servers removes itself and is partitioned before the other learns of
/// the commit. hashicorp/raft issue 524: a server that was removed while partitioned must not disrupt the
/// cluster on its return.
#[test]
fn cluster_stays_available_after_server_removal() {
    let leader_of_two = "raft:membership;r1;s1;servers=2;clients=0;latency_us=10000-10000;disk_us=0-0;\
                         election_timeout_us=200000-400000;change_every=0;@10000fire.n1.0;\
                         @100000do.n1.remove.n1;@115000cut.n1;@2000000heal";
    let (session, summary) = summarize(leader_of_two, 10_000_000);
    assert_eq!((members(&session, 2), summary.replies.len(), summary.violations), (vec![2], 1, vec![]));
    assert_eq!(summary.leaders.last().map(|&(leader, _)| leader), Some(n(2)));
    let while_partitioned = "raft:membership;r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;\
                      election_timeout_us=200000-400000;change_every=0;@10000fire.n1.0;@100000cut.n3;\
                      @150000do.n1.remove.n3;@3000000heal";
    let (_, summary) = summarize(while_partitioned, 10_000_000);
    assert_eq!((summary.leaders.len(), summary.replies.len(), summary.violations), (1, 1, vec![]));
}

/// canonical/raft issue 279: two of four servers crash and one restarts. PreVote must still allow an
/// election.
#[test]
fn three_of_four_elect_with_pre_vote() {
    let run = "raft:prevote;r1;s1;servers=4;clients=0;latency_us=10000-10000;disk_us=0-0;\
               election_timeout_us=200000-400000;@10000fire.n1.0;@300000crash.n2;@500000crash.n1;@3000000restart.n2";
    let (_, summary) = summarize(run, 10_000_000);
    assert!(
        summary.leaders.len() == 2 && summary.leaders[1].1 > 3_000_000 && summary.violations.is_empty(),
        "{summary:?}"
    );
}

/// etcd issue 7331: a new leader receives a read before it has committed an entry from its own term.
#[test]
fn early_read_is_stale_only_with_local_reads() {
    let run = |variant: &str, at_us: u64| {
        format!(
            "raft:{variant};r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;\
             election_timeout_us=200000-9000000;@{}fire.n1.0;@{}do.n1.write.x.1;@{}crash.n1;@{}fire.n2.0;\
             @{}do.n2.read.x",
            at_us,
            at_us + 90_000,
            at_us + 111_000,
            at_us + 390_000,
            at_us + 411_000
        )
    };
    for (variant, at_us, violations) in [
        ("lease", 310_000, vec![]),
        ("read-index", 10_000, vec![]),
        ("local-read", 10_000, vec!["linearizable"]),
    ] {
        let (_, summary) = summarize(&run(variant, at_us), 5_000_000);
        assert_eq!((summary.replies.len(), summary.violations), (2, violations), "{variant}");
    }
}

const VARIANTS: [&str; 4] = ["basic", "prevote", "check-quorum", "check-quorum-prevote"];

/// Cloudflare, November 2020, as publicly explained: one of three links fails, and its two ends keep deposing
/// each other. Rejecting candidates after recent leader contact prevents this.
#[test]
fn partial_partition_causes_leader_churn_only_in_basic_raft() {
    for (variant, leaders) in VARIANTS.into_iter().zip([36, 1, 1, 1]) {
        let run = format!("raft:{variant};r1;s1;servers=3;clients=0;@20000fire.n3.0;@1000000cut.n1.n3");
        let (_, summary) = summarize(&run, 11_000_000);
        assert_eq!((summary.leaders.len(), summary.violations), (leaders, vec![]), "{variant}");
    }
    // With writes, only the fully connected server stays up to date, and it soon becomes the stable leader.
    for seed in 1..=8 {
        let run = format!("raft:basic;r1;s{seed};servers=3;clients=1;@20000fire.n3.0;@1000000cut.n1.n3");
        let (_, summary) = summarize(&run, 11_000_000);
        let &(leader, at_us) = summary.leaders.last().expect("a leader should be elected");
        assert!(leader == n(2) && at_us < 3_000_000, "{run}: {:?}", summary.leaders);
    }
}

/// With CheckQuorum alone, a partitioned server increments its term and deposes the leader each time the link
/// recovers. PreVote prevents this.
#[test]
fn flapping_link_deposes_leaders_without_pre_vote() {
    let flapping =
        "@1000000cut.n1.n3;@3000000heal;@3600000cut.n1.n3;@5600000heal;@6200000cut.n1.n3;@8200000heal";
    for (variant, leaders) in VARIANTS.into_iter().zip([None, Some(1), Some(4), Some(1)]) {
        let run = format!("raft:{variant};r1;s1;servers=3;clients=1;@20000fire.n3.0;{flapping}");
        let (_, summary) = summarize(&run, 10_000_000);
        assert!(
            leaders.is_none_or(|leaders| summary.leaders.len() == leaders),
            "{variant}: {:?}",
            summary.leaders
        );
        assert!(summary.violations.is_empty(), "{variant}: {:?}", summary.violations);
    }
}

/// RedisLabs/raft issue 24: a leader can send but not receive. Without CheckQuorum, its heartbeats suppress
/// elections while no request completes.
#[test]
fn send_only_leader_stalls_cluster_without_check_quorum() {
    for (variant, is_served) in VARIANTS.into_iter().zip([false, false, true, true]) {
        let run =
            format!("raft:{variant};r1;s1;servers=5;clients=2;@20000fire.n1.0;@2000000oneway.n2_n3_n4_n5.n1");
        let (_, summary) = summarize(&run, 20_000_000);
        let late = |at_us: &u64| *at_us > 3_500_000;
        let replies = summary.replies.iter().filter(|(_, at_us)| late(at_us)).count();
        assert_eq!(replies > 300, is_served, "{variant}: {replies}");
        assert_eq!(replies > 0, is_served, "{variant}: {replies}");
        assert_eq!(
            (summary.leaders.len(), summary.violations),
            (1 + usize::from(is_served), vec![]),
            "{variant}"
        );
    }
}

/// raftscope pull request 15: an entry is on every server but not committed. The leader must report why.
#[test]
fn blocked_old_term_entry_is_reported() {
    let run = "raft:basic;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;latency_us=10000-10000;\
               disk_us=0-0;@10000fire.n1.0;@100000do.n1.write.x.1;@111000crash.n1;@400000fire.n2.0;\
               @600000restart.n1";
    let (session, summary) = summarize(run, 5_000_000);
    let blocked_notes: Vec<_> =
        summary.notes.iter().filter(|(name, ..)| *name == "awaits own term").collect();
    assert!(
        matches!(blocked_notes[..], [&(_, leader, 400_000..500_000)] if leader == n(2)),
        "{blocked_notes:?}"
    );
    let state = |session: &Session, key: &str| {
        let inspection = session.inspect(n(2)).expect("the node should exist");
        inspection.fields.into_iter().find(|field| field.key == key).map(|field| field.value)
    };
    assert_eq!(state(&session, "blocked_commit_index"), Some(1.into()));
    // The next write commits the entry too.
    let session = play(&LAB, &format!("{run};@1000000do.n2.write.y.2"), 5_000_000);
    assert_eq!((state(&session, "blocked_commit_index"), state(&session, "commit")), (None, Some(2.into())));
}

/// Plays a run and returns the reason reported for the request liveness property.
fn stall_reason(run: &str) -> String {
    let session = play(&LAB, &format!("raft:{run}"), 20_000_000);
    let property = property_of(&session, "answered");
    verdict::evaluate_property(&session, property).reason(Lang::En).unwrap_or_default()
}

#[test]
fn stalled_client_request_reports_reason() {
    for (run, expected) in [
        (
            "prevote;r1;s1;@20000fire.n1.0;@2000000oneway.n2_n3_n4_n5.n1",
            "n1 is the leader, but hears from no majority",
        ),
        (
            "basic;r1;s1;@20000fire.n1.0;@2000000cut.n1_n2.n3_n4_n5;@2000000cut.n3.n4_n5",
            "n1 is the leader, but cannot reach a majority",
        ),
        (
            "check-quorum;r1;s1;@2000000cut.n1_n2.n3_n4_n5;@2000000cut.n3.n4_n5",
            "no server can reach a majority",
        ),
        ("basic;r1;s1;@2000000crash.n1;@2000000crash.n2;@2000000pause.n3", "only 2 of 5 servers are running"),
        ("basic;r1;s1;clients=1;@20000fire.n1.0;@2000000cut.c1.n1", "c1 cannot reach the leader, n1"),
        (
            "basic;r1;s1;latency_us=250000-250000",
            "the election timeout can be as short as 150 ms, but a round",
        ),
        ("fixed-timeout;r1;s1;clients=1", "there is no leader: all servers have the same election timeout"),
    ] {
        let reason = stall_reason(run);
        assert!(reason.starts_with(expected), "{run}: {reason}");
    }
}

/// Covers commands that the user submitted directly to a server.
#[test]
fn lost_or_stalled_direct_command_reports_reason() {
    let quiet = "r1;s1;servers=3;clients=0;latency_us=10000-10000;election_timeout_us=8000000-9000000";
    let small =
        "r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;election_timeout_us=200000-400000";
    let wiped_alone = "r1;s1;servers=1;clients=1;@500000join.n2;@600000do.n2.enter;@1500000do.n2.remove.n1;\
                       @2500000crash.n2;@2600000wipe.n2;@2700000restart.n2";
    for (run, expected) in [
        (
            format!(
                "basic;{quiet};disk_us=0-0;@10000fire.n1.0;@100000do.n1.write.x.1;@111000crash.n1;@400000fire.n2.0"
            ),
            "entry 1 is on a majority but is from term 1, so it cannot be committed until",
        ),
        (
            format!(
                "basic;{quiet};disk_us=20000-20000;@10000fire.n1.0;@200000do.n1.write.x.1;@205000crash.n1"
            ),
            "the command is no longer in any log",
        ),
        (
            format!(
                "basic;{quiet};disk_us=0-0;@10000fire.n1.0;@190000cut.n1;@200000do.n1.write.x.1;\
                     @205000crash.n1;@206000wipe.n1"
            ),
            "n1 lost its disk, and the command with it",
        ),
        (format!("membership;{wiped_alone}"), "there is no leader, and n2 has lost its disk"),
        (
            format!(
                "membership-joint;{small};change_every=0;@10000fire.n1.0;@100000do.n1.remove.n1;@112000cut.n1;\
                     @19000000heal"
            ),
            "n1 received the command but is no longer a member, so n",
        ),
    ] {
        let reason = stall_reason(&run);
        assert!(reason.starts_with(expected), "{run}: {reason}");
    }
}

/// A leader paused past its lease receives a read on resuming, and must not serve it from stale state.
#[test]
fn lease_expired_during_pause_serves_no_stale_read() {
    let run = |variant: &str| {
        format!(
            "raft:{variant};r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;\
             election_timeout_us=200000-400000;@300000fire.n1.0;@400000do.n1.write.x.1;@599000cut.n1;@600000pause.n1;\
             @1400000do.n2.write.x.2;@1400000do.n3.write.x.2;@1600000resume.n1;@1600000do.n1.read.x;@1700000heal"
        )
    };
    for (variant, violations) in [("lease", vec![]), ("local-read", vec!["linearizable"])] {
        let (_, summary) = summarize(&run(variant), 5_000_000);
        assert_eq!(summary.violations, violations, "{variant}: {summary:?}");
    }
}

/// A leader paused for longer than an election timeout must not count the stale responses in its inbox.
#[test]
fn leader_paused_past_quorum_check_steps_down() {
    let run = "raft:check-quorum;r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=0-0;@20000fire.n1.0;\
               @1005000pause.n1;@1400000resume.n1";
    let (_, summary) = summarize(run, 2_000_000);
    assert!(summary.notes.contains(&("heard no majority", n(1), 1_400_000)), "{summary:?}");
}
