//! Draws the servers' logs as a table, with a column for each index. An entry shows its term and its command.

use faultscope_lab::prelude::*;

use super::layout::{HEADING_HEIGHT, probes_height, table_scale};
use super::strings;
use super::values::{Cluster, Probes};

const MIN_CELL_WIDTH: f64 = 30.0;
/// The least width of a cell in a run with initial logs, whose entries show only their terms.
const MIN_TERM_WIDTH: f64 = 19.0;
/// The largest distance from one entry to the next, unless their labels need more.
const MAX_PITCH: f64 = 54.0;
/// The number of entries at the end of the longest log that determine the least width of the cells. They need
/// not be visible, so that the width changes less often.
const MEASURED_ENTRIES: u64 = 8;
/// The least and the greatest width of the servers' names in the table.
const NAME_WIDTHS: (f64, f64) = (32.0, 60.0);

/// The part of the logs that one frame shows.
pub(super) struct Logs<'a> {
    cluster: &'a Cluster<'a>,
    /// The last index of the longest log.
    last_index: u64,
    /// The visible indexes, or `None` while no log has an entry.
    window: Option<StripWindow>,
    /// The distance from one entry to the next, in pixels.
    pitch: f64,
}

/// Returns the width of the column of names, which grows if it can then hold all of an author's.
fn name_width(diagram: &Diagram<'_>) -> f64 {
    let (least, greatest) = NAME_WIDTHS;
    let names = diagram.source.custom_names.iter().filter(|it| !it.id.is_client());
    let widest = names.map(|it| font::CAPTION.bold().width_of(&it.plain)).fold(least, f64::max);
    if widest <= greatest { widest } else { least }
}

fn title_height(cluster: &Cluster<'_>) -> f64 {
    if cluster.table.title.is_empty() { 0.0 } else { HEADING_HEIGHT }
}

/// Returns the number of columns of logs in the table. Two keep the rows tall enough for their labels.
fn table_columns(table: Rect, cluster: &Cluster<'_>) -> usize {
    let rows_height = table.height - title_height(cluster) - HEADING_HEIGHT - probes_height(cluster);
    if rows_height < 16.0 * cluster.table.rows.len() as f64 { 2 } else { 1 }
}

/// Returns the term that precedes an entry's label, unless it is unknown or is the label itself.
fn term_tag(cluster: &Cluster<'_>, chip: &Chip) -> Option<String> {
    let Tint::Epoch(term) = chip.tint else { return None };
    Some(term.to_string()).filter(|tag| cluster.table.initial_entries == 0 || *tag != chip.label)
}

/// Returns the width that an entry's term and label need, in pixels.
fn entry_width(cluster: &Cluster<'_>, chip: &Chip) -> f64 {
    chip.min_width() + term_tag(cluster, chip).map_or(0.0, |tag| font::CAPTION.bold().width_of(&tag) + 9.0)
}

/// Returns the width of the widest entry at a log index, among the logs that are drawn.
fn label_width(cluster: &Cluster<'_>, index: u64) -> f64 {
    let chips = cluster.table.rows.iter().filter_map(|&position| (cluster.entry)(position, index));
    chips.map(|chip| entry_width(cluster, &chip)).fold(0.0, f64::max)
}

/// Marks that a log has entries before `first_index`. The dots lie left of its `strip`, so that they cost no entry.
fn draw_ellipsis(diagram: &mut Diagram<'_>, id: NodeId, strip: Rect, first_index: u64) {
    let lang = diagram.lang();
    diagram.describe(id, || fill!(strings::EARLIER_ENTRIES, lang, index = first_index));
    let mut widgets = diagram.widgets(id).named("earlier");
    for offset in [1.0, 4.0, 7.0] {
        widgets.pen().circle(
            strip.at(0.0, 0.8) - Point::new(offset, 0.0),
            1.0,
            Style::fill(ColorToken::InkSoft),
        );
    }
}

/// Puts into words what an entry's position, colour and outline show.
pub fn describe_entry(index: u64, chip: &Chip, lang: Lang) -> String {
    let mut entry = fill!(strings::ENTRY, lang, index, label = &chip.label);
    if let Tint::Epoch(term) = chip.tint {
        entry = fill!(strings::ENTRY_OF_TERM, lang, entry, term);
    }
    let template = match chip.state {
        ChipState::Pending => strings::ENTRY_PENDING,
        ChipState::Lost => strings::ENTRY_LOST,
        _ => strings::ENTRY_COMMITTED,
    };
    fill!(template, lang, entry)
}

