//! A bounded, breadth-first model checker that starts from any step of a run.
//!
//! A state consists of a manually scheduled [`World`](crate::World), its monitors and the remaining fault
//! budgets. Transitions are ordinary [`Action`]s: deliver, drop or duplicate a message, fire a timer, finish
//! a write, crash with each possible number of surviving writes, restart, pause, resume, or issue a client's
//! next command. Each result of a machine's `choose` is also a branch. Replies to commands are emitted
//! immediately. Every path is therefore a run, and the first counterexample found is a shortest one.
//!
//! **Time is abstracted away.** Two states are equal if their nodes, disks, message multisets (or per-link
//! queues, for FIFO links), armed timers, pending commands, monitors and budgets are equal, regardless of
//! timestamps and history. An armed timer may fire at any point, and a message may be delayed indefinitely.
//! The search therefore checks neither real-time nor *eventually* properties, and is never reported as
//! exhaustive if a machine reads its clock. Random delays are not branched on, since timers can fire at any
//! point anyway.
//!
//! **A no-op delivery is not a transition.** If a delivery changes no machine or monitor state and causes no
//! send, timer or write, the message stays in flight, as in Stateright's actor models. On FIFO links it does
//! count, because it unblocks the next message. A message to a crashed node waits for the restart; losing it
//! counts as a drop.
//!
//! States are identified by a 64-bit hash. Among n states the probability of a collision, which would hide a
//! state, is about n² / 2⁶⁵: one in 37 million for a million states, and one in 370,000 for ten million.
//!
//! **Symmetry reduction.** If the config declares interchangeable nodes, only one of the states that differ
//! by a permutation of them is explored ([`Symmetry`]). Verdicts and counterexample depths are unaffected.
//!
//! The search uses no threads or clock and is independent of any protocol. The caller drives it incrementally
//! with [`Search::step`].

mod bounds;
mod counterexample;
mod permuted_hashes;
mod state;
mod symmetry;
mod symmetry_check;
mod visited;

use std::collections::VecDeque;
use std::sync::Arc;

pub use bounds::{Bounds, DiskModel, IncompleteReason, StopCondition};
pub use counterexample::Counterexample;
use state::{State, TransitionDetails};
pub use symmetry::{Symmetry, SymmetryOffReason};
pub use symmetry_check::{SymmetryCounts, count_symmetry_classes};
use visited::VisitedSet;

use crate::SimConfig;
use crate::action::{Action, ScheduledAction};
use crate::monitor::PropertyKind;
use crate::names::Evidence;
use crate::run::Run;

/// An incremental state-space search.
///
/// # Examples
///
/// Find the shortest execution in which a server receives a heartbeat:
///
/// ```
/// # mod heartbeat { include!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/doc/heartbeat.rs")); }
/// use std::sync::Arc;
///
/// use faultscope_sim::{
///     Bounds, Evidence, FnMonitor, Observation, Property, PropertyId, PropertyKind, Run, Search, SearchVerdict,
///     SimConfig,
/// };
/// use heartbeat::Server;
///
/// let monitor = FnMonitor::boxed((), |_state, world, _step| {
///     let mut servers = world.servers().filter_map(|node| node.machine::<Server>());
///     if servers.any(|server| server.received > 0) {
///         Observation::Witnessed(Evidence::default())
///     } else {
///         Observation::NotApplicable
///     }
/// });
/// let properties = vec![Property::new(PropertyId::unchecked("received"), PropertyKind::Sometimes, monitor)];
/// let run = Run::new(Arc::new(SimConfig { properties, ..heartbeat::config() }), Vec::new());
///
/// let mut search = Search::new(&run, 0, Bounds { timers: Some(1), ..Bounds::default() });
/// while !search.step(1_000).is_done {}
/// // One timer expiry and one delivery.
/// assert!(matches!(search.results()[0].verdict, SearchVerdict::Triggered { depth: 2, .. }));
/// ```
pub struct Search {
    config: Arc<SimConfig>,
    bounds: Arc<Bounds>,
    prefix: Vec<ScheduledAction>,
    /// The actions that turned the starting state into the root, in order.
    root_actions: Vec<(Action, u32)>,
    /// The step after which the search starts.
    start: u64,
    start_us: u64,
    root: State,
    visited: VisitedSet,
    /// The incoming edge of each unique state.
    edges: Vec<SearchEdge>,
    frontier: VecDeque<FrontierEntry>,
    properties: Vec<CheckedProperty>,
    generated: u64,
    expanded: u64,
    depth: u32,
    frontier_bytes: u64,
    limits: Vec<IncompleteReason>,
    symmetry: Symmetry,
    is_stopped: bool,
    reads_clock: bool,
    scratch: TransitionDetails,
}

