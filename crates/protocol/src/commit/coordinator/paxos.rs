//! The acceptor and leader roles of Paxos Commit (Gray and Lamport, "Consensus on Transaction Commit", TODS
//! 2006).
//!
//! Each participant's vote is a Paxos instance over the same 2F + 1 acceptors. In ballot 0 the participant is
//! the proposer and skips phase 1: it sends its vote to F + 1 acceptors, each of which persists all votes and
//! reports them to the leader in one message. The transaction commits once every instance chooses Prepared. A
//! node that suspects the leader starts a higher ballot in all instances, and must propose Aborted wherever
//! the acceptors report no vote. The paper's Prepared and Aborted are `Vote::Yes` and `Vote::No` here.
//!
//! The coordinator is an acceptor and leads ballot 0; any acceptor can lead a later ballot. A node handles
//! messages to itself inline, but outgoing messages still wait for its forced writes.
//!
//! Acceptors may discard a transaction once all participants have persisted the outcome and the coordinator
//! knows it. ABORT is therefore acknowledged too, after which the leader sends Forget. An acceptor answers
//! any later ballot for a discarded transaction with Forget.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::Coordinator;
use super::paxos_state::AcceptorSlot;
use super::transaction::{CoordinatorTransaction, Phase};
use crate::commit::message::{AcceptedVotes, Ballot, Decision, Message, Timer, TransactionId, Vote};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::stable_storage::{CoordinatorRecord, Stable};
use crate::commit::{COORDINATOR, Commit, NodeEffects, Rule, acceptor_ids, coordinator_id, count_u32};

