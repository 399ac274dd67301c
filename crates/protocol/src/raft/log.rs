//! The replicated log. Indexes start at 1, clones share structure, and entries covered by a snapshot are
//! discarded.

use std::fmt;
use std::sync::Arc;

use faultscope_core::collections::VecMap;
use faultscope_core::{NodeId, Shaped};
use rpds::VectorSync;
use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};

use super::membership_config::{MemberSet, MembershipConfig};

/// Returns a key's display name: `x`, `y`, `z`, then `k3` and so on.
pub fn key_name(key: u8) -> String {
    match key {
        0..=2 => char::from(b'x' + key).to_string(),
        _ => format!("k{key}"),
    }
}

pub(super) fn key_by_name<S: Serializer>(key: &u8, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&key_name(*key))
}

/// The state machine operation in a log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum LogOperation {
    /// Does nothing.
    Noop,
    /// Sets a key.
    Write {
        /// The issuing client, or the server itself for a command that the user submitted directly.
        client: NodeId,
        /// The 1-based serial number within the client's session.
        serial: u64,
        /// The key index, serialised by name.
        #[serde(serialize_with = "key_by_name")]
        key: u8,
        /// The new value.
        value: u32,
    },
    /// Reads a key as of this entry's position in the log.
    Read {
        /// The issuer of the command.
        client: NodeId,
        /// The 1-based serial number within the client's session.
        serial: u64,
        /// The key index, serialised by name.
        #[serde(serialize_with = "key_by_name")]
        key: u8,
    },
    /// Sets the cluster configuration. The latest such entry in a log applies, whether or not it is
    /// committed.
    Config {
        /// The issuer of the command.
        client: NodeId,
        /// The 1-based serial number within the client's session.
        serial: u64,
        /// The servers of the new configuration.
        members: MemberSet,
        /// The servers of the old configuration during joint consensus, otherwise empty.
        outgoing: MemberSet,
    },
}

// Logs hold many entries, so keep them small.
const _: () = assert!(size_of::<Entry>() == 24);

impl LogOperation {
    /// Returns the client and serial number, or `None` for a no-op.
    pub fn session(&self) -> Option<(NodeId, u64)> {
        match *self {
            Self::Noop => None,
            Self::Write { client, serial, .. }
            | Self::Read { client, serial, .. }
            | Self::Config { client, serial, .. } => Some((client, serial)),
        }
    }
}

/// A log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Entry {
    /// The term in which the leader received the entry.
    pub term: u64,
    /// The operation to apply.
    pub op: LogOperation,
}

/// The result of applying a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Value {
    /// A write was applied.
    Written,
    /// The value read, or `None` if the key was never written.
    Read(Option<u32>),
    /// The cluster's members after a membership change.
    Members(MemberSet),
}

/// The state that results from applying a log prefix.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Snapshot {
    /// The index of the last entry that the snapshot covers.
    pub last_included_index: u64,
    /// The term of the entry at `last_included_index`.
    pub last_included_term: u64,
    /// The key-value state machine.
    pub values: VecMap<u8, u32>,
    /// The serial number and result of each client's latest applied command.
    pub sessions: VecMap<NodeId, (u64, Value)>,
    /// The configuration as of `last_included_index`.
    pub config: MembershipConfig,
}

/// The number of entries per shared chunk. The first append after a clone copies half a chunk on average.
const CHUNK_LEN: usize = 32;

/// A Raft log. Cloning only increments two reference counts, which matters because every disk write and world
/// snapshot holds a copy.
///
/// Chunk boundaries depend only on indexes, so logs with the same entries compare equal.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Log {
    /// The index and term of the last entry covered by the snapshot, or zeros without one.
    snapshot: (u64, u64),
    /// Chunks of exactly [`CHUNK_LEN`] entries.
    full_chunks: VectorSync<Arc<[Entry]>>,
    /// The remaining entries, fewer than [`CHUNK_LEN`].
    tail: Arc<Vec<Entry>>,
}

impl Log {
    /// Creates an empty log that follows a snapshot ending at `index` and `term`.
    pub fn after_snapshot(index: u64, term: u64) -> Self {
        Self { snapshot: (index, term), ..Self::default() }
    }

    /// Returns the index of the last entry covered by the snapshot, or 0 without one.
    pub fn snapshot_index(&self) -> u64 {
        self.snapshot.0
    }

    /// Returns the term of the last entry covered by the snapshot, or 0 without one.
    pub fn snapshot_term(&self) -> u64 {
        self.snapshot.1
    }

    /// Returns the index of the last entry, even if it is compacted, or 0 if there is none.
    pub fn last_index(&self) -> u64 {
        self.snapshot.0 + self.len() as u64
    }

