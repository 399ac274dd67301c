//! The brokers, each with a row per partition. The leader's row also shows offsets, the high watermark and the
//! consumer group's position. Where rows are too low for those labels, a column of figures follows the logs.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Log, Params, TopicPartition};
use faultscope_sim::EvidenceKey;

use super::history::{AcknowledgedRecord, QueueHistory};
use super::{record_chip, record_state, replica_logs};
use crate::strings::{self, evidence, setting};
use crate::{World, query};

/// The height of a row of labels, in pixels.
const LABEL_HEIGHT: f64 = 13.5;
/// The height that a leader's records keep before the row gains labels, in pixels.
const MIN_STRIP_HEIGHT: f64 = 20.0;
/// The width from which a row names its partition and role in full, in pixels.
const MIN_ROLE_WIDTH: f64 = 330.0;
/// The height of a box's header and bottom padding together, in pixels.
const BOX_INSETS: f64 = 36.0;
/// The width of the name beside the logs of a low box, in pixels.
const LOW_NAME_WIDTH: f64 = 112.0;
/// The write-back delay below which the count of unflushed records would only flicker, in microseconds.
const MIN_SHOWN_FLUSH_US: u64 = 100_000;

/// For each invariant: the evidence keys of the partition and of the offending record, and a description.
const VIOLATIONS: [(EvidenceKey, EvidenceKey, LocalizedText); 7] = [
    (evidence::committed_kept::PARTITION, evidence::committed_kept::OFFSET, strings::COMMITTED_LOST),
    (evidence::no_duplicate::PARTITION, evidence::no_duplicate::OFFSET, strings::DUPLICATE_AT),
    (
        evidence::no_hanging_transaction::PARTITION,
        evidence::no_hanging_transaction::OFFSET,
        strings::HANGING_AT,
    ),
    (evidence::no_gap::PARTITION, evidence::no_gap::MISSING, strings::NEVER_ARRIVED),
    (evidence::in_order::PARTITION, evidence::in_order::FIRST, strings::OUT_OF_ORDER),
    (evidence::none_skipped::PARTITION, evidence::none_skipped::RECORD, strings::SKIPPED),
    (evidence::aborted_unread::PARTITION, evidence::aborted_unread::RECORD, strings::READ_BUT_ABORTED),
];

/// The record that violates an invariant, by offset or by label.
struct ViolatingRecord {
    record: String,
    description: String,
}

/// The partition-wide state shared by the rows of all its replicas.
struct PartitionView<'a> {
    partition: TopicPartition,
    /// Each replica's log and high watermark.
    logs: Vec<(&'a Log, u64)>,
    /// The highest log end offset among the replicas.
    end: u64,
    violation: Option<ViolatingRecord>,
}

pub(super) fn draw(
    world: World<'_>,
    params: &Params,
    history: &QueueHistory,
    diagram: &mut Diagram<'_>,
    rects: &[Rect],
) {
    let view = |partition| {
        let logs = replica_logs(world, partition);
        PartitionView {
            partition,
            end: logs.iter().map(|(log, _)| log.end()).max().unwrap_or(0),
            logs,
            violation: find_violation(diagram, history, partition),
        }
    };
    let views: Vec<PartitionView<'_>> = params.all_partitions().map(view).collect();
    let leads = |id, view: &PartitionView<'_>| {
        query::replica(world, id, view.partition).is_some_and(|replica| replica.leader == Some(id))
    };
    let led_count = |id| views.iter().filter(|view| leads(id, view)).count();
    // Either all brokers have the column of figures or none does, so that their logs stay aligned.
    let has_figures = params.brokers().zip(rects).any(|(id, rect)| {
        let (leader_height, _) = row_heights(rect.height - BOX_INSETS, led_count(id).max(1), views.len());
        leader_height < MIN_STRIP_HEIGHT + LABEL_HEIGHT
    });
    for (id, &rect) in params.brokers().zip(rects) {
        let is_leader = |view: &PartitionView<'_>| leads(id, view);
        let figures_width = match rect.width {
            _ if !has_figures => 0.0,
            330.0.. => 120.0,
            _ => 92.0,
        };
        let mut style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(id, NodeShape::Box) };
        if style.status_tint == Tint::Neutral
            && diagram.settings().read(setting::FLUSH_US) < MIN_SHOWN_FLUSH_US
        {
            style.status.clear();
        }
        if let Some(violation) =
            views.iter().filter(|view| is_leader(view)).find_map(|view| view.violation.as_ref())
        {
            (style.status, style.status_tint) = (violation.description.clone(), Tint::Danger);
        }
        if let Some((leader, producer, value)) = history.duplicate
            && leader == id
            && style.status.is_empty()
        {
            let record = strings::value_label(producer, value);
            style.status = fill!(strings::DUPLICATE_IGNORED, diagram.lang(), record);
            style.status_tint = Tint::Warn;
        }
        // Narrow rows and that of an only partition do not name their role, so the header does.
        if style.status.is_empty()
            && (views.len() == 1 || rect.width - figures_width < MIN_ROLE_WIDTH + 20.0)
            && rect.height >= 50.0
        {
            let role = if views.iter().any(is_leader) { strings::LEADER } else { strings::FOLLOWER };
            style.status = diagram.localize(role).to_owned();
        }
        let mut inside = diagram.node(id, rect, &style);
        // A low box has no room below its header, so its logs go beside the name.
        if inside.height < 14.0 && style.status.is_empty() && query::broker(world, id).is_some() {
            inside = rect.inset(6.0, 3.0);
            inside.take_left(LOW_NAME_WIDTH);
        }
        let (leader_height, follower_height) = row_heights(inside.height, led_count(id), views.len());
        let height = |view: &PartitionView<'_>| if is_leader(view) { leader_height } else { follower_height };
        inside = inside.centered(inside.width, views.iter().map(height).sum());
        let lang = diagram.lang();
        for view in &views {
            let row = LogRow { world, params, history, view, broker: id, is_leader: is_leader(view), lang };
            row.draw(diagram, inside.take_top(height(view)), figures_width);
        }
    }
}

