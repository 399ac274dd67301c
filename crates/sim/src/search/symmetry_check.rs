//! Tools for validating a declared symmetry: random walks to replay with permuted ids, and an unreduced count
//! of equivalence classes.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use super::state::{State, TransitionDetails};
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
    let (sim_state, _) = run.search_start_state(step);
    let mut scratch = TransitionDetails::default();
    let (root, _) = State::root(sim_state, bounds, &mut scratch);
    let declared = root.permutations(run.config().symmetry.as_ref(), bounds).ok()?;
    let roots = [declared.identity(), declared].map(|permutations| {
        let mut root = root.clone();
        root.set_permutations(Arc::new(permutations));
        root
    });
    let mut hash_sets = [BTreeSet::new(), BTreeSet::new(), BTreeSet::new()];
    let mut frontier = VecDeque::new();
    let [identity, permuted] = roots;
    let mut visit =
        |depth: u32, identity: State, permuted: State, frontier: &mut VecDeque<(u32, State, State)>| {
            hash_sets[1].insert(identity.hash(bounds));
            hash_sets[2].insert(permuted.hash(bounds));
            if hash_sets[0].insert(permuted.unpermuted_hash(bounds))
                && bounds.depth.is_none_or(|max| depth < max)
            {
                frontier.push_back((depth, identity, permuted));
            }
        };
    visit(0, identity, permuted, &mut frontier);
    while let Some((depth, identity, permuted)) = frontier.pop_front() {
        let (mut identity_successors, mut permuted_successors) =
            (identity.expand(bounds), permuted.expand(bounds));
        while let Some((_, mut next)) = permuted_successors.next(&mut scratch) {
            let Some((_, mut next_identity)) = identity_successors.next(&mut scratch) else { break };
            if !scratch.is_no_op {
                next.update_permuted_hashes(&permuted);
                next_identity.update_permuted_hashes(&identity);
                visit(depth + 1, next_identity, next, &mut frontier);
            }
        }
    }
    let [states, identity, classes] = hash_sets.map(|hashes| hashes.len() as u64);
    Some(SymmetryCounts { states, identity_hashes: identity, classes })
}

impl Search {
    /// Returns the actions of a random walk of at most `max_depth` transitions from the root. `choose` must
    /// return an index below its argument.
    pub fn random_walk(&self, mut choose: impl FnMut(u32) -> u32, max_depth: u32) -> Vec<Action> {
        let (mut actions, mut state, mut scratch) =
            (Vec::new(), self.root.clone(), TransitionDetails::default());
        for _ in 0..max_depth {
            let mut successors = state.expand(&self.bounds);
            let mut candidates = Vec::new();
            while let Some((_, next)) = successors.next(&mut scratch) {
                candidates.push((next, scratch.actions.clone()));
            }
            if candidates.is_empty() {
                break;
            }
            let (next, applied) =
                candidates.swap_remove(choose(candidates.len() as u32) as usize % candidates.len());
            actions.extend(applied.into_iter().map(|(action, _)| action));
            state = next;
        }
        actions
    }

    /// Returns the hash of the state reached by applying `actions` to the root, without charging budgets.
    pub fn hash_after(&self, actions: &[Action]) -> u64 {
        self.root.after(actions).hash(&self.bounds)
    }
}
