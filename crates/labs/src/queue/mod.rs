//! The message queue lab: a replicated log with producers and a consumer group.
//!
//! Most variants run [`faultscope_protocol::queue`], and each flawed one changes a single setting or rule seen
//! in real deployments. The variants in `work_queue` are work queues, which deliver each message to one worker.
//! `record_tracker` tracks acknowledged and committed records from outside the nodes.

mod diagram;
mod diagram_history;
mod experiments;
mod impact;
mod node_appearance;
mod properties;
mod record_tracker;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod variants;
mod work_queue;

use faultscope_framework::lab::Lab;
use faultscope_protocol::queue::Queue;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Queue>;
type Node<'a> = TypedNode<'a, Queue>;
type Step<'a> = TypedStep<'a, Queue>;

/// The message queue lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::REDELIVERIES, &experiments::RESTARTS, &experiments::ORDER],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "queue:eligible-leader-replicas;r1;s4;partitions=2;consumers=2;think_us=60000-100000;\
        @900000crash.n2;@1600000restart.n2",
    opening: "queue:eligible-leader-replicas;r1;s1;partitions=2;consumers=2;think_us=60000-100000",
    ..strings::LAB
};
