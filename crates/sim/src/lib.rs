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

mod action;
mod action_syntax;
mod config;
mod hash;
pub mod linearizability;
mod monitor;
mod names;
mod nemesis;
mod network;
mod node;
mod recorder;
mod run;
mod run_spec;
mod run_stats;
mod search;
mod step_index;
mod type_erasure;
mod typed_view;
mod world;

pub use action::{Action, ActionTime, FaultKind, InboxOrder, NodeAction, ScheduledAction, sort_by_time};
pub use config::{SERVICE_ROLE, SimConfig};
pub use hash::{KeyedRandom, StableHasher, stable_hash};
pub use monitor::{
    FnMonitor, HistorySource, Monitor, MonitorStatus, NodeDigestFn, Observation, Property, PropertyKind,
};
pub use names::{Evidence, EvidenceKey, IntoEvidence, MonitorState, PropertyId};
pub use nemesis::Nemesis;
pub use network::{
    DeliveryOutcome, DroppedMessage, InFlightMessage, Latency, LatencyDistribution, LinkConfig, LinkSelector,
    MessageId, NetworkConfig, NetworkPartition,
};
pub use node::{ArmedTimer, ClockSkew, DiskConfig, Node, PendingWrite, Status};
pub use recorder::{History, Recorder, TypedRecorder};
pub use run::{Run, SimState};
pub use run_spec::{
    MAX_ACTIONS, MAX_PANELS, MAX_POSITIONS, MAX_SETTINGS, MAX_SPEC_BYTES, MAX_TIME_US, NodePosition,
    ParseError, ParseErrorKind, REVISION, RunSpec, is_panel_id,
};
pub use run_stats::{AvailabilityStats, LatencyHistogram, MessageStats, RunStats, WINDOW_US};
pub use search::{
    Bounds, Counterexample, DiskModel, IncompleteReason, Progress, Search, SearchResult, SearchVerdict,
    StopCondition, Symmetry, SymmetryCounts, SymmetryOffReason, count_symmetry_classes,
};
pub use step_index::{IndexEntry, StepEntries};
pub use type_erasure::{
    ClientWorkload, Factory, Machine, MachineCore, MakeCommand, NodeSpec, ParseCommandError, Payload,
    TypedFactory, WorkloadGate,
};
pub use typed_view::{ObserveFn, TypedEnvelope, TypedMonitor, TypedNode, TypedRef, TypedStep, TypedWorld};
pub use world::{ActiveFault, PendingCommand, SentMessage, Step, StepKind, World};
