//! Scripted Raft tests, which control each message delivery to exercise individual rules.

mod random;

use std::sync::Arc;

use faultscope_core::{Input, NodeId};

use crate::test_cluster::{self, disable, n};
use faultscope_protocol::raft::{
    Command, Entry, Log, LogOperation, MemberSet, MembershipConfig, MembershipMode, Message, Note, Params,
    Raft, ReadMode, Reply, Role, Rule, Server, Snapshot, Stable, Timer, Value, lease_us,
};

const PRE_VOTE: Params = Params { pre_vote: true, ..Params::PAPER };
const READ_INDEX: Params = Params { reads: ReadMode::ReadIndex, ..Params::PAPER };
const LEASE: Params = Params { reads: ReadMode::Lease, ..Params::PAPER };
const MEMBERSHIP: Params = Params { changes: MembershipMode::Single, ..PRE_VOTE };
const JOINT: Params = Params { changes: MembershipMode::Joint, ..PRE_VOTE };
const CHECK_QUORUM: Params = Params { check_quorum: true, ..Params::PAPER };
const CHECK_QUORUM_PRE_VOTE: Params = Params { check_quorum: true, ..PRE_VOTE };

const fn without(params: Params, rule: Rule) -> Params {
    Params { without: disable!(rule), ..params }
}

type Cluster = test_cluster::TestCluster<Raft>;

impl Cluster {
    fn with_servers(count: u16, params: Params) -> Self {
        Self::new(params, &[(count, 0)], 0)
    }

    /// Creates a cluster and elects n1.
    fn with_leader(count: u16, params: Params) -> Self {
        let mut cluster = Self::with_servers(count, params);
        cluster.time_out(1);
        cluster.settle();
        cluster
    }

    /// Delivers a snapshot from n2, as leader of `term`, that ends at the entry of `config`.
    fn install_snapshot(&mut self, id: u16, term: u64, config: MembershipConfig) {
        let (last_included_index, last_included_term) = (config.index, term);
        let snapshot = Snapshot { last_included_index, last_included_term, config, ..Snapshot::default() };
        let body = Message::InstallSnapshot { term, leader_id: n(2), snapshot };
        self.inject_message(n(2), n(id), body);
    }

    fn time_out(&mut self, id: u16) {
        self.inject_input(n(id), Input::Timer(Timer::Election));
    }

    fn heartbeat(&mut self, id: u16) {
        self.inject_input(n(id), Input::Timer(Timer::Heartbeat));
    }

    fn write(&mut self, id: u16, value: u32) {
        self.submit(id, Command::Write { key: 0, value });
    }

    fn submit(&mut self, id: u16, body: Command) -> u64 {
        self.command(n(id), body)
    }

    /// Reads key 0, delivering messages only among the given servers. Returns `None` if the read does not
    /// complete.
    fn read(&mut self, id: u16, among: &[u16]) -> Option<Option<u32>> {
        let op = self.submit(id, Command::Read { key: 0 });
        self.deliver_among(among);
        match self.replies.get(&op) {
            Some(Reply::Done(Value::Read(value))) => Some(*value),
            _ => None,
        }
    }

    /// Expires every server's recent leader contact.
    fn expire_leader_contact(&mut self) {
        for id in self.nodes_where(|_| true) {
            self.inject_input(id, Input::Timer(Timer::LeaderMemory));
        }
    }

    fn members(&self, id: u16) -> Vec<u16> {
        self.server(id).config.members.iter().map(NodeId::number).collect()
    }

    fn server(&self, id: u16) -> &Server {
        self.node(n(id)).as_server().expect("the node should be a server")
    }

    fn log(&self, id: u16) -> Vec<(u64, u32)> {
        let entries = self.server(id).log.iter();
        entries
            .filter_map(|entry| {
                if let LogOperation::Write { value, .. } = entry.op {
                    Some((entry.term, value))
                } else {
                    None
                }
            })
            .collect()
    }
}

#[test]
fn majority_elects_leader_and_commits_entries() {
    let mut cluster = Cluster::with_leader(5, Params::PAPER);
    assert_eq!(cluster.server(1).role, Role::Leader);
    assert!((2..=5).all(|id| cluster.server(id).leader_id == Some(n(1))));
    cluster.write(1, 7);
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!(cluster.server(1).commit_index, 1);
    assert_eq!(
        cluster.server(2).commit_index,
        0,
        "followers should learn the commit only from the next AppendEntries"
    );
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3, 4, 5]);
    for id in 1..=5 {
        assert_eq!(cluster.log(id), [(1, 7)], "n{id} should have caught up");
        assert_eq!(cluster.server(id).values.get(&0), Some(&7));
    }
}

