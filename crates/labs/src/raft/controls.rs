//! The direct controls: the faults that cause an election, and a write to replicate.

use faultscope_core::NodeId;
use faultscope_framework::lab::control::Control;

use super::{World, elections, strings};

pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let leader = elections::leader(world).map(|(id, _)| id);
    let writer = world.clients().next().map(|node| node.id).or(leader);
    let logs = world.servers().filter_map(|node| node.machine()?.as_server());
    let value = logs.map(|server| server.log.last_index()).max().unwrap_or(0) % 99 + 1;
    vec![
        Control::crash(strings::CRASH_LEADER, &world, leader),
        Control::partition(strings::PARTITION_NETWORK, &world, minority(world, leader)),
        Control::heal(&world),
        Control::command(strings::SEND_WRITE, &world, writer, &format!("write.x.{value}")),
    ]
}

/// Returns the leader and its clockwise neighbours, as many as possible without forming a majority.
fn minority(world: World<'_>, leader: Option<NodeId>) -> Vec<NodeId> {
    let mut servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let first = servers.iter().position(|&id| Some(id) == leader).unwrap_or(0);
    servers.rotate_left(first);
    servers.truncate(servers.len() / 2);
    servers
}
