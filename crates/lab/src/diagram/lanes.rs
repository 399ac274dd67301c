//! Lanes on a shared time axis, for pictures in which time runs from left to right.

use faultscope_scene::{ColorToken, MarkRole, Point, Rect, Style};

use super::{Tint, WidgetPainter, font};

/// The length at the end of an arrow that no time reaches, in pixels.
const ARROWHEAD_LENGTH: f64 = 8.0;

/// The geometry of horizontal lanes, numbered from 0 at the top, and of the time axis that they share.
///
/// Choose [`Lanes::rows`] or [`Lanes::arrows`], and then the axis with [`Lanes::showing`] or [`Lanes::scaled`]. A time
/// is any integer up to `i64::MAX`, usually in microseconds, and may be negative. Positions are clamped to the axis.
///
/// ```
/// # use faultscope_lab::diagram::{Chip, Diagram, Lanes};
/// # use faultscope_scene::{ColorToken, Style};
/// # fn draw(diagram: &mut Diagram<'_>, lease: &Chip) {
/// let (area, now_us) = (diagram.area(), diagram.now_us());
/// let lanes = Lanes::rows(area, 2).showing(0, 100_000);
/// let mut widgets = diagram.widgets(None);
/// (0..2).for_each(|index| widgets.lane(&lanes, index, ColorToken::Hair));
/// widgets.chip(lanes.span(lanes.lane(0), 10_000, 40_000), lease);
/// widgets.arrow(lanes.at(0, 40_000), lanes.at(1, 50_000), ColorToken::Ink);
/// widgets.instant(&lanes, area, now_us, Style::stroke(ColorToken::Accent, 1.5));
/// # }
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Lanes {
    /// The area of all lanes.
    pub plot: Rect,
    count: usize,
    spacing: Spacing,
    /// The time at the left edge.
    from: i64,
    /// The latest time in view.
    until: i64,
    /// The scale, as a number of pixels for a length of time.
    scale: (f64, f64),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Spacing {
    Rows,
    Arrows { top: f64, bottom: f64 },
}

fn signed(time: impl TryInto<i64>) -> i64 {
    time.try_into().unwrap_or(i64::MAX)
}

impl Lanes {
    /// Divides `plot` into `count` equal rows, each with a line through its middle.
    pub fn rows(plot: Rect, count: usize) -> Self {
        Self { plot, count, spacing: Spacing::Rows, from: 0, until: 0, scale: (0.0, 1.0) }
    }

    /// Spaces `count` arrows evenly, from `top` pixels below the top of `plot` to `bottom` pixels above its bottom.
    pub fn arrows(plot: Rect, count: usize, (top, bottom): (f64, f64)) -> Self {
        Self { spacing: Spacing::Arrows { top, bottom }, ..Self::rows(plot, count) }
    }

    /// Stretches the times from `from` to `until` over the lanes.
    #[must_use]
    pub fn showing(self, from: impl TryInto<i64>, until: impl TryInto<i64>) -> Self {
        let (from, until) = (signed(from), signed(until));
        Self { from, until, scale: (self.length(), until.saturating_sub(from).max(1) as f64), ..self }
    }

    /// Starts the axis at `from`, and gives each unit of time `pixels_per_unit`, which must be positive.
    #[must_use]
    pub fn scaled(self, from: impl TryInto<i64>, pixels_per_unit: f64) -> Self {
        let from = signed(from);
        let until = from.saturating_add((self.length() / pixels_per_unit) as i64);
        Self { from, until, scale: (pixels_per_unit, 1.0), ..self }
    }

    /// Returns the length of the axis, in pixels.
    fn length(&self) -> f64 {
        self.plot.width - if self.spacing == Spacing::Rows { 0.0 } else { ARROWHEAD_LENGTH }
    }

    /// Returns the rectangle of a lane. That of an arrow has no height.
    pub fn lane(&self, index: usize) -> Rect {
        let Spacing::Arrows { top, bottom } = self.spacing else {
            return self.plot.row(index, self.count, 0.0);
        };
        let pitch = (self.plot.height - top - bottom) / (self.count.max(2) - 1) as f64;
        Rect { y: self.plot.y + (top + pitch * index as f64), height: 0.0, ..self.plot }
    }

    /// Returns whether a time is in view.
    pub fn contains(&self, time: impl TryInto<i64>) -> bool {
        (self.from..=self.until).contains(&signed(time))
    }

    /// Returns the x coordinate of a time.
    pub fn x(&self, time: impl TryInto<i64>) -> f64 {
        let offset = self.scale.0 * signed(time).saturating_sub(self.from) as f64 / self.scale.1;
        self.plot.x + offset.min(self.length()).max(0.0)
    }

    /// Returns the point of a time on a lane's line, such as the end of a message's arrow.
    pub fn at(&self, index: usize, time: impl TryInto<i64>) -> Point {
        Point::new(self.x(time), self.lane(index).center().y)
    }

    /// Returns the part of `row` between two times. It has no width unless `from` is the earlier one.
    pub fn span(&self, row: Rect, from: impl TryInto<i64>, until: impl TryInto<i64>) -> Rect {
        let x = self.x(from);
        Rect { x, width: (self.x(until) - x).max(0.0), ..row }
    }
}

impl WidgetPainter<'_> {
    /// Draws the line or arrow of a lane.
    pub fn lane(&mut self, lanes: &Lanes, index: usize, color: ColorToken) {
        let [from, to] = [0.0, 1.0].map(|end| lanes.lane(index).at(end, 0.5));
        match lanes.spacing {
            Spacing::Rows => {
                self.pen().line(from, to, Style::stroke(color, 1.0));
            }
            Spacing::Arrows { .. } => self.arrow(from, to, color),
        }
    }

    /// Draws a vertical line across `row` at a time, such as a cursor or an arrival.
    pub fn instant(&mut self, lanes: &Lanes, row: Rect, time: impl TryInto<i64>, style: Style) {
        let x = lanes.x(time);
        self.pen().line(Point::new(x, row.y), Point::new(x, row.bottom()), style);
    }

    /// Draws an axis of microseconds in `rect`, which lies below the lanes and is at least 26 px high, and a cursor
    /// at `now_us`. Its ticks are at round times, at least 1 ms apart, and have the text that `label` gives them.
    pub fn time_axis(&mut self, lanes: &Lanes, rect: Rect, now_us: i64, label: &dyn Fn(i64) -> String) {
        let (plot, y, stroke) = (lanes.plot, rect.y + 5.0, Style::stroke(ColorToken::Control, 1.0));
        let is_inside = |us: i64| us >= lanes.from && lanes.x(us) < plot.right() - (ARROWHEAD_LENGTH + 1.0);
        self.pen().line(Point::new(plot.x, y), Point::new(plot.right(), y), stroke);
        let width = font::BODY.width_of(&label(now_us / 1_000 * 1_000)).max(24.0) + 14.0;
        let mut pitches_us = (3..18).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_i64.pow(power)));
        let is_wide_enough = |&us: &i64| lanes.scale.0 * us as f64 / lanes.scale.1 >= width;
        let Some(pitch_us) = pitches_us.find(is_wide_enough) else { return };
        let ticks_us = (lanes.from.div_euclid(pitch_us) + 1..).map(|index| index * pitch_us);
        for tick_us in ticks_us.take_while(|&us| is_inside(us)) {
            self.instant(lanes, Rect { y: y - 3.0, height: 6.0, ..rect }, tick_us, stroke);
            let bounds = Rect::from_center(Point::new(lanes.x(tick_us), y + 13.0), width, 14.0);
            if rect.inflated(11.0).contains_rect(bounds) {
                self.first_fitting(bounds, &[&label(tick_us)], font::BODY.middle(), ColorToken::InkSoft);
            }
        }
        if is_inside(now_us) {
            self.instant(
                lanes,
                Rect { height: y - plot.y, ..plot },
                now_us,
                stroke.dashed(2.0, 4.0).faded(0.6),
            );
            self.pen().diamond(Point::new(lanes.x(now_us), y), 4.0, Style::fill(ColorToken::Ink));
        }
    }

    /// Draws a line in `row` up to `now_us`, with a pulse at each of `times_us`, which must be in ascending order.
    pub fn pulses(&mut self, lanes: &Lanes, row: Rect, now_us: u64, times_us: &[u64], tint: Tint) {
        let (base, end) = (row.at(0.0, 0.75), lanes.x(now_us));
        let mut points = vec![base];
        let mut last_x = row.x;
        for &at_us in times_us.iter().filter(|&&at_us| lanes.contains(at_us)) {
            let x = lanes.x(at_us);
            for (offset, y) in [(-3.0, base.y), (0.0, row.y), (2.0, row.bottom()), (4.0, base.y)] {
                last_x = (x + offset).max(last_x).min(end);
                points.push(Point::new(last_x, y));
            }
        }
        points.push(Point::new(end, base.y));
        let style = Style::stroke(tint.stroke(), 1.5).rounded();
        self.part(0, 0, MarkRole::Exact).pen().polyline(&points, false, style);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLOT: Rect = Rect::new(10.0, 20.0, 108.0, 60.0);

    #[test]
    fn times_are_clamped_to_the_axis() {
        let lanes = Lanes::rows(PLOT, 3).showing(-4, 4);
        assert_eq!(lanes.at(1, 0), Point::new(64.0, 50.0));
        assert_eq!(lanes.span(PLOT, -9, u64::MAX), PLOT);
        assert_eq!([-5, -4, 4, 5].map(|time| lanes.contains(time)), [false, true, true, false]);
    }

    #[test]
    fn times_stop_before_an_arrowhead() {
        let lanes = Lanes::arrows(PLOT, 2, (5.0, 15.0)).scaled(100, 2.0);
        assert_eq!([lanes.at(0, 110), lanes.at(1, 999)], [Point::new(30.0, 25.0), Point::new(110.0, 65.0)]);
    }
}
