//! Draws the servers' logs, aligned by index.
//!
//! An entry is dashed until any server has committed it. The bar is the server's own commit index, which lags.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{Entry, Log, Raft, Role};

use super::history::{CommittedEntry, RaftHistory};
use crate::raft::strings::{self, format_op_short, property};
use crate::raft::{Node, World};

const MIN_CELL_WIDTH: f64 = 31.0;
/// The number of entries at the end of each log that determine the width of the cells.
const MEASURED_ENTRIES: u64 = 8;

/// The layout parameters that all logs in one frame share.
pub(super) struct LogLayout<'a> {
    world: World<'a>,
    history: &'a RaftHistory,
    /// The last index of the longest log.
    last_index: u64,
    cell_width: f64,
    /// Whether a violation involving the logs may be shown.
    is_violated: bool,
}

/// Returns a server's log, from disk if it is down.
pub(super) fn log_of(node: Node<'_>) -> Option<&Log> {
    match node.machine() {
        Some(raft) => raft.as_server().map(|server| &server.log),
        None => node.durable().map(|stable| &stable.log),
    }
}

pub(super) fn entry_chip(entry: &Entry) -> Chip {
    Chip::new(format_op_short(&entry.op), Tint::Epoch(entry.term))
}

impl<'a> LogLayout<'a> {
    pub(super) fn new(world: World<'a>, history: &'a RaftHistory, diagram: &Diagram<'_>) -> Self {
        let longest = world.servers().filter_map(log_of).max_by_key(|log| log.last_index());
        let last_index = longest.map_or(0, Log::last_index);
        let newest = (last_index.saturating_sub(MEASURED_ENTRIES)..=last_index)
            .filter_map(|index| longest?.get(index))
            .map(|entry| font::CAPTION.width_of(&format_op_short(&entry.op)) + 1.0);
        let is_violated =
            [property::LEADER_COMPLETENESS, property::STATE_MACHINE_SAFETY, property::LOG_MATCHING]
                .into_iter()
                .any(|property| diagram.is_violated(property));
        Self { world, history, last_index, cell_width: newest.fold(MIN_CELL_WIDTH, f64::max), is_violated }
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

    /// Draws a server's log, headed by the index of its first visible entry.
    pub(super) fn draw(&self, diagram: &mut Diagram<'_>, node: Node<'_>, mut rect: Rect) {
        let empty = Log::default();
        let log = log_of(node).unwrap_or(&empty);
        let heading = rect.take_left(font::CAPTION.width_of(&format!("#{}", self.last_index)).max(24.0));
        let mut window = StripWindow::newest(1..self.last_index + 1, rect.width, self.cell_width);
        // A log that ends before the shared window shows its own newest entries.
        let is_behind = window.first > 1 && log.last_index() < window.first;
        if is_behind {
            window = StripWindow::newest(1..log.last_index() + 1, rect.width, self.cell_width);
        }
        let lost = self.lost_commits(node);
        let cell = |index: u64| {
            let lost = lost.iter().find(|commit| commit.index == index);
            let entry = log.get(index).or(lost.map(|commit| &commit.entry))?;
            Some(match lost {
                Some(_) => entry_chip(entry).with_state(ChipState::Lost),
                None => entry_chip(entry).pending_if(!self.history.is_committed(self.world, index, entry)),
            })
        };
        let label = match window.first {
            1 => diagram.localize(strings::LOG).to_owned(),
            first => format!("#{first}"),
        };
        let snapshot_label = diagram.localize(strings::SNAPSHOT);
        let mut widgets = diagram.widgets(node.id);
        let color = if is_behind { ColorToken::Warn } else { ColorToken::Quiet };
        widgets.first_fitting(heading, &[&label], font::CAPTION, color);
        widgets.strip(rect, window, &cell);
        if log.snapshot_index() >= window.first {
            let width = window.edge_x(rect, log.snapshot_index() + 1) - rect.x;
            let range = format!("≤{}", log.snapshot_index());
            let labels = [format!("{snapshot_label} {range}"), snapshot_label.to_owned()];
            let fitting = labels.into_iter().find(|label| font::CAPTION.width_of(label) + 3.0 <= width);
            let label = fitting.unwrap_or(range);
            widgets.chip(Rect { width, ..rect }.inset(1.5, 0.0), &Chip::new(label, Tint::Neutral));
        }
        let commit_index = node.machine().and_then(Raft::as_server).map_or(0, |server| server.commit_index);
        if commit_index > 0 && commit_index + 1 >= window.first {
            widgets.marker(rect.inset(0.0, 1.5), window.edge_x(rect, commit_index + 1), ColorToken::Ink);
        }
    }
}
