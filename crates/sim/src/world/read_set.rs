//! Records which parts of a world a monitor reads, so that a search can cache the monitor's results.
//!
//! Every public method of [`World`] must call [`World::note_read`] for what it reveals, unless that is constant during
//! a search or is covered by [`World::hash_command_details`]. A time must always be noted.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use faultscope_core::NodeId;

use super::World;
use crate::node::Node;

/// The number of nodes that a [`ReadSet`] tells apart. Further nodes share their bits.
const NODE_BITS: usize = 30;

/// A superset of the parts of a world that were read.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ReadSet(u32);

impl ReadSet {
    /// Whatever depends on the path to a state: counters, and the messages in flight with their ids and times.
    pub(crate) const HISTORY: Self = Self(1 << NODE_BITS);
    /// The time, and whether it drives the run. A search has one value for these, but the runs that it stands for do not.
    pub(crate) const TIME: Self = Self(2 << NODE_BITS);

    /// Returns the set of the node with this index.
    pub(crate) const fn node(index: usize) -> Self {
        Self(1 << (index % NODE_BITS))
    }

    pub(crate) const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Removes one of `count` nodes, unless it may share its bit.
    pub(crate) const fn without_node(self, index: usize, count: usize) -> Self {
        if count > NODE_BITS { self } else { Self(self.0 & !Self::node(index).0) }
    }

    pub(crate) const fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }

    pub(crate) const fn is_empty(self) -> bool {
        self.0 == 0
    }
}

impl World {
    /// Starts to record the reads of this world and its future clones, which must all stay on one thread at a time.
    pub(crate) fn record_reads(&mut self) {
        self.reads = Some(Arc::new(AtomicU32::new(0)));
    }

    /// Returns the reads since the last call.
    pub(crate) fn take_reads(&self) -> ReadSet {
        let Some(reads) = &self.reads else { return ReadSet::default() };
        let taken = reads.load(Ordering::Relaxed);
        reads.store(0, Ordering::Relaxed);
        ReadSet(taken)
    }

    #[inline]
    pub(super) fn note_read(&self, read: ReadSet) {
        if let Some(reads) = &self.reads {
            reads.store(reads.load(Ordering::Relaxed) | read.0, Ordering::Relaxed);
        }
    }

    /// Returns the node, and notes that it was read.
    #[inline]
    pub(super) fn read_node<'a>(&self, node: &'a Node) -> &'a Node {
        if self.reads.is_some() {
            self.note_node_read(node.id);
        }
        node
    }

    // Ordinary runs read nodes in every step, so keep this out of their code.
    #[cold]
    #[inline(never)]
    fn note_node_read(&self, id: NodeId) {
        self.note_read(ReadSet::node(self.node_index(id)));
    }

    /// Returns the position of an existing node in [`World::nodes`].
    pub(crate) fn node_index(&self, id: NodeId) -> usize {
        usize::from(id.number()) - 1 + if id.is_client() { self.servers.len() } else { 0 }
    }
}
