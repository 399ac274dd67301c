//! Tests with manual message delivery, and random runs that must conserve money.

use std::collections::BTreeSet;

use faultscope_core::{DisabledRules, NodeId, Note as _};

use crate::test_cluster::{
    self, Chaos, ChaosStep, Network, TestOracle, c, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::recovery::*;

/// A cluster of three branches and two clients.
type Cluster = test_cluster::TestCluster<RecoveryNode, CompletedOrders>;

/// An oracle that counts executed orders.
#[derive(Default)]
struct CompletedOrders(u32);

impl TestOracle<RecoveryNode> for CompletedOrders {
    fn on_reply(&mut self, _: NodeId, _: &Command, reply: &Reply) {
        self.0 += u32::from(matches!(reply, Reply::Done { .. }));
    }
}

const NONE_DISABLED: DisabledRules = DisabledRules(0);

const fn transfer(from: u16, to: u16, amount: u32) -> Command {
    Command::Transfer { from: NodeId::server(from), to: NodeId::server(to), amount }
}

impl Cluster {
    fn with_method(method: CheckpointMethod, without: DisabledRules) -> Self {
        Self::new(Params { without, method, ..Params::default() }, &[(3, 0)], 2)
    }

    fn branch(&self, number: u16) -> &BankBranch {
        match self.node(n(number)) {
            RecoveryNode::Branch(branch) => branch,
            RecoveryNode::Client(_) => panic!("n{number} is not a branch"),
        }
    }

    fn balances(&self) -> [u32; 3] {
        [1, 2, 3].map(|number| self.branch(number).account.balance)
    }

    /// Returns the sum of all balances, in-flight transfers and withdrawals.
    fn total_money(&self) -> u32 {
        let accounts = [1, 2, 3].map(|number| (n(number), &self.branch(number).account));
        let settled = accounts.iter().map(|(_, account)| account.balance + account.paid_out).sum::<u32>();
        let in_flight = accounts.iter().flat_map(|(from, sender)| {
            accounts.iter().map(move |(to, receiver)| {
                sender.link(*to).sent.saturating_sub(receiver.link(*from).received)
            })
        });
        settled + in_flight.sum::<u32>()
    }
}

#[test]
fn response_waits_for_coordinated_checkpoint() {
    let mut cluster = Cluster::with_method(CheckpointMethod::TwoPhase, NONE_DISABLED);
    let op = cluster.command(c(1), transfer(1, 2, 20));
    cluster.settle();
    assert_eq!((cluster.balances(), cluster.replies.get(&op)), ([80, 120, 100], None));
    cluster.fire(n(1), Timer::Checkpoint);
    cluster.deliver_matching(|envelope| matches!(envelope.body, Message::TakeCheckpoint { .. }));
    // Transfers are deferred between the two phases.
    cluster.command(c(2), transfer(2, 3, 30));
    cluster.deliver_matching(|envelope| matches!(envelope.body, Message::Order { .. }));
    assert!(!cluster.in_flight.iter().any(|envelope| matches!(envelope.body, Message::Money { .. })));
    assert_eq!(cluster.branch(2).deferred.len(), 1);
    cluster.settle();
    assert_eq!(cluster.replies[&op], Reply::Done { branch: n(1), number: 1 });
    assert_eq!((cluster.balances(), cluster.branch(3).saved.recovery_line), ([80, 90, 130], 2));
    assert!(cluster.has_note(n(1), Note::Permanent { number: 2, balance: 300, moving: 0 }));
}

/// Each round is committed or aborted before the next begins, however short the interval.
#[test]
fn slow_checkpoints_do_not_accumulate() {
    for method in [CheckpointMethod::TwoPhase, CheckpointMethod::Markers] {
        let params = Params { method, interval_us: 1_000, ..Params::default() };
        let mut cluster = Cluster::new(params, &[(3, 0)], 2);
        cluster.disk_us = 1_000;
        cluster.network.latency_us = 5_000;
        let op = cluster.command(c(1), transfer(1, 2, 20));
        cluster.advance_by(1_000_000);
        assert!(cluster.replies.contains_key(&op), "{method:?}");
        // No round can commit without n3.
        cluster.crash(n(3));
        cluster.advance_by(1_000_000);
        cluster.restart(n(3));
        let kept = [1, 2, 3].map(|number| cluster.branch(number).saved.checkpoints.len());
        assert!(kept.iter().all(|&kept| kept <= 3), "{method:?}: {kept:?}");
        let op = cluster.command(c(1), transfer(1, 2, 20));
        cluster.advance_by(1_000_000);
        assert!(cluster.replies.contains_key(&op), "{method:?}");
    }
}

#[test]
fn orphan_message_forces_receiver_to_roll_back() {
    for (without, balances) in [
        (NONE_DISABLED, [100, 100, 100]),
        (disable!(Rule::UndoOrphans), [100, 120, 100]),
        (disable!(Rule::Together), [100, 100, 100]),
    ] {
        let mut cluster = Cluster::with_method(CheckpointMethod::TwoPhase, without);
        cluster.command(c(1), transfer(1, 2, 20));
        cluster.settle();
        cluster.restart(n(1));
        cluster.settle();
        assert_eq!(cluster.balances(), balances, "{without:?}");
        assert_eq!(
            cluster.branch(3).saved.incarnation,
            0,
            "n3 does not depend on n1 and should not roll back"
        );
    }
}

/// Each branch checkpoints between a receive and its next send, so only the initial checkpoints are
/// consistent.
#[test]
fn independent_checkpoints_cause_domino_effect() {
    let mut cluster = Cluster::with_method(CheckpointMethod::TwoPhase, disable!(Rule::Together));
    for (from, to) in [(2, 1), (1, 2), (2, 1), (1, 2)] {
        cluster.command(c(from), transfer(from, to, 10));
        cluster.settle();
        cluster.fire(n(to), Timer::Checkpoint);
        cluster.settle();
    }
    assert_eq!(cluster.branch(1).saved.checkpoints.len() + cluster.branch(2).saved.checkpoints.len(), 6);
    cluster.restart(n(1));
    cluster.settle();
    assert_eq!([1, 2].map(|number| cluster.branch(number).saved.recovery_line), [1, 1]);
    assert_eq!(cluster.balances(), [100, 100, 100]);
}

#[test]
fn snapshot_records_in_flight_transfers() {
    for (without, moving) in [(NONE_DISABLED, 20), (disable!(Rule::ChannelState), 0)] {
        let mut cluster = Cluster::with_method(CheckpointMethod::Markers, without);
        cluster.command(c(1), transfer(2, 3, 20));
        cluster.deliver_matching(|envelope| matches!(envelope.body, Message::Order { .. }));
        cluster.fire(n(1), Timer::Checkpoint);
        // n3 receives n1's marker, then the transfer from n2, then n2's marker.
        cluster.deliver_matching(|envelope| envelope.from == n(1));
        cluster.settle();
        assert!(cluster.has_note(n(1), Note::Permanent { number: 2, balance: 280, moving }), "{without:?}");
        assert_eq!(cluster.balances(), [100, 80, 120]);
        // Recorded channel state is restored; anything else is retransmitted by n2.
        cluster.restart(n(3));
        assert_eq!(cluster.branch(3).account.balance, 100 + moving as u32);
        cluster.settle();
        assert_eq!(cluster.balances(), [100, 80, 120]);
    }
}

#[test]
fn transfer_overtaking_marker_waits_for_retransmission() {
    for (without, arrives) in [(NONE_DISABLED, false), (disable!(Rule::MarkerFirst), true)] {
        let mut cluster = Cluster::with_method(CheckpointMethod::Markers, without);
        cluster.fire(n(1), Timer::Checkpoint);
        cluster.command(c(1), transfer(1, 2, 20));
        cluster.deliver_matching(|envelope| {
            matches!(envelope.body, Message::Order { .. } | Message::Money { .. })
        });
        assert_eq!(cluster.branch(2).account.balance == 120, arrives, "{without:?}");
        cluster.settle();
        cluster.fire(n(1), Timer::Retry);
        cluster.settle();
        assert_eq!(cluster.balances(), [80, 120, 100]);
    }
}

#[test]
fn log_replay_recovers_without_rollback() {
    for (without, balances) in [(NONE_DISABLED, [80, 120, 100]), (disable!(Rule::LogFirst), [100, 120, 100])]
    {
        let mut cluster = Cluster::with_method(CheckpointMethod::Log, without);
        cluster.settle();
        cluster.disk_us = 1;
        let op = cluster.command(c(1), transfer(1, 2, 20));
        if without == NONE_DISABLED {
            cluster.settle();
        } else {
            // Deliver every message before any log write completes.
            cluster.finish_write(c(1));
            while !cluster.in_flight.is_empty() {
                cluster.deliver_at(0);
            }
        }
        assert!(cluster.replies.contains_key(&op));
        cluster.restart(n(1));
        assert_eq!((cluster.balances(), cluster.branch(1).saved.incarnation), (balances, 0));
    }
}

#[test]
fn every_rule_has_a_note() {
    let (number, from, client, amount) = (1, n(1), c(1), 20);
    let notes = [
        Note::Saved { number },
        Note::Tentative { number },
        Note::Recorded { number },
        Note::Caught { from, amount },
        Note::Permanent { number, balance: 300, moving: 0 },
        Note::Discarded { number },
        Note::Released { client },
        Note::WentBack { number, gone: 0 },
        Note::Orphan { from, amount },
        Note::Ignored { from },
        Note::Replayed { events: 1 },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    assert_eq!(named, Rule::ALL.iter().copied().collect());
}

const CHAOS: Chaos = Chaos {
    steps: 4_000,
    weights: &[
        (200, ChaosStep::NextEvent),
        (1, ChaosStep::FireTimer),
        (12, ChaosStep::SubmitCommand),
        (1, ChaosStep::CrashServer),
        (1, ChaosStep::Partition),
        (1, ChaosStep::Pause),
        (6, ChaosStep::Restart),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 60_000, loss_percent: 10, duplicate_percent: 5 },
    disk_us: 1_000,
};

/// Runs transfers and withdrawals from two clients under random faults, then heals all faults.
fn random_run(params: Params, seed: u64) -> Cluster {
    let mut cluster = Cluster::new(params, &[(3, 0)], 2);
    cluster.run_chaos(&CHAOS, seed, |cluster, _| {
        let client = c(1 + cluster.rng.below(2) as u16);
        if !matches!(cluster.node(client), RecoveryNode::Client(client) if client.queue.is_empty()) {
            return;
        }
        let from = 1 + cluster.rng.below(3) as u16;
        let to = 1 + (from + cluster.rng.below(2) as u16) % 3;
        let cash = Command::Withdraw { from: n(from), amount: 1 };
        let order = if cluster.rng.one_in(8) { cash } else { transfer(from, to, 10) };
        cluster.command(client, order);
    });
    cluster.clear_faults();
    cluster.advance_by(3_000_000);
    cluster
}

/// Returns whether money is conserved, none is in flight, and the clients' cash equals the branches'
/// withdrawals.
fn is_money_conserved(cluster: &Cluster) -> bool {
    let paid_out: u32 = [1, 2, 3].map(|number| cluster.branch(number).account.paid_out).iter().sum();
    let cash = [1, 2].map(|number| match cluster.node(c(number)) {
        RecoveryNode::Client(client) => client.cash,
        RecoveryNode::Branch(_) => 0,
    });
    let has_arrived = cluster.balances().iter().sum::<u32>() + paid_out == 3 * OPENING_BALANCE;
    has_arrived && cluster.total_money() == 3 * OPENING_BALANCE && cash.iter().sum::<u32>() == paid_out
}

#[test]
#[ignore = "slow"]
fn money_is_conserved_under_random_faults() {
    let runs = |method: CheckpointMethod, without: DisabledRules| {
        (0..40).map(move |seed| random_run(Params { method, without, ..Params::default() }, seed))
    };
    for method in [CheckpointMethod::TwoPhase, CheckpointMethod::Markers, CheckpointMethod::Log] {
        let mut answered = 0;
        for (seed, cluster) in runs(method, NONE_DISABLED).enumerate() {
            assert!(
                is_money_conserved(&cluster),
                "{method:?} {seed}: {:?}, {}",
                cluster.balances(),
                cluster.total_money()
            );
            answered += cluster.oracle.0;
        }
        assert!(answered > 1_000, "{method:?}: {answered}");
    }
    for (method, rule) in [
        (CheckpointMethod::TwoPhase, Rule::Together),
        (CheckpointMethod::TwoPhase, Rule::OutputCommit),
        (CheckpointMethod::Log, Rule::LogFirst),
    ] {
        assert!(runs(method, disable!(rule)).any(|cluster| !is_money_conserved(&cluster)), "{rule:?}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| {
        for method in [CheckpointMethod::TwoPhase, CheckpointMethod::Markers, CheckpointMethod::Log] {
            let params = Params { without, method, ..Params::default() };
            random_run(params, seed);
        }
    });
}
