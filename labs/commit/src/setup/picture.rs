//! The round as a sequence diagram, with a band for each moment.
//!
//! The layout is that of the round without faults, so that nothing moves when another moment is selected. Messages
//! that the crash prevents are dashed. Time runs to the right if that fits, and otherwise downwards. Lengths are in
//! pixels, either *along* time or *across* the lanes.
//!
//! ```text
//!                     along →
//! Coordinator        ──x────x────x──    a lane per node, with a cross at each moment of the victim
//! Bank A             ───────────────    `messages` draws the arrows between the lanes
//! Blocked meanwhile   nobody  A    A     `answers` draws two answers in each moment's band
//! After the restart   aborts  …    …
//! ```

mod answers;
mod messages;
mod schedule;

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Pen, Point, Rect, Scene, Style, TextStyle};

use self::schedule::{Schedule, schedule};
use super::round::{COORDINATOR, Crash, Event, EventKind, Round, Status};
use super::strings;

/// The least distance between moments, which fits a word and exceeds a touch target.
const PITCH: f64 = 54.0;
const CRASH_RADIUS: f64 = 11.0;
/// The room for the lanes' names when time runs to the right.
const NAMES_WIDTH: f64 = 96.0;
/// The room for the lanes' names when time runs downwards.
const NAMES_HEIGHT: f64 = 44.0;
/// The height of one lane, and the most that all may take, when time runs to the right.
const LANE_HEIGHT: f64 = 110.0;
const MAX_LANES_HEIGHT: f64 = 430.0;
/// The size across of each of the two answers.
const ANSWER_SIZE: f64 = 60.0;
/// The width below which time always runs downwards.
const NARROW_WIDTH: f64 = 560.0;
const RECORD_SIZE: f64 = 18.0;
const MARGIN: f64 = 6.0;
const SMALL: TextStyle = TextStyle::sans(11.0).middle();

/// The layout of a round with one selected crash.
pub(super) struct Picture<'a> {
    round: &'a Round,
    selected: usize,
    lang: Lang,
    is_vertical: bool,
    lanes: Vec<NodeId>,
    /// The position of each event along time.
    events: Vec<f64>,
    /// The position of each crash along time.
    moments: Vec<f64>,
    /// Where the lanes start and end along time.
    span: Range<f64>,
    /// The size of a band along time.
    pitch: f64,
    /// The size of all lanes across.
    breadth: f64,
    /// The top edge in the scene.
    top: f64,
}

impl<'a> Picture<'a> {
    pub(super) fn new(round: &'a Round, selected: usize, lang: Lang, width: f64) -> Self {
        let nodes = round.events.iter().map(|event| event.node).chain(round.choices.banks());
        let lanes: Vec<NodeId> = nodes.collect::<VecSet<_>>().into_iter().collect();
        let room = width - NAMES_WIDTH - MARGIN;
        let is_vertical = width < NARROW_WIDTH || schedule(round, false).length > room;
        let Schedule { mut events, mut moments, length } = schedule(round, is_vertical);
        // A horizontal diagram is stretched to fill the width. A vertical one just grows downwards.
        let start = if is_vertical { NAMES_HEIGHT } else { NAMES_WIDTH };
        let scale = if is_vertical { 1.0 } else { room / length };
        let breadth = if is_vertical {
            width - 2.0 * ANSWER_SIZE - MARGIN
        } else {
            (LANE_HEIGHT * lanes.len() as f64).min(MAX_LANES_HEIGHT)
        };
        for along in events.iter_mut().chain(&mut moments) {
            *along = start + *along * scale;
        }
        let span = start..start + length * scale;
        let pitch = PITCH * scale;
        Self { round, selected, lang, is_vertical, lanes, events, moments, span, pitch, breadth, top: 0.0 }
    }

    /// Draws a question's round at the bottom of a scene. Returns the area of the name of each of `choices`.
    pub(super) fn draw_question(
        round: &'a Round,
        choices: &[NodeId],
        scene: &mut Scene,
        lang: Lang,
    ) -> Vec<(usize, Rect)> {
        let mut picture = Self { top: scene.height, ..Self::new(round, 0, lang, scene.width) };
        picture.breadth = if picture.is_vertical { scene.width - MARGIN } else { picture.breadth.min(360.0) };
        scene.height = picture.point(picture.span.end + MARGIN, picture.breadth).y;
        picture.draw_round(scene);
        let mut areas = Vec::new();
        for (index, &bank) in choices.iter().enumerate() {
            let mut area = Rect::from_center(picture.heading_at(picture.across(bank)), 68.0, 40.0);
            // Beside a horizontal lane, the name starts at its position instead of being centred on it.
            if !picture.is_vertical {
                area.x = 3.0;
            }
            pen(scene, Layer::Links).rect(area, 6.0, Style::stroke(ColorToken::Control, 1.0));
            areas.push((index, area));
        }
        areas
    }

