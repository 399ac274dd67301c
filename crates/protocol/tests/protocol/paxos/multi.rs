//! Tests of Multi-Paxos, including per-slot agreement under random crashes, loss, duplication and reordering.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::{DisabledRules, NodeId, Note as _};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, TestOracle, for_each_disabled_rule, n};
use faultscope_protocol::paxos::multi::*;
use faultscope_protocol::paxos::{ACCEPTOR, LEARNER, PROPOSER};

const CLIENT: NodeId = NodeId::client(1);

/// A cluster of proposers n1 and n2, acceptors n3 to n5, learner n6 and one client.
type Cluster = test_cluster::TestCluster<MultiPaxosNode, AgreementOracle>;

#[derive(Default)]
struct AgreementOracle {
    accepted: BTreeMap<(u64, Vote), BTreeSet<NodeId>>,
    chosen: BTreeMap<u64, Entry>,
    violations: Vec<String>,
}

impl TestOracle<MultiPaxosNode> for AgreementOracle {
    fn on_send(&mut self, from: NodeId, _: NodeId, body: &Message) {
        let Message::Accepted { ballot, slot, entry } = *body else { return };
        let acceptors = self.accepted.entry((slot, Vote { ballot, entry })).or_default();
        acceptors.insert(from);
        if acceptors.len() >= 2 && *self.chosen.entry(slot).or_insert(entry) != entry {
            self.violations.push(format!("two entries were chosen in slot {slot}"));
        }
    }

    fn on_note(&mut self, id: NodeId, note: &Note) {
        assert!(!note.rules().ids().is_empty());
        if let Note::Learned { slot, entry } = note
            && self.chosen.get(slot) != Some(entry)
        {
            self.violations.push(format!("{id} learned unchosen entry {entry:?} in slot {slot}"));
        }
    }
}

impl Cluster {
    fn with_defaults() -> Self {
        Self::with_disabled(DisabledRules(0))
    }

    fn with_disabled(without: DisabledRules) -> Self {
        Self::new(Params { without, ..Params::default() }, &[(2, PROPOSER), (3, ACCEPTOR), (1, LEARNER)], 1)
    }

    fn write(&mut self, value: u32) -> u64 {
        self.command(CLIENT, Command::Write { key: 0, value })
    }
}

/// In the steady state a command needs only phase 2: one `Accept` and one `Accepted` per acceptor (Lamport
/// 2001, §3).
#[test]
fn steady_state_command_takes_one_round_trip() {
    let mut cluster = Cluster::with_defaults();
    cluster.settle();
    assert!(
        matches!(cluster.node(n(1)), MultiPaxosNode::Proposer(proposer) if proposer.phase == Phase::Leading)
    );
    for _ in 1..=5 {
        let op = cluster.write(7);
        let (mut requests, mut responses) = (0, 0);
        while !cluster.in_flight.is_empty() {
            let (to, body) = (cluster.in_flight[0].to, cluster.in_flight[0].body.clone());
            requests += u32::from(matches!(body, Message::Accept { .. }));
            responses += u32::from(matches!(body, Message::Accepted { .. }) && to == n(1));
            assert!(!matches!(body, Message::Prepare { .. } | Message::Promise { .. }));
            cluster.deliver_at(0);
        }
        assert_eq!((requests, responses), (3, 3));
        assert_eq!(cluster.replies[&op], Reply::Done(Value::Written));
    }
    let learned = cluster.node(n(6)).replica().expect("n6 should be a learner").first_unchosen_slot;
    assert_eq!(learned, 6);
}

#[test]
fn new_leader_fills_gaps_and_reproposes_accepted_entries() {
    let mut cluster = Cluster::with_defaults();
    cluster.settle();
    // Every `Accept` for slot 1 is lost, and only n3 accepts slot 2.
    cluster.write(7);
    cluster.deliver_matching(|envelope| matches!(envelope.body, Message::Request { .. }));
    cluster.in_flight.clear();
    let body = Command::Write { key: 1, value: 8 };
    cluster.inject_message(CLIENT, n(1), Message::Request { op: 2, body });
    cluster.deliver_matching(|envelope| envelope.to == n(3));
    cluster.in_flight.clear();
    cluster.fire(n(2), Timer::Suspect(n(1)));
    // n4 is unreachable, so the majority includes n3.
    cluster.in_flight.retain(|envelope| envelope.to != n(4));
    cluster.settle();
    assert!(cluster.has_note(n(2), Note::FilledGap { slot: 1 }), "{:?}", cluster.notes);
    assert_eq!(cluster.oracle.chosen[&1], Entry::Noop);
    assert_eq!(cluster.oracle.chosen[&2], Entry::Command { client: CLIENT, op: 2, body });
    assert_eq!(cluster.oracle.violations, Vec::<String>::new());
}

