//! A participant in two-phase commit with presumed abort. The other role is in `coordinator.rs`.
//!
//! | Rule | Function |
//! |---|---|
//! | On PREPARE, lock the data and vote | [`Participant::on_prepare`] |
//! | Force the prepared record before sending YES | [`Participant::vote_yes`] |
//! | On voting NO, abort at once | [`Participant::vote_no`] |
//! | On COMMIT, force the commit record, unlock and acknowledge | [`Participant::on_commit`] |
//! | On ABORT, discard the changes and unlock | [`Participant::on_abort`] |
//! | After YES, never decide alone: keep the locks and ask (blocking) | [`Participant::on_decision_timeout`] |
//! | After a crash, lock again for each prepared transaction and ask | [`Participant::recover`] |
//!
//! PREPARE carries the transaction's work, so a participant holds nothing before it, and needs no timeout for it.
//!
//! `fx` collects the node's effects; a message that follows a forced write waits until the write is durable.
//! `is_enabled` is true unless the user has disabled that rule. The [`hooks`] are for 3PC, Paxos Commit and the other
//! extensions: in plain 2PC, `hooks::send` just sends, and nothing is intercepted or replaced.

mod accounts;
mod forwarded_begin;
mod garbage_collection;
mod heuristic;
mod hooks;
mod one_phase;
mod paxos;
mod termination;
mod three_phase;
pub(super) mod transaction;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use self::transaction::{ParticipantTransaction, replay_log};
use super::message::{Command, Decision, Message, NoVoteReason, Reply, State, Timer, TransactionId};
use super::note::{DecisionReason, Note};
use super::stable_storage::{ParticipantDisk, ParticipantRecord, Stable};
use super::{Commit, NodeEffects, Rule};

/// The state of a participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Participant {
    /// Persistent state, including writes that are not yet durable.
    pub disk: ParticipantDisk,
    /// Transactions that have not been garbage collected.
    pub transactions: VecMap<TransactionId, ParticipantTransaction>,
    /// The lock holder of each locked account.
    pub locks: VecMap<u32, TransactionId>,
    /// Whether the user has requested that the next vote be NO.
    pub refuse_next: bool,
    /// In Paxos Commit, `disk` as it was before a low-water mark rose. Until the log grows, a crash returns to it.
    written: Option<ParticipantDisk>,
}

