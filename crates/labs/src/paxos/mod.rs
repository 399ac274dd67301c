//! The Paxos lab: a majority of acceptors chooses one value per instance, despite competing proposers and
//! crashes.
//!
//! The `multi` variant has its own state machine. The others run [`faultscope_protocol::paxos`], and each
//! naive one disables a single rule. `acceptance_tracker` tracks accepted and chosen values by observing the
//! acceptors' messages.

mod acceptance_tracker;
mod controls;
mod diagram;
mod diagram_history;
mod diagram_source;
mod multi;
mod node_appearance;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;
mod vote_tracker;

use faultscope_framework::lab::Lab;
use faultscope_protocol::paxos::Paxos;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Paxos>;
type Node<'a> = TypedNode<'a, Paxos>;
type Step<'a> = TypedStep<'a, Paxos>;

/// The Paxos lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "paxos:single;r1;s3;clients=1;think_us=30000-50000;@400000crash.n5;@900000restart.n5;t25",
    opening: "paxos:single;r1;s1;clients=2;proposals=1",
    ..strings::LAB
};
