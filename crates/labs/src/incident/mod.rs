//! The incident response lab: a fault's progress from detection to repair, and the on-call engineer's view of
//! it.
//!
//! All variants run [`faultscope_protocol::incident`]. One naive variant has no redundancy and the other
//! blames the wrong host. Times are far shorter than in production so that a whole incident can be watched.

mod console;
mod controls;
mod diagram;
mod diagram_history;
mod experiments;
mod node_appearance;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::incident::IncidentNode;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, IncidentNode>;
type Node<'a> = TypedNode<'a, IncidentNode>;
type Step<'a> = TypedStep<'a, IncidentNode>;

/// The incident response lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::AVAILABILITY, &experiments::STAGES],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "incident:whole;r1;s1;@1000000crash.n3;@5000000restart.n3",
    opening: "incident:whole;r1;s1",
    ..strings::LAB
};
