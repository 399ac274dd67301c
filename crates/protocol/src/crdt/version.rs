//! The tags, timestamps and version vectors that identify and order updates.

use std::{array, fmt};

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The replicas, in the order of a version vector's entries.
pub const REPLICAS: [NodeId; 3] = [NodeId::server(1), NodeId::server(2), NodeId::server(3)];

/// Returns the index of `replica` in [`REPLICAS`]. It is out of bounds for a server that is not listed.
pub(super) fn index_of(replica: NodeId) -> usize {
    usize::from(replica.number()).wrapping_sub(1)
}

/// The unique identity of an update. `B3` is the third update of `n2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct Tag {
    /// The replica that made the update.
    pub replica: NodeId,
    /// The per-replica sequence number, starting at 1.
    pub sequence: u32,
}

impl fmt::Display for Tag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", ('A'..='Z').nth(index_of(self.replica)).unwrap_or('?'), self.sequence)
    }
}

/// An update's place in a total order that respects causality.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Timestamp {
    /// A time greater than that of every update that the replica had applied.
    pub time: i64,
    /// The update. Its replica breaks ties.
    pub tag: Tag,
}

/// A set of updates: the first so many of each of the [`REPLICAS`].
///
/// [`VersionVector::covers`] is the causal order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct VersionVector(pub [u32; REPLICAS.len()]);

impl VersionVector {
    /// Returns the number of updates from `replica`.
    pub fn get(self, replica: NodeId) -> u32 {
        self.0.get(index_of(replica)).copied().unwrap_or(0)
    }

    /// Returns whether the set contains the update.
    pub fn contains(self, tag: Tag) -> bool {
        tag.sequence <= self.get(tag.replica)
    }

    /// Returns whether the set contains every update of `other`.
    pub fn covers(self, other: Self) -> bool {
        self.union(other) == self
    }

    /// Returns the entry-wise maximum.
    pub fn union(self, other: Self) -> Self {
        Self(array::from_fn(|index| self.0[index].max(other.0[index])))
    }

    /// Returns the entry-wise minimum.
    pub fn intersection(self, other: Self) -> Self {
        Self(array::from_fn(|index| self.0[index].min(other.0[index])))
    }

    /// Returns the number of updates.
    pub fn total(self) -> u64 {
        self.0.into_iter().map(u64::from).sum()
    }

    /// Returns the updates that `other` lacks, ordered by tag.
    pub fn difference(self, other: Self) -> impl Iterator<Item = Tag> {
        REPLICAS.into_iter().flat_map(move |replica| {
            (other.get(replica)..self.get(replica)).map(move |before| Tag { replica, sequence: before + 1 })
        })
    }

    /// Adds the next update of `replica`.
    pub fn increment(&mut self, replica: NodeId) {
        if let Some(count) = self.0.get_mut(index_of(replica)) {
            *count = count.saturating_add(1);
        }
    }
}
