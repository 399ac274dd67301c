//! Two-phase commit by a coordinator that has no log and rolls back on any error. It is not atomic.
//!
//! Phase 1 and the participants are those of 2PC. The coordinator then commits the participants one after another, as
//! a SQLAlchemy session does with `twophase=True`. If one does not acknowledge, it rolls back those after it and
//! reports an error, although those before it have committed. The vote timeout stands in for a broken connection.

use faultscope_core::{Input, NodeId};

use super::Coordinator;
use super::transaction::Phase;
use crate::commit::message::{Decision, Message, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::{Commit, NodeEffects};

impl Coordinator {
    /// Handles the inputs that arrive while the participants commit one after another, and returns any other.
    pub(super) fn intercept_in_turn(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body } if self.phase(body.transaction()) == Some(Phase::Committing) => {
                self.on_message_in_turn(from, &body, fx);
            }
            Input::Timer(Timer::Votes(transaction)) if self.phase(transaction) == Some(Phase::Committing) => {
                self.roll_back_the_rest(transaction, fx);
            }
            other => return Some(other),
        }
        None
    }

    /// Decides COMMIT in memory only, and commits the first participant.
    pub(super) fn commit_in_turn(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.phase = Phase::Committing;
        let cause = DecisionReason::AllYesUnlogged;
        fx.note(Note::Decided { transaction, decision: Decision::Commit, cause });
        self.commit_next(transaction, fx);
    }

    /// Waits for the acknowledgement of the participant whose turn it is, and answers nothing else meanwhile.
    fn on_message_in_turn(&mut self, from: NodeId, body: &Message, fx: &mut NodeEffects<'_>) {
        if let Message::Ack { transaction } = *body
            && let Some(txn) = self.transactions.get_mut(&transaction)
            && txn.missing_acks().next() == Some(from)
        {
            txn.acks.insert(from);
            self.commit_next(transaction, fx);
        }
    }

    /// Reverses the decision. The silent participant is told nothing, so it stays prepared until it can inquire.
    fn roll_back_the_rest(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let Some(silent) = txn.missing_acks().next() else { return };
        txn.phase = Phase::Aborted;
        let cause = DecisionReason::NoAck(silent);
        fx.note(Note::Decided { transaction, decision: Decision::Abort, cause });
        for participant in txn.missing_acks().skip(1) {
            fx.send(participant, Message::Abort { transaction });
        }
        self.send_outcome(transaction, Decision::Abort, fx);
    }

    fn commit_next(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if let Some(participant) = txn.missing_acks().next() {
            fx.send(participant, Message::Commit { transaction });
            return fx.set_timer(Timer::Votes(transaction), fx.params().vote_timeout_us);
        }
        txn.phase = Phase::Ended;
        fx.cancel_timer(Timer::Votes(transaction));
        fx.note(Note::Ended { transaction });
        self.send_outcome(transaction, Decision::Commit, fx);
    }
}
