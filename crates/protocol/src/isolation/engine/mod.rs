//! Concurrency control over a multi-version table, independent of the network and the disk.

mod conflicts;
mod locks;

pub use conflicts::Conflicts;
use faultscope_core::collections::{VecMap, VecSet};
pub use locks::{Lock, LockMode, LockTable};

use super::note::Note;
use super::params::{DeadlockPolicy, Level, Params, Rule, Scenario};
use super::statement::{AbortReason, Key, Statement, TxnId, Version};

/// An open transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The position of its first attempt in the order of beginning. Lower is older.
    pub age: u64,
    /// The timestamp of the last commit that it sees, if it has a snapshot.
    pub snapshot_ts: Option<u64>,
    /// The statement that is waiting for a lock.
    pub statement: Option<Statement>,
    /// The rows for which it reads its own version.
    changed: VecSet<Key>,
    /// InnoDB's cost of rolling it back: its undo records and row lock structures.
    weight: u32,
}

/// A table with its locks and open transactions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Engine {
    /// The timestamp of the latest commit, which is also the number of commits.
    pub commit_ts: u64,
    /// The open transactions.
    pub active: VecMap<TxnId, Transaction>,
    /// The row locks.
    pub locks: LockTable,
    /// The state of SSI.
    pub conflicts: Conflicts,
    /// The versions of each key. The first is committed and old enough for every snapshot.
    rows: Vec<Vec<Version>>,
    begun: u64,
    /// The age of each session's failed transaction. Its retry inherits it, and so cannot starve.
    retry_ages: VecMap<u16, u64>,
}

impl Engine {
    /// Creates the default table, with the initial values of `scenario`.
    pub fn new(scenario: Scenario) -> Self {
        Self::with_keys(scenario, &Key::ALL)
    }

    /// Creates a table with the rows `keys`, which must be in the order of their indices.
    pub(super) fn with_keys(scenario: Scenario, keys: &[Key]) -> Self {
        let initial = |key| Version {
            key,
            value: scenario.initial_value(key),
            number: 1,
            writer: None,
            commit_ts: Some(0),
        };
        Self {
            commit_ts: 0,
            active: VecMap::new(),
            locks: LockTable::default(),
            conflicts: Conflicts::default(),
            rows: keys.iter().map(|&key| vec![initial(key)]).collect(),
            begun: 0,
            retry_ages: VecMap::new(),
        }
    }

    /// Returns the retained versions of a row, oldest first. Only the last can be uncommitted.
    pub fn versions(&self, key: Key) -> &[Version] {
        &self.rows[usize::from(key.index)]
    }

    /// Returns the latest committed version of a row.
    pub fn committed(&self, key: Key) -> Version {
        self.latest(key, |version| version.commit_ts.is_some())
    }

