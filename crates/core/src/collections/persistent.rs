//! Adapts the red-black tree of `rpds` to the method names and semantics of [`VecMap`](super::VecMap).
//!
//! Cloning increments one reference count. An update copies the path from the root to one entry.

use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Bound, RangeBounds};

use rpds::RedBlackTreeMapSync;
use serde::{Serialize, Serializer};

/// The size of a tree node: a reference count, three pointers and a colour.
const NODE_BYTES: usize = 5 * size_of::<usize>();

/// An ordered map for large collections, whose clones share unmodified structure.
pub struct PersistentMap<K, V> {
    tree: RedBlackTreeMapSync<K, V>,
    /// The number of updates other than appends. `rpds` does not expose which nodes two trees share, so
    /// [`Self::unshared_bytes`] estimates it from this count. It does not affect equality or hashing.
    updates: u32,
}

impl<K: Ord, V> PersistentMap<K, V> {
    /// Creates an empty map.
    #[must_use]
    pub fn new() -> Self {
        Self { tree: RedBlackTreeMapSync::new_sync(), updates: 0 }
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.tree.size()
    }

    /// Returns `true` if the map has no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.tree.is_empty()
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> <&Self as IntoIterator>::IntoIter {
        self.tree.iter()
    }

    /// Iterates over the keys in ascending order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// Iterates over the values in key order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// Returns the entry with the smallest key.
    #[must_use]
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.tree.first()
    }

    /// Returns the entry with the largest key.
    #[must_use]
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.tree.last()
    }

    /// Returns a reference to the value for `key`.
    #[must_use]
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.tree.get(key)
    }

    /// Returns `true` if the map contains `key`.
    #[must_use]
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.tree.contains_key(key)
    }

    /// Estimates the bytes that are not shared with `other`, a later version of this map, in constant time.
    #[must_use]
    pub fn unshared_bytes(&self, other: &Self) -> usize {
        if self.is_empty() || self.tree.ptr_eq(&other.tree) {
            return 0;
        }
        // Appends all copy the same path, and the paths of other updates overlap near the root.
        let paths = (self.updates.abs_diff(other.updates) as usize).saturating_add(1).min(self.len());
        let nodes = (paths * ((self.len() / paths).ilog2() as usize + 2)).min(self.len());
        nodes * NODE_BYTES + paths * size_of::<(usize, K, V)>()
    }

    /// Iterates in key order over the entries whose keys are in `range`, which may be empty or reversed.
    pub fn range<Q: Ord + ?Sized, R: RangeBounds<Q>>(
        &self,
        range: R,
    ) -> impl DoubleEndedIterator<Item = (&K, &V)>
    where
        K: Borrow<Q>,
    {
        // `rpds` panics on these ranges, and a protocol must not panic for any input.
        let is_reversed = match (range.start_bound(), range.end_bound()) {
            (Bound::Excluded(start), Bound::Excluded(end)) => start >= end,
            (
                Bound::Included(start) | Bound::Excluded(start),
                Bound::Included(end) | Bound::Excluded(end),
            ) => start > end,
            _ => false,
        };
        (!is_reversed).then(|| self.tree.range(range)).into_iter().flatten()
    }
}

impl<K: Ord + Clone, V: Clone> PersistentMap<K, V> {
    /// Returns a mutable reference to the value for `key`.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        // `rpds` would copy the path even if the key is absent.
        self.get(key)?;
        self.updates = self.updates.wrapping_add(1);
        self.tree.get_mut(key)
    }

    /// Inserts an entry and returns the key's previous value, if any.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let mut previous = None;
        if self.last_key_value().is_some_and(|(last, _)| *last >= key) {
            previous = self.get(&key).cloned();
            self.updates = self.updates.wrapping_add(1);
        }
        self.tree.insert_mut(key, value);
        previous
    }

    /// Removes `key` and returns its value, if any.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let value = self.get(key)?.clone();
        self.updates = self.updates.wrapping_add(1);
        self.tree.remove_mut(key);
        Some(value)
    }
}

impl<'a, K: Ord, V> IntoIterator for &'a PersistentMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = <&'a RedBlackTreeMapSync<K, V> as IntoIterator>::IntoIter;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K: Ord, V> Clone for PersistentMap<K, V> {
    fn clone(&self) -> Self {
        Self { tree: self.tree.clone(), updates: self.updates }
    }
}

impl<K: Ord, V> Default for PersistentMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord + fmt::Debug, V: fmt::Debug> fmt::Debug for PersistentMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Ord, V: PartialEq> PartialEq for PersistentMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.tree == other.tree
    }
}

impl<K: Ord, V: Eq> Eq for PersistentMap<K, V> {}

impl<K: Ord, V: PartialOrd> PartialOrd for PersistentMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        self.tree.partial_cmp(&other.tree)
    }
}

impl<K: Ord, V: Ord> Ord for PersistentMap<K, V> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.tree.cmp(&other.tree)
    }
}

// Fingerprints depend on this encoding, so it is not left to `rpds`.
impl<K: Ord + Hash, V: Hash> Hash for PersistentMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.len() as u64).hash(state);
        for entry in self {
            entry.hash(state);
        }
    }
}

impl<K: Ord + Clone, V: Clone> Extend<(K, V)> for PersistentMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for PersistentMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord + Serialize, V: Serialize> Serialize for PersistentMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self)
    }
}

/// An ordered set for large collections, whose clones share unmodified structure.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PersistentSet<T: Ord> {
    items: PersistentMap<T, ()>,
}

impl<T: Ord + Clone> PersistentSet<T> {
    /// Adds `item` and returns whether it was newly inserted.
    pub fn insert(&mut self, item: T) -> bool {
        self.items.insert(item, ()).is_none()
    }

    /// Returns `true` if the set contains `item`.
    #[must_use]
    pub fn contains(&self, item: &T) -> bool {
        self.items.contains_key(item)
    }

    /// Returns the number of items.
    #[must_use]
    pub fn len(&self) -> usize {
        self.items.len()
    }

    /// Returns `true` if the set has no items.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Iterates over the items in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.items.keys()
    }
}

impl<T: Ord> Default for PersistentSet<T> {
    fn default() -> Self {
        Self { items: PersistentMap::new() }
    }
}

impl<T: Ord + Serialize> Serialize for PersistentSet<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.items.keys())
    }
}