#[test]
fn minority_cannot_elect_leader() {
    let mut cluster = Cluster::with_servers(5, Params::PAPER);
    cluster.time_out(1);
    cluster.deliver_among(&[1, 2]);
    assert_eq!(cluster.server(1).role, Role::Candidate);
}

#[test]
fn persisted_vote_prevents_double_voting() {
    for (variant, leaders) in [(Params::PAPER, 1), (without(Params::PAPER, Rule::PersistentVote), 2)] {
        let mut cluster = Cluster::with_servers(3, variant);
        cluster.time_out(1);
        cluster.deliver_among(&[1, 3]);
        cluster.restart(n(3));
        cluster.time_out(2);
        assert_eq!(cluster.server(2).current_term, 1);
        cluster.deliver_among(&[2, 3]);
        let is_leader =
            |id: &u16| cluster.server(*id).role == Role::Leader && cluster.server(*id).current_term == 1;
        assert_eq!([1, 2].iter().filter(|id| is_leader(id)).count(), leaders, "{variant:?}");
    }
}

#[test]
fn up_to_date_check_rejects_stale_candidate() {
    for (variant, wins) in [(Params::PAPER, false), (without(Params::PAPER, Rule::UpToDate), true)] {
        let mut cluster = Cluster::with_leader(3, variant);
        cluster.write(1, 7);
        cluster.deliver_among(&[1, 2]);
        cluster.time_out(3);
        cluster.deliver_among(&[2, 3]);
        assert_eq!(cluster.server(3).role == Role::Leader, wins, "{variant:?}");
    }
}

#[test]
fn conflicting_tail_is_replaced_but_delayed_append_does_not_truncate() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    for value in 1..=3 {
        cluster.write(1, value);
    }
    cluster.in_flight.clear();
    assert_eq!(cluster.log(1).len(), 3, "n1 should have an unreplicated tail");
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    cluster.write(2, 9);
    let old: Vec<_> = cluster.in_flight.clone();
    cluster.deliver_among(&[2, 3]);
    cluster.write(2, 10);
    cluster.deliver_among(&[1, 2, 3]);
    cluster.heartbeat(2);
    cluster.deliver_among(&[1, 2, 3]);
    for id in 1..=3 {
        assert_eq!(cluster.log(id), [(2, 9), (2, 10)], "n{id}");
    }
    for envelope in old {
        cluster.deliver(envelope);
    }
    assert_eq!(cluster.log(3), [(2, 9), (2, 10)], "a delayed AppendEntries should not truncate the log");
}

#[test]
fn leader_steps_down_on_higher_term() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!(cluster.server(2).role, Role::Leader);
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 3]);
    assert_eq!((cluster.server(1).role, cluster.server(1).current_term), (Role::Follower, 2));
}

/// Reproduces Figure 8 of the paper step by step.
#[test]
fn figure_8_old_term_entry_commits_only_in_flawed_variant() {
    for (variant, commits) in [(Params::PAPER, false), (without(Params::PAPER, Rule::Leaders4), true)] {
        let mut cluster = Cluster::with_leader(5, variant);
        cluster.write(1, 2);
        cluster.deliver_among(&[1, 2]);
        // (b) S1 crashes. S5 is elected by S3, S4 and itself, and appends a different entry.
        cluster.restart(n(1));
        cluster.time_out(5);
        cluster.deliver_among(&[3, 4, 5]);
        assert_eq!(cluster.server(5).role, Role::Leader);
        cluster.write(5, 3);
        cluster.in_flight.clear();
        // (c) S5 crashes. S1 is re-elected and replicates its old entry to S3, which makes a majority.
        cluster.restart(n(5));
        cluster.time_out(1);
        cluster.deliver_among(&[1, 2, 3]);
        if cluster.server(1).role != Role::Leader {
            cluster.time_out(1);
            cluster.deliver_among(&[1, 2, 3]);
        }
        assert_eq!(cluster.server(1).role, Role::Leader);
        cluster.heartbeat(1);
        cluster.deliver_among(&[1, 2, 3]);
        assert_eq!(cluster.log(3), [(1, 2)]);
        assert_eq!(cluster.server(1).commit_index == 1, commits, "{variant:?}");
        // (d) S1 crashes; S5 is elected by S2, S3 and S4, and overwrites the entry everywhere.
        cluster.restart(n(1));
        cluster.time_out(5);
        cluster.time_out(5);
        cluster.deliver_among(&[2, 3, 4, 5]);
        assert_eq!(cluster.server(5).role, Role::Leader, "{variant:?}");
        cluster.heartbeat(5);
        cluster.deliver_among(&[1, 2, 3, 4, 5]);
        assert!(
            (1..=5).all(|id| cluster.log(id) == [(2, 3)]),
            "{variant:?}: the old-term entry should be overwritten"
        );
    }
}