    /// Returns the area of a moment.
    pub(super) fn band(&self, index: usize) -> Rect {
        let along = self.moments[index];
        let half = self.pitch / 2.0;
        Rect::from_corners(
            self.point(along - half, 2.0),
            self.point(along + half, self.breadth + 2.0 * ANSWER_SIZE + 2.0),
        )
    }

    /// Draws the round with its answers, and `notes` below it.
    pub(super) fn draw_setup(&self, notes: &[String]) -> Scene {
        // Vertical lanes have each bank's status below their ends.
        let end = self.span.end + if self.is_vertical { 44.0 } else { MARGIN };
        let size = self.point(end, self.breadth + 2.0 * ANSWER_SIZE + MARGIN);
        let mut scene = Scene::new(size.x, size.y, strings::TITLE.get(self.lang));
        let highlight = Style::fill(ColorToken::Wash).with_stroke(ColorToken::Accent, 1.5);
        pen(&mut scene, Layer::Links).rect(self.band(self.selected), 8.0, highlight);
        self.draw_round(&mut scene);
        self.draw_answers(&mut scene);
        self.label_dashed_messages(&mut scene);
        let font = TextStyle::sans(14.0);
        for line in notes.iter().flat_map(|note| font.wrap(note, size.x - 4.0 * MARGIN)) {
            scene.height += 20.0;
            let at = Point::new(MARGIN + 3.0, scene.height);
            pen(&mut scene, Layer::Labels).text(at, line, font, Style::fill(ColorToken::Ink));
        }
        scene.height += 2.0 * MARGIN;
        scene
    }

    /// Draws the round and the selected crash, without its consequences.
    fn draw_round(&self, scene: &mut Scene) {
        let across = self.across(self.round.choices.victim.first());
        for (index, &along) in self.moments.iter().enumerate() {
            draw_cross(scene, self.point(along, across), index == self.selected);
        }
        for &node in &self.lanes {
            self.draw_lane(scene, node);
        }
        self.draw_messages(scene);
    }

    fn crash(&self) -> &Crash {
        &self.round.crashes[self.selected]
    }

    /// Converts a position to the coordinates of the scene.
    fn point(&self, along: f64, across: f64) -> Point {
        if self.is_vertical {
            Point::new(across, self.top + along)
        } else {
            Point::new(along, self.top + across)
        }
    }

    /// Returns an offset along time.
    fn forwards(&self, length: f64) -> Point {
        if self.is_vertical { Point::new(0.0, length) } else { Point::new(length, 0.0) }
    }

    /// Returns where the name of a lane or of a row of answers goes.
    fn heading_at(&self, across: f64) -> Point {
        self.point(if self.is_vertical { NAMES_HEIGHT / 2.0 } else { MARGIN + 3.0 }, across)
    }

    fn lane_size(&self) -> f64 {
        (self.breadth - MARGIN) / self.lanes.len() as f64
    }

    /// Returns the position of the middle of a node's lane.
    fn across(&self, node: NodeId) -> f64 {
        MARGIN + (self.lanes.partition_point(|&lane| lane < node) as f64 + 0.5) * self.lane_size()
    }

    /// Returns the round's events with their positions along time.
    fn placed(&self) -> impl Iterator<Item = (&Event, f64)> {
        self.round.events.iter().zip(self.events.iter().copied())
    }

    /// Returns a node's events that happen despite the crash.
    fn surviving(&self, node: NodeId) -> impl Iterator<Item = (&Event, f64)> {
        self.placed().filter(move |(event, _)| event.node == node && self.crash().events.contains(event))
    }

    /// Returns where along time a node crashes, if it does.
    fn crash_of(&self, node: NodeId) -> Option<f64> {
        let moment = self.moments[self.selected];
        if node == self.round.choices.victim.first() {
            return Some(moment);
        }
        if !self.crash().meanwhile.contains(&(node, Status::Down)) {
            return None;
        }
        // The second victim's cross comes after that of the first, and after its own last event.
        Some(self.surviving(node).map(|(_, along)| along + CRASH_RADIUS + 4.0).fold(moment, f64::max))
    }

    /// Draws a node's name, its line, which is dashed after its crash, and its records.
    fn draw_lane(&self, scene: &mut Scene, node: NodeId) {
        self.draw_name(scene, node);
        let across = self.across(node);
        let start = self.point(self.span.start, across);
        let end = self.point(self.span.end, across);
        let line = Style::stroke(ColorToken::Control, 1.5);
        if let Some(along) = self.crash_of(node) {
            let crash = self.point(along, across);
            pen(scene, Layer::Links).line(start, crash, line);
            pen(scene, Layer::Links).line(crash, end, line.dashed(2.0, 4.0));
            // The first victim already has a cross at every moment.
            if node != self.round.choices.victim.first() {
                draw_cross(scene, crash, true);
            }
        } else {
            pen(scene, Layer::Links).line(start, end, line);
        }
        self.draw_records(scene, node);
    }

