//! What the diagram remembers: the latest snapshot and note, and how far a crashed client got.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{CLIENTS, Ending, Note, Percolator, Transaction};

use crate::percolator::query::{self, TOTAL};
use crate::percolator::{Step, World};

#[derive(Clone, Default)]
pub(crate) struct Recent {
    /// Each client's latest transaction.
    pub(super) transactions: [Transaction; 2],
    /// The timestamp and balances of the first inconsistent snapshot, or else of the latest.
    pub(super) snapshot: Option<(u64, [u64; 2])>,
    pub(super) note: Option<(NodeId, Note)>,
}

impl History<Percolator> for Recent {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        if let Some(client) = query::client(world, id) {
            self.transactions[usize::from(id != CLIENTS[0])] = client.transaction;
        }
        for &note in step.notes().filter(|note| !matches!(note, Note::Ended { ending: Ending::Read, .. })) {
            self.note = Some((id, note));
            if let Note::SnapshotRead { start_ts, balances } = note
                && self.snapshot.is_none_or(|(_, [bob, joe])| bob + joe == TOTAL)
            {
                self.snapshot = Some((start_ts, balances));
            }
        }
    }
}
