//! Translates shortcuts, tools and gestures into simulator actions for the current world.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;
use faultscope_framework::run::session::Session;
use faultscope_scene::Point;
use faultscope_sim::{Action, Status, World};

use crate::intent::{Selection, Tool};

/// Returns the action that crashes a live node or restarts a crashed one, or `None` if the node is absent.
fn crash_or_restart(world: &World, node: NodeId) -> Option<Action> {
    Some(match world.node(node)?.status {
        Status::Up | Status::Paused => Action::Crash { node, keep: 0 },
        Status::Down => Action::Restart(node),
        Status::Absent => return None,
    })
}

/// Returns the action that pauses a running node or resumes a paused one, or `None` if the node is down or
/// absent.
fn pause_or_resume(world: &World, node: NodeId) -> Option<Action> {
    match world.node(node)?.status {
        Status::Up => Some(Action::Pause(node)),
        Status::Paused => Some(Action::Resume(node)),
        Status::Down | Status::Absent => None,
    }
}

/// Returns the action that drops a message, if it is still in flight.
fn drop_message(world: &World, message: u64) -> Option<Action> {
    world.message_in_flight(message).map(|flight| Action::Drop(flight.message_id()))
}

/// Returns the action that cuts a node off from all others, or `None` if it is cut off already.
pub(crate) fn isolate(world: &World, id: NodeId) -> Option<Action> {
    let mut others = world.nodes().map(|node| node.id).filter(|&other| other != id);
    let is_connected =
        others.any(|other| !world.is_partitioned(id, other) || !world.is_partitioned(other, id));
    is_connected.then(|| Action::Partition { from: vec![id], to: Vec::new(), one_way: false })
}

/// Returns the action that `tool` performs on the target, if it applies.
pub(crate) fn tool_action(tool: Tool, world: &World, target: Selection) -> Option<Action> {
    match (tool, target) {
        (Tool::Crash, Selection::Node(node)) => crash_or_restart(world, node),
        (Tool::Pause, Selection::Node(node)) => pause_or_resume(world, node),
        (Tool::Drop, Selection::Message(message)) => drop_message(world, message),
        _ => None,
    }
}

/// Returns the partition made by a line across the diagram, or `None` if all nodes are on one side.
///
/// The action names only the smaller side, which keeps the run spec short. Ties go to the side with the first
/// node.
pub fn partition_along(from: Point, to: Point, nodes: &[(NodeId, Point)]) -> Option<Action> {
    let direction = to - from;
    let mut left = Vec::new();
    let mut right = Vec::new();
    for &(node, position) in nodes {
        // The sign of the cross product tells on which side of the line a point lies.
        let cross_product = direction.x * (position.y - from.y) - direction.y * (position.x - from.x);
        if cross_product < 0.0 {
            left.push(node);
        } else {
            right.push(node);
        }
    }
    sort(&mut left);
    sort(&mut right);
    let smaller = [left, right].into_iter().min_by_key(|side| (side.len(), side.first().copied()))?;
    (!smaller.is_empty()).then_some(Action::Partition { from: smaller, to: Vec::new(), one_way: false })
}

/// Returns the node after or before the selected one, wrapping around, or `None` if there are no nodes.
pub(crate) fn adjacent_node(session: &Session, selection: Selection, forward: bool) -> Option<NodeId> {
    let nodes: Vec<NodeId> = session.world().nodes().map(|node| node.id).collect();
    let current = match selection {
        Selection::Node(node) => nodes.iter().position(|id| *id == node),
        _ => None,
    };
    nodes.get(adjacent_index(nodes.len(), current, forward)?).copied()
}

/// Returns the in-flight message after or before the selected one, wrapping around, or `None` if there are
/// none.
pub(crate) fn adjacent_message(world: &World, selection: Selection, forward: bool) -> Option<u64> {
    let messages: Vec<u64> = world.messages_in_flight().map(|flight| flight.id).collect();
    let current = match selection {
        Selection::Message(message) => messages.iter().position(|id| *id == message),
        _ => None,
    };
    messages.get(adjacent_index(messages.len(), current, forward)?).copied()
}

fn adjacent_index(count: usize, current: Option<usize>, forward: bool) -> Option<usize> {
    Some(match (current, forward) {
        (Some(current), true) => (current + 1) % count,
        (Some(current), false) => (current + count - 1) % count,
        (None, true) => 0,
        (None, false) => count.checked_sub(1)?,
    })
}

/// Returns the selected node, or else the first one.
pub fn inspected_node(session: &Session, selection: Selection) -> Option<NodeId> {
    let world = session.world();
    match selection {
        Selection::Node(id) if world.node(id).is_some() => Some(id),
        _ => world.nodes().next().map(|node| node.id),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn square() -> Vec<(NodeId, Point)> {
        vec![
            (NodeId::server(1), Point::new(0.0, 0.0)),
            (NodeId::server(2), Point::new(100.0, 0.0)),
            (NodeId::server(3), Point::new(100.0, 100.0)),
            (NodeId::client(1), Point::new(0.0, 100.0)),
        ]
    }

    fn assert_partition(from: (f64, f64), to: (f64, f64), cut_off: &[NodeId]) {
        let actual = partition_along(Point::new(from.0, from.1), Point::new(to.0, to.1), &square());
        let expected = Action::Partition { from: cut_off.to_vec(), to: Vec::new(), one_way: false };
        assert_eq!(actual, (!cut_off.is_empty()).then_some(expected));
    }

    #[test]
    fn line_partitions_off_smaller_side() {
        assert_partition((10.0, -5.0), (110.0, 60.0), &[NodeId::server(2)]);
        assert_partition((110.0, 60.0), (10.0, -5.0), &[NodeId::server(2)]);
        assert_partition((50.0, 40.0), (50.0, 90.0), &[NodeId::server(1), NodeId::client(1)]);
    }

    #[test]
    fn line_outside_all_nodes_makes_no_partition() {
        assert_partition((-20.0, 0.0), (-20.0, 100.0), &[]);
        assert_eq!(partition_along(Point::default(), Point::new(1.0, 1.0), &[]), None);
    }
}
