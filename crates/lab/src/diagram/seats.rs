//! Seats, which fill with the names of voters, and the outline that marks a majority of them.

use std::ops::Range;

use faultscope_scene::{ColorToken, Icon, MarkRole, Point, Rect, Style, TextStyle, digest};

use super::{Tint, Vote, VoteState, WidgetPainter, font};

/// The distance between the centres of two seats, in radii of a seat.
const PITCH: f64 = 2.42;
/// The half-width of a majority's outline, in radii of a seat.
const OUTLINE_RADIUS: f64 = 1.22;
/// The smallest radius at which seats hold names, in pixels.
const MIN_NAMED_RADIUS: f64 = 8.5;

/// The places of a number of seats, in a row or on an arc above a disc.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seats {
    /// The middle of a row, or the centre of an arc's circle.
    origin: Point,
    /// The radius of an arc, or `None` for a row.
    orbit: Option<f64>,
    radius: f64,
    /// The distance between the centres of two seats, in pixels.
    pitch: f64,
    count: usize,
}

impl Seats {
    /// Places `count` seats above the disc with this centre and radius. They stay within [`Seats::extent`].
    pub fn above(center: Point, disc_radius: f64, count: usize) -> Self {
        let (orbit, radius) = arc_dimensions(disc_radius);
        // The angle from the first seat to the last, in turns. Around a large disc, it suffices for nine names.
        let max_sweep = if disc_radius < 34.0 { 0.42 } else { 0.5 };
        let fitting = max_sweep * std::f64::consts::TAU * orbit / (PITCH * (count.max(2) - 1) as f64);
        let radius = radius.min(fitting);
        Self { origin: center, orbit: Some(orbit), radius, pitch: PITCH * radius, count }
    }

    /// Places `count` seats on the points of the [crown](WidgetPainter::crown) of the disc with this centre and radius.
    pub fn on_crown(center: Point, disc_radius: f64, count: usize) -> Self {
        let (orbit, largest) = arc_dimensions(disc_radius);
        let radius = (0.25 * disc_radius).max(largest.min(MIN_NAMED_RADIUS));
        let pitch = (1.16 * disc_radius / (count.max(2) - 1) as f64).max(2.05 * radius);
        Self {
            origin: center,
            orbit: Some(orbit + OUTLINE_RADIUS * largest - radius - 1.0),
            radius,
            pitch,
            count,
        }
    }

    /// Returns the area that up to `count` seats and their outline, or a crown, may cover above a disc.
    pub fn extent(center: Point, disc_radius: f64, count: usize) -> Rect {
        let (orbit, radius) = arc_dimensions(disc_radius);
        let reach = OUTLINE_RADIUS * radius;
        let first = Self::above(center, disc_radius, count.max(3)).center(0.0);
        let corner = Point::new(2.0 * center.x - first.x, center.y - orbit);
        Rect::from_corners(first, corner).inflated(reach)
    }

    /// Places `count` seats in a row that is as large as `rect` allows. `alignment` is 0 for the left end of `rect`
    /// and 1 for the right.
    pub fn in_row(rect: Rect, count: usize, alignment: f64) -> Self {
        let length = PITCH * count.saturating_sub(1) as f64 + 2.0 * OUTLINE_RADIUS;
        let radius = (rect.width / length).min(rect.height / (2.0 * OUTLINE_RADIUS));
        let origin = rect.inset(length * radius / 2.0, 0.0).at(alignment, 0.5);
        Self { origin, orbit: None, radius, pitch: PITCH * radius, count }
    }

    /// Returns the distance of a position, counted in seats from the first, from the middle of the seats.
    fn offset(&self, position: f64) -> f64 {
        (position - self.count.saturating_sub(1) as f64 / 2.0) * self.pitch
    }

    /// Returns the direction that points outwards at a position, in turns.
    fn outwards(&self, position: f64) -> f64 {
        self.orbit.map_or(0.0, |orbit| self.offset(position) / (std::f64::consts::TAU * orbit))
    }

    fn center(&self, position: f64) -> Point {
        match self.orbit {
            Some(orbit) => self.origin.polar(orbit, self.outwards(position)),
            None => self.origin + Point::new(self.offset(position), 0.0),
        }
    }

    /// Returns the corners of a rounded outline around some of the seats.
    fn outline(&self, seats: &Range<usize>) -> Vec<Point> {
        const STEPS: u8 = 12;
        let ends = [seats.start, seats.end.saturating_sub(1)].map(|index| index as f64);
        let at = |position: f64, turn: f64| {
            self.center(position).polar(OUTLINE_RADIUS * self.radius, self.outwards(position) + turn)
        };
        let mut points = Vec::new();
        for (from, to, side) in [(ends[0], ends[1], 0.0), (ends[1], ends[0], 0.5)] {
            let fractions = (0..STEPS).map(|step| f64::from(step) / f64::from(STEPS));
            points.extend(fractions.clone().map(|fraction| at(from + (to - from) * fraction, side)));
            points.extend(fractions.map(|fraction| at(to, side + fraction / 2.0)));
        }
        points
    }
}

