//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use faultscope_core::NodeId;
use faultscope_protocol::election::{Election, LeaderView};

use super::{Node, World};

/// Returns a participant's view of the leader, ignoring leadership that is not durable yet. Returns `None`
/// for crashed nodes and coordination servers.
pub(super) fn leader_view(node: Node<'_>) -> Option<LeaderView> {
    let machine = node.machine()?;
    let view = machine.leader_view()?;
    let is_writing = matches!(machine, Election::Bully(_)) && node.pending_writes().any(|write| write.force);
    if !view.is_leader || !is_writing {
        return Some(view);
    }
    let epoch = node.durable().and_then(|stable| stable.epoch).unwrap_or(0);
    Some(LeaderView { epoch, leader: None, is_leader: false })
}

/// Returns the servers that take part in the election.
pub(super) fn participants(world: World<'_>) -> impl Iterator<Item = Node<'_>> {
    world.servers().filter(|node| node.role() == faultscope_protocol::election::PARTICIPANT)
}

/// The largest number range for which the tie probability is computed.
const MAX_NUMBER_RANGE: u32 = 10_000;

/// Returns the probability, in parts per million, that the maximum of `nodes` uniform samples from 1 to
/// `numbers` is not unique: 1 − Σₘ (n/M)((m−1)/M)^(n−1).
pub(super) fn tie_ppm(nodes: u16, numbers: u32) -> Option<u32> {
    if nodes == 0 || numbers == 0 || numbers > MAX_NUMBER_RANGE {
        return None;
    }
    // Use only multiplication, so that the result is identical on every platform.
    let power = |base: f64| {
        let (mut result, mut square, mut exponent) = (1.0, base, u32::from(nodes) - 1);
        while exponent > 0 {
            if exponent % 2 == 1 {
                result *= square;
            }
            square *= square;
            exponent /= 2;
        }
        result
    };
    let max = f64::from(numbers);
    let unique_max: f64 = (0..numbers).map(|below| power(f64::from(below) / max)).sum();
    let probability = 1.0 - f64::from(nodes) / max * unique_max;
    Some((probability * 1_000_000.0 + 0.5) as u32)
}

/// Returns the live nodes that consider themselves leader, with their epochs.
pub(super) fn leaders(world: World<'_>) -> impl Iterator<Item = (NodeId, u32)> {
    participants(world).filter_map(|node| {
        let view = leader_view(node).filter(|view| view.is_leader)?;
        Some((node.id, view.epoch))
    })
}
