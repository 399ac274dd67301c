//! The leader election lab: naive tutorial algorithms, the classic algorithms and ZooKeeper's recipe.
//!
//! All variants run [`faultscope_protocol::election`]. Three of them elect through the servers of
//! [`faultscope_protocol::coordination`].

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
use faultscope_protocol::election::Election;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Election>;
type Node<'a> = TypedNode<'a, Election>;
type Step<'a> = TypedStep<'a, Election>;

/// The election lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[
        &experiments::BULLY_MESSAGES,
        &experiments::RING_ELECTION_MESSAGES,
        &experiments::RANDOM_MAX_TIES,
        &experiments::takeover::TAKEOVER,
    ],
    products: experiments::takeover::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "election:bully;r1;s4;start=settled;@50000cut.n1_n2_n3;@900000heal;@1300000crash.n5;@2000000restart.n5",
    opening: "election:bully;r1;s1;start=elect",
    ..strings::LAB
};