/// An edge of the search tree: a parent state and the ordinal of one of its successors.
#[derive(Clone, Copy, Debug)]
struct SearchEdge {
    parent: u32,
    ordinal: u32,
}

/// A state awaiting expansion.
struct FrontierEntry {
    index: u32,
    depth: u32,
    bytes: u32,
    state: State,
}

/// A property being checked.
struct CheckedProperty {
    id: &'static str,
    kind: PropertyKind,
    discovery: Option<FoundPath>,
    is_limit_exceeded: bool,
    /// Whether the premise held in any state.
    premise_held: bool,
}

/// A path that ends in a violation or an example.
#[derive(Clone)]
struct FoundPath {
    /// The final edge, or `None` if the property triggered before the search started.
    edge: Option<SearchEdge>,
    depth: u32,
    evidence: Evidence,
}

/// The progress counters of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The number of states generated, including duplicates and the root.
    pub generated: u64,
    /// The number of unique states.
    pub unique: u64,
    /// The number of fully expanded states.
    pub expanded: u64,
    /// The number of states awaiting expansion.
    pub queued: u64,
    /// The maximum depth reached, in transitions.
    pub depth: u32,
    /// Estimated bytes in use.
    pub bytes: u64,
    /// Whether the search has finished.
    pub is_done: bool,
}

/// The search's verdict on a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchVerdict {
    /// *Always*: a counterexample was found. *Sometimes*: an example was found.
    Triggered {
        /// The number of transitions from the root.
        depth: u32,
        /// The details of the violation or example.
        evidence: Evidence,
    },
    /// The property had already triggered before the search started.
    AlreadyTriggered(Evidence),
    /// *Always*: holds in every state within the bounds. *Sometimes*: unreachable within the bounds.
    Exhausted,
    /// Inconclusive: the monitor exceeded its work limit on some path and triggered on no other.
    LimitExceeded,
    /// Not all states within the bounds were visited.
    Incomplete,
    /// *Always*: the premise held in no visited state.
    Vacuous,
    /// *Eventually*: the search does not check liveness.
    NotChecked,
}

/// The result of a search for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchResult {
    /// The property's id.
    pub id: &'static str,
    /// The property's temporal kind.
    pub kind: PropertyKind,
    /// The verdict so far.
    pub verdict: SearchVerdict,
}

/// The index of the root state.
const ROOT: u32 = 0;

impl Search {
    /// Creates a search from the state after `step`, or after all nodes have booted if that is later.
    pub fn new(run: &Run, step: u64, bounds: Bounds) -> Self {
        let (sim_state, prefix) = run.search_start_state(step);
        let (start, start_us) = (sim_state.world.steps(), sim_state.world.now_us());
        let mut scratch = TransitionDetails::default();
        let (mut root, root_actions) = State::root(sim_state, &bounds, &mut scratch);
        let symmetry = enable_symmetry(&mut root, run, &bounds);
        let mut search = Self {
            config: run.config().clone(),
            properties: checked_properties(run, &root, &bounds),
            prefix,
            root_actions,
            start,
            start_us,
            visited: VisitedSet::default(),
            edges: vec![SearchEdge { parent: ROOT, ordinal: 0 }],
            frontier: VecDeque::new(),
            generated: 1,
            expanded: 0,
            depth: 0,
            frontier_bytes: 0,
            limits: Vec::new(),
            symmetry,
            is_stopped: false,
            reads_clock: false,
            scratch,
            root: root.clone(),
            bounds: Arc::new(bounds),
        };
        search.visited.insert(root.hash(&search.bounds));
        search.enqueue(ROOT, 0, root);
        search
    }

