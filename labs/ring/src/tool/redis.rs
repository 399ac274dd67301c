//! Redis Cluster slot tables: reading `CLUSTER NODES`, and rebalancing as `redis-cli --cluster rebalance` does.

use std::ops::RangeInclusive;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{Algorithm, Placement, PlacementScheme, SLOTS};

use super::input::InputLine;

/// The number of fields before the slots in a line of `CLUSTER NODES`.
const FIXED_FIELDS: usize = 8;
/// The default of `--cluster-threshold`: nothing moves unless some share is off by more than this percentage.
const THRESHOLD_PERCENT: i64 = 2;

/// Returns whether `line` describes a node as `CLUSTER NODES` and `nodes.conf` do.
pub(super) fn is_node_line(line: &str) -> bool {
    let is_id = |id: &str| id.len() == 40 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    let fields: Vec<&str> = line.split_whitespace().collect();
    fields.len() >= FIXED_FIELDS && is_id(fields[0])
}

/// Reads the masters and their slots from the output of `CLUSTER NODES` or from `nodes.conf`.
pub(super) fn parse_slot_table(path: &str, lines: &[InputLine<'_>]) -> Result<Placement, ToolError> {
    let (mut names, mut owners) = (Vec::new(), vec![None; SLOTS as usize]);
    for line in lines.iter().filter(|line| !line.text.starts_with("vars ")) {
        if !is_node_line(line.text) {
            return Err(line.error("expected a line of CLUSTER NODES"));
        }
        let fields: Vec<&str> = line.text.split_whitespace().collect();
        if !fields[2].split(',').any(|flag| flag == "master") {
            continue;
        }
        // A slot in brackets is being migrated, and is also listed for its current owner.
        for field in fields[FIXED_FIELDS..].iter().filter(|field| !field.starts_with('[')) {
            let slots = parse_slots(field).and_then(|slots| owners.get_mut(slots));
            let slots = slots.ok_or_else(|| line.error(&format!("invalid slot range “{field}”")))?;
            if slots.iter().any(Option::is_some) {
                return Err(line.error(&format!("another master already owns slots in “{field}”")));
            }
            slots.fill(Some(names.len() as u32));
        }
        names.push(fields[1].split(['@', ',']).next().unwrap_or_default());
    }
    if let Some(slot) = owners.iter().position(Option::is_none) {
        return Err(ToolError::Input(format!("{path}: no master owns slot {slot}")));
    }
    Ok(Placement::new(PlacementScheme::new(Algorithm::Slots), names)
        .with_slot_owners(owners.into_iter().flatten()))
}

fn parse_slots(field: &str) -> Option<RangeInclusive<usize>> {
    let (first, last) = field.split_once('-').unwrap_or((field, field));
    Some(first.parse().ok()?..=last.parse().ok()?).filter(|slots| !slots.is_empty())
}

/// Returns the slot table after rebalancing `current` over the nodes of `later`, with
/// `--cluster-use-empty-masters` and a weight of 0 for each node that leaves.
///
/// `redis-cli` breaks ties by the order in which the cluster reports its nodes. This function uses the node
/// order of `current`.
pub(super) fn rebalance(current: &Placement, later: Placement) -> Placement {
    let joining = later.nodes().iter().filter(|name| !current.nodes().contains(name));
    let new_index =
        |name: &String| (0u32..).zip(later.nodes()).find(|(_, other)| *other == name).map(|it| it.0);
    let new_indices: Vec<Option<u32>> = current.nodes().iter().chain(joining).map(new_index).collect();
    let mut owners: Vec<usize> =
        (0..SLOTS).filter_map(|slot| current.owner(slot)).map(|node| node as usize).collect();
    let mut held = vec![0; new_indices.len()];
    owners.iter().for_each(|&node| held[node] += 1);
    let share = SLOTS as i64 / later.nodes().len().max(1) as i64;
    let shares = new_indices.iter().map(|index| index.map_or(0, |_| share));
    let mut surplus: Vec<i64> = held.iter().zip(shares).map(|(held, share)| held - share).collect();
    if held.iter().zip(&surplus).any(|(held, surplus)| 100 * surplus.abs() > THRESHOLD_PERCENT * held) {
        // The slots left over by rounding go in turn to the remaining nodes that give up none.
        let takers: Vec<usize> =
            (0..surplus.len()).filter(|&node| surplus[node] <= 0 && new_indices[node].is_some()).collect();
        let leftover: i64 = surplus.iter().sum();
        takers.iter().cycle().take(leftover as usize).for_each(|&node| surplus[node] -= 1);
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
        given.zip(takers.by_ref()).for_each(|(owner, taker)| *owner = taker);
    }
}
