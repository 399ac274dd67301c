//! The atomic commit lab: clients transfer money between accounts held by participants, through one
//! coordinator.
//!
//! Every variant, from two-phase commit to Paxos Commit, runs [`faultscope_protocol::commit`]; each naive
//! variant disables one rule. `node_view` derives the node state shown in diagrams and traces, and
//! `transaction_tracker` tracks votes and decisions for the monitors.

pub mod costs;
mod diagram;
mod diagram_history;
mod experiments;
mod node_appearance;
mod node_view;
mod properties;
mod state;
mod strings;
#[cfg(test)]
mod tests;
mod transaction_tracker;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::commit::Commit;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Commit>;
type Node<'a> = TypedNode<'a, Commit>;
type Step<'a> = TypedStep<'a, Commit>;

/// The atomic commit lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    // Keep the command-line tool out of the WebAssembly build.
    tools: if cfg!(target_arch = "wasm32") { &[] } else { &[costs::TOOL] },
    experiments: &[&experiments::COMMIT_COSTS],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "commit:2pc;r1;s2;participants=3;clients=1;transfers=0;accounts=1;@10000do.c1.transfer.20.n2.n3.n4;\
                @160000do.c1.transfer.20.n3.n2.n4;@225000crash.n1;@600000restart.n1;t20",
    opening: "commit:2pc;r1;s5;participants=3;clients=1;transfers=1;accounts=1",
    ..strings::LAB
};
