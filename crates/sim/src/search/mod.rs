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
//! point anyway. `probe` detects monitors that depend on time, and machines that use such a delay as a value.
//!
//! **A no-op delivery is not a transition.** If a delivery changes no machine or monitor state and causes no
//! send, timer or write, the message stays in flight, as in Stateright's actor models. On FIFO links it does
//! count, because it unblocks the next message. A message to a crashed node waits for the restart; losing it
//! counts as a drop. The loss of a message that a partition blocks is free, and a no-op too. If a monitor reacts to
//! that, or reads the messages in flight, the search starts again with every no-op as a transition.
//!
//! States are identified by a 64-bit hash. Among n states the probability of a collision, which would hide a
//! state, is about n² / 2⁶⁵: one in 37 million for a million states, and one in 370,000 for ten million.
//!
//! **Symmetry reduction.** If the config declares interchangeable nodes, only one of the states that differ
//! by a permutation of them is explored ([`Symmetry`]). Verdicts and counterexample depths are unaffected.
//!
//! **Storage.** A visited state takes a hash and an edge of the search tree, and one that awaits expansion also a
//! vector of ids, about 50 bytes in all (`components`). Successors are computed on these vectors from cached results
//! of nodes (`outcomes`) and monitors (`monitor_cache`). For any other result, the complete state is rebuilt by
//! replaying its path (`tree`). Nothing else is kept, so memory use is counted rather than estimated.
//!
//! The search uses no threads or clock and is independent of any protocol. The caller drives it incrementally
//! with [`Search::step`].
//!
//! The search caches what monitors return, so each public method of `World` records what it reveals (`world/read_set.rs`).
//! Monitors that depend on time are not checked. A property that reads the time only after a fault declares it with
//! `time_dependent`.

mod batch;
mod bounds;
mod compact;
mod components;
mod counterexample;
mod hash_table;
mod monitor_cache;
mod outcomes;
mod permuted_hashes;
mod probe;
mod space;
mod state;
mod symmetry;
mod transition;
mod tree;
mod validation;

use std::sync::Arc;

use batch::{Batch, Candidate};
pub use bounds::{Bounds, DiskModel, IncompleteReason, StopCondition};
use compact::Frontier;
pub use counterexample::Counterexample;
use hash_table::HashTable;
use space::{Expansion, StateSpace};
use state::State;
use symmetry::Permutations;
pub use symmetry::{Symmetry, SymmetryOffReason};
use tree::SearchEdge;
pub use validation::{SymmetryCounts, count_symmetry_classes};

use crate::SimConfig;
use crate::action::{Action, ScheduledAction};
use crate::monitor::{MonitorStatus, Property, PropertyKind};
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
    prefix: Vec<ScheduledAction>,
    /// The actions that turned the starting state into the root, in order.
    root_actions: Vec<(Action, u32)>,
    /// The step after which the search starts.
    start: u64,
    start_us: u64,
    space: StateSpace,
    /// The hashes of the unique states.
    visited: HashTable<()>,
    /// The states that await expansion. They leave in the order of their indices in the search tree.
    frontier: Frontier,
    /// The cursor over successors, kept for its buffers.
    expansion: Expansion,
    properties: Vec<CheckedProperty>,
    generated: u64,
    expanded: u32,
    depth: u32,
    peak_bytes: u64,
    limits: Vec<IncompleteReason>,
    permutations: Result<Arc<Permutations>, SymmetryOffReason>,
}

/// A property being checked.
struct CheckedProperty {
    id: &'static str,
    kind: PropertyKind,
    discovery: Option<FoundPath>,
    is_limit_exceeded: bool,
    /// Whether the premise held in any state.
    premise_held: bool,
    /// Whether a violation satisfies [`StopCondition::FirstViolation`].
    ends_search: bool,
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
    /// The most memory that the search has used, in bytes.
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
    /// Not checked: the monitor depends on time, which does not advance.
    TimeDependent,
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

impl Search {
    /// Creates a search from the state after `step`, or after all nodes have booted if that is later.
    pub fn new(run: &Run, step: u64, bounds: Bounds) -> Self {
        let (sim_state, prefix) = run.search_start_state(step);
        let (start, start_us) = (sim_state.world.steps(), sim_state.world.now_us());
        let (root, root_actions) = State::root(sim_state, &bounds);
        let permutations = Permutations::new(run.config().symmetry.as_ref(), &root, &bounds).map(Arc::new);
        let properties = checked_properties(run, &root, &bounds);
        let (space, expansion) = StateSpace::new(root, bounds, permutations.clone().ok());
        let (mut visited, mut frontier) = (HashTable::default(), Frontier::default());
        visited.insert(space.components.hash(&expansion.parent), ());
        frontier.push(&expansion.parent);
        Self {
            config: run.config().clone(),
            prefix,
            root_actions,
            start,
            start_us,
            space,
            visited,
            frontier,
            expansion,
            properties,
            generated: 1,
            expanded: 0,
            depth: 0,
            peak_bytes: 0,
            limits: Vec::new(),
            permutations,
        }
    }

