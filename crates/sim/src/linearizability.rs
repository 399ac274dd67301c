//! An incremental linearizability checker (Herlihy and Wing 1990).
//!
//! A history is linearizable if every completed call appears to take effect atomically between its invocation
//! and its response. The checker tracks every *configuration* consistent with the history so far: an object
//! state, plus the pending calls that have already taken effect and the results they must return. Calls are
//! linearized as late as possible, just before a response that depends on them (Lowe 2017, "just-in-time
//! linearization", after Wing and Gong 1993). A response that matches no configuration is a violation at that
//! step.
//!
//! An abandoned call, which will never get a response, may take effect at any later time or not at all. Of
//! two configurations with the same state, one that has applied a subset of the other's abandoned calls
//! subsumes it, so only that one is kept.
//!
//! Linearizability is local (Herlihy and Wing, theorem 1), so each object is checked separately. The work per
//! response is bounded, and the checker reports when it exceeds the bound.
//!
//! This checker keeps every possible order so that it can judge each response as it arrives. `faultscope_history` has a
//! second checker, for complete histories.

use std::fmt::Debug;

use faultscope_core::collections::VecMap;

/// The maximum number of configurations explored per response.
pub const MAX_CONFIGURATIONS: u32 = 100_000;

/// The sequential specification of an object.
pub trait Model: Clone + Debug {
    /// The object's state. The default value is the initial state.
    type State: Clone + Debug + Default + Ord;
    /// An operation on the object.
    type Operation: Clone + Debug;
    /// The result of an operation.
    type Output: Clone + Debug + Ord;

    /// Applies an operation and returns the new state and the result.
    fn apply(state: &Self::State, operation: &Self::Operation) -> (Self::State, Self::Output);
    /// Returns whether the operation never changes the state.
    fn is_read_only(operation: &Self::Operation) -> bool;
}

/// The result of checking a history after a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Linearizability {
    /// Some linearization is consistent with every response so far.
    Linearizable,
    /// No linearization is consistent with the responses.
    Violated,
    /// The check was abandoned after exploring this many configurations.
    LimitExceeded(u32),
}

/// A call that has no response yet.
#[derive(Clone, Debug, Hash)]
struct PendingCall<A> {
    call: u64,
    operation: A,
    /// Whether the call will never get a response. It may take effect at any later time or not at all.
    is_abandoned: bool,
}

/// An object state, and the results that pending calls must return because they have taken effect, sorted by call
/// id.
type Configuration<M> = (<M as Model>::State, Vec<(u64, <M as Model>::Output)>);

/// The live configurations, each with the minimal sets of abandoned calls that were applied to reach it.
type Frontier<M> = VecMap<Configuration<M>, Vec<Vec<u64>>>;

/// The part of one object's history that is needed to check future responses.
#[derive(Clone, Debug)]
pub struct History<M: Model> {
    pending: Vec<PendingCall<M::Operation>>,
    frontier: Frontier<M>,
}

impl<M: Model> std::hash::Hash for History<M>
where
    M::State: std::hash::Hash,
    M::Operation: std::hash::Hash,
    M::Output: std::hash::Hash,
{
    fn hash<H: std::hash::Hasher>(&self, hasher: &mut H) {
        self.pending.hash(hasher);
        self.frontier.hash(hasher);
    }
}

impl<M: Model> Default for History<M> {
    fn default() -> Self {
        Self {
            pending: Vec::new(),
            frontier: VecMap::from([(Configuration::<M>::default(), vec![Vec::new()])]),
        }
    }
}

impl<M: Model> History<M> {
    /// Records an invocation. Call ids must be unique.
    pub fn invoke(&mut self, call: u64, operation: M::Operation) {
        self.pending.push(PendingCall { call, operation, is_abandoned: false });
    }

    /// Records a response and checks the history.
    pub fn respond(&mut self, call: u64, output: &M::Output) -> Linearizability {
        let (mut kept, mut seen) = (Frontier::<M>::new(), Frontier::<M>::new());
        let mut stack: Vec<(Configuration<M>, Vec<u64>)> = Vec::new();
        for (configuration, applied) in flatten(&std::mem::take(&mut self.frontier)) {
            stack.push((configuration.clone(), applied.clone()));
        }
        let mut explored = 0;
        while let Some((configuration, applied)) = stack.pop() {
            explored += 1;
            if explored > MAX_CONFIGURATIONS {
                return Linearizability::LimitExceeded(MAX_CONFIGURATIONS);
            }
            match result_index(&configuration, call) {
                Some(index) if configuration.1[index].1 == *output => {
                    let (state, mut outputs) = configuration;
                    outputs.remove(index);
                    insert_minimal::<M>(&mut kept, (state, outputs), applied);
                }
                Some(_) => {}
                None => {
                    for (configuration, applied) in self.successors(&configuration, &applied) {
                        if insert_minimal::<M>(&mut seen, configuration.clone(), applied.clone()) {
                            stack.push((configuration, applied));
                        }
                    }
                }
            }
        }
        self.complete(call, kept)
    }

