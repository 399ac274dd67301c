//! A compact per-step summary of a run, used for timeline marks, lists and counts.
//!
//! The index grows in immutable chunks that branches share. A single `Vec` would be copied on every
//! reallocation and for every branch.

use std::ops::Range;
use std::sync::Arc;

use faultscope_core::NodeId;

use crate::world::{Step, StepKind};

/// The summary of one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IndexEntry {
    /// The step's virtual time in microseconds.
    pub at_us: u64,
    /// The code of the step's node, or 0 if there is none.
    node: u16,
    /// The kind of step.
    pub kind: StepKind,
    flags: u8,
}

const FLAG_NOTE: u8 = 1;
const FLAG_DECISION: u8 = 2;
const FLAG_VIOLATION: u8 = 4;
const FLAG_ACTION: u8 = 8;

impl IndexEntry {
    pub(crate) fn new(step: &Step, has_violation: bool) -> Self {
        let mut flags = 0;
        if !step.notes.is_empty() {
            flags |= FLAG_NOTE;
        }
        if step.notes.iter().any(crate::Payload::is_decision) {
            flags |= FLAG_DECISION;
        }
        if has_violation {
            flags |= FLAG_VIOLATION;
        }
        if step.action.is_some() {
            flags |= FLAG_ACTION;
        }
        Self { at_us: step.at_us, node: step.node.map_or(0, NodeId::code), kind: step.kind, flags }
    }

    /// Returns the node at which the step occurred.
    pub fn node(&self) -> Option<NodeId> {
        NodeId::from_code(self.node)
    }
    /// Returns whether the step emitted a note.
    pub fn has_note(&self) -> bool {
        self.flags & FLAG_NOTE != 0
    }
    /// Returns whether the step emitted a decision note.
    pub fn has_decision(&self) -> bool {
        self.flags & FLAG_DECISION != 0
    }
    /// Returns whether the step violated an invariant.
    pub fn has_violation(&self) -> bool {
        self.flags & FLAG_VIOLATION != 0
    }
    /// Returns whether the step was an external action.
    pub fn is_action(&self) -> bool {
        self.flags & FLAG_ACTION != 0
    }
}

/// The number of entries per chunk (64 KiB).
const CHUNK_LEN: usize = 4_096;

/// The entries of all steps, in order.
#[derive(Clone, Default)]
pub(crate) struct StepIndex {
    chunks: Vec<Arc<[IndexEntry]>>,
    /// The entries after the last full chunk; always fewer than [`CHUNK_LEN`].
    tail: Vec<IndexEntry>,
}

impl StepIndex {
    pub(crate) fn push(&mut self, entry: IndexEntry) {
        self.tail.push(entry);
        if self.tail.len() == CHUNK_LEN {
            self.chunks.push(self.tail.as_slice().into());
            self.tail.clear();
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.chunks.len() * CHUNK_LEN + self.tail.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the index of at most the first `count` steps, sharing full chunks.
    pub(crate) fn prefix(&self, count: usize) -> Self {
        let full_chunks = (count / CHUNK_LEN).min(self.chunks.len());
        let last = self.chunks.get(full_chunks).map_or(self.tail.as_slice(), AsRef::as_ref);
        let tail = last[..(count - full_chunks * CHUNK_LEN).min(last.len())].to_vec();
        Self { chunks: self.chunks[..full_chunks].to_vec(), tail }
    }

    pub(crate) fn entries(&self) -> StepEntries<'_> {
        StepEntries { index: self, start: 0, end: self.len() }
    }
}

/// A slice-like view of consecutive index entries.
#[derive(Clone, Copy)]
pub struct StepEntries<'a> {
    index: &'a StepIndex,
    start: usize,
    end: usize,
}

impl<'a> StepEntries<'a> {
    /// Returns the number of entries.
    pub fn len(self) -> usize {
        self.end - self.start
    }

    /// Returns whether the view is empty.
    pub fn is_empty(self) -> bool {
        self.start == self.end
    }

