//! A compact map from log slots to values.

use std::hash::{Hash, Hasher};

use faultscope_core::collections::PersistentMap;

/// The number of consecutive slots that share a tree node, which is larger than a value.
const CHUNK_SLOTS: u64 = 8;

type Chunk<T> = [Option<T>; CHUNK_SLOTS as usize];

/// A map keyed by 1-based slot, for keys that are mostly consecutive. Clones share structure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BySlot<T> {
    chunks: PersistentMap<u64, Chunk<T>>,
    len: u64,
}

impl<T> BySlot<T> {
    /// Returns the number of values.
    pub fn len(&self) -> usize {
        self.len as usize
    }

    /// Returns whether the map has no values.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the value in `slot`.
    pub fn get(&self, slot: u64) -> Option<&T> {
        self.chunks.get(&(slot / CHUNK_SLOTS))?[(slot % CHUNK_SLOTS) as usize].as_ref()
    }

    /// Returns whether `slot` has a value.
    pub fn contains(&self, slot: u64) -> bool {
        self.get(slot).is_some()
    }

    /// Iterates over the slots and their values in slot order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u64, &T)> {
        self.iter_from(0)
    }

    /// Iterates in slot order over the slots from `first` on, and their values.
    pub fn iter_from(&self, first: u64) -> impl DoubleEndedIterator<Item = (u64, &T)> {
        let slots = self.chunks.range(first / CHUNK_SLOTS..).flat_map(|(&number, chunk)| {
            let values = chunk.iter().enumerate();
            values.filter_map(move |(offset, value)| {
                Some((number * CHUNK_SLOTS + offset as u64, value.as_ref()?))
            })
        });
        slots.filter(move |&(slot, _)| slot >= first)
    }
}

impl<T: Copy> BySlot<T> {
    /// Sets the value in `slot`.
    pub fn insert(&mut self, slot: u64, value: T) {
        let number = slot / CHUNK_SLOTS;
        let mut chunk = self.chunks.get(&number).copied().unwrap_or_default();
        self.len += u64::from(chunk[(slot % CHUNK_SLOTS) as usize].replace(value).is_none());
        self.chunks.insert(number, chunk);
    }
}

impl<T> Default for BySlot<T> {
    fn default() -> Self {
        Self { chunks: PersistentMap::new(), len: 0 }
    }
}

/// Hashes like any other map of the same entries.
impl<T: Hash> Hash for BySlot<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len.hash(state);
        for entry in self.iter() {
            entry.hash(state);
        }
    }
}
