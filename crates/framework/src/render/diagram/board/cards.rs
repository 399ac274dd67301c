//! The card of a waiting message, which names its content, sender and recipient.
//!
//! Equal messages on one link form a [`Stack`], and share a card. It has two lines: a title such as "write x ×2", and
//! below it the lab's details and the ends of the link, such as "n1→n2". A [`Form`] is one of its three sizes.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::Variant;
use faultscope_lab::diagram::{CardEntry, Chip, Diagram, MessageStyle, elide, font};
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, MarkRole, Pen, Point, Rect, Style, TextStyle, digest,
};
use faultscope_sim::{InFlightMessage, Status};

use super::Board;
use super::space::GAP;
use crate::render::diagram::names;
use crate::render::diagram::tokens::Look;
use crate::run::focus::Focus;

/// The height of a log entry on a card, how far it rises above the baseline, and the space before it, in pixels.
const ENTRY_HEIGHT: f64 = 13.0;
const ENTRY_ASCENT: f64 = 10.0;
const ENTRY_GAP: f64 = 3.0;

/// A size of card. Lengths are pixels.
#[derive(Debug)]
pub(super) struct Form {
    title_font: TextStyle,
    pub(super) height: f64,
    padding: f64,
    /// The width of a line beyond which a part of it may move to the other.
    max_line_width: f64,
    has_short_details: bool,
    /// Whether the sender and recipient, which the arrow shows too, are named even if there are details.
    has_ends: bool,
}

pub(super) const LARGE: Form = Form {
    title_font: font::TITLE,
    height: 40.0,
    padding: 20.0,
    max_line_width: 150.0,
    has_short_details: false,
    has_ends: true,
};
pub(super) const SMALL: Form = Form {
    title_font: font::CAPTION.bold(),
    height: 30.0,
    padding: 4.0,
    max_line_width: 80.0,
    has_short_details: true,
    has_ends: true,
};
pub(super) const NARROW: Form = Form { has_ends: false, max_line_width: 60.0, ..SMALL };

/// The style of a card's body, and the colours of its two lines.
struct CardStyle {
    body: Style,
    title: ColorToken,
    detail: ColorToken,
}

/// The equal messages on one link, which share a card.
pub(super) struct Stack<'a> {
    pub(super) oldest: &'a InFlightMessage,
    /// The ids of all its messages.
    pub(super) ids: Vec<u64>,
    /// Whether a hint lights one of them.
    pub(super) is_lit: bool,
    /// Whether the recipient would ignore the messages, or has left their term.
    is_idle: bool,
    style: MessageStyle,
    /// The number of older stacks on the link that would look the same.
    lookalikes: usize,
}

