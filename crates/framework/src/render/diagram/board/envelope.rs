//! Draws the messages that have no room for cards as an envelope that names their types.
//!
//! While one of them is selected, the envelope is open: a panel above the picture shows their cards, on several pages if
//! necessary.

use faultscope_lab::diagram::{Diagram, font};
use faultscope_lab::i18n::fill;
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, Point, Rect, Style};

use super::cards::{LARGE, Stack};
use super::remove_texts;
use super::space::{GAP, Wish};
use crate::strings;

/// The least width of a closed envelope, in pixels.
const MIN_WIDTH: f64 = 30.0;
/// The number of types that it lists.
const MAX_TYPES: usize = 3;
/// The space around the cards of an open envelope, in pixels.
const PADDING: f64 = 8.0;
/// The height of its heading, in pixels.
const HEADING_HEIGHT: f64 = 32.0;
/// The least width of its cards, which leaves room for the heading, in pixels.
const MIN_CARD_WIDTH: f64 = 150.0;
/// The number of its rows that fit the smallest diagram.
const MAX_ROWS: usize = 4;

/// Messages that share a place.
pub(super) struct Envelope<'a> {
    pub(super) bounds: Rect,
    /// One of its [`labels`], perhaps with the recipient.
    pub(super) label: String,
    /// Whether it lies on the arrow of its messages, and not beside a node.
    pub(super) is_on_arrow: bool,
    pub(super) stacks: Vec<&'a Stack<'a>>,
}

/// Returns the ideal place of a closed envelope.
pub(super) fn wish(center: Point, label: &str) -> Wish {
    let width = (font::CAPTION.bold().width_of(label) + 3.0).max(MIN_WIDTH);
    Wish { bounds: Rect::from_center(center, width, 24.0), along: Point::default() }
}

