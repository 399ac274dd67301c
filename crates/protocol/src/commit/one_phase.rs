//! One-phase commit, as PostgreSQL's `postgres_fdw` performs it. It is not atomic.
//!
//! The participants make their changes in open transactions, which hold locks but are not logged. The coordinator then
//! commits them one after another, and logs nothing. If one fails, it rolls back the rest and reports an error,
//! although the earlier ones stay committed. Timeouts stand in for broken connections.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;

use super::coordinator::{Coordinator, Phase};
use super::message::{Decision, Message, NoVoteReason, State, Timer, TransactionId, Vote};
use super::note::{DecisionReason, Note};
use super::participant::{Participant, ParticipantTransaction, acknowledge, note_decision};
use super::{NodeEffects, participant_ids};

impl Coordinator {
    /// Handles a participant's response. The transaction stays in [`Phase::Collecting`] until it ends, with a YES
    /// for each participant that has executed it.
    pub(super) fn on_one_phase_response(&mut self, from: NodeId, body: &Message, fx: &mut NodeEffects<'_>) {
        let transaction = body.transaction();
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let Some(vote) = txn.votes.get_mut(&from).filter(|_| txn.phase == Phase::Collecting) else { return };
        let is_new = match body {
            Message::Executed { .. } => vote.replace(Vote::Yes).is_none(),
            Message::Ack { .. } => txn.acks.insert(from),
            Message::Failed { .. } => {
                *vote = Some(Vote::No);
                return self.abort(transaction, DecisionReason::Failed(from), fx);
            }
            _ => false,
        };
        if !is_new || !txn.all_voted_yes() {
            return;
        }
        if let Some(participant) = txn.missing_acks().next() {
            fx.note(Note::CommitsNext { transaction, participant });
            fx.send(participant, Message::Commit { transaction });
            return fx.set_timer(Timer::Votes(transaction), fx.params().vote_timeout_us);
        }
        txn.phase = Phase::Ended;
        fx.cancel_timer(Timer::Votes(transaction));
        fx.note(Note::Decided {
            transaction,
            decision: Decision::Commit,
            cause: DecisionReason::AllCommitted,
        });
        fx.note(Note::Ended { transaction });
        self.send_outcome(transaction, Decision::Commit, fx);
    }

    pub(super) fn on_one_phase_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let txn = self.transactions.get(&transaction).filter(|txn| txn.phase == Phase::Collecting);
        let silent = txn.and_then(|txn| {
            let executing = txn.votes.iter().find(|(_, vote)| vote.is_none()).map(|(&id, _)| id);
            executing.or_else(|| txn.missing_acks().next())
        });
        if let Some(participant) = silent {
            self.abort(transaction, DecisionReason::Failed(participant), fx);
        }
    }
}

impl Participant {
    /// Reports that the changes are made, and waits for as long as a running coordinator can take to commit them.
    pub(super) fn report_executed(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        fx.send(txn.coordinator, Message::Executed { transaction });
        let rounds = participant_ids(fx.node_config()).len() as u64 + 1;
        fx.set_timer(Timer::Inquire(transaction), fx.params().vote_timeout_us.saturating_mul(rounds));
    }

    /// Commits an open transaction. This can still fail, as it does when a deferred constraint is violated.
    pub(super) fn commit_unprepared(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.transactions.get(&transaction).map(|txn| txn.state) {
            Some(State::Committed) => acknowledge(from, transaction, fx),
            Some(State::Aborted) => fx.send(from, Message::Failed { transaction }),
            Some(_) if std::mem::take(&mut self.refuse_next) => {
                self.fail(transaction, NoVoteReason::Asked, fx);
            }
            Some(_) => {
                self.commit(transaction, DecisionReason::Told, fx);
                acknowledge(from, transaction, fx);
            }
            None if self.is_closed(transaction) => {}
            None => {
                let lost = ParticipantTransaction::working(from, VecSet::new(), Vec::new());
                self.transactions.insert(transaction, lost);
                self.fail(transaction, NoVoteReason::LostInCrash, fx);
            }
        }
    }

    /// Rolls back and tells the coordinator.
    pub(super) fn fail(
        &mut self,
        transaction: TransactionId,
        refusal: NoVoteReason,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(coordinator) = self.transactions.get(&transaction).map(|txn| txn.coordinator) else {
            return;
        };
        fx.note(Note::Failed { transaction, refusal });
        self.roll_back(transaction, DecisionReason::Failed(fx.id()), fx);
        fx.send(coordinator, Message::Failed { transaction });
    }

    pub(super) fn roll_back_abandoned(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if self.transactions.get(&transaction).is_some_and(|txn| txn.state == State::Working) {
            self.roll_back(transaction, DecisionReason::Abandoned, fx);
        }
    }

    fn roll_back(&mut self, transaction: TransactionId, cause: DecisionReason, fx: &mut NodeEffects<'_>) {
        let released = self.abort(transaction, cause, true, fx);
        fx.cancel_timer(Timer::Inquire(transaction));
        note_decision(transaction, Decision::Abort, cause, released, fx);
    }
}