    /// Runs until at least `batch_size` more states have been generated or the search finishes.
    pub fn step(&mut self, batch_size: u64) -> Progress {
        let target = self.generated.saturating_add(batch_size);
        let mut batch = Batch::default();
        while self.generated < target && !self.is_done() {
            self.expand_next(&mut batch);
        }
        self.progress()
    }

    /// Makes the search continue if this property is violated.
    pub fn continue_after(&mut self, id: &str) {
        for checked in &mut self.properties {
            checked.ends_search &= checked.id != id;
        }
    }

    /// Returns the number of the run's actions that come after the start, which the search ignores.
    pub fn ignored_actions(&self, run: &Run) -> usize {
        run.actions().len().saturating_sub(self.prefix.len())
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
            unique: u64::from(self.space.tree.len()),
            expanded: u64::from(self.expanded),
            queued: self.frontier.len(),
            depth: self.depth,
            bytes: self.peak_bytes,
            is_done: self.is_done(),
        }
    }

    /// Returns the bounds of the search.
    pub fn bounds(&self) -> &Bounds {
        &self.space.bounds
    }

    /// Returns whether symmetry reduction is in use.
    pub fn symmetry(&self) -> Symmetry {
        match &self.permutations {
            Ok(permutations) => Symmetry::On { permutations: permutations.count() as u32 },
            Err(reason) => Symmetry::Off(*reason),
        }
    }

    /// Returns the limits hit so far that prevent the search from being exhaustive.
    pub fn limits(&self) -> &[IncompleteReason] {
        &self.limits
    }

