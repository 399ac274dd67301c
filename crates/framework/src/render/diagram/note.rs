//! Draws a lesson's note or an event's label: a few teal words in a free place, with a thin line to their *subject*, the
//! node or part that they are about.
//!
//! Places are tried in ever wider rings around the subject. If none is entirely clear, the search is repeated with
//! weaker [requirements](Requirement). The note is placed before the messages are drawn, so that it stands still while
//! they pass.

use std::ops::Range;

use faultscope_lab::diagram::{Diagram, font, parts};
use faultscope_scene::{
    Anchor, ColorToken, HitTarget, Layer, Mark, Point, Rect, Scene, Segment, Shape, Style,
};

use super::marks::{is_background, owner_of, parts_of};
use super::places;
use crate::run::focus::FocusNote;

/// The distance between two lines of text, in pixels.
const LINE_HEIGHT: f64 = 21.0;
/// The width at which the text wraps, in pixels.
const MAX_WIDTH: f64 = 220.0;
/// The least width to which a text is narrowed in order to find a clear place, in pixels.
const MIN_WIDTH: f64 = 90.0;
/// The least distance from the subject, which leaves room for the line, in pixels.
const MIN_DISTANCE: u16 = 28;
/// The distance up to which a place that covers nothing is preferred to a nearer one over a shape, in pixels.
const MAX_CLEAR_DISTANCE: u16 = 150;
/// The distance beyond which no place is sought, in pixels.
const MAX_DISTANCE: u16 = 400;
/// The distances of a label from its subject, in pixels.
const LABEL_DISTANCES: Range<u16> = 6..72;
/// The space at both ends of the line, in pixels.
const LINE_GAP: f64 = 4.0;
/// The length below which the line would look like a stray stroke, in pixels.
const MIN_LINE_LENGTH: f64 = 14.0;
/// The size of the largest arc that is a timer of its own, and not a ring around a node, in pixels.
const MAX_DIAL_PX: f64 = 24.0;

/// Draws the note, unless its subject is not in the picture or every place would cover a text.
pub(super) fn draw(diagram: &mut Diagram<'_>, note: &FocusNote) {
    let content = note.text.get(diagram.lang());
    let wide = font::NOTE.wrap(content, MAX_WIDTH);
    let (wide_width, _) = size_of_lines(&wide);
    let narrow = font::NOTE.wrap(content, (0.65 * wide_width).max(MIN_WIDTH));
    let subject = subject_of(diagram, note);
    let Some((bounds, lines)) = place(diagram, &subject, &wide, &narrow, note.is_label) else { return };
    let LeaderLine { anchor, start, end } = line_from(bounds, &subject);
    diagram.occupied.push((bounds, None));
    // A passing event's label matters less than the messages, which pass over it.
    let layer = if note.is_label { Layer::Labels } else { Layer::Selection };
    let mut pen = diagram.scene.pen(layer, HitTarget::None);
    // Beside its subject, the line leaves the text horizontally.
    let bend = if anchor == Anchor::Middle { start } else { Point::new(start.lerp(end, 0.6).x, start.y) };
    let line = vec![Segment::Move(start), Segment::Cubic(bend, bend.lerp(end, 0.5), end)];
    if !note.is_label || start.distance(end) >= MIN_LINE_LENGTH {
        pen.path(line, Style::stroke(ColorToken::Accent, 1.0).rounded());
    }
    let x = match anchor {
        Anchor::Start => bounds.x,
        Anchor::Middle => bounds.center().x,
        Anchor::End => bounds.right(),
    };
    let style = Style::fill(ColorToken::Accent).with_halo(ColorToken::Sheet);
    for (index, line) in lines.iter().enumerate() {
        let at = Point::new(x, bounds.y + LINE_HEIGHT * (index as f64 + 0.76));
        pen.text(at, line.trim_end().to_owned(), font::NOTE.anchored(anchor), style);
    }
}

