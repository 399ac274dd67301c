//! A partition as a column of replicas, with their offsets and the high watermark above and the consumer group's position
//! below. Offsets rise to the right, as in Kafka's documentation.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Log, Params, TopicPartition};
use faultscope_sim::EvidenceKey;

use super::history::{AcknowledgedRecord, QueueHistory};
use super::{partition_tint, record_chip, record_state, replica_logs};
use crate::strings::{self, evidence};
use crate::{World, query};

/// The height of a row of labels, in pixels.
const LABEL_HEIGHT: f64 = 14.0;
/// The height of a partition's name, high watermark and offsets, in pixels.
pub(super) const HEADER_HEIGHT: f64 = 3.0 * LABEL_HEIGHT + 2.0;
/// The height of the bookmark with its label, in pixels.
pub(super) const FOOTER_HEIGHT: f64 = LABEL_HEIGHT + 12.0;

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

/// The state of a partition that all its replicas share.
pub(super) struct PartitionView<'a> {
    pub(super) partition: TopicPartition,
    history: &'a QueueHistory,
    /// Each replica's log and high watermark.
    logs: Vec<(&'a Log, u64)>,
    /// The leader's high watermark or, while there is no leader, the highest.
    high_watermark: Option<u64>,
    /// The consumer that owns the partition, if any, and the offset that the group reads next.
    position: Option<(Option<NodeId>, u64)>,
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
        let logs = replica_logs(world, partition);
        let leader = query::leader_replica(world, partition).map(|replica| replica.high_watermark);
        let high_watermark = leader.or_else(|| logs.iter().map(|&(_, offset)| offset).max());
        Self {
            partition,
            history,
            logs,
            high_watermark,
            position: query::group_position(world, partition),
            violation,
        }
    }

    /// Draws one broker's log. The leader's records turn grey once the consumer group has read them.
    pub(super) fn draw_replica(
        &self,
        widgets: &mut WidgetPainter<'_>,
        rect: Rect,
        log: &Log,
        is_leader: bool,
    ) {
        widgets.strip(rect, self.window(rect.width), &|offset| {
            let mut chip = self.cell(log, offset, is_leader)?;
            if is_leader && self.position.is_some_and(|(_, next)| offset < next) {
                chip.tint = Tint::Neutral;
            }
            // A leader must not seem to hold the record that it lacks.
            Some(if log.get(offset).is_some() { chip } else { chip.with_state(ChipState::Absent) })
        });
    }

    /// Draws the partition's name and offsets in `header`, and its high watermark there and in each of the `strips`.
    pub(super) fn draw_header(
        &self,
        world: World<'_>,
        params: &Params,
        diagram: &mut Diagram<'_>,
        mut header: Rect,
        strips: &[Rect],
    ) {
        let (Some(&strip), lang) = (strips.first(), diagram.lang()) else { return };
        let [title, watermark, offsets] = [LABEL_HEIGHT; 3].map(|height| header.take_top(height));
        let (window, has_leader) =
            (self.window(strip.width), query::leader_replica(world, self.partition).is_some());
        diagram.part("offsets", |diagram| {
            let mut widgets = self.widgets(diagram, "offsets");
            self.draw_title(&mut widgets, params, title, has_leader, lang);
            for offset in window.indices().filter(|&offset| offset <= self.end()) {
                let Some(cell) = window.cell(strip, offset) else { continue };
                let label = Rect { x: cell.x, width: cell.width, ..offsets };
                let number = offset.to_string();
                let named = format!("{} {number}", strings::OFFSET.get(lang));
                let choices: &[&str] = if offset == window.first { &[&named, &number] } else { &[&number] };
                widgets.nested(offset).first_fitting(
                    label,
                    choices,
                    font::CAPTION.middle(),
                    ColorToken::Quiet,
                );
            }
        });
        let Some(offset) = self.high_watermark else { return };
        diagram.part("watermark", |diagram| {
            let x = window.edge_x(strip, offset);
            let mut widgets = self.widgets(diagram, "watermark");
            for (index, row) in [offsets].iter().chain(strips).enumerate() {
                let [from, to] = [row.y - 1.0, row.bottom() + 1.0].map(|y| Point::new(x, y));
                widgets.nested(index).pen().line(from, to, Style::stroke(ColorToken::Ink, 2.0));
            }
            let label = fill!(strings::HIGH_WATERMARK, lang, offset);
            label_at(&mut widgets, watermark, x, &[&label], ColorToken::InkSoft);
            diagram.describe(None, || fill!(strings::WATERMARK_AT, lang, offset));
        });
    }

    /// Draws a bookmark in `footer` at the offset that the consumer group reads next. `strip` is any replica's.
    pub(super) fn draw_position(
        &self,
        world: World<'_>,
        params: &Params,
        diagram: &mut Diagram<'_>,
        mut footer: Rect,
        strip: Rect,
    ) {
        let Some(((reader, offset), high_watermark)) = self.position.zip(self.high_watermark) else { return };
        let (wording, lang, window) = (diagram.wording(), diagram.lang(), self.window(strip.width));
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
            let label = footer.take_bottom(LABEL_HEIGHT);
            let ribbon = Rect { x: x - 6.0, width: 12.0, ..footer };
            let outline = [(0.5, -0.2), (1.0, 0.3), (1.0, 1.0), (0.5, 0.7), (0.0, 1.0), (0.0, 0.3)];
            let mut widgets = self.widgets(diagram, "position");
            widgets.pen().polyline(
                &outline.map(|(x, y)| ribbon.at(x, y)),
                true,
                Style::fill(ColorToken::Accent),
            );
            label_at(&mut widgets, label, x, &[&labels[0], &labels[1]], ColorToken::Ink);
        });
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
        let problem = match (&self.violation, self.history.duplicate) {
            (Some(violation), _) => Some((violation.description.clone(), ColorToken::Danger)),
            _ if !has_leader => Some((strings::LEADERLESS.get(lang).to_owned(), ColorToken::Warn)),
            (_, Some((other, producer, value))) if other == partition => {
                let record = strings::value_label(producer, value);
                Some((fill!(strings::DUPLICATE_IGNORED, lang, record), ColorToken::Warn))
            }
            _ => None,
        };
        // The problem takes precedence, because the colour of the records also says which partition this is.
        if let Some((text, color)) = problem {
            let used = widgets.nested("problem").text(row, &text, font::BODY.end(), color);
            row.take_right(used + 4.0);
        }
        widgets.nested("name").first_fitting(
            row,
            &[&name],
            font::BODY.bold(),
            partition_tint(partition).text(),
        );
    }

    /// Returns the first offset that no replica has.
    fn end(&self) -> u64 {
        self.logs.iter().map(|(log, _)| log.end()).max().unwrap_or(0)
    }

    /// Returns the window over the newest records and the place of the next.
    fn window(&self, width: f64) -> StripWindow {
        let cell_width = (width / 8.0 - 4.0).max(22.0);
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

/// Draws the first of `choices` that fits in `row`, with its middle as close to `x` as possible.
fn label_at(widgets: &mut WidgetPainter<'_>, row: Rect, x: f64, choices: &[&str], color: ColorToken) {
    let width_of = |text: &str| font::CAPTION.width_of(text) + 1.0;
    let Some(text) = choices.iter().find(|text| width_of(text) <= row.width) else { return };
    let rect = Rect::from_center(Point::new(x, row.center().y), width_of(text), row.height).moved_into(row);
    widgets.nested("label").text(rect, text, font::CAPTION.middle(), color);
}
