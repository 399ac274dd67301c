//! Draws only what one node, the *observer*, can know: its own role, and what it has sent, received and timed out on.
//!
//! A lab's picture sums up the whole run, even in its layout, so nothing of it is used. Lengths are in pixels.

use std::collections::VecDeque;
use std::sync::OnceLock;

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, NodePlacement, Tint, font};
use faultscope_lab::i18n::{LIST_SEPARATOR, fill, status_label};
use faultscope_lab::units::format_duration;
use faultscope_scene::{ColorToken, Point, Rect, Style, TextStyle};
use faultscope_sim::{Node, Payload, Status, Step, StepKind};

use crate::run::session::{MAX_OBSERVED_STEPS, Session};
use crate::strings;

/// The most other nodes that are drawn. Those with which the observer has exchanged messages come first.
const MAX_OTHERS: usize = 12;
const OTHER_SIZE: (f64, f64) = (150.0, 78.0);
const MIN_OTHER_WIDTH: f64 = 100.0;
const MAX_CARD_SIZE: (f64, f64) = (440.0, 290.0);
const GAP: f64 = 8.0;
/// The distance from the other nodes to the observer.
const LINK_LENGTH: f64 = 30.0;
const LINE_HEIGHT: f64 = 20.0;
const LINE_FONT: TextStyle = TextStyle::sans(14.0);

/// The functions that only a run with an observer needs. On the web, they are in a chunk of their own.
pub struct ObserverCode {
    pub(super) draw: fn(&mut Diagram<'_>, &Session, NodeId),
    /// See [`Session::first_differing_input_us`].
    pub first_differing_input_us: fn(&Session, &Session, NodeId) -> Option<u64>,
}

static CODE: ObserverCode =
    ObserverCode { draw, first_differing_input_us: Session::first_differing_input_us };
static LOADED_CODE: OnceLock<&ObserverCode> = OnceLock::new();

/// Makes the code available on the web. Whatever calls this must download it.
pub fn install_observer_code() {
    LOADED_CODE.get_or_init(|| &CODE);
}

/// Returns the code, if it has been [installed](install_observer_code). Native builds always have it.
pub fn observer_code() -> Option<&'static ObserverCode> {
    if cfg!(target_family = "wasm") { LOADED_CODE.get().copied() } else { Some(&CODE) }
}

/// What the observer remembers.
struct Memory {
    /// Its latest steps since it last started, oldest first.
    steps: VecDeque<Step>,
    /// Whether those are all of them.
    is_complete: bool,
}

impl Memory {
    fn of(session: &Session, observer: &Node) -> Self {
        let mut steps = session.observed_steps(observer.id);
        let restart = steps.iter().rposition(|step| step.kind == StepKind::Restart);
        let is_down = observer.status == Status::Down;
        let is_complete = is_down || restart.is_some() || steps.len() < MAX_OBSERVED_STEPS;
        steps.drain(..if is_down { steps.len() } else { restart.unwrap_or(0) });
        Self { steps, is_complete }
    }

    fn has_exchanged_with(&self, other: NodeId) -> bool {
        self.steps
            .iter()
            .any(|step| step.from == Some(other) || step.sent.iter().any(|sent| sent.to == other))
    }

    /// Says when the observer last heard from `other`.
    fn describe_contact(&self, other: NodeId, diagram: &Diagram<'_>) -> String {
        let lang = diagram.lang();
        match self.steps.iter().rfind(|step| step.from == Some(other)) {
            Some(step) => {
                // Fractions of a millisecond would change too quickly to be read.
                let elapsed_us = diagram.now_us().saturating_sub(step.at_us) / 1_000 * 1_000;
                fill!(strings::SEEN_HEARD_AGO, lang, time = format_duration(elapsed_us))
            }
            None if self.is_complete => strings::SEEN_NOT_HEARD.get(lang).to_owned(),
            None => strings::SEEN_NOT_HEARD_LATELY.get(lang).to_owned(),
        }
    }
}

/// One thing that the observer has noticed or done.
struct Line {
    text: String,
    color: ColorToken,
    is_repeated: bool,
}

