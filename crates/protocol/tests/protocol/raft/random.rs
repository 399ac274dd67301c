//! Raft under message loss, duplication and reordering, premature timeouts and mid-write crashes. An oracle
//! checks the properties of Figure 3 after every step.

use std::collections::BTreeMap;

use faultscope_core::NodeId;
use faultscope_testing::by_tier;

use super::{JOINT, MEMBERSHIP, PRE_VOTE, READ_INDEX, Rule, without};
use crate::test_cluster::{self, ChaosStep, Network, TestOracle, TestRng, c, for_each_disabled_rule, n};
use faultscope_protocol::raft::{
    Command, Entry, LogOperation, Note, Params, Raft, Reply, Role, Server, Stable, Value,
};

type Cluster = test_cluster::TestCluster<Raft, SafetyOracle>;

/// The history needed to check the safety properties.
#[derive(Default)]
struct SafetyOracle {
    leaders: BTreeMap<u64, NodeId>,
    votes: BTreeMap<(NodeId, u64), NodeId>,
    /// The operation and preceding term of each entry, by index and term.
    entries: BTreeMap<(u64, u64), (LogOperation, u64)>,
    committed: BTreeMap<u64, Entry>,
    leader_logs: BTreeMap<(NodeId, u64), BTreeMap<u64, Entry>>,
    terms: BTreeMap<NodeId, u64>,
    command_count: u64,
    /// The value of the client's last acknowledged write to key 0.
    last_written: Option<u32>,
    /// The first violation found.
    violation: Option<String>,
}

impl TestOracle<Raft> for SafetyOracle {
    fn on_note(&mut self, id: NodeId, note: &Note) {
        let result = match *note {
            Note::Voted { term, candidate } => self.check_vote(id, term, candidate),
            Note::BecameCandidate { term } => self.check_vote(id, term, id),
            _ => Ok(()),
        };
        self.record_result(result);
    }

    fn on_persist(&mut self, id: NodeId, stable: &Stable) {
        let result = self.check_term(id, stable.current_term);
        self.terms.insert(id, stable.current_term);
        self.record_result(result);
    }

    fn on_step(&mut self, id: NodeId, machine: &Raft) {
        if let Some(server) = machine.as_server() {
            let result = self.check_term(id, server.current_term);
            let result = result
                .and_then(|()| self.check_new_leader(id, server))
                .and_then(|()| self.check_log(id, server));
            self.record_result(result);
        }
    }

    /// Checks that each read returns the preceding write, which must hold for a single sequential client.
    fn on_reply(&mut self, _: NodeId, command: &Command, reply: &Reply) {
        match (command, reply) {
            (Command::Write { value, .. }, Reply::Done(_)) => self.last_written = Some(*value),
            (_, Reply::Done(Value::Read(value))) if *value != self.last_written => {
                self.record_result(Err(format!(
                    "the client read {value:?} after writing {:?}",
                    self.last_written
                )));
            }
            _ => {}
        }
    }
}

impl SafetyOracle {
    fn record_result(&mut self, result: Result<(), String>) {
        self.violation = self.violation.take().or(result.err());
    }

    /// Checks that `term` is not below the server's durable term.
    fn check_term(&self, id: NodeId, term: u64) -> Result<(), String> {
        if Some(&term) < self.terms.get(&id) { Err(format!("the term of {id} decreased")) } else { Ok(()) }
    }

    fn check_new_leader(&mut self, id: NodeId, server: &Server) -> Result<(), String> {
        let term = server.current_term;
        if server.role != Role::Leader || self.leader_logs.contains_key(&(id, term)) {
            return Ok(());
        }
        let other = *self.leaders.entry(term).or_insert(id);
        if other != id {
            return Err(format!("Election Safety: {other} and {id} lead term {term}"));
        }
        for (&index, entry) in self.committed.range(server.log.snapshot_index() + 1..) {
            if server.log.get(index) != Some(entry) {
                return Err(format!("Leader Completeness: {id} of term {term} lacks {index}"));
            }
        }
        Ok(())
    }

