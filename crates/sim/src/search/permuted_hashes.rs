//! Converts the components of a state to trees that can be hashed under every permutation.

use serde_json::Value;

use super::symmetry::{PermutableHash, Permutations};
use crate::hash::hash_text;
use crate::monitor::Property;
use crate::network::InFlightMessage;
use crate::node::{HeldOutput, Node};
use crate::world::World;

/// Builds the tree of a checked property.
pub(super) fn monitor_tree(property: &Property, permutations: &Permutations) -> PermutableHash {
    // Serialisability depends only on the monitor's type and was checked before the search started.
    let state = property.symmetry_json().unwrap_or_default();
    PermutableHash::list(vec![
        PermutableHash::number(hash_text(property.id)),
        property.server.map_or(PermutableHash::number(0), |server| permutations.node_leaf(server)),
        PermutableHash::number(u64::from(property.status_bits())),
        permutations.tree(&state),
    ])
}

/// Builds the tree of a message in flight.
pub(super) fn message_tree(message: &InFlightMessage, permutations: &Permutations) -> PermutableHash {
    PermutableHash::list(vec![
        permutations.node_leaf(message.from),
        permutations.node_leaf(message.to),
        permutations.tree(&message.body.value()),
        PermutableHash::number(u64::from(message.waiting)),
    ])
}

/// Builds the tree of the pending commands.
pub(super) fn commands_tree(world: &World, permutations: &Permutations) -> PermutableHash {
    let commands = world.pending_commands().map(|(op, pending)| {
        PermutableHash::list(vec![
            PermutableHash::number(op),
            permutations.node_leaf(pending.node),
            permutations.tree(&pending.body.value()),
        ])
    });
    PermutableHash::bag(commands.collect())
}

/// Builds a tree of the node's id and everything that `Node::hash_canonical` covers.
pub(super) fn node_tree(node: &Node, world: &World, permutations: &Permutations) -> PermutableHash {
    let state = node
        .machine
        .state()
        .map_or_else(|| permutations.tree(&Value::Null), |state| permutations.state_tree(state));
    let timers = node.machine.timer_values().iter().map(|timer| permutations.tree(timer)).collect();
    let overdue =
        node.overdue_timers(world.overdue_by_us()).map(|timer| permutations.tree(&node.timer_value(timer)));
    let writes = node.writes.iter().map(|write| {
        PermutableHash::list(vec![
            PermutableHash::number(u64::from(write.force)),
            permutations.state_tree(write.stable.as_any()),
        ])
    });
    let durable = node.durable.as_ref().map(|durable| permutations.state_tree(durable.as_any()));
    PermutableHash::list(vec![
        permutations.node_leaf(node.id),
        PermutableHash::number(node.status as u64),
        state,
        PermutableHash::bag(timers),
        PermutableHash::bag(overdue.collect()),
        PermutableHash::list(durable.into_iter().collect()),
        PermutableHash::list(writes.collect()),
        outbox_tree(node, permutations),
        PermutableHash::list(
            node.forced_choices.iter().map(|&pick| PermutableHash::number(u64::from(pick))).collect(),
        ),
        PermutableHash::number(node.workload_issued << 1 | u64::from(node.workload_op.is_some())),
    ])
}

/// Builds the tree for an outbox. Messages waiting for the same write are sent together, so they are
/// unordered.
fn outbox_tree(node: &Node, permutations: &Permutations) -> PermutableHash {
    let first = node.writes.front().map_or(0, |write| write.id);
    let (mut sends, mut others) = (Vec::new(), Vec::new());
    for (barrier, outgoing) in &node.outbox {
        let write_offset = PermutableHash::number(barrier.saturating_sub(first));
        match outgoing {
            HeldOutput::Send { to, body } => {
                sends.push(PermutableHash::list(vec![
                    write_offset,
                    permutations.node_leaf(*to),
                    permutations.tree(&body.value()),
                ]));
            }
            HeldOutput::Reply { op, body } => {
                others.push(PermutableHash::list(vec![
                    write_offset,
                    PermutableHash::number(1 + op),
                    permutations.tree(&body.value()),
                ]));
            }
            HeldOutput::Note(note) => {
                others.push(PermutableHash::list(vec![
                    write_offset,
                    PermutableHash::number(0),
                    permutations.tree(&note.value()),
                ]));
            }
        }
    }
    PermutableHash::list(vec![PermutableHash::bag(sends), PermutableHash::list(others)])
}