/// Draws the picture.
fn draw(diagram: &mut Diagram<'_>, session: &Session, observer: NodeId) {
    let Some(node) = session.world().node(observer) else { return };
    let memory = Memory::of(session, node);
    let others = known_nodes(session, observer, &memory, diagram);

    let area = diagram.area();
    let columns = others.len().clamp(1, ((area.width + GAP) / (MIN_OTHER_WIDTH + GAP)) as usize);
    let rows = others.len().div_ceil(columns);
    let grid_height = ((OTHER_SIZE.1 + GAP) * rows as f64).min(0.42 * area.height);
    let mut area = area.centered(area.width, grid_height + LINK_LENGTH + MAX_CARD_SIZE.1);
    let grid = area.take_top(grid_height);
    area.take_top(LINK_LENGTH);
    let card = area.centered(MAX_CARD_SIZE.0, area.height);
    for (row, ids) in others.chunks(columns).enumerate() {
        let width = ((grid.width + GAP) / columns as f64).min(OTHER_SIZE.0 + GAP) * ids.len() as f64 - GAP;
        let line = grid.row(row, rows, GAP).centered(width, OTHER_SIZE.1);
        for (column, &id) in ids.iter().enumerate() {
            let rect = line.column(column, ids.len(), GAP);
            if row + 1 == rows {
                let end =
                    Point::new(card.center().x.midpoint(rect.center().x).clamp(card.x, card.right()), card.y);
                let style = Style::stroke(ColorToken::Control, 1.5).dashed(3.0, 4.0);
                diagram.widgets(None).behind().pen().line(rect.at(0.5, 1.0), end, style);
            }
            draw_other(diagram, id, rect, &memory);
        }
    }
    draw_observer(diagram, session, node, card, &memory);
}

/// Returns the servers with which the run began, and any other node with which the observer has exchanged messages.
fn known_nodes(session: &Session, observer: NodeId, memory: &Memory, diagram: &Diagram<'_>) -> Vec<NodeId> {
    let ids = session.world().nodes().map(|node| node.id);
    let ids = ids.filter(|&id| id != observer && !diagram.is_node_hidden(id));
    let (mut known, rest): (Vec<NodeId>, Vec<NodeId>) = ids.partition(|&id| memory.has_exchanged_with(id));
    known.extend(rest.into_iter().filter(|id| session.run().config().servers.contains(id)));
    known.truncate(MAX_OTHERS);
    faultscope_core::collections::sort(&mut known);
    known
}

/// Draws the body of a node, and returns the area inside it.
fn draw_body(diagram: &mut Diagram<'_>, id: NodeId, bounds: Rect, style: Style) -> Rect {
    diagram.placements.push(NodePlacement { id, bounds, is_round: false, has_roof: false });
    diagram.name_widgets(id).pen().rect(bounds, 7.0, style);
    bounds.inset(6.0, 4.0)
}

/// Draws a node whose state the observer cannot see.
fn draw_other(diagram: &mut Diagram<'_>, id: NodeId, rect: Rect, memory: &Memory) {
    let style = Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Control, 1.25).dashed(5.0, 4.0);
    let mut inside = draw_body(diagram, id, rect, style);
    let (name, contact) = (diagram.name(id), memory.describe_contact(id, diagram));
    diagram.name_widgets(id).text(inside.take_top(16.0), &name, font::TITLE.middle(), ColorToken::InkSoft);
    let mut widgets = diagram.widgets(id).exact();
    let contact_line = inside.take_bottom(14.0);
    widgets.text(inside, "?", TextStyle::serif(26.0).middle(), ColorToken::InkSoft);
    widgets.text(contact_line, &contact, font::CAPTION.middle(), ColorToken::InkSoft);
}

