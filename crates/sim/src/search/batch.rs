//! Computes several successors before any is visited.
//!
//! The set of visited states is larger than the processor's caches. Reading the slots of a whole batch at once takes about
//! as long as reading one.

use super::compact::CompactState;
use super::space::{Expansion, StateSpace, Successor};
use super::state::TracedMonitor;

/// The maximum number of successors in a batch.
const BATCH_LEN: usize = 16;

/// A successor that awaits its visit.
#[derive(Default)]
pub(super) struct Candidate {
    pub(super) successor: Successor,
    pub(super) state: CompactState,
    pub(super) hash: u64,
    /// See [`StateSpace::observed`].
    pub(super) observed: Vec<TracedMonitor>,
}

/// The buffers of a batch.
#[derive(Default)]
pub(super) struct Batch(Vec<Candidate>);

impl Batch {
    /// Returns the next successors of an expansion, without the no-ops for which no monitor ran.
    pub(super) fn fill(&mut self, space: &mut StateSpace, expansion: &mut Expansion) -> &[Candidate] {
        self.0.resize_with(BATCH_LEN, Candidate::default);
        let mut len = 0;
        while let Some(candidate) = self.0.get_mut(len)
            && let Some(successor) = space.advance(expansion)
        {
            if successor.is_no_op && space.observed.is_empty() {
                continue;
            }
            candidate.successor = successor;
            candidate.hash = space.components.hash(&expansion.next);
            std::mem::swap(&mut candidate.state, &mut expansion.next);
            std::mem::swap(&mut candidate.observed, &mut space.observed);
            len += 1;
        }
        &self.0[..len]
    }
}
