//! A table of all servers' logs by index, showing each entry's epoch and the commit point. It is built from
//! the nodes' appearances.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;
use faultscope_lab::appearance::{LogCell, MAX_VISIBLE_CELLS};
use faultscope_lab::i18n::Lang;
use faultscope_sim::Status;

use crate::run::session::Session;

/// The latest log indices, with one row per server that keeps a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogTable {
    /// The log indices, in ascending order.
    pub indices: Vec<u64>,
    /// The rows, in server order.
    pub rows: Vec<LogRow>,
}

/// One server's entries at the table's indices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogRow {
    /// The server that owns the log.
    pub node: NodeId,
    /// Whether the server is down, in which case the row shows its durable state.
    pub is_down: bool,
    /// The entry at each index, or `None` if the server lacks it.
    pub cells: Vec<Option<LogCell>>,
    /// The server's commit index. `None` if the lab marks commitment per cell.
    pub committed: Option<u64>,
}

/// Builds the table at the cursor with at most `max_columns` columns, or returns `None` if no server keeps a
/// log.
pub fn log_table(session: &Session, max_columns: usize, lang: Lang) -> Option<LogTable> {
    let (world, variant) = (session.world(), session.variant());
    let appearances: Vec<_> = world
        .servers()
        .map(|node| (node, variant.appearance(world, node, lang)))
        .filter(|(_, appearance)| appearance.log_indices.is_some())
        .collect();
    let mut indices: Vec<u64> = appearances
        .iter()
        .flat_map(|(_, appearance)| appearance.log_indices.iter().flatten().copied())
        .collect();
    sort(&mut indices);
    indices.dedup();
    let indices = indices.split_off(indices.len().saturating_sub(max_columns.min(MAX_VISIBLE_CELLS)));
    // In a zero-based log, the commit index is one less than the number of committed cells.
    let is_zero_based = appearances.iter().any(|(_, appearance)| {
        let first = appearance.log_indices.iter().flatten().next();
        first.is_some_and(|&first| first == appearance.earlier_cells as u64)
    });
    let rows: Vec<LogRow> = appearances
        .into_iter()
        .map(|(node, appearance)| {
            let log = appearance.log_indices.unwrap_or_default();
            let at = |index: &u64| log.iter().position(|known| known == index);
            let cell = |index: &u64| {
                let mut cell = appearance.cells.get(at(index)?)?.clone();
                cell.is_tentative = cell.is_tentative && !variant.is_committed(session.state(), node, *index);
                Some(cell)
            };
            LogRow {
                node: node.id,
                is_down: node.status == Status::Down,
                cells: indices.iter().map(cell).collect(),
                committed: appearance
                    .commit_bar
                    .and_then(|bar| (bar as u64).checked_sub(u64::from(is_zero_based))),
            }
        })
        .collect();
    (!rows.is_empty()).then_some(LogTable { indices, rows })
}
