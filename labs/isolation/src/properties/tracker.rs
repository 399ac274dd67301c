//! Feeds the database's notes to the checker, and forgets transactions that can join no further cycle.

use faultscope_core::collections::VecMap;
use faultscope_protocol::isolation::Note;

use crate::checker::{Finding, History, Scope, Status, TransactionId};
use crate::query::checker_id;

/// The recent history of the database.
#[derive(Clone, Default, Hash)]
pub(super) struct Tracker {
    pub(super) history: History,
    /// The number of notes recorded since the database was last idle.
    step: u64,
    /// The step at which each active transaction began.
    began: VecMap<TransactionId, u64>,
    /// The step at which each transaction ended, while one that overlapped it is active.
    ended: VecMap<TransactionId, u64>,
}

impl Tracker {
    /// Records a note, and returns the anomaly that it completes, if any.
    pub(super) fn record(&mut self, note: &Note) -> Option<Finding> {
        match note {
            Note::Began { txn } => {
                self.began.insert(checker_id(*txn), self.step);
            }
            Note::Read { txn, versions } => {
                for version in versions {
                    let writer = version.writer.map(checker_id);
                    self.history.read(checker_id(*txn), version.key.index, writer, self.step);
                }
            }
            Note::Wrote { txn, version } => {
                self.history.write(checker_id(*txn), version.key.index, self.step);
            }
            Note::Committed { txn, .. } => return self.end(&[checker_id(*txn)], &|_| true),
            Note::Aborted { txn, .. } => return self.end(&[checker_id(*txn)], &|_| false),
            Note::Recovered { committed, .. } => {
                let active: Vec<_> = self.began.keys().copied().collect();
                return self.end(&active, &|id| committed.iter().any(|&(txn, _)| checker_id(txn) == id));
            }
            _ => return None,
        }
        self.step += 1;
        None
    }

    fn end(
        &mut self,
        ids: &[TransactionId],
        has_committed: &dyn Fn(TransactionId) -> bool,
    ) -> Option<Finding> {
        for &id in ids {
            self.began.remove(&id);
            self.ended.insert(id, self.step);
            if has_committed(id) { self.history.commit(id) } else { self.history.abort(id) }
        }
        // A snapshot includes every earlier commit, so a new edge can only lead to a transaction that overlaps an
        // active one. A new cycle therefore consists of those and their successors.
        let recent: Vec<_> = self.ended.keys().copied().collect();
        let mut graph = self.history.graph(Scope::Committed);
        graph.retain_reachable(&recent);
        self.history.transactions.retain(|transaction| {
            transaction.status == Status::Active
                || recent.contains(&transaction.id)
                || graph.nodes.contains(&transaction.id)
        });
        match self.began.values().min() {
            Some(oldest) => self.ended.retain(|_, step| *step > *oldest),
            None => *self = Self::default(),
        }
        graph.retain_reachable(ids);
        graph.verdict().err()
    }
}
