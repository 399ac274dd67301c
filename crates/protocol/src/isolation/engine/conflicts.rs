//! Serializable snapshot isolation (SSI): read-write dependencies and dangerous structures, as in PostgreSQL.
//!
//! Under snapshot isolation, every dependency cycle contains `reader` → `pivot` → `writer`, where both edges are
//! read-write dependencies between concurrent transactions and `writer` commits first. SSI aborts a transaction of
//! every such structure without looking for the rest of the cycle, so some aborts are unnecessary.

use faultscope_core::collections::VecMap;

use crate::isolation::note::Note;
use crate::isolation::statement::{Key, TxnId, Version};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Tracked {
    snapshot_ts: u64,
    commit_ts: Option<u64>,
    has_written: bool,
    is_doomed: bool,
}

/// The state of SSI. It ignores transactions at other levels.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Conflicts {
    transactions: VecMap<TxnId, Tracked>,
    /// The SIREAD locks, each on one version number of a row. They block nobody, and outlive a commit.
    reads: Vec<(TxnId, Key, u64)>,
    /// The read-write dependencies from reader to writer, oldest first.
    edges: Vec<(TxnId, TxnId)>,
}

impl Conflicts {
    /// Returns whether the next read, update or commit of `txn` will fail. It keeps its locks until then.
    pub fn is_doomed(&self, txn: TxnId) -> bool {
        self.transactions.get(&txn).is_some_and(|tracked| tracked.is_doomed)
    }

    pub(super) fn begin(&mut self, txn: TxnId, snapshot_ts: u64) {
        self.transactions.insert(txn, Tracked { snapshot_ts, ..Tracked::default() });
    }

    /// Records that `txn` read `version`, which `replaced_by` may have replaced already.
    pub(super) fn read(
        &mut self,
        txn: TxnId,
        version: Version,
        replaced_by: Option<TxnId>,
        notes: &mut Vec<Note>,
    ) {
        let read = (txn, version.key, version.number);
        if self.live(txn).is_some() && version.writer != Some(txn) && !self.reads.contains(&read) {
            self.reads.push(read);
        }
        if let Some(writer) = replaced_by {
            self.add_edge(txn, writer, notes);
        }
    }

    /// Records that `txn` replaces the version `old`.
    pub(super) fn write(&mut self, txn: TxnId, old: Version, notes: &mut Vec<Note>) {
        let Some(tracked) = self.transactions.get_mut(&txn) else { return };
        tracked.has_written = true;
        for (reader, key, number) in self.reads.clone() {
            if (key, number) == (old.key, old.number) {
                self.add_edge(reader, txn, notes);
            }
        }
    }

    /// Records a commit, or an abort if `commit_ts` is `None`.
    pub(super) fn end(&mut self, txn: TxnId, commit_ts: Option<u64>, notes: &mut Vec<Note>) {
        let Some(tracked) = self.transactions.remove(&txn) else { return };
        if commit_ts.is_some() {
            self.transactions.insert(txn, Tracked { commit_ts, ..tracked });
            self.doom_victims(notes);
        }
        // A new structure includes an open transaction, so its members are at most two overlaps away from one.
        let horizon_ts = self.oldest_snapshot_ts(self.oldest_snapshot_ts(u64::MAX));
        self.transactions.retain(|_, tracked| tracked.commit_ts.is_none_or(|ts| ts > horizon_ts));
        let is_tracked = |txn: &TxnId| self.transactions.contains_key(txn);
        self.reads.retain(|(reader, ..)| is_tracked(reader));
        self.edges.retain(|(reader, writer)| is_tracked(reader) && is_tracked(writer));
    }

    /// Returns the oldest snapshot among the transactions that had not committed by `at_ts`.
    fn oldest_snapshot_ts(&self, at_ts: u64) -> u64 {
        let later =
            self.transactions.values().filter(|tracked| tracked.commit_ts.is_none_or(|ts| ts > at_ts));
        later.map(|tracked| tracked.snapshot_ts).min().unwrap_or(at_ts)
    }

    fn live(&self, txn: TxnId) -> Option<&Tracked> {
        self.transactions.get(&txn).filter(|tracked| !tracked.is_doomed)
    }

    fn add_edge(&mut self, reader: TxnId, writer: TxnId, notes: &mut Vec<Note>) {
        let (Some(from), Some(to)) = (self.live(reader), self.live(writer)) else { return };
        let is_concurrent = from.commit_ts.is_none_or(|ts| ts > to.snapshot_ts);
        if reader != writer && is_concurrent && !self.edges.contains(&(reader, writer)) {
            self.edges.push((reader, writer));
            notes.push(Note::Conflict { reader, writer });
            self.doom_victims(notes);
        }
    }

    /// Breaks every dangerous structure. Older edges go first, and one victim may spare another.
    fn doom_victims(&mut self, notes: &mut Vec<Note>) {
        for &(pivot, writer) in &self.edges {
            for &(reader, _) in self.edges.iter().filter(|&&(_, to)| to == pivot) {
                if let Some(txn) = self.victim(reader, pivot, writer)
                    && let Some(tracked) = self.transactions.get_mut(&txn)
                {
                    tracked.is_doomed = true;
                    notes.push(Note::Doomed { txn, reader, pivot, writer });
                }
            }
        }
    }

    /// Returns the transaction to abort if `reader` → `pivot` → `writer` could be part of a cycle.
    fn victim(&self, reader: TxnId, pivot: TxnId, writer: TxnId) -> Option<TxnId> {
        let (first, middle, writer_ts) =
            (self.live(reader)?, self.live(pivot)?, self.live(writer)?.commit_ts?);
        // A read-only transaction depends only on those in its snapshot.
        let reader_ts = first.commit_ts.map(|ts| if first.has_written { ts } else { first.snapshot_ts });
        let is_writer_first = [reader_ts, middle.commit_ts].into_iter().flatten().all(|ts| writer_ts <= ts);
        is_writer_first.then_some(if middle.commit_ts.is_some() { reader } else { pivot })
    }
}
