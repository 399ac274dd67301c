//! Monitors that check properties of the global state after every step.
#![expect(clippy::disallowed_macros, reason = "tests enable this crate's debug assertions")]

mod per_server;

use std::any::Any;
use std::hash::{Hash, Hasher};

use faultscope_core::NodeId;
use serde_json::Value;

use crate::hash::StableHasher;
use crate::names::{Evidence, IntoEvidence, PropertyId};
use crate::node::Node;
use crate::world::{Step, StepKind, World};

/// The temporal kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PropertyKind {
    /// An invariant, which must hold after every step.
    Always,
    /// A liveness property, which must hold at the end, once faults have healed.
    Eventually,
    /// A reachability property, which should hold at some step.
    Sometimes,
}

/// A monitor's result for one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Observation {
    /// The step is irrelevant to the property.
    NotApplicable,
    /// Both the property and its premise held.
    Held,
    /// The invariant is violated. Only for [`PropertyKind::Always`].
    Violated(Evidence),
    /// The step is an example of the property. Only for [`PropertyKind::Sometimes`].
    Witnessed(Evidence),
    /// An obligation is outstanding until the next [`Observation::Held`]. Only for
    /// [`PropertyKind::Eventually`].
    Pending,
    /// Like [`Observation::Pending`], but the step completed part of a finite amount of work, which restarts the
    /// deadline for the rest.
    Progress,
    /// The obligation has ended without being met, because a crash lost the work. Only for
    /// [`PropertyKind::Eventually`].
    Withdrawn,
    /// The check was abandoned after exploring this many states. The monitor is not called again.
    LimitExceeded(u32),
}

impl Observation {
    /// Creates [`Observation::Violated`] from a struct that the lab's catalogue generates.
    pub fn violated(evidence: impl IntoEvidence) -> Self {
        Self::Violated(evidence.into_evidence())
    }

    /// Creates [`Observation::Witnessed`] from a struct that the lab's catalogue generates.
    pub fn witnessed(evidence: impl IntoEvidence) -> Self {
        Self::Witnessed(evidence.into_evidence())
    }

    /// Returns the observation for work that is no longer outstanding after `step`. A crash loses work, and any other
    /// step completes it.
    pub fn work_ended(step: &Step) -> Self {
        if step.kind == StepKind::Crash { Self::Withdrawn } else { Self::Held }
    }

    /// Combines two observations of one step. Returns `self` if it is a violation or a witness, or if `next` is
    /// not applicable, and `next` otherwise.
    #[must_use]
    pub fn combine(self, next: Self) -> Self {
        match (&self, &next) {
            (Self::Violated(_) | Self::Witnessed(_), _) | (_, Self::NotApplicable) => self,
            _ => next,
        }
    }

    /// Returns the first violation or witness, or else the last observation that applies. Consumes the whole
    /// iterator.
    pub fn most_severe(observations: impl Iterator<Item = Self>) -> Self {
        observations.fold(Self::NotApplicable, Self::combine)
    }
}

/// The state of a monitor, which snapshots clone and the search hashes.
pub trait MonitorState: Clone + Hash + Send + Sync + 'static {}

impl<S: Clone + Hash + Send + Sync + 'static> MonitorState for S {}

/// Checks one property. Monitors are cloned into snapshots and are part of the search state.
///
/// A search caches results, so they must depend only on the hashed state, the world and the step.
pub trait Monitor: Send + Sync {
    /// Examines the world after a step.
    fn observe(&mut self, world: &World, step: &Step) -> Observation;
    /// Describes the outstanding obligation of an *eventually* property, if the monitor tracks it.
    fn obligation(&self) -> Option<Evidence> {
        None
    }
    /// Returns when the oldest unfinished work of an *eventually* property arose, in microseconds, if the monitor
    /// reports [`Observation::Pending`] only once such work is overdue.
    fn unfinished_since_us(&self, _world: &World) -> Option<u64> {
        None
    }
    /// Clones the monitor.
    fn clone_box(&self) -> Box<dyn Monitor>;
    /// Hashes the monitor's state.
    fn hash_into(&self, hasher: &mut StableHasher);
    /// Returns whether the monitor is known to remember nothing between steps.
    fn is_stateless(&self) -> bool {
        false
    }
    /// Returns the part that observes this server, if the monitor comes from [`Property::per_server`].
    fn part_for(&self, _server: NodeId) -> Option<Box<dyn Monitor>> {
        None
    }
    /// Serialises the monitor's entire state for symmetry reduction, with each node id as a standalone
    /// string. Returning `None` disables symmetry reduction in searches that check this property.
    fn symmetry_json(&self) -> Option<Value> {
        None
    }
    /// Returns the source of the history that the monitor checks, if it checks one.
    fn history_source(&self) -> Option<&dyn HistorySource> {
        None
    }
}

