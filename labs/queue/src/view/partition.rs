//! A partition as a belt, which carries its leader's log from the producers on the right to the consumers on the left.
//! Offsets therefore rise to the right, as in Kafka's documentation.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Log, Params, TopicPartition};
use faultscope_sim::EvidenceKey;

use super::history::{AcknowledgedRecord, QueueHistory};
use super::{partition_tint, record_chip, record_state, replica_logs};
use crate::strings::{self, evidence};
use crate::{World, query};

/// The height of a row of labels, in pixels.
const LABEL_HEIGHT: f64 = 14.0;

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

/// The state of a partition that its belt and all its replicas share.
pub(super) struct PartitionView<'a> {
    pub(super) partition: TopicPartition,
    history: &'a QueueHistory,
    /// Each replica's log and high watermark.
    logs: Vec<(&'a Log, u64)>,
    violation: Option<ViolatingRecord>,
}

impl<'a> PartitionView<'a> {
    pub(super) fn new(
        world: World<'a>,
        history: &'a QueueHistory,
        diagram: &Diagram<'_>,
        partition: TopicPartition,
    ) -> Self {
        let violation = find_violation(diagram, history, partition);
        Self { partition, history, logs: replica_logs(world, partition), violation }
    }

    /// Draws one broker's log.
    pub(super) fn draw_replica(
        &self,
        widgets: &mut WidgetPainter<'_>,
        rect: Rect,
        log: &Log,
        is_leader: bool,
    ) {
        let window = self.window(rect.width, (rect.width / 9.0).max(22.0));
        widgets.strip(rect, window, &|offset| {
            let chip = self.cell(log, offset, is_leader)?;
            // A leader must not seem to hold the record that it lacks.
            Some(if log.get(offset).is_some() { chip } else { chip.with_state(ChipState::Absent) })
        });
    }

    /// Draws the belt, and returns the rectangle of its records. Labels are dropped as height runs short.
    pub(super) fn draw_belt(
        &self,
        world: World<'_>,
        params: &Params,
        diagram: &mut Diagram<'_>,
        mut rect: Rect,
    ) -> Rect {
        let wording = diagram.wording();
        let (lang, height, partition) = (diagram.lang(), rect.height, self.partition);
        let height_from = |least: f64| if height >= least { LABEL_HEIGHT } else { 0.0 };
        let [title, watermark, offsets] = [24.0, 82.0, 68.0].map(|least| rect.take_top(height_from(least)));
        let bookmark = rect.take_bottom(height_from(44.0));
        let rollers = rect.take_bottom((0.2 * rect.height).min(16.0));
        let leader = query::leader_replica(world, partition).map(|it| (&it.log, it.high_watermark));
        let mut widgets = self.widgets(diagram, "belt");
        self.draw_title(&mut widgets, params, title, leader.is_some(), lang);
        draw_rollers(&mut widgets, rollers, partition_tint(partition));
        // While there is no leader, the belt keeps the most complete replica.
        let best = || self.logs.iter().copied().max_by_key(|(log, committed)| (*committed, log.end()));
        let Some((log, high_watermark)) = leader.or_else(best) else { return rect };
        let position = query::group_position(world, partition);
        let mut strip = rect.inset(4.0, 0.5);
        let caption = Rect { width: 38.0, ..offsets };
        if widgets.text(caption, strings::OFFSET.get(lang), font::CAPTION, ColorToken::Quiet) > 0.0 {
            strip.take_left(30.0);
        }
        let window = self.window(strip.width, (strip.width / 8.0 - 4.0).max(26.0));
        let cells = || window.indices().filter_map(|offset| Some((offset, window.cell(strip, offset)?)));
        // Row by row, which is how the text view reads them.
        for (offset, cell) in cells().filter(|(offset, _)| *offset <= self.end()) {
            let label = Rect { x: cell.x, width: cell.width, ..offsets };
            widgets.nested(("offset", offset)).first_fitting(
                label,
                &[&offset.to_string()],
                font::CAPTION.middle(),
                ColorToken::Quiet,
            );
        }
        for (offset, cell) in cells() {
            let Some(mut chip) = self.cell(log, offset, true) else { continue };
            if position.is_some_and(|(_, next)| offset < next) {
                chip.tint = Tint::Neutral;
            }
            match cell.height >= 24.0 {
                true => widgets.nested(offset).large_chip(cell, &chip),
                false => widgets.nested(offset).chip(cell, &chip),
            }
        }
        diagram.part("watermark", |diagram| {
            let x = window.edge_x(strip, high_watermark);
            let mut widgets = self.widgets(diagram, "watermark");
            let [from, to] = [watermark.y + 2.0, strip.bottom()].map(|y| Point::new(x, y));
            widgets.pen().line(from, to, Style::stroke(ColorToken::Ink, 2.0));
            label_beside(
                &mut widgets,
                watermark,
                x,
                &[&fill!(strings::HIGH_WATERMARK, lang, offset = high_watermark)],
                ColorToken::InkSoft,
            );
            diagram.describe(None, || fill!(strings::WATERMARK_AT, lang, offset = high_watermark));
        });
        let Some((reader, offset)) = position.filter(|_| bookmark.height > 0.0) else { return rect };
        // The diagram shows no id for a consumer that is the only one.
        let reader = reader.filter(|_| world.clients().len() > usize::from(params.producers) + 1);
        let reader = reader.map_or_else(|| strings::NEXT.get(lang).to_owned(), |id| wording.value(&id));
        let lag = high_watermark.saturating_sub(offset);
        let x = window.cell(strip, offset).map_or(window.edge_x(strip, offset), |cell| cell.center().x);
        let labels = [
            fill!(strings::READER_OFFSET_LAG, lang, reader, offset, lag),
            fill!(strings::OFFSET_LAG, lang, offset, lag),
        ];
        diagram.part("position", |diagram| {
            let ribbon = Rect { x: x - 6.0, width: 12.0, ..rollers.union(bookmark) };
            let outline = [(0.5, -0.1), (1.0, 0.2), (1.0, 1.0), (0.5, 0.78), (0.0, 1.0), (0.0, 0.2)];
            let mut widgets = self.widgets(diagram, "position");
            widgets.pen().polyline(
                &outline.map(|(x, y)| ribbon.at(x, y)),
                true,
                Style::fill(ColorToken::Accent),
            );
            label_beside(&mut widgets, bookmark, x, &[&labels[0], &labels[1]], ColorToken::Ink);
        });
        rect
    }

