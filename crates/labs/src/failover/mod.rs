//! The disaster recovery lab: how much data is lost when one of two sites fails, and how long failover takes.
//!
//! All variants run [`faultscope_protocol::failover`]. They differ in whether failover is automatic and in
//! which rule is disabled.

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
use faultscope_protocol::failover::Failover;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Failover>;
type Node<'a> = TypedNode<'a, Failover>;
type Step<'a> = TypedStep<'a, Failover>;

/// The disaster recovery lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::RTO, &experiments::RPO, &experiments::SYNC_LATENCY],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "failover:witness;r1;s1;think_us=80000-160000;@600000crash.z1;@2600000restart.z1",
    opening: "failover:witness;r1;s1;clients=2;think_us=80000-160000",
    ..strings::LAB
};