    /// Returns whether every state within the budgets was visited.
    pub fn is_exhausted(&self) -> bool {
        self.is_done() && self.limits.is_empty()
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
            None if self.depends_on_time(checked.id) => SearchVerdict::TimeDependent,
            None if checked.is_limit_exceeded => SearchVerdict::LimitExceeded,
            None if checked.kind == PropertyKind::Always && !checked.premise_held => SearchVerdict::Vacuous,
            None if self.is_exhausted() => SearchVerdict::Exhausted,
            None => SearchVerdict::Incomplete,
        };
        SearchResult { id: checked.id, kind: checked.kind, verdict }
    }

    fn depends_on_time(&self, id: &str) -> bool {
        let mut monitors = self.space.tree.root().monitors.iter();
        monitors.any(|monitor| monitor.property.id == id && self.space.dependencies.time[monitor.index])
    }

    fn is_done(&self) -> bool {
        self.frontier.len() == 0
    }

    fn record_limit(&mut self, limit: IncompleteReason) {
        if !self.limits.contains(&limit) {
            self.limits.push(limit);
        }
    }

    fn halt(&mut self, limit: IncompleteReason) {
        self.record_limit(limit);
        // Free both, since the caller may keep the search for its results.
        (self.frontier, self.visited) = Default::default();
    }

    fn expand_next(&mut self, batch: &mut Batch) {
        let mut expansion = std::mem::take(&mut self.expansion);
        if self.frontier.pop_into(&mut expansion.parent) {
            self.space.expand(self.expanded, &mut expansion);
            let skips_no_ops = !self.space.dependencies.history;
            while !expansion.is_done() {
                let candidates = batch.fill(&mut self.space, &mut expansion);
                if skips_no_ops && self.space.dependencies.history {
                    return self.restart();
                }
                if let Err(limit) = self.visit_all(candidates) {
                    self.halt(limit);
                    break;
                }
            }
            self.expanded += 1;
        }
        self.expansion = expansion;
    }

    /// Starts again, because the no-ops skipped so far matter to a monitor.
    fn restart(&mut self) {
        let root = self.space.tree.root().clone();
        let (mut space, expansion) =
            StateSpace::new(root, self.bounds().clone(), self.permutations.clone().ok());
        space.components.hashes_lost_messages = true;
        space.uses_cache = self.space.uses_cache;
        space.dependencies = self.space.dependencies.clone();
        (self.frontier, self.visited) = Default::default();
        self.visited.insert(space.components.hash(&expansion.parent), ());
        self.frontier.push(&expansion.parent);
        self.space = space;
        self.expansion = expansion;
        self.expanded = 0;
        self.depth = 0;
        for checked in &mut self.properties {
            checked.discovery.take_if(|discovery| discovery.edge.is_some());
        }
    }

    /// Visits a batch of successors in order. Fails if the search must stop.
    fn visit_all(&mut self, candidates: &[Candidate]) -> Result<(), IncompleteReason> {
        if self.space.dependencies.randomness {
            self.record_limit(IncompleteReason::Randomness);
        }
        if self.space.dependencies.clock {
            self.record_limit(IncompleteReason::Clock);
        }
        for candidate in candidates {
            self.visited.prefetch(candidate.hash);
        }
        candidates.iter().try_for_each(|candidate| self.visit(candidate))
    }

    /// Records a successor's property results and enqueues it if it is new. Fails if the search must stop.
    fn visit(&mut self, candidate: &Candidate) -> Result<(), IncompleteReason> {
        let Candidate { successor, state, hash, .. } = candidate;
        if self.record_discoveries(candidate) && self.should_stop() {
            self.depth = self.depth.max(state.depth);
            self.generated += 1;
            return Err(IncompleteReason::Found);
        }
        if successor.is_no_op {
            return Ok(());
        }
        self.generated += 1;
        if self.bounds().messages.is_some_and(|max| state.messages.len() > max as usize) {
            self.record_limit(IncompleteReason::Messages);
            return Ok(());
        }
        if !self.visited.insert(*hash, ()) {
            return Ok(());
        }
        self.depth = self.depth.max(state.depth);
        self.space.tree.push(successor.edge);
        if self.bounds().depth.is_some_and(|max| state.depth >= max) {
            self.record_limit(IncompleteReason::Depth);
        } else {
            self.frontier.push(state);
        }
        self.check_limits()
    }

    fn check_limits(&mut self) -> Result<(), IncompleteReason> {
        let parts = [self.space.bytes(), self.visited.bytes(), self.frontier.bytes()];
        self.peak_bytes = self.peak_bytes.max(parts.into_iter().map(|bytes| bytes as u64).sum());
        if u64::from(self.space.tree.len()) >= self.bounds().states.min(u64::from(u32::MAX)) {
            Err(IncompleteReason::States)
        } else if self.peak_bytes > self.bounds().bytes {
            Err(IncompleteReason::Memory)
        } else {
            Ok(())
        }
    }

    /// Records the results of the monitors that ran for a successor, and returns whether a property triggered for the
    /// first time. A cached result was recorded when it was computed.
    fn record_discoveries(&mut self, candidate: &Candidate) -> bool {
        let (edge, depth) = (candidate.successor.edge, candidate.state.depth);
        let mut has_discovery = false;
        for monitor in &candidate.observed {
            if let Some(checked) =
                self.properties.iter_mut().find(|checked| checked.id == monitor.property.id)
            {
                has_discovery |= checked.record(&monitor.property, Some(edge), depth);
            }
        }
        has_discovery
    }

    fn should_stop(&self) -> bool {
        let is_found = |checked: &CheckedProperty| checked.discovery.is_some();
        match self.bounds().stop_condition {
            StopCondition::FirstViolation => {
                let is_new = |checked: &CheckedProperty| {
                    matches!(&checked.discovery, Some(FoundPath { edge: Some(_), .. }))
                };
                self.properties.iter().any(|checked| checked.ends_search && is_new(checked))
            }
            StopCondition::AllTriggered => self
                .properties
                .iter()
                .filter(|checked| checked.kind != PropertyKind::Eventually)
                .all(is_found),
        }
    }
}

impl CheckedProperty {
    /// Records the property's status after `edge`, or at the root. Returns whether it triggered for the first time.
    fn record(&mut self, property: &Property, edge: Option<SearchEdge>, depth: u32) -> bool {
        self.is_limit_exceeded |= property.is_limit_exceeded();
        self.premise_held |= property.premise_count > 0;
        let (None, MonitorStatus::Triggered { evidence, .. }) = (&self.discovery, &property.status) else {
            return false;
        };
        self.discovery = Some(FoundPath { edge, depth, evidence: evidence.clone() });
        true
    }
}

fn checked_properties(run: &Run, root: &State, bounds: &Bounds) -> Vec<CheckedProperty> {
    let selected = run.config().properties.iter().filter(|property| bounds.includes_property(property.id));
    let checked = |&Property { id, kind, .. }: &Property| {
        let mut checked = CheckedProperty {
            id,
            kind,
            discovery: None,
            is_limit_exceeded: false,
            premise_held: false,
            ends_search: kind == PropertyKind::Always,
        };
        if let Some(monitor) = root.monitors.iter().find(|monitor| monitor.property.id == id) {
            checked.record(&monitor.property, None, 0);
        }
        checked
    };
    selected.map(checked).collect()
}
