//! The quorum lab: reads and writes that each reach a subset of a key's N replicas.
//!
//! All variants run [`faultscope_protocol::quorum`] with different settings or disabled rules.

mod appearance;
mod experiments;
mod merkle_tree;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::quorum::Quorum;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Quorum>;
type Node<'a> = TypedNode<'a, Quorum>;
type Step<'a> = TypedStep<'a, Quorum>;

/// The quorum lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::STALENESS],
    rule_counterexamples: include_str!("ablations.txt"),
    miniature: "quorum:strict;r1;s4;@400000crash.n1;@900000restart.n1",
    opening: "quorum:strict;r1;s1",
    ..strings::LAB
};
