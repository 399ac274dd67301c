//! The participant of one-phase commit, which commits without preparing. `coordinator/one_phase.rs` describes the
//! protocol.

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};

use super::transaction::ParticipantTransaction;
use super::{Participant, note_decision};
use crate::commit::message::{Decision, Message, NoVoteReason, State, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::{Commit, NodeEffects, participant_ids};

impl Participant {
    /// Handles the inputs that one-phase commit adds or changes, and returns any other.
    pub(super) fn intercept_one_phase(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body: Message::Execute { transaction, open_from, changes } } => {
                self.forget_closed(transaction.client, open_from, fx.params());
                if !self.transactions.contains_key(&transaction) && !self.is_closed(transaction) {
                    let txn = ParticipantTransaction::working(from, VecSet::new(), changes);
                    self.start_work(transaction, txn, fx);
                }
            }
            Input::Message { from, body: Message::Commit { transaction } } => {
                self.commit_unprepared(from, transaction, fx);
            }
            Input::Timer(Timer::Inquire(transaction)) => self.roll_back_abandoned(transaction, fx),
            other => return Some(other),
        }
        None
    }

    /// Reports that the changes are made, and waits for as long as a running coordinator can take to commit them.
    pub(super) fn report_executed(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        fx.send(txn.coordinator, Message::Executed { transaction });
        let rounds = participant_ids(fx.node_config()).len() as u64 + 1;
        fx.set_timer(Timer::Inquire(transaction), fx.params().vote_timeout_us.saturating_mul(rounds));
    }

    /// Commits an open transaction. This can still fail, as it does when a deferred constraint is violated.
    fn commit_unprepared(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        match self.state(transaction) {
            Some(State::Committed) => fx.send(from, Message::Ack { transaction }),
            Some(State::Aborted) => fx.send(from, Message::Failed { transaction }),
            Some(_) if std::mem::take(&mut self.refuse_next) => {
                self.fail(transaction, NoVoteReason::Asked, fx);
            }
            Some(_) => {
                self.commit(transaction, DecisionReason::Told, fx);
                fx.send(from, Message::Ack { transaction });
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

    fn roll_back_abandoned(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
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