    /// Returns the term of the last entry, even if it is compacted, or 0 if there is none.
    pub fn last_term(&self) -> u64 {
        self.get(self.last_index()).map_or(self.snapshot.1, |entry| entry.term)
    }

    /// Returns the entry at the 1-based `index`, or `None` if it is compacted or out of range.
    pub fn get(&self, index: u64) -> Option<&Entry> {
        let offset = usize::try_from(index.checked_sub(self.snapshot.0 + 1)?).ok()?;
        match offset.checked_sub(self.full_chunks.len() * CHUNK_LEN) {
            Some(offset) => self.tail.get(offset),
            None => self.full_chunks.get(offset / CHUNK_LEN)?.get(offset % CHUNK_LEN),
        }
    }

    /// Returns the term at `index`, which is 0 at index 0. Returns `None` past the end or before the
    /// snapshot's last entry.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.snapshot.0 { Some(self.snapshot.1) } else { self.get(index).map(|entry| entry.term) }
    }

    /// Iterates over the uncompacted entries, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &Entry> {
        self.full_chunks.iter().flat_map(|chunk| chunk.iter()).chain(self.tail.iter())
    }

    /// Returns up to `max_entries` entries starting at `index`.
    pub fn entries_from(&self, index: u64, max_entries: u32) -> Vec<Entry> {
        let end = self.last_index().min(index.saturating_add(u64::from(max_entries)).saturating_sub(1));
        (index..=end).filter_map(|index| self.get(index)).copied().collect()
    }

    /// Returns the index of the first entry whose term is at least `term`, or one past the end if there is
    /// none.
    ///
    /// Uses binary search, since terms never decrease along a log.
    pub fn first_index_from_term(&self, term: u64) -> u64 {
        let (mut low, mut high) = (self.snapshot.0 + 1, self.last_index() + 1);
        while low < high {
            let middle = low + (high - low) / 2;
            if self.get(middle).is_some_and(|entry| entry.term < term) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Appends an entry.
    pub fn push(&mut self, entry: Entry) {
        match Arc::get_mut(&mut self.tail) {
            Some(tail) => tail.push(entry),
            None => {
                // Allocate once at full capacity; `make_mut` would clone and then reallocate.
                let mut tail = Vec::with_capacity(CHUNK_LEN);
                tail.extend_from_slice(&self.tail);
                tail.push(entry);
                self.tail = Arc::new(tail);
            }
        }
        if self.tail.len() >= CHUNK_LEN {
            self.full_chunks.push_back_mut(Arc::from(self.tail.as_slice()));
            self.tail = Arc::default();
        }
    }

    /// Discards the entries up to and including `index`. Does nothing if `index` is not in the log.
    pub fn compact_to(&mut self, index: u64) {
        let Some(term) = self.term_at(index) else { return };
        let mut rest = Self::after_snapshot(index, term);
        for index in index + 1..=self.last_index() {
            if let Some(entry) = self.get(index) {
                rest.push(*entry);
            }
        }
        *self = rest;
    }

    /// Removes the entry at `index` and all later ones. The compacted prefix is unaffected.
    pub fn truncate_from(&mut self, index: u64) {
        let keep = match usize::try_from(index.saturating_sub(self.snapshot.0 + 1)) {
            Ok(keep) if keep < self.len() => keep,
            _ => return,
        };
        let rest = self.full_chunks.get(keep / CHUNK_LEN).map_or(self.tail.as_slice(), |chunk| chunk);
        self.tail = Arc::new(rest.iter().take(keep % CHUNK_LEN).copied().collect());
        while self.full_chunks.len() > keep / CHUNK_LEN {
            self.full_chunks.drop_last_mut();
        }
    }

    fn len(&self) -> usize {
        self.full_chunks.len() * CHUNK_LEN + self.tail.len()
    }
}

impl Default for Log {
    fn default() -> Self {
        Self { snapshot: (0, 0), full_chunks: VectorSync::new_sync(), tail: Arc::default() }
    }
}

impl fmt::Debug for Log {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl Serialize for Log {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut log = serializer.serialize_struct("Log", 2)?;
        log.serialize_field("snapshot", &self.snapshot)?;
        log.serialize_field("entries", &Entries(self))?;
        log.end()
    }
}

struct Entries<'a>(&'a Log);

impl Serialize for Entries<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter())
    }
}

impl FromIterator<Entry> for Log {
    fn from_iter<I: IntoIterator<Item = Entry>>(entries: I) -> Self {
        let mut log = Self::default();
        for entry in entries {
            log.push(entry);
        }
        log
    }
}
