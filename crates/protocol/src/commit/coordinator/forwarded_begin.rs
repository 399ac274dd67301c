//! Transactions that begin at a participant, which forwards the client's BEGIN as its YES vote.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;

use super::transaction::{CoordinatorTransaction, Phase};
use super::{Changes, Coordinator};
use crate::commit::message::TransactionId;
use crate::commit::{NodeEffects, Variant};

impl Coordinator {
    /// Requests the votes of all participants but `forwarder`, and counts its YES.
    pub(super) fn request_remaining_votes(
        &mut self,
        forwarder: NodeId,
        transaction: TransactionId,
        mut changes: Changes,
        fx: &mut NodeEffects<'_>,
    ) {
        let participants = changes.keys().copied().collect();
        changes.remove(&forwarder);
        self.request_votes(transaction, changes, fx);
        match fx.params().variant {
            Variant::PaxosCommit => self.accept_forwarded_vote(forwarder, transaction, participants, fx),
            _ => self.on_yes(forwarder, transaction, fx),
        }
    }

    /// Prevents a BEGIN that is still in flight from starting a transaction that was presumed aborted.
    pub(super) fn reject_late_begin(&mut self, transaction: TransactionId) {
        let aborted = CoordinatorTransaction::in_phase(Phase::Aborted, &VecSet::new());
        self.transactions.insert(transaction, aborted);
    }
}
