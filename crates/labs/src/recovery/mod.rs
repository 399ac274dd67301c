//! The rollback recovery lab: bank branches that take checkpoints and restore them after a crash.
//!
//! All variants run [`faultscope_protocol::recovery`], each with a different checkpointing method or a
//! disabled rule.

mod appearance;
mod experiments;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::recovery::Bank;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Bank>;
type Node<'a> = TypedNode<'a, Bank>;
type Step<'a> = TypedStep<'a, Bank>;

/// The recovery lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::RESPONSE_LATENCY, &experiments::INTERVAL],
    rule_counterexamples: include_str!("ablations.txt"),
    miniature: "recovery:coordinated;r1;s4;@450000crash.n2;@800000restart.n2",
    opening: "recovery:coordinated;r1;s1",
    ..strings::LAB
};