    /// Records that a call definitely did not and will not take effect.
    pub fn fail(&mut self, call: u64) -> Linearizability {
        let frontier = std::mem::take(&mut self.frontier);
        let kept = frontier
            .into_iter()
            .filter(|(configuration, _)| result_index(configuration, call).is_none())
            .collect();
        self.complete(call, kept)
    }

    /// Records that a call will never get a response.
    pub fn abandon(&mut self, call: u64) {
        let Some(pending) = self.pending.iter_mut().find(|pending| pending.call == call) else { return };
        pending.is_abandoned = true;
        let is_read_only = M::is_read_only(&pending.operation);
        let mut kept = Frontier::<M>::new();
        for ((state, mut outputs), applied) in std::mem::take(&mut self.frontier) {
            let index = outputs.iter().position(|(other, _)| *other == call);
            if let Some(index) = index {
                outputs.remove(index);
            }
            for mut applied in applied {
                if index.is_some() && !is_read_only {
                    applied.insert(applied.partition_point(|&other| other < call), call);
                }
                insert_minimal::<M>(&mut kept, (state.clone(), outputs.clone()), applied);
            }
        }
        self.frontier = kept;
        if is_read_only {
            self.pending.retain(|pending| pending.call != call);
        }
    }

    /// Returns the number of configurations consistent with the history.
    pub fn configuration_count(&self) -> usize {
        self.frontier.values().map(Vec::len).sum()
    }

    /// Returns the configurations reached by linearizing one more call.
    fn successors<'a>(
        &'a self,
        configuration: &'a Configuration<M>,
        applied: &'a [u64],
    ) -> impl Iterator<Item = (Configuration<M>, Vec<u64>)> + 'a {
        let is_unapplied = |pending: &&PendingCall<M::Operation>| {
            result_index(configuration, pending.call).is_none() && !applied.contains(&pending.call)
        };
        self.pending.iter().filter(is_unapplied).map(|pending| {
            let (state, output) = M::apply(&configuration.0, &pending.operation);
            let (mut outputs, mut applied) = (configuration.1.clone(), applied.to_vec());
            if pending.is_abandoned {
                applied.insert(applied.partition_point(|&other| other < pending.call), pending.call);
            } else {
                outputs.insert(
                    outputs.partition_point(|(other, _)| *other < pending.call),
                    (pending.call, output),
                );
            }
            ((state, outputs), applied)
        })
    }

    fn complete(&mut self, call: u64, kept: Frontier<M>) -> Linearizability {
        self.pending.retain(|pending| pending.call != call);
        self.frontier = kept;
        self.prune_applied_calls();
        if self.frontier.is_empty() { Linearizability::Violated } else { Linearizability::Linearizable }
    }

    /// Forgets abandoned calls that every configuration has applied, since they cannot take effect again.
    fn prune_applied_calls(&mut self) {
        let Some(first) = self.frontier.values().next().and_then(|sets| sets.first()) else { return };
        let mut applied_in_all = first.clone();
        applied_in_all.retain(|call| flatten(&self.frontier).all(|(_, applied)| applied.contains(call)));
        if applied_in_all.is_empty() {
            return;
        }
        self.pending.retain(|pending| !applied_in_all.contains(&pending.call));
        for applied in self.frontier.values_mut().flatten() {
            applied.retain(|call| !applied_in_all.contains(call));
        }
    }
}

fn result_index<S, A>(configuration: &(S, Vec<(u64, A)>), call: u64) -> Option<usize> {
    configuration.1.iter().position(|(other, _)| *other == call)
}

fn flatten<K, V>(frontier: &VecMap<K, Vec<V>>) -> impl Iterator<Item = (&K, &V)> {
    frontier.iter().flat_map(|(configuration, sets)| sets.iter().map(move |applied| (configuration, applied)))
}

/// Inserts a configuration unless an existing one subsumes it, and removes those it subsumes. Returns whether
/// it was inserted.
fn insert_minimal<M: Model>(
    frontier: &mut Frontier<M>,
    configuration: Configuration<M>,
    applied: Vec<u64>,
) -> bool {
    let is_superset = |more: &[u64], fewer: &[u64]| fewer.iter().all(|call| more.contains(call));
    let sets = frontier.entry(configuration).or_default();
    if sets.iter().any(|other| is_superset(&applied, other)) {
        return false;
    }
    sets.retain(|other| !is_superset(other, &applied));
    sets.push(applied);
    true
}
