//! Draws the servers' logs, which all show the same indexes: beside each server, or as the rows of a table.
//!
//! An entry is dashed until its own server knows that it is committed.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{Entry, Log, Raft, Role};

use super::history::{CommittedEntry, RaftHistory};
use super::layout::Layout;
use crate::raft::strings::{self, format_op_short, property};
use crate::raft::{Node, World};

const MIN_CELL_WIDTH: f64 = 30.0;
/// The largest distance from one entry to the next, unless their labels need more.
const MAX_PITCH: f64 = 46.0;
/// The number of entries at the end of each log that determine the width of the cells.
const MEASURED_ENTRIES: u64 = 8;
/// The height of the table's row of indexes.
const HEADER_HEIGHT: f64 = 14.0;
/// The width of the servers' names in the table.
const NAME_WIDTH: f64 = 28.0;

/// The part of the logs that one frame shows.
pub(super) struct Logs<'a> {
    world: World<'a>,
    history: &'a RaftHistory,
    /// The visible indexes, or `None` while no log has an entry.
    pub(super) window: Option<StripWindow>,
    /// The distance from one entry to the next, in pixels.
    pitch: f64,
    /// Whether a violation involving the logs may be shown.
    is_violated: bool,
}

/// Returns a server's log, from disk if it is down.
fn log_of(node: Node<'_>) -> Option<&Log> {
    match node.machine() {
        Some(raft) => raft.as_server().map(|server| &server.log),
        None => node.durable().map(|stable| &stable.log),
    }
}

pub(super) fn entry_chip(entry: &Entry) -> Chip {
    Chip::new(format_op_short(&entry.op), Tint::Epoch(entry.term))
}

/// Returns the number of columns of logs in the table. Two keep the rows tall enough for their labels.
fn table_columns(table: Rect, servers: usize) -> usize {
    if table.height - HEADER_HEIGHT < 16.0 * servers as f64 { 2 } else { 1 }
}

impl<'a> Logs<'a> {
    pub(super) fn new(
        world: World<'a>,
        history: &'a RaftHistory,
        layout: &Layout,
        diagram: &Diagram<'_>,
    ) -> Self {
        let longest = world.servers().filter_map(log_of).max_by_key(|log| log.last_index());
        let last_index = longest.map_or(0, Log::last_index);
        let cell_width = (last_index.saturating_sub(MEASURED_ENTRIES)..=last_index)
            .filter_map(|index| longest?.get(index))
            .map(|entry| font::CAPTION.width_of(&format_op_short(&entry.op)) + 1.0)
            .fold(MIN_CELL_WIDTH, f64::max);
        let (width, cell_width) = match layout.table {
            Some(table) => (
                table.column(0, table_columns(table, layout.servers.len()), 6.0).width - NAME_WIDTH,
                cell_width,
            ),
            None => {
                let narrowest = layout.servers.iter().map(|place| place.panel.width).fold(f64::MAX, f64::min);
                (narrowest, cell_width.max(0.62 * layout.radius))
            }
        };
        // A lesson that points to empty logs gets one empty slot in each.
        let end = last_index.max(u64::from(diagram.is_lit("logs"))) + 1;
        let widest = StripWindow::newest(1..end, width, cell_width);
        let window = StripWindow { slots: end - widest.first, ..widest };
        let is_violated =
            [property::LEADER_COMPLETENESS, property::STATE_MACHINE_SAFETY, property::LOG_MATCHING]
                .into_iter()
                .any(|property| diagram.is_violated(property));
        Self {
            world,
            history,
            window: (window.slots > 0 && !diagram.is_hidden("logs")).then_some(window),
            pitch: (width / widest.slots as f64).min(MAX_PITCH.max(cell_width + 3.0)),
            is_violated,
        }
    }

