//! The durable form of a replica's log.

use std::hash::{Hash, Hasher};

use rpds::ListSync;

use super::BySlot;
use super::message::Entry;

/// The number of entries after which a journal takes a new checkpoint.
const CHECKPOINT_INTERVAL: usize = 32;

/// The chosen entries, as a checkpoint and those learned since.
///
/// A replica can learn faster than its disk writes, and every pending write holds a version of the log. Successive
/// journals differ by one list node, whereas successive maps differ by about a kilobyte. Journals compare and
/// hash as their [entries](Journal::entries).
#[derive(Clone, Debug, Default)]
pub struct Journal {
    checkpoint: BySlot<Entry>,
    recent: ListSync<(u64, Entry)>,
}

impl Journal {
    /// Returns all entries.
    pub fn entries(&self) -> BySlot<Entry> {
        let mut entries = self.checkpoint.clone();
        for &(slot, entry) in &self.recent {
            entries.insert(slot, entry);
        }
        entries
    }

    /// Records an entry that has just been inserted into `log`.
    pub(super) fn record(&mut self, slot: u64, entry: Entry, log: &BySlot<Entry>) {
        if self.recent.len() < CHECKPOINT_INTERVAL {
            self.recent.push_front_mut((slot, entry));
        } else {
            *self = Self { checkpoint: log.clone(), recent: ListSync::default() };
        }
    }
}

impl PartialEq for Journal {
    fn eq(&self, other: &Self) -> bool {
        self.entries() == other.entries()
    }
}

impl Eq for Journal {}

impl Hash for Journal {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.entries().hash(hasher);
    }
}