impl Stack<'_> {
    /// Returns the stack that a hint lights, or else the last that is not idle, or else the last.
    pub(super) fn foremost<'a>(stacks: &[&'a Self]) -> Option<&'a Self> {
        let lit = stacks.iter().find(|stack| stack.is_lit);
        lit.or_else(|| stacks.iter().rfind(|stack| !stack.is_idle)).or(stacks.last()).copied()
    }

    /// Returns whether the recipient would ignore the messages. Unlike [`Self::is_dimmed`], this does not depend on a
    /// hint, so that showing one moves no card.
    pub(super) const fn is_idle(&self) -> bool {
        self.is_idle
    }

    /// Returns whether the card is drawn faintly.
    pub(super) const fn is_dimmed(&self) -> bool {
        self.is_idle && !self.is_lit
    }

    /// Returns the name of the messages' type.
    pub(super) fn kind(&self) -> &str {
        if self.style.label.is_empty() { self.oldest.body.name() } else { &self.style.label }
    }

    /// Returns whether `message` is the id of one of its messages.
    pub(super) fn has(&self, message: Option<u64>) -> bool {
        message.is_some_and(|id| self.ids.contains(&id))
    }

    /// Returns the bounds of the card at the origin.
    pub(super) fn size(&self, diagram: &Diagram<'_>, form: &Form) -> Rect {
        Rect::new(0.0, 0.0, self.width(&self.lines(diagram, form), form), form.height)
    }

    /// Returns the width of the card with these lines. Its entry, if any, ends the second.
    fn width(&self, [title, detail]: &[String; 2], form: &Form) -> f64 {
        form.title_font.width_of(title).max(font::CAPTION.width_of(detail) + self.entry_width())
            + form.padding
    }

    /// Returns the width of the entry and of the space before it.
    fn entry_width(&self) -> f64 {
        self.style.entry.as_ref().map_or(0.0, |entry| ENTRY_GAP + entry.chip.entry_width())
    }

    pub(super) const fn link(&self) -> (NodeId, NodeId) {
        (self.oldest.from, self.oldest.to)
    }

    pub(super) fn color(&self) -> ColorToken {
        if self.is_lit {
            ColorToken::Accent
        } else if self.is_idle {
            ColorToken::Rule
        } else {
            Look::of(&self.style, false).color()
        }
    }

    /// Returns the end of the title: "×3" for three equal messages, after "(2)" if an older stack looks the same.
    fn count_text(&self) -> String {
        let mut parts = Vec::new();
        if self.lookalikes > 0 {
            parts.push(format!("({})", self.lookalikes + 1));
        }
        if self.ids.len() > 1 {
            parts.push(format!("×{}", self.ids.len()));
        }
        parts.join(" ")
    }

    /// Returns the label and the payload for the title. A message without a label is named by its type, unless the
    /// payload says the same.
    fn label_and_payload(&self) -> (&str, &str) {
        let payload = match (&self.style.payload, &self.style.entry) {
            (Some(chip), None) => chip.label.as_str(),
            _ => "",
        };
        let type_name = self.oldest.body.name();
        if self.style.label.is_empty() && !type_name.eq_ignore_ascii_case(payload) {
            (type_name, payload)
        } else {
            (self.style.label.as_str(), payload)
        }
    }

    /// Returns the sender and the recipient, as in "n1→n2".
    fn ends_text(&self, diagram: &Diagram<'_>, form: &Form) -> String {
        let from = node_name(diagram, self.oldest.from, form);
        let to = node_name(diagram, self.oldest.to, form);
        format!("{from}→{to}")
    }

    /// Returns the title and the line below it. If the card is too wide, a part of one moves to the other.
    fn lines(&self, diagram: &Diagram<'_>, form: &Form) -> [String; 2] {
        let style = &self.style;
        let (label, payload) = self.label_and_payload();
        let count = self.count_text();
        let title = join(&[label, payload, &count], " ");
        let [long_detail, short_detail] = &style.details;
        let detail = if form.has_short_details { short_detail } else { long_detail };
        let detail = diagram.with_custom_names(detail, font::CAPTION, form.max_line_width);
        let ends =
            if form.has_ends || detail.is_empty() { self.ends_text(diagram, form) } else { String::new() };
        let separator = if form.has_short_details { " " } else { " · " };
        if let Some(entry) = &style.entry {
            // A log entry is drawn at the end of the second line, so the ends move up.
            return [join(&[&title, &ends], " "), join(&[&detail, &entry.caption], separator)];
        }
        let mut lines = [title.clone(), join(&[&detail, &ends], separator)];
        let payload_below = [join(&[label, &count], " "), join(&[payload, &detail, &ends], separator)];
        let ends_above = [join(&[&title, &ends], " "), detail];
        for other in [payload_below, ends_above] {
            let width = self.width(&lines, form);
            if width > form.max_line_width + form.padding && self.width(&other, form) < width {
                lines = other;
            }
        }
        lines
    }

    fn card_style(&self, diagram: &Diagram<'_>) -> CardStyle {
        let world = diagram.source.world;
        let options = diagram.options;
        let (from, to) = self.link();
        let is_blocked =
            world.is_partitioned(from, to) || world.node(to).is_none_or(|node| node.status != Status::Up);
        let is_pointed = self.has(options.hovered_message) || self.has(options.selected_message);
        let outline = Style::stroke(self.color(), if is_pointed { 3.0 } else { 1.5 });
        if self.is_lit {
            let body = outline.with_fill(ColorToken::Accent);
            CardStyle { body, title: ColorToken::OnAccent, detail: ColorToken::OnAccent }
        } else if is_blocked {
            let body = Style::stroke(ColorToken::Control, 1.0).dashed(4.0, 3.0).with_fill(ColorToken::Sunk);
            CardStyle { body, title: ColorToken::InkSoft, detail: ColorToken::InkSoft }
        } else if self.is_idle {
            let body = outline.with_fill(ColorToken::Sheet);
            CardStyle { body, title: ColorToken::Quiet, detail: ColorToken::Quiet }
        } else {
            let body = outline.with_fill(ColorToken::Sheet);
            CardStyle { body, title: ColorToken::Ink, detail: ColorToken::InkSoft }
        }
    }

    pub(super) fn draw(&self, diagram: &mut Diagram<'_>, bounds: Rect, form: &Form) {
        let InFlightMessage { id, from, to, .. } = self.oldest;
        let card_style = self.card_style(diagram);
        diagram.occupied.push((bounds, None));
        let lines = self.lines(diagram, form);
        let corner = (form.padding + 5.0).min(bounds.height / 2.0);
        if self.is_lit {
            let halo = Style::fill(ColorToken::Accent).faded(0.25);
            let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
            pen.identify(Identity::EXACT).rect(bounds.inflated(GAP), corner + GAP, halo);
        }
        let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(*id));
        let datum = self.style.payload.as_ref().map_or(0, Chip::digest);
        pen.identify(Identity { name: digest(id), datum, role: MarkRole::Message(from.code(), to.code()) });
        pen.rect(bounds, corner, card_style.body);
        self.draw_lines(&mut pen, lines, bounds, form, &card_style);
    }

    /// Draws the two lines of a card, and the log entry that ends the second.
    fn draw_lines(
        &self,
        pen: &mut Pen<'_>,
        [title, detail]: [String; 2],
        bounds: Rect,
        form: &Form,
        style: &CardStyle,
    ) {
        let title = elide(&title, form.title_font, bounds.width).unwrap_or_default();
        let title_at = bounds.center() + Point::new(0.0, -2.5);
        let title_font =
            if self.is_dimmed() { TextStyle::sans(form.title_font.size) } else { form.title_font };
        pen.text(title_at, title, title_font.middle(), Style::fill(style.title));

        let detail = elide(&detail, font::CAPTION, bounds.width).unwrap_or_default();
        // The text and the entry are centred together.
        let line_middle = bounds.center() + Point::new(0.0, 5.5 + form.height / 6.0);
        let detail_at = line_middle - Point::new(self.entry_width() / 2.0, 0.0);
        let detail_end = detail_at.x + font::CAPTION.width_of(&detail) / 2.0;
        pen.text(detail_at, detail, font::CAPTION.middle(), Style::fill(style.detail));
        if let Some(CardEntry { chip, .. }) = &self.style.entry {
            let top = detail_at.y - ENTRY_ASCENT;
            chip.draw_as_entry(pen, Rect::new(detail_end + ENTRY_GAP, top, chip.entry_width(), ENTRY_HEIGHT));
        }
    }
}