/// A monitor that can report the operations it checks. Monitors store no history, so it is recovered by replaying
/// the run.
pub trait HistorySource {
    /// Returns what the step just taken adds to the history, in a type that a higher layer defines.
    fn event(&self, step: &Step) -> Option<Box<dyn Any>>;
}

/// A protocol-independent monitor built from a state and an observation function.
pub struct FnMonitor<S> {
    state: S,
    observe_fn: fn(&mut S, &World, &Step) -> Observation,
}

impl<S: MonitorState> FnMonitor<S> {
    /// Creates a monitor with the given initial state.
    pub fn boxed(state: S, observe_fn: fn(&mut S, &World, &Step) -> Observation) -> Box<dyn Monitor> {
        Box::new(Self { state, observe_fn })
    }
}

impl<S: MonitorState> Monitor for FnMonitor<S> {
    fn observe(&mut self, world: &World, step: &Step) -> Observation {
        (self.observe_fn)(&mut self.state, world, step)
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        Box::new(Self { state: self.state.clone(), observe_fn: self.observe_fn })
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        self.state.hash(hasher);
    }

    fn is_stateless(&self) -> bool {
        size_of::<S>() == 0
    }
}

/// The status of a property so far in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MonitorStatus {
    /// *Always*: not violated. *Sometimes*: no example yet. *Eventually*: not satisfied yet.
    Undecided,
    /// *Eventually*: satisfied since this step.
    Satisfied {
        /// The step number.
        step: u64,
        /// The step's virtual time in microseconds.
        at_us: u64,
    },
    /// *Always*: violated at this step. *Sometimes*: first observed at this step.
    Triggered {
        /// The step number.
        step: u64,
        /// The step's virtual time in microseconds.
        at_us: u64,
        /// The details of the violation or example.
        evidence: Evidence,
    },
    /// Inconclusive: the monitor exceeded its work limit at this step.
    LimitExceeded {
        /// The step number.
        step: u64,
        /// The step's virtual time in microseconds.
        at_us: u64,
        /// The number of states explored.
        states: u32,
    },
}

impl MonitorStatus {
    /// Returns the step number and time at which the status was reached, or `None` while it is undecided.
    pub const fn step_and_time(&self) -> Option<(u64, u64)> {
        match self {
            Self::Undecided => None,
            Self::Satisfied { step, at_us }
            | Self::Triggered { step, at_us, .. }
            | Self::LimitExceeded { step, at_us, .. } => Some((*step, *at_us)),
        }
    }
}

/// A function that computes a digest: the [`crate::stable_hash`] of the server state that properties read. Most
/// steps, such as heartbeats and timer resets, leave it unchanged.
pub type NodeDigestFn = fn(&Node) -> u64;

/// A filter that skips properties with a [`NodeDigestFn`] on steps that leave the digest unchanged. It holds each
/// server's latest digest, indexed by server number.
#[derive(Clone, Default)]
pub(crate) struct ChangeFilter(Vec<Option<u64>>);

impl ChangeFilter {
    /// Passes a step to each property that it may affect. Returns whether an invariant was violated.
    pub(crate) fn dispatch(&mut self, properties: &mut [Property], world: &World, step: &Step) -> bool {
        let (mut has_changed, mut has_violation) = (None, false);
        for property in properties {
            if property.digest_fn.is_none_or(|digest_fn| {
                *has_changed.get_or_insert_with(|| self.digest_changed(digest_fn, world, step))
            }) {
                has_violation |= property.observe(world, step);
            }
        }
        has_violation
    }

    fn digest_changed(&mut self, digest_fn: NodeDigestFn, world: &World, step: &Step) -> bool {
        if step.action.is_some() {
            // An action may have changed any server.
            self.0.clear();
            return true;
        }
        let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else {
            return false;
        };
        let index = usize::from(node.id.number()) - 1;
        if index >= self.0.len() {
            self.0.resize(index + 1, None);
        }
        let digest = digest_fn(node);
        self.0[index].replace(digest) != Some(digest)
    }
}

