//! Tests of Raft when only some links fail, compared with measurements of raft-rs 0.7.0 and hashicorp/raft 1.1.2.

use faultscope_conformance::testing::observe;
use faultscope_protocol::raft::{Raft, Role};
use lab_raft::LAB;

const VARIANTS: [&str; 4] = ["basic", "prevote", "check-quorum", "check-quorum-prevote"];

/// Cuts every link among five servers except those of n2, at 1 s.
const ONLY_N2_IS_CONNECTED: &str = "@1000000cut.n1.n3_n4_n5;@1000000cut.n3.n4_n5;@1000000cut.n4.n5";

/// Returns the server number, term and commit index of each server that considers itself the leader after 10 s.
fn leaders(spec: &str) -> Vec<(u16, u64, u64)> {
    leaders_at(spec, 10_000_000)
}

/// Returns the same as [`leaders`], after `until_us`.
fn leaders_at(spec: &str, until_us: u64) -> Vec<(u16, u64, u64)> {
    let mut leaders = Vec::new();
    observe(&LAB, spec, until_us, |state, _| {
        leaders.clear();
        leaders.extend(state.world.servers().filter_map(|node| {
            let server = node.machine::<Raft>()?.as_server()?;
            (server.role == Role::Leader).then_some((
                node.id.number(),
                server.current_term,
                server.commit_index,
            ))
        }));
    });
    leaders
}

/// Returns the run spec in which n1 is elected and `actions` follow.
fn spec(variant: &str, seed: u64, settings: &str, actions: &str) -> String {
    format!("raft:{variant};r1;s{seed};clients=0;{settings};@20000fire.n1.0;{actions}")
}

/// n1's heartbeats keep n2 from campaigning, and with PreVote no higher term deposes n1.
#[test]
fn pre_vote_alone_keeps_a_leader_without_a_majority() {
    let actions = format!("{ONLY_N2_IS_CONNECTED};@1000000do.n1.write.x.1;@9000000do.n2.write.y.2");
    for variant in VARIANTS {
        for seed in 1..=5 {
            let spec = spec(variant, seed, "servers=5", &actions);
            let leaders = leaders(&spec);
            if variant == "prevote" {
                assert_eq!(leaders, [(1, 1, 0)], "{spec}");
            } else {
                assert!(matches!(leaders[..], [(2, _, 2)]), "{spec}: {leaders:?}");
            }
        }
    }
}

/// The only server that reaches a majority has missed a committed entry, and the leader has crashed.
#[test]
fn outdated_hub_prevents_recovery() {
    for variant in VARIANTS {
        for seed in 1..=5 {
            let run = |write: &str| {
                let actions =
                    format!("@900000cut.n2;{write}@1000000crash.n1;@1000000heal;{ONLY_N2_IS_CONNECTED}");
                leaders(&spec(variant, seed, "servers=5", &actions))
            };
            assert_eq!(run("@900000do.n1.write.x.1;"), [], "{variant}, seed {seed}");
            assert!(matches!(run("")[..], [(2, ..)]), "{variant}, seed {seed}");
        }
    }
}

/// n3 wins with n2's vote. n1 can learn of the new term only from n2's answer to its heartbeats.
#[test]
fn unanswered_leader_never_steps_down() {
    for seed in 1..=5 {
        let run = |settings| leaders(&spec("basic", seed, settings, "@1000000cut.n1.n3"));
        assert_eq!(run("servers=3;without=answer-stale-term"), [(1, 1, 0), (3, 2, 0)], "seed {seed}");
        assert!(!run("servers=3").contains(&(1, 1, 0)), "seed {seed}");
    }
}

/// With hashicorp/raft 1.1.2, a follower that returned after 10 s became the leader in 91 of 100 idle runs, and in 0
/// of 40 with a write during the partition. The times are that library's defaults.
#[test]
fn returning_follower_can_win_only_if_it_missed_no_write() {
    let settings = "servers=3;election_timeout_us=1000000-2000000;heartbeat_us=100000;leader_noop=on";
    let wins = |write: &str, runs: u64| {
        let actions = format!("@1000000cut.n3;{write}@11000000heal");
        let is_won = |seed: &u64| {
            let spec = spec("basic", *seed, settings, &actions);
            let leaders = leaders_at(&spec, 20_000_000);
            assert!(matches!(leaders[..], [(_, 3.., _)]), "n1 should have been deposed: {spec}: {leaders:?}");
            leaders[0].0 == 3
        };
        (1..=runs).filter(is_won).count()
    };
    assert_eq!((wins("", 100), wins("@2000000do.n1.write.x.1;", 40)), (88, 0));
}
