//! The Raft lab: leader election, log replication, and the violations caused by disabling each rule.

mod appearance;
pub mod elections;
mod experiments;
mod properties;
mod stall;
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
    miniature: "raft:basic;r1;s4;servers=5;clients=1;@900000crash.n1;@1500000restart.n1;t40",
    opening: "raft:basic;r1;s1",
    ..strings::LAB
};
