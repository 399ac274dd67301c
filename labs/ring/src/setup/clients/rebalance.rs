//! Moves hash slots as `redis-cli --cluster rebalance` does.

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
    let joining = later.nodes().iter().filter(|name| !current.nodes().contains(name));
    let new_index =
        |name: &String| (0u32..).zip(later.nodes()).find(|(_, other)| *other == name).map(|(index, _)| index);
    let new_indices: Vec<Option<u32>> = current.nodes().iter().chain(joining).map(new_index).collect();
    let mut owners: Vec<usize> =
        (0..SLOTS).filter_map(|slot| current.owner(slot)).map(|node| node as usize).collect();
    let mut held = vec![0; new_indices.len()];
    for &node in &owners {
        held[node] += 1;
    }
    let share = SLOTS as i64 / later.nodes().len().max(1) as i64;
    let shares = new_indices.iter().map(|index| if index.is_some() { share } else { 0 });
    let mut surplus: Vec<i64> = held.iter().zip(shares).map(|(held, share)| held - share).collect();
    if held.iter().zip(&surplus).any(|(held, surplus)| 100 * surplus.abs() > THRESHOLD_PERCENT * held) {
        // The slots left over by rounding go in turn to the remaining nodes that give up none.
        let takers: Vec<usize> =
            (0..surplus.len()).filter(|&node| surplus[node] <= 0 && new_indices[node].is_some()).collect();
        let leftover: i64 = surplus.iter().sum();
        for &node in takers.iter().cycle().take(leftover as usize) {
            surplus[node] -= 1;
        }
        move_slots(&mut owners, &surplus);
    }
    later.with_slot_owners(owners.into_iter().filter_map(|node| new_indices[node]))
}

/// Moves the lowest slots of the nodes with the largest surplus to those with the largest deficit.
fn move_slots(owners: &mut [usize], surplus: &[i64]) {
    let mut nodes: Vec<usize> = (0..surplus.len()).collect();
    sort_by_key(&mut nodes, |&node| surplus[node]);
    let count = |slots: i64| usize::try_from(slots).unwrap_or(0);
    let mut takers = nodes.iter().flat_map(|&node| std::iter::repeat_n(node, count(-surplus[node])));
    for &giver in nodes.iter().rev() {
        let given = owners.iter_mut().filter(|owner| **owner == giver).take(count(surplus[giver]));
        for (owner, taker) in given.zip(takers.by_ref()) {
            *owner = taker;
        }
    }
}
