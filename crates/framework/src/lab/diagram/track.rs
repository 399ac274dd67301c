//! Tracks, which show phases, spans and pulses over time.

use faultscope_scene::{ColorToken, MarkRole, Point, Rect, Style};

use super::{Chip, Tint, WidgetPainter, font};

/// A window of virtual time, laid out from left to right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeAxis {
    /// The time at the left edge, in microseconds.
    pub from_us: u64,
    /// The time at the right edge, in microseconds.
    pub until_us: u64,
}

impl TimeAxis {
    /// Returns the window of length `span_us` that ends at `now_us`. Early in a run, it starts at 0 instead.
    pub fn sliding(now_us: u64, span_us: u64) -> Self {
        Self { from_us: now_us.saturating_sub(span_us), until_us: now_us.max(span_us) }
    }

    /// Returns whether the window contains a time.
    pub fn contains(self, at_us: u64) -> bool {
        (self.from_us..=self.until_us).contains(&at_us)
    }

    /// Returns the x coordinate of a time, clamped to `rect`.
    pub fn x(self, rect: Rect, at_us: u64) -> f64 {
        let span_us = self.until_us.saturating_sub(self.from_us).max(1);
        rect.x + rect.width * at_us.saturating_sub(self.from_us).min(span_us) as f64 / span_us as f64
    }

    /// Returns the part of `rect` between two times, clamped to it.
    pub fn span(self, rect: Rect, from_us: u64, until_us: u64) -> Rect {
        let x = self.x(rect, from_us);
        Rect { x, width: (self.x(rect, until_us) - x).max(0.0), ..rect }
    }
}

impl WidgetPainter<'_> {
    /// Draws named phases over bars in a rectangle of at least 22 px. Phases before `current` are done; a
    /// `current` of `names.len()` means that all are, and `None` that none has begun. If the names do not all
    /// fit, the current one gets the space.
    pub fn phases(&mut self, rect: Rect, names: &[&str], current: Option<usize>) {
        self.phases_skipping(rect, names, current, None);
    }

    /// Draws [`phases`](Self::phases) of which the one at index `skipped` did not run. Its bar is a dashed line.
    pub fn phases_skipping(
        &mut self,
        mut rect: Rect,
        names: &[&str],
        current: Option<usize>,
        skipped: Option<usize>,
    ) {
        const GAP: f64 = 4.0;
        let natural = |name: &&str| font::BODY.bold().width_of(name) + GAP;
        let (total, count) = (names.iter().map(natural).sum::<f64>(), names.len() as f64);
        let full_width = rect.width + GAP;
        let kept = current.and_then(|index| names.get(index)).map_or(0.0, natural).min(0.7 * full_width);
        for (index, name) in names.iter().enumerate() {
            let is_current = current == Some(index);
            let width = match is_current {
                _ if total <= full_width => natural(name) + (full_width - total) / count,
                true => kept,
                false => (full_width - kept) / (count - f64::from(kept > 0.0)),
            };
            let mut cell = rect.take_left(width - GAP);
            rect.take_left(GAP);
            if skipped == Some(index) {
                let (bar, style) = (cell.take_bottom(4.0), Style::stroke(ColorToken::Control, 1.25));
                self.pen().line(bar.at(0.0, 0.5), bar.at(1.0, 0.5), style.dashed(3.0, 3.0));
                self.text(cell, name, font::BODY, ColorToken::Quiet);
                continue;
            }
            let (bar, color, font) = match current {
                _ if is_current => (ColorToken::Accent, ColorToken::Accent, font::BODY.bold()),
                Some(current) if index < current => (ColorToken::InkSoft, ColorToken::InkSoft, font::BODY),
                _ => (ColorToken::Hair, ColorToken::Quiet, font::BODY),
            };
            self.pen().rect(cell.take_bottom(4.0), 1.0, Style::fill(bar));
            self.text(cell, name, font, color);
        }
    }

    /// Draws an interval, such as a lease, as a chip. Nothing is drawn outside the axis.
    pub fn span(&mut self, rect: Rect, axis: TimeAxis, (from_us, until_us): (u64, u64), chip: &Chip) {
        self.part(0, 0, MarkRole::Exact).chip(axis.span(rect, from_us, until_us), chip);
    }

    /// Draws a line up to `now_us` with a pulse at each of `times_us`, which must be in ascending order.
    pub fn pulses(&mut self, rect: Rect, axis: TimeAxis, now_us: u64, times_us: &[u64], tint: Tint) {
        let (base, end) = (rect.at(0.0, 0.75), axis.x(rect, now_us));
        let mut points = vec![base];
        let mut last_x = rect.x;
        for &at_us in times_us.iter().filter(|&&at_us| axis.contains(at_us)) {
            let x = axis.x(rect, at_us);
            for (offset, y) in [(-3.0, base.y), (0.0, rect.y), (2.0, rect.bottom()), (4.0, base.y)] {
                last_x = (x + offset).max(last_x).min(end);
                points.push(Point::new(last_x, y));
            }
        }
        points.push(Point::new(end, base.y));
        self.part(0, 0, MarkRole::Exact).pen().polyline(
            &points,
            false,
            Style::stroke(tint.stroke(), 1.5).rounded(),
        );
    }
}