impl<'a> Logs<'a> {
    pub(super) fn new(cluster: &'a Cluster<'a>, table: Rect, diagram: &Diagram<'_>) -> Self {
        let last_indexes = cluster.servers.iter().map(|server| server.log.last_index);
        let (last_index, longest) = last_indexes.zip(0..).max().unwrap_or_default();
        let min_width = if cluster.table.initial_entries > 0 { MIN_TERM_WIDTH } else { MIN_CELL_WIDTH };
        let cell_width = (last_index.saturating_sub(MEASURED_ENTRIES)..=last_index)
            .filter_map(|index| (cluster.entry)(longest, index))
            .map(|chip| entry_width(cluster, &chip) + 1.0)
            .fold(min_width, f64::max);
        let scale = table_scale(cluster, diagram);
        let width = (table.column(0, table_columns(table, cluster), 6.0).width - name_width(diagram)) / scale;
        // Empty logs get one empty slot each if a lesson or a title refers to them.
        let is_named = diagram.is_lit("logs") || title_height(cluster) > 0.0;
        let mut end = last_index.max(u64::from(is_named)) + 1;
        // A committed entry that every log has lost keeps its column.
        while cluster.table.rows.iter().any(|&position| (cluster.entry)(position, end).is_some()) {
            end += 1;
        }
        let first = |slots| end.saturating_sub(slots).min(cluster.pinned_index.unwrap_or(end)).max(1);
        let label_width = |index| label_width(cluster, index);
        let widest = StripWindow::fitting(width, cell_width, &first, &label_width);
        let window = StripWindow { slots: widest.slots.min(end - 1), ..widest };
        let cell_width = window.indices().map(|index| label_width(index) + 1.0).fold(cell_width, f64::max);
        Self {
            cluster,
            last_index,
            window: (window.slots > 0).then_some(window),
            pitch: scale * (width / widest.slots as f64).min(MAX_PITCH.max(cell_width + 3.0)),
        }
    }

    /// Draws the log of the server at `position` in `row`.
    fn draw(&self, diagram: &mut Diagram<'_>, window: StripWindow, position: usize, row: Rect) {
        let rect = Rect { width: self.pitch * window.slots as f64, ..row };
        let (id, log) = (self.cluster.servers[position].id, self.cluster.servers[position].log);
        if window.first > 1 && log.last_index < window.first {
            return self.draw_lag(diagram, id, log.last_index, rect);
        }
        let snapshot = diagram.localize(strings::SNAPSHOT);
        if window.first > log.snapshot_index.max(1) {
            draw_ellipsis(diagram, id, rect, window.first);
        }
        let (entry, lang) = (|index| (self.cluster.entry)(position, index), diagram.lang());
        if diagram.options.is_text_view {
            for (index, chip) in window.indices().filter_map(|index| Some((index, entry(index)?))) {
                diagram.describe(id, || describe_entry(index, &chip, lang));
            }
        } else {
            let size = (table_scale(self.cluster, diagram) as f32 * font::CAPTION.size).round();
            let has_terms = !diagram.is_hidden("terms");
            for index in window.indices() {
                let slot = Rect { x: window.edge_x(rect, index), width: self.pitch, ..rect };
                let mut widgets = diagram.widgets(id);
                match entry(index).and_then(|chip| Some((term_tag(self.cluster, &chip)?, chip))) {
                    Some((tag, chip)) if has_terms => {
                        widgets.tagged_cell(slot.inset(1.5, 0.0), index, &chip, &tag, TextStyle::sans(size));
                    }
                    _ => widgets.strip(slot, StripWindow { first: index, slots: 1 }, &entry),
                }
            }
        }
        if log.snapshot_index >= window.first {
            let width = window.edge_x(rect, log.snapshot_index + 1) - rect.x;
            let range = format!("≤{}", log.snapshot_index);
            let labels = [format!("{snapshot} {range}"), snapshot.to_owned()];
            let fitting = labels.into_iter().find(|label| font::CAPTION.width_of(label) + 3.0 <= width);
            let chip = Chip::new(fitting.unwrap_or(range), Tint::Neutral);
            diagram.widgets(id).named("snapshot").chip(Rect { width, ..rect }.inset(1.5, 0.0), &chip);
        }
        if log.is_lagging && log.last_index + 1 < window.indices().end {
            let x = window.edge_x(rect, log.last_index + 1);
            self.draw_lag(diagram, id, log.last_index, Rect { x, width: rect.right() - x, ..rect });
        }
    }