#[test]
fn duplicate_command_is_applied_once() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    let client = NodeId::client(1);
    let request = |serial, value| Message::ClientRequest {
        serial,
        op: LogOperation::Write { client, serial, key: 0, value },
    };
    for _ in 0..2 {
        cluster.inject_message(client, n(1), request(1, 5));
    }
    cluster.deliver_among(&[1, 2, 3]);
    cluster.inject_message(client, n(1), request(2, 6));
    cluster.deliver_among(&[1, 2, 3]);
    cluster.inject_message(client, n(1), request(1, 5));
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!(cluster.server(1).values.get(&0), Some(&6), "the duplicate should not be reapplied");
    assert_eq!(cluster.log(1), [(1, 5), (1, 6)]);
}

#[test]
fn new_leader_reappends_retried_command() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    let client = NodeId::client(1);
    let op = LogOperation::Write { client, serial: 1, key: 0, value: 5 };
    let request = Message::ClientRequest { serial: 1, op };
    cluster.inject_message(client, n(1), request.clone());
    cluster.in_flight.retain(|envelope| envelope.to == n(2));
    cluster.deliver_at(0);
    cluster.in_flight.clear();
    // n1 is unreachable. n2 is elected with the old-term entry, and the client retries.
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!((cluster.server(2).role, cluster.log(2)), (Role::Leader, vec![(1, 5)]));
    cluster.inject_message(client, n(2), request.clone());
    cluster.inject_message(client, n(2), request);
    cluster.deliver_among(&[2, 3]);
    assert_eq!(
        cluster.log(2),
        [(1, 5), (2, 5)],
        "the command should be appended exactly once in the new term"
    );
    assert_eq!(cluster.server(2).last_applied, 2);
    assert_eq!(cluster.server(2).sessions.get(&client).map(|session| session.0), Some(1));
}

#[test]
fn wiped_server_catches_up() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    for value in 1..=40 {
        cluster.write(1, value);
        cluster.deliver_among(&[1, 2, 3]);
    }
    cluster.nodes.get_mut(&n(3)).expect("n3").disk = Stable::default();
    cluster.restart(n(3));
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!(cluster.log(3), cluster.log(1));
}

#[test]
fn single_server_commits_only_durable_entries() {
    let mut cluster = Cluster::with_servers(1, Params::PAPER);
    cluster.time_out(1);
    assert_eq!(
        cluster.server(1).role,
        Role::Candidate,
        "the server should wait until its own vote is durable"
    );
    cluster.deliver_among(&[1]);
    assert_eq!(cluster.server(1).role, Role::Leader);
    cluster.write(1, 7);
    assert_eq!(cluster.server(1).commit_index, 0);
    cluster.deliver_among(&[1]);
    assert_eq!((cluster.server(1).commit_index, cluster.server(1).values.get(&0)), (1, Some(&7)));
}

#[test]
fn non_member_neither_votes_nor_campaigns() {
    let mut cluster = Cluster::with_servers(3, Params::PAPER);
    cluster.add_node(n(4), 0);
    assert!(!cluster.timers().contains(&(n(4), Timer::Election)));
    cluster.time_out(1);
    let vote = Message::RequestVoteReply { term: 1, vote_granted: true };
    cluster.inject_message(n(4), n(1), vote.clone());
    assert_eq!(cluster.server(1).role, Role::Candidate);
    cluster.inject_message(n(2), n(1), vote);
    assert_eq!(cluster.server(1).role, Role::Leader);
}

#[test]
fn log_matches_vec_model() {
    let entry =
        |term, value| Entry { term, op: LogOperation::Write { client: n(1), serial: 1, key: 0, value } };
    let (mut log, mut model) = (Log::default(), Vec::new());
    let mut old = Vec::new();
    // Append 45 and truncate up to 100, to cover truncation in the tail, at a chunk boundary and inside a
    // chunk.
    for round in 0..60u32 {
        for value in 0..45 {
            log.push(entry(u64::from(round), value));
            model.push(entry(u64::from(round), value));
        }
        old.push((log.clone(), model.clone()));
        let keep = model.len().saturating_sub(round as usize * 37 % 101);
        log.truncate_from(keep as u64 + 1);
        model.truncate(keep);
        assert_eq!(log, model.iter().copied().collect(), "equality should depend only on the entries");
        assert_eq!(log.last_index(), keep as u64);
        assert_eq!(log.last_term(), model.last().map_or(0, |entry| entry.term));
        let first = model.iter().position(|entry| entry.term >= u64::from(round / 2)).unwrap_or(keep);
        assert_eq!(log.first_index_from_term(u64::from(round / 2)), first as u64 + 1);
    }
    for (log, model) in old {
        assert!(log.iter().eq(&model), "an earlier clone should be unchanged");
        assert!((0..model.len()).all(|index| log.get(index as u64 + 1) == model.get(index)));
        let last = model.len() as u64;
        assert_eq!((log.get(0), log.get(last + 1), log.get(u64::MAX)), (None, None, None));
        assert_eq!(log.entries_from(last - 1, 9), model[model.len() - 2..]);
    }
}

