//! The failure detection lab.
//!
//! Most variants run [`faultscope_protocol::detector`] with different methods, and the naive ones disable a
//! rule. The variants in `monitor` use pull-based monitoring instead. Times are at most a fifth of product
//! defaults so that a run is easy to follow; the experiments use the products' values.

mod controls;
mod diagram;
mod diagram_history;
mod experiments;
mod monitor;
mod node_appearance;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::detector::Member;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Member>;
type Node<'a> = TypedNode<'a, Member>;
type Step<'a> = TypedStep<'a, Member>;

/// The failure detection lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[
        &experiments::TIMEOUT,
        &experiments::PHI_SILENCE,
        &experiments::PERIODS,
        &experiments::CORRELATED_FAILURE,
        &experiments::MISSING_TARGET,
        &experiments::PAGE_DELAY,
    ],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "detector:heartbeat;r1;s1;latency_us=40000-50000;@1000000crash.n3;@3000000restart.n3",
    opening: "detector:heartbeat;r1;s1;latency_us=40000-50000",
    ..strings::LAB
};