/// Returns the marks that a note is about: a node's body, or one owner's share of a part.
fn subject_of<'a>(diagram: &'a Diagram<'_>, note: &FocusNote) -> Vec<&'a Mark> {
    let marks = diagram.scene.marks().filter(|mark| mark.style.is_visible());
    let Some(part) = &note.part else {
        let body = note.node.and_then(|id| diagram.placement(id)).map(|placed| placed.bounds.inflated(4.0));
        let is_in_body = |mark: &Mark| body.is_some_and(|body| body.contains_rect(mark.bounds()));
        return marks.filter(|mark| owner_of(mark) == note.node && is_in_body(mark)).collect();
    };
    let group = parts::group_of(diagram.source.parts, part);
    let mut marks: Vec<&Mark> = marks.filter(|mark| parts_of(mark) & group != 0).collect();
    let owner = match note.node {
        Some(node) if marks.iter().any(|mark| owner_of(mark) == Some(node)) => Some(node),
        // The node has no share of the part, so the shared marks are meant.
        Some(_) => None,
        // Take the owner of the first mark that is not dimmed, or else of the first of all.
        None => marks.iter().min_by_key(|mark| mark.style.is_dimmed()).and_then(|mark| owner_of(mark)),
    };
    marks.retain(|mark| owner_of(mark) == owner);
    marks
}

/// Returns the width and height of a note's lines, in pixels.
fn size_of_lines(lines: &[String]) -> (f64, f64) {
    let width = lines.iter().map(|line| font::NOTE.width_of(line.trim_end())).fold(0.0, f64::max);
    (width, LINE_HEIGHT * lines.len() as f64)
}

/// What a note should not cover.
struct Obstacles<'a> {
    texts: Vec<Rect>,
    /// The other marks, with their bounds.
    shapes: Vec<(Rect, &'a Mark)>,
    /// The small timers. A line across one would look like its hand.
    timers: Vec<Rect>,
}

impl<'a> Obstacles<'a> {
    fn of(scene: &'a Scene) -> Self {
        let mut obstacles = Self { texts: Vec::new(), shapes: Vec::new(), timers: Vec::new() };
        for mark in scene.marks().filter(|mark| mark.style.is_visible() && !is_background(mark)) {
            let bounds = mark.bounds();
            if matches!(mark.shape, Shape::Text(_)) {
                obstacles.texts.push(bounds);
            } else {
                obstacles.shapes.push((bounds, mark));
            }
            if matches!(mark.shape, Shape::Arc { .. }) && bounds.width.max(bounds.height) <= MAX_DIAL_PX {
                obstacles.timers.push(bounds);
            }
        }
        obstacles
    }

    fn has_text_at(&self, place: Rect) -> bool {
        self.texts.iter().any(|text| text.intersects(place.inflated(2.0)))
    }

    /// Returns whether a shape for which `matters` is true reaches into `place`.
    fn has_shape_at(&self, place: Rect, matters: &dyn Fn(&Mark) -> bool) -> bool {
        self.shapes.iter().any(|&(bounds, mark)| matters(mark) && touches(mark, bounds, place.inflated(3.0)))
    }

    /// Returns whether a line would pass through a text or a timer.
    fn blocks_line(&self, start: Point, end: Point) -> bool {
        let mut points = (0..=16).map(|step| start.lerp(end, f64::from(step) / 16.0));
        points.any(|point| self.texts.iter().chain(&self.timers).any(|bounds| bounds.contains(point)))
    }
}

/// What a place for a note must keep clear of, the strictest first. No place may cover a text.
#[derive(Clone, Copy)]
enum Requirement {
    /// It covers no shape, and its line crosses no text or timer.
    Clear,
    /// It covers only shapes that are dimmed.
    OffLitShapes,
    /// It does not cover the subject.
    OffSubject,
    /// It may cover any shape.
    OffTexts,
}

/// The search for a place around one subject.
struct PlaceSearch<'a> {
    subject: &'a [&'a Mark],
    /// The bounds of the subject.
    extent: Rect,
    obstacles: Obstacles<'a>,
    view: Rect,
    /// The direction from the subject that is tried first, in turns.
    first_turn: f64,
    is_label: bool,
}

impl PlaceSearch<'_> {
    /// Returns the nearest place for `lines` that meets `requirement`, less than `max_distance` pixels from the subject.
    fn nearest(&self, lines: &[String], max_distance: u16, requirement: Requirement) -> Option<Rect> {
        let min_distance = if self.is_label { LABEL_DISTANCES.start } else { MIN_DISTANCE };
        places::around(
            self.extent,
            size_of_lines(lines),
            self.view,
            self.first_turn,
            min_distance..max_distance,
        )
        .find(|&place| self.meets(place, requirement))
    }

    fn meets(&self, place: Rect, requirement: Requirement) -> bool {
        if self.obstacles.has_text_at(place) {
            return false;
        }
        match requirement {
            Requirement::Clear => {
                !self.obstacles.has_shape_at(place, &|_| true) && self.has_clear_line(place)
            }
            Requirement::OffLitShapes => !self.obstacles.has_shape_at(place, &|mark| !mark.style.is_dimmed()),
            Requirement::OffSubject => !place.intersects(self.extent),
            Requirement::OffTexts => true,
        }
    }

    fn has_clear_line(&self, place: Rect) -> bool {
        let LeaderLine { start, end, .. } = line_from(place, self.subject);
        let is_long_enough = self.is_label || start.distance(end) >= MIN_LINE_LENGTH;
        is_long_enough && !self.obstacles.blocks_line(start, end)
    }
}

