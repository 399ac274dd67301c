//! A round's messages as arrows from top to bottom, each with what its receiver learns and a button to drop it.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::two_generals::{Message, sender};

use super::history::{Fate, Messenger, Round};
use crate::two_generals::strings::{self, setting};

/// The number of copies of the plan in the part `copies`.
const COPIES: usize = 3;

pub(super) fn letter(general: NodeId) -> &'static str {
    if general == sender(0) { "A" } else { "B" }
}

pub(super) fn message_name(index: u8, lang: Lang) -> String {
    if index == 0 { strings::PLAN } else { strings::ACK }.fill(lang, &[("index", &index.to_string())])
}

/// Describes what the receiver of message `index` knows, with at most `depth` levels of nesting.
fn knowledge(index: u8, depth: u8, wording: Wording<'_>) -> String {
    let letter = letter(sender(index + 1));
    match (index, depth) {
        (_, 0) => "…".to_owned(),
        (0, _) => fill!(strings::KNOWS_PLAN, wording, letter),
        _ => fill!(strings::KNOWS_THAT, wording, letter; fact = knowledge(index - 1, depth - 1, wording)),
    }
}

pub(super) fn draw(diagram: &mut Diagram<'_>, area: Rect, round: &Round) {
    let count = diagram.settings().read(setting::ACKNOWLEDGEMENTS) + 1;
    let area = area.centered(area.width, f64::from(count) * 84.0);
    if diagram.is_lit("copies") {
        return diagram.part("copies", |diagram| draw_copies(diagram, area));
    }
    for index in 0..count {
        let mut row = area.row(index.into(), count.into(), 0.0).centered(area.width, 46.0);
        let button = if sender(index) == sender(0) { row.take_left(66.0) } else { row.take_right(66.0) };
        let messenger = round.messengers.get(usize::from(index));
        let part = match count - index {
            1 => "last",
            2 => "second-last",
            _ => "messages",
        };
        let is_removed = diagram.is_lit("removed") && (diagram.is_lit(part) || diagram.is_lit("messages"));
        diagram.part("messages", |diagram| {
            diagram.part(part, |diagram| match is_removed {
                true => diagram.part("removed", |diagram| draw_removed(diagram, row, index)),
                false => draw_message(diagram, row, index, messenger.map(|messenger| messenger.fate)),
            });
        });
        if !diagram.is_hidden("buttons") {
            diagram.part("buttons", |diagram| draw_buttons(diagram, row, button, index, messenger));
        }
    }
}

fn draw_message(diagram: &mut Diagram<'_>, mut row: Rect, index: u8, fate: Option<Fate>) {
    let caption = row.take_top(16.0).inset(4.0, 0.0);
    let (left, right) = (row.at(0.01, 0.5), row.at(0.99, 0.5));
    let (from, to) = if sender(index) == sender(0) { (left, right) } else { (right, left) };
    draw_arrow(diagram, from, to, fate);
    draw_caption(diagram, caption, index, fate);
    diagram.message_paths(&|message| {
        (message.body.get::<Message>()?.position().1 == index).then_some((from, to))
    });
}

/// Draws the button that captures a messenger and, in an exercise, the one at the far end of `row` that delivers it.
fn draw_buttons(
    diagram: &mut Diagram<'_>,
    row: Rect,
    button: Rect,
    index: u8,
    messenger: Option<&Messenger>,
) {
    let can_deliver = diagram.options.exercise_verbs.is_some() && diagram.may_suggest("deliver");
    let hotspot = messenger.and_then(|messenger| capture(diagram, messenger, index)).ok_or_else(|| {
        let reason = match messenger.map(|messenger| messenger.fate) {
            None => strings::CAPTURE_UNSENT,
            Some(Fate::Lost) => strings::CAPTURE_LOST,
            Some(_) => strings::CAPTURE_ARRIVED,
        };
        fill!(reason, diagram.lang(), message = message_name(index, diagram.lang()))
    });
    let traveling = messenger.filter(|messenger| messenger.fate == Fate::Traveling);
    let button = Rect { y: button.bottom() - 29.0, height: 28.0, ..button };
    diagram.button(None, button, diagram.localize(strings::CAPTURE), traveling.is_some(), hotspot);
    if let Some(messenger) = traveling.filter(|_| can_deliver) {
        let x = if sender(index) == sender(0) { row.right() - button.width } else { row.x };
        let label = diagram.localize(strings::DELIVER);
        let hotspot = Hotspot::new(label, Interaction::Act(vec![Action::Deliver(messenger.id)]));
        diagram.button(None, Rect { x, ..button }, label, true, Ok(hotspot));
    }
}

