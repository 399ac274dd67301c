//! The search tree, from which any visited state is rebuilt by replaying its path.

use super::bounds::DiskModel;
use super::hash_table::vec_bytes;
use super::outcomes::Outcomes;
use super::state::{State, TransitionDetails};
use crate::action::Action;

/// The index of the root state.
pub(super) const ROOT: u32 = 0;
/// The number of edges per allocation. One growing vector would be up to half empty.
const CHUNK_LEN: usize = 2_048;
/// The estimated size of a complete state in bytes. Heap sizes cannot be measured through trait objects.
const STATE_BYTES: usize = 4 << 10;

/// An edge of the search tree.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SearchEdge {
    /// The index of the state that the edge leaves.
    pub(super) parent: u32,
    /// The id of the outcome.
    pub(super) outcome: u32,
}

/// The incoming edge of each state, and the complete states on one path.
pub(super) struct SearchTree {
    edges: Vec<Vec<SearchEdge>>,
    len: u32,
    /// The states from the root to the one last rebuilt, with their indices. States are expanded in the order of their
    /// paths, so the next one usually shares most of them.
    path: Vec<(u32, State)>,
    disks: DiskModel,
}

impl SearchTree {
    pub(super) fn new(root: State, disks: DiskModel) -> Self {
        let mut tree = Self { edges: Vec::new(), len: 0, path: vec![(ROOT, root)], disks };
        tree.push(SearchEdge { parent: ROOT, outcome: 0 });
        tree
    }

    /// Adds the state that `edge` leads to, and returns its index.
    pub(super) fn push(&mut self, edge: SearchEdge) -> u32 {
        let index = self.len;
        if index as usize == self.edges.len() * CHUNK_LEN {
            self.edges.push(Vec::with_capacity(CHUNK_LEN));
        }
        self.edges[index as usize / CHUNK_LEN].push(edge);
        self.len += 1;
        index
    }

    pub(super) const fn len(&self) -> u32 {
        self.len
    }

    pub(super) fn root(&self) -> &State {
        &self.path[0].1
    }

    /// Rebuilds the state with this index, which is `depth` transitions from the root.
    pub(super) fn rebuild(
        &mut self,
        mut index: u32,
        depth: u32,
        outcomes: &Outcomes,
        details: &mut TransitionDetails,
    ) -> &State {
        let (mut level, mut missing) = (depth as usize, Vec::new());
        while self.path.get(level).is_none_or(|(known, _)| *known != index) {
            missing.push(index);
            index = self.edge(index).parent;
            level -= 1;
        }
        self.path.truncate(level + 1);
        for index in missing.into_iter().rev() {
            let mut state = self.path[self.path.len() - 1].1.clone();
            self.replay(&mut state, self.edge(index).outcome, outcomes, details);
            self.path.push((index, state));
        }
        &self.path[depth as usize].1
    }

    /// Returns the actions from the root through `edge`, each with the number of steps before it at that instant.
    pub(super) fn actions_through(&self, edge: SearchEdge, outcomes: &Outcomes) -> Vec<(Action, u32)> {
        let previous = |edge: &SearchEdge| (edge.parent != ROOT).then(|| self.edge(edge.parent));
        let edges: Vec<SearchEdge> = std::iter::successors(Some(edge), previous).collect();
        let (mut state, mut details, mut actions) =
            (self.root().clone(), TransitionDetails::default(), Vec::new());
        for edge in edges.into_iter().rev() {
            self.replay(&mut state, edge.outcome, outcomes, &mut details);
            actions.append(&mut details.actions);
        }
        actions
    }

    fn replay(&self, state: &mut State, outcome: u32, outcomes: &Outcomes, details: &mut TransitionDetails) {
        state.apply(outcomes.get(outcome).transition, &outcomes.picks(outcome), self.disks, details);
    }

    fn edge(&self, index: u32) -> SearchEdge {
        self.edges[index as usize / CHUNK_LEN][index as usize % CHUNK_LEN]
    }

    /// Returns the size of the tree in bytes.
    pub(super) fn bytes(&self) -> usize {
        let edges = self.edges.len() * CHUNK_LEN * size_of::<SearchEdge>();
        edges + vec_bytes(&self.edges) + self.path.len() * STATE_BYTES
    }
}