    /// Writes a node's name. If it does not fit, a bank's is wrapped, and any other is abbreviated.
    fn draw_name(&self, scene: &mut Scene, node: NodeId) {
        let font = if self.is_vertical { SMALL.bold() } else { TextStyle::sans(14.0).bold() };
        let room = if self.is_vertical { self.lane_size() } else { NAMES_WIDTH };
        let full_name = self.round.name(node);
        let full_name = full_name.get(self.lang);
        let is_bank = self.round.choices.banks().any(|bank| bank == node);
        let name = if font.width_of(full_name) <= room || is_bank {
            full_name
        } else if node == COORDINATOR {
            strings::SHORT_COORDINATOR.get(self.lang)
        } else {
            strings::SHORT_ACCEPTOR.get(self.lang)
        };
        write(scene, self.heading_at(self.across(node)), name, font, ColorToken::Ink, room);
    }

    /// Draws a node's forced writes. Those that the crash prevents are dashed.
    fn draw_records(&self, scene: &mut Scene, node: NodeId) {
        let across = self.across(node);
        for (event, along) in
            self.placed().filter(|(event, _)| event.node == node && event.kind == EventKind::ForcedWrite)
        {
            let mut at = self.point(along, across);
            let (ink, outline) = if self.crash().events.contains(event) {
                (ColorToken::Ink, Style::stroke(ColorToken::Ink, 1.2))
            } else {
                (ColorToken::Quiet, Style::stroke(ColorToken::Rule, 1.0).dashed(3.0, 2.0))
            };
            let outline = outline.with_fill(ColorToken::Sheet);
            // A vertical lane has the record's name in a box. A horizontal one has a disk, with the name above or below it.
            if self.is_vertical {
                pen(scene, Layer::Nodes).rect(
                    Rect::from_center(at, SMALL.width_of(event.name) + 4.0, RECORD_SIZE),
                    3.0,
                    outline,
                );
            } else {
                pen(scene, Layer::Nodes).glyph(Icon::Cylinder, at, 20.0, outline);
                at.y += if node == COORDINATOR { -21.0 } else { 20.0 };
            }
            let ink = Style { halo: (!self.is_vertical).then_some(ColorToken::Sheet), ..Style::fill(ink) };
            pen(scene, Layer::Labels).text(at + Point::new(0.0, 4.0), event.name, SMALL, ink);
        }
    }
}

/// Returns the word and the colour of a status.
pub(super) fn appearance(status: Status) -> (LocalizedText, ColorToken) {
    match status {
        Status::NotBegun => (strings::NOT_BEGUN, ColorToken::InkSoft),
        Status::Locked => (strings::LOCKED, ColorToken::Warn),
        Status::Committed => (strings::COMMITS, ColorToken::Ok),
        Status::Aborted => (strings::ABORTS, ColorToken::Danger),
        Status::Down => (strings::DOWN, ColorToken::InkSoft),
        Status::Split => (strings::SPLIT, ColorToken::Danger),
    }
}

/// Writes a message's name as the lessons do: `PREPARE`, but `PreCommit` and `Phase 2a`.
pub(super) fn message_label(name: &str) -> String {
    if let Some(number) = name.strip_prefix("Phase") {
        return format!("Phase {number}");
    }
    let is_one_word = name.chars().skip(1).all(|ch| ch.is_ascii_lowercase());
    if is_one_word { name.to_ascii_uppercase() } else { name.to_owned() }
}

fn pen(scene: &mut Scene, layer: Layer) -> Pen<'_> {
    scene.pen(layer, HitTarget::None)
}

fn draw_cross(scene: &mut Scene, at: Point, is_filled: bool) {
    let (fill, ink) = if is_filled {
        (ColorToken::Danger, ColorToken::Sheet)
    } else {
        (ColorToken::Sheet, ColorToken::Danger)
    };
    pen(scene, Layer::Nodes)
        .circle(at, CRASH_RADIUS, Style::fill(fill).with_stroke(ColorToken::Danger, 1.8))
        .glyph(Icon::Cross, at, 11.0, Style::stroke(ink, 1.8));
}

/// Writes text that is wrapped to `width` and centred vertically on `at`.
fn write(scene: &mut Scene, at: Point, text: &str, font: TextStyle, color: ColorToken, width: f64) {
    let lines = font.wrap(text, width);
    for (index, line) in lines.iter().enumerate() {
        // In font sizes, lines are 1.3 apart, and a baseline lies 0.35 below the middle of its line.
        let lines_from_middle = index as f64 - (lines.len() - 1) as f64 / 2.0;
        let baseline = lines_from_middle * 1.3 + 0.35;
        pen(scene, Layer::Labels).text(
            at + Point::new(0.0, baseline * f64::from(font.size)),
            line.clone(),
            font,
            Style::fill(color),
        );
    }
}