impl Coordinator {
    /// Handles the inputs that Paxos Commit adds or changes, and returns any other.
    pub(super) fn intercept_paxos(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body } => {
                return self.on_paxos_message(from, body, fx).map(|body| Input::Message { from, body });
            }
            Input::Timer(Timer::Votes(transaction)) if self.phase(transaction) == Some(Phase::Collecting) => {
                self.begin_ballot(transaction, fx);
            }
            Input::Timer(Timer::Resend(transaction)) if self.phase(transaction) == Some(Phase::Aborting) => {
                self.send_abort(transaction, fx);
            }
            other => return Some(other),
        }
        None
    }

    /// Handles a message, or returns it if the rule of 2PC applies.
    fn on_paxos_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) -> Option<Message> {
        match body {
            Message::Phase1a { transaction, ballot, participants } => {
                self.on_phase_1a(from, transaction, ballot, participants, fx);
            }
            Message::Phase1b { transaction, ballot, accepted } => {
                self.on_phase_1b(from, transaction, ballot, accepted, fx);
            }
            Message::Phase2a { transaction, ballot, values, participants, open_from } => {
                self.advance_low_water_mark(transaction.client, open_from);
                self.on_phase_2a(from, transaction, ballot, values, participants, fx);
            }
            Message::Phase2b { transaction, ballot, values } => {
                self.on_phase_2b(from, transaction, ballot, &values, fx);
            }
            Message::Nack { transaction, promised } => self.on_nack(transaction, promised),
            Message::Forget { transaction } => self.on_forget(transaction, fx),
            Message::Inquiry { transaction, participants } if self.phase(transaction).is_none() => {
                self.take_over(transaction, participants, fx);
            }
            Message::Commit { transaction } => {
                self.on_leader_outcome(from, transaction, Decision::Commit, fx);
            }
            Message::Abort { transaction } => self.on_leader_outcome(from, transaction, Decision::Abort, fx),
            Message::Aborted { transaction } => self.on_ack(from, transaction, fx),
            other => return Some(other),
        }
        None
    }

    /// Treats a BEGIN forwarded by a participant as its YES vote in ballot 0.
    pub(super) fn accept_forwarded_vote(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        participants: VecSet<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        let values = VecMap::from([(from, Vote::Yes)]);
        self.on_phase_2a(from, transaction, Ballot::default(), values, participants, fx);
    }

    // Acceptor

    /// Returns whether `transaction` has been discarded and, if so, sends Forget to `leader`.
    fn reject_if_forgotten(
        &mut self,
        transaction: TransactionId,
        leader: Option<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) -> bool {
        let is_forgotten = self.disk.forgotten.contains(transaction);
        if let Some(leader) = leader.filter(|_| is_forgotten) {
            self.send_or_handle(leader, Message::Forget { transaction }, fx);
        }
        is_forgotten
    }

    fn slot(&mut self, transaction: TransactionId, participants: VecSet<NodeId>) -> &mut AcceptorSlot {
        self.slots
            .entry(transaction)
            .or_insert_with(|| AcceptorSlot { participants, ..AcceptorSlot::default() })
    }

    fn on_phase_1a(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        ballot: Ballot,
        participants: VecSet<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.reject_if_forgotten(transaction, Some(from), fx) {
            return;
        }
        let slot = self.slot(transaction, participants);
        if slot.promised > ballot {
            let promised = slot.promised;
            return self.send_or_handle(from, Message::Nack { transaction, promised }, fx);
        }
        // Accept batched ballot 0 votes first, or the promise would lose them.
        slot.accept_waiting();
        let (participants, accepted) = (slot.participants.clone(), slot.accepted.clone());
        if fx.params().is_enabled(Rule::Phase1) {
            slot.promised = ballot;
            let accepted = accepted.clone();
            self.disk.log.append(CoordinatorRecord::Promised { transaction, participants, ballot, accepted });
            self.persist_forced(fx);
        }
        fx.note(Note::Promised { transaction, ballot });
        self.send_or_handle(from, Message::Phase1b { transaction, ballot, accepted }, fx);
    }

    fn on_phase_2a(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        ballot: Ballot,
        values: VecMap<NodeId, Vote>,
        participants: VecSet<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.reject_if_forgotten(transaction, ballot.leader, fx) {
            return;
        }
        let slot = self.slot(transaction, participants);
        if slot.promised > ballot && fx.params().is_enabled(Rule::Phase2) {
            let promised = slot.promised;
            if ballot.leader.is_some() {
                self.send_or_handle(from, Message::Nack { transaction, promised }, fx);
            }
            return;
        }
        if ballot.leader.is_some() {
            slot.promised = ballot;
            slot.waiting.clear();
            let is_new = slot.accept(ballot, &values);
            return self.send_phase_2b(from, transaction, ballot, is_new, fx);
        }
        let has_no = values.values().any(|&vote| vote == Vote::No);
        slot.waiting.extend(values);
        let has_vote = |participant: &NodeId| {
            slot.waiting.contains_key(participant) || slot.accepted.contains_key(participant)
        };
        if has_no || slot.participants.iter().all(has_vote) {
            let is_new = slot.accept_waiting();
            let leader = coordinator_id(fx.node_config()).unwrap_or(from);
            self.send_phase_2b(leader, transaction, ballot, is_new, fx);
        }
    }

    /// Persists newly accepted votes, then sends one Phase2b for all instances.
    fn send_phase_2b(
        &mut self,
        leader: NodeId,
        transaction: TransactionId,
        ballot: Ballot,
        is_new: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(slot) = self.slots.get(&transaction) else { return };
        let in_ballot = slot.accepted.iter().filter(|(_, (accepted, _))| *accepted == ballot);
        let values: VecMap<NodeId, Vote> =
            in_ballot.map(|(&participant, &(_, vote))| (participant, vote)).collect();
        if is_new {
            let (participants, accepted) = (slot.participants.clone(), slot.accepted.clone());
            let votes = count_u32(accepted.iter());
            let record = CoordinatorRecord::Accepted { transaction, participants, ballot, accepted };
            self.disk.log.append(record);
            self.persist_forced(fx);
            fx.note(Note::Accepted { transaction, ballot, votes });
        }
        self.send_or_handle(leader, Message::Phase2b { transaction, ballot, values }, fx);
    }

    /// Sends `message`, or handles it inline if it is addressed to this node. Any resulting sends still wait
    /// for earlier forced writes.
    fn send_or_handle(&mut self, to: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        if to == fx.id() {
            self.on_paxos_message(to, message, fx);
        } else {
            fx.send(to, message);
        }
    }

    /// Discards a transaction whose outcome all participants have.
    fn on_forget(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if self.disk.forgotten.contains(transaction) {
            return;
        }
        self.discard_slot(transaction);
        let is_open = self.transactions.get(&transaction).is_none_or(|txn| !txn.has_ended());
        if is_open {
            // Keep the decision until the client closes the transaction, in case it retries.
            if let Some(decision) = self.transactions.remove(&transaction).and_then(|txn| txn.decision()) {
                let phase = if decision == Decision::Commit { Phase::Ended } else { Phase::Aborted };
                self.transactions
                    .insert(transaction, CoordinatorTransaction::in_phase(phase, &VecSet::new()));
            }
            self.disk.log.forget(&VecSet::from([transaction]));
            fx.cancel_timer(Timer::Resend(transaction));
            fx.cancel_timer(Timer::Votes(transaction));
        }
        fx.persist_lazily(Stable::Coordinator(self.disk.clone()));
    }

    fn discard_slot(&mut self, transaction: TransactionId) {
        self.slots.remove(&transaction);
        self.disk.forgotten.insert(transaction);
    }

    // Leader

    /// Resends unacknowledged ABORTs after a restart. The coordinator also resumes its undecided transactions.
    pub(super) fn recover_leader(&mut self, fx: &mut NodeEffects<'_>) {
        for transaction in self.transactions_in(Phase::Aborting) {
            self.send_abort(transaction, fx);
        }
        if fx.node_config().role == COORDINATOR {
            self.take_over_unfinished(fx);
        }
    }

    /// Becomes leader of a transaction that another node or an earlier incarnation may have begun.
    pub(super) fn take_over(
        &mut self,
        transaction: TransactionId,
        participants: VecSet<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        if participants.is_empty() || self.reject_if_forgotten(transaction, None, fx) {
            return;
        }
        let original_coordinator =
            coordinator_id(fx.node_config()).filter(|&coordinator| coordinator != fx.id());
        let txn = CoordinatorTransaction {
            original_coordinator,
            ..CoordinatorTransaction::in_phase(Phase::Collecting, &participants)
        };
        self.transactions.insert(transaction, txn);
        self.begin_ballot(transaction, fx);
    }

    /// Takes over, after a restart, every transaction for which only acceptor state remains.
    fn take_over_unfinished(&mut self, fx: &mut NodeEffects<'_>) {
        let open: Vec<(TransactionId, VecSet<NodeId>)> = self
            .slots
            .iter()
            .filter(|(transaction, _)| !self.transactions.contains_key(transaction))
            .map(|(&transaction, slot)| (transaction, slot.participants.clone()))
            .collect();
        for (transaction, participants) in open {
            self.take_over(transaction, participants, fx);
        }
    }

    /// Sends phase 1a for all instances. The retry timeout is randomised so that duelling leaders do not
    /// livelock.
    fn begin_ballot(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let incarnation = self.disk.incarnation;
        let promised_round = self.slots.get(&transaction).map_or(0, |slot| slot.promised.round);
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let round = txn.proposer.highest_round.max(promised_round).saturating_add(1);
        let ballot = Ballot { round, leader: Some(fx.id()), incarnation };
        txn.proposer.ballot = ballot;
        txn.proposer.highest_round = round;
        txn.proposer.promises.clear();
        txn.proposer.has_proposed = false;
        let participants = txn.participants();
        fx.note(Note::TookOver { transaction, ballot });
        let timeout_us = fx.params().vote_timeout_us;
        let after_us = fx.delay_us("ballot", timeout_us..timeout_us.saturating_mul(2));
        fx.set_timer(Timer::Votes(transaction), after_us);
        for acceptor in acceptor_ids(fx.node_config()) {
            let participants = participants.clone();
            self.send_or_handle(acceptor, Message::Phase1a { transaction, ballot, participants }, fx);
        }
    }

    /// Starts phase 2a once a majority has promised, proposing the reported vote for each instance or Aborted
    /// if there is none.
    fn on_phase_1b(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        ballot: Ballot,
        accepted: AcceptedVotes,
        fx: &mut NodeEffects<'_>,
    ) {
        let open_from = self.open_from(transaction.client);
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let proposer = &mut txn.proposer;
        if txn.phase != Phase::Collecting || proposer.ballot != ballot || proposer.has_proposed {
            return;
        }
        proposer.promises.insert(from, accepted);
        if proposer.promises.len() <= usize::from(fx.params().faults) {
            return;
        }
        proposer.has_proposed = true;
        let participants = txn.participants();
        let reported = |participant: &NodeId| {
            let reports = txn.proposer.promises.values().filter_map(|accepted| accepted.get(participant));
            let reported = reports.max().filter(|_| fx.params().is_enabled(Rule::TakeOver));
            reported.map_or(Vote::No, |&(_, vote)| vote)
        };
        let values: VecMap<NodeId, Vote> = participants.iter().map(|id| (*id, reported(id))).collect();
        for acceptor in acceptor_ids(fx.node_config()) {
            let (values, participants) = (values.clone(), participants.clone());
            self.send_or_handle(
                acceptor,
                Message::Phase2a { transaction, ballot, values, participants, open_from },
                fx,
            );
        }
    }

    /// Decides COMMIT once every instance has chosen Prepared, or ABORT once any has chosen Aborted.
    fn on_phase_2b(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        ballot: Ballot,
        values: &VecMap<NodeId, Vote>,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if txn.phase != Phase::Collecting {
            return;
        }
        txn.proposer.record_accepted(from, ballot, values);
        let faults = if fx.params().is_enabled(Rule::Chosen) { fx.params().faults } else { 0 };
        for (&participant, vote) in &mut txn.votes {
            *vote = txn.proposer.chosen(participant, faults);
        }
        if txn.all_voted_yes() {
            self.learn(transaction, Decision::Commit, fx);
        } else if txn.votes.values().any(|vote| *vote == Some(Vote::No)) {
            self.learn(transaction, Decision::Abort, fx);
        }
    }

    /// Logs and announces the chosen outcome. The write is unforced because the acceptors have already
    /// persisted the votes.
    fn learn(&mut self, transaction: TransactionId, decision: Decision, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.phase = if decision == Decision::Commit { Phase::Committing } else { Phase::Aborting };
        let participants = txn.participants();
        fx.cancel_timer(Timer::Votes(transaction));
        self.disk.log.append(CoordinatorRecord::Learned { transaction, participants, decision });
        fx.persist_lazily(Stable::Coordinator(self.disk.clone()));
        fx.note(Note::Decided { transaction, decision, cause: DecisionReason::Chosen });
        match decision {
            Decision::Commit => self.send_commit(transaction, fx),
            Decision::Abort => self.send_abort(transaction, fx),
        }
        self.send_outcome(transaction, decision, fx);
    }

    /// Sends ABORT to every node that has not acknowledged it and schedules a resend.
    fn send_abort(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        for participant in txn.missing_acks() {
            fx.send(participant, Message::Abort { transaction });
        }
        fx.set_timer(Timer::Resend(transaction), fx.params().retry_us);
    }

    fn on_nack(&mut self, transaction: TransactionId, promised: Ballot) {
        if let Some(txn) = self.transactions.get_mut(&transaction) {
            txn.proposer.highest_round = txn.proposer.highest_round.max(promised.round);
        }
    }

    /// Adopts and acknowledges an outcome learned by another leader.
    fn on_leader_outcome(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        decision: Decision,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.transactions.get(&transaction) {
            Some(txn) if txn.decision().is_none() => self.learn(transaction, decision, fx),
            Some(_) => {}
            None if self.disk.forgotten.contains(transaction) => {}
            // An earlier incarnation may have begun it, and the client may still retry.
            None => {
                let phase = if decision == Decision::Commit { Phase::Ended } else { Phase::Aborted };
                self.transactions
                    .insert(transaction, CoordinatorTransaction::in_phase(phase, &VecSet::new()));
            }
        }
        fx.send(
            from,
            match decision {
                Decision::Commit => Message::Ack { transaction },
                Decision::Abort => Message::Aborted { transaction },
            },
        );
    }

    /// Lets the acceptors discard a transaction once all participants have persisted its outcome.
    pub(super) fn broadcast_forget(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        self.discard_slot(transaction);
        for acceptor in acceptor_ids(fx.node_config()) {
            if acceptor != fx.id() {
                fx.send(acceptor, Message::Forget { transaction });
            }
        }
    }
}
