//! Tools for validating a search: random walks to replay with permuted ids, an unreduced count of equivalence classes,
//! and a search without caches.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use super::compact::CompactState;
use super::components::Components;
use super::space::StateSpace;
use super::state::State;
use super::symmetry::Permutations;
use super::tree::ROOT;
use super::{Bounds, Search};
use crate::action::Action;
use crate::run::Run;

/// State counts from a search without symmetry reduction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SymmetryCounts {
    /// The number of unique states.
    pub states: u64,
    /// The number of distinct symmetry hashes under the identity permutation. It equals `states` if that hash
    /// covers the whole state.
    pub identity_hashes: u64,
    /// The number of equivalence classes under permutation.
    pub classes: u64,
}

/// Visits every state within `bounds` without symmetry reduction and counts the equivalence classes. Returns
/// `None` if symmetry does not apply. Only the budgets, depth and disk model of `bounds` limit the search.
pub fn count_symmetry_classes(run: &Run, step: u64, bounds: &Bounds) -> Option<SymmetryCounts> {
    let (root, _) = State::root(run.search_start_state(step).0, bounds);
    let permutations = Permutations::new(run.config().symmetry.as_ref(), &root, bounds).ok()?;
    let (mut space, mut expansion) = StateSpace::new(root, bounds.clone(), Some(Arc::new(permutations)));
    let [mut states, mut identity_hashes, mut classes] = [const { BTreeSet::new() }; 3];
    let mut should_expand = |components: &Components, state: &CompactState| {
        identity_hashes.insert(components.hash_in_column(state, 1));
        classes.insert(components.hash(state));
        states.insert(components.hash_in_column(state, 0)) && bounds.depth.is_none_or(|max| state.depth < max)
    };
    let mut frontier = VecDeque::new();
    if should_expand(&space.components, &expansion.parent) {
        frontier.push_back((ROOT, expansion.parent.clone()));
    }
    while let Some((index, state)) = frontier.pop_front() {
        expansion.parent = state;
        space.expand(index, &mut expansion);
        while let Some(successor) = space.advance(&mut expansion) {
            if !successor.is_no_op && should_expand(&space.components, &expansion.next) {
                frontier.push_back((space.tree.push(successor.edge), expansion.next.clone()));
            }
        }
    }
    let [states, identity_hashes, classes] =
        [states, identity_hashes, classes].map(|hashes| hashes.len() as u64);
    Some(SymmetryCounts { states, identity_hashes, classes })
}

impl Search {
    /// Makes the search run every transition and monitor instead of using cached results. It is then much slower, but
    /// visits the same states in the same order.
    #[must_use]
    pub fn without_cache(mut self) -> Self {
        self.space.uses_cache = false;
        self
    }

    /// Returns the actions of a random walk of at most `max_depth` transitions from the root. `choose` must
    /// return an index below its argument.
    pub fn random_walk(&self, mut choose: impl FnMut(u32) -> u32, max_depth: u32) -> Vec<Action> {
        let (mut space, mut expansion) =
            StateSpace::new(self.space.tree.root().clone(), self.bounds().clone(), None);
        let (mut index, mut last_edge) = (ROOT, None);
        for _ in 0..max_depth {
            space.expand(index, &mut expansion);
            let mut candidates = Vec::new();
            while let Some(successor) = space.advance(&mut expansion) {
                candidates.push((successor.edge, expansion.next.clone()));
            }
            if candidates.is_empty() {
                break;
            }
            let (edge, next) =
                candidates.swap_remove(choose(candidates.len() as u32) as usize % candidates.len());
            index = space.tree.push(edge);
            last_edge = Some(edge);
            expansion.parent = next;
        }
        let actions = last_edge.map(|edge| space.actions_through(edge)).unwrap_or_default();
        actions.into_iter().map(|(action, _)| action).collect()
    }

    /// Returns the hash of the state reached by applying `actions` to the root, without charging budgets.
    pub fn hash_after(&self, actions: &[Action]) -> u64 {
        let state = self.space.tree.root().after(actions);
        let mut components = Components::new(&state.world, self.permutations.clone().ok());
        let compact = components.compress(&state);
        components.hash(&compact)
    }
}
