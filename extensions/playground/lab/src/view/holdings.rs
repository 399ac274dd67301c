//! Draws what a server holds: its `node.state` or, if that cannot be seen, the messages that it has confirmed.

use faultscope_lab::prelude::*;

use super::LINE_HEIGHT;
use super::history::Observations;
use crate::protocol::{PlaygroundNode, abbreviate, parse_for_display};
use crate::{Node, strings};

/// The largest state that is parsed for every frame, in bytes of JSON.
const MAX_STATE_BYTES: usize = 32 << 10;
/// The most items of a collection that are shown.
const MAX_ITEMS: usize = 7;
/// The longest item or value shown, in characters.
const MAX_CHARS: usize = 12;
/// The height of a row of items, and the gap between two of them, in pixels.
const ITEM_HEIGHT: f64 = 19.0;
const GAP: f64 = 3.0;

/// One field of a server's state.
pub(super) struct Field {
    name: String,
    /// The name with the value, or with the size of a collection.
    caption: String,
    /// The last items of a collection, each with its index or key.
    items: Vec<(String, Chip)>,
    /// The number of all its items.
    len: usize,
}

impl Field {
    fn new(name: &str, value: &Value, wording: Wording<'_>) -> Self {
        let (len, mut items): (usize, Vec<(String, Chip)>) = match value {
            Value::Array(items) => {
                let item = |(index, value): (usize, &Value)| (index.to_string(), chip(text(value), value));
                (items.len(), items.iter().enumerate().rev().take(MAX_ITEMS).map(item).collect())
            }
            Value::Object(entries) => {
                let entry = |(key, value): (&String, &Value)| {
                    (key.clone(), chip(format!("{}: {}", abbreviate(key, MAX_CHARS), text(value)), value))
                };
                (entries.len(), entries.iter().rev().take(MAX_ITEMS).map(entry).collect())
            }
            _ => (0, Vec::new()),
        };
        items.reverse();
        for (_, chip) in &mut items {
            chip.label = wording.value(&chip.label);
        }
        let short_name = abbreviate(name, 2 * MAX_CHARS);
        let caption =
            if len > 0 { format!("{short_name} ({len})") } else { format!("{short_name} = {}", text(value)) };
        Self { name: name.to_owned(), caption: wording.value(&caption), items, len }
    }

    pub(super) fn height(&self) -> f64 {
        LINE_HEIGHT + if self.items.is_empty() { 0.0 } else { ITEM_HEIGHT }
    }

    /// Draws the caption above as many of the last items as fit. An ellipsis stands for the others.
    pub(super) fn draw(&self, widgets: &mut WidgetPainter<'_>, mut rect: Rect, anchor: Anchor) {
        let font = font::BODY.anchored(anchor);
        widgets.first_fitting(rect.take_top(LINE_HEIGHT), &[&self.caption], font, ColorToken::Ink);
        let width_of = |items: &[(String, Chip)]| {
            let ellipsis = if items.len() < self.len { LINE_HEIGHT } else { 0.0 };
            (ellipsis, ellipsis + items.iter().map(|(_, chip)| chip.width() + GAP).sum::<f64>())
        };
        let mut suffixes = (0..self.items.len()).map(|first| &self.items[first..]);
        let Some(items) = suffixes.find(|items| width_of(items).1 <= rect.width) else { return };
        let (ellipsis, width) = width_of(items);
        let mut row = match anchor {
            Anchor::Start => rect,
            Anchor::Middle => rect.centered(width, rect.height),
            Anchor::End => rect.take_right(width),
        };
        widgets.first_fitting(row.take_left(ellipsis), &["…"], font::BODY, ColorToken::InkSoft);
        for (key, chip) in items {
            widgets.nested((&self.name, key)).chip(row.take_left(chip.width()), chip);
            row.take_left(GAP);
        }
    }
}

fn text(value: &Value) -> String {
    match value {
        Value::String(text) => abbreviate(text, MAX_CHARS),
        _ => abbreviate(&value.to_string(), MAX_CHARS),
    }
}

/// Returns the chip of an item. Equal numbers have the same colour on all servers.
fn chip(label: String, value: &Value) -> Chip {
    Chip::new(label, value.as_u64().map_or(Tint::Neutral, |number| Tint::owner((number % 8) as usize)))
}

/// Returns as many of a running server's fields as fit `height`, in pixels.
pub(super) fn fields(
    node: Node<'_>,
    history: &Observations,
    wording: Wording<'_>,
    mut height: f64,
) -> Vec<Field> {
    let server = node.machine().and_then(PlaygroundNode::server).filter(|server| server.failure().is_none());
    // Reading the state runs the interpreter, so it is not done for a server without room for it.
    let Some(server) = server.filter(|_| height >= LINE_HEIGHT) else { return Vec::new() };
    let state = server.process.state_json().filter(|json| json.len() <= MAX_STATE_BYTES);
    let mut fields: Vec<Field> = match state.as_deref().map(parse_for_display) {
        Some(Value::Object(state)) => {
            state.iter().take(8).map(|(name, value)| Field::new(name, value, wording)).collect()
        }
        Some(state) => vec![Field::new("state", &state, wording)],
        None => Vec::new(),
    };
    if let Some(messages) = history.confirmed.get(&node.id).filter(|_| fields.is_empty()) {
        let messages = Value::Array(messages.iter().map(|&message| message.into()).collect());
        fields.push(Field::new(strings::CONFIRMED.get(wording.lang), &messages, wording));
    }
    fields.retain_mut(|field| {
        if field.height() > height {
            field.items.clear();
        }
        height -= field.height();
        height >= 0.0
    });
    fields
}