    /// Runs until at least `batch_size` more states have been generated or the search finishes.
    pub fn step(&mut self, batch_size: u64) -> Progress {
        let target = self.generated.saturating_add(batch_size);
        while self.generated < target && !self.is_done() {
            self.expand_next();
        }
        self.progress()
    }

    /// Cancels the search, keeping its results.
    pub fn stop(&mut self) {
        if !self.is_done() {
            self.halt(IncompleteReason::Stopped);
        }
    }

    /// Returns the progress counters.
    pub fn progress(&self) -> Progress {
        Progress {
            generated: self.generated,
            unique: self.edges.len() as u64,
            expanded: self.expanded,
            queued: self.frontier.len() as u64,
            depth: self.depth,
            bytes: self.estimated_bytes(),
            is_done: self.is_done(),
        }
    }

    /// Returns the bounds of the search.
    pub fn bounds(&self) -> &Bounds {
        &self.bounds
    }

    /// Returns whether symmetry reduction is in use.
    pub fn symmetry(&self) -> Symmetry {
        self.symmetry
    }

    /// Returns the limits hit so far that prevent the search from being exhaustive.
    pub fn limits(&self) -> &[IncompleteReason] {
        &self.limits
    }

    /// Returns whether every state within the budgets was visited.
    pub fn is_exhausted(&self) -> bool {
        self.frontier.is_empty() && self.limits.is_empty()
    }

    /// Returns the current result for each property, in the variant's order.
    pub fn results(&self) -> Vec<SearchResult> {
        self.properties.iter().map(|checked| self.result_for(checked)).collect()
    }

    fn result_for(&self, checked: &CheckedProperty) -> SearchResult {
        let verdict = match &checked.discovery {
            Some(FoundPath { edge: None, evidence, .. }) => SearchVerdict::AlreadyTriggered(evidence.clone()),
            Some(discovery) => {
                SearchVerdict::Triggered { depth: discovery.depth, evidence: discovery.evidence.clone() }
            }
            None if checked.kind == PropertyKind::Eventually => SearchVerdict::NotChecked,
            None if checked.is_limit_exceeded => SearchVerdict::LimitExceeded,
            None if checked.kind == PropertyKind::Always && !checked.premise_held => SearchVerdict::Vacuous,
            None if self.is_exhausted() => SearchVerdict::Exhausted,
            None => SearchVerdict::Incomplete,
        };
        SearchResult { id: checked.id, kind: checked.kind, verdict }
    }

    fn is_done(&self) -> bool {
        self.is_stopped || self.frontier.is_empty()
    }

    fn estimated_bytes(&self) -> u64 {
        self.frontier_bytes + self.visited.bytes() + (self.edges.capacity() * size_of::<SearchEdge>()) as u64
    }

    fn record_limit(&mut self, limit: IncompleteReason) {
        if !self.limits.contains(&limit) {
            self.limits.push(limit);
        }
    }

    fn halt(&mut self, limit: IncompleteReason) {
        self.record_limit(limit);
        self.is_stopped = true;
        // Free the frontier, since the caller may keep the search for its results.
        self.frontier = VecDeque::new();
        self.frontier_bytes = 0;
    }

    fn enqueue(&mut self, index: u32, depth: u32, state: State) {
        let bytes = state.unshared_bytes();
        self.frontier_bytes += u64::from(bytes);
        self.frontier.push_back(FrontierEntry { index, depth, bytes, state });
    }

    fn expand_next(&mut self) {
        let Some(entry) = self.frontier.pop_front() else { return };
        self.frontier_bytes -= u64::from(entry.bytes);
        let mut scratch = std::mem::take(&mut self.scratch);
        let bounds = self.bounds.clone();
        let mut successors = entry.state.expand(&bounds);
        while let Some((ordinal, next)) = successors.next(&mut scratch) {
            self.visit(&entry, ordinal, next, &scratch);
            if self.is_stopped {
                break;
            }
        }
        self.scratch = scratch;
        self.expanded += 1;
    }

