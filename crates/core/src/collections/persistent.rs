//! A persistent ordered map, stored as a three-level tree of root, branches and leaves.
//!
//! Cloning increments one reference count. An update copies one leaf, one branch and the root.

use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;

use serde::{Serialize, Serializer};

/// The maximum number of entries in a leaf.
const LEAF_CAPACITY: usize = 32;
const BRANCH_CAPACITY: usize = 64;
/// A leaf with fewer entries is merged with the next leaf of its branch, if the result fits.
const MERGE_THRESHOLD: usize = LEAF_CAPACITY / 4;

type Leaf<K, V> = Arc<Vec<(K, V)>>;
type Branch<K, V> = Arc<Vec<Leaf<K, V>>>;

/// The branch, leaf and entry indices of an entry. The end position is `(branch count, 0, 0)`.
type Position = (usize, usize, usize);

/// An ordered map for large collections, whose clones share unmodified structure.
pub struct PersistentMap<K, V> {
    /// Invariant: each branch has 1 to [`BRANCH_CAPACITY`] leaves, and each leaf has 1 to [`LEAF_CAPACITY`]
    /// entries.
    branches: Arc<Vec<Branch<K, V>>>,
    len: u64,
}

impl<K, V> PersistentMap<K, V> {
    /// Creates an empty map.
    #[must_use]
    pub fn new() -> Self {
        Self { branches: Arc::default(), len: 0 }
    }

    /// Returns the number of entries.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.len as usize
    }

    /// Returns `true` if the map has no entries.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    #[cfg(test)]
    pub(super) fn leaf_count(&self) -> usize {
        self.branches.iter().map(|branch| branch.len()).sum()
    }

    /// Returns the number of child pointers in the root and in branches not shared with `other`, and the
    /// total number of child pointers.
    #[cfg(test)]
    pub(super) fn count_unshared_pointers(&self, other: &Self) -> (usize, usize) {
        let is_shared =
            |branch: &&Branch<K, V>| other.branches.iter().any(|theirs| Arc::ptr_eq(theirs, branch));
        let unshared: usize =
            self.branches.iter().filter(|branch| !is_shared(branch)).map(|branch| branch.len()).sum();
        (self.branches.len() + unshared, self.branches.len() + self.leaf_count())
    }

    /// Iterates over the entries in key order.
    #[must_use]
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter { branches: &self.branches, start: (0, 0, 0), end: self.end() }
    }

    /// Iterates over the keys in ascending order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    /// Iterates over the values in key order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// Returns the entry with the smallest key.
    #[must_use]
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    /// Returns the entry with the largest key.
    #[must_use]
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }
}

impl<K, V> PersistentMap<K, V> {
    fn end(&self) -> Position {
        (self.branches.len(), 0, 0)
    }

    fn entry_at(&self, (branch, leaf, index): Position) -> Option<&(K, V)> {
        self.branches.get(branch)?.get(leaf)?.get(index)
    }

    /// Returns the position of the first entry whose key does not satisfy `is_before`.
    fn partition_point(&self, is_before: impl Fn(&K) -> bool) -> Position {
        let ends_before = |leaf: &Leaf<K, V>| leaf.last().is_some_and(|(key, _)| is_before(key));
        let branch = self.branches.partition_point(|branch| branch.last().is_some_and(&ends_before));
        let Some(leaves) = self.branches.get(branch) else { return self.end() };
        let leaf = leaves.partition_point(&ends_before);
        (branch, leaf, leaves[leaf].partition_point(|(key, _)| is_before(key)))
    }
}

