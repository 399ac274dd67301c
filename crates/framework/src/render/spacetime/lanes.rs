//! The default order of lanes.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_sim::{NetworkPartition, World};

use crate::run::session::Session;

/// Returns the nodes from top to bottom, before any user customisation.
pub fn natural_order(session: &Session) -> Vec<NodeId> {
    let world = session.world();
    order(world, world.partitions().first())
}

/// Orders servers by zone and number, then clients. If a partition splits all nodes in two, each side is
/// grouped so that it can be drawn as one line.
pub(super) fn order(world: &World, partition: Option<&NetworkPartition>) -> Vec<NodeId> {
    let mut nodes: Vec<_> = world.nodes().collect();
    let side = |id: NodeId| partition.map_or(0, |partition| u8::from(partition.to.contains(&id)));
    let splits_all = partition.is_some_and(|partition| {
        nodes.iter().all(|node| partition.from.contains(&node.id) != partition.to.contains(&node.id))
    });
    // The first node's side goes on top.
    let top = nodes.first().map_or(0, |node| side(node.id));
    sort_by_key(&mut nodes, |node| {
        let group = if splits_all { side(node.id) ^ top } else { 0 };
        (group, node.id.is_client(), node.zone, node.id.number())
    });
    nodes.into_iter().map(|node| node.id).collect()
}
