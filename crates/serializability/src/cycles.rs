//! Finds and names a cycle in a dependency graph.
//!
//! Whether there is a cycle is decided from the strongly connected components, in linear time. Only the search for
//! the shortest one is bounded.

use faultscope_core::collections::sort;

use super::{Anomaly, Dependency, Edge, Finding, Graph};

/// The number of edge visits after which a search tries no further starting point.
const SEARCH_BUDGET: usize = 10_000_000;

impl<K: Copy + PartialEq> Graph<K> {
    /// Returns a cycle of the first kind that the graph has, among the anomalies up to and including `last`.
    ///
    /// With thousands of transactions on cycles, it need not be a shortest one, and a long fork may be reported
    /// although there is also a read skew.
    pub fn cycle(&self, last: Anomaly) -> Option<Finding<K>> {
        let search = Search::new(self);
        let kinds = [
            Anomaly::DirtyWrite,
            Anomaly::CircularInformationFlow,
            Anomaly::LostUpdate,
            Anomaly::NonRepeatableRead,
            Anomaly::ReadSkew,
            Anomaly::LongFork,
            Anomaly::WriteSkew,
            Anomaly::ReadOnly,
        ];
        kinds.into_iter().filter(|&anomaly| anomaly <= last).find_map(|anomaly| {
            let cycle = match anomaly {
                Anomaly::LostUpdate => self.cycle_on_one_row(&search, Dependency::WriteWrite),
                Anomaly::NonRepeatableRead => self.cycle_on_one_row(&search, Dependency::WriteRead),
                _ => search.shortest_cycle(anomaly),
            }?;
            Some(Finding { anomaly, edges: cycle.into_iter().map(|edge| self.edges[edge]).collect() })
        })
    }

    /// Finds an edge of `kind` and an anti-dependency on the same row in the opposite direction.
    fn cycle_on_one_row(&self, search: &Search, kind: Dependency) -> Option<Vec<usize>> {
        // An update is not lost if it, or a later one, was read before being overwritten.
        let was_seen = |write: &Edge<K>| {
            write.kind == Dependency::WriteWrite
                && self.edges.iter().any(|read| {
                    (read.kind, read.to, read.key) == (Dependency::WriteRead, write.to, write.key)
                        && read.from_step >= write.from_step
                        && read.to_step < write.to_step
                })
        };
        let pairs = search.outgoing.iter().flatten().filter(|link| link.kind == kind).filter_map(|link| {
            let edge = &self.edges[link.edge];
            let back = search.outgoing[link.to].iter().find(|back| {
                let back = &self.edges[back.edge];
                (back.kind, back.to, back.key) == (Dependency::ReadWrite, edge.from, edge.key)
            })?;
            (!was_seen(edge)).then(|| vec![link.edge, back.edge])
        });
        pairs.min()
    }
}

/// An edge, with indices instead of ids.
#[derive(Clone)]
struct Link {
    edge: usize,
    to: usize,
    kind: Dependency,
}

/// A graph as adjacency lists. A *state* is twice a node's index, plus one if the path to that node excludes a
/// further anti-dependency.
struct Search {
    outgoing: Vec<Vec<Link>>,
    is_read_only: Vec<bool>,
    max_starts: usize,
}

impl Search {
    fn new<K>(graph: &Graph<K>) -> Self {
        let mut indices: Vec<_> = graph.nodes.iter().copied().zip(0_usize..).collect();
        sort(&mut indices);
        let index = |id| Some(indices[indices.binary_search_by_key(&id, |entry| entry.0).ok()?].1);
        let mut outgoing = vec![Vec::new(); indices.len()];
        for (edge, &Edge { from, to, kind, .. }) in graph.edges.iter().enumerate() {
            if let Some((from, to)) = index(from).zip(index(to)) {
                outgoing[from].push(Link { edge, to, kind });
            }
        }
        let mut is_read_only = vec![false; indices.len()];
        for node in graph.read_only.iter().filter_map(|&id| index(id)) {
            is_read_only[node] = true;
        }
        let max_starts = 1 + SEARCH_BUDGET / (1 + indices.len() + graph.edges.len());
        Self { outgoing, is_read_only, max_starts }
    }

