//! The labs, one module each, and their catalogue.
//!
//! This is the only crate that combines protocols, simulation and rendering, but it contains no node drawing
//! or file I/O, and no protocol logic except the playground's. The web app and the CLI reach runs through the
//! catalogue and [`Session`], where each lab is type-erased behind [`Variant`], so they never name a protocol.
//!
//! [`Session`]: faultscope_framework::run::session::Session
//! [`Variant`]: faultscope_framework::lab::Variant

pub mod balance;
pub mod broadcast;
pub mod byzantine;
pub mod catalogue;
pub mod clocks;
pub mod commit;
mod coordination;
pub mod crdt;
pub mod detector;
pub mod election;
pub mod failover;
pub mod incident;
pub mod isolation;
pub mod lock;
pub mod mapreduce;
pub mod paxos;
pub mod playground;
pub mod queue;
pub mod quorum;
pub mod raft;
pub mod recovery;
pub mod replication;
pub mod ring;
pub mod saga;

pub use catalogue::{ChunkLoadError, LAB_SUMMARIES, LabSummary, bench, lab, open, open_spec};
#[cfg(not(target_family = "wasm"))]
pub use catalogue::{LABS, all_labs};