/// Divides `height` among `count` rows, and returns the heights of a leader's row and of a follower's.
fn row_heights(height: f64, leaders: usize, count: usize) -> (f64, f64) {
    let (leaders, followers) = (leaders as f64, count.saturating_sub(leaders) as f64);
    // Followers keep their labels if every row can; otherwise they shrink in favour of the leaders.
    let (unit, equal) = (height / (3.0 * leaders + followers).max(1.0), height / count as f64);
    let follower_height = if equal >= 15.0 { unit.max(equal.min(17.0)).min(44.0) } else { unit };
    (((height - followers * follower_height) / leaders.max(1.0)).min(88.0), follower_height)
}

fn find_violation(
    diagram: &Diagram<'_>,
    history: &QueueHistory,
    partition: TopicPartition,
) -> Option<ViolatingRecord> {
    let describe = |text: LocalizedText, record: &str| fill!(text, diagram.lang(), record);
    if let Some(lost) = history.lost.iter().rfind(|lost| lost.partition == partition) {
        let description = describe(strings::ACKNOWLEDGED_LOST, &strings::record_label(&lost.record));
        return Some(ViolatingRecord { record: String::new(), description });
    }
    VIOLATIONS.into_iter().find_map(|(partition_key, record_key, text)| {
        diagram.evidence(partition_key).filter(|found| *found == partition.to_string())?;
        let record = diagram.evidence(record_key)?;
        Some(ViolatingRecord { record: record.to_owned(), description: describe(text, record) })
    })
}

/// The consumer group's position in a partition.
struct Position {
    /// The consumer's id, or a localised label for the group if the partition is unassigned or there is one consumer.
    reader: String,
    /// The next offset to process.
    offset: u64,
    /// The number of committed records still to process.
    lag: u64,
}

fn lag_tint(lag: u64) -> Tint {
    if lag > 2 { Tint::Warn } else { Tint::Neutral }
}

/// One broker's replica of one partition.
struct LogRow<'a> {
    world: World<'a>,
    params: &'a Params,
    history: &'a QueueHistory,
    view: &'a PartitionView<'a>,
    broker: NodeId,
    is_leader: bool,
    lang: Lang,
}

