//! The `MapReduce` lab: a distributed word count that must stay correct when workers crash.
//!
//! All variants run [`faultscope_protocol::mapreduce`]. They differ in where the output goes and which rule
//! is disabled.

mod cli_tool;
mod diagram;
mod experiments;
mod node_appearance;
mod properties;
mod state;
mod strings;
mod tasks;
#[cfg(test)]
mod tests;
mod variants;

use faultscope_framework::lab::Lab;
use faultscope_protocol::mapreduce::MapReduce;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, MapReduce>;
type Node<'a> = TypedNode<'a, MapReduce>;
type Step<'a> = TypedStep<'a, MapReduce>;

/// The `MapReduce` lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    // Keep the CLI tool out of the web build.
    tools: if cfg!(target_arch = "wasm32") { &[] } else { &[cli_tool::TOOL] },
    experiments: &[&experiments::LOST_BLOCK, &experiments::STRAGGLER, &experiments::FAILURES],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "mapreduce:mapreduce;r1;s1;pause_us=120000;latency_us=8000-16000",
    opening: "mapreduce:mapreduce;r1;s1;jobs=1;pause_us=120000;latency_us=8000-16000",
    ..strings::LAB
};
