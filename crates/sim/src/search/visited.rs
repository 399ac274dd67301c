//! The set of visited state hashes: an open-addressing table whose order never affects results.

/// A set of 64-bit hashes.
#[derive(Default)]
pub(super) struct VisitedSet {
    /// The table, in which 0 marks an empty slot.
    slots: Vec<u64>,
    len: usize,
}

impl VisitedSet {
    /// Inserts `hash` and returns whether it was new.
    pub(super) fn insert(&mut self, hash: u64) -> bool {
        if (self.len + 1) * 3 > self.slots.len() * 2 {
            self.grow();
        }
        let is_new = probe_insert(&mut self.slots, hash.max(1));
        self.len += usize::from(is_new);
        is_new
    }

    /// Returns the size of the table in bytes.
    pub(super) fn bytes(&self) -> u64 {
        (self.slots.len() * size_of::<u64>()) as u64
    }

    fn grow(&mut self) {
        let mut slots = vec![0; (self.slots.len() * 2).max(1024)];
        for &hash in self.slots.iter().filter(|&&hash| hash != 0) {
            probe_insert(&mut slots, hash);
        }
        self.slots = slots;
    }
}

/// Inserts by linear probing from the hash's low bits. The table's length must be a power of two.
fn probe_insert(slots: &mut [u64], hash: u64) -> bool {
    let mask = slots.len() - 1;
    let mut index = hash as usize & mask;
    loop {
        match slots[index] {
            0 => {
                slots[index] = hash;
                return true;
            }
            existing if existing == hash => return false,
            _ => index = (index + 1) & mask,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hash::stable_hash;

    #[test]
    fn insert_detects_duplicates() {
        let mut visited = VisitedSet::default();
        for number in 0..5_000_u64 {
            assert!(visited.insert(stable_hash(&number)));
        }
        for number in 0..5_000_u64 {
            assert!(!visited.insert(stable_hash(&number)));
        }
        assert!(visited.insert(0) && !visited.insert(0));
    }
}
