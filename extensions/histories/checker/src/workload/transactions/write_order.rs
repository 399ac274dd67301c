//! Searches for an order of each register's versions under which the dependencies form no forbidden cycle.
//!
//! The problem is NP-complete (Papadimitriou 1979). The search keeps the start and commit events of all transactions in
//! a topological order, which it updates with each new edge (Marchetti-Spaccamela, Nanni and Rohnert 1996). Wherever
//! that order contradicts a read, it guesses which of two writes came first. A cycle reverses the latest guess on
//! which it depends. Real systems nearly follow real time, so under every model it guides the guesses.

use faultscope_core::collections::{VecSet, sort_by_key};

use super::{Dependencies, Model, TooLarge, Transaction, Version};
use crate::CompletionStatus;
use crate::isolation::{Dependency, Edge};

/// The number of events and edges that every search may visit.
const BASE_WORK: usize = 5_000_000;
/// The number of further visits for each transaction and each known dependency.
const WORK_PER_ITEM: usize = 300;

/// Two versions of a register, the earlier one first.
pub(super) type Order<'a> = [Version<'a>; 2];

/// Returns `None` if the versions of each of `registers` can be ordered. Otherwise, returns orders that `model` implies,
/// and that close a cycle in `graph`. The graph must have no forbidden cycle yet, and its ids must be indices.
pub(super) fn refute<'a>(
    transactions: &'a [Transaction],
    graph: &Dependencies,
    mut registers: Vec<Vec<Version<'a>>>,
    model: Model,
) -> Result<Option<Vec<Order<'a>>>, TooLarge> {
    let mut search = Search::new(transactions, graph, model)?;
    loop {
        let earlier_guesses = search.guess_count;
        for versions in &mut registers {
            if !search.order_register(versions)? {
                let implied = search.choices.iter().filter(|choice| choice.guesses.is_empty());
                return Ok(Some(implied.map(|choice| choice.order).collect()));
            }
        }
        if search.guess_count == earlier_guesses {
            return Ok(None);
        }
    }
}

/// An order of two versions that was guessed, or that follows from guesses.
struct Choice<'a> {
    order: Order<'a>,
    /// The indices of the guessed choices on which it depends. A guess depends only on itself.
    guesses: VecSet<usize>,
    /// The length of the trail before its edges were added.
    trail_length: usize,
}

/// The event at the other end of an edge, and the index of the choice that added the edge, if any did.
type Link = (usize, Option<usize>);

/// An acyclic graph of events. Transaction `i` starts at event `2i`, and commits at event `2i + 1`.
struct Search<'a> {
    transactions: &'a [Transaction],
    has_snapshots: bool,
    /// The events in a topological order.
    events: Vec<usize>,
    /// The index in `events` of each event.
    positions: Vec<usize>,
    predecessors: Vec<Vec<Link>>,
    /// The target of each edge, in the order in which they were added.
    trail: Vec<usize>,
    /// During one traversal, the edge by which each event was reached.
    reached_by: Vec<Option<Link>>,
    choices: Vec<Choice<'a>>,
    guess_count: usize,
    remaining_work: usize,
}

impl<'a> Search<'a> {
    fn new(transactions: &'a [Transaction], graph: &Dependencies, model: Model) -> Result<Self, TooLarge> {
        let count = 2 * transactions.len();
        let mut events: Vec<usize> = (0..count).collect();
        sort_by_key(&mut events, |event| {
            let transaction = &transactions[event / 2];
            if transaction.outcome == CompletionStatus::Ok {
                transaction.completed
            } else {
                transaction.invoked
            }
        });
        let mut search = Self {
            transactions,
            has_snapshots: model == Model::SnapshotIsolation,
            events: vec![0; count],
            positions: vec![0; count],
            predecessors: (0..count)
                .map(|event| Vec::from_iter((event % 2 == 1).then(|| (event - 1, None))))
                .collect(),
            trail: Vec::new(),
            reached_by: vec![None; count],
            choices: Vec::new(),
            guess_count: 0,
            remaining_work: BASE_WORK + WORK_PER_ITEM * (transactions.len() + graph.edges.len()),
        };
        search.place(0, events);
        for edge in &graph.edges {
            search.spend(1)?;
            search.add(edge, None).map_err(|_| TooLarge)?;
        }
        Ok(search)
    }

    fn spend(&mut self, work: usize) -> Result<(), TooLarge> {
        self.remaining_work = self.remaining_work.checked_sub(work).ok_or(TooLarge)?;
        Ok(())
    }

    /// Puts `events` at consecutive positions from `first` on.
    fn place(&mut self, first: usize, events: Vec<usize>) {
        for (position, event) in (first..).zip(events) {
            self.events[position] = event;
            self.positions[event] = position;
        }
    }

    /// Returns the events that a dependency orders. A transaction that reads from a snapshot need only start before a
    /// version that it misses is committed (Cerone and Gotsman 2016).
    fn endpoints(&self, edge: &Edge<Option<u64>>) -> (usize, usize) {
        let (from, to) = (2 * edge.from as usize, 2 * edge.to as usize);
        if self.has_snapshots && edge.kind == Dependency::ReadWrite { (from, to + 1) } else { (from + 1, to) }
    }