    /// Returns the entry at a position, or `None` if it is out of bounds.
    pub fn get(self, position: usize) -> Option<&'a IndexEntry> {
        (position < self.len()).then(|| self.at(position))
    }

    fn at(self, position: usize) -> &'a IndexEntry {
        let position = self.start + position;
        match self.index.chunks.get(position / CHUNK_LEN) {
            Some(chunk) => &chunk[position % CHUNK_LEN],
            None => &self.index.tail[position % CHUNK_LEN],
        }
    }

    /// Iterates over the entries in order.
    pub fn iter(self) -> impl DoubleEndedIterator<Item = &'a IndexEntry> + ExactSizeIterator {
        (0..self.len()).map(move |position| self.at(position))
    }

    /// Returns a subrange, clamped to the length of the view.
    #[must_use]
    pub fn range(self, positions: Range<usize>) -> Self {
        let end = self.start + positions.end.min(self.len());
        Self { start: (self.start + positions.start).min(end), end, ..self }
    }

    /// Returns the view without its first `count` entries.
    #[must_use]
    pub fn skip(self, count: usize) -> Self {
        self.range(count..self.len())
    }

    /// Returns the number of leading entries that satisfy the predicate. The entries must be partitioned by
    /// it.
    pub fn partition_point(self, predicate: impl Fn(&IndexEntry) -> bool) -> usize {
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = usize::midpoint(low, high);
            if predicate(self.at(middle)) { low = middle + 1 } else { high = middle }
        }
        low
    }
}

impl std::ops::Index<usize> for StepEntries<'_> {
    type Output = IndexEntry;

    /// Returns the entry at a position.
    ///
    /// # Panics
    ///
    /// Panics if the position is out of bounds.
    fn index(&self, position: usize) -> &IndexEntry {
        let count = self.len();
        self.get(position).unwrap_or_else(|| panic!("entry {position} of {count}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(number: u64) -> IndexEntry {
        let kind = if number.is_multiple_of(3) { StepKind::Deliver } else { StepKind::Timer };
        IndexEntry { at_us: number / 2, node: (number % 7) as u16, kind, flags: 0 }
    }

    #[test]
    fn behaves_like_a_vec() {
        let lengths = [0, 1, CHUNK_LEN - 1, CHUNK_LEN, CHUNK_LEN + 1, 3 * CHUNK_LEN, 3 * CHUNK_LEN + 50];
        for length in lengths {
            let list: Vec<IndexEntry> = (0..length as u64).map(entry).collect();
            let mut index = StepIndex::default();
            list.iter().for_each(|entry| index.push(*entry));
            assert_eq!((index.len(), index.is_empty()), (length, length == 0));
            let entries = index.entries();
            assert!(entries.iter().eq(&list) && entries.iter().rev().eq(list.iter().rev()));
            assert_eq!((entries.get(length), entries.get(length / 2)), (None, list.get(length / 2)));
            for count in lengths {
                let first = index.prefix(count);
                assert!(first.entries().iter().eq(&list[..count.min(length)]), "{count} of {length}");
                let skipped = entries.skip(count);
                assert!(skipped.iter().eq(&list[count.min(length)..]));
                assert_eq!(skipped.is_empty(), count >= length);
                let part = skipped.range(5..CHUNK_LEN);
                let expected = list.get(count.min(length)..).unwrap();
                let expected = &expected[5.min(expected.len())..CHUNK_LEN.min(expected.len())];
                assert!(part.iter().eq(expected), "{count} of {length}");
                for at_us in [0, 7, CHUNK_LEN as u64 / 2, u64::MAX] {
                    let predicate = |entry: &IndexEntry| entry.at_us < at_us;
                    assert_eq!(part.partition_point(predicate), expected.partition_point(predicate));
                }
            }
        }
    }

    #[test]
    fn branch_shares_full_chunks() {
        let mut index = StepIndex::default();
        (0..3 * CHUNK_LEN as u64 + 9).for_each(|number| index.push(entry(number)));
        let mut branch = index.prefix(2 * CHUNK_LEN + 5);
        branch.push(entry(0));
        assert!(branch.chunks.iter().zip(&index.chunks).all(|(one, other)| Arc::ptr_eq(one, other)));
        assert_eq!((branch.chunks.len(), branch.tail.len()), (2, 6));
        assert_eq!(index.entries().get(2 * CHUNK_LEN + 5), Some(&entry(2 * CHUNK_LEN as u64 + 5)));
    }
}
