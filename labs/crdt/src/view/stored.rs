//! What a replica stores behind its value: tags, tombstones, counts and timestamps.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{
    Character, Data, DataType, Item, POSITION_SCALE, REPLICAS, Rule, State, Tag, Timestamp, VersionVector,
};

use super::frame::Frame;
use super::label::short_command;
use crate::query::replica_index;
use crate::strings::{self, view as text};

/// One stored datum.
pub(super) struct Entry {
    chip: Chip,
    is_tombstone: bool,
}

impl Entry {
    fn new(label: String, owner: NodeId, is_tombstone: bool) -> Self {
        Self { chip: Chip::new(label, Tint::owner(replica_index(owner))), is_tombstone }
    }

    fn tag(tag: Tag, is_tombstone: bool, wording: Wording<'_>) -> Self {
        Self::new(wording.value(&tag), tag.replica, is_tombstone)
    }

    fn draw(&self, widgets: &mut WidgetPainter<'_>, rect: Rect) {
        if !self.is_tombstone {
            return widgets.chip(rect, &self.chip);
        }
        let stone = rect.inset(((rect.width - 24.0) / 4.0).clamp(0.0, 1.5), 0.0);
        let outline = vec![
            Segment::Move(stone.at(0.0, 1.0)),
            Segment::Cubic(stone.at(0.0, 0.0), stone.at(0.0, 0.0), stone.at(0.5, 0.0)),
            Segment::Cubic(stone.at(1.0, 0.0), stone.at(1.0, 0.0), stone.at(1.0, 1.0)),
            Segment::Close,
        ];
        widgets.pen().path(outline, Style::fill(ColorToken::InkSoft));
        widgets.pen().line(rect.at(0.0, 1.0), rect.at(1.0, 1.0), Style::stroke(ColorToken::InkSoft, 1.5));
        widgets.first_fitting(rect, &[&self.chip.label], font::CAPTION.middle(), ColorToken::Sheet);
    }
}

/// Returns the tags and tombstones of an item.
pub(super) fn tags(state: &State, item: Item, wording: Wording<'_>) -> Vec<Entry> {
    let Data::TaggedSet(set) = &state.data else { return Vec::new() };
    let elements = set.elements.iter().filter(|element| element.item == item);
    elements.map(|element| Entry::tag(element.tag, element.is_removed, wording)).collect()
}

/// Draws entries on one line, narrowing them if necessary, and returns the width used.
pub(super) fn draw_entries(widgets: &mut WidgetPainter<'_>, rect: Rect, entries: &[Entry]) -> f64 {
    let width = |entry: &Entry| entry.chip.width().max(30.0) + 2.0;
    let scale = (rect.width / entries.iter().map(width).sum::<f64>().max(1.0)).min(1.0);
    let mut line = rect.inset(0.0, 1.0).centered(rect.width, 19.0);
    for entry in entries {
        entry.draw(widgets, line.take_left(scale * width(entry)).inset(1.0, 0.0));
    }
    line.x - rect.x
}