#[test]
fn duplicate_command_is_applied_once() {
    let (one, two) = (Command::Write { key: 0, value: 1 }, Command::Write { key: 0, value: 2 });
    let mut cluster = Cluster::with_defaults();
    for (slot, op, body) in [(1, 1, one), (2, 2, two), (3, 1, one)] {
        let entry = Entry::Command { client: CLIENT, op, body };
        cluster.inject_message(n(1), n(6), Message::Chosen { slot, entry });
        assert!(cluster.has_note(n(6), Note::Learned { slot, entry }));
    }
    let replica = cluster.node(n(6)).replica().expect("n6 should be a learner");
    assert_eq!((replica.keys[&0], replica.first_unchosen_slot), (2, 4));
    assert_eq!(
        (replica.cached_result(CLIENT, 2), replica.cached_result(CLIENT, 1)),
        (Some(Value::Written), None)
    );
}

#[test]
fn journal_equals_the_log_whatever_the_order_of_learning() {
    let journal_of = |slots: Vec<u64>| {
        let (mut cluster, mut log) = (Cluster::with_defaults(), BySlot::default());
        for slot in slots {
            log.insert(slot, Entry::Noop);
            cluster.inject_message(n(1), n(6), Message::Chosen { slot, entry: Entry::Noop });
            assert_eq!(cluster.nodes[&n(6)].disk.log.entries(), log);
        }
        cluster.nodes[&n(6)].disk.log.clone()
    };
    assert_eq!(journal_of((1..=80).collect()), journal_of((1..=80).rev().collect()));
}

const CHAOS: Chaos = Chaos {
    steps: 599,
    weights: &[
        (80, ChaosStep::NextEvent),
        (15, ChaosStep::FireTimer),
        (6, ChaosStep::SubmitCommand),
        (3, ChaosStep::Crash),
        (12, ChaosStep::Restart),
    ],
    network: Network { latency_us: 1_000, tail_latency_us: 5_000, loss_percent: 4, duplicate_percent: 12 },
    disk_us: 1_000,
};

fn random_run(without: DisabledRules, seed: u64) -> Cluster {
    let mut cluster = Cluster::with_disabled(without);
    cluster.run_chaos(&CHAOS, seed, |cluster, step| {
        cluster.write(1 + u32::from(step));
    });
    cluster
}

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 20, random_run);
}

#[test]
fn agreement_holds_under_random_faults() {
    let (mut responses, mut elections) = (0, 0);
    for seed in 0..300 {
        let cluster = random_run(DisabledRules(0), seed);
        assert_eq!(cluster.oracle.violations, Vec::<String>::new(), "seed {seed}");
        responses += cluster.replies.len();
        let is_election = |(_, note): &&(NodeId, Note)| matches!(note, Note::BecameLeader { .. });
        elections += cluster.notes.iter().filter(is_election).count();
    }
    assert!(responses > 300 && elections > 600, "only {responses} responses and {elections} elections");
}

#[test]
fn slot_map_matches_an_ordered_map() {
    let (mut slots, mut expected) = (BySlot::default(), BTreeMap::new());
    for (value, slot) in [9, 1, 7, 8, 7, 100, u64::MAX, 16].into_iter().enumerate() {
        slots.insert(slot, value);
        expected.insert(slot, value);
        assert_eq!(slots.len(), expected.len());
        for first in 0..20 {
            assert_eq!(slots.get(first), expected.get(&first));
            let later = expected.range(first..).map(|(&slot, value)| (slot, value));
            assert!(slots.iter_from(first).rev().eq(later.rev()));
        }
    }
}
