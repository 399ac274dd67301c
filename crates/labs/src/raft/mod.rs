//! The Raft lab: leader election, log replication, and the violations caused by disabling each rule.

mod controls;
mod diagram;
mod diagram_history;
pub mod elections;
mod experiments;
mod node_appearance;
mod properties;
mod stall_reason;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::raft::Raft;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};
pub use variants::FIGURE_8;

type World<'a> = TypedWorld<'a, Raft>;
type Node<'a> = TypedNode<'a, Raft>;
type Step<'a> = TypedStep<'a, Raft>;

/// The Raft lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[
        &experiments::DOWNTIME,
        &experiments::WAN,
        &experiments::SPLIT_VOTES,
        &experiments::etcd::OUTAGE,
    ],
    products: experiments::etcd::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "raft:basic;r1;s1;servers=5;clients=1;think_us=100000-150000;@600000crash.n1;@1200000restart.n1;t16",
    opening: "raft:basic;r1;s1;servers=5;clients=1;think_us=150000-250000",
    ..strings::LAB
};
