//! The quorum lab: reads and writes that each reach a subset of a key's N replicas.
//!
//! All variants run [`faultscope_protocol::quorum`] with different settings or disabled rules.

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
use faultscope_protocol::quorum::Quorum;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Quorum>;
type Node<'a> = TypedNode<'a, Quorum>;
type Step<'a> = TypedStep<'a, Quorum>;

/// The quorum lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    experiments: &[&experiments::STALENESS],
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "quorum:strict;r1;s4;servers=5;replicas=5;read_quorum=3;write_quorum=3;commands=0;\
        @10000do.c1.write.1.4;@60000cut.c1.n4_n5;@70000do.c1.write.1.7;@110000heal;@120000crash.n1;\
        @120000latency.n2-c2.30000-30000;@130000do.c2.read.1;@250000restart.n1;@300000do.c1.write.1.9;\
        @400000do.c2.read.1;@500000crash.n4;@550000do.c1.write.1.3;@650000restart.n4;@700000do.c2.read.1;t70",
    opening: "quorum:strict;r1;s1;servers=5;replicas=5;read_quorum=3;write_quorum=3;think_us=100000-200000",
    ..strings::LAB
};