    /// Returns the edges that may follow `state` in a cycle of this kind, each with the state that it leads to.
    fn successors(&self, anomaly: Anomaly, state: usize) -> impl Iterator<Item = (usize, usize)> {
        let excludes_anti = state % 2 == 1;
        self.outgoing[state / 2].iter().filter_map(move |link| {
            let is_anti = link.kind == Dependency::ReadWrite;
            let (is_allowed, excludes_next) = match anomaly {
                Anomaly::DirtyWrite => (link.kind == Dependency::WriteWrite, false),
                Anomaly::CircularInformationFlow => (!is_anti, false),
                Anomaly::ReadSkew => (!(excludes_anti && is_anti), excludes_anti || is_anti),
                Anomaly::LongFork => (!(excludes_anti && is_anti), is_anti),
                Anomaly::WriteSkew => (!self.is_read_only[link.to], false),
                _ => (true, false),
            };
            is_allowed.then_some((link.edge, 2 * link.to + usize::from(excludes_next)))
        })
    }

    fn shortest_cycle(&self, anomaly: Anomaly) -> Option<Vec<usize>> {
        // A cycle with one anti-dependency has no two consecutive ones.
        let is_single = anomaly == Anomaly::ReadSkew;
        let is_cyclic = self.cyclic_states(if is_single { Anomaly::LongFork } else { anomaly });
        let starts = (0..self.outgoing.len())
            .filter(|node| is_cyclic[2 * node] || (is_single && is_cyclic[2 * node + 1]));
        starts
            .take(self.max_starts)
            .filter_map(|start| self.cycle_through(start, anomaly))
            .min_by_key(Vec::len)
    }

    /// Returns whether each state lies on a cycle, by Kosaraju's algorithm.
    fn cyclic_states(&self, anomaly: Anomaly) -> Vec<bool> {
        let count = 2 * self.outgoing.len();
        let (mut is_unassigned, mut predecessors) = (vec![false; count], vec![Vec::new(); count]);
        let mut finished = Vec::new();
        let mut stack: Vec<_> = (0..self.outgoing.len()).map(|node| (2 * node, false)).collect();
        while let Some((state, is_finished)) = stack.pop() {
            if is_finished {
                finished.push(state);
            } else if !std::mem::replace(&mut is_unassigned[state], true) {
                stack.push((state, true));
                for (_, next) in self.successors(anomaly, state) {
                    predecessors[next].push(state);
                    stack.push((next, false));
                }
            }
        }
        let mut is_cyclic = vec![false; count];
        let mut component = Vec::new();
        for root in finished.into_iter().rev() {
            component.extend(std::mem::take(&mut is_unassigned[root]).then_some(root));
            while let Some(state) = component.pop() {
                for &previous in &predecessors[state] {
                    if std::mem::take(&mut is_unassigned[previous]) {
                        is_cyclic[root] = true;
                        is_cyclic[previous] = true;
                        component.push(previous);
                    }
                }
            }
        }
        is_cyclic
    }

    /// Finds a shortest cycle through `start` by breadth-first search.
    fn cycle_through(&self, start: usize, anomaly: Anomaly) -> Option<Vec<usize>> {
        let mut reached_by: Vec<Option<(usize, usize)>> = vec![None; 2 * self.outgoing.len()];
        let (mut queue, mut head) = (vec![2 * start], 0);
        while let Some(&state) = queue.get(head) {
            for (edge, next) in self.successors(anomaly, state) {
                // The last edge is adjacent to the first. Some rotation of a long fork ends in ww or wr.
                if next / 2 == start && !(next % 2 == 1 && anomaly == Anomaly::LongFork) {
                    let path = std::iter::successors(Some((edge, state)), |&(_, from)| reached_by[from]);
                    let mut cycle: Vec<_> = path.map(|(edge, _)| edge).collect();
                    cycle.reverse();
                    return Some(cycle);
                }
                if reached_by[next].is_none() {
                    reached_by[next] = Some((edge, state));
                    queue.push(next);
                }
            }
            head += 1;
        }
        None
    }
}