/// Draws the stored state as a table of labels, entries and remarks.
pub(super) fn draw(widgets: &mut WidgetPainter<'_>, mut rect: Rect, frame: &Frame<'_>, state: &State) {
    let (lang, wording) = (frame.lang, frame.wording);
    let counts = |label: &str, vector: VersionVector| {
        let entry =
            |(id, letter)| Entry::new(wording.value(&format_args!("{letter}:{}", vector.get(id))), id, false);
        (
            label.to_owned(),
            REPLICAS.into_iter().zip('A'..).map(entry).collect(),
            format!("= {}", vector.total()),
        )
    };
    let write = |label, Timestamp { time, tag }| {
        (label, vec![Entry::tag(tag, false, wording)], fill!(text::TIME, lang, time))
    };
    let mut rows: Vec<(String, Vec<Entry>, String)> = Vec::new();
    match &state.data {
        Data::TaggedSet(_) => {
            for item in Item::ALL {
                let remark = if state.contains(item) { text::SHOWN } else { text::HIDDEN }.get(lang);
                rows.push((strings::item_name(&item, lang), tags(state, item, wording), remark.to_owned()));
            }
            rows.retain(|(_, entries, _)| !entries.is_empty());
        }
        Data::PlainSet(_) if frame.params.data_type == DataType::Union => {
            let (label, entries, _) = counts(text::VERSION.get(lang), state.version);
            rows.push((label, entries, String::new()));
        }
        Data::PlainSet(_) => {
            rows.extend(state.latest.map(|at| write(text::LAST_EDIT.get(lang).to_owned(), at)));
        }
        &Data::Counter { increments, decrements } => {
            rows.push(counts("+", increments));
            rows.extend((decrements.total() > 0).then(|| counts("−", decrements)));
        }
        Data::Number(number) => {
            rows.push((text::NUMBER.get(lang).to_owned(), Vec::new(), number.to_string()));
        }
        Data::Register(writes) => {
            rows.extend(writes.iter().map(|one| write(one.value.to_string(), one.timestamp)));
        }
        Data::Text(stored) => {
            return draw_characters(widgets, rect, &stored.characters, frame.params.data_type, wording);
        }
    }
    let pitch = (rect.height / rows.len().max(1) as f64).min(22.0);
    let label_width = rows.iter().map(|(label, ..)| font::BODY.width_of(label)).fold(0.0, f64::max);
    for (label, entries, remark) in rows {
        let mut row = rect.take_top(pitch);
        let widgets = &mut widgets.nested(&label);
        widgets.text(row.take_left(label_width + 6.0), &label, font::BODY, ColorToken::Ink);
        row.take_left(draw_entries(widgets, row, &entries));
        widgets.first_fitting(row, &[&remark], font::BODY.end(), ColorToken::InkSoft);
    }
}

/// Draws each character with what identifies it, or alone if there is no room for that.
fn draw_characters(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    characters: &[Character],
    data_type: DataType,
    wording: Wording<'_>,
) {
    let entry = |(at, &Character { value, timestamp: Timestamp { tag, .. }, position, deleted_by })| {
        let label = match position {
            Some(position) => {
                format!("{value} .{:03}", u64::from(position) * 1000 / u64::from(POSITION_SCALE))
            }
            None if data_type == DataType::TextByIndex => format!("{value} {at}"),
            None => format!("{value} {}", wording.value(&tag)),
        };
        Entry::new(label, tag.replica, deleted_by.is_some())
    };
    let mut entries: Vec<Entry> = characters.iter().enumerate().map(entry).collect();
    let lines = (rect.height / 18.0) as usize;
    let fitting = (rect.width / entries.iter().map(|entry| entry.chip.width()).fold(30.0, f64::max)) as usize;
    let needed = entries.len().div_ceil(lines.max(1));
    if needed > fitting {
        entries.iter_mut().zip(characters).for_each(|(entry, stored)| entry.chip.label = stored.value.into());
    }
    let pitch = (rect.height / lines.max(1) as f64).min(22.0);
    for line in entries.chunks(fitting.max(needed).max(1)).take(lines) {
        draw_entries(widgets, rect.take_top(pitch), line);
    }
}

/// Draws the panel below a device, with its own edits that another replica lacks.
pub(super) fn draw_panel(diagram: &mut Diagram<'_>, rect: Rect, frame: &Frame<'_>, id: NodeId) {
    diagram.panel(id, rect);
    let (lang, top, fill) = (frame.lang, rect.at(0.5, 0.0), Style::fill(ColorToken::Sunk));
    let pointer = [top + Point::new(-9.0, 1.0), top - Point::new(0.0, 8.0), top + Point::new(9.0, 1.0)];
    diagram.widgets(id).behind().pen().rect(rect, 7.0, fill).polyline(&pointer, true, fill);
    let (mut widgets, mut inside) = (diagram.widgets(id).named("stored"), rect.inset(10.0, 4.0));
    widgets.text(inside.take_top(19.0), text::STORED.get(lang), font::BODY.bold(), ColorToken::InkSoft);
    let caption = inside.take_bottom(30.0);
    draw(&mut widgets, inside, frame, &frame.replica(id).state);

    let mut edits = frame.unsynced_edits();
    edits.retain(|(tag, _)| tag.replica == id);
    let join = |first: String, second: String| fill!(text::SEPARATOR, lang, first, second);
    let mut sentences = (edits.len().saturating_sub(4)..edits.len()).filter_map(|omitted| {
        let latest = edits[omitted..].iter().map(|(_, command)| short_command(*command, lang));
        let list = (omitted > 0).then(|| "…".to_owned()).into_iter().chain(latest).reduce(join)?;
        Some(fill!(text::UNSENT, lang, edits = list))
    });
    // Of two lines, wrapping wastes at most a word.
    let font = TextStyle::serif(12.0);
    if let Some(sentence) = sentences.find(|it| font.width_of(it) <= 2.0 * caption.width - 50.0) {
        widgets.paragraph(caption, &sentence, font, ColorToken::InkSoft);
    }
}

