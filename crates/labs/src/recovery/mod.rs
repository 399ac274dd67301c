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

/// The recovery lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::RESPONSE_LATENCY, &experiments::INTERVAL],
    rule_counterexamples: include_str!("ablations.txt"),
    miniature: "recovery:coordinated;r1;s4;@450000crash.n2;@800000restart.n2",
    ..strings::LAB
};
