//! An open-addressing table keyed by 64-bit hashes, whose order never affects results.

/// The base-2 logarithm of the number of shards. Shards grow one at a time, so the table is never in memory twice.
const SHARD_BITS: u32 = 6;

/// A map from well-mixed hashes to small values. The keys 0 and 1 are not distinguished.
#[derive(Default)]
pub(super) struct HashTable<V> {
    shards: Vec<Shard<V>>,
    slot_count: usize,
}

/// The entries whose keys have the same high bits.
#[derive(Clone)]
struct Shard<V> {
    /// The slots, whose number is a power of two. The key 0 marks an empty one.
    slots: Vec<(u64, V)>,
    len: usize,
}

impl<V: Copy + Default> HashTable<V> {
    pub(super) fn get(&self, key: u64) -> Option<V> {
        let shard = self.shards.get(shard_index(key))?;
        let (found, value) = shard.slots[shard.probe(key.max(1))];
        (found != 0).then_some(value)
    }

    /// Brings the slot of `key` into the processor's cache. Nothing depends on the value read, so such reads overlap.
    pub(super) fn prefetch(&self, key: u64) {
        if let Some(Shard { slots, .. }) = self.shards.get(shard_index(key)) {
            std::hint::black_box(slots[key as usize & (slots.len() - 1)].0);
        }
    }

    /// Sets the value of `key` and returns whether the key is new.
    pub(super) fn insert(&mut self, key: u64, value: V) -> bool {
        if self.shards.is_empty() {
            self.shards = vec![Shard { slots: vec![(0, V::default()); 2], len: 0 }; 1 << SHARD_BITS];
            self.slot_count = 2 << SHARD_BITS;
        }
        let shard = &mut self.shards[shard_index(key)];
        if (shard.len + 1) * 4 > shard.slots.len() * 3 {
            self.slot_count += shard.slots.len();
            shard.grow();
        }
        let index = shard.probe(key.max(1));
        let is_new = std::mem::replace(&mut shard.slots[index], (key.max(1), value)).0 == 0;
        shard.len += usize::from(is_new);
        is_new
    }

    /// Returns the size of the table in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.slot_count * size_of::<(u64, V)>() + vec_bytes(&self.shards)
    }
}

impl<V: Copy + Default> Shard<V> {
    /// Returns the slot that holds `key`, or else the empty one where it belongs, by linear probing.
    fn probe(&self, key: u64) -> usize {
        let mask = self.slots.len() - 1;
        let mut index = key as usize & mask;
        while self.slots[index].0 != key && self.slots[index].0 != 0 {
            index = (index + 1) & mask;
        }
        index
    }

    fn grow(&mut self) {
        let larger = vec![(0, V::default()); self.slots.len() * 2];
        for entry in std::mem::replace(&mut self.slots, larger).into_iter().filter(|entry| entry.0 != 0) {
            let index = self.probe(entry.0);
            self.slots[index] = entry;
        }
    }
}

const fn shard_index(key: u64) -> usize {
    (key >> (u64::BITS - SHARD_BITS)) as usize
}

/// Returns the size of a vector's allocation in bytes.
pub(super) const fn vec_bytes<T>(items: &Vec<T>) -> usize {
    items.capacity() * size_of::<T>()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hash::stable_hash;

    #[test]
    fn insert_detects_duplicates_and_replaces_values() {
        let mut table = HashTable::default();
        for number in 0..5_000_u64 {
            assert_eq!(table.get(stable_hash(&number)), None);
            assert!(table.insert(stable_hash(&number), number));
        }
        for number in 0..5_000_u64 {
            assert_eq!(table.get(stable_hash(&number)), Some(number));
            assert!(!table.insert(stable_hash(&number), 7));
            assert_eq!(table.get(stable_hash(&number)), Some(7));
        }
        assert!(table.insert(0, 1) && !table.insert(0, 1));
        let slots: usize = table.shards.iter().map(|shard| vec_bytes(&shard.slots)).sum();
        assert_eq!(table.bytes(), slots + vec_bytes(&table.shards));
    }
}
