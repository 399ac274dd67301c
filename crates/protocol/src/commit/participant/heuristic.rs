//! Heuristic aborts. With [`Rule::UncertainAsks`] disabled, an uncertain participant aborts on a timeout instead of
//! blocking, and reports the damage if COMMIT arrives later. Without [`Rule::StayPrepared`], it aborts on a restart.

use faultscope_core::{Input, NodeId};

use super::{Participant, note_decision};
use crate::commit::message::{Decision, Message, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::{Commit, NodeEffects, Rule, Variant, coordinator_id};

impl Participant {
    /// Handles the inputs that concern a heuristic abort, and returns any other.
    pub(super) fn intercept_heuristic(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Timer(Timer::Inquire(transaction))
                if !fx.params().is_enabled(Rule::UncertainAsks) && self.is_uncertain(transaction) =>
            {
                self.abort_unilaterally(transaction, fx);
            }
            Input::Message {
                from,
                body: Message::Commit { transaction } | Message::DoCommit { transaction },
            } if self.is_heuristic(transaction) && fx.params().is_enabled(Rule::ObeyCommit) => {
                report_damage(from, transaction, fx);
            }
            Input::Message { body: Message::Abort { transaction }, .. }
                if fx.params().is_enabled(Rule::ObeyAbort) =>
            {
                self.forget_heuristic(transaction);
                return Some(input);
            }
            Input::Message { body: Message::Forget { transaction }, .. } => {
                self.forget_heuristic(transaction);
            }
            other => return Some(other),
        }
        None
    }

    /// Aborts after voting YES. This is unsafe: the coordinator may have decided COMMIT.
    pub(super) fn abort_unilaterally(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let released = self.abort(transaction, DecisionReason::Heuristic, true, fx);
        note_decision(transaction, Decision::Abort, DecisionReason::Heuristic, released, fx);
    }

    fn is_heuristic(&self, transaction: TransactionId) -> bool {
        self.transactions.get(&transaction).is_some_and(|txn| txn.heuristic)
    }

    /// Turns a heuristic abort, which is kept until the coordinator knows of it or also aborts, into an ordinary one.
    fn forget_heuristic(&mut self, transaction: TransactionId) {
        if let Some(txn) = self.transactions.get_mut(&transaction) {
            txn.heuristic = false;
        }
    }
}

/// Answers a COMMIT that contradicts this participant's heuristic abort.
fn report_damage(from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
    fx.note(Note::HeuristicDamage { transaction });
    // A peer that relays the decision is not the one to report to.
    let coordinator = match fx.params().variant {
        Variant::PaxosCommit => from,
        _ => coordinator_id(fx.node_config()).unwrap_or(from),
    };
    fx.send(coordinator, Message::HeuristicRollback { transaction });
}
