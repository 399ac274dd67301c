//! The coordinator's interface to clients. It begins each transaction at most once, reports the outcome, and discards
//! the transaction once its client has closed it. See "Stale messages" in [`crate::commit`].

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;

use super::transaction::CoordinatorTransaction;
use super::{Changes, Coordinator};
use crate::commit::message::{AccountChange, Decision, Message, TransactionId, TransferPart};
use crate::commit::note::Note;
use crate::commit::{COORDINATOR, NodeEffects, Rule, Variant, participant_ids};

impl Coordinator {
    /// Begins the transaction if it is new, and repeats its outcome if it is decided.
    pub(super) fn on_begin(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        incarnation: u32,
        open_from: u32,
        parts: &[TransferPart],
        fx: &mut NodeEffects<'_>,
    ) {
        let is_participant = parts.iter().any(|part| part.participant == from);
        if from != transaction.client && !is_participant {
            return;
        }
        if incarnation > self.disk.incarnation && fx.node_config().role == COORDINATOR {
            // A lost disk has reset the boot count. Clients never lower theirs, so every BEGIN would be stale.
            self.disk.incarnation = incarnation.saturating_add(1);
            self.persist_forced(fx);
        }
        self.advance_low_water_mark(transaction.client, open_from);
        if transaction.serial < self.open_from(transaction.client) {
            return; // Stale: the client is no longer waiting.
        }
        if let Some(txn) = self.transactions.get(&transaction) {
            if let Some(decision) = txn.decision() {
                self.send_outcome(transaction, decision, fx);
            }
        } else if self.disk.forgotten.contains(transaction) {
            // Paxos Commit only: all participants have the outcome and the acceptors have discarded it.
        } else if incarnation == self.disk.incarnation || !fx.params().is_enabled(Rule::BeginOnce) {
            self.begin(from, transaction, parts, fx);
        } else if fx.params().variant == Variant::PaxosCommit {
            // Paxos Commit only: an earlier incarnation may have begun it, which the acceptors can tell.
            fx.note(Note::StaleBegin { transaction });
            self.take_over(transaction, changes_by_participant(parts).into_keys().collect(), fx);
        } else {
            // Addressed to an earlier incarnation that left no commit record, so presumed aborted.
            fx.note(Note::StaleBegin { transaction });
            self.send_outcome(transaction, Decision::Abort, fx);
            if from != transaction.client {
                fx.send(from, Message::Abort { transaction });
            }
        }
    }

    fn begin(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        parts: &[TransferPart],
        fx: &mut NodeEffects<'_>,
    ) {
        if !fx.params().is_enabled(Rule::Begin) {
            return;
        }
        let changes = changes_by_participant(parts);
        let known = participant_ids(fx.node_config());
        if changes.is_empty() || !changes.keys().all(|participant| known.contains(participant)) {
            return; // Unreachable from a valid client.
        }
        self.transactions.insert(transaction, CoordinatorTransaction::collecting(changes.keys().copied()));
        if from == transaction.client {
            self.request_votes(transaction, changes, fx);
        } else {
            self.request_remaining_votes(from, transaction, changes, fx);
        }
    }

    pub(super) fn send_outcome(
        &self,
        transaction: TransactionId,
        decision: Decision,
        fx: &mut NodeEffects<'_>,
    ) {
        // Clients track only the original coordinator's incarnation.
        let incarnation = if fx.node_config().role == COORDINATOR { self.disk.incarnation } else { 0 };
        fx.send(transaction.client, Message::Outcome { transaction, decision, incarnation });
    }

    /// Raises the client's low-water mark to `open_from` and discards finished transactions below it.
    pub(super) fn advance_low_water_mark(&mut self, client: NodeId, open_from: u32) {
        let low_water_mark = self.open_from.entry(client).or_default();
        if open_from > *low_water_mark {
            *low_water_mark = open_from;
            self.forget_closed(client);
        }
    }

    pub(super) fn open_from(&self, client: NodeId) -> u32 {
        self.open_from.get(&client).copied().unwrap_or(0)
    }

    pub(super) fn forget_closed(&mut self, client: NodeId) {
        let open_from = self.open_from(client);
        let closed: VecSet<TransactionId> = self
            .transactions
            .range(TransactionId { client, serial: 0 }..TransactionId { client, serial: open_from })
            .filter(|(_, txn)| txn.has_ended())
            .map(|(&transaction, _)| transaction)
            .collect();
        if closed.is_empty() {
            return;
        }
        self.transactions.retain(|transaction, _| !closed.contains(transaction));
        self.disk.log.forget(&closed);
    }
}

fn changes_by_participant(parts: &[TransferPart]) -> Changes {
    let mut changes = Changes::new();
    for &TransferPart { participant, account, amount } in parts {
        changes.entry(participant).or_default().push(AccountChange { account, amount });
    }
    changes
}
