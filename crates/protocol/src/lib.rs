//! Distributed protocols as deterministic state machines that perform no I/O.
//!
//! Each module implements [`Protocol`] for one family of protocols.
//!
//! A state machine takes one input, updates its state and emits an ordered list of effects.
//! It has no direct access to a clock, network, disk or random number generator. Time and randomness come
//! from [`Effects`], so the simulator, the state-space search and the tests all drive the same code, and a
//! run replays exactly.
//!
//! Code in this crate must not read the system clock, open a socket, iterate over a hash map, or keep a float
//! or `usize` in its state. It must not fail either: [`Protocol::handle`] is a total function.
//!
//! [`Effects`]: faultscope_core::Effects
//! [`Protocol`]: faultscope_core::Protocol
//! [`Protocol::handle`]: faultscope_core::Protocol::handle

pub mod balance;
pub mod broadcast;
pub mod byzantine;
pub mod cache;
pub mod clocks;
pub mod commit;
pub mod coordination;
pub mod crdt;
pub mod detector;
pub mod election;
pub mod failover;
pub mod incident;
pub mod isolation;
pub mod lock;
pub mod mapreduce;
pub mod paxos;
pub mod queue;
pub mod quorum;
pub mod raft;
pub mod recovery;
pub mod replication;
pub mod ring;
pub mod saga;
mod stepping;
