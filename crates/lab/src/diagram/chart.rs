//! A small time-series chart.

use faultscope_scene::{ColorToken, Identity, Point, Rect, Style};

use super::{Tint, WidgetPainter, font};
use crate::units::format_thousands;
use crate::units::round_up;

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
    fn contains(self, at_us: u64) -> bool {
        (self.from_us..=self.until_us).contains(&at_us)
    }

    /// Returns the x coordinate of a time, clamped to `rect`.
    fn x(self, rect: Rect, at_us: u64) -> f64 {
        let span_us = self.until_us.saturating_sub(self.from_us).max(1);
        rect.x + rect.width * at_us.saturating_sub(self.from_us).min(span_us) as f64 / span_us as f64
    }
}

/// One line of a chart.
#[derive(Clone, Copy, Debug)]
pub struct Series<'a> {
    /// The name in the chart's legend, or empty for none.
    pub label: &'a str,
    /// The colour of the line and its legend entry.
    pub tint: Tint,
    /// The samples as `(time in microseconds, value)`, in time order.
    pub points: &'a [(u64, u64)],
}

/// A line chart over virtual time, whose vertical axis starts at 0.
#[derive(Clone, Copy, Debug)]
pub struct Chart<'a> {
    /// The quantity and its unit, such as "Requests per second".
    pub title: &'a str,
    /// The visible time range.
    pub axis: TimeAxis,
    /// The data series, each drawn as a line.
    pub series: &'a [Series<'a>],
    /// The minimum upper bound of the vertical axis. The axis grows in round steps to fit the data.
    pub min_top: u64,
    /// A limit to draw as a dashed red line, if any.
    pub threshold: Option<u64>,
    /// Events to draw as vertical lines, as `(time in microseconds, label)`. Labels that do not fit are omitted.
    pub events: &'a [(u64, &'a str)],
}

impl WidgetPainter<'_> {
    /// Draws a chart with its title, legend and scale, and returns the plot area. It needs about 120 × 50 px.
    pub fn chart(&mut self, rect: Rect, chart: &Chart<'_>) -> Rect {
        self.in_standard_part("charts", |widgets| widgets.draw_chart(rect, chart))
    }

    fn draw_chart(&mut self, mut rect: Rect, chart: &Chart<'_>) -> Rect {
        let mut header = rect.take_top(16.0);
        let used = self.text(header, chart.title, font::CAPTION.bold(), ColorToken::InkSoft);
        header.take_left(used + 6.0);
        self.chart_legend(header, &mut rect, chart.series);
        rect.take_top(3.0);
        let visible = |series: &Series<'_>| {
            let points = series.points.iter().filter(|(at_us, _)| chart.axis.contains(*at_us));
            points.copied().collect::<Vec<_>>()
        };
        let highest =
            chart.series.iter().flat_map(visible).map(|(_, value)| value).chain(chart.threshold).max();
        let top = highest.filter(|&value| value > chart.min_top).map_or(chart.min_top.max(1), round_up);
        let top_label = format_thousands(top);
        let mut scale = rect.take_left(font::CAPTION.width_of(&top_label).max(21.0));
        self.text(scale.take_top(13.0), &top_label, font::CAPTION.end(), ColorToken::Quiet);
        self.text(scale.take_bottom(13.0), "0", font::CAPTION.end(), ColorToken::Quiet);
        rect.take_left(4.0);
        let y = |value: u64| rect.bottom() - rect.height * value as f64 / top as f64;
        let level = |value: u64| (Point::new(rect.x, y(value)), Point::new(rect.right(), y(value)));
        let threshold =
            chart.threshold.map(|value| (value, Style::stroke(ColorToken::Danger, 1.0).dashed(4.0, 3.0)));
        let grid = [(top, Style::stroke(ColorToken::Hair, 1.0)), (0, Style::stroke(ColorToken::Rule, 1.0))];
        for (value, style) in grid.into_iter().chain(threshold) {
            let (from, to) = level(value);
            self.pen().line(from, to, style);
        }
        for series in chart.series {
            let to_point = |(at_us, value)| Point::new(chart.axis.x(rect, at_us), y(value));
            let points: Vec<Point> = visible(series).into_iter().map(to_point).collect();
            if points.len() > 1 {
                let style = Style::stroke(series.tint.stroke(), 2.0).rounded();
                self.pen().identify(Identity::EXACT).polyline(&points, false, style);
            }
        }
        let mut free_x = rect.x;
        for &(at_us, label) in chart.events.iter().filter(|(at_us, _)| chart.axis.contains(*at_us)) {
            let x = chart.axis.x(rect, at_us);
            let style = Style::stroke(ColorToken::InkSoft, 1.0).dashed(2.0, 3.0);
            let mut event = self.nested(()).exact();
            // The line starts below an earlier event's label.
            let top = if x < free_x { (rect.y + 14.0).min(rect.bottom()) } else { rect.y };
            event.pen().line(Point::new(x, top), Point::new(x, rect.bottom()), style);
            if x >= free_x {
                let space =
                    Rect::new(x + 3.0, rect.y + 1.0, rect.right() - x - 3.0, 13.0_f64.min(rect.height - 1.0));
                let width = font::CAPTION.width_of(label);
                if width > 0.0 && width <= space.width {
                    event.pen().rect(
                        Rect { width, ..space },
                        2.0,
                        Style::fill(ColorToken::Sheet).faded(0.85),
                    );
                }
                free_x = space.x + event.first_fitting(space, &[label], font::CAPTION, ColorToken::InkSoft);
            }
        }
        rect
    }

    /// Draws the legend beside the title or, if it does not fit there, in a row taken from `below`.
    fn chart_legend(&mut self, beside: Rect, below: &mut Rect, series: &[Series<'_>]) {
        const SAMPLE_WIDTH: f64 = 14.0;
        let entries = || series.iter().filter(|series| !series.label.is_empty());
        let width_of = |series: &Series<'_>| SAMPLE_WIDTH + font::CAPTION.width_of(series.label) + 4.0;
        let width: f64 = entries().map(width_of).sum();
        let mut row = if width <= beside.width { beside } else { below.take_top(14.0) };
        for series in entries() {
            let mut entry = row.take_left(width_of(series));
            let sample = entry.take_left(SAMPLE_WIDTH);
            if self.text(entry, series.label, font::CAPTION, ColorToken::InkSoft) > 0.0 {
                self.pen().line(
                    sample.at(0.0, 0.5),
                    sample.at(0.75, 0.5),
                    Style::stroke(series.tint.stroke(), 3.0),
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::round_up;

    #[test]
    fn scale_grows_in_round_steps() {
        assert_eq!([0, 2, 3, 51, 200, u64::MAX].map(round_up), [1, 2, 5, 100, 200, u64::MAX]);
    }
}