/// Explains the entries, and how the data type merges them.
pub(super) fn draw_key(widgets: &mut WidgetPainter<'_>, mut rect: Rect, frame: &Frame<'_>) {
    let (tag, count) = (Some(("A2", text::KEY_TAG)), Some(("A:2", text::KEY_COUNT)));
    let (sample, has_tombstones, rule) = match frame.params.data_type {
        DataType::OrSet | DataType::TwoPhaseSet | DataType::Text
            if !frame.params.is_enabled(Rule::Tombstones) =>
        {
            (tag, false, text::RULE_OPERATIONS)
        }
        DataType::OrSet => (tag, true, text::RULE_OR_SET),
        DataType::OrSetOperations => (tag, false, text::RULE_OPERATIONS),
        DataType::TwoPhaseSet => (tag, true, text::RULE_TWO_PHASE),
        DataType::Union => (None, false, text::RULE_UNION),
        DataType::NewestList => (tag, false, text::RULE_NEWEST),
        DataType::Counter => (count, false, text::RULE_COUNTER),
        DataType::MaxCounter => (None, false, text::RULE_MAX),
        DataType::SumCounter => (None, false, text::RULE_SUM),
        DataType::LwwRegister => (tag, false, text::RULE_LWW),
        DataType::MvRegister => (tag, false, text::RULE_MULTI_VALUE),
        DataType::Text => (tag, true, text::RULE_TEXT),
        DataType::TextByIndex => (None, false, text::RULE_INDEX),
        DataType::TextByHalving => (None, false, text::RULE_HALVING),
    };
    let is_narrow = rect.width < 480.0;
    if let Some((label, meaning)) = sample.filter(|_| !is_narrow) {
        rect.take_left(
            draw_entries(widgets, rect, &[Entry::new(frame.wording.value(&label), REPLICAS[0], false)]) + 4.0,
        );
        rect.take_left(
            widgets.text(rect, &frame.wording.text(meaning), font::BODY, ColorToken::InkSoft) + 14.0,
        );
    }
    if has_tombstones {
        rect.take_left(
            draw_entries(widgets, rect, &[Entry::new(frame.wording.value(&"A1"), REPLICAS[0], true)]) + 4.0,
        );
    }
    if is_narrow {
        widgets.paragraph(rect, rule.get(frame.lang), font::CAPTION, ColorToken::InkSoft);
    } else {
        widgets.text(rect, rule.get(frame.lang), font::BODY, ColorToken::InkSoft);
    }
}

/// Draws an item's name, struck through unless it `is_present`, and returns its width.
pub(super) fn draw_name(
    widgets: &mut WidgetPainter<'_>,
    rect: Rect,
    name: &str,
    font: TextStyle,
    is_present: bool,
) -> f64 {
    let width = widgets.text(rect, name, font, if is_present { ColorToken::Ink } else { ColorToken::Quiet });
    if !is_present {
        let start = rect.at(0.0, 0.53);
        widgets.pen().line(
            start,
            start + Point::new(0.9 * width, 0.0),
            Style::stroke(ColorToken::Quiet, 1.0),
        );
    }
    width
}