/// Strikes out a message for the proof of impossibility. That supposes a correct protocol, so no run can show it.
fn draw_removed(diagram: &mut Diagram<'_>, mut row: Rect, index: u8) {
    let text = fill!(strings::NOT_NEEDED, diagram.lang(), message = message_name(index, diagram.lang()));
    diagram.widgets(None).text(row.take_top(16.0), &text, font::BODY.bold().middle(), ColorToken::Accent);
    draw_arrow(diagram, row.at(0.01, 0.5), row.at(0.99, 0.5), None);
    diagram.widgets(None).badge(row.center(), Icon::Cross, ColorToken::Accent);
}

/// Sketches the alternative to acknowledgements, which is to send the plan several times.
fn draw_copies(diagram: &mut Diagram<'_>, area: Rect) {
    for index in 0..COPIES {
        let text = fill!(strings::COPY, diagram.lang(), number = index + 1);
        let (mut row, mut widgets) =
            (area.row(index, COPIES, 0.0).centered(area.width, 46.0), diagram.widgets(None));
        widgets.text(row.take_top(16.0), &text, font::BODY.bold().middle(), ColorToken::Accent);
        widgets.arrow(row.at(0.01, 0.5), row.at(0.99, 0.5), ColorToken::Accent);
    }
}

fn draw_arrow(diagram: &mut Diagram<'_>, from: Point, to: Point, fate: Option<Fate>) {
    let mut widgets = diagram.widgets(None).behind();
    match fate {
        Some(Fate::Received) => widgets.arrow(from, to, Tint::owner(1).stroke()),
        Some(Fate::Late | Fate::Ignored | Fate::Forgotten) => widgets.arrow(from, to, ColorToken::Danger),
        Some(Fate::Lost) => {
            let middle = Point::new(from.x.midpoint(to.x), from.y);
            widgets.pen().line(from, middle, Style::stroke(ColorToken::Danger, 1.5));
            widgets.badge(middle, Icon::Cross, ColorToken::Danger);
        }
        Some(Fate::Traveling) | None => {
            widgets.pen().line(from, to, Style::stroke(ColorToken::Control, 1.0).dashed(3.0, 4.0));
        }
    }
}

fn draw_caption(diagram: &mut Diagram<'_>, rect: Rect, index: u8, fate: Option<Fate>) {
    let wording = diagram.wording();
    let (lang, font) = (diagram.lang(), font::BODY.middle());
    let name = message_name(index, lang);
    let (text, color) = match fate {
        // The message carries its own label.
        Some(Fate::Traveling) => return,
        None => (name, ColorToken::InkSoft),
        Some(Fate::Lost) => (fill!(strings::NEVER_ARRIVED, lang, message = name), ColorToken::Danger),
        Some(Fate::Late) => (fill!(strings::LATE, lang, message = name), ColorToken::Danger),
        Some(Fate::Ignored) => (fill!(strings::UNEXPECTED, lang, message = name), ColorToken::Danger),
        Some(Fate::Forgotten) => (fill!(strings::FORGOTTEN, lang, message = name), ColorToken::Danger),
        Some(Fate::Received) => {
            let mut choices = (1..=index + 1).rev().map(|depth| knowledge(index, depth, wording));
            (choices.find(|text| font.width_of(text) <= rect.width).unwrap_or(name), ColorToken::Ink)
        }
    };
    diagram.widgets(None).text(rect, &text, font, color);
}

/// Returns a hotspot that drops a message: now if it is on its way, and otherwise in the past, except in an exercise.
fn capture(diagram: &Diagram<'_>, messenger: &Messenger, index: u8) -> Option<Hotspot> {
    let (drop, lang) = (Action::Drop(messenger.id), diagram.lang());
    let interaction = match messenger.fate {
        Fate::Traveling if diagram.may_suggest("drop") => Interaction::Act(vec![drop]),
        Fate::Received if diagram.options.exercise_verbs.is_none() => {
            Interaction::Insert(vec![(messenger.midway_us, drop)])
        }
        _ => return None,
    };
    Some(Hotspot::new(
        fill!(strings::CAPTURE_MESSAGE, lang, message = message_name(index, lang)),
        interaction,
    ))
}