impl<K: Ord, V> PersistentMap<K, V> {
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let position = self.partition_point(|other| other.borrow() < key);
        match self.entry_at(position) {
            Some((found, _)) if found.borrow() == key => Ok(position),
            _ => Err(position),
        }
    }

    /// Returns a reference to the value for `key`.
    #[must_use]
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.find(key).ok().and_then(|position| self.entry_at(position)).map(|(_, value)| value)
    }

    /// Returns `true` if the map contains `key`.
    #[must_use]
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    /// Returns the size of the leaves that are not shared with `other`, in bytes.
    #[must_use]
    pub fn unshared_bytes(&self, other: &Self) -> usize {
        let is_shared = |leaf: &Leaf<K, V>| {
            other
                .find(&leaf[0].0)
                .is_ok_and(|(branch, index, _)| Arc::ptr_eq(&other.branches[branch][index], leaf))
        };
        let mut entries = 0;
        for (index, branch) in self.branches.iter().enumerate() {
            if !other.branches.get(index).is_some_and(|counterpart| Arc::ptr_eq(counterpart, branch)) {
                let unshared = branch.iter().filter(|leaf| !is_shared(leaf));
                entries += unshared.map(|leaf| leaf.capacity()).sum::<usize>();
            }
        }
        entries * size_of::<(K, V)>()
    }

    /// Iterates in key order over the entries whose keys are in `range`.
    pub fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let start = match range.start_bound() {
            Bound::Unbounded => (0, 0, 0),
            Bound::Included(key) => self.partition_point(|other| other.borrow() < key),
            Bound::Excluded(key) => self.partition_point(|other| other.borrow() <= key),
        };
        let end = match range.end_bound() {
            Bound::Unbounded => self.end(),
            Bound::Included(key) => self.partition_point(|other| other.borrow() <= key),
            Bound::Excluded(key) => self.partition_point(|other| other.borrow() < key),
        };
        Iter { branches: &self.branches, start, end }
    }
}

impl<K: Ord + Clone, V: Clone> PersistentMap<K, V> {
    /// Returns a mutable reference to the value for `key`.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.find(key).ok().map(|position| self.value_mut(position))
    }

    /// Inserts an entry and returns the key's previous value, if any.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        // Fast path: logs and sorted input only ever append.
        let last = self.branches.last().and_then(|branch| branch.last()?.last());
        let found = if last.is_some_and(|(last, _)| *last < key) { Err(self.end()) } else { self.find(&key) };
        match found {
            Ok(position) => Some(std::mem::replace(self.value_mut(position), value)),
            Err(position) => {
                self.len += 1;
                let branches = Arc::make_mut(&mut self.branches);
                if position.0 == branches.len() {
                    append(branches, (key, value));
                } else {
                    insert_at(branches, position, (key, value));
                }
                None
            }
        }
    }

    /// Removes `key` and returns its value, if any.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let (branch, leaf, index) = self.find(key).ok()?;
        self.len -= 1;
        let branches = Arc::make_mut(&mut self.branches);
        let leaves = Arc::make_mut(&mut branches[branch]);
        let (_, value) = Arc::make_mut(&mut leaves[leaf]).remove(index);
        merge_underfull_leaf(leaves, leaf);
        if leaves.is_empty() {
            branches.remove(branch);
        }
        Some(value)
    }

    fn value_mut(&mut self, (branch, leaf, index): Position) -> &mut V {
        let leaves = Arc::make_mut(&mut Arc::make_mut(&mut self.branches)[branch]);
        &mut Arc::make_mut(&mut leaves[leaf])[index].1
    }
}

/// Appends an entry without splitting full nodes, so that append-only maps stay densely packed.
fn append<K: Clone, V: Clone>(branches: &mut Vec<Branch<K, V>>, entry: (K, V)) {
    let is_full = |branch: &Branch<K, V>| {
        branch.len() == BRANCH_CAPACITY && branch[BRANCH_CAPACITY - 1].len() == LEAF_CAPACITY
    };
    let Some(branch) = branches.last_mut().filter(|branch| !is_full(branch)) else {
        branches.push(Arc::new(vec![Arc::new(vec![entry])]));
        return;
    };
    let leaves = Arc::make_mut(branch);
    match leaves.last_mut().filter(|leaf| leaf.len() < LEAF_CAPACITY) {
        Some(leaf) => Arc::make_mut(leaf).push(entry),
        None => leaves.push(Arc::new(vec![entry])),
    }
}

