//! The coordinator of three-phase commit (Skeen 1981).
//!
//! A round of PreCommit separates the votes from COMMIT. Participants may decide without the coordinator, so it cannot
//! presume an abort: it logs each start and abort, and asks for the outcome after a crash.

use faultscope_core::{Input, NodeId};

use super::Coordinator;
use super::transaction::Phase;
use crate::commit::message::{Decision, Message, State, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::participant::transaction::InquiryResponse;
use crate::commit::stable_storage::CoordinatorRecord;
use crate::commit::{Commit, NodeEffects, Rule};

impl Coordinator {
    /// Handles the inputs that 3PC adds or changes, and returns any other.
    pub(super) fn intercept_three_phase(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body } => {
                return self.on_three_phase_message(from, body, fx).map(|body| Input::Message { from, body });
            }
            Input::Timer(Timer::Votes(transaction))
                if self.phase(transaction) == Some(Phase::PreCommitting) =>
            {
                // Participants that have not acknowledged are assumed down and will inquire on restart.
                self.commit(transaction, DecisionReason::AllReady, fx);
            }
            Input::Timer(Timer::Inquire(transaction)) => self.query_participants(transaction, fx),
            other => return Some(other),
        }
        None
    }

    /// Handles a message, or returns it if the rule of 2PC applies.
    fn on_three_phase_message(
        &mut self,
        from: NodeId,
        body: Message,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Message> {
        let transaction = body.transaction();
        let is_undecided = self.transactions.get(&transaction).is_some_and(|txn| txn.decision().is_none());
        let is_collecting = self.phase(transaction) == Some(Phase::Collecting);
        match body {
            Message::Ack { .. } => self.on_pre_commit_ack(from, transaction, fx),
            Message::HaveCommitted { .. } => self.on_ack(from, transaction, fx),
            Message::Inquiry { .. } if is_undecided => self.send_state_report(from, transaction, fx),
            Message::Yes { .. } if is_undecided && !is_collecting => {
                self.send_state_report(from, transaction, fx);
            }
            Message::StateReport { state, recovered, .. } => {
                self.on_report(from, transaction, InquiryResponse { state, recovered }, fx);
            }
            Message::DoCommit { .. } if is_undecided => {
                self.adopt_decision(from, transaction, Decision::Commit, fx);
            }
            Message::Abort { .. } if is_undecided => {
                self.adopt_decision(from, transaction, Decision::Abort, fx);
            }
            other => return Some(other),
        }
        None
    }

    pub(super) fn log_start(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        self.disk.log.append(CoordinatorRecord::Start { transaction, participants: txn.participants() });
        self.persist_forced(fx);
    }

    pub(super) fn log_abort(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        self.disk.log.append(CoordinatorRecord::Abort { transaction });
        self.persist_forced(fx);
    }

    /// Returns the client's low-water mark, held back to its first undecided transaction, so that participants keep the
    /// outcomes that this node would have to ask for after a crash.
    pub(super) fn recoverable_from(&self, client: NodeId) -> u32 {
        let undecided =
            self.transactions.iter().find(|(id, txn)| id.client == client && txn.decision().is_none());
        self.open_from(client).min(undecided.map_or(u32::MAX, |(id, _)| id.serial))
    }

    /// Informs every participant that all voted YES, before any of them commits.
    pub(super) fn pre_commit(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.phase = Phase::PreCommitting;
        txn.acks.clear();
        fx.note(Note::PreCommitted { transaction });
        for &participant in txn.votes.keys() {
            fx.send(participant, Message::PreCommit { transaction });
        }
        if !fx.params().is_enabled(Rule::CommitOnAcks) {
            return self.commit(transaction, DecisionReason::AllReady, fx);
        }
        fx.set_timer(Timer::Votes(transaction), fx.params().vote_timeout_us);
    }

    fn on_pre_commit_ack(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if txn.phase != Phase::PreCommitting || !txn.votes.contains_key(&from) {
            return;
        }
        txn.acks.insert(from);
        if txn.missing_acks().next().is_none() {
            self.commit(transaction, DecisionReason::AllReady, fx);
        }
    }

    /// Answers an inquiry about an undecided transaction with this node's state.
    fn send_state_report(&self, to: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        let recovered = txn.phase == Phase::Recovering;
        fx.send(to, Message::StateReport { transaction, state: txn.state(), recovered });
    }

    /// Asks, after a restart, for the outcome of each transaction that has only a start record.
    pub(super) fn recover_undecided(&mut self, fx: &mut NodeEffects<'_>) {
        for transaction in self.transactions_in(Phase::Recovering) {
            fx.note(Note::Undecided { transaction });
            self.query_participants(transaction, fx);
        }
    }

    /// Queries all participants about a transaction under recovery and schedules a retry.
    fn query_participants(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if txn.phase != Phase::Recovering {
            return;
        }
        txn.reports.clear();
        let participants = txn.participants();
        for &participant in &participants {
            fx.send(participant, Message::Inquiry { transaction, participants: participants.clone() });
        }
        fx.set_timer(Timer::Inquire(transaction), fx.params().inquiry_us);
    }

    /// Handles total failure. If every participant has crashed, none can be the backup, so the coordinator
    /// decides once all have reported that they are undecided.
    fn on_report(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        report: InquiryResponse,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if txn.phase != Phase::Recovering || !txn.votes.contains_key(&from) {
            return;
        }
        txn.reports.insert(from, report);
        let all_were_down = txn.reports.values().all(|report| report.recovered);
        if !all_were_down || txn.reports.len() < txn.votes.len() {
            return;
        }
        fx.cancel_timer(Timer::Inquire(transaction));
        if txn.reports.values().any(|report| report.state == State::PreCommitted) {
            self.pre_commit(transaction, fx);
        } else {
            self.abort(transaction, DecisionReason::Backup, fx);
        }
    }

    /// Adopts a decision reached without this node.
    fn adopt_decision(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        decision: Decision,
        fx: &mut NodeEffects<'_>,
    ) {
        fx.cancel_timer(Timer::Inquire(transaction));
        match decision {
            Decision::Commit => self.commit(transaction, DecisionReason::Peer(from), fx),
            Decision::Abort => self.abort(transaction, DecisionReason::Peer(from), fx),
        }
    }
}
