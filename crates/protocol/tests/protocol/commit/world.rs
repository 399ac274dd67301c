//! The test cluster for atomic commit, with an oracle that tracks costs and checks AC1 to AC3 on every
//! durable decision.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;

use crate::test_cluster::{TestCluster, TestOracle, disable, n};
use faultscope_protocol::commit::{
    ACCEPTOR, COORDINATOR, Command, Commit, Decision, Message, Note, PARTICIPANT, Params, Reply, Rule,
    Stable, TransactionId, TransferPart, Variant,
};

/// The messages of one transaction, excluding the client's BEGIN and the response to it.
#[derive(Clone, Copy, Default)]
pub(super) struct TransactionCost {
    /// Messages between servers, including retries and inquiries but not acknowledgements.
    pub(super) messages: u32,
    /// Acknowledgements, which some cost models exclude.
    pub(super) acks: u32,
}

#[derive(Default)]
pub(super) struct CommitOracle {
    pub(super) costs: BTreeMap<TransactionId, TransactionCost>,
    pub(super) violations: Vec<String>,
    parts: BTreeMap<TransactionId, Vec<TransferPart>>,
    decisions: BTreeMap<TransactionId, BTreeMap<NodeId, BTreeSet<Decision>>>,
    yes_votes: BTreeSet<(TransactionId, NodeId)>,
}

pub(super) type World = TestCluster<Commit, CommitOracle>;

pub(super) const CLIENT: NodeId = NodeId::client(1);

pub(super) fn t(serial: u32) -> TransactionId {
    TransactionId { client: CLIENT, serial }
}

/// Builds a transfer of `amount` from account 1 of the first participant to account 1 of the last. The others
/// get a change of 0.
pub(super) fn transfer(participants: &[u16], amount: i64) -> Vec<TransferPart> {
    let last = participants.len() - 1;
    let amounts = (0..=last).map(|index| {
        if index == 0 {
            -amount
        } else if index == last {
            amount
        } else {
            0
        }
    });
    let parts = participants.iter().zip(amounts);
    parts.map(|(&number, amount)| TransferPart { participant: n(number), account: 1, amount }).collect()
}

/// Parameters with equal timeouts and no work before a vote, which keep the tests' timelines simple.
pub(super) const TEST_PARAMS: Params = Params {
    vote_timeout_us: 200_000,
    retry_us: 200_000,
    inquiry_us: 200_000,
    prepare_work_us: 0,
    accounts: 10,
    ..Params::DEFAULT
};

/// Returns 2PC parameters with `rule` disabled.
pub(super) fn without(rule: Rule) -> Params {
    Params { without: disable!(rule), ..TEST_PARAMS }
}

impl TestOracle<Commit> for CommitOracle {
    fn on_send(&mut self, _: NodeId, _: NodeId, body: &Message) {
        let cost = self.costs.entry(body.transaction()).or_default();
        match body {
            Message::Begin { .. } | Message::Outcome { .. } | Message::Forget { .. } => {}
            Message::Ack { .. } | Message::HaveCommitted { .. } | Message::Aborted { .. } => cost.acks += 1,
            _ => cost.messages += 1,
        }
        if let Message::Begin { transaction, parts, .. } = body {
            self.parts.insert(*transaction, parts.clone());
        }
    }

    fn on_note(&mut self, id: NodeId, note: &Note) {
        if let Note::VotedYes { transaction } = *note {
            self.yes_votes.insert((transaction, id));
        }
        if let Some((transaction, decision)) = note.decision() {
            self.record_decision(id, transaction, decision);
        }
    }

    /// Counts durable records as decisions, since a crash may lose the corresponding note.
    fn on_persist(&mut self, id: NodeId, stable: &Stable) {
        for (transaction, decision) in stable.decisions() {
            self.record_decision(id, transaction, decision);
        }
    }
}

impl CommitOracle {
    fn record_decision(&mut self, id: NodeId, transaction: TransactionId, decision: Decision) {
        let by_node = self.decisions.entry(transaction).or_default();
        if !by_node.entry(id).or_default().insert(decision) {
            return;
        }
        if by_node[&id].len() > 1 {
            self.violations.push(format!("AC2: {id} reversed its decision on {transaction}"));
        }
        if by_node.values().flatten().any(|&other| other != decision) {
            self.violations.push(format!("AC1: nodes decided differently on {transaction}"));
        }
        let parts = self.parts.get(&transaction).map_or(&[][..], Vec::as_slice);
        let all_yes = parts.iter().all(|part| self.yes_votes.contains(&(transaction, part.participant)));
        if decision == Decision::Commit && (parts.is_empty() || !all_yes) {
            self.violations.push(format!("AC3: COMMIT of {transaction} without all YES"));
        }
    }

