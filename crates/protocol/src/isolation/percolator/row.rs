//! The server of one row, with its `data`, `lock` and `write` columns.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;

use super::message::{Lock, Message, Note, TransactionStatus};
use super::params::{INITIAL_BALANCES, INITIAL_COMMIT_TS, ROWS, Rule};
use super::{Fx, Percolator};

/// The number of write records kept. No secondary lock can outlive its primary's record, because every transfer
/// needs both rows, so none commits while that lock remains.
const MAX_VERSIONS: usize = 4;

/// A row. All of it is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Row {
    /// Balances in dollars, by start timestamp. One is visible only if a write record points to it.
    pub data: VecMap<u64, u64>,
    /// The lock of the transaction that has prewritten the row.
    pub lock: Option<Lock>,
    /// The write records: start timestamps by commit timestamp.
    pub write: VecMap<u64, u64>,
    /// The latest start timestamp that was cleaned up, or 0. No transaction up to it may take the lock.
    pub rollback_ts: u64,
}

impl Row {
    /// Returns the row that `server`, one of [`ROWS`], has before its first write.
    pub fn initial(server: NodeId) -> Self {
        let mut row = Self::default();
        row.data.insert(INITIAL_COMMIT_TS - 1, INITIAL_BALANCES[usize::from(server != ROWS[0])]);
        row.write.insert(INITIAL_COMMIT_TS, INITIAL_COMMIT_TS - 1);
        row
    }

    /// Returns whether the transaction that started at `start_ts` holds the lock.
    pub fn is_locked_by(&self, start_ts: u64) -> bool {
        self.lock.is_some_and(|lock| lock.start_ts == start_ts)
    }

    pub(super) fn handle(&mut self, from: NodeId, request: Message, fx: &mut Fx<'_>) {
        let response = match request {
            Message::Get { start_ts } => self.get(start_ts, fx),
            Message::Prewrite { lock, balance } => self.prewrite(lock, balance, fx),
            Message::Commit { start_ts, commit_ts, is_primary } => {
                self.commit(start_ts, commit_ts, is_primary, fx)
            }
            Message::Cleanup { start_ts } => self.clean_up(start_ts, fx),
            _ => return,
        };
        fx.send(from, response);
    }

    fn get(&self, start_ts: u64, fx: &Fx<'_>) -> Message {
        let waits = fx.params().is_enabled(Rule::WaitForLocks);
        if let Some(lock) = self.lock.filter(|lock| waits && lock.start_ts <= start_ts) {
            return Message::Locked { start_ts, lock };
        }
        match self.write.range(..=start_ts).rev().find_map(|(_, data_ts)| self.data.get(data_ts)) {
            Some(&balance) => Message::Value { start_ts, balance },
            None => Message::TooOld { start_ts },
        }
    }

    fn prewrite(&mut self, lock: Lock, balance: u64, fx: &mut Fx<'_>) -> Message {
        let (start_ts, params) = (lock.start_ts, fx.params());
        if self.is_locked_by(start_ts) {
            return Message::PrewriteOk { start_ts };
        }
        if self.lock.is_some()
            || (params.is_enabled(Rule::PrewriteConflict) && self.write.keys().any(|&ts| ts >= start_ts))
            || (params.is_enabled(Rule::RememberRollback) && start_ts <= self.rollback_ts)
        {
            return Message::Conflict { start_ts };
        }
        self.data.retain(|data_ts, _| self.write.values().any(|ts| ts == data_ts));
        self.data.insert(start_ts, balance);
        self.lock = Some(lock);
        self.persist(Note::Prewritten { lock, balance }, fx);
        Message::PrewriteOk { start_ts }
    }

    fn commit(&mut self, start_ts: u64, commit_ts: u64, is_primary: bool, fx: &mut Fx<'_>) -> Message {
        let is_unchecked = is_primary && !fx.params().is_enabled(Rule::CheckPrimaryLock);
        if self.unlock(start_ts) || (is_unchecked && !self.write.contains_key(&commit_ts)) {
            self.write.insert(commit_ts, start_ts);
            if self.write.len() > MAX_VERSIONS
                && let Some((_, data_ts)) = self.write.pop_first()
            {
                self.data.remove(&data_ts);
            }
            self.persist(Note::WriteRecorded { start_ts, commit_ts, is_primary }, fx);
        }
        self.status(start_ts)
    }

    /// A transaction without a lock needs no rollback record: it prewrote its primary before anyone could learn of
    /// it, so it has already committed or been rolled back.
    fn clean_up(&mut self, start_ts: u64, fx: &mut Fx<'_>) -> Message {
        if self.unlock(start_ts) {
            self.rollback_ts = self.rollback_ts.max(start_ts);
            self.persist(Note::LockRemoved { start_ts }, fx);
        }
        self.status(start_ts)
    }

    /// Removes the transaction's lock, and returns whether it held one.
    fn unlock(&mut self, start_ts: u64) -> bool {
        self.lock.take_if(|lock| lock.start_ts == start_ts).is_some()
    }

    fn status(&self, start_ts: u64) -> Message {
        let status = match self.write.iter().find(|&(_, &ts)| ts == start_ts) {
            Some((&commit_ts, _)) => TransactionStatus::Committed { commit_ts },
            None if self.write.keys().any(|&ts| ts < start_ts) => TransactionStatus::RolledBack,
            None => TransactionStatus::Unknown,
        };
        Message::Status { start_ts, status }
    }

    fn persist(&self, note: Note, fx: &mut Fx<'_>) {
        fx.persist_forced(Some(Percolator::Row(self.clone())));
        fx.note(note);
    }
}