/// A property of a run, with its monitor and current status.
///
/// # Examples
///
/// Check the (false) invariant that no server receives more than three heartbeats:
///
/// ```
/// # mod heartbeat { include!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/doc/heartbeat.rs")); }
/// use std::sync::Arc;
///
/// use faultscope_sim::{Evidence, FnMonitor, Observation, Property, PropertyId, PropertyKind, Run, SimConfig};
/// use heartbeat::Server;
///
/// let monitor = FnMonitor::boxed((), |_state, world, _step| {
///     let mut servers = world.servers();
///     match servers.find(|node| node.machine::<Server>().is_some_and(|server| server.received > 3)) {
///         Some(node) => Observation::Violated(Evidence::unchecked(&[("node", &node.id)])),
///         None => Observation::Held,
///     }
/// });
/// let properties = vec![Property::new(PropertyId::unchecked("at-most-three"), PropertyKind::Always, monitor)];
///
/// let mut run = Run::new(Arc::new(SimConfig { properties, ..heartbeat::config() }), Vec::new());
/// run.play_until(1_000_000, u64::MAX);
/// assert!(run.head().properties[0].is_violated());
/// ```
pub struct Property {
    /// The id under which the lab defines the property's strings.
    pub id: &'static str,
    /// The temporal kind.
    pub kind: PropertyKind,
    /// The status so far.
    pub status: MonitorStatus,
    /// The number of steps in which the premise held, used to detect vacuous passes.
    pub premise_count: u64,
    /// *Eventually*: whether an obligation has been pending, either from the start or after a request, and was not
    /// withdrawn.
    pub had_obligation: bool,
    /// The time of the last [`Observation::Progress`] in microseconds, or 0 if there was none.
    pub progress_us: u64,
    /// *Eventually*: the time at which the latest obligation was first reported, in microseconds.
    pub due_us: u64,
    /// The time of the last [`Observation::Held`] in microseconds, or 0 if there was none.
    pub held_us: u64,
    /// If set, the monitor sees only actions and steps that change their server's digest. All properties of a
    /// run that set it must use the same function. Verdicts are unaffected, but premises are counted only in
    /// those steps.
    pub digest_fn: Option<NodeDigestFn>,
    /// The estimated bytes of monitor state that a snapshot does not share with the previous one.
    pub(crate) snapshot_bytes: u32,
    /// Whether the property has declared that it depends on time.
    pub(crate) is_time_dependent: bool,
    /// The only server whose steps the monitor may see, if a search has split the property.
    pub(crate) server: Option<NodeId>,
    monitor: Box<dyn Monitor>,
}

/// The bytes that a monitor with small or shared state adds to a snapshot.
const DEFAULT_SNAPSHOT_BYTES: u32 = 512;

impl Clone for Property {
    fn clone(&self) -> Self {
        Self {
            id: self.id,
            kind: self.kind,
            status: self.status.clone(),
            premise_count: self.premise_count,
            had_obligation: self.had_obligation,
            progress_us: self.progress_us,
            due_us: self.due_us,
            held_us: self.held_us,
            digest_fn: self.digest_fn,
            snapshot_bytes: self.snapshot_bytes,
            is_time_dependent: self.is_time_dependent,
            server: self.server,
            monitor: self.monitor.clone_box(),
        }
    }
}

impl Property {
    /// Creates a property in its initial state.
    pub fn new(id: PropertyId, kind: PropertyKind, monitor: Box<dyn Monitor>) -> Self {
        Self {
            id: id.as_str(),
            kind,
            status: MonitorStatus::Undecided,
            premise_count: 0,
            had_obligation: true,
            progress_us: 0,
            due_us: 0,
            held_us: 0,
            digest_fn: None,
            snapshot_bytes: DEFAULT_SNAPSHOT_BYTES,
            is_time_dependent: false,
            server: None,
            monitor,
        }
    }

    /// Declares that the property reads only the server state covered by the digest.
    #[must_use]
    pub fn with_digest(self, digest_fn: NodeDigestFn) -> Self {
        Self { digest_fn: Some(digest_fn), ..self }
    }

    /// Declares how many bytes the monitor adds to each snapshot, so that a run keeps fewer snapshots of a
    /// large monitor. The default is 512.
    #[must_use]
    pub fn with_snapshot_bytes(self, snapshot_bytes: u32) -> Self {
        Self { snapshot_bytes, ..self }
    }

    /// Declares that the property depends on time, so that a search, in which time stands still, never reports that it
    /// holds. A search detects this by itself only if it reaches a state in which the monitor reads the time.
    #[must_use]
    pub fn time_dependent(self) -> Self {
        Self { is_time_dependent: true, ..self }
    }

