//! The key ranges that replicas compare during anti-entropy.

use super::MAX_KEYS;

/// A subtree of the Merkle tree over all keys, numbered as in a binary heap: 1 is the root, with children 2
/// and 3.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct Subtree(u8);

impl Subtree {
    /// The whole tree, covering all keys.
    pub const ROOT: Self = Self(1);

    /// Returns the first and last key in the subtree.
    pub fn key_range(self) -> (u8, u8) {
        let width = MAX_KEYS >> self.0.max(1).ilog2();
        let first = self.0 * width - MAX_KEYS + 1;
        (first, first + width - 1)
    }

    /// Returns the two children. The result is meaningless for a leaf.
    pub const fn children(self) -> [Self; 2] {
        [Self(self.0 * 2), Self(self.0 * 2 + 1)]
    }
}

impl std::fmt::Display for Subtree {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (first, last) = self.key_range();
        if first == last { write!(f, "k{first}") } else { write!(f, "k{first}–k{last}") }
    }
}