    /// Writes in `rect` how many entries follow `last_index` in the longest log.
    fn draw_lag(&self, diagram: &mut Diagram<'_>, id: NodeId, last_index: u64, rect: Rect) {
        let missing = self.last_index - last_index;
        let labels = [&*fill!(strings::BEHIND, diagram.lang(), n = missing), &format!("−{missing}")];
        let mut widgets = diagram.widgets(id).named("behind");
        widgets.pen().rect(rect.inset(1.5, 0.0), 3.0, Style::fill(ColorToken::Sunk));
        widgets.first_fitting(rect, &labels, font::BODY.middle(), ColorToken::Warn);
    }

    /// Draws the table's title, a row of indexes, and the servers' rows.
    pub(super) fn draw_table(&self, diagram: &mut Diagram<'_>, table: Rect) {
        let Some(window) = self.window else { return };
        let cluster = self.cluster;
        let columns = table_columns(table, cluster);
        let lines = cluster.table.rows.len().div_ceil(columns);
        let rows_height = 30.0 * table_scale(cluster, diagram) * lines as f64;
        let height = title_height(cluster) + HEADING_HEIGHT + rows_height + probes_height(cluster);
        let mut rows = table.centered(table.width, height);
        let footer = rows.take_bottom(probes_height(cluster));
        let (title, header) = (rows.take_top(title_height(cluster)), rows.take_top(HEADING_HEIGHT));
        diagram.part("logs", |diagram| {
            diagram.widgets(None).named("title").text(
                title,
                cluster.table.title,
                font::BODY,
                ColorToken::InkSoft,
            );
            for column in 0..columns {
                let mut header = header.column(column, columns, 6.0);
                let (corner, heading) =
                    (header.take_left(name_width(diagram)), diagram.localize(strings::INDEX));
                diagram.widgets(None).named(("heading", column)).first_fitting(
                    corner,
                    &[heading],
                    font::CAPTION,
                    ColorToken::Quiet,
                );
                for index in window.indices() {
                    let mut widgets = diagram.widgets(None).named(("index", column, index));
                    let (rect, label) = (header.take_left(self.pitch), index.to_string());
                    widgets.first_fitting(rect, &[&label], font::CAPTION.middle(), ColorToken::Quiet);
                }
            }
            for (index, &position) in cluster.table.rows.iter().enumerate() {
                let mut row = rows.row(index % lines, lines, 2.0).column(index / lines, columns, 6.0);
                let (rect, server) = (row.take_left(name_width(diagram)), &cluster.servers[position]);
                diagram.widgets(server.id).named("row").text(
                    rect,
                    &server.name,
                    font::BODY.bold(),
                    ColorToken::Ink,
                );
                self.draw(diagram, window, position, row);
            }
            self.draw_probes(diagram, window, footer);
        });
    }

    /// Draws a cross below each index at which a follower refused the leader, and a tick where their logs matched.
    fn draw_probes(&self, diagram: &mut Diagram<'_>, window: StripWindow, mut rect: Rect) {
        let Some(Probes { follower: Some(node), refused, is_matched }) = self.cluster.table.probes.clone()
        else {
            return;
        };
        rect.take_left(name_width(diagram));
        let (caption, lang) = (fill!(strings::PROBES, diagram.wording(), node), diagram.lang());
        let line = rect.take_bottom(HEADING_HEIGHT);
        diagram.widgets(None).named("probes").text(line, &caption, font::CAPTION, ColorToken::InkSoft);
        for index in window.indices() {
            let center = rect.take_left(self.pitch).center();
            let (icon, color, text) = if refused.contains(&index) {
                (Icon::Cross, ColorToken::Danger, strings::PROBE_REFUSED)
            } else if is_matched && index + 1 == refused.start {
                (Icon::Tick, ColorToken::Ok, strings::PROBE_MATCHED)
            } else {
                continue;
            };
            diagram.widgets(None).named(("probe", index)).pen().glyph(
                icon,
                center,
                19.0,
                Style::stroke(color, 2.0),
            );
            diagram.describe(None, || fill!(text, lang, index));
        }
    }
}
