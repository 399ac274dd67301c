//! The order and positions of lanes.

use faultscope_core::NodeId;
use faultscope_core::collections::{sort, sort_by_key};
use faultscope_sim::{NetworkPartition, World};

use crate::run::session::Session;

/// The number of nodes from which clients share one lane.
const MANY_NODES: usize = 9;

/// A displayed lane, for one node or for all clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneRow {
    /// The nodes shown in the lane.
    pub nodes: Vec<NodeId>,
}

impl LaneRow {
    /// Returns whether the lane is drawn thin, as the one that clients share is.
    pub fn is_thin(&self) -> bool {
        self.nodes.len() > 1
    }

    /// Returns the label, such as `n1`, or `c1–c4` for a shared lane.
    pub fn name(&self) -> String {
        match &self.nodes[..] {
            [] => String::new(),
            [only] => only.to_string(),
            [first, .., last] => format!("{first}–{last}"),
        }
    }
}

/// Returns the lanes of the page's panel, from top to bottom.
pub fn lane_rows(session: &Session) -> Vec<LaneRow> {
    let world = session.world();
    group_into_rows(&order(world, world.partitions().first()))
}

/// Gives each node a lane. Among many nodes, all clients share that of the first.
fn group_into_rows(nodes: &[NodeId]) -> Vec<LaneRow> {
    let is_shared = |node: NodeId| nodes.len() >= MANY_NODES && node.is_client();
    let mut rows: Vec<LaneRow> = Vec::new();
    for &node in nodes {
        match rows.iter_mut().find(|row| is_shared(node) && is_shared(row.nodes[0])) {
            Some(row) => row.nodes.push(node),
            None => rows.push(LaneRow { nodes: vec![node] }),
        }
    }
    for row in &mut rows {
        sort(&mut row.nodes);
    }
    rows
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

/// A lane and its vertical position.
#[derive(Clone, Debug, PartialEq)]
pub struct LanePlacement {
    /// The lane being placed.
    pub row: LaneRow,
    /// The top edge, in pixels from the top of the first lane.
    pub top: f64,
    /// The height, in pixels.
    pub height: f64,
}

impl LanePlacement {
    /// Returns the centre line, in pixels from the top of the first lane.
    pub fn middle(&self) -> f64 {
        self.top + self.height / 2.0
    }
}

/// The height of a thin lane, in pixels.
pub const THIN_LANE_HEIGHT: f64 = 10.0;

/// Stacks lanes from top to bottom, each `pitch` pixels high, or [`THIN_LANE_HEIGHT`] if thin.
pub fn place_lanes(rows: Vec<LaneRow>, pitch: f64) -> Vec<LanePlacement> {
    let mut top = 0.0;
    let place_row = |row: LaneRow| {
        let height = if row.is_thin() { THIN_LANE_HEIGHT.min(pitch) } else { pitch };
        let placement = LanePlacement { row, top, height };
        top += height;
        placement
    };
    rows.into_iter().map(place_row).collect()
}

/// Returns the combined height of the lanes, in pixels.
pub fn total_height(rows: &[LanePlacement]) -> f64 {
    rows.last().map_or(0.0, |last| last.top + last.height)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(servers: u16, clients: u16) -> Vec<String> {
        let nodes = (1..=servers).map(NodeId::server).chain((1..=clients).map(NodeId::client));
        let rows = group_into_rows(&Vec::from_iter(nodes)).into_iter();
        rows.map(|row| if row.is_thin() { format!("({})", row.name()) } else { row.name() }).collect()
    }

    #[test]
    fn many_clients_share_a_thin_lane() {
        assert_eq!(names(6, 2)[5..], ["n6", "c1", "c2"]);
        assert_eq!(names(6, 3)[5..], ["n6", "(c1–c3)"]);
        assert_eq!(names(8, 1)[7..], ["n8", "c1"], "a single client should keep its own lane");
    }
}