#[test]
fn pre_vote_prevents_disruption_by_partitioned_server() {
    for (variant, terms, is_leader) in [(Params::PAPER, 4, false), (PRE_VOTE, 1, true)] {
        let mut cluster = Cluster::with_leader(3, variant);
        assert_eq!(cluster.server(1).role, Role::Leader, "{variant:?}");
        for _ in 0..3 {
            cluster.time_out(3);
            cluster.in_flight.clear();
        }
        assert_eq!(cluster.server(3).current_term, terms, "{variant:?}");
        cluster.time_out(3);
        cluster.deliver_among(&[1, 2, 3]);
        assert_eq!(cluster.server(1).role == Role::Leader, is_leader, "{variant:?}");
    }
}

#[test]
fn pre_vote_is_granted_after_leader_contact_expires() {
    let mut cluster = Cluster::with_leader(3, PRE_VOTE);
    cluster.write(1, 7);
    cluster.deliver_among(&[1, 2]);
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!((cluster.server(2).role, cluster.server(2).current_term), (Role::PreCandidate, 1));
    cluster.expire_leader_contact();
    cluster.time_out(3);
    cluster.deliver_among(&[2, 3]);
    assert_eq!(cluster.server(3).role, Role::PreCandidate, "n3 should lose because its log is out of date");
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!((cluster.server(2).role, cluster.server(2).current_term), (Role::Leader, 2));
}

#[test]
fn read_index_waits_for_majority_but_local_read_is_stale() {
    for (variant, stale) in [(READ_INDEX, None), (without(READ_INDEX, Rule::Read), Some(Some(7)))] {
        let mut cluster = Cluster::with_leader(3, variant);
        cluster.write(1, 7);
        cluster.deliver_among(&[1, 2, 3]);
        assert_eq!(cluster.read(1, &[1, 2, 3]), Some(Some(7)), "{variant:?}");
        // n1 is partitioned while n2 is elected and commits a write.
        cluster.time_out(2);
        cluster.deliver_among(&[2, 3]);
        cluster.write(2, 8);
        cluster.deliver_among(&[2, 3]);
        assert_eq!(cluster.read(1, &[1]), stale, "{variant:?}");
        assert_eq!(cluster.read(2, &[2, 3]), Some(Some(8)), "{variant:?}");
    }
}

