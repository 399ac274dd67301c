//! The statements of the current round, in the order in which the database ran them.
//!
//! A round begins only while no transaction is open, so no dependency cycle spans two rounds.

use faultscope_protocol::isolation::{AbortReason, Command, Isolation, Note, Statement, TxnId, Version};
use faultscope_sim::History;

use crate::query::{self, checker_id};
use crate::{Step, World, checker};

/// Enough for the longest schedule, even if every statement waits.
const MAX_ENTRIES: usize = 128;
/// Enough for one transaction per session of a schedule.
const MAX_TRANSACTIONS: usize = 9;

#[derive(Clone, PartialEq)]
pub(super) enum StatementResult {
    Read(Vec<Version>),
    Wrote(Version),
    WaitsFor(TxnId),
    Committed,
    Aborted(AbortReason),
}

/// One numbered step. A statement that waits has a second entry for its result.
#[derive(Clone)]
pub(super) struct Entry {
    pub(super) txn: TxnId,
    pub(super) statement: Statement,
    pub(super) outcome: StatementResult,
}

impl Entry {
    fn ends_transaction(&self) -> bool {
        matches!(self.outcome, StatementResult::Committed | StatementResult::Aborted(_))
    }
}

/// How many transactions each session had begun before it was last reset.
#[derive(Clone, Copy, Default)]
pub(super) struct Numbering([u32; MAX_TRANSACTIONS + 1]);

impl Numbering {
    /// Returns the id under which `txn` is shown. After a reset, a session's transactions count from 1 again.
    pub(super) fn shown(self, txn: TxnId) -> TxnId {
        let earlier = self.0.get(usize::from(txn.session)).filter(|&&earlier| earlier < txn.number);
        TxnId { number: txn.number - earlier.unwrap_or(&0), ..txn }
    }
}

/// The commits since the rows last got their initial values, of which a recovered database may know only some.
#[derive(Clone, Copy, Default)]
pub(super) struct Commits {
    kept: u64,
    pub(super) lost: u64,
}

#[derive(Clone, Default)]
pub(crate) struct Round {
    pub(super) numbering: Numbering,
    pub(super) entries: Vec<Entry>,
    /// The transactions, in the order in which they began.
    pub(super) transactions: Vec<TxnId>,
    /// The cycle of a deadlock, until the next transaction begins or commits.
    pub(super) deadlock: Vec<TxnId>,
    /// The timestamp at which the rows last got their initial values.
    pub(super) reset_ts: u64,
    /// Whether transactions of the round have been dropped to bound its size.
    pub(super) is_truncated: bool,
    pub(super) commits: Commits,
    /// Whether the latest step had a note. A result that is sent without one repeats an earlier result.
    pub(super) has_progressed: bool,
}

impl Round {
    /// Returns how `txn` ended, if it has.
    pub(super) fn end_of(&self, txn: TxnId) -> Option<&StatementResult> {
        let last = self.entries.iter().rfind(|entry| entry.txn == txn)?;
        last.ends_transaction().then_some(&last.outcome)
    }

    /// Returns whether a statement waited or failed, so that what ran differs from what was asked for.
    pub(super) fn was_altered(&self) -> bool {
        self.entries.iter().any(|entry| match entry.outcome {
            StatementResult::Aborted(reason) => reason != AbortReason::Rollback,
            _ => matches!(entry.outcome, StatementResult::WaitsFor(_)),
        })
    }

    /// Returns every version that was read, with its reader.
    pub(super) fn reads(&self) -> impl Iterator<Item = (TxnId, &Version)> {
        self.entries.iter().flat_map(|entry| {
            let versions =
                if let StatementResult::Read(versions) = &entry.outcome { &versions[..] } else { &[] };
            versions.iter().map(|version| (entry.txn, version))
        })
    }

    /// Returns the round as input for the checker. Steps are numbered from 1, as in the diagram.
    pub(super) fn operations(&self) -> checker::History {
        let mut history = checker::History::default();
        for (entry, step) in self.entries.iter().zip(1..) {
            let id = checker_id(entry.txn);
            match &entry.outcome {
                StatementResult::Read(versions) => {
                    for version in versions {
                        history.read(id, version.key.index, version.writer.map(checker_id), step);
                    }
                }
                StatementResult::Wrote(version) => history.write(id, version.key.index, step),
                StatementResult::WaitsFor(_) => {}
                StatementResult::Committed => history.commit(id),
                StatementResult::Aborted(_) => history.abort(id),
            }
        }
        history
    }