fn insert_at<K: Clone, V: Clone>(
    branches: &mut Vec<Branch<K, V>>,
    (branch, mut leaf, mut index): Position,
    entry: (K, V),
) {
    let leaves = Arc::make_mut(&mut branches[branch]);
    if leaves[leaf].len() == LEAF_CAPACITY {
        let upper_half = Arc::make_mut(&mut leaves[leaf]).split_off(LEAF_CAPACITY / 2);
        leaves.insert(leaf + 1, Arc::new(upper_half));
        if index > LEAF_CAPACITY / 2 {
            (leaf, index) = (leaf + 1, index - LEAF_CAPACITY / 2);
        }
    }
    Arc::make_mut(&mut leaves[leaf]).insert(index, entry);
    if leaves.len() > BRANCH_CAPACITY {
        let upper_half = leaves.split_off(BRANCH_CAPACITY / 2);
        branches.insert(branch + 1, Arc::new(upper_half));
    }
}

/// Removes the leaf if it is empty, or merges it with the next one if it is underfull.
fn merge_underfull_leaf<K: Clone, V: Clone>(leaves: &mut Vec<Leaf<K, V>>, leaf: usize) {
    let len = leaves[leaf].len();
    if len == 0 {
        leaves.remove(leaf);
    } else if len < MERGE_THRESHOLD
        && leaves.get(leaf + 1).is_some_and(|next| len + next.len() <= LEAF_CAPACITY)
    {
        let next = leaves.remove(leaf + 1);
        Arc::make_mut(&mut leaves[leaf]).extend_from_slice(&next);
    }
}

/// An iterator over the entries of a [`PersistentMap`], in key order.
pub struct Iter<'a, K, V> {
    branches: &'a [Branch<K, V>],
    start: Position,
    end: Position,
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self { branches: self.branches, start: self.start, end: self.end }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.start >= self.end {
            return None;
        }
        let (branch, leaf, index) = self.start;
        let leaves = &self.branches[branch];
        self.start = if index + 1 < leaves[leaf].len() {
            (branch, leaf, index + 1)
        } else if leaf + 1 < leaves.len() {
            (branch, leaf + 1, 0)
        } else {
            (branch + 1, 0, 0)
        };
        let (key, value) = &leaves[leaf][index];
        Some((key, value))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.start >= self.end {
            return None;
        }
        self.end = match self.end {
            (branch, 0, 0) => {
                let leaves = &self.branches[branch - 1];
                (branch - 1, leaves.len() - 1, leaves[leaves.len() - 1].len() - 1)
            }
            (branch, leaf, 0) => (branch, leaf - 1, self.branches[branch][leaf - 1].len() - 1),
            (branch, leaf, index) => (branch, leaf, index - 1),
        };
        let (branch, leaf, index) = self.end;
        let (key, value) = &self.branches[branch][leaf][index];
        Some((key, value))
    }
}

impl<'a, K, V> IntoIterator for &'a PersistentMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K, V> Clone for PersistentMap<K, V> {
    fn clone(&self) -> Self {
        Self { branches: Arc::clone(&self.branches), len: self.len }
    }
}

impl<K, V> Default for PersistentMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for PersistentMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

// Leaf boundaries depend on the order of updates, so they must not affect equality.

impl<K: PartialEq, V: PartialEq> PartialEq for PersistentMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.branches, &other.branches)
            || (self.len == other.len && self.iter().eq(other.iter()))
    }
}

impl<K: Eq, V: Eq> Eq for PersistentMap<K, V> {}

impl<K: PartialOrd, V: PartialOrd> PartialOrd for PersistentMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        self.iter().partial_cmp(other.iter())
    }
}

impl<K: Ord, V: Ord> Ord for PersistentMap<K, V> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<K: Hash, V: Hash> Hash for PersistentMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len.hash(state);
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

impl<K: Serialize, V: Serialize> Serialize for PersistentMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self)
    }
}

/// An ordered set for large collections, whose clones share unmodified structure.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PersistentSet<T> {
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
    pub const fn len(&self) -> usize {
        self.items.len()
    }

    /// Returns `true` if the set has no items.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Iterates over the items in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.items.keys()
    }
}

impl<T> Default for PersistentSet<T> {
    fn default() -> Self {
        Self { items: PersistentMap::new() }
    }
}

impl<T: Serialize> Serialize for PersistentSet<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.items.keys())
    }
}