#[test]
fn new_leader_defers_reads_until_own_entry_commits() {
    let mut cluster = Cluster::with_leader(3, READ_INDEX);
    cluster.write(1, 7);
    cluster.deliver_among(&[1, 2]);
    // n2 has the entry but does not know that it is committed. Deliver heartbeats but no entries.
    cluster.time_out(2);
    let is_election =
        |message: &Message| matches!(message, Message::RequestVote { .. } | Message::RequestVoteReply { .. });
    for _ in 0..2 {
        cluster.in_flight.retain(|envelope| envelope.to != n(1) && is_election(&envelope.body));
        std::mem::take(&mut cluster.in_flight).into_iter().for_each(|envelope| cluster.deliver(envelope));
    }
    assert_eq!((cluster.server(2).role, cluster.server(2).commit_index), (Role::Leader, 1));
    cluster.in_flight.clear();
    let op = cluster.submit(2, Command::Read { key: 0 });
    cluster.in_flight.retain(|envelope| matches!(envelope.body, Message::Heartbeat { .. }));
    let heartbeat = cluster
        .in_flight
        .iter()
        .find(|envelope| envelope.to == n(3))
        .cloned()
        .expect("a heartbeat should be in flight");
    cluster.deliver(heartbeat);
    cluster.deliver_among(&[2, 3]);
    assert!(!cluster.replies.contains_key(&op), "the read should wait for the no-op to commit");
    cluster.heartbeat(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!(cluster.replies[&op], Reply::Done(Value::Read(Some(7))));
}

#[test]
fn lease_expires_on_leader_clock_and_voters_honor_it() {
    let mut cluster = Cluster::with_servers(3, LEASE);
    cluster.expire_leader_contact();
    cluster.time_out(1);
    cluster.deliver_among(&[1, 2, 3]);
    let lease_us = lease_us(Params::default().election_timeout_us.0, Params::default().drift_bound_ppm);
    cluster.now_us = lease_us - 1;
    assert_eq!(cluster.read(1, &[1]), Some(None), "the read should need no messages");
    cluster.now_us = lease_us;
    assert_eq!(cluster.read(1, &[1]), None);
    // Servers with recent leader contact neither vote nor adopt the higher term.
    cluster.time_out(2);
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!((cluster.server(3).current_term, cluster.server(1).role), (1, Role::Leader));
    // A restarted server must also honour the lease.
    cluster.restart(n(3));
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_ne!(cluster.server(2).role, Role::Leader);
    cluster.expire_leader_contact();
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    assert_eq!(cluster.server(2).role, Role::Leader);
}

#[test]
fn lease_ends_before_fastest_voter_times_out() {
    assert_eq!(lease_us(150_000, 0), 150_000);
    for drift in [1, 50_000, 500_000, 999_999, 1_000_000, u32::MAX] {
        let (lease, million, drift) = (u128::from(lease_us(150_000, drift)), 1_000_000, u128::from(drift));
        // In real time, the slowest leader's lease lasts `lease / (1 - drift)`, and the fastest voter times
        // out after `timeout / (1 + drift)`.
        assert!(lease * (million + drift) <= 150_000 * million.saturating_sub(drift), "{drift}");
    }
}

#[test]
fn snapshot_compacts_log_and_catches_up_follower() {
    let mut cluster = Cluster::with_servers(3, Params::PAPER);
    Arc::make_mut(&mut cluster.params).snapshot_after = 4;
    cluster.time_out(1);
    cluster.deliver_among(&[1, 2, 3]);
    for value in 1..=10 {
        cluster.write(1, value);
        cluster.deliver_among(&[1, 2]);
    }
    let leader = cluster.server(1);
    assert_eq!((leader.log.snapshot_index(), leader.log.last_index()), (8, 10));
    assert_eq!(cluster.server(3).log.last_index(), 0);
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3]);
    let follower = cluster.server(3);
    assert_eq!((follower.log.snapshot_index(), follower.log.last_index()), (8, 10));
    assert_eq!(follower.values, cluster.server(1).values);
    assert!(cluster.has_note(n(3), Note::InstalledSnapshot { index: 8 }));
    // After a crash, the commit index and state restart from the snapshot.
    cluster.restart(n(3));
    assert_eq!((cluster.server(3).commit_index, cluster.server(3).values.get(&0)), (8, Some(&8)));
    // A stale snapshot must not roll anything back.
    let old = cluster.server(1).snapshot.as_deref().cloned().expect("the leader should have a snapshot");
    cluster.write(1, 11);
    cluster.deliver_among(&[1, 2, 3]);
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3]);
    let before = cluster.server(3).clone();
    let install = Message::InstallSnapshot { term: 1, leader_id: n(1), snapshot: old };
    cluster.inject_message(n(1), n(3), install);
    assert_eq!(cluster.server(3).log.last_index(), before.log.last_index());
    assert_eq!(cluster.server(3).values, before.values);
}

#[test]
fn servers_are_added_and_removed_one_at_a_time() {
    let mut cluster = Cluster::with_servers(3, MEMBERSHIP);
    cluster.add_node(n(4), 0);
    cluster.time_out(1);
    cluster.deliver_among(&[1, 2, 3]);
    cluster.write(1, 7);
    cluster.deliver_among(&[1, 2, 3]);
    let added = cluster.submit(1, Command::Add { server: n(4) });
    assert_eq!(cluster.members(1), [1, 2, 3], "the new server should catch up before it is added");
    cluster.deliver_among(&[1, 2, 3, 4]);
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3, 4]);
    assert!((1..=4).all(|id| cluster.members(id) == [1, 2, 3, 4]));
    assert_eq!(cluster.log(4), [(1, 7)]);
    // A leader that removes itself leads until the change commits, but does not count towards the majority.
    let removed = cluster.submit(1, Command::Remove { server: n(1) });
    cluster.deliver_among(&[1, 2]);
    assert_eq!(cluster.server(1).role, Role::Leader, "n2 alone should not commit the removal");
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 3, 4]);
    assert_ne!(cluster.server(1).role, Role::Leader);
    assert!([added, removed].iter().all(|op| matches!(cluster.replies[op], Reply::Done(_))));
    cluster.time_out(1);
    assert_ne!(cluster.server(1).role, Role::Candidate, "a removed server should not campaign");
}

