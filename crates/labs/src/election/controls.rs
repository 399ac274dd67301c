//! The direct controls: crash or pause the leader, partition the network, start a ring election, and heal.

use faultscope_core::NodeId;
use faultscope_framework::lab::control::Control;
use faultscope_protocol::election::Variant as Algorithm;
use faultscope_sim::{Action, Status};

use super::state::{leader_view, leaders, participants};
use super::{World, strings};

pub(super) fn controls(algorithm: Algorithm, world: World<'_>) -> Vec<Control> {
    let running = || participants(world).filter(|node| node.status == Status::Up);
    let is_running = |id: NodeId| running().any(|node| node.id == id);
    let leader = leaders(world).max_by_key(|&(id, epoch)| (is_running(id), epoch)).map(|(id, _)| id);
    // ZooKeeper's candidates talk only to the service, so the partition that matters cuts the leader off from it.
    let side = match running().count() {
        _ if algorithm.uses_service() => leader.into_iter().collect(),
        0 | 1 => Vec::new(),
        count => running().take(count.div_ceil(2)).map(|node| node.id).collect(),
    };
    // After healing, a ring stays without a leader until a node that knows the latest epoch starts an election.
    let third = if algorithm == Algorithm::Ring {
        let starter = running().max_by_key(|node| leader_view(*node).map(|view| view.epoch));
        Control::command(strings::START_ELECTION, &world, starter.map(|node| node.id), "elect")
    } else {
        Control::button(strings::FREEZE_LEADER, leader.filter(|&id| is_running(id)).map(Action::Pause))
    };
    vec![
        Control::crash(strings::CRASH_LEADER, &world, leader),
        Control::partition(strings::PARTITION_NETWORK, &world, side),
        third,
        Control::heal(&world),
    ]
}