/// Draws the observer with its role, and as many of its latest lines as fit.
fn draw_observer(diagram: &mut Diagram<'_>, session: &Session, node: &Node, card: Rect, memory: &Memory) {
    let (id, lang) = (node.id, diagram.lang());
    let style = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Accent, 2.5);
    let mut inside = draw_body(diagram, id, card, style).inset(8.0, 4.0);
    let appearance = (diagram.source.appearance)(node);
    let name = diagram.name(id);
    let title_font = TextStyle::sans(16.0).bold().middle();
    diagram.name_widgets(id).text(inside.take_top(22.0), &name, title_font, ColorToken::Ink);
    // The lab's remark on a node may depend on the others.
    let (role, tint) = match node.status {
        Status::Down | Status::Absent => (status_label(node.status).get(lang).to_owned(), Tint::Danger),
        Status::Up | Status::Paused => {
            let words = [appearance.role, appearance.epoch_label];
            let words = Vec::from_iter(words.into_iter().filter(|word| !word.is_empty() && *word != name));
            (words.join(" · "), Tint::Epoch(appearance.epoch))
        }
    };
    diagram.widgets(id).exact().text(inside.take_top(22.0), &role, LINE_FONT.bold().middle(), tint.text());
    inside.take_top(4.0);

    let lines = latest_lines(diagram, session, memory, (inside.height / LINE_HEIGHT) as usize);
    let mut widgets = diagram.widgets(id).exact();
    for Line { text, color, is_repeated } in lines {
        let text = if is_repeated { fill!(strings::SEEN_REPEATED, lang, line = text) } else { text };
        widgets.text(inside.take_top(LINE_HEIGHT), &text, LINE_FONT, color);
    }
}

/// Returns the latest `count` different lines, oldest first. One that is repeated stands at its latest place.
fn latest_lines(diagram: &Diagram<'_>, session: &Session, memory: &Memory, count: usize) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    for step in memory.steps.iter().rev() {
        for (text, color) in describe(diagram, session, step).into_iter().rev() {
            match lines.iter().position(|line| line.text == text) {
                Some(index) => lines[index].is_repeated = true,
                None if lines.len() < count => lines.push(Line { text, color, is_repeated: false }),
                None => {
                    lines.reverse();
                    return lines;
                }
            }
        }
    }
    lines.reverse();
    lines
}

/// Describes the input of a step, and then the messages that it sent.
fn describe(diagram: &Diagram<'_>, session: &Session, step: &Step) -> Vec<(String, ColorToken)> {
    let (variant, wording, lang) = (session.variant(), diagram.wording(), diagram.lang());
    // A short description may be only a sign, or the message's content.
    let name_of = |body: &Payload| {
        let (name, short) = (body.name(), variant.describe_message(body, false, wording));
        if short.to_ascii_lowercase().contains(&name.to_ascii_lowercase()) {
            short
        } else {
            format!("{name} ({short})")
        }
    };
    let mut lines = Vec::new();
    match (step.kind, &step.body, step.from, step.timer) {
        (StepKind::Deliver, Some(body), Some(from), _) => {
            let message = name_of(body);
            lines.push((fill!(strings::SEEN_GOT, lang, message, from = diagram.name(from)), ColorToken::Ink));
        }
        (StepKind::Command, Some(body), ..) => {
            let command = variant.describe_command(body, wording);
            lines.push((fill!(strings::SEEN_ASKED, lang, command), ColorToken::Ink));
        }
        (StepKind::Timer, _, _, Some(timer)) => {
            let timer = session.lab().timer_label(timer, lang);
            lines.push((fill!(strings::SEEN_TIMER, lang, timer), ColorToken::Warn));
        }
        (StepKind::Restart, ..) => {
            lines.push((strings::SEEN_RESTARTED.get(lang).to_owned(), ColorToken::Warn));
        }
        _ => {}
    }
    let sent = step.sent.iter().map(|sent| (name_of(&sent.body), sent.to));
    for copies in Vec::from_iter(sent).chunk_by(|one, other| one.0 == other.0) {
        let names = Vec::from_iter(copies.iter().map(|(_, to)| diagram.name(*to)));
        let to = names.join(LIST_SEPARATOR.get(lang));
        lines.push((fill!(strings::SEEN_SENT, lang, message = &copies[0].0, to), ColorToken::InkSoft));
    }
    lines
}
