//! A deterministic discrete-event simulator for distributed protocols.
//!
//! It models virtual time (integer microseconds), a network, disks, clocks and faults, and hosts one
//! type-erased state machine per node. A run is defined by a [`SimConfig`] and a list of scheduled
//! [`Action`]s. These determine its trace, verdicts and fingerprint bit for bit on every platform. Seeking
//! restores the nearest snapshot and replays from there.
//!
//! To stay deterministic, the crate never reads the system clock, stores floats in its state or iterates over
//! a hash map. It is independent of any protocol, renderer or language: errors and evidence are plain values
//! that higher layers localise.
//!
//! # Fault model
//!
//! - A partition or loss drops a message halfway through its flight. A message past that point arrives.
//! - A frozen or slow node queues its inputs, including expired timers, in order of arrival. Real hosts differ: libuv
//!   before 1.45 ran timers first, and Redis reads sockets first. The actions `first.n1.timers` and `first.n1.messages`
//!   therefore select an order. Random faults pick one, and the search tries both.
//! - A crash clears the node's inbox, outbox and timers. The action states how many of the earliest pending writes
//!   survive. If the config sets `has_durable_notes`, the crash step emits the notes of those writes.
//! - A wall clock may be set back to before the start of the run. Its readings are then negative. Timers ignore jumps.
//! - Random faults are ordinary actions, and are chosen without knowledge of a variant's flaw.
//! - Node ids are never reused.

mod action;
mod action_syntax;
mod hash;
pub mod linearizability;
mod monitor;
mod names;
mod nemesis;
mod network;
mod node;
mod recent_states;
mod recorder;
mod run;
mod run_spec;
mod run_stats;
mod search;
mod step_index;
mod type_erasure;
mod typed_view;
mod world;

use std::sync::Arc;

pub use action::{Action, ActionTime, FaultKind, InboxOrder, NodeAction, ScheduledAction, sort_by_time};
use faultscope_core::NodeId;
pub use hash::{KeyedRandom, StableHasher, hash_parts, hash_text, stable_hash};
pub use monitor::{
    FnMonitor, HistorySource, Monitor, MonitorState, MonitorStatus, NodeDigestFn, Observation, Property,
    PropertyKind,
};
pub use names::{Evidence, EvidenceKey, IntoEvidence, PropertyId};
pub use nemesis::Nemesis;
pub use network::{
    DeliveryOutcome, DroppedMessage, InFlightMessage, Latency, LatencyDistribution, LinkConfig, LinkSelector,
    MessageId, NetworkConfig, NetworkPartition,
};
pub use node::{ArmedTimer, ClockSkew, DiskConfig, Node, PendingWrite, Status};
pub use recorder::{History, Recorder, TypedRecorder};
pub use run::{Run, SimState};
pub use run_spec::{
    MAX_ACTIONS, MAX_PANELS, MAX_SETTINGS, MAX_SPEC_BYTES, MAX_TIME_US, ParseError, ParseErrorKind, REVISION,
    RunSpec, is_panel_id,
};
pub use run_stats::{AvailabilityStats, LatencyHistogram, MessageStats, RunStats, WINDOW_US};
pub use search::{
    Bounds, Counterexample, DiskModel, IncompleteReason, Progress, Search, SearchResult, SearchVerdict,
    StopCondition, Symmetry, SymmetryCounts, SymmetryOffReason, count_symmetry_classes,
};
pub use step_index::{IndexEntry, StepEntries};
pub use type_erasure::{
    ClientWorkload, Factory, InterchangeableNodes, Machine, MachineCore, MakeCommand, NodeSpec,
    ParseCommandError, Payload, TypedFactory, WorkloadGate,
};
pub use typed_view::{
    InFlight, ObserveFn, TypedEnvelope, TypedMonitor, TypedNode, TypedRef, TypedStep, TypedWorld,
    UnfinishedFn,
};
pub use world::{ActiveFault, PendingCommand, SentMessage, Step, StepKind, World};

/// The role of a service: a reliable node that the servers use, but that is not under test.
///
/// Services are numbered after the servers but do not count as servers, and no server can join a cluster that has
/// any. Random faults, faults of a zone, and network-wide loss, duplication and reordering spare them.
pub const SERVICE_ROLE: u8 = u8::MAX;

/// The initial configuration of a run.
#[derive(Clone)]
pub struct SimConfig {
    /// The seed of all randomness.
    pub seed: u64,
    /// The initial nodes: servers, then services, then clients, each sorted by number.
    pub nodes: Vec<NodeSpec>,
    /// The servers that every node knows about at boot.
    pub servers: Arc<[NodeId]>,
    /// The ids of the client nodes.
    pub clients: Arc<[NodeId]>,
    /// The maximum number of servers, including those that join later with role 0.
    pub max_servers: usize,
    /// The factory that creates nodes and parses commands.
    pub factory: Arc<dyn Factory>,
    /// The default link behaviour.
    pub network: NetworkConfig,
    /// The default disk behaviour.
    pub disk: DiskConfig,
    /// Whether the notes that wait for a forced write describe that write. If it survives a crash, the crash step
    /// then emits them. Otherwise they describe what the node does afterwards, and a crash discards them.
    pub has_durable_notes: bool,
    /// Whether scheduling is manual after boot, so that every delivery, timer and write completion requires
    /// an action.
    pub manual: bool,
    /// The properties to check.
    pub properties: Vec<Property>,
    /// The nodes that symmetry reduction may permute, if any.
    pub symmetry: Option<InterchangeableNodes>,
}

impl SimConfig {
    /// Returns whether a node is subject to random faults. See [`NodeSpec::may_fail`].
    pub fn may_fail(&self, id: NodeId) -> bool {
        // A client's code is beyond the end of the list.
        self.nodes.get(usize::from(id.code()) - 1).is_none_or(NodeSpec::may_fail)
    }

    /// Returns the initial servers in the zone with this 0-based index.
    pub fn servers_in_zone(&self, zone: u16) -> impl Iterator<Item = NodeId> {
        let servers = self.nodes.iter().filter(|node| !node.id.is_client() && node.may_fail());
        servers.filter(move |node| node.zone == zone).map(|node| node.id)
    }
}

impl NodeSpec {
    /// Returns whether the node is subject to random faults, which it is unless it has the [`SERVICE_ROLE`].
    pub const fn may_fail(&self) -> bool {
        self.role != SERVICE_ROLE
    }
}
