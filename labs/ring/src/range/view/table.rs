//! The stored keys in sorted order, divided into the cells that the diagram draws.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{OrderKey, RangeTable};

use crate::World;
use crate::query::items_of;

/// The greatest number of cells, which leaves room for the recent writes beside [`RangeTable::MAX_RANGES`] ranges.
pub(super) const MAX_CELLS: usize = 18;

/// One key, the older keys of a range, or an empty range.
pub(super) struct Cell {
    /// The first key ID of its range.
    pub(super) range: u32,
    pub(super) keys: Vec<u32>,
}

impl Cell {
    /// Returns the cell's key, if it has exactly one.
    pub(super) fn key(&self) -> Option<u32> {
        self.keys.first().copied().filter(|_| self.keys.len() == 1)
    }
}

/// Returns the keys that any server stores, in ascending order.
pub(super) fn stored_keys(world: World<'_>) -> Vec<u32> {
    let mut keys: Vec<u32> =
        world.servers().filter_map(items_of).flat_map(|items| items.keys().copied()).collect();
    sort(&mut keys);
    keys.dedup();
    keys
}

pub(super) fn order_number(key: u32) -> u32 {
    OrderKey::from_id(key).map_or(0, |order| order.number)
}

/// Returns a key's name without the word that all share, such as `1001` or `2-1001`.
pub(super) fn short_name(key: u32) -> String {
    match OrderKey::from_id(key).and_then(|order| order.prefix) {
        Some(digit) => format!("{digit}-{}", order_number(key)),
        None => order_number(key).to_string(),
    }
}

/// Returns the cells in key order. Each range has at least one, and the newest keys get their own.
pub(super) fn cells(table: &RangeTable, mut keys: Vec<u32>) -> Vec<Cell> {
    sort_by_key(&mut keys, |&key| (order_number(key), key));
    let mut cells: Vec<Cell> =
        table.ranges().iter().map(|&(range, _)| Cell { range, keys: Vec::new() }).collect();
    for &key in &keys {
        if let Some(cell) = cells.get_mut(table.index_of(key)) {
            cell.keys.push(key);
        }
    }
    for &key in keys.iter().rev() {
        let has_room = cells.len() < MAX_CELLS;
        if let Some(cell) = cells.get_mut(table.index_of(key)).filter(|cell| has_room && cell.keys.len() > 1)
        {
            let own = Cell { range: cell.range, keys: Vec::from_iter(cell.keys.pop()) };
            cells.push(own);
        }
    }
    sort_by_key(&mut cells, |cell| (cell.range, cell.keys.first().copied().unwrap_or(0)));
    cells
}