    /// Records a successor's property results and enqueues it if it is new.
    fn visit(&mut self, from: &FrontierEntry, ordinal: u32, mut next: State, scratch: &TransitionDetails) {
        let depth = from.depth + 1;
        let edge = SearchEdge { parent: from.index, ordinal };
        if scratch.reads_clock && !self.reads_clock {
            self.reads_clock = true;
            self.record_limit(IncompleteReason::Clock);
        }
        self.record_discoveries(&from.state, &next, edge, depth);
        if self.is_stopped || scratch.is_no_op {
            return;
        }
        self.generated += 1;
        if self.bounds.messages.is_some_and(|max| next.message_count() > max as usize) {
            return self.record_limit(IncompleteReason::Messages);
        }
        next.update_permuted_hashes(&from.state);
        if !self.visited.insert(next.hash(&self.bounds)) {
            return;
        }
        self.depth = self.depth.max(depth);
        let index = self.edges.len() as u32;
        self.edges.push(edge);
        if self.bounds.depth.is_some_and(|max| depth >= max) {
            self.record_limit(IncompleteReason::Depth);
        } else {
            self.enqueue(index, depth, next);
        }
        self.check_limits();
    }

    fn check_limits(&mut self) {
        if self.edges.len() as u64 >= self.bounds.states.min(u64::from(u32::MAX)) {
            self.halt(IncompleteReason::States);
        } else if self.estimated_bytes() > self.bounds.bytes {
            self.halt(IncompleteReason::Memory);
        }
    }

    fn record_discoveries(&mut self, before: &State, after: &State, edge: SearchEdge, depth: u32) {
        if !after.has_property_update {
            return;
        }
        for (id, evidence) in after.newly_triggered(before) {
            let Some(checked) = self.properties.iter_mut().find(|checked| checked.id == id) else { continue };
            if checked.discovery.is_none() {
                checked.discovery = Some(FoundPath { edge: Some(edge), depth, evidence });
            }
        }
        for id in after.limit_exceeded_ids() {
            if let Some(checked) = self.properties.iter_mut().find(|checked| checked.id == id) {
                checked.is_limit_exceeded = true;
            }
        }
        for checked in self.properties.iter_mut().filter(|checked| !checked.premise_held) {
            checked.premise_held = after.premise_held(checked.id);
        }
        if self.should_stop() {
            self.depth = self.depth.max(depth);
            self.generated += 1;
            self.halt(IncompleteReason::Found);
        }
    }

    fn should_stop(&self) -> bool {
        let is_found = |checked: &CheckedProperty| checked.discovery.is_some();
        match self.bounds.stop_condition {
            StopCondition::FirstViolation => {
                let is_new = |checked: &CheckedProperty| {
                    matches!(&checked.discovery, Some(FoundPath { edge: Some(_), .. }))
                };
                self.properties.iter().any(|checked| checked.kind == PropertyKind::Always && is_new(checked))
            }
            StopCondition::AllTriggered => self
                .properties
                .iter()
                .filter(|checked| checked.kind != PropertyKind::Eventually)
                .all(is_found),
        }
    }
}

/// Enables symmetry reduction on the root state if it is sound.
fn enable_symmetry(root: &mut State, run: &Run, bounds: &Bounds) -> Symmetry {
    match root.permutations(run.config().symmetry.as_ref(), bounds) {
        Ok(permutations) => {
            let count = permutations.count() as u32;
            root.set_permutations(Arc::new(permutations));
            Symmetry::On { permutations: count }
        }
        Err(reason) => Symmetry::Off(reason),
    }
}

fn checked_properties(run: &Run, root: &State, bounds: &Bounds) -> Vec<CheckedProperty> {
    let selected = run.config().properties.iter().filter(|property| bounds.includes_property(property.id));
    let checked = |id, kind| {
        let discovery = root.evidence(id).map(|evidence| FoundPath { edge: None, depth: 0, evidence });
        let is_limit_exceeded = root.limit_exceeded_ids().any(|other| other == id);
        CheckedProperty { id, kind, discovery, is_limit_exceeded, premise_held: root.premise_held(id) }
    };
    selected.map(|property| checked(property.id, property.kind)).collect()
}
