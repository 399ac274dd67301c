//! The diagram that the Raft lab and the playground's Raft challenge share: servers on a disc in the colour of their
//! term, each with its role and votes, and a table of their logs.
//!
//! It is drawn from the plain values in a [`Cluster`], and knows no protocol.

mod layout;
mod log;
mod picture;
mod tally;
mod values;

/// Localised strings generated from `raft_diagram.i18n`.
#[expect(missing_docs, reason = "generated")]
pub mod strings {
    include!(concat!(env!("OUT_DIR"), "/raft_diagram/raft_diagram.rs"));
}

use faultscope_lab::prelude::*;
use faultscope_sim::World;

pub use self::log::describe_entry;
pub use self::picture::draw;
pub use self::values::{Cluster, Electorate, Log, Probes, Remark, Role, Server, Table, Tally, Timer};

/// Returns the short name of a term, such as `T3`, or an empty string for term 0.
pub fn term_label(term: u64) -> String {
    if term == 0 { String::new() } else { format!("T{term}") }
}

/// Returns the direct controls, of which `request` is the one that sends a request.
pub fn controls(world: &World, leader: Option<NodeId>, request: Control) -> Vec<Control> {
    // The leader and its clockwise neighbours, as many as possible without forming a majority.
    let mut minority: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let first = minority.iter().position(|&id| Some(id) == leader).unwrap_or(0);
    minority.rotate_left(first);
    minority.truncate(minority.len() / 2);
    vec![
        Control::crash("crash-leader", strings::CRASH_LEADER, world, leader),
        request,
        Control::partition("partition", strings::PARTITION_NETWORK, world, minority),
        Control::heal(world),
    ]
}
