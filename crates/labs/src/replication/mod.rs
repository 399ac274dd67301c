//! The replication lab: a primary, its standbys, and which acknowledged writes survive a failover.
//!
//! All variants run [`faultscope_protocol::replication`]. They differ in how many standbys confirm a write,
//! how many are consulted before a promotion, and which rule is disabled.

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
use faultscope_protocol::replication::Replication;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Replication>;
type Node<'a> = TypedNode<'a, Replication>;
type Step<'a> = TypedStep<'a, Replication>;

/// The replication lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[
        &experiments::REPLICA_LAG,
        &experiments::LOST_AT_PROMOTION,
        &experiments::SEMI_SYNC_WITHOUT_REPLICA,
        &experiments::READ_AFTER_COMMIT,
        &experiments::PLANNED_HANDOVER,
    ],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "replication:quorum-ack;r1;s1;clients=1;latency_us=5000-15000;apply_us=20000;\
        @900000crash.n1;@2000000restart.n1",
    opening: "replication:quorum-ack;r1;s1;clients=1;latency_us=5000-15000;apply_us=20000",
    ..strings::LAB
};
