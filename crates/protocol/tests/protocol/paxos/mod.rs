//! Tests of single-decree Paxos: scripted scenarios, and random runs with crashes, loss and duplication.

mod multi;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_core::{DisabledRules, Message as _, NodeId, Note as _};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, TestOracle, disable, for_each_disabled_rule, n};
use faultscope_protocol::paxos::*;

const INSTANCE: u64 = 1;

/// A cluster of proposers n1 and n2, acceptors n3 to n5 and learner n6.
type Cluster = test_cluster::TestCluster<Paxos, AgreementOracle>;
type Envelope = test_cluster::Envelope<Message>;

#[derive(Default)]
struct AgreementOracle {
    sent: usize,
    /// The acceptors that have ever sent `Accepted` for each proposal.
    accepted: BTreeMap<Vote, BTreeSet<NodeId>>,
    learned: BTreeSet<u32>,
    /// The values that a node learned while they were not chosen.
    learned_early: BTreeSet<u32>,
}

impl TestOracle<Paxos> for AgreementOracle {
    fn on_send(&mut self, from: NodeId, _: NodeId, body: &Message) {
        self.sent += 1;
        if let Message::Accepted { ballot, value, .. } = *body {
            self.accepted.entry(Vote { ballot, value }).or_default().insert(from);
        }
    }

    fn on_note(&mut self, _: NodeId, note: &Note) {
        if let Note::Learned { value, .. } = *note {
            self.learned.insert(value);
            if !self.chosen().contains(&value) {
                self.learned_early.insert(value);
            }
        }
    }
}

impl AgreementOracle {
    /// Returns the values that two of the three acceptors have ever accepted in the same ballot.
    fn chosen(&self) -> BTreeSet<u32> {
        let majorities = self.accepted.iter().filter(|(_, acceptors)| acceptors.len() >= 2);
        majorities.map(|(vote, _)| vote.value).collect()
    }
}

impl Cluster {
    fn with_disabled(without: DisabledRules) -> Self {
        Self::new(Params { without, ..Params::default() }, &[(2, PROPOSER), (3, ACCEPTOR), (1, LEARNER)], 0)
    }

    fn propose(&mut self, proposer: u16, value: u32) -> u64 {
        self.command(n(proposer), Command::Propose { instance: INSTANCE, value })
    }

    fn proposer(&self, number: u16) -> &Proposer {
        match self.node(n(number)) {
            Paxos::Proposer(proposer) => proposer,
            other => panic!("{other:?}"),
        }
    }
}

const NONE_DISABLED: DisabledRules = DisabledRules(0);

fn make_ballot(round: u32, proposer: u16) -> Ballot {
    Ballot { round, proposer: n(proposer) }
}

#[test]
fn decision_takes_four_messages_and_two_writes_per_acceptor() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    let op = cluster.propose(1, 7);
    cluster.deliver_matching(|envelope| envelope.to != n(6));
    let to_learner = cluster.in_flight.len();
    assert_eq!(to_learner, 3, "each acceptor should send one Accepted");
    assert_eq!(cluster.oracle.sent - to_learner, 4 * 3);
    assert_eq!(
        (1..=6).map(|number| cluster.nodes[&n(number)].write_count).collect::<Vec<_>>(),
        [1, 0, 2, 2, 2, 0]
    );
    assert_eq!(cluster.replies[&op], Reply::Chosen { instance: INSTANCE, value: 7 });
    cluster.settle();
    assert!(
        cluster.has_note(n(6), Note::Learned { instance: INSTANCE, ballot: make_ballot(1, 1), value: 7 })
    );
    assert!(cluster.timers().is_empty(), "no timer should remain: {:?}", cluster.timers());
}

#[test]
fn minority_cannot_choose_value() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    cluster.propose(1, 7);
    cluster.deliver_among(&[1, 3]);
    assert_eq!(cluster.proposer(1).attempts[&INSTANCE].phase, Phase::Preparing);
    cluster.fire(n(1), Timer::Phase(INSTANCE));
    assert_eq!(cluster.proposer(1).attempts[&INSTANCE].phase, Phase::Waiting);
    cluster.fire(n(1), Timer::Backoff(INSTANCE));
    cluster.deliver_among(&[1, 4, 5]);
    assert_eq!(
        cluster.proposer(1).learned.get(&INSTANCE),
        Some(&Vote { ballot: make_ballot(2, 1), value: 7 })
    );
}

