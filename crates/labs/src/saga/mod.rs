//! The saga lab: a trip is paid for and booked across several services without holding locks.
//!
//! Every variant runs [`faultscope_protocol::saga`] in one coordination style; each naive variant disables
//! one rule. `state` totals the money across nodes for both the diagram and the monitors.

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
use faultscope_protocol::saga::Saga;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Saga>;
type Node<'a> = TypedNode<'a, Saga>;
type Step<'a> = TypedStep<'a, Saga>;

/// The saga lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::LATENCY],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "saga:orchestrated;r1;s4;clients=1;rooms=0;t20",
    opening: "saga:orchestrated;r1;s1;clients=1;orders=1;rooms=1",
    ..strings::LAB
};
