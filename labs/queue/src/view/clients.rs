//! The producers, with their unacknowledged and acknowledged records, and the consumers, with their results.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Acks, Params, Phase, Queue, TopicPartition};

use super::history::{ProcessedRecord, QueueHistory, Receipt};
use super::{partition_tint, record_chip, work_progress};
use crate::strings::{self, command_name, timer_name};
use crate::{Node, World, query};

/// The height of a row of chips with its caption, in pixels.
const CAPTIONED_ROW_HEIGHT: f64 = 38.0;

/// Draws the newest chips that fit in one row, below a caption if there is room for one.
fn draw_newest(widgets: &mut WidgetPainter<'_>, mut rect: Rect, caption: (&str, ColorToken), chips: &[Chip]) {
    if rect.height >= CAPTIONED_ROW_HEIGHT - 4.0 {
        widgets.text(rect.take_top(15.0), caption.0, font::CAPTION, caption.1);
    }
    let mut row = rect.take_top(20.0);
    let mut width = 0.0;
    let fitting = chips.iter().rev().take_while(|chip| {
        width += chip.width() + 3.0;
        width <= row.width + 3.0
    });
    for chip in chips.iter().skip(chips.len() - fitting.count()) {
        // Offsets of different partitions can be equal, but their colours are not.
        widgets.nested(chip.tint.stroke()).chip(row.take_left(chip.width()), chip);
        row.take_left(3.0);
    }
}

/// Marks a consumer's box with a stripe in the colour of each partition that it owns.
fn draw_assignments(diagram: &mut Diagram<'_>, id: NodeId, rect: Rect, owned: &[TopicPartition]) {
    let lang = diagram.lang();
    for (index, &partition) in owned.iter().enumerate() {
        diagram.describe(id, || fill!(strings::OWNS, lang, partition));
        let stripe =
            Rect { y: rect.y - 2.0, height: 3.0, ..rect.inset(8.0, 0.0) }.column(index, owned.len(), 4.0);
        let style = Style::fill(partition_tint(partition).stroke());
        diagram.widgets(id).named(("owns", usize::from(partition))).pen().rect(stripe, 2.0, style);
    }
}

pub(super) fn draw_producer(
    world: World<'_>,
    params: &Params,
    history: &QueueHistory,
    diagram: &mut Diagram<'_>,
    id: NodeId,
    rect: Rect,
) {
    let lang = diagram.lang();
    let mut inside = diagram.data_box(id, rect, diagram.node_style(id, NodeShape::Box));
    let unacked = match world.node(id).and_then(Node::machine) {
        Some(Queue::Producer(producer)) => &producer.unacked[..],
        _ => &[],
    };
    let waiting: Vec<Chip> = unacked
        .iter()
        .map(|it| {
            Chip::new(strings::value_label(id, it.value), partition_tint(it.partition)).pending_if(true)
        })
        .collect();
    // Lost records come last, so that later ones never push them out of view.
    let entries = history.acknowledged.iter().map(|entry| (entry, ChipState::Stored));
    let mut acknowledged: Vec<Chip> = entries
        .chain(history.lost.iter().map(|entry| (entry, ChipState::Lost)))
        .filter(|(entry, _)| entry.record.client == id && entry.receipt == Receipt::Received)
        .map(|(entry, state)| record_chip(entry.partition, &entry.record).with_state(state))
        .collect();
    let (acks, caption) = match params.acks {
        Acks::All => ("acks=all", strings::ACKNOWLEDGED),
        Acks::One => ("acks=1", strings::ACKNOWLEDGED),
        Acks::Zero => ("acks=0", strings::ASSUMED_STORED),
    };
    if inside.height >= 2.0 * CAPTIONED_ROW_HEIGHT + 16.0 {
        let row = inside.take_top(18.0);
        diagram.part("acks", |diagram| diagram.widgets(id).text(row, acks, font::BODY, ColorToken::Ink));
    }
    let acks = if diagram.is_hidden("acks") { "" } else { acks };
    let mut widgets = diagram.widgets(id);
    if inside.height >= 2.0 * CAPTIONED_ROW_HEIGHT {
        let upper = inside.take_top(CAPTIONED_ROW_HEIGHT + 2.0);
        for (row, caption, chips) in
            [(upper, strings::AWAITING_ACK, &waiting), (inside, caption, &acknowledged)]
        {
            if !chips.is_empty() {
                draw_newest(&mut widgets, row, (caption.get(lang), ColorToken::InkSoft), chips);
            }
        }
        return;
    }
    acknowledged.extend(waiting);
    draw_newest(&mut widgets, inside, (acks, ColorToken::InkSoft), &acknowledged);
}