    fn begin(&mut self, txn: TxnId, world: World<'_>) {
        // A manual retry stays beside the failure that caused it.
        let is_repeat = |&earlier: &TxnId| {
            earlier.session == txn.session
                && (query::repeats(world) || self.end_of(earlier) == Some(&StatementResult::Committed))
        };
        let is_quiescent = self.transactions.iter().all(|&other| self.end_of(other).is_some());
        if is_quiescent && self.transactions.iter().any(is_repeat) {
            let Self { reset_ts, numbering, commits, .. } = *self;
            *self = Self { reset_ts, numbering, commits, ..Self::default() };
        }
        // A database that has lost its disk can reuse an id.
        self.remove(txn);
        self.transactions.push(txn);
        self.deadlock.clear();
    }

    fn remove(&mut self, txn: TxnId) {
        self.transactions.retain(|&other| other != txn);
        self.entries.retain(|entry| entry.txn != txn);
    }

    fn push(&mut self, txn: TxnId, statement: Statement, outcome: StatementResult) {
        if self.transactions.contains(&txn) && self.end_of(txn).is_none() {
            self.entries.push(Entry { txn, statement, outcome });
        }
        if self.entries.len() > MAX_ENTRIES || self.transactions.len() > MAX_TRANSACTIONS {
            // The first to end wrote the oldest versions, which the checker may treat as initial.
            let ended = self.entries.iter().find(|entry| entry.ends_transaction());
            self.remove(ended.map_or(self.transactions[0], |entry| entry.txn));
            self.is_truncated = true;
        }
    }

    fn recover(&mut self, committed: &[(TxnId, u64)]) {
        for txn in self.transactions.clone() {
            if committed.iter().any(|&(other, _)| other == txn) {
                self.push(txn, Statement::Commit, StatementResult::Committed);
            } else {
                self.push(txn, Statement::Abort, StatementResult::Aborted(AbortReason::Crash));
            }
        }
    }
}

impl History<Isolation> for Round {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        if step.command() == Some(&Command::Reset)
            && let Some(session) = step.node.and_then(|id| query::session(world.node(id)?))
            && let Some(earlier) = self.numbering.0.get_mut(usize::from(session.txn.session))
        {
            *earlier = session.txn.number - 1;
        }
        for note in step.notes() {
            match *note {
                // Session 0 is the database itself, which restores the rows on `reset`.
                Note::Committed { txn: TxnId { session: 0, .. }, commit_ts } => {
                    *self = Self { reset_ts: commit_ts, numbering: self.numbering, ..Self::default() };
                }
                Note::Began { txn } if txn.session > 0 => self.begin(txn, world),
                Note::Read { txn, ref versions } => {
                    let keys = versions.iter().map(|version| version.key).collect();
                    self.push(txn, Statement::Read(keys), StatementResult::Read(versions.clone()));
                }
                Note::Wrote { txn, version } => {
                    self.push(
                        txn,
                        Statement::Write(version.key, version.value),
                        StatementResult::Wrote(version),
                    );
                }
                Note::Waiting { txn, ref statement, blocker } => {
                    self.push(txn, statement.clone(), StatementResult::WaitsFor(blocker));
                }
                Note::Committed { txn, .. } => {
                    self.commits.kept += 1;
                    self.deadlock.clear();
                    self.push(txn, Statement::Commit, StatementResult::Committed);
                }
                Note::Aborted { txn, reason, ref statement } => {
                    self.push(
                        txn,
                        statement.clone().unwrap_or(Statement::Abort),
                        StatementResult::Aborted(reason),
                    );
                }
                Note::Deadlock { ref cycle } => self.deadlock.clone_from(cycle),
                Note::Recovered { commit_ts, ref committed } => {
                    self.reset_ts = self.reset_ts.min(commit_ts);
                    let kept = commit_ts - self.reset_ts;
                    self.commits.lost += self.commits.kept.saturating_sub(kept);
                    self.commits.kept = kept;
                    self.recover(committed);
                }
                _ => {}
            }
        }
        self.has_progressed = step.notes().next().is_some();
    }
}
