//! Three Raft servers without clients: the lab itself, and two models written for Stateright.
//!
//! Each function searches breadth-first without symmetry reduction, and returns the number of unique states. It panics
//! unless election safety holds.

mod actors;
mod election;
mod plain;

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use faultscope_lab::config_builder::resolve;
use faultscope_sim::{Bounds, IncompleteReason, Run, Search};
use stateright::{Checker, Model};

const SPEC: &str = "raft:basic;r1;s1;servers=3;clients=0;disk_us=0-0";

/// The bounds that all checkers share.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    /// The maximum number of timer firings per path, at most 9.
    pub(crate) timeouts: u8,
    /// The maximum number of transitions per path.
    pub(crate) depth: Option<u8>,
    /// The maximum number of messages in flight.
    pub(crate) messages: Option<u8>,
}

/// Checks the lab's `properties`, or all of them if that is empty.
pub(crate) fn check_lab(limits: Limits, properties: &[&'static str]) -> u64 {
    let spec = SPEC.parse().expect("the run spec should parse");
    let config = resolve(&lab_raft::LAB, &spec).expect("the run spec should be valid").config;
    let bounds = Bounds {
        timers: Some(limits.timeouts.into()),
        depth: limits.depth.map(u32::from),
        messages: limits.messages.map(u32::from),
        properties: properties.to_vec(),
        symmetry: false,
        ..Bounds::default()
    };
    let mut search = Search::new(&Run::new(Arc::new(config), Vec::new()), 0, bounds);
    let progress = search.step(u64::MAX);
    assert!(search.results().iter().any(|result| result.id == "election-safety"));
    for reason in search.limits() {
        assert!(matches!(reason, IncompleteReason::Depth | IncompleteReason::Messages), "{reason:?}");
    }
    progress.unique
}

/// Checks the `ActorModel`.
pub(crate) fn check_actors(limits: Limits, threads: usize) -> u64 {
    check(actors::model(limits), limits, threads)
}

/// Checks the plain `Model`.
pub(crate) fn check_plain(limits: Limits, threads: usize) -> u64 {
    check(plain::RaftModel(limits), limits, threads)
}

fn check<M>(model: M, limits: Limits, threads: usize) -> u64
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Debug + Hash + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
{
    let mut builder = model.checker().threads(threads);
    if let Some(depth) = limits.depth {
        // Stateright's depth counts states rather than transitions.
        builder = builder.target_max_depth(usize::from(depth) + 1);
    }
    let checker = builder.spawn_bfs().join();
    checker.assert_properties();
    checker.unique_state_count() as u64
}
