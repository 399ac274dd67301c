//! The load balancing lab: how a balancer spreads requests over servers and reacts when one fails.
//!
//! All variants run [`faultscope_protocol::balance`] with different settings; the naive ones disable checks
//! or rules. Times and rates are far below product defaults so that a run is easy to follow. The experiments,
//! and the lessons that quote a measurement, use the products' values where they matter.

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
use faultscope_protocol::balance::Balance;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Balance>;
type Node<'a> = TypedNode<'a, Balance>;
type Step<'a> = TypedStep<'a, Balance>;

/// The load balancing lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[
        &experiments::MAX_LOAD,
        &experiments::SOJOURN,
        &experiments::FAILOVER,
        &experiments::DETECTION,
        &experiments::BAD_SERVER,
        &experiments::NEWCOMER,
        &experiments::OUTAGE,
    ],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "balance:round-robin;r1;s4;requests=0;workers=2;service_us=60000;@5000do.c1.rate.45;\
        @10000do.c2.rate.40;@700000crash.n3;@2000000restart.n3",
    opening: "balance:round-robin;r1;s1;workers=2;service_us=60000;think_us=5000-15000",
    ..strings::LAB
};
