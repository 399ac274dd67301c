//! Garbage collection of the transactions that their clients have closed. See "Stale messages" in [`crate::commit`].

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;

use super::Participant;
use super::transaction::replay_log;
use crate::commit::message::TransactionId;
use crate::commit::stable_storage::ParticipantDisk;
use crate::commit::{Params, Variant};

impl Participant {
    /// Returns whether `transaction` is below its client's low-water mark and so needs no vote.
    pub(super) fn is_closed(&self, transaction: TransactionId) -> bool {
        transaction.serial < self.disk.open_from.get(&transaction.client).copied().unwrap_or(0)
    }

    /// Discards the decided transactions of `client` below `serial`, keeping undecided and heuristic ones. The next write
    /// persists this together with the low-water mark that prevents their revival.
    pub(super) fn forget_closed(&mut self, client: NodeId, serial: u32, params: &Params) {
        if params.variant == Variant::PaxosCommit && self.written_disk().is_none() {
            self.written = Some(self.disk.clone());
        }
        let low_water_mark = self.disk.open_from.entry(client).or_default();
        *low_water_mark = serial.max(*low_water_mark);
        let closed: VecSet<TransactionId> = self
            .transactions
            .range(TransactionId { client, serial: 0 }..TransactionId { client, serial: *low_water_mark })
            .filter(|(_, txn)| txn.state.is_decided() && !txn.heuristic)
            .map(|(&transaction, _)| transaction)
            .collect();
        if closed.is_empty() {
            return;
        }
        self.transactions.retain(|transaction, _| !closed.contains(transaction));
        self.disk.log.forget(&closed);
    }

    /// Returns whether a crash would leave neither a record of a closed transaction nor the mark that closes it.
    pub(super) fn would_reopen(&self, transaction: TransactionId) -> bool {
        self.written_disk().is_some_and(|written| {
            let open_from = written.open_from.get(&transaction.client).copied().unwrap_or(0);
            transaction.serial >= open_from && !replay_log(written).contains_key(&transaction)
        })
    }

    /// Returns the disk as it was last written, if a low-water mark may have risen since.
    fn written_disk(&self) -> Option<&ParticipantDisk> {
        self.written.as_ref().filter(|written| written.log.last_lsn() == self.disk.log.last_lsn())
    }
}