    /// Updates the status after a step and returns whether the step violated the invariant. Violations are
    /// final.
    pub(crate) fn observe(&mut self, world: &World, step: &Step) -> bool {
        let is_final = match self.status {
            MonitorStatus::Undecided => false,
            MonitorStatus::LimitExceeded { .. } => true,
            MonitorStatus::Satisfied { .. } | MonitorStatus::Triggered { .. } => {
                self.kind != PropertyKind::Eventually
            }
        };
        if is_final {
            return false;
        }
        match self.monitor.observe(world, step) {
            Observation::NotApplicable => false,
            Observation::LimitExceeded(states) => {
                self.status = MonitorStatus::LimitExceeded { step: step.number, at_us: step.at_us, states };
                false
            }
            Observation::Held => {
                self.premise_count += 1;
                self.held_us = step.at_us;
                if self.kind == PropertyKind::Eventually && matches!(self.status, MonitorStatus::Undecided) {
                    self.status = MonitorStatus::Satisfied { step: step.number, at_us: step.at_us };
                }
                false
            }
            Observation::Withdrawn => {
                // The verdict is again about the work that did complete, if there was any.
                if self.premise_count == 0 {
                    self.had_obligation = false;
                } else if self.is_due() {
                    self.status = MonitorStatus::Satisfied { step: step.number, at_us: step.at_us };
                }
                false
            }
            Observation::Violated(evidence) => {
                debug_assert_eq!(self.kind, PropertyKind::Always, "{} reported a violation", self.id);
                self.trigger(evidence, step)
            }
            Observation::Witnessed(evidence) => {
                debug_assert_eq!(self.kind, PropertyKind::Sometimes, "{} reported a witness", self.id);
                self.trigger(evidence, step)
            }
            observation @ (Observation::Pending | Observation::Progress) => {
                if !self.is_due() {
                    self.due_us = step.at_us;
                }
                if observation == Observation::Progress {
                    self.progress_us = step.at_us;
                }
                debug_assert_eq!(self.kind, PropertyKind::Eventually, "{} reported an obligation", self.id);
                self.status = MonitorStatus::Undecided;
                self.had_obligation = true;
                false
            }
        }
    }

    #[cold]
    fn trigger(&mut self, evidence: Evidence, step: &Step) -> bool {
        self.premise_count += 1;
        self.status = MonitorStatus::Triggered { step: step.number, at_us: step.at_us, evidence };
        self.kind == PropertyKind::Always
    }

    /// Returns whether this is an *always* property that has been violated.
    pub fn is_violated(&self) -> bool {
        self.kind == PropertyKind::Always && matches!(self.status, MonitorStatus::Triggered { .. })
    }

    /// Returns whether this is an *eventually* property with a pending obligation.
    pub fn is_due(&self) -> bool {
        self.kind == PropertyKind::Eventually
            && self.had_obligation
            && self.status == MonitorStatus::Undecided
    }

    /// See [`Monitor::obligation`].
    pub fn obligation(&self) -> Option<Evidence> {
        self.monitor.obligation()
    }

    /// See [`Monitor::unfinished_since_us`].
    pub fn unfinished_since_us(&self, world: &World) -> Option<u64> {
        self.monitor.unfinished_since_us(world)
    }

    /// Returns whether the monitor exceeded its work limit.
    pub fn is_limit_exceeded(&self) -> bool {
        matches!(self.status, MonitorStatus::LimitExceeded { .. })
    }

    /// Returns the source of the operation history that the property checks, if it checks one.
    pub fn history_source(&self) -> Option<&dyn HistorySource> {
        self.monitor.history_source()
    }

    /// Hashes the monitor's state and the status.
    pub fn hash_into(&self, hasher: &mut StableHasher) {
        hasher.write_u8(self.status_bits());
        self.monitor.hash_into(hasher);
    }

    /// Returns whether this is a *sometimes* property that has an example, and whose monitor has no state.
    pub(crate) fn is_stateless_example(&self) -> bool {
        self.kind == PropertyKind::Sometimes
            && matches!(self.status, MonitorStatus::Triggered { .. })
            && self.monitor.is_stateless()
    }

    /// Returns the bits of the status that distinguish search states.
    pub(crate) fn status_bits(&self) -> u8 {
        u8::from(self.is_violated()) | u8::from(self.is_limit_exceeded()) << 1
    }

    /// Serialises the monitor's state for symmetry reduction, if supported.
    pub(crate) fn symmetry_json(&self) -> Option<Value> {
        self.monitor.symmetry_json()
    }
}