/// A delayed `Accept` arrives after a higher `Prepare` (§2.2).
#[test]
fn promise_rejects_lower_ballots() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    let op = cluster.propose(1, 7);
    cluster.deliver_matching(|envelope| ["Prepare", "Promise"].contains(&envelope.body.name()));
    cluster.propose(2, 8);
    cluster.deliver_matching(|envelope| envelope.body.name() == "Prepare");
    cluster.deliver_matching(|&Envelope { from, body, .. }| from == n(1) && body.name() == "Accept");
    for acceptor in 3..=5 {
        let refused =
            Note::Refused { instance: INSTANCE, ballot: make_ballot(1, 1), promised: make_ballot(1, 2) };
        assert!(cluster.has_note(n(acceptor), refused));
    }
    assert!(cluster.oracle.accepted.is_empty());
    cluster.settle();
    assert_eq!(cluster.oracle.chosen(), BTreeSet::from([8]));
    cluster.fire(n(1), Timer::Backoff(INSTANCE));
    cluster.settle();
    assert_eq!(
        cluster.replies[&op],
        Reply::Chosen { instance: INSTANCE, value: 8 },
        "n1 should report the value of n2"
    );
}

/// A value that may have been chosen outlives its proposer, even if only one acceptor reports it.
#[test]
fn proposer_adopts_value_of_highest_ballot() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    cluster.propose(1, 7);
    cluster.deliver_matching(|envelope| ["Prepare", "Promise"].contains(&envelope.body.name()));
    cluster.deliver_matching(|&Envelope { to, body, .. }| to == n(3) && body.name() == "Accept");
    cluster.in_flight.clear();
    let op = cluster.propose(2, 8);
    cluster.deliver_among(&[2, 3, 5]);
    let vote = Vote { ballot: make_ballot(1, 1), value: 7 };
    assert!(cluster.has_note(n(2), Note::TookOver { instance: INSTANCE, ballot: make_ballot(1, 2), vote }));
    assert_eq!(cluster.oracle.chosen(), BTreeSet::from([7]));
    assert_eq!(cluster.replies[&op], Reply::Chosen { instance: INSTANCE, value: 7 });
}

#[test]
fn proposer_never_reuses_ballot_after_restart() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    cluster.propose(1, 7);
    cluster.in_flight.clear();
    cluster.restart(n(1));
    cluster.propose(1, 9);
    assert_eq!(cluster.proposer(1).attempts[&INSTANCE].ballot, make_ballot(2, 1));
}

#[test]
fn learner_queries_for_missed_acceptances() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    cluster.propose(1, 7);
    cluster.deliver_matching(|&Envelope { from, to, .. }| to != n(6) || from == n(3));
    cluster.in_flight.clear();
    assert!(matches!(cluster.node(n(6)), Paxos::Learner(learner) if learner.learned.is_empty()));
    cluster.fire(n(6), Timer::Query(INSTANCE));
    cluster.settle();
    assert!(
        cluster.has_note(n(6), Note::Learned { instance: INSTANCE, ballot: make_ballot(1, 1), value: 7 })
    );
    cluster.restart(n(6));
    assert!(matches!(cluster.node(n(6)), Paxos::Learner(learner) if learner.learned.len() == 1));
}

/// Without backoff, this delivery order makes two proposers preempt each other indefinitely. Backoff ends the
/// livelock.
#[test]
fn proposers_livelock_without_backoff() {
    let mut cluster = Cluster::with_disabled(NONE_DISABLED);
    cluster.params = Arc::new(Params { backoff: Backoff::None, ..Params::default() });
    cluster.propose(1, 7);
    cluster.propose(2, 8);
    for _ in 0..50 {
        for proposer in [1, 2] {
            cluster.deliver_matching(|&Envelope { from, to, body, .. }| {
                let is_phase_1 = ["Prepare", "Promise"].contains(&body.name());
                is_phase_1 && [from, to].contains(&n(proposer))
            });
        }
        for proposer in [1, 2] {
            cluster.deliver_matching(|&Envelope { from, to, body, .. }| {
                from == n(proposer) && body.name() == "Accept" || to == n(proposer) && body.name() == "Nack"
            });
            cluster.deliver_matching(|&Envelope { from, to, body, .. }| {
                let is_phase_1 = ["Prepare", "Promise"].contains(&body.name());
                is_phase_1 && [from, to].contains(&n(proposer))
            });
        }
    }
    assert!(cluster.oracle.accepted.is_empty() && cluster.proposer(1).attempts[&INSTANCE].tries > 50);
    cluster.params = Arc::new(Params::default());
    cluster.settle();
    assert_eq!(cluster.oracle.chosen().len(), 1, "backoff should let one proposer finish");
}

