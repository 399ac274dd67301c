//! The [`Protocol`] trait and the types that protocols and the simulator share.
//!
//! A protocol is a sans-I/O state machine: it takes one [`Input`], updates its state and records
//! [`Effects`]. This crate contains no protocol implementation, so the simulator and the framework are not
//! rebuilt when a protocol changes.

// The derive macros refer to this crate by its name.
extern crate self as faultscope_core;

pub mod collections;
mod id;
mod params;
mod protocol;
mod rules;
mod shape;
mod time;

pub use faultscope_derive::{Command, Message, Note, Reply, SerializeDisplay, Shaped, Timer};
pub use id::{NodeId, ParseNodeIdError};
pub use protocol::{
    Command, Effect, Effects, Environment, Input, Message, NodeConfig, Note, Outcome, PlainData, Protocol,
    Reply, Timer, Uninhabited,
};
pub use rules::{CitedRules, DisabledRules, concat_rule_ids};
pub use shape::{Shape, ShapeOf, Shaped};
pub use time::{MAX_READING_US, elapsed_us, signed_us};