/// Returns the radius of the arc above a disc, and the largest radius of its seats.
fn arc_dimensions(disc_radius: f64) -> (f64, f64) {
    let radius = (0.3 * disc_radius).max(if disc_radius < 20.0 { 0.0 } else { MIN_NAMED_RADIUS });
    (1.22 * disc_radius + radius, radius)
}

impl WidgetPainter<'_> {
    /// Draws one seat: a thin ring while it is empty, and red for [`VoteState::No`]. A seat that `is_in_majority` is light,
    /// because it lies on a filled [`WidgetPainter::majority`]. A tick or cross replaces a name that does not fit.
    pub fn seat(&mut self, seats: &Seats, index: usize, vote: &Vote, is_in_majority: bool) {
        let (center, radius) = (seats.center(index as f64), seats.radius);
        let bounds = Rect::from_center(center, 2.0 * radius, 2.0 * radius);
        let (sheet, ink) = (ColorToken::Sheet, vote.tint.text());
        let (style, color) = match vote.state {
            VoteState::Missing => {
                let ring = Style::fill(sheet).with_stroke(ColorToken::Control, 1.0);
                (if radius < 7.0 { ring } else { ring.dashed(3.5, 2.5) }, ink)
            }
            VoteState::No => (Style::fill(ColorToken::Danger).with_stroke(sheet, 1.5), sheet),
            VoteState::Yes if is_in_majority => (Style::fill(sheet).with_stroke(ink, 1.0), ink),
            VoteState::Yes => (Style::fill(ink).with_stroke(ink, 1.0), sheet),
        };
        let is_taken = vote.state != VoteState::Missing;
        let mut seat = self.part(digest((index, &vote.label)), u32::from(is_taken), MarkRole::Vote);
        seat.pen().circle(center, radius, style);
        if radius >= MIN_NAMED_RADIUS {
            let size = (radius as f32).floor().min(14.0);
            let font = if size < font::CAPTION.size { font::CAPTION } else { TextStyle::sans(size).bold() };
            let width = seat.first_fitting(bounds.inset(0.5, 0.0), &[&vote.label], font.middle(), color);
            if width <= 0.0 && !vote.label.is_empty() {
                let icon = if vote.state == VoteState::No { Icon::Cross } else { Icon::Tick };
                seat.pen().glyph(icon, center, 1.8 * radius, Style::stroke(color, 1.5));
            }
        }
        self.reserve(bounds);
    }

    /// Outlines the seats that make a majority, and fills the outline once it `is_reached`. Draw it before the seats.
    pub fn majority(&mut self, seats: &Seats, needed: Range<usize>, tint: Tint, is_reached: bool) {
        let outline = Style::stroke(tint.text(), 1.25);
        let style = outline.with_fill(if is_reached { tint.text() } else { ColorToken::Sheet });
        let name = digest(("majority", needed.start, needed.end, seats.orbit.is_some()));
        self.part(name, 0, MarkRole::Plain).pen().polyline(&seats.outline(&needed), true, style);
    }

    /// Draws short rays around the first `needed` seats, for the moment at which they have filled.
    pub fn rays(&mut self, seats: &Seats, needed: usize, tint: Tint) {
        let view = self.scene.viewport().inset(2.0, 2.0);
        for step in 0..=2 * needed {
            let position = step as f64 / 2.0 - 0.5;
            let (center, turn) = (seats.center(position), seats.outwards(position));
            let length = if step % 2 == 0 { 0.3 } else { 0.6 };
            let [from, to] = [1.6, 1.6 + length].map(|radii| center.polar(radii * seats.radius, turn));
            if view.contains(to) {
                let mut ray = self.part(digest(("ray", step)), 0, MarkRole::Plain);
                ray.pen().line(from, to, Style::stroke(tint.text(), 1.75).rounded());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seats_stay_within_their_area() {
        let (center, row) = (Point::new(200.0, 200.0), Rect::new(10.0, 20.0, 120.0, 24.0));
        for (disc_radius, count) in
            [12.0, 27.0, 58.0].into_iter().flat_map(|it| [1, 3, 5, 9, 18].map(|n| (it, n)))
        {
            let arc = (Seats::above(center, disc_radius, count), Seats::extent(center, disc_radius, count));
            for (seats, area) in [arc, (Seats::in_row(row, count, 1.0), row)] {
                let is_inside = |point: &Point| area.inflated(0.01).contains(*point);
                assert!(seats.outline(&(0..count)).iter().all(is_inside), "{seats:?} leaves {area:?}");
            }
        }
    }
}