    /// Runs a statement, beginning `txn` unless it is open, and then every waiting statement that can proceed.
    /// Returns what happened, in order. Does nothing if `txn` is waiting.
    pub fn execute(&mut self, txn: TxnId, statement: Statement, params: &Params) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.is_waiting(txn) {
            return notes;
        }
        self.start(txn, &statement, params, &mut notes);
        // An update reads its row first, even if it then waits or fails.
        for &key in statement.keys() {
            let version = self.visible(txn, key, params);
            let successor = self.versions(key).iter().find(|next| next.number > version.number);
            self.conflicts.read(txn, version, successor.and_then(|next| next.writer), &mut notes);
        }
        if statement != Statement::Abort && self.conflicts.is_doomed(txn) {
            self.roll_back(txn, AbortReason::Dependencies, &mut notes);
        }
        let is_first_lock = self.locks.iter().all(|lock| lock.txn != txn);
        self.proceed(txn, params, &mut notes);
        if let (Statement::Write(..), Some(transaction)) = (&statement, self.active.get_mut(&txn)) {
            // InnoDB's locks on one page share a structure, except for those that have to wait.
            transaction.weight += u32::from(is_first_lock || transaction.statement.is_some());
        }
        self.settle(params, &mut notes);
        if let Some(&blocker) = self.locks.blockers(txn).first() {
            notes.push(Note::Waiting { txn, statement, blocker });
        }
        notes
    }

    /// Aborts those of `txns` that are open, and runs every waiting statement that can then proceed.
    pub(super) fn abort(&mut self, txns: &[TxnId], reason: AbortReason, params: &Params) -> Vec<Note> {
        let mut notes = Vec::new();
        for &txn in txns {
            self.roll_back(txn, reason, &mut notes);
        }
        self.settle(params, &mut notes);
        notes
    }

    /// Returns whether a statement of `txn` is waiting for a lock.
    pub fn is_waiting(&self, txn: TxnId) -> bool {
        self.active.get(&txn).is_some_and(|transaction| transaction.statement.is_some())
    }

    /// Makes `statement` current. Begins the transaction and takes its snapshot if they are due.
    fn start(&mut self, txn: TxnId, statement: &Statement, params: &Params, notes: &mut Vec<Note>) {
        let transaction = self.active.entry(txn).or_insert_with(|| {
            notes.push(Note::Began { txn });
            self.begun += 1;
            Transaction {
                age: self.retry_ages.remove(&txn.session).unwrap_or(self.begun),
                ..Transaction::default()
            }
        });
        transaction.statement = Some(statement.clone());
        let needs_snapshot = match params.level {
            Level::RepeatableRead | Level::Serializable => true,
            Level::MysqlRepeatableRead => matches!(statement, Statement::Read(_)),
            Level::ReadUncommitted | Level::ReadCommitted | Level::TwoPhaseLocking => false,
        };
        if needs_snapshot && transaction.snapshot_ts.is_none() {
            transaction.snapshot_ts = Some(self.commit_ts);
            notes.push(Note::Snapshot { txn, snapshot_ts: self.commit_ts });
            if params.level == Level::Serializable && params.is_enabled(Rule::DangerousStructure) {
                self.conflicts.begin(txn, self.commit_ts);
            }
        }
    }

    fn latest(&self, key: Key, is_visible: impl Fn(&Version) -> bool) -> Version {
        let versions = self.versions(key);
        versions[versions.iter().rposition(is_visible).unwrap_or(0)]
    }

    /// Returns the version that a read by `txn` sees.
    fn visible(&self, txn: TxnId, key: Key, params: &Params) -> Version {
        let transaction = self.active.get(&txn);
        let snapshot_ts =
            transaction.and_then(|open| open.snapshot_ts).filter(|_| params.is_enabled(Rule::Snapshot));
        let sees_uncommitted = params.level == Level::ReadUncommitted
            || !params.is_enabled(Rule::ReadCommitted)
            || transaction.is_some_and(|open| open.changed.contains(&key));
        self.latest(key, |version| {
            version.commit_ts.map_or(sees_uncommitted, |ts| ts <= snapshot_ts.unwrap_or(self.commit_ts))
        })
    }

    /// Runs the current statement of `txn` until it completes, fails or has to wait.
    fn proceed(&mut self, txn: TxnId, params: &Params, notes: &mut Vec<Note>) {
        match self.active.get(&txn).and_then(|transaction| transaction.statement.clone()) {
            Some(Statement::Read(keys)) => self.read(txn, &keys, params, notes),
            Some(Statement::Write(key, value)) => self.write(txn, key, value, params, notes),
            Some(Statement::Commit) => self.commit(txn, notes),
            Some(Statement::Abort) => self.roll_back(txn, AbortReason::Rollback, notes),
            None => {}
        }
    }

    fn read(&mut self, txn: TxnId, keys: &[Key], params: &Params, notes: &mut Vec<Note>) {
        let Some(transaction) = self.active.get_mut(&txn) else { return };
        let needs_locks = params.level == Level::TwoPhaseLocking;
        if needs_locks && !keys.iter().all(|&key| self.locks.acquire(txn, key, LockMode::Shared)) {
            return;
        }
        transaction.statement = None;
        notes.push(Note::Read {
            txn,
            versions: keys.iter().map(|&key| self.visible(txn, key, params)).collect(),
        });
        if !params.is_enabled(Rule::HoldReadLocks) {
            self.locks.release(txn, LockMode::Shared);
        }
    }

    fn write(&mut self, txn: TxnId, key: Key, value: i32, params: &Params, notes: &mut Vec<Note>) {
        let (old, current) = (self.committed(key), self.latest(key, |_| true));
        let Some(transaction) = self.active.get_mut(&txn) else { return };
        let is_mysql = params.level == Level::MysqlRepeatableRead;
        let is_stale = transaction.snapshot_ts.is_some_and(|ts| old.commit_ts > Some(ts));
        if is_stale && !is_mysql && params.is_enabled(Rule::FirstUpdaterWins) {
            return self.roll_back(txn, AbortReason::ConcurrentUpdate, notes);
        }
        if !self.locks.acquire(txn, key, LockMode::Exclusive) {
            return;
        }
        self.conflicts.write(txn, old, notes);
        if self.conflicts.is_doomed(txn) {
            return self.roll_back(txn, AbortReason::Dependencies, notes);
        }
        transaction.statement = None;
        // MySQL skips an update that changes nothing, so the transaction still reads the row from its snapshot.
        if !is_mysql || value != current.value {
            transaction.changed.insert(key);
            transaction.weight += 1;
        }
        let version = Version { key, value, number: old.number + 1, writer: Some(txn), commit_ts: None };
        let versions = &mut self.rows[usize::from(key.index)];
        versions.pop_if(|own| own.commit_ts.is_none());
        versions.push(version);
        notes.push(Note::Wrote { txn, version });
    }

    fn commit(&mut self, txn: TxnId, notes: &mut Vec<Note>) {
        self.active.remove(&txn);
        self.commit_ts += 1;
        notes.push(Note::Committed { txn, commit_ts: self.commit_ts });
        self.end(txn, Some(self.commit_ts), notes);
    }

    fn roll_back(&mut self, txn: TxnId, reason: AbortReason, notes: &mut Vec<Note>) {
        let Some(Transaction { age, statement, .. }) = self.active.remove(&txn) else { return };
        if reason != AbortReason::Rollback {
            self.retry_ages.insert(txn.session, age);
        }
        notes.push(Note::Aborted { txn, reason, statement });
        self.end(txn, None, notes);
    }

    /// Commits or discards the versions of `txn`, releases its locks, and removes versions that nobody can read.
    fn end(&mut self, txn: TxnId, commit_ts: Option<u64>, notes: &mut Vec<Note>) {
        self.locks.release(txn, LockMode::Exclusive);
        self.conflicts.end(txn, commit_ts, notes);
        let horizon_ts =
            self.active.values().filter_map(|open| open.snapshot_ts).min().unwrap_or(self.commit_ts);
        for versions in &mut self.rows {
            let own = versions.pop_if(|last| last.commit_ts.is_none() && last.writer == Some(txn));
            versions.extend(commit_ts.and(own).map(|version| Version { commit_ts, ..version }));
            // One dead version stays, as it would until the next vacuum.
            while versions.get(2).and_then(|version| version.commit_ts).is_some_and(|ts| ts <= horizon_ts) {
                versions.remove(0);
            }
        }
    }

    /// Resumes statements and resolves deadlocks until every remaining request has to wait.
    fn settle(&mut self, params: &Params, notes: &mut Vec<Note>) {
        loop {
            let waiters: Vec<TxnId> = self.locks.requests().map(|lock| lock.txn).collect();
            if let Some(&txn) = waiters.iter().find(|&&txn| self.locks.blockers(txn).is_empty()) {
                let is_mysql = params.level == Level::MysqlRepeatableRead;
                let promoted = if is_mysql { self.locks.promote_most_blocking(txn) } else { None };
                self.proceed(promoted.unwrap_or(txn), params, notes);
            } else if params.is_enabled(Rule::ResolveDeadlocks)
                && let Some((victim, reason)) =
                    waiters.iter().rev().find_map(|&txn| self.victim(txn, params, notes))
            {
                self.roll_back(victim, reason, notes);
            } else {
                return;
            }
        }
    }

    /// Returns the transaction that must abort because `waiter` is blocked, if any.
    fn victim(&self, waiter: TxnId, params: &Params, notes: &mut Vec<Note>) -> Option<(TxnId, AbortReason)> {
        let age = |txn| self.active.get(&txn).map(|open| open.age);
        let mut blockers = self.locks.blockers(waiter).into_iter();
        match params.deadlocks {
            DeadlockPolicy::WaitDie => {
                blockers.any(|txn| age(txn) < age(waiter)).then_some((waiter, AbortReason::WaitDie))
            }
            DeadlockPolicy::WoundWait => {
                Some((blockers.find(|&txn| age(txn) > age(waiter))?, AbortReason::WoundWait))
            }
            DeadlockPolicy::Detect => {
                let cycle = self.locks.cycle(waiter)?;
                let victim =
                    if params.level == Level::MysqlRepeatableRead { self.lightest(&cycle)? } else { waiter };
                notes.push(Note::Deadlock { cycle });
                Some((victim, AbortReason::Deadlock))
            }
        }
    }

    /// Returns InnoDB's victim: the lightest transaction. Ties go to the one that closed the cycle, and then to
    /// those that wait for it.
    fn lightest(&self, cycle: &[TxnId]) -> Option<TxnId> {
        let candidates = cycle.first().into_iter().chain(cycle.iter().rev());
        candidates.copied().min_by_key(|txn| self.active.get(txn).map(|open| open.weight))
    }
}