#[test]
fn leader_defers_membership_change_until_own_entry_commits() {
    for (variant, members) in
        [(MEMBERSHIP, vec![1, 2, 3]), (without(MEMBERSHIP, Rule::ConfigOwnTerm), vec![1, 2])]
    {
        let mut cluster = Cluster::with_leader(3, variant);
        cluster.expire_leader_contact();
        cluster.time_out(2);
        // Elect n2, but drop all of its AppendEntries.
        for _ in 0..4 {
            cluster.in_flight.retain(|envelope| {
                envelope.to != n(1) && !matches!(envelope.body, Message::AppendEntries { .. })
            });
            std::mem::take(&mut cluster.in_flight).into_iter().for_each(|envelope| cluster.deliver(envelope));
        }
        assert_eq!((cluster.server(2).role, cluster.server(2).current_term), (Role::Leader, 2));
        cluster.submit(2, Command::Remove { server: n(3) });
        assert_eq!(cluster.members(2), members, "{variant:?}");
    }
}

#[test]
fn joint_consensus_requires_both_majorities() {
    let mut cluster = Cluster::with_servers(3, JOINT);
    for id in 4..=5 {
        cluster.add_node(n(id), 0);
    }
    cluster.time_out(1);
    cluster.deliver_among(&[1, 2, 3]);
    cluster.write(1, 7);
    cluster.deliver_among(&[1, 2, 3]);
    let op = cluster.submit(1, Command::Replace { old: n(3), new: n(4) });
    cluster.deliver_among(&[1, 4]);
    let joint = cluster.server(1).config;
    assert_eq!((cluster.members(1), joint.outgoing.iter().count()), (vec![1, 2, 4], 3));
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 4]);
    assert!(
        cluster.server(1).config.index > cluster.server(1).commit_index,
        "n1 and n4 are a majority of only the new configuration"
    );
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 4]);
    assert!(cluster.server(1).config.outgoing.is_empty(), "n1 and n2 are a majority of both");
    cluster.heartbeat(1);
    cluster.deliver_among(&[1, 2, 4]);
    assert!([1, 2, 4].iter().all(|&id| cluster.members(id) == [1, 2, 4]));
    assert!(matches!(cluster.replies[&op], Reply::Done(Value::Members(_))));
}

#[test]
fn overwritten_configuration_is_reverted() {
    let mut cluster = Cluster::with_leader(3, MEMBERSHIP);
    cluster.submit(1, Command::Remove { server: n(3) });
    cluster.in_flight.clear();
    assert_eq!(cluster.members(1), [1, 2]);
    cluster.expire_leader_contact();
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3]);
    cluster.write(2, 9);
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!(cluster.members(1), [1, 2, 3]);
}

#[test]
fn last_server_cannot_be_removed() {
    let mut cluster = Cluster::with_leader(1, MEMBERSHIP);
    cluster.deliver_among(&[1]);
    cluster.submit(1, Command::Remove { server: n(1) });
    cluster.deliver_among(&[1]);
    assert_eq!((cluster.server(1).role, cluster.members(1)), (Role::Leader, vec![1]));
}

#[test]
fn joining_server_retries_until_added() {
    for variant in [MEMBERSHIP, JOINT] {
        let mut cluster = Cluster::with_servers(3, variant);
        cluster.add_node(n(4), 0);
        cluster.time_out(1);
        cluster.deliver_among(&[1, 2, 3]);
        cluster.submit(4, Command::Enter);
        cluster.in_flight.clear();
        assert!(cluster.replies.is_empty(), "the request was lost");
        for _ in 0..4 {
            cluster.inject_input(n(4), Input::Timer(Timer::Retry));
            cluster.deliver_among(&[1, 2, 3, 4]);
            cluster.heartbeat(1);
            cluster.deliver_among(&[1, 2, 3, 4]);
        }
        assert_eq!(cluster.members(4), [1, 2, 3, 4], "{variant:?}");
        assert_eq!(cluster.replies.len(), 1, "{variant:?}: {:?}", cluster.replies);
        let configs = cluster
            .server(1)
            .log
            .iter()
            .filter(|entry| matches!(entry.op, LogOperation::Config { .. }))
            .count();
        assert_eq!(
            configs,
            if variant == MEMBERSHIP { 1 } else { 2 },
            "retries should add the server only once"
        );
    }
}

/// Returns a five-server cluster in which leader n1 is removing n5, and the joint entry has reached only n2
/// and n3.
fn cluster_in_joint_consensus() -> Cluster {
    let mut cluster = Cluster::with_leader(5, JOINT);
    cluster.submit(1, Command::Remove { server: n(5) });
    for id in 2..=3 {
        let index =
            cluster.in_flight.iter().position(|envelope| envelope.to == n(id)).expect("AppendEntries");
        cluster.deliver_at(index);
    }
    cluster.in_flight.clear();
    assert!(cluster.replies.is_empty());
    cluster
}

