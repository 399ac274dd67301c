//! Numbers the logs that a search meets, so that a set of logs fits into one integer.
//!
//! Each log also keeps its relations to the others as such sets. "Which of this server's possible logs let it vote for that
//! candidate?" is then a single intersection.

use std::ops::{BitAnd, Index};

use faultscope_protocol::raft::InitialState;

use crate::model::initial_logs::last_term;

/// An index into [`KnownLogs`].
pub(super) type LogId = usize;

/// The log without entries, which is numbered first.
pub(super) const EMPTY_LOG: LogId = 0;

/// The number of logs that a [`LogSet`] can tell apart.
const CAPACITY: usize = u128::BITS as usize;
// The empty log and every prefix of the given logs must fit.
const _: () = assert!(InitialState::MAX_SERVERS * InitialState::MAX_ENTRIES < CAPACITY);

/// A set of logs, with one bit for each [`LogId`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct LogSet(u128);

impl LogSet {
    pub(super) const NONE: Self = Self(0);
    pub(super) const ALL: Self = Self(u128::MAX);

    pub(super) fn only(log: LogId) -> Self {
        Self(1 << log)
    }

    pub(super) fn insert(&mut self, log: LogId) {
        self.0 |= 1 << log;
    }

    pub(super) fn contains(self, log: LogId) -> bool {
        self.0 & (1 << log) != 0
    }

    pub(super) fn is_empty(self) -> bool {
        self == Self::NONE
    }

    pub(super) fn is_subset(self, other: Self) -> bool {
        self.without(other).is_empty()
    }

    pub(super) fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Returns the logs in ascending order.
    pub(super) fn iter(self) -> impl Iterator<Item = LogId> {
        let mut bits = self.0;
        std::iter::from_fn(move || {
            if bits == 0 {
                return None;
            }
            let lowest = bits.trailing_zeros() as usize;
            // This clears the lowest bit.
            bits &= bits - 1;
            Some(lowest)
        })
    }
}

/// The intersection.
impl BitAnd for LogSet {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

/// A log and its relations to the known logs, including itself.
pub(super) struct KnownLog {
    /// The term of each entry.
    pub(super) entries: Vec<u64>,
    /// Whether the last entry is transient.
    is_transient: bool,
    pub(super) prefixes: LogSet,
    /// The logs that stay as they are when they receive this one. A transient log has none: its last entry stands for
    /// several, of which a later one may conflict with any extension.
    pub(super) extensions: LogSet,
    /// The logs whose owners would vote for a candidate with this one.
    pub(super) supporters: LogSet,
}

/// The empty log, the other prefixes of the given logs, and then logs with transient entries.
#[derive(Default)]
pub(super) struct KnownLogs(Vec<KnownLog>);

impl KnownLogs {
    pub(super) fn is_full(&self) -> bool {
        self.0.len() >= CAPACITY
    }

    /// Returns the id of a log, which is added if it is new. Its prefixes must be known, and there must be room for it.
    pub(super) fn intern(&mut self, entries: &[u64], is_transient: bool) -> LogId {
        if let Some(id) = self.0.iter().position(|known| known.entries == entries) {
            return id;
        }
        let id = self.0.len();
        let itself = LogSet::only(id);
        let mut new = KnownLog {
            entries: entries.to_vec(),
            is_transient,
            prefixes: itself,
            extensions: if is_transient { LogSet::NONE } else { itself },
            supporters: itself,
        };
        for (other_id, other) in self.0.iter_mut().enumerate() {
            if entries.starts_with(&other.entries) {
                new.prefixes.insert(other_id);
                if !other.is_transient {
                    other.extensions.insert(id);
                }
            }
            if rank(&other.entries) < rank(entries) {
                new.supporters.insert(other_id);
            } else {
                other.supporters.insert(id);
            }
        }
        self.0.push(new);
        id
    }
}

impl Index<LogId> for KnownLogs {
    type Output = KnownLog;

    fn index(&self, id: LogId) -> &KnownLog {
        &self.0[id]
    }
}

/// Returns what a voter compares to tell which log is more up to date (§5.4.1).
fn rank(log: &[u64]) -> (u64, usize) {
    (last_term(log), log.len())
}