    fn check_vote(&mut self, id: NodeId, term: u64, candidate: NodeId) -> Result<(), String> {
        let first = *self.votes.entry((id, term)).or_insert(candidate);
        if first == candidate { Ok(()) } else { Err(format!("{id} voted for two candidates in term {term}")) }
    }

    fn check_log(&mut self, id: NodeId, server: &Server) -> Result<(), String> {
        let base = server.log.snapshot_index();
        if base > 0 && self.committed.get(&base).map(|entry| entry.term) != Some(server.log.snapshot_term()) {
            return Err(format!("the snapshot of {id} at index {base} does not match a committed entry"));
        }
        let mut prev_term = server.log.snapshot_term();
        for (offset, entry) in server.log.iter().enumerate() {
            let index = base + offset as u64 + 1;
            let seen = (entry.op, prev_term);
            if *self.entries.entry((index, entry.term)).or_insert(seen) != seen {
                return Err(format!("Log Matching: index {index} of term {}", entry.term));
            }
            prev_term = entry.term;
        }
        for index in base + 1..=server.last_applied {
            let Some(entry) = server.log.get(index) else {
                return Err(format!("{id} lost index {index}, which it applied"));
            };
            if self.committed.entry(index).or_insert(*entry) != entry {
                return Err(format!("State Machine Safety: index {index} at {id}"));
            }
        }
        if server.role == Role::Leader {
            let log: BTreeMap<u64, Entry> = (base + 1..).zip(server.log.iter().copied()).collect();
            let previous_log = self.leader_logs.entry((id, server.current_term)).or_default();
            if previous_log.range(base + 1..).any(|(index, entry)| log.get(index) != Some(entry)) {
                return Err(format!("Leader Append-Only: {id} in term {}", server.current_term));
            }
            *previous_log = log;
        }
        Ok(())
    }
}

/// Deliveries must far outnumber premature timeouts, or nothing would commit.
const STEP_WEIGHTS: &[(u64, ChaosStep)] = &[
    (168, ChaosStep::NextEvent),
    (14, ChaosStep::SubmitCommand),
    (10, ChaosStep::FireTimer),
    (2, ChaosStep::CrashServer),
    (6, ChaosStep::Restart),
];

impl Cluster {
    fn submit_next_command(&mut self) {
        if !self.nodes[&c(1)].pending_commands.is_empty() {
            return;
        }
        self.oracle.command_count += 1;
        let sequence = self.oracle.command_count;
        let body = if self.params.allows_membership_changes() && sequence.is_multiple_of(3) {
            self.membership_change(sequence / 3)
        } else if sequence.is_multiple_of(2) {
            Command::Read { key: 0 }
        } else {
            Command::Write { key: 0, value: sequence as u32 }
        };
        self.command(c(1), body);
    }

    /// Returns change `number`, counting from 1, of a sequence that removes and re-adds each server in turn.
    /// Joint consensus combines a removal and an addition.
    fn membership_change(&self, number: u64) -> Command {
        let servers = self.nodes.len() as u64 - 1;
        let server = |number: u64| n((number % servers) as u16 + 1);
        match number {
            1 => Command::Remove { server: server(0) },
            _ if self.params.changes == super::MembershipMode::Joint => {
                Command::Replace { old: server(number - 1), new: server(number - 2) }
            }
            _ if number.is_multiple_of(2) => Command::Add { server: server(number / 2 - 1) },
            _ => Command::Remove { server: server(number / 2) },
        }
    }

    /// Clears all faults and checks that `count` more commands complete.
    fn check_liveness(&mut self, count: usize) -> Result<(), String> {
        self.clear_faults();
        let target = self.replies.len() + count;
        for _ in 0..20_000 {
            self.submit_next_command();
            self.next_event();
            if self.replies.len() >= target {
                return Ok(());
            }
        }
        Err(format!("liveness: {} of {target} commands answered", self.replies.len()))
    }
}