/// Returns the place for a note, and its lines there. The `narrow` ones are used only if the `wide` ones have no
/// clear place. If neither have, a label is left out, and a note avoids as much as it can.
fn place<'a>(
    diagram: &Diagram<'_>,
    subject: &[&Mark],
    wide: &'a [String],
    narrow: &'a [String],
    is_label: bool,
) -> Option<(Rect, &'a [String])> {
    let extent = subject.iter().map(|mark| mark.bounds()).reduce(Rect::union)?;
    let search = PlaceSearch {
        subject,
        extent,
        obstacles: Obstacles::of(&diagram.scene),
        view: diagram.scene.viewport(),
        // Messages fly between the nodes, so the outside is tried first.
        first_turn: diagram.middle_of_nodes().turn_to(extent.center()),
        is_label,
    };
    let attempts: &[_] = if is_label {
        &[(wide, LABEL_DISTANCES.end, Requirement::Clear), (narrow, LABEL_DISTANCES.end, Requirement::Clear)]
    } else {
        &[
            (wide, MAX_CLEAR_DISTANCE, Requirement::Clear),
            (narrow, MAX_CLEAR_DISTANCE, Requirement::Clear),
            (wide, MAX_CLEAR_DISTANCE, Requirement::OffLitShapes),
            (wide, MAX_CLEAR_DISTANCE, Requirement::OffSubject),
            (wide, MAX_DISTANCE, Requirement::OffTexts),
        ]
    };
    for &(lines, max_distance, requirement) in attempts {
        if let Some(bounds) = search.nearest(lines, max_distance, requirement) {
            return Some((bounds, lines));
        }
    }
    None
}

/// Returns whether a shape with these `bounds` reaches into `place`. A filled one that surrounds it does not.
fn touches(mark: &Mark, bounds: Rect, place: Rect) -> bool {
    if !bounds.intersects(place) || (mark.style.fill.is_some() && bounds.contains_rect(place)) {
        return false;
    }
    // A mark can only tell its distance from a point, so the place is approximated by a row of overlapping discs.
    let radius = place.height / 2.0;
    let count = (place.width / radius).ceil().max(1.0) as u32;
    let middle = place.inset(radius / 2.0, 0.0);
    (0..=count).any(|step| mark.distance(middle.at(f64::from(step) / f64::from(count), 0.5)) < radius)
}

/// The line from a note to its subject.
struct LeaderLine {
    /// The side of the note at which the line starts, and to which the text is aligned.
    anchor: Anchor,
    start: Point,
    end: Point,
}

/// Returns the line from a note with these `bounds` to the nearest mark of `subject`.
fn line_from(bounds: Rect, subject: &[&Mark]) -> LeaderLine {
    let center = bounds.center();
    let Some(nearest) = subject.iter().min_by_key(|mark| mark.distance(center) as u32) else {
        return LeaderLine { anchor: Anchor::Middle, start: center, end: center };
    };
    let target = nearest.bounds().center();
    let outline = bounds.inflated(LINE_GAP);
    let (anchor, start) = if target.x < bounds.x {
        (Anchor::Start, outline.at(0.0, 0.5))
    } else if target.x > bounds.right() {
        (Anchor::End, outline.at(1.0, 0.5))
    } else {
        (Anchor::Middle, outline.at(0.5, if target.y < bounds.y { 0.0 } else { 1.0 }))
    };
    // Approach the mark in a few steps. Each is shorter than the distance to it, so the line never enters it.
    let mut end = start;
    for _ in 0..4 {
        let remaining = nearest.distance(end).min(end.distance(target));
        end = end.towards(target, (remaining - LINE_GAP).max(0.0));
    }
    LeaderLine { anchor, start, end }
}