    fn commit_position(&self, version: &Version<'_>) -> usize {
        self.positions[2 * version.write.id as usize + 1]
    }

    /// Guesses an order for each two consecutive versions of a register that the order of events does not explain.
    /// Returns `false` if the history is refuted.
    fn order_register(&mut self, versions: &mut [Version<'a>]) -> Result<bool, TooLarge> {
        sort_by_key(versions, |version| self.commit_position(version));
        for pair in versions.windows(2) {
            // An earlier guess of this pass may have swapped the two.
            let is_sorted = self.commit_position(&pair[0]) < self.commit_position(&pair[1]);
            let [earlier, later] = if is_sorted { [pair[0], pair[1]] } else { [pair[1], pair[0]] };
            self.spend(1 + earlier.reads.len())?;
            let is_explained = earlier.dependencies(later.write).all(|edge| {
                let (from, to) = self.endpoints(&edge);
                self.positions[from] < self.positions[to]
            });
            if !is_explained && !self.guess([earlier, later])? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns how far the dependencies of an order lead back in real time, or a negative number if none does.
    fn time_reversal(&self, [earlier, later]: Order<'_>) -> Option<i128> {
        let Transaction { outcome, completed, .. } = self.transactions[later.write.id as usize];
        let end = if outcome == CompletionStatus::Ok { completed } else { u64::MAX };
        let starts =
            earlier.dependencies(later.write).map(|edge| self.transactions[edge.from as usize].invoked);
        Some(i128::from(starts.max()?) - i128::from(end))
    }

    /// Assumes the likelier of `order` and its reverse, and then reverses guesses until there is no cycle. Returns
    /// `false` if a cycle depends on no guess.
    fn guess(&mut self, order: Order<'a>) -> Result<bool, TooLarge> {
        self.guess_count += 1;
        let (own_index, reverse) = (self.choices.len(), [order[1], order[0]]);
        let likelier = if self.time_reversal(reverse) < self.time_reversal(order) { reverse } else { order };
        let mut result = self.choose(likelier, VecSet::from([own_index]));
        while let Err(mut guesses) = result {
            self.spend(1 + guesses.len())?;
            let Some(&latest) = guesses.last() else {
                // If each order of this pair closes a cycle, the order of their commits is the easier to follow.
                if let Some(choice) = self.choices.get_mut(own_index) {
                    choice.order = order;
                }
                return Ok(false);
            };
            guesses.remove(&latest);
            let Choice { order: [earlier, later], trail_length, .. } = self.choices[latest];
            self.choices.truncate(latest);
            for event in self.trail.drain(trail_length..) {
                self.predecessors[event].pop();
            }
            result = self.choose([later, earlier], guesses);
        }
        Ok(true)
    }

    /// Adds the dependencies that follow from an order. Fails like [`Self::add`].
    fn choose(&mut self, order: Order<'a>, guesses: VecSet<usize>) -> Result<(), VecSet<usize>> {
        let index = self.choices.len();
        self.choices.push(Choice { order, guesses, trail_length: self.trail.len() });
        order[0].dependencies(order[1].write).try_for_each(|edge| self.add(&edge, Some(index)))
    }

    /// Adds a dependency, unless it closes a cycle. The error has the guesses on which that cycle depends.
    fn add(&mut self, edge: &Edge<Option<u64>>, choice: Option<usize>) -> Result<(), VecSet<usize>> {
        let (from, to) = self.endpoints(edge);
        let (first, last) = (self.positions[to], self.positions[from]);
        if first < last {
            let ancestors = self.mark_ancestors(from, to);
            let cycle: Option<VecSet<usize>> = self.reached_by[to].map(|link| {
                let path = std::iter::successors(Some(link), |&(event, _)| self.reached_by[event]);
                let choices = path.filter_map(|(_, choice)| choice).chain(choice);
                choices.flat_map(|index| self.choices[index].guesses.iter().copied()).collect()
            });
            if cycle.is_none() {
                let is_ancestor = |event: &usize| *event == from || self.reached_by[*event].is_some();
                let (mut moved, others): (Vec<_>, Vec<_>) =
                    self.events[first..=last].iter().copied().partition(is_ancestor);
                moved.extend(others);
                self.remaining_work = self.remaining_work.saturating_sub(moved.len());
                self.place(first, moved);
            }
            for event in ancestors {
                self.reached_by[event] = None;
            }
            cycle.map_or(Ok(()), Err)?;
        }
        self.predecessors[to].push((from, choice));
        self.trail.push(to);
        Ok(())
    }

    /// Marks and returns the ancestors of `start` that do not precede `goal`. Stops early if `goal` is among them.
    fn mark_ancestors(&mut self, start: usize, goal: usize) -> Vec<usize> {
        let (mut queue, mut head) = (vec![start], 0);
        while let (Some(&event), None) = (queue.get(head), self.reached_by[goal]) {
            for &(previous, choice) in &self.predecessors[event] {
                if self.positions[previous] >= self.positions[goal] && self.reached_by[previous].is_none() {
                    self.reached_by[previous] = Some((event, choice));
                    queue.push(previous);
                }
            }
            self.remaining_work = self.remaining_work.saturating_sub(self.predecessors[event].len());
            head += 1;
        }
        queue
    }
}
