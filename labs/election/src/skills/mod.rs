//! The skills of the leader election lab.

mod bully_messages;
mod ring_messages;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::election::Election;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[bully_messages::SKILL, ring_messages::SKILL];

/// The time that every message takes, in microseconds.
const LATENCY_US: u64 = 10_000;
/// More time than any election takes, in microseconds.
const ELECTION_US: u64 = 1_000_000;

/// Boots five to `max_nodes` nodes, whose heartbeats and leader timeouts are too slow to affect an election.
fn boot(
    generator: &mut Generator,
    spec: &str,
    max_nodes: u64,
) -> Result<(Simulation<Election>, Vec<NodeId>), Rejection> {
    let count = generator.in_range(5..max_nodes + 1);
    let simulation = generator.simulate(&format!(
        "{spec};participants={count};heartbeat_us=2000000;detect_us=7000000;\
         latency_us={LATENCY_US}-{LATENCY_US};disk_us=0-0"
    ))?;
    let nodes = simulation.world().nodes().map(|node| node.id).collect();
    Ok((simulation, nodes))
}