/// Returns whether the server's latest configuration is committed and not joint.
fn is_config_settled(server: &Server) -> bool {
    server.config.index <= server.commit_index && server.config.outgoing.is_empty()
}

/// Elects n2 without n1 and lets it complete the change.
fn finish_without_n1(cluster: &mut Cluster) {
    cluster.expire_leader_contact();
    cluster.time_out(2);
    cluster.deliver_among(&[2, 3, 4]);
    assert_eq!((cluster.server(2).role, cluster.members(2)), (Role::Leader, vec![1, 2, 3, 4]));
    assert!(is_config_settled(cluster.server(2)));
    assert!(cluster.replies.is_empty(), "only n1 can respond to its direct command");
}

#[test]
fn joint_change_completed_by_successor_gets_one_reply() {
    let mut cluster = cluster_in_joint_consensus();
    finish_without_n1(&mut cluster);
    for _ in 0..3 {
        cluster.heartbeat(2);
        cluster.deliver_among(&[1, 2, 3, 4]);
    }
    let members = cluster.server(1).config.members;
    assert!(cluster.replies.into_values().eq([Reply::Done(Value::Members(members))]));
    assert_eq!(members.len(), 4);
}

#[test]
fn direct_command_gets_no_reply_after_crash() {
    // The change is completed either by a successor or by n1 after its restart.
    for leader in [2, 1] {
        let mut cluster = cluster_in_joint_consensus();
        cluster.restart(n(1));
        if leader == 2 {
            finish_without_n1(&mut cluster);
        }
        cluster.expire_leader_contact();
        for _ in 0..4 {
            if cluster.server(leader).role != Role::Leader {
                cluster.time_out(leader);
            }
            cluster.heartbeat(leader);
            cluster.deliver_among(&[1, 2, 3, 4]);
        }
        let server = cluster.server(leader);
        assert!(server.role == Role::Leader && is_config_settled(server));
        assert_eq!((cluster.members(1), cluster.replies.len()), (vec![1, 2, 3, 4], 0));
    }
}

#[test]
fn successor_replies_to_client_joint_change() {
    let client = NodeId::client(1);
    let mut cluster = Cluster::with_leader(3, JOINT);
    let request = Message::RemoveServer { serial: 1, server: n(1) };
    cluster.inject_message(client, n(1), request);
    cluster.heartbeat(1);
    let first =
        cluster.in_flight.iter().find(|envelope| envelope.to == n(2)).cloned().expect("AppendEntries");
    cluster.deliver(first);
    cluster.restart(n(1));
    cluster.in_flight.clear();
    cluster.expire_leader_contact();
    let mut replies = 0;
    for _ in 0..4 {
        if cluster.server(2).role != Role::Leader {
            cluster.time_out(2);
        }
        cluster.heartbeat(2);
        while let Some(envelope) = cluster.in_flight.pop() {
            let is_reply = matches!(envelope.body, Message::ClientReply { serial: 1, value: Some(_), .. });
            replies += u32::from(envelope.to == client && is_reply);
            cluster.deliver(envelope);
        }
    }
    assert_eq!((cluster.members(2), replies), (vec![2, 3], 1));
}

/// A joining server that is elected before it learns of the commit still completes its command and stops
/// retrying.
#[test]
fn joining_server_elected_early_gets_one_reply() {
    for variant in [MEMBERSHIP, JOINT] {
        let mut cluster = Cluster::with_servers(1, variant);
        cluster.add_node(n(2), 0);
        cluster.time_out(1);
        cluster.deliver_among(&[1]);
        cluster.submit(2, Command::Enter);
        // n1 crashes right after n2 stores the configuration that includes it.
        while cluster.server(2).config.members.len() < 2 {
            cluster.heartbeat(1);
            let in_flight = std::mem::take(&mut cluster.in_flight);
            for envelope in in_flight {
                cluster.deliver(envelope);
            }
        }
        cluster.restart(n(1));
        cluster.in_flight.clear();
        assert!(cluster.replies.is_empty(), "{variant:?}");
        cluster.expire_leader_contact();
        for _ in 0..4 {
            if cluster.server(2).role != Role::Leader {
                cluster.time_out(2);
            }
            cluster.heartbeat(2);
            cluster.deliver_among(&[1, 2]);
        }
        assert_eq!((cluster.server(2).role, cluster.server(2).entering), (Role::Leader, None), "{variant:?}");
        assert_eq!(cluster.replies.len(), 1, "{variant:?}: {:?}", cluster.replies);
    }
}