/// Joins the parts that are not empty.
fn join(parts: &[&str], separator: &str) -> String {
    let parts: Vec<&str> = parts.iter().copied().filter(|part| !part.is_empty()).collect();
    parts.join(separator)
}

/// Returns a node's name. A small card shortens "Bank A" to "A" and "Coordinator" to "Coord.", unless that is ambiguous.
pub(super) fn node_name(diagram: &Diagram<'_>, id: NodeId, form: &Form) -> String {
    let full = |id| diagram.with_custom_names(&diagram.name(id), font::CAPTION, form.max_line_width / 2.0);
    if !form.has_short_details {
        return full(id);
    }
    let short = shorten(full(id));
    let mut others = diagram.placements.iter().filter(|other| other.id != id);
    let is_ambiguous = short != full(id) && others.any(|other| shorten(full(other.id)) == short);
    if is_ambiguous { full(id) } else { short }
}

/// Keeps only a last word such as the "A" of "Bank A", or else drops the last word, or else cuts a long single word.
fn shorten(name: String) -> String {
    match name.rsplit_once(' ') {
        Some((_, last)) if last.len() <= 2 && last.starts_with(|ch: char| ch.is_ascii_alphabetic()) => {
            last.to_owned()
        }
        Some((first, _)) => first.to_owned(),
        None if name.chars().count() > 9 => name.chars().take(5).chain(['.']).collect(),
        None => name,
    }
}

/// Returns the stacks between the nodes that are not hidden, the oldest first.
pub(super) fn stacks<'a>(
    board: &Board,
    diagram: &Diagram<'a>,
    variant: &dyn Variant,
    focus: &Focus,
) -> Vec<Stack<'a>> {
    let world = diagram.source.world;
    let is_shown = |id: u64| board.shown_messages.as_ref().is_none_or(|shown| shown.contains(&id));
    let mut messages: Vec<_> = world.messages_in_flight().filter(|message| is_shown(message.id)).collect();
    sort_by_key(&mut messages, |message| message.id);
    let mut stacks: Vec<Stack<'a>> = Vec::new();
    for message in messages {
        let InFlightMessage { from, to, .. } = *message;
        let is_lit = board.lit_message == Some(message.id);
        let is_equal = |stack: &&mut Stack<'_>| {
            stack.link() == (from, to) && stack.oldest.body.content_hash() == message.body.content_hash()
        };
        if let Some(stack) = stacks.iter_mut().find(is_equal) {
            stack.ids.push(message.id);
            stack.is_lit |= is_lit;
        } else if !focus.hidden_nodes.iter().any(|id| [from, to].contains(id)) {
            let style = variant.message_style(world, message, diagram.wording());
            let style = names::in_message(style, diagram.source.fit_names);
            let lookalikes =
                stacks.iter().filter(|older| older.link() == (from, to) && older.style == style).count();
            let is_idle = style.is_stale || board.ignored_messages.contains(&message.id);
            stacks.push(Stack { oldest: message, ids: vec![message.id], is_lit, is_idle, style, lookalikes });
        }
    }
    stacks
}