#[test]
fn volatile_acceptor_violates_agreement() {
    for (without, values) in
        [(disable!(Rule::StableStorage), BTreeSet::from([7, 8])), (NONE_DISABLED, BTreeSet::from([7]))]
    {
        let mut cluster = Cluster::with_disabled(without);
        cluster.propose(1, 7);
        cluster.deliver_among(&[1, 3, 4]);
        cluster.restart(n(4));
        cluster.propose(2, 8);
        cluster.deliver_among(&[2, 4, 5]);
        assert_eq!(cluster.oracle.chosen(), values, "{without:?}");
    }
}

#[test]
fn ignoring_accepted_values_violates_agreement() {
    for (without, values) in
        [(disable!(Rule::Phase2aBound), BTreeSet::from([7, 8])), (NONE_DISABLED, BTreeSet::from([7]))]
    {
        let mut cluster = Cluster::with_disabled(without);
        cluster.propose(1, 7);
        cluster.deliver_among(&[1, 3, 4]);
        cluster.propose(2, 8);
        cluster.deliver_among(&[2, 4, 5]);
        assert_eq!(cluster.oracle.chosen(), values, "{without:?}");
    }
}

/// n3 accepts 7 in round 1 and n4 accepts it in round 2: a majority overall, but not in any single ballot.
#[test]
fn counting_across_ballots_learns_unchosen_value() {
    for (without, learned) in
        [(disable!(Rule::Chosen), BTreeSet::from([7])), (NONE_DISABLED, BTreeSet::new())]
    {
        let mut cluster = Cluster::with_disabled(without);
        cluster.propose(1, 7);
        for acceptor in [3, 4] {
            cluster.deliver_matching(|envelope| ["Prepare", "Promise"].contains(&envelope.body.name()));
            cluster
                .deliver_matching(|&Envelope { to, body, .. }| to == n(acceptor) && body.name() == "Accept");
            cluster.deliver_matching(|envelope| envelope.body.name() == "Accepted");
            cluster.in_flight.clear();
            cluster.fire(n(1), Timer::Phase(INSTANCE));
            cluster.fire(n(1), Timer::Backoff(INSTANCE));
        }
        assert_eq!(
            (cluster.oracle.chosen(), cluster.oracle.learned.clone()),
            (BTreeSet::new(), learned),
            "{without:?}"
        );
    }
}

#[test]
fn every_rule_has_a_note() {
    let ballot = make_ballot(1, 1);
    let vote = Vote { ballot, value: 1 };
    let (instance, value, promised) = (INSTANCE, 1, ballot);
    let notes = [
        Note::BeganBallot { instance, ballot },
        Note::Promised { instance, ballot, accepted: None },
        Note::ProposedOwn { instance, ballot, value },
        Note::TookOver { instance, ballot, vote },
        Note::Accepted { instance, ballot, value },
        Note::Refused { instance, ballot, promised },
        Note::Overtaken { instance, ballot, promised },
        Note::TimedOut { instance, ballot },
        Note::Learned { instance, ballot, value },
        Note::Asked { instance },
        Note::ClientRetried { instance, proposer: n(1) },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    assert_eq!(named, Rule::ALL.iter().copied().collect());
}

const CHAOS: Chaos = Chaos {
    steps: 600,
    weights: &[
        (80, ChaosStep::NextEvent),
        (12, ChaosStep::FireTimer),
        (5, ChaosStep::SubmitCommand),
        (3, ChaosStep::Crash),
        (12, ChaosStep::Restart),
    ],
    network: Network { latency_us: 1_000, tail_latency_us: 20_000, loss_percent: 15, duplicate_percent: 5 },
    disk_us: 1_000,
};

/// Runs two proposers under reordering, loss, duplication, mid-write crashes and premature timeouts.
fn random_run(without: DisabledRules, seed: u64) -> Cluster {
    let mut cluster = Cluster::with_disabled(without);
    cluster.run_chaos(&CHAOS, seed, |cluster, step| {
        cluster.propose(1 + step % 2, 10 + u32::from(step));
    });
    cluster
}

fn violates_safety(cluster: &Cluster) -> bool {
    cluster.oracle.chosen().len() > 1 || !cluster.oracle.learned_early.is_empty()
}

#[test]
#[ignore = "slow"]
fn random_faults_violate_safety_only_in_flawed_variants() {
    let runs = |without| (0..400).map(move |seed| random_run(without, seed));
    assert!(!runs(NONE_DISABLED).any(|cluster| violates_safety(&cluster)));
    let decided = runs(NONE_DISABLED).filter(|cluster| !cluster.oracle.chosen().is_empty()).count();
    assert!(decided > 300, "{decided}");
    let naive = [disable!(Rule::StableStorage), disable!(Rule::Phase2aBound), disable!(Rule::Chosen)];
    for without in naive {
        assert!(runs(without).any(|cluster| violates_safety(&cluster)), "{without:?}");
    }
}

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 20, random_run);
}
