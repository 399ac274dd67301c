//! The rollback recovery lab: bank branches that take checkpoints and restore them after a crash.
//!
//! All variants run [`faultscope_protocol::recovery`], each with a different checkpointing method or a
//! disabled rule.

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
use faultscope_protocol::recovery::RecoveryNode;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, RecoveryNode>;
type Node<'a> = TypedNode<'a, RecoveryNode>;
type Step<'a> = TypedStep<'a, RecoveryNode>;

/// The recovery lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::RESPONSE_LATENCY, &experiments::INTERVAL],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "recovery:independent;r1;s4;clients=2;@450000crash.n2;@500000restart.n2;t70",
    opening: "recovery:coordinated;r1;s1;clients=2;interval_us=200000",
    ..strings::LAB
};