fn run_trial(params: Params, snapshot_after: u32, servers: u16, seed: u64) -> Result<SafetyOracle, String> {
    let params = Params { max_entries: 2, snapshot_after, ..params };
    let mut cluster = Cluster::new(params, &[(servers, 0)], 1);
    cluster.rng = TestRng(seed);
    cluster.disk_us = 2_000;
    cluster.network =
        Network { latency_us: 1_000, tail_latency_us: 10_000, loss_percent: 8, duplicate_percent: 10 };
    for _ in 0..3_000 {
        if cluster.chaos_step(STEP_WEIGHTS) {
            cluster.submit_next_command();
        }
        cluster.oracle.violation.take().map_or(Ok(()), Err)?;
    }
    let liveness = cluster.check_liveness(10);
    cluster.oracle.violation.take().map_or(liveness, Err)?;
    Ok(cluster.oracle)
}

/// Asserts that the properties hold non-vacuously: runs must have several leaders and commit entries while
/// faults are active.
fn assert_properties_hold(params: Params, snapshot_after: u32, servers: u16, seeds: u64) {
    let (mut leaders, mut committed, mut changes) = (0, 0, 0);
    let seeds = by_tier(seeds, seeds * 10);
    for seed in 0..seeds {
        let oracle = run_trial(params, snapshot_after, servers, seed)
            .unwrap_or_else(|violation| panic!("{params:?}, {servers} servers, seed {seed}: {violation}"));
        leaders += oracle.leaders.len();
        committed += oracle.committed.len();
        changes +=
            oracle.committed.values().filter(|entry| matches!(entry.op, LogOperation::Config { .. })).count();
    }
    assert!(
        !params.allows_membership_changes() || changes > seeds as usize * 3,
        "{params:?}, {servers} servers: {changes} changes"
    );
    assert!(leaders > seeds as usize * 4, "{params:?}, {servers} servers: {leaders} leaders");
    assert!(committed > seeds as usize * 15, "{params:?}, {servers} servers: {committed} entries");
}

#[test]
#[ignore = "slow"]
fn basic_raft_is_correct_under_random_faults() {
    for servers in [1, 2, 3, 5] {
        assert_properties_hold(Params::PAPER, 0, servers, 60);
    }
}

#[test]
fn compaction_is_correct_under_random_faults() {
    for (servers, after) in [(1, 3), (3, 1), (3, 4), (5, 3)] {
        assert_properties_hold(Params::PAPER, after, servers, 60);
    }
}

#[test]
#[ignore = "slow"]
fn extensions_are_correct_under_random_faults() {
    for servers in [1, 3, 5] {
        for (params, after) in [(PRE_VOTE, 0), (READ_INDEX, 0), (READ_INDEX, 4)] {
            assert_properties_hold(params, after, servers, 40);
        }
    }
    for servers in [2, 3, 5] {
        for params in [MEMBERSHIP, JOINT] {
            assert_properties_hold(params, 0, servers, 60);
            assert_properties_hold(params, 3, servers, 60);
        }
    }
}

#[test]
fn oracle_detects_flawed_variants() {
    for params in [
        without(Params::PAPER, Rule::PersistentVote),
        without(Params::PAPER, Rule::UpToDate),
        without(READ_INDEX, Rule::Read),
    ] {
        let violates_safety =
            |seed| run_trial(params, 0, 5, seed).is_err_and(|violation| !violation.starts_with("liveness"));
        assert!((0..300).any(violates_safety), "{params:?}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    let all_extensions = Params { check_quorum: true, reads: super::ReadMode::Lease, ..JOINT };
    for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| {
        for params in [all_extensions, MEMBERSHIP, READ_INDEX] {
            let _ = run_trial(Params { without, ..params }, 3, 5, seed);
        }
    });
}
