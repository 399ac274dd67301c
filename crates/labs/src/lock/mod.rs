//! The distributed lock lab: clients increment a shared counter under various locks, correct and flawed.
//!
//! Every variant runs [`faultscope_protocol::lock`]. `grant_tracker` tracks the service's grants for the
//! monitors, and `state` derives the node state shown in diagrams and traces.

mod controls;
pub(crate) mod coordination;
pub(crate) mod coordination_diagram;
mod diagram;
mod diagram_history;
mod experiments;
mod grant_tracker;
mod node_appearance;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::lock::Lock;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Lock>;
type Node<'a> = TypedNode<'a, Lock>;
type Step<'a> = TypedStep<'a, Lock>;

/// The distributed lock lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::SESSION, &experiments::CLOCK],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "lock:ttl-fenced;r1;s1;clients=2;work_us=150000;@100000pause.c1;@600000resume.c1",
    opening: "lock:ttl-fenced;r1;s1;clients=2;work_us=150000",
    ..strings::LAB
};