impl LogRow<'_> {
    fn draw(&self, diagram: &mut Diagram<'_>, mut rect: Rect, figures_width: f64) {
        let Some((log, high_watermark)) = query::stored_log(self.world, self.broker, self.view.partition)
        else {
            return;
        };
        let position = self.group_position(high_watermark);
        let mut figures = rect.take_right(figures_width);
        figures.take_left(4.0);
        diagram.part("position", |diagram| {
            self.draw_figures(&mut self.widgets(diagram), figures, log, position.as_ref());
        });
        let mut widgets = self.widgets(diagram);
        let position = position.filter(|_| figures_width == 0.0);
        // Labels are dropped in reverse order of importance as height runs short.
        let label_rows =
            if self.is_leader { ((rect.height - MIN_STRIP_HEIGHT) / LABEL_HEIGHT).floor() } else { 0.0 };
        let has_cursor = label_rows >= 2.0 || (label_rows >= 1.0 && position.is_some());
        let height_if = |is_shown: bool| if is_shown { LABEL_HEIGHT } else { 0.0 };
        let watermark_row = rect.take_top(height_if(label_rows >= 3.0));
        let offset_row = rect.take_top(height_if(label_rows >= if has_cursor { 2.0 } else { 1.0 }));
        let cursor_row = rect.take_bottom(height_if(has_cursor));
        let mut strip = rect.inset(0.0, 1.5_f64.min(rect.height / 8.0));
        let is_only = self.params.all_partitions().count() == 1;
        let is_wide = strip.width >= MIN_ROLE_WIDTH && !is_only;
        let name_width = match () {
            () if is_wide => 128.0,
            () if self.params.topics > 1 && strip.width >= 220.0 => 72.0,
            () if figures_width > 0.0 && strip.width >= 250.0 => 72.0,
            () if is_only && strip.width >= 250.0 => 44.0,
            () => 24.0,
        };
        self.draw_name(&mut widgets, strip.take_left(name_width), is_wide);
        let cell_width = (strip.width / 7.0 - 4.0).clamp(30.0, 44.0);
        let offsets = 0..self.view.end.saturating_add(1);
        let window =
            StripWindow::newest(offsets, strip.width, cell_width, &|offset| self.label_width(offset));
        widgets.strip(strip, window, &|offset| self.cell(log, offset));
        if !self.is_leader {
            return;
        }
        let caption = Rect { width: name_width - 4.0, ..offset_row };
        widgets.first_fitting(
            caption,
            &[strings::OFFSET.get(self.lang)],
            font::CAPTION.end(),
            ColorToken::Quiet,
        );
        for offset in window.indices() {
            let Some(cell) = window.cell(Rect { x: strip.x, width: strip.width, ..offset_row }, offset)
            else {
                continue;
            };
            widgets.nested(offset).first_fitting(
                cell,
                &[&offset.to_string()],
                font::CAPTION.middle(),
                ColorToken::Quiet,
            );
        }
        let x = window.edge_x(strip, high_watermark);
        diagram.part("watermark", |diagram| {
            self.draw_watermark(&mut self.widgets(diagram), strip, watermark_row, x);
            diagram
                .describe(self.broker, || fill!(strings::WATERMARK_AT, self.lang, offset = high_watermark));
        });
        if let Some(Position { reader, offset, lag }) = position.filter(|_| has_cursor) {
            let x = window.cell(strip, offset).map_or(window.edge_x(strip, offset), |cell| cell.center().x);
            let values = [("reader", &*reader), ("offset", &offset.to_string()), ("lag", &lag.to_string())];
            let full = strings::READER_OFFSET_LAG.fill(self.lang, &values);
            let space = (x - cursor_row.x).max(cursor_row.right() - x) - 7.0;
            let label = match offset_row.height == 0.0 && font::CAPTION.width_of(&full) <= space {
                true => full,
                false => strings::READER_LAG.fill(self.lang, &values),
            };
            diagram.part("position", |diagram| {
                self.widgets(diagram).cursor(cursor_row, x, &label, lag_tint(lag), false);
            });
        }
    }

    fn widgets<'d>(&self, diagram: &'d mut Diagram<'_>) -> WidgetPainter<'d> {
        diagram.widgets(self.broker).named(usize::from(self.view.partition))
    }

    /// Draws the high watermark across `strip` at `x`, and names it in `watermark_row` unless that is empty.
    fn draw_watermark(&self, widgets: &mut WidgetPainter<'_>, strip: Rect, watermark_row: Rect, x: f64) {
        widgets.marker(strip, x, ColorToken::Ink);
        if watermark_row.height > 0.0 {
            let line = Style::stroke(ColorToken::Ink, 1.0);
            let mut widgets = widgets.nested("watermark");
            widgets.pen().line(Point::new(x, watermark_row.y + 2.0), Point::new(x, strip.y), line);
            let label = Rect { width: x - watermark_row.x - 4.0, ..watermark_row };
            let choices = [strings::HIGH_WATERMARK.get(self.lang)];
            if widgets.first_fitting(label, &choices, font::CAPTION.end(), ColorToken::Ink) == 0.0 {
                let label = Rect { x: x + 4.0, width: watermark_row.right() - x - 4.0, ..watermark_row };
                widgets.first_fitting(label, &choices, font::CAPTION, ColorToken::Ink);
            }
        }
    }

    fn draw_name(&self, widgets: &mut WidgetPainter<'_>, mut rect: Rect, is_wide: bool) {
        let partition = self.view.partition;
        let (style, color) = if self.is_leader {
            (font::BODY.bold(), ColorToken::Ink)
        } else {
            (font::BODY, ColorToken::InkSoft)
        };
        rect.take_right(4.0);
        if is_wide && query::broker(self.world, self.broker).is_some() {
            let role = if self.is_leader { strings::LEADER } else { strings::FOLLOWER };
            widgets.text(rect.take_right(50.0), role.get(self.lang), font::CAPTION.end(), color);
        }
        let name = match self.params.topics {
            1 => fill!(strings::PARTITION_NAME, self.lang, partition),
            _ => partition.to_string(),
        };
        // An abbreviation is worth explaining only where it tells several partitions apart.
        let short =
            if self.params.partitions > 1 { format!("P{}", usize::from(partition)) } else { String::new() };
        if widgets.first_fitting(rect, &[&name], style, color) == 0.0 {
            widgets.first_fitting(rect, &[&name, &short], font::CAPTION, color);
        }
    }

    /// Returns the consumer group's position, which only the leader's row shows.
    fn group_position(&self, high_watermark: u64) -> Option<Position> {
        let (reader, offset) =
            query::group_position(self.world, self.view.partition).filter(|_| self.is_leader)?;
        // The diagram shows no id for a consumer that is the only one.
        let has_peers = self.world.clients().len() > usize::from(self.params.producers) + 1;
        let reader = reader
            .filter(|_| has_peers)
            .map_or_else(|| strings::GROUP.get(self.lang).to_owned(), |id| id.to_string());
        Some(Position { reader, offset, lag: high_watermark.saturating_sub(offset) })
    }

    /// Draws the consumer group's offset and lag, or else the log end offset.
    fn draw_figures(
        &self,
        widgets: &mut WidgetPainter<'_>,
        rect: Rect,
        log: &Log,
        position: Option<&Position>,
    ) {
        let Some(&Position { offset, lag, .. }) = position else {
            let end = fill!(strings::LOG_END, self.lang, offset = log.end());
            widgets.text(rect, &end, font::CAPTION, ColorToken::Quiet);
            return;
        };
        let color = lag_tint(lag).text();
        let named = fill!(strings::OFFSET_NUMBER, self.lang, offset);
        let lag = fill!(strings::LAG_NUMBER, self.lang, lag);
        if rect.height >= 26.0 {
            let lines = rect.centered(rect.width, 26.0);
            widgets.text(lines.row(0, 2, 0.0), &named, font::CAPTION, ColorToken::InkSoft);
            widgets.text(lines.row(1, 2, 0.0), &lag, font::CAPTION, color);
        } else {
            let choices = [&format!("{named}, {lag}"), &format!("#{offset} {lag}"), lag.as_str()];
            widgets.first_fitting(rect, &choices, font::CAPTION, color);
        }
    }

    /// Returns the width of the widest label at an offset in any replica's row, including the offset itself.
    fn label_width(&self, offset: u64) -> f64 {
        let stored = self.view.logs.iter().filter_map(|(log, _)| log.get(offset));
        let records = stored.chain(self.lost_at(offset).map(|lost| &lost.record));
        let widths = records.map(|record| record_chip(self.view.partition, record).min_width());
        widths.fold(font::CAPTION.width_of(&offset.to_string()), f64::max)
    }

    /// Returns the record that was last lost at an offset.
    fn lost_at(&self, offset: u64) -> Option<&AcknowledgedRecord> {
        let place = (self.view.partition, Some(offset));
        self.history.lost.iter().rfind(|lost| (lost.partition, lost.offset) == place)
    }

    fn cell(&self, log: &Log, offset: u64) -> Option<Chip> {
        let (partition, lost) = (self.view.partition, self.lost_at(offset));
        let Some(record) = log.get(offset) else {
            let lost = lost.filter(|_| self.is_leader)?;
            return Some(record_chip(partition, &lost.record).with_state(ChipState::Lost));
        };
        let chip = record_chip(partition, record);
        let is_violation = self.view.violation.as_ref().is_some_and(|violation| {
            self.is_leader && (violation.record == chip.label || violation.record == offset.to_string())
        });
        if is_violation || lost.is_some_and(|lost| lost.matches(record)) {
            return Some(chip.with_state(ChipState::Lost));
        }
        Some(chip.with_state(record_state(&self.view.logs, log, offset, record)))
    }
}