#[test]
fn check_quorum_leader_steps_down_without_majority() {
    for (variant, is_leader) in [(Params::PAPER, true), (CHECK_QUORUM, false), (CHECK_QUORUM_PRE_VOTE, false)]
    {
        let mut cluster = Cluster::with_leader(5, variant);
        cluster.heartbeat(1);
        cluster.deliver_among(&[1, 2]);
        assert_eq!(
            cluster.server(1).role,
            Role::Leader,
            "the leader should not step down before the timeout"
        );
        cluster.time_out(1);
        assert_eq!(cluster.server(1).role == Role::Leader, is_leader, "{variant:?}");
        let noted_quorum_loss =
            cluster.notes.iter().any(|(_, note)| matches!(note, Note::HeardNoMajority { term: 1 }));
        assert_eq!((noted_quorum_loss, cluster.server(1).current_term), (!is_leader, 1), "{variant:?}");
    }
    let mut single = Cluster::with_servers(1, CHECK_QUORUM);
    single.time_out(1);
    single.deliver_among(&[1]);
    single.time_out(1);
    assert_eq!(single.server(1).role, Role::Leader, "a single server is its own majority");
}

/// With CheckQuorum, a server with a recent leader rejects RequestVote without adopting its term.
#[test]
fn check_quorum_follower_rejects_disruptive_candidate() {
    for (variant, term) in [(Params::PAPER, 2), (CHECK_QUORUM, 1), (CHECK_QUORUM_PRE_VOTE, 1)] {
        let mut cluster = Cluster::with_leader(3, variant);
        cluster.time_out(3);
        cluster.deliver_among(&[2, 3]);
        assert_eq!(cluster.server(2).current_term, term, "{variant:?}");
        assert_eq!(cluster.server(3).role == Role::Leader, variant == Params::PAPER, "{variant:?}");
    }
}

/// The leader notes the blocked entry once, and reports it until a current-term entry commits.
#[test]
fn old_term_entry_commits_with_current_term_entry() {
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    cluster.write(1, 7);
    let sent = std::mem::take(&mut cluster.in_flight);
    for envelope in sent {
        cluster.deliver(envelope);
    }
    cluster.restart(n(1));
    cluster.in_flight.clear();
    cluster.time_out(2);
    for _ in 0..3 {
        cluster.deliver_among(&[1, 2, 3]);
        cluster.heartbeat(2);
    }
    assert_eq!((cluster.server(2).commit_index, cluster.server(2).blocked_commit_index()), (0, Some(1)));
    let blocked_note_count = |cluster: &Cluster| {
        cluster.notes.iter().filter(|(_, note)| matches!(note, Note::AwaitsOwnTerm { .. })).count()
    };
    assert_eq!(blocked_note_count(&cluster), 1);
    cluster.write(2, 8);
    cluster.deliver_among(&[1, 2, 3]);
    assert_eq!((cluster.server(2).commit_index, cluster.server(2).blocked_commit_index()), (2, None));
    assert_eq!(blocked_note_count(&cluster), 1);
}

/// When a snapshot covers a direct command, the response claims only what the snapshot proves.
#[test]
fn installed_snapshot_resolves_direct_commands() {
    for is_joint in [false, true] {
        let mut cluster = cluster_in_joint_consensus();
        finish_without_n1(&mut cluster);
        let (leader, contacted) = (cluster.server(2), cluster.server(1));
        let outgoing = if is_joint { contacted.config.outgoing } else { MemberSet::default() };
        let config = MembershipConfig { outgoing, ..leader.config };
        let term = leader.current_term;
        cluster.install_snapshot(1, term, config);
        let replies = Vec::from_iter(cluster.replies.into_values());
        let done = Reply::Done(Value::Members(config.members));
        assert_eq!(
            replies,
            if is_joint { vec![] } else { vec![done] },
            "a joint change should complete only with its second entry"
        );
    }
    let mut cluster = Cluster::with_leader(3, Params::PAPER);
    cluster.submit(1, Command::Write { key: 0, value: 7 });
    cluster.install_snapshot(1, 2, MembershipConfig { index: 5, ..cluster.server(1).config });
    assert!(cluster.replies.into_values().eq([Reply::Covered]));
}

#[test]
fn client_without_hints_tries_every_server() {
    for servers in 2..=7 {
        let mut cluster = Cluster::new(Params::default(), &[(servers, 0)], 1);
        cluster.command(NodeId::client(1), Command::Read { key: 0 });
        let mut contacted = std::collections::BTreeSet::new();
        for _ in 0..50 {
            contacted.extend(
                cluster
                    .in_flight
                    .drain(..)
                    .filter(|envelope| envelope.from.is_client())
                    .map(|envelope| envelope.to),
            );
            cluster.fire(NodeId::client(1), Timer::Retry);
        }
        assert_eq!(contacted.len(), usize::from(servers), "{contacted:?}");
    }
}
