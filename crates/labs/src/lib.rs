//! The labs, one module each, and their catalogue.
//!
//! This is the only crate that combines protocols, simulation and rendering, but it contains no node drawing
//! or file I/O, and no protocol logic except the playground's. The web app and the CLI reach runs through the
//! catalogue and [`Session`], where each lab is type-erased behind [`Variant`], so they never name a protocol.
//!
//! [`Session`]: faultscope_framework::run::session::Session
//! [`Variant`]: faultscope_framework::lab::Variant

// The labs that a build omits use the rest of the shared code.
#![cfg_attr(not(all_labs), allow(unused))]

#[cfg(lab = "balance")]
pub mod balance;
#[cfg(lab = "broadcast")]
pub mod broadcast;
#[cfg(lab = "byzantine")]
pub mod byzantine;
#[cfg(lab = "cache")]
pub mod cache;
pub mod catalogue;
#[cfg(lab = "clocks")]
pub mod clocks;
#[cfg(lab = "commit")]
pub mod commit;
#[cfg(any(lab = "election", lab = "lock"))]
mod coordination;
#[cfg(lab = "crdt")]
pub mod crdt;
#[cfg(lab = "detector")]
pub mod detector;
#[cfg(lab = "election")]
pub mod election;
#[cfg(lab = "failover")]
pub mod failover;
#[cfg(lab = "incident")]
pub mod incident;
#[cfg(lab = "isolation")]
pub mod isolation;
#[cfg(lab = "lock")]
pub mod lock;
#[cfg(lab = "mapreduce")]
pub mod mapreduce;
#[cfg(lab = "paxos")]
pub mod paxos;
pub mod playground;
#[cfg(lab = "queue")]
pub mod queue;
#[cfg(lab = "quorum")]
pub mod quorum;
#[cfg(lab = "raft")]
pub mod raft;
mod raft_diagram;
#[cfg(lab = "recovery")]
pub mod recovery;
#[cfg(lab = "replication")]
pub mod replication;
#[cfg(lab = "ring")]
pub mod ring;
#[cfg(lab = "saga")]
pub mod saga;
#[cfg(any(lab = "cache", lab = "isolation"))]
mod stepping;

pub use catalogue::{ChunkLoadError, LAB_SUMMARIES, LabSummary, bench, lab, open, open_spec};
#[cfg(not(target_family = "wasm"))]
pub use catalogue::{LABS, all_labs};