impl Participant {
    pub(super) fn handle(&mut self, input: Input<Commit>, fx: &mut NodeEffects<'_>) {
        let Some(input) = hooks::intercept(self, input, fx) else { return };
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Work(transaction)) => self.on_work_done(transaction, fx),
            Input::Timer(Timer::Inquire(transaction)) => self.on_decision_timeout(transaction, fx),
            Input::Timer(_) => {}
            Input::Command { op, body: Command::RefuseNext } => {
                self.refuse_next = true;
                fx.reply(op, Reply::WillRefuse);
            }
            Input::Command { op, body: Command::CancelRefusal } => {
                self.refuse_next = false;
                fx.reply(op, Reply::WillNotRefuse);
            }
            Input::Command { op, body: Command::Transfer { .. } } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Prepare { transaction, open_from, changes, participants } => {
                // The client has closed its transactions below `open_from`: it no longer waits for them.
                self.forget_closed(transaction.client, open_from, fx.params());
                let txn = ParticipantTransaction::working(from, participants, changes);
                self.on_prepare(transaction, txn, fx);
            }
            Message::Commit { transaction } => self.on_commit(from, transaction, fx),
            Message::Abort { transaction } => self.on_abort(from, transaction, fx),
            _ => {}
        }
    }

    // Phase 1: voting.

    /// Starts work on a new transaction. A duplicate PREPARE never changes the vote.
    fn on_prepare(
        &mut self,
        transaction: TransactionId,
        new_txn: ParticipantTransaction,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.state(transaction) {
            // A delayed PREPARE must not revive a transaction that was closed and discarded.
            None if self.is_closed(transaction) && fx.params().is_enabled(Rule::StalePrepare) => {
                fx.note(Note::StalePrepare { transaction });
            }
            None => self.start_work(transaction, new_txn, fx),
            Some(State::Prepared) => self.send_yes(transaction, fx),
            Some(State::Aborted) => {
                let refusal = NoVoteReason::AlreadyAborted;
                hooks::send(self, new_txn.coordinator, Message::No { transaction, refusal }, fx);
            }
            Some(_) => {}
        }
    }

    /// Locks the accounts and starts work, or votes NO immediately if the changes cannot be applied.
    fn start_work(
        &mut self,
        transaction: TransactionId,
        new_txn: ParticipantTransaction,
        fx: &mut NodeEffects<'_>,
    ) {
        let refusal = self.refusal_reason(&new_txn.changes, fx.params());
        if refusal.is_none() {
            self.lock(transaction, &new_txn.changes, fx);
        }
        self.transactions.insert(transaction, new_txn);
        if refusal.is_some() || fx.params().prepare_work_us == 0 {
            self.vote(transaction, refusal, fx);
        } else {
            fx.set_timer(Timer::Work(transaction), fx.params().prepare_work_us);
        }
    }

    fn on_work_done(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if self.state(transaction) == Some(State::Working) {
            self.vote(transaction, None, fx);
        }
    }

    fn vote(&mut self, transaction: TransactionId, refusal: Option<NoVoteReason>, fx: &mut NodeEffects<'_>) {
        if hooks::replace_vote(self, transaction, refusal, fx) {
            return;
        }
        if let Some(refusal) = refusal {
            self.vote_no(transaction, refusal, fx);
        } else if std::mem::take(&mut self.refuse_next) {
            self.vote_no(transaction, NoVoteReason::Asked, fx);
        } else {
            self.vote_yes(transaction, fx);
        }
    }

    /// Forces the prepared record, then votes YES. The participant is now uncertain: it may no longer abort on its own.
    fn vote_yes(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.state = State::Prepared;
        let (coordinator, changes) = (txn.coordinator, txn.changes.clone());
        let participants = txn.participants.clone();
        self.disk.log.append(ParticipantRecord::Prepared { transaction, coordinator, participants, changes });
        // With this rule disabled, the vote is sent without waiting for the disk.
        let is_forced = fx.params().is_enabled(Rule::VoteYes);
        fx.persist(Stable::Participant(self.disk.clone()), is_forced);
        self.send_yes(transaction, fx);
        fx.set_timer(Timer::Inquire(transaction), fx.params().decision_timeout_us());
    }

    fn send_yes(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        fx.note(Note::VotedYes { transaction });
        hooks::send(self, txn.coordinator, Message::Yes { transaction }, fx);
    }

    /// Votes NO and aborts. The record is forced so that a duplicate PREPARE after a crash cannot obtain a YES.
    fn vote_no(&mut self, transaction: TransactionId, refusal: NoVoteReason, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        let coordinator = txn.coordinator;
        // With this rule disabled, the vote is sent without waiting for the disk.
        let is_forced = fx.params().is_enabled(Rule::VoteNo);
        let released = self.abort(transaction, DecisionReason::OwnNo, is_forced, fx);
        fx.note(Note::VotedNo { transaction, refusal });
        note_decision(transaction, Decision::Abort, DecisionReason::OwnNo, released, fx);
        fx.cancel_timer(Timer::Work(transaction));
        hooks::send(self, coordinator, Message::No { transaction, refusal }, fx);
    }

    // Phase 2: the decision.

    /// Commits and acknowledges. A repeated COMMIT is acknowledged again, even if the transaction has been discarded.
    fn on_commit(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::ObeyCommit) {
            return;
        }
        if self.is_uncertain(transaction) {
            self.commit(transaction, hooks::decision_cause(from, fx), fx);
        }
        hooks::send(self, from, Message::Ack { transaction }, fx);
    }

    /// Applies the changes, releases the locks, and forces the commit record together with the new balances.
    fn commit(&mut self, transaction: TransactionId, cause: DecisionReason, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.state = State::Committed;
        let changes = std::mem::take(&mut txn.changes);
        self.apply_changes(&changes, fx.params());
        let released = self.unlock(transaction);
        fx.cancel_timer(Timer::Inquire(transaction));
        fx.cancel_timer(Timer::Collect(transaction)); // Only 3PC sets this timer.
        self.disk.log.append(ParticipantRecord::Committed { transaction });
        self.persist_forced(fx);
        note_decision(transaction, Decision::Commit, cause, released, fx);
    }

    /// Aborts. The record is neither forced nor acknowledged, since losing it in a crash only causes another inquiry.
    fn on_abort(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::ObeyAbort) {
            return;
        }
        match self.state(transaction) {
            Some(State::Committed | State::Aborted) => return,
            Some(_) => {}
            None if self.is_closed(transaction) => return,
            // ABORT overtook PREPARE. Record it so that the late PREPARE takes no locks.
            None => {
                let txn = ParticipantTransaction::working(from, VecSet::new(), Vec::new());
                self.transactions.insert(transaction, txn);
            }
        }
        let cause = hooks::decision_cause(from, fx);
        let released = self.abort(transaction, cause, hooks::forces_abort(fx.params()), fx);
        // Only 3PC sets `Collect`.
        for timer in [Timer::Inquire(transaction), Timer::Work(transaction), Timer::Collect(transaction)] {
            fx.cancel_timer(timer);
        }
        note_decision(transaction, Decision::Abort, cause, released, fx);
    }

    /// Discards the changes, writes the abort record and returns the unlocked accounts.
    fn abort(
        &mut self,
        transaction: TransactionId,
        cause: DecisionReason,
        forced: bool,
        fx: &mut NodeEffects<'_>,
    ) -> Vec<u32> {
        // Plain 2PC never aborts heuristically, that is, on its own after voting YES.
        let heuristic = cause == DecisionReason::Heuristic;
        if let Some(txn) = self.transactions.get_mut(&transaction) {
            txn.state = State::Aborted;
            txn.heuristic = heuristic;
            txn.changes.clear();
        }
        // The record says whether this node decided, or was told by the coordinator or, in an extension, by a peer.
        let own = !matches!(cause, DecisionReason::Told | DecisionReason::Peer(_));
        self.disk.log.append(ParticipantRecord::Aborted { transaction, forced, heuristic, own });
        fx.persist(Stable::Participant(self.disk.clone()), forced);
        self.unlock(transaction)
    }

    // Blocking and recovery.

    /// Asks the coordinator for the decision, and keeps the locks. Either decision is possible, so an uncertain
    /// participant is blocked until the coordinator answers. `participant/heuristic.rs` has the flawed alternative.
    fn on_decision_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if txn.state.is_uncertain() {
            txn.inquiries = txn.inquiries.saturating_add(1);
            txn.block(transaction, fx);
            inquire(transaction, txn.coordinator, txn, fx);
        }
    }

    /// Starts or restarts the participant from its log. A transaction that left no record is forgotten.
    pub(super) fn boot(disk: ParticipantDisk, fx: &mut NodeEffects<'_>) -> Self {
        let transactions = replay_log(&disk);
        let mut participant =
            Self { disk, transactions, locks: VecMap::new(), refuse_next: false, written: None };
        participant.recover(fx);
        participant
    }

    /// Reacquires the locks of uncertain transactions and inquires about their outcome.
    fn recover(&mut self, fx: &mut NodeEffects<'_>) {
        let uncertain: Vec<(TransactionId, ParticipantTransaction)> = self
            .transactions
            .iter()
            .filter(|(_, txn)| txn.state.is_uncertain())
            .map(|(&transaction, txn)| (transaction, txn.clone()))
            .collect();
        if uncertain.is_empty() || !fx.params().is_enabled(Rule::RecoverParticipant) {
            return;
        }
        if !fx.params().is_enabled(Rule::StayPrepared) {
            // Deliberately flawed: the coordinator may count this participant's YES.
            for (transaction, _) in uncertain {
                self.abort_unilaterally(transaction, fx);
            }
            return;
        }
        let ids = uncertain.iter().map(|(transaction, _)| *transaction).collect();
        fx.note(Note::ParticipantRecovered { uncertain: ids });
        for (transaction, txn) in uncertain {
            self.lock(transaction, &txn.changes, fx);
            if !hooks::replace_recovery_inquiry(self, transaction, fx) {
                inquire(transaction, txn.coordinator, &txn, fx);
            }
        }
    }

    fn state(&self, transaction: TransactionId) -> Option<State> {
        self.transactions.get(&transaction).map(|txn| txn.state)
    }

    fn is_uncertain(&self, transaction: TransactionId) -> bool {
        self.state(transaction).is_some_and(State::is_uncertain)
    }

    fn persist_forced(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_forced(Stable::Participant(self.disk.clone()));
    }
}

/// Asks `target` for the decision, and schedules the next inquiry.
fn inquire(
    transaction: TransactionId,
    target: NodeId,
    txn: &ParticipantTransaction,
    fx: &mut NodeEffects<'_>,
) {
    fx.send(target, Message::Inquiry { transaction, participants: txn.participants.clone() });
    fx.set_timer(Timer::Inquire(transaction), fx.params().inquiry_us);
}

fn note_decision(
    transaction: TransactionId,
    decision: Decision,
    cause: DecisionReason,
    released: Vec<u32>,
    fx: &mut NodeEffects<'_>,
) {
    fx.note(Note::Decided { transaction, decision, cause });
    if !released.is_empty() {
        fx.note(Note::ReleasedLocks { transaction, accounts: released });
    }
}
