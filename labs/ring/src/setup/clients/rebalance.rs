//! Moves hash slots as `redis-cli --cluster rebalance` does.
//!
//! Each remaining node should get an equal share of the 16,384 slots. A node's *surplus* is what it holds beyond that
//! share, and is negative if it holds less. When a fourth node joins three, the share is 4,096: the new node's surplus
//! is −4,096, and the others each give it about 1,365 of their lowest slots.

use faultscope_core::collections::sort_by_key;
use faultscope_protocol::ring::placement::{Placement, SLOTS};

/// The default of `--cluster-threshold`: nothing moves unless some share is off by more than this percentage.
const THRESHOLD_PERCENT: i64 = 2;

/// Returns the slot table after rebalancing `current` over the nodes of `later`, with
/// `--cluster-use-empty-masters` and a weight of 0 for each node that leaves.
///
/// `redis-cli` breaks ties by the order in which the cluster reports its nodes. This function uses the node
/// order of `current`.
pub(crate) fn rebalance(current: &Placement, later: Placement) -> Placement {
    let later_indices = later_indices(current, &later);
    let mut owners: Vec<usize> =
        (0..SLOTS).filter_map(|slot| current.owner(slot)).map(|node| node as usize).collect();
    let mut held: Vec<i64> = vec![0; later_indices.len()];
    for &node in &owners {
        held[node] += 1;
    }

    let share = SLOTS as i64 / later.nodes().len().max(1) as i64;
    let mut surplus = Vec::new();
    for (slots, later_index) in held.iter().zip(&later_indices) {
        let target = if later_index.is_some() { share } else { 0 };
        surplus.push(slots - target);
    }

    let is_unbalanced =
        held.iter().zip(&surplus).any(|(held, surplus)| 100 * surplus.abs() > THRESHOLD_PERCENT * held);
    if is_unbalanced {
        assign_leftover(&mut surplus, &later_indices);
        move_slots(&mut owners, &surplus);
    }
    later.with_slot_owners(owners.into_iter().filter_map(|node| later_indices[node]))
}

/// Lists the current nodes and then the joining ones. Returns each one's index in `later`, or `None` if it leaves.
fn later_indices(current: &Placement, later: &Placement) -> Vec<Option<u32>> {
    let joining = later.nodes().iter().filter(|name| !current.nodes().contains(name));
    let mut indices = Vec::new();
    for name in current.nodes().iter().chain(joining) {
        let index = later.nodes().iter().position(|other| other == name);
        indices.push(index.map(|index| index as u32));
    }
    indices
}

/// Makes the surpluses add up to 0. The share was rounded down, and the slots that this leaves over go in turn to the
/// remaining nodes that give up none.
fn assign_leftover(surplus: &mut [i64], later_indices: &[Option<u32>]) {
    let takers: Vec<usize> =
        (0..surplus.len()).filter(|&node| surplus[node] <= 0 && later_indices[node].is_some()).collect();
    let leftover: i64 = surplus.iter().sum();
    for &node in takers.iter().cycle().take(leftover as usize) {
        surplus[node] -= 1;
    }
}

/// Moves the lowest slots of the nodes with the largest surplus to those with the largest deficit.
fn move_slots(owners: &mut [usize], surplus: &[i64]) {
    let mut nodes: Vec<usize> = (0..surplus.len()).collect();
    sort_by_key(&mut nodes, |&node| surplus[node]);
    let count = |slots: i64| usize::try_from(slots).unwrap_or(0);
    // A node appears here once for each slot that it lacks.
    let mut takers = nodes.iter().flat_map(|&node| std::iter::repeat_n(node, count(-surplus[node])));
    for &giver in nodes.iter().rev() {
        let given = owners.iter_mut().filter(|owner| **owner == giver).take(count(surplus[giver]));
        for (owner, taker) in given.zip(takers.by_ref()) {
            *owner = taker;
        }
    }
}