    /// Returns the committed entries that a server contradicts, by leading without them or by committing
    /// others in their place, in index order.
    pub(super) fn lost_commits(&self, node: Node<'_>) -> Vec<&'a CommittedEntry> {
        let server = node.machine().and_then(Raft::as_server).filter(|_| self.is_violated);
        let Some(server) = server else { return Vec::new() };
        let is_lost = |commit: &&CommittedEntry| {
            let is_later_leader = server.role == Role::Leader && server.current_term >= commit.leader_term;
            commit.index > server.log.snapshot_index()
                && server.log.get(commit.index) != Some(&commit.entry)
                && (is_later_leader || commit.index <= server.commit_index)
        };
        self.history.commits().filter(is_lost).collect()
    }

    /// Draws a server's log in `row`. `alignment` is 0 for the left end of the row and 1 for the right.
    pub(super) fn draw(&self, diagram: &mut Diagram<'_>, node: Node<'_>, row: Rect, alignment: f64) {
        let Some(window) = self.window else { return };
        let width = self.pitch * window.slots as f64;
        let rect = Rect { x: row.x + alignment * (row.width - width), width, ..row };
        let empty = Log::default();
        let (log, lost) = (log_of(node).unwrap_or(&empty), self.lost_commits(node));
        let known = self.history.known_commit_index(node);
        let cell = |index: u64| {
            let lost = lost.iter().find(|commit| commit.index == index);
            let entry = log.get(index).or(lost.map(|commit| &commit.entry))?;
            Some(match lost {
                Some(_) => entry_chip(entry).with_state(ChipState::Lost),
                None => entry_chip(entry).pending_if(index > known),
            })
        };
        diagram.part("logs", |diagram| {
            if window.first > 1 && log.last_index() < window.first {
                let missing = window.first + window.slots - 1 - log.last_index();
                let labels = [&*fill!(strings::BEHIND, diagram.lang(), n = missing), &format!("−{missing}")];
                let mut widgets = diagram.widgets(node.id).named("behind");
                widgets.pen().rect(rect.inset(1.5, 0.0), 3.0, Style::fill(ColorToken::Sunk));
                widgets.first_fitting(rect, &labels, font::BODY.middle(), ColorToken::Warn);
                return;
            }
            let snapshot = diagram.localize(strings::SNAPSHOT);
            let mut widgets = diagram.widgets(node.id);
            widgets.strip(rect, window, &cell);
            if log.snapshot_index() >= window.first {
                let width = window.edge_x(rect, log.snapshot_index() + 1) - rect.x;
                let range = format!("≤{}", log.snapshot_index());
                let labels = [format!("{snapshot} {range}"), snapshot.to_owned()];
                let fitting = labels.into_iter().find(|label| font::CAPTION.width_of(label) + 3.0 <= width);
                let chip = Chip::new(fitting.unwrap_or(range), Tint::Neutral);
                widgets.named("snapshot").chip(Rect { width, ..rect }.inset(1.5, 0.0), &chip);
            }
        });
    }

    /// Draws one row for each server, below a row of indexes.
    pub(super) fn draw_table(&self, diagram: &mut Diagram<'_>, table: Rect) {
        let Some(window) = self.window else { return };
        let count = self.world.servers().len();
        let columns = table_columns(table, count);
        let lines = count.div_ceil(columns);
        let mut rows = table.centered(table.width, HEADER_HEIGHT + 30.0 * lines as f64);
        let header = rows.take_top(HEADER_HEIGHT);
        diagram.part("logs", |diagram| {
            for column in 0..columns {
                let mut header = header.column(column, columns, 6.0);
                header.take_left(NAME_WIDTH);
                for index in window.indices() {
                    let mut widgets = diagram.widgets(None).named(("index", column, index));
                    let (rect, label) = (header.take_left(self.pitch), index.to_string());
                    widgets.first_fitting(rect, &[&label], font::CAPTION.middle(), ColorToken::Quiet);
                }
            }
            for (index, node) in self.world.servers().enumerate() {
                let mut row = rows.row(index % lines, lines, 3.0).column(index / lines, columns, 6.0);
                let (rect, name) = (row.take_left(NAME_WIDTH), node.id.to_string());
                diagram.widgets(node.id).named("row").text(rect, &name, font::BODY.bold(), ColorToken::Ink);
                self.draw(diagram, node, row, 0.0);
            }
        });
    }
}