    fn widgets<'d>(&self, diagram: &'d mut Diagram<'_>, name: &str) -> WidgetPainter<'d> {
        diagram.widgets(None).named((name, usize::from(self.partition)))
    }

    /// Names the partition, and says what is wrong with it.
    fn draw_title(
        &self,
        widgets: &mut WidgetPainter<'_>,
        params: &Params,
        mut row: Rect,
        has_leader: bool,
        lang: Lang,
    ) {
        let partition = self.partition;
        let name = if params.topics == 1 {
            fill!(strings::PARTITION_NAME, lang, partition)
        } else {
            partition.to_string()
        };
        let used = widgets.text(row, &name, font::BODY.bold(), partition_tint(partition).text());
        row.take_left(used + 4.0);
        let (text, color) = match (&self.violation, self.history.duplicate) {
            (Some(violation), _) => (violation.description.clone(), ColorToken::Danger),
            _ if !has_leader => (strings::LEADERLESS.get(lang).to_owned(), ColorToken::Warn),
            (_, Some((other, producer, value))) if other == partition => {
                let record = strings::value_label(producer, value);
                (fill!(strings::DUPLICATE_IGNORED, lang, record), ColorToken::Warn)
            }
            _ => return,
        };
        widgets.nested("problem").text(row, &text, font::BODY.end(), color);
    }

    /// Returns the first offset that no replica has.
    fn end(&self) -> u64 {
        self.logs.iter().map(|(log, _)| log.end()).max().unwrap_or(0)
    }

    /// Returns the window over the newest records and the place of the next.
    fn window(&self, width: f64, cell_width: f64) -> StripWindow {
        StripWindow::newest(0..self.end() + 1, width, cell_width, &|offset| self.label_width(offset))
    }

    /// Returns the width of the widest label at an offset in any replica's row, including the offset itself.
    fn label_width(&self, offset: u64) -> f64 {
        let stored = self.logs.iter().filter_map(|(log, _)| log.get(offset));
        let records = stored.chain(self.lost_at(offset).map(|lost| &lost.record));
        let widths = records.map(|record| record_chip(self.partition, record).min_width());
        widths.fold(font::CAPTION.width_of(&offset.to_string()), f64::max)
    }

    /// Returns the record that was last lost at an offset.
    fn lost_at(&self, offset: u64) -> Option<&AcknowledgedRecord> {
        let place = (self.partition, Some(offset));
        self.history.lost.iter().rfind(|lost| (lost.partition, lost.offset) == place)
    }

    fn cell(&self, log: &Log, offset: u64, is_leader: bool) -> Option<Chip> {
        let (partition, lost) = (self.partition, self.lost_at(offset));
        let Some(record) = log.get(offset) else {
            let lost = lost.filter(|_| is_leader)?;
            return Some(record_chip(partition, &lost.record).with_state(ChipState::Lost));
        };
        let chip = record_chip(partition, record);
        let is_violation = self.violation.as_ref().is_some_and(|violation| {
            is_leader && (violation.record == chip.label || violation.record == offset.to_string())
        });
        if is_violation || lost.is_some_and(|lost| lost.matches(record)) {
            return Some(chip.with_state(ChipState::Lost));
        }
        Some(chip.with_state(record_state(&self.logs, log, offset, record)))
    }
}

/// Draws the belt below a row of records.
pub(crate) fn draw_rollers(widgets: &mut WidgetPainter<'_>, rect: Rect, tint: Tint) {
    let radius = rect.height / 2.0;
    widgets.pen().rect(rect, radius, Style::fill(tint.stroke()));
    for index in 0..=14 {
        let center = rect.inset(radius, 0.0).at(f64::from(index) / 14.0, 0.5);
        widgets.pen().circle(center, 0.6 * radius, Style::fill(ColorToken::Sheet));
    }
}

/// Draws the first of `choices` that fits on the wider side of `x`.
fn label_beside(widgets: &mut WidgetPainter<'_>, row: Rect, x: f64, choices: &[&str], color: ColorToken) {
    let side = layout::largest_part_outside(row, Rect { x: x - 9.0, width: 18.0, ..row });
    widgets.first_fitting(side, choices, if side.x < x { font::CAPTION.end() } else { font::CAPTION }, color);
}
