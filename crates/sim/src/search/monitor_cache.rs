//! Caches what a monitor becomes after an outcome of a transition.
//!
//! The outcome determines the steps that a monitor sees, and the state of their node. A monitor may also read the rest
//! of the world, so its reads are recorded when it runs, and the result is stored under the ids of the nodes that it
//! read. A deterministic function that finds the same values in everything it reads must return the same result. If it
//! read what no id describes, such as the messages in flight or the number of steps, it runs every time.

use std::hash::Hasher;

use super::compact::CompactState;
use super::hash_table::{HashTable, vec_bytes};
use crate::hash::{StableHasher, stable_hash};
use crate::world::ReadSet;

/// An unused element of [`MonitorCache::first_results`].
const NO_RESULT: (u32, u32) = (u32::MAX, 0);

/// The known results of monitors.
pub(super) struct MonitorCache {
    /// For each outcome and then each monitor, the first result that depended on no other node: the monitor's ids before
    /// and after. Most monitors seldom change, so these adjacent pairs answer most lookups.
    first_results: Vec<(u32, u32)>,
    /// The other results.
    entries: HashTable<Entry>,
    /// Whether each monitor has ever depended on the number of a step or a message.
    uses_numbers: Vec<bool>,
    /// The size at which `entries` is emptied, in bytes.
    max_bytes: u64,
}

/// A result, or the nodes whose ids are needed to find it.
#[derive(Clone, Copy, Default)]
struct Entry {
    /// Everything that this monitor has read after this outcome, in any state.
    reads: ReadSet,
    /// The monitor's next id, if `reads` is empty.
    next: u32,
}

impl MonitorCache {
    pub(super) fn new(monitors: usize, max_bytes: u64) -> Self {
        Self {
            first_results: Vec::new(),
            entries: HashTable::default(),
            uses_numbers: vec![false; monitors],
            max_bytes,
        }
    }

    /// Returns the id that the monitor at `index` has after `outcome`, if it is known.
    pub(super) fn get(&self, parent: &CompactState, index: usize, outcome: u32) -> Option<u32> {
        if self.uses_numbers[index] {
            return None;
        }
        if let Some(&(before, after)) = self.first_results.get(self.position(index, outcome))
            && before == parent.monitors[index]
        {
            return Some(after);
        }
        let key = entry_key(parent.monitors[index], outcome);
        let entry = self.entries.get(key)?;
        if entry.reads.is_empty() {
            return Some(entry.next);
        }
        Some(self.entries.get(key_with_nodes(key, entry.reads, parent)?)?.next)
    }

    /// Stores a monitor's next id, which depends on `reads` as well as on `outcome`.
    pub(super) fn insert(
        &mut self,
        parent: &CompactState,
        index: usize,
        outcome: u32,
        reads: ReadSet,
        next: u32,
    ) {
        let position = self.position(index, outcome);
        // Since its capacity doubles, the vector takes at most half of the limit.
        let fits = position as u64 * size_of_val(&NO_RESULT) as u64 <= self.max_bytes / 4;
        if fits && position >= self.first_results.len() {
            self.first_results.resize(position + 1, NO_RESULT);
        }
        if fits && reads.is_empty() && self.first_results[position] == NO_RESULT {
            self.first_results[position] = (parent.monitors[index], next);
            return;
        }
        if self.bytes() as u64 > self.max_bytes {
            self.entries = HashTable::default();
        }
        let key = entry_key(parent.monitors[index], outcome);
        let reads = self.entries.get(key).map_or(reads, |entry| entry.reads.union(reads));
        self.entries.insert(key, Entry { reads, next });
        if let Some(key) = key_with_nodes(key, reads, parent).filter(|_| !reads.is_empty()) {
            self.entries.insert(key, Entry { reads: ReadSet::default(), next });
        }
    }

    fn position(&self, index: usize, outcome: u32) -> usize {
        outcome as usize * self.uses_numbers.len() + index
    }

    /// Returns whether the results of the monitor at `index` may be cached.
    pub(super) fn is_enabled(&self, index: usize) -> bool {
        !self.uses_numbers[index]
    }

    /// Stops caching a monitor that depends on the number of a step or a message.
    pub(super) fn disable(&mut self, index: usize) {
        self.uses_numbers[index] = true;
    }

    /// Returns the size of the cache in bytes.
    pub(super) fn bytes(&self) -> usize {
        vec_bytes(&self.first_results) + self.entries.bytes()
    }
}

fn entry_key(monitor: u32, outcome: u32) -> u64 {
    stable_hash(&(u64::from(monitor) << 32 | u64::from(outcome)))
}

/// Extends a key by the ids of the nodes in `reads`. Returns `None` if they do not describe all that was read.
fn key_with_nodes(key: u64, reads: ReadSet, state: &CompactState) -> Option<u64> {
    if reads.contains(ReadSet::HISTORY) {
        return None;
    }
    let mut hasher = StableHasher::new(key);
    for (index, &id) in state.nodes.iter().enumerate() {
        if reads.contains(ReadSet::node(index)) {
            hasher.write_word(u64::from(id));
        }
    }
    Some(hasher.finish())
}
