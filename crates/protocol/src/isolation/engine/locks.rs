//! Row locks, their queues, and the wait-for graph.

use serde::Serialize;

use crate::isolation::statement::{Key, TxnId};

/// The mode of a lock, from weaker to stronger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum LockMode {
    /// A read lock, which is compatible with other read locks.
    Shared,
    /// A write lock.
    Exclusive,
}

/// A lock that is held or requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Lock {
    /// The holder or requester.
    pub txn: TxnId,
    /// The row.
    pub key: Key,
    /// The mode.
    pub mode: LockMode,
    /// Whether the lock is held.
    pub is_granted: bool,
}

/// All locks. Requests are granted in order, except that an upgrade waits only for the other holders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LockTable(Vec<Lock>);

impl LockTable {
    /// Returns the locks in the order of their requests. A transaction waits for at most one.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Lock> + Clone {
        self.0.iter()
    }

    /// Returns the transactions that `txn` waits for: first the holders, then those ahead in the queue.
    pub fn blockers(&self, txn: TxnId) -> Vec<TxnId> {
        let Some(request) = self.requests().find(|lock| lock.txn == txn) else { return Vec::new() };
        let is_upgrade = self.holds(txn, request.key, LockMode::Shared);
        let ahead = self.requests().take_while(|lock| !is_upgrade && lock.txn != txn);
        let mut blockers = Vec::new();
        for lock in self.iter().filter(|lock| lock.is_granted && lock.txn != txn).chain(ahead) {
            let conflicts = lock.key == request.key && lock.mode.max(request.mode) == LockMode::Exclusive;
            if conflicts && !blockers.contains(&lock.txn) {
                blockers.push(lock.txn);
            }
        }
        blockers
    }

    /// Returns a shortest cycle of the wait-for graph that starts at `txn`.
    pub fn cycle(&self, txn: TxnId) -> Option<Vec<TxnId>> {
        let mut paths = vec![vec![txn]];
        let mut next = 0;
        loop {
            let path = paths.get(next)?.clone();
            for blocker in self.blockers(*path.last()?) {
                if blocker == txn {
                    return Some(path);
                }
                if !paths.iter().any(|known| known.last() == Some(&blocker)) {
                    paths.push(path.iter().copied().chain([blocker]).collect());
                }
            }
            next += 1;
        }
    }

    /// Returns the requests that have not been granted, oldest first.
    pub(super) fn requests(&self) -> impl DoubleEndedIterator<Item = &Lock> {
        self.iter().filter(|lock| !lock.is_granted)
    }

    /// Requests a lock, or repeats the request, and returns whether it is held.
    pub(super) fn acquire(&mut self, txn: TxnId, key: Key, mode: LockMode) -> bool {
        if self.holds(txn, key, mode) {
            return true;
        }
        let request = Lock { txn, key, mode, is_granted: false };
        if !self.0.contains(&request) {
            self.0.push(request);
        }
        let is_granted = self.blockers(txn).is_empty();
        if is_granted {
            self.0.retain(|lock| (lock.txn, lock.key) != (txn, key));
            self.0.push(Lock { is_granted, ..request });
        }
        is_granted
    }

    /// Removes the locks and requests of `txn` that are no stronger than `mode`.
    pub(super) fn release(&mut self, txn: TxnId, mode: LockMode) {
        self.0.retain(|lock| lock.txn != txn || lock.mode > mode);
    }

    /// InnoDB's contention-aware scheduling: in the queue of the free row that `first` has requested, moves the
    /// transaction that blocks the most others to the front, and returns it. Ties go to the older request.
    pub(super) fn promote_most_blocking(&mut self, first: TxnId) -> Option<TxnId> {
        let key = self.requests().find(|lock| lock.txn == first)?.key;
        let queue = self.requests().filter(|lock| lock.key == key);
        let chosen = *queue.rev().max_by_key(|lock| self.blocked_count(lock.txn))?;
        self.0.retain(|lock| *lock != chosen);
        self.0.insert(0, chosen);
        Some(chosen.txn)
    }

    /// Counts those that wait, directly or not, for a write lock of `txn`, which must not be deadlocked.
    fn blocked_count(&self, txn: TxnId) -> u32 {
        let blocked = self.requests().filter(|lock| self.holds(txn, lock.key, LockMode::Exclusive));
        blocked.map(|lock| 1 + self.blocked_count(lock.txn)).sum()
    }

    fn holds(&self, txn: TxnId, key: Key, mode: LockMode) -> bool {
        self.iter().any(|lock| lock.is_granted && lock.txn == txn && lock.key == key && lock.mode >= mode)
    }
}
