//! The checker of the `broadcast` and `g-set` workloads, in which servers replicate a set that only grows.

use faultscope_core::collections::{VecMap, VecSet};

/// An element that a read must not return.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadAnomaly {
    /// No client has asked to add the element.
    Unexpected(u64),
    /// The read has the element more than once.
    Duplicate(u64),
}

/// The additions so far. `S` is the source of an acknowledgement, such as a server or an operation.
#[derive(Clone, Debug, Hash)]
pub struct SetChecker<S> {
    invoked: VecSet<u64>,
    acknowledged: VecMap<u64, S>,
}

impl<S> Default for SetChecker<S> {
    fn default() -> Self {
        Self { invoked: VecSet::new(), acknowledged: VecMap::new() }
    }
}

impl<S: Copy> SetChecker<S> {
    /// Records a request to add an element, which reads may return from now on.
    pub fn invoke(&mut self, element: u64) {
        self.invoked.insert(element);
    }

    /// Records that an addition succeeded, so that every server must eventually have its element.
    pub fn acknowledge(&mut self, element: u64, source: S) {
        self.acknowledged.insert(element, source);
    }

    /// Returns whether any addition has succeeded.
    pub fn has_acknowledged(&self) -> bool {
        !self.acknowledged.is_empty()
    }

    /// Returns the first element that a read must not have returned.
    pub fn check_read(&self, read: &[u64]) -> Option<ReadAnomaly> {
        let invoked = self.invoked.iter().as_slice();
        let mut is_seen = vec![false; invoked.len()];
        read.iter().find_map(|&element| match invoked.binary_search(&element) {
            Ok(index) => {
                std::mem::replace(&mut is_seen[index], true).then_some(ReadAnomaly::Duplicate(element))
            }
            Err(_) => Some(ReadAnomaly::Unexpected(element)),
        })
    }

    /// Returns the acknowledged elements that a read lacks, in ascending order. A final read must lack none.
    pub fn missing(&self, read: &[u64]) -> impl Iterator<Item = (u64, S)> {
        let elements: Vec<u64> = self.acknowledged.keys().copied().collect();
        let mut is_seen = vec![false; elements.len()];
        for index in read.iter().filter_map(|element| elements.binary_search(element).ok()) {
            is_seen[index] = true;
        }
        let unseen = self.acknowledged.iter().zip(is_seen).filter(|(_, is_seen)| !is_seen);
        unseen.map(|((element, source), _)| (*element, *source))
    }
}
