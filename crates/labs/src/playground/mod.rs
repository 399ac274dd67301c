//! The playground: the servers run a JavaScript program that the user writes, and built-in clients test it.
//!
//! Each variant is a challenge, with a workload in `client`, properties in `properties`, and a starter and a
//! solution in `programs`. The messages follow Maelstrom's protocol (`doc/workloads.md` in jepsen-io/maelstrom),
//! except for leader election, which Maelstrom does not have.

mod client;
mod diagram;
mod diagram_history;
mod properties;
mod protocol;
mod server;
mod state_machine;
mod strings;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

use self::state_machine::PlaygroundNode;

type World<'a> = TypedWorld<'a, PlaygroundNode>;
type Node<'a> = TypedNode<'a, PlaygroundNode>;
type Step<'a> = TypedStep<'a, PlaygroundNode>;

/// The playground lab. On the web, its runs need [`faultscope_sandbox::load`].
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    preview_spec: "playground:broadcast;r1;s1;code=solution;t60",
    opening: "playground:echo;r1;s1",
    ..strings::LAB
};
