//! Heuristic outcomes: a participant answers COMMIT by reporting that it has already aborted on its own.

use faultscope_core::{Input, NodeId};

use super::Coordinator;
use crate::commit::message::{Message, TransactionId};
use crate::commit::note::Note;
use crate::commit::{Commit, NodeEffects};

impl Coordinator {
    /// Handles the inputs that concern a heuristic abort, and returns any other.
    pub(super) fn intercept_heuristic(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body: Message::HeuristicRollback { transaction } } => {
                self.on_heuristic_rollback(from, transaction, fx);
            }
            other => return Some(other),
        }
        None
    }

    /// Reports a heuristic outcome, stops resending COMMIT to its participant, and lets it discard the record.
    fn on_heuristic_rollback(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if self.transactions.get(&transaction).is_some_and(|txn| !txn.acks.contains(&from)) {
            fx.note(Note::HeuristicOutcome { transaction, participant: from });
        }
        fx.send(from, Message::Forget { transaction });
        self.on_ack(from, transaction, fx);
    }
}