pub(super) fn message_count(stacks: &[&Stack<'_>]) -> usize {
    stacks.iter().map(|stack| stack.ids.len()).sum()
}

/// Returns what an envelope may say, the longest first:
///
/// 1. Each type with its number, as in "Accept ×2, Prepare", if there are a few types.
/// 2. The type of the newest message that is not idle, with the number of others, as in "Accept +2".
/// 3. That type [abbreviated].
pub(super) fn labels(stacks: &[&Stack<'_>]) -> Vec<String> {
    let Some(foremost) = stacks.iter().rfind(|stack| !stack.is_idle()).or(stacks.last()) else {
        return Vec::new();
    };
    let main_kind = foremost.kind();
    let mut counts = vec![(main_kind, 0)];
    for stack in stacks.iter().rev() {
        match counts.iter_mut().find(|(kind, _)| *kind == stack.kind()) {
            Some((_, count)) => *count += stack.ids.len(),
            None => counts.push((stack.kind(), stack.ids.len())),
        }
    }
    let mut labels = Vec::new();
    if (2..=MAX_TYPES).contains(&counts.len()) {
        let parts: Vec<String> = counts.iter().map(|&(kind, count)| with_count(kind, count)).collect();
        labels.push(parts.join(", "));
    }
    let total = message_count(stacks);
    if counts.len() == 1 {
        labels.push(with_count(main_kind, total));
    } else {
        labels.push(format!("{main_kind} +{}", total - 1));
    }
    labels.push(abbreviated(main_kind));
    labels
}

fn with_count(kind: &str, count: usize) -> String {
    if count == 1 { kind.to_owned() } else { format!("{kind} ×{count}") }
}

/// Shortens the name of a type to the letters that fit the smallest envelope, and a full stop.
fn abbreviated(kind: &str) -> String {
    let mut letters = kind.to_owned();
    while letters.chars().count() > 2 && font::CAPTION.bold().width_of(&letters) > MIN_WIDTH - 4.0 {
        letters.pop();
    }
    if letters.len() == kind.len() { letters } else { format!("{}.", letters.trim_end()) }
}

/// Returns the last of the [`labels`].
pub(super) fn shortest_label(stacks: &[&Stack<'_>]) -> String {
    labels(stacks).pop().unwrap_or_default()
}

impl Envelope<'_> {
    /// Draws the closed envelope. A tap opens it at the message that a hint lights, if any.
    pub(super) fn draw(&self, diagram: &mut Diagram<'_>) {
        let Some(foremost) = Stack::foremost(&self.stacks) else { return };
        let bounds = self.bounds;
        let count = message_count(&self.stacks);
        let first = if foremost.is_lit { foremost.oldest } else { self.stacks[0].oldest };
        let from = diagram.name(first.from);
        let to = diagram.name(first.to);
        let label = fill!(strings::BOARD_OPEN, diagram.wording(), count, from, to);
        diagram.hotspot(None, bounds, Hotspot::new(label, Interaction::SelectMessage(first.id)));
        remove_texts(diagram, bounds);
        let outline = Style::stroke(foremost.color(), if diagram.is_hovered(bounds) { 3.0 } else { 1.5 });
        let (fill, flap, ink) = if foremost.is_lit {
            (ColorToken::Accent, ColorToken::OnAccent, ColorToken::OnAccent)
        } else if foremost.is_dimmed() {
            (ColorToken::Sheet, foremost.color(), ColorToken::Quiet)
        } else {
            (ColorToken::Sheet, foremost.color(), ColorToken::Ink)
        };
        let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
        pen.identify(Identity::named(self.stacks[0].link()));
        pen.rect(bounds, 3.0, outline.with_fill(fill));
        let corners = [bounds.at(0.04, 0.05), bounds.at(0.5, 0.4), bounds.at(0.96, 0.05)];
        pen.polyline(&corners, false, Style::stroke(flap, 1.2));
        pen.text(bounds.at(0.5, 0.86), self.label.clone(), font::CAPTION.bold().middle(), Style::fill(ink));
    }

    /// Draws the page of cards that has the selected message above the picture, if that message is in this envelope.
    pub(super) fn draw_contents(&self, diagram: &mut Diagram<'_>) {
        let Some(selected) = self.stacks.iter().position(|stack| stack.has(diagram.options.selected_message))
        else {
            return;
        };
        let view = diagram.scene.viewport().inflated(-GAP);
        let PageGrid { pitch, columns, rows } = self.page_grid(diagram, view);
        let page_len = rows * columns;
        let page = selected / page_len;
        let pages = self.stacks.len().div_ceil(page_len);

        // The button that turns the page takes a row of its own.
        let all_rows = if pages > 1 { rows + 1 } else { rows };
        let width = columns as f64 * pitch.x + PADDING;
        let height = HEADING_HEIGHT + all_rows as f64 * pitch.y;
        let frame = Rect::from_center(self.bounds.center(), width, height).moved_into(view);
        let mut area = draw_frame(diagram, frame);
        if pages > 1 {
            let next_page = (page + 1) % pages;
            let first_on_next_page = self.stacks[next_page * page_len].oldest.id;
            let text = fill!(strings::BOARD_MORE, diagram.lang(), page = page + 1, pages);
            draw_page_button(diagram, area.take_bottom(pitch.y), text, first_on_next_page);
        }
        for (index, stack) in self.stacks[page * page_len..].iter().take(page_len).enumerate() {
            let bounds = area.column(index / rows, columns, PADDING).row(index % rows, rows, PADDING);
            stack.draw(diagram, bounds, &LARGE);
        }
    }

    /// Arranges the cards in as few columns as will hold them all, or in as many as fit `view`.
    fn page_grid(&self, diagram: &Diagram<'_>, view: Rect) -> PageGrid {
        let count = self.stacks.len();
        let widest =
            self.stacks.iter().map(|stack| stack.size(diagram, &LARGE).width).fold(MIN_CARD_WIDTH, f64::max);
        let pitch = Point::new((widest + PADDING).min(view.width - PADDING), LARGE.height + PADDING);
        let max_columns = ((view.width - PADDING) / pitch.x) as usize;
        let columns = max_columns.min(count.div_ceil(MAX_ROWS)).max(1);
        let rows = count.div_ceil(columns).min(MAX_ROWS);
        PageGrid { pitch, columns, rows }
    }
}

/// The arrangement of the cards on a page of an open envelope.
struct PageGrid {
    /// The distance from one column and row to the next, in pixels.
    pitch: Point,
    columns: usize,
    rows: usize,
}

/// Draws a button that turns to another page by selecting `message`, which is on it.
fn draw_page_button(diagram: &mut Diagram<'_>, bounds: Rect, text: String, message: u64) {
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    pen.text(bounds.at(0.5, 0.65), text.clone(), font::TITLE.middle(), Style::fill(ColorToken::Accent));
    diagram.hotspot(None, bounds, Hotspot::new(text, Interaction::SelectMessage(message)));
}

/// Draws the background and heading of an open envelope, and returns the area below the heading.
fn draw_frame(diagram: &mut Diagram<'_>, frame: Rect) -> Rect {
    remove_texts(diagram, frame);
    diagram.hotspots.clear();
    let view = diagram.scene.viewport();
    let title = diagram.localize(strings::BOARD_WAITING);
    // The backdrop receives every tap that misses the cards. That selects nothing, and so closes the envelope.
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Key(0));
    pen.identify(Identity::EXACT).rect(view, 0.0, Style::fill(ColorToken::Sheet).faded(0.5));
    pen.rect(frame, 10.0, Style::fill(ColorToken::Paper).with_stroke(ColorToken::Control, 1.0));
    let mut inside = frame.inset(PADDING, 0.0);
    let heading = inside.take_top(HEADING_HEIGHT).inset(PADDING, 0.0);
    pen.text(heading.at(0.0, 0.65), title, font::BODY, Style::fill(ColorToken::InkSoft));
    pen.glyph(Icon::Cross, heading.at(1.0, 0.5), 14.0, Style::stroke(ColorToken::InkSoft, 1.5));
    inside.take_bottom(PADDING);
    inside
}