    /// Returns every decision on `transaction`, by node.
    pub(super) fn decisions(&self, transaction: TransactionId) -> BTreeMap<NodeId, BTreeSet<Decision>> {
        self.decisions.get(&transaction).cloned().unwrap_or_default()
    }

    /// Returns whether any node ever decided COMMIT.
    pub(super) fn is_committed(&self, transaction: TransactionId) -> bool {
        self.decisions(transaction).values().flatten().any(|&decision| decision == Decision::Commit)
    }
}

impl World {
    /// Boots a cluster whose subsequent disk writes take 1 ms.
    pub(super) fn with_participants(participants: u16, clients: u16, params: Params) -> Self {
        let roles = [(1, COORDINATOR), (participants, PARTICIPANT), (2 * params.faults, ACCEPTOR)];
        let mut world = Self::new(params, &roles, clients);
        world.disk_us = 1_000;
        world
    }

    pub(super) fn for_variant(variant: Variant, participants: u16) -> Self {
        let faults = u16::from(variant == Variant::PaxosCommit);
        Self::with_participants(participants, 1, Params { variant, faults, ..TEST_PARAMS })
    }

    pub(super) fn two_phase(participants: u16) -> Self {
        Self::for_variant(Variant::TwoPhase, participants)
    }

    pub(super) fn transfer(&mut self, participants: &[u16], amount: i64) -> u64 {
        self.command(CLIENT, Command::Transfer { parts: transfer(participants, amount) })
    }

    /// Repairs all faults and runs to quiescence.
    pub(super) fn heal(&mut self) {
        self.clear_faults();
        if !(0..20_000).any(|_| !self.next_event()) {
            self.oracle.violations.push("AC5: timers still run long after the last fault".into());
        }
    }

    /// Checks a healed cluster: AC5 holds, no locks remain, and replies and balances match the committed
    /// transactions.
    pub(super) fn check_final_state(&mut self) {
        let mut violations = Vec::new();
        for (id, node) in &self.nodes {
            let machine = node.machine.as_ref().expect("up");
            if !machine.is_settled() {
                violations.push(format!("AC5: {id} is not settled: {machine:?}"));
            }
        }
        for (op, reply) in &self.replies {
            let is_wrong = match *reply {
                Reply::Committed { transaction } => !self.oracle.is_committed(transaction),
                Reply::Aborted { transaction } => self.oracle.is_committed(transaction),
                _ => false,
            };
            if is_wrong {
                violations.push(format!("reply {op} contradicts the decision: {reply:?}"));
            }
        }
        violations.extend(self.check_balances());
        self.oracle.violations.extend(violations);
    }

    fn check_balances(&self) -> Vec<String> {
        let mut violations = Vec::new();
        let mut expected: BTreeMap<(NodeId, u32), i64> = BTreeMap::new();
        for (_, parts) in
            self.oracle.parts.iter().filter(|(transaction, _)| self.oracle.is_committed(**transaction))
        {
            for part in parts {
                *expected.entry((part.participant, part.account)).or_default() += part.amount;
            }
        }
        let mut total = 0;
        for (&id, node) in &self.nodes {
            let Some(participant) = node.machine.as_ref().and_then(Commit::as_participant) else { continue };
            let change = |&balance: &i64| i128::from(balance) - i128::from(self.params.initial_balance);
            total += participant.disk.balances.values().map(change).sum::<i128>();
            if !participant.locks.is_empty() {
                violations.push(format!("{id} holds locks: {:?}", participant.locks));
            }
            for account in 1..=self.params.accounts {
                let change = expected.get(&(id, account)).copied().unwrap_or(0);
                if participant.balance(account, &self.params) != Some(self.params.initial_balance + change) {
                    violations.push(format!("{id}: account {account} is wrong"));
                }
            }
        }
        if total != 0 {
            violations.push(format!("the sum of all balances has changed by {total}"));
        }
        violations
    }

    pub(super) fn assert_no_violations(&self) {
        assert_eq!(self.oracle.violations, Vec::<String>::new());
    }

    pub(super) fn heal_and_check(&mut self) {
        self.heal();
        self.check_final_state();
        self.assert_no_violations();
    }
}
