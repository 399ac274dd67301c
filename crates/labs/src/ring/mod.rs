//! The hash ring lab: key placement, and key migration when nodes join or leave.

mod cli_tool;
mod controls;
mod diagram;
mod experiments;
mod node_appearance;
mod ownership;
mod properties;
mod state;
mod strings;
mod variants;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::Lab;
use faultscope_protocol::ring::placement::Algorithm;
use faultscope_protocol::ring::{Items, Phase, Ring, StableStore, Store, View};
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

type World<'a> = TypedWorld<'a, Ring>;
type Node<'a> = TypedNode<'a, Ring>;
type Step<'a> = TypedStep<'a, Ring>;

/// The hash ring lab.
pub static LAB: Lab = Lab {
    variants: variants::ALL,
    // Keep the CLI tool out of the web build.
    tools: if cfg!(target_arch = "wasm32") { &[] } else { &[cli_tool::TOOL] },
    experiments: &[
        &experiments::BALANCE,
        &experiments::MOVEMENT,
        &experiments::LOOKUP,
        &experiments::CONFIGURATION,
        &experiments::NUMBERED_KEYS,
    ],
    products: experiments::PRODUCTS,
    rule_counterexamples: include_str!("ablations.txt"),
    preview_spec: "ring:ring;r1;s1;nodes=3;server_names=hosts;virtual_nodes=1;replication_factor=1;keys=12;\
                key_names=words;clients=1;reads=slow;join_after_us=80000;leave_after_us=0;batch_keys=1",
    opening: "ring:ring;r1;s1;nodes=3;server_names=hosts;virtual_nodes=1;replication_factor=1;keys=12;\
              key_names=words;clients=1;reads=slow;join_after_us=200000;leave_after_us=0;batch_keys=1",
    ..strings::LAB
};

/// The index of the key that the hot workload reads.
const HOT_KEY: u32 = 7;

/// Returns whether an algorithm hashes servers onto a ring. Hash slots are assigned by a table instead.
fn has_ring(algorithm: Algorithm) -> bool {
    algorithm.ring_bits().is_some() && algorithm != Algorithm::Slots
}

/// Returns whether an algorithm claims to keep every server's load within a bound.
fn has_load_bound(algorithm: Algorithm) -> bool {
    matches!(algorithm, Algorithm::BoundedLoad | Algorithm::Unmixed)
}

/// Returns a server's durable state.
fn durable_store(node: Node<'_>) -> Option<&StableStore> {
    node.durable()?.store.as_ref()
}

/// Returns a node's view, from disk if it is down.
fn view_of(node: Node<'_>) -> Option<&Arc<View>> {
    match node.machine() {
        Some(machine) => Some(machine.view()),
        None => durable_store(node).map(|store| &store.view),
    }
}

/// Returns a server's items, from disk if it is down.
fn items_of(node: Node<'_>) -> Option<&Items> {
    match node.machine() {
        Some(machine) => machine.as_store().map(Store::items),
        None => durable_store(node).map(|store| &store.items),
    }
}

/// Returns the newest view held by any server.
fn newest_view(world: World<'_>) -> Option<&Arc<View>> {
    world.servers().filter_map(view_of).max_by_key(|view| view.version())
}

/// Returns the members that serve reads.
fn read_members(view: &View) -> &[NodeId] {
    match view.change().map(|change| change.phase) {
        None | Some(Phase::Copy) => view.members(),
        Some(Phase::Switch | Phase::Move) => view.members_next(),
    }
}

/// A node's status in a view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MemberStatus {
    /// A member that also coordinates membership changes.
    Coordinator,
    /// An ordinary member.
    Member,
    /// Receiving its keys.
    Joining,
    /// Handing off its keys.
    Leaving,
    /// Declared dead.
    Dead,
    /// Not yet joined.
    Standby,
    /// A former member.
    Left,
}

impl MemberStatus {
    fn in_view(view: &View, node: NodeId, is_coordinator: bool) -> Self {
        let is_member = view.members().contains(&node);
        let is_next_member = view.members_next().contains(&node);
        match (is_member, is_next_member) {
            _ if view.dead().contains(&node) => Self::Dead,
            (true, true) if is_coordinator => Self::Coordinator,
            (true, true) => Self::Member,
            (false, true) => Self::Joining,
            (true, false) => Self::Leaving,
            (false, false) if view.membership().retired.contains(&node) => Self::Left,
            (false, false) => Self::Standby,
        }
    }

    /// Returns the name used in traces.
    const fn name(self) -> &'static str {
        match self {
            Self::Coordinator => "steward",
            Self::Member => "member",
            Self::Joining => "joining",
            Self::Leaving => "leaving",
            Self::Dead => "gone",
            Self::Standby => "standby",
            Self::Left => "left",
        }
    }
}
