//! Draws a row for each node, with the messages that it sends. On a ring, arrows join the rows. Lengths are in pixels.

use faultscope_lab::prelude::*;
use faultscope_practice::setup::{Drawing, Edit, Target};
use faultscope_practice::{Text, text};
use faultscope_scene::{HitTarget, Layer, Pen, Scene};

use super::case::{Case, Member, key};
use super::outcome::{ElectionResult, KINDS, Sent};
use super::strings;

const MAX_WIDTH: f64 = 640.0;
const MARGIN: f64 = 8.0;
const LINE_HEIGHT: f64 = 19.0;
/// The space to the left of a node, through which a ring's last arrow returns.
const NODE_INDENT: f64 = 26.0;
const NODE_WIDTH: f64 = 92.0;
const NODE_HEIGHT: f64 = 44.0;
const ARROWHEAD_SIZE: f32 = 9.0;
const ROW_GAP: f64 = 16.0;
const BODY: TextStyle = TextStyle::sans(14.0);

/// A picture in progress.
struct Picture {
    drawing: Drawing,
    lang: Lang,
    /// The left edge of the content.
    left: f64,
    /// The right edge of the content.
    right: f64,
    /// The top of the next line.
    y: f64,
}

/// Draws the nodes below the first of `remarks`, and above the others.
pub(super) fn draw(
    case: &Case,
    outcome: &ElectionResult,
    remarks: &[Text],
    lang: Lang,
    width: f64,
) -> Drawing {
    let scene = Scene::new(width, 0.0, strings::TITLE.get(lang));
    let left = (width - MAX_WIDTH).max(0.0) / 2.0;
    let drawing = Drawing { scene, description: Vec::new(), targets: Vec::new() };
    let mut picture = Picture { drawing, lang, left, right: width - left - MARGIN, y: 0.0 };
    if let Some(remark) = remarks.first() {
        picture.paragraph(left + MARGIN, remark, ColorToken::Ink);
    }
    let mut ring_nodes = Vec::new();
    for (node, member) in (1..).map(NodeId::server).zip(&case.members) {
        picture.y += ROW_GAP;
        let wins = outcome.winner.as_ref().is_some_and(|it| it.id == member.id);
        let bounds = picture.node(node, member, wins);
        for line in KINDS.into_iter().filter_map(|kind| messages(outcome, member, kind)) {
            picture.paragraph(bounds.right() + 12.0, &line, ColorToken::Ink);
        }
        picture.y = picture.y.max(bounds.y + bounds.height);
        if case.is_ring && !member.is_down {
            ring_nodes.push(bounds);
        }
    }
    picture.ring(&ring_nodes);
    picture.y += ROW_GAP;
    for remark in remarks.iter().skip(1) {
        picture.paragraph(left + MARGIN, remark, ColorToken::InkSoft);
    }
    picture.drawing.scene.height = picture.y + MARGIN;
    picture.drawing
}

/// Lists a node's messages of one kind, if it sends any.
fn messages(outcome: &ElectionResult, sender: &Member, kind: &str) -> Option<Text> {
    let sent: Vec<&Sent> = outcome.sent.iter().filter(|it| it.from == sender.id && it.kind == kind).collect();
    let template = if sent.first()?.carried.is_some() { strings::CARRIES } else { strings::SENDS_TO };
    let items: Vec<String> = sent
        .iter()
        .map(|message| match message.carried {
            Some(id) => id.to_string(),
            None => message.to.name.clone(),
        })
        .collect();
    Some(text!(template, count = sent.len(), kind, list = items.join(", ")))
}

impl Picture {
    fn pen(&mut self) -> Pen<'_> {
        self.drawing.scene.pen(Layer::Nodes, HitTarget::None)
    }

    /// Writes text from `x` to the right edge, in as many lines as it needs.
    fn paragraph(&mut self, x: f64, text: &Text, color: ColorToken) {
        let text = text.get(self.lang);
        // The extra margin leaves room for closing punctuation, which may extend past the end of a line.
        for line in BODY.wrap(text, self.right - MARGIN - x) {
            self.y += LINE_HEIGHT;
            let at = Point::new(x, self.y - 2.0);
            self.pen().text(at, line, BODY, Style::fill(color));
        }
        self.drawing.description.push(text.to_owned());
    }

    /// Draws a node with its role in the election, and returns its bounds.
    fn node(&mut self, node: NodeId, member: &Member, wins: bool) -> Rect {
        let bounds = Rect::new(self.left + NODE_INDENT, self.y, NODE_WIDTH, NODE_HEIGHT);
        let outlined = |color, width| Style::fill(ColorToken::Sheet).with_stroke(color, width);
        let (role, style) = match (member.starts, wins) {
            _ if member.is_down => (strings::IS_DOWN, Style::down()),
            (true, true) => (strings::STARTS_AND_WINS, outlined(ColorToken::Ok, 4.0)),
            (false, true) => (strings::WINS, outlined(ColorToken::Ok, 4.0)),
            (true, false) => (strings::STARTS, outlined(ColorToken::Accent, 2.5)),
            (false, false) => (strings::ID, outlined(ColorToken::Control, 1.5)),
        };
        let name = &member.name;
        let role = text!(role, id = member.id).get(self.lang).to_owned();
        self.drawing.description.push(format!("{name}: {role}"));
        let ink = Style::fill(ColorToken::Ink);
        self.pen().rect(bounds, 12.0, style);
        self.pen().text(bounds.at(0.5, 0.45), name.clone(), BODY.bold().middle(), ink);
        self.pen().text(bounds.at(0.5, 0.8), role, TextStyle::sans(12.0).middle(), ink);
        let action = match (member.starts, member.is_down) {
            (true, _) => strings::MARK_DOWN,
            (false, true) => strings::MARK_UP,
            (false, false) => strings::MARK_STARTER,
        };
        self.drawing.targets.push(Target {
            bounds,
            label: text!(action, name).get(self.lang).to_owned(),
            edit: Edit { key: key::NODE, text: name.clone() },
            server: Some((name.clone(), node)),
        });
        bounds
    }

    /// Draws an arrow from each node to the next, and from the last back to the first.
    fn ring(&mut self, nodes: &[Rect]) {
        let [first, .., last] = nodes else { return };
        let stroke = Style::stroke(ColorToken::Control, 1.5);
        let head = Style::fill(ColorToken::Control);
        let mut pen = self.drawing.scene.pen(Layer::Links, HitTarget::None);
        for pair in nodes.windows(2) {
            let from = pair[0].at(0.5, 1.0);
            let to = pair[1].at(0.5, 0.0);
            pen.line(from, to, stroke);
            pen.arrowhead(from, to, ARROWHEAD_SIZE, ARROWHEAD_SIZE, head);
        }
        let from = last.at(0.0, 0.5);
        let to = first.at(0.0, 0.5);
        let to_margin = Point::new(MARGIN - NODE_INDENT, 0.0);
        pen.polyline(&[from, from + to_margin, to + to_margin, to], false, stroke);
        pen.arrowhead(to + to_margin, to, ARROWHEAD_SIZE, ARROWHEAD_SIZE, head);
    }
}
