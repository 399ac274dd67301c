//! One-phase commit, as PostgreSQL's `postgres_fdw` performs it. It is not atomic.
//!
//! The participants make their changes in open transactions, which hold locks but are not logged. The coordinator then
//! commits them one after another, and logs nothing. If one fails, it rolls back the rest and reports an error,
//! although the earlier ones stay committed. Timeouts stand in for broken connections.

use faultscope_core::{Input, NodeId};

use super::Coordinator;
use super::transaction::Phase;
use crate::commit::message::{Decision, Message, Timer, TransactionId, Vote};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::{Commit, NodeEffects};

impl Coordinator {
    /// Handles the inputs that one-phase commit adds or changes, and returns any other.
    pub(super) fn intercept_one_phase(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body } if !matches!(body, Message::Begin { .. }) => {
                self.on_one_phase_response(from, &body, fx);
            }
            Input::Timer(Timer::Votes(transaction)) => self.on_one_phase_timeout(transaction, fx),
            other => return Some(other),
        }
        None
    }

    /// Handles a participant's response. The transaction stays in [`Phase::Collecting`] until it ends, with a YES
    /// for each participant that has executed it.
    fn on_one_phase_response(&mut self, from: NodeId, body: &Message, fx: &mut NodeEffects<'_>) {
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

    fn on_one_phase_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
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