pub(super) fn draw_consumer(
    world: World<'_>,
    params: &Params,
    history: &QueueHistory,
    diagram: &mut Diagram<'_>,
    id: NodeId,
    rect: Rect,
) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let mut inside = diagram.data_box(id, rect, diagram.node_style(id, NodeShape::Box));
    let Some(node) = world.node(id) else { return };
    let (mut owned, mut batch, now_us) = (Vec::new(), None, diagram.now_us());
    if let Some(Queue::Consumer(consumer)) = node.machine() {
        owned.extend(consumer.owned.keys().copied());
        batch = consumer.batch.as_ref();
        if node.status == Status::Up && consumer.phase == Phase::Idle {
            let poll = Interaction::Act(vec![Action::command(id, command_name::POLL)]);
            diagram.menu_item(id, Hotspot::new(fill!(strings::POLL_AT, wording, consumer = id), poll));
        }
    }
    // A record leaves the batch before its result is on disk, and counts as processed only then.
    let saving = batch.filter(|_| node.pending_writes().len() > 0).and_then(|batch| {
        let next = batch.records.front().map_or(batch.end, |(offset, _)| *offset);
        query::leader_replica(world, batch.partition)?.log.get(next.checked_sub(1)?).filter(|it| it.is_data())
    });
    let batch = batch.filter(|batch| saving.is_some() || !batch.records.is_empty());
    diagram.part("assignments", |diagram| draw_assignments(diagram, id, rect, &owned));
    let mut widgets = diagram.widgets(id);
    if let Some(batch) = batch {
        let bar = Rect::new(inside.x, rect.bottom() - 1.0, inside.width, 3.0);
        widgets.bar(
            bar,
            work_progress(node.timers().find(|timer| node.timer_name(timer) == timer_name::WORK), now_us),
            0.0,
            partition_tint(batch.partition),
        );
    }
    let sum = query::app_state(node).map_or(0, |app_state| app_state.sum);
    // Before the first record, nothing explains a total.
    let total = if sum == 0 { String::new() } else { fill!(strings::TOTAL, lang, sum) };
    let total_width = font::TITLE.width_of(&total) + 4.0;
    // The newest record takes precedence over the total.
    let total_rect = match inside.height < 40.0 {
        true => inside.take_right(if inside.width >= total_width + 34.0 { total_width } else { 0.0 }),
        false => inside.take_bottom(20.0),
    };
    diagram
        .part("total", |diagram| diagram.widgets(id).text(total_rect, &total, font::TITLE, ColorToken::Ink));
    let mut widgets = diagram.widgets(id);
    let committed = |partition| query::controller(world)?.group.offsets.get(&partition).copied();
    let is_starved = history.starved.contains(&id);
    if inside.height < CAPTIONED_ROW_HEIGHT - 4.0 && inside.width >= 190.0 {
        // A single row has no captions, so one remark follows its records.
        let remark = match owned.first().copied().and_then(committed) {
            _ if is_starved => strings::NOTHING_POLLED.get(lang).to_owned(),
            Some(offset) => format!("{} {offset}", strings::COMMITTED_OFFSET.get(lang)),
            None => String::new(),
        };
        let width = (font::CAPTION.width_of(&remark) + 4.0).max(104.0);
        widgets.text(inside.take_right(width), &remark, font::CAPTION, ColorToken::Ink);
    } else if inside.height >= CAPTIONED_ROW_HEIGHT + 30.0 {
        // With one partition, the group's offset is this consumer's whether or not it is running.
        let partitions = params.all_partitions().filter(|it| params.partitions == 1 || owned.contains(it));
        let chips: Vec<Chip> = partitions
            .map(|partition| match committed(partition) {
                Some(offset) => Chip::new(offset.to_string(), partition_tint(partition)),
                None => Chip::new("–", partition_tint(partition)).with_state(ChipState::Absent),
            })
            .collect();
        let full = strings::COMMITTED_OFFSET.get(lang);
        let fits = font::CAPTION.width_of(full) <= inside.width;
        let caption = (if fits { full } else { strings::OFFSET_CAPTION.get(lang) }, ColorToken::InkSoft);
        draw_newest(&mut widgets, inside.take_top(CAPTIONED_ROW_HEIGHT + 2.0), caption, &chips);
    }
    let processed = history.processed.get(&id).map_or(&[][..], Vec::as_slice);
    let chip = |record: &ProcessedRecord| {
        let label = strings::value_label(record.producer, record.value);
        match record.is_repeat {
            true => Chip::new(label, Tint::Warn).with_state(ChipState::Emphasized),
            false => Chip::new(label, partition_tint(record.partition)),
        }
    };
    let repeat = processed.iter().rfind(|record| record.is_repeat).map(|record| {
        fill!(strings::PROCESSED_TWICE, lang, record = strings::value_label(record.producer, record.value))
    });
    let caption = match &repeat {
        Some(text) => (text.as_str(), ColorToken::Warn),
        None if batch.is_some() && node.status != Status::Up => {
            (strings::BATCH_STALLED.get(lang), ColorToken::Warn)
        }
        None if batch.is_some() => (strings::PROCESSING.get(lang), ColorToken::Ink),
        None if is_starved && processed.is_empty() => (strings::NOTHING_POLLED.get(lang), ColorToken::Ink),
        // The caption stands above the records of earlier polls.
        None if is_starved => (strings::NOTHING_NEW.get(lang), ColorToken::Ink),
        None => (strings::PROCESSED.get(lang), ColorToken::InkSoft),
    };
    let mut chips: Vec<Chip> = processed.iter().map(chip).collect();
    if let Some(batch) = batch {
        // The rest of the batch is dashed, and must leave room for the last record processed.
        let rest = saving.into_iter().chain(batch.records.iter().map(|(_, record)| record));
        for record in rest.take(if chips.is_empty() { 3 } else { 1 }) {
            chips.push(record_chip(batch.partition, record).pending_if(true));
        }
    }
    if inside.height < 22.0 {
        // The stripe and the bar lie on the edges of the box.
        inside = inside.centered(inside.width, 18.0);
    }
    draw_newest(&mut widgets, inside, caption, &chips);
}
