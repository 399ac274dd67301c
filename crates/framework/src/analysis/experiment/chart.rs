//! Renders an experiment report as a chart with one row per series: sample spread, estimates with confidence
//! intervals, and reference values.

use faultscope_lab::experiment::Statistic;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_scene::{
    ColorToken, FontFamily, HitTarget, Layer, Point, Rect, Scene, Style, TextStyle, Weight, text_width,
};

use super::SampleUnit;
use super::estimate::Estimate;
use super::report::{ReferencePosition, Report, SeriesReport};
use crate::strings;

const ROW_HEIGHT: f64 = 34.0;
/// The height that a row gains if its name stands above its marks.
const NAME_HEIGHT: f64 = 20.0;
const TOP_MARGIN: f64 = 26.0;
const LEGEND_ROW_HEIGHT: f64 = 20.0;
const BOTTOM_MARGIN: f64 = 34.0;
const SIDE_MARGIN: f64 = 16.0;
const FONT_SIZE: f64 = 12.0;
/// The distance from the vertical centre of text to its baseline.
const BASELINE_OFFSET: f64 = 4.0;
/// The offset of each line of a two-line label from the row's centre.
const HALF_LINE: f64 = 7.5;
/// The length of the arrow that marks a lower bound.
const ARROW_LENGTH: f64 = 16.0;

/// Renders the chart `width` pixels wide, or as wide as its longest name. The height depends on the number of series.
pub fn chart(report: &Report, lang: Lang, width: f64) -> Scene {
    let name_width = |series: &SeriesReport| {
        label_width(&series.name).max(censored_label(series, lang).map_or(0.0, |it| label_width(&it)))
    };
    let names = report.series.iter().map(name_width).fold(40.0, f64::max);
    let width = width.max(names + 2.0 * SIDE_MARGIN);
    // Names that would leave too little room for the marks stand above them.
    let (names, drop) =
        if names > width / 2.0 - 2.0 * SIDE_MARGIN { (0.0, NAME_HEIGHT) } else { (names, 0.0) };
    let mut scene = Scene::new(width, 0.0, report.experiment.title.get(lang));
    let top = TOP_MARGIN + draw_legend(&mut scene, report, lang);
    scene.height = top + (ROW_HEIGHT + drop) * report.series.len() as f64 + BOTTOM_MARGIN;
    let scale = AxisScale::new(report, SIDE_MARGIN + names + 16.0, width - SIDE_MARGIN - 18.0);
    draw_axis(&mut scene, &scale, report, top);
    for (index, series) in report.series.iter().enumerate() {
        let y = top + (ROW_HEIGHT + drop) * index as f64 + ROW_HEIGHT / 2.0;
        draw_name(&mut scene, series, lang, y);
        draw_marks(&mut scene, &scale, series, y + drop);
    }
    scene
}

/// Formats the number of censored trials, if there are any.
fn censored_label(series: &SeriesReport, lang: Lang) -> Option<String> {
    let text = strings::CHART_UNFINISHED;
    (series.censored > 0).then(|| text.fill(lang, &[("count", &series.censored.to_string())]))
}

fn label_width(label: &str) -> f64 {
    text_width(label, FONT_SIZE, Weight::Regular, FontFamily::Sans)
}

fn label_style() -> TextStyle {
    TextStyle::sans(FONT_SIZE as f32)
}

/// The horizontal scale. Wide ranges use a square or fourth root, which separates small values and still
/// includes 0.
struct AxisScale {
    left: f64,
    right: f64,
    max: f64,
    roots: u32,
}

/// The ratios of the largest to the smallest series maximum above which one and two square roots are applied.
const ROOT_THRESHOLDS: [f64; 2] = [10.0, 40.0];
/// The minimum distance between ticks, in pixels.
const MIN_TICK_SPACING: f64 = 60.0;

impl AxisScale {
    fn new(report: &Report, left: f64, right: f64) -> Self {
        let maxima: Vec<f64> = report.series.iter().map(max_value).filter(|&value| value > 0.0).collect();
        let max = maxima.iter().copied().fold(0.0, f64::max);
        let min = maxima.iter().copied().fold(f64::INFINITY, f64::min);
        let roots = ROOT_THRESHOLDS.iter().filter(|&&span| max > min * span).count() as u32;
        Self { left, right, max: if max > 0.0 { max * 1.02 } else { 1.0 }, roots }
    }

    fn x(&self, value: f64) -> f64 {
        let fraction = (value / self.max).clamp(0.0, 1.0);
        let fraction = (0..self.roots).fold(fraction, |fraction, _| fraction.sqrt());
        self.left + (self.right - self.left) * fraction
    }

    /// Returns round tick values, spaced far enough apart for their labels.
    fn ticks(&self, measure: SampleUnit) -> Vec<f64> {
        let unit = match measure {
            SampleUnit::Time => 1_000.0,
            SampleUnit::Count => 1.0,
            SampleUnit::Fraction => 0.01,
        };
        let rounds: Vec<f64> = if self.roots == 0 {
            let step = round_numbers().find(|&step| self.x(step * unit) - self.left >= MIN_TICK_SPACING);
            let step = step.unwrap_or(1.0);
            (1..=12).map(|count| step * f64::from(count)).collect()
        } else {
            round_numbers().take_while(|&round| round * unit <= self.max).collect()
        };
        let mut ticks = vec![0.0];
        for tick in rounds.into_iter().map(|round| round * unit).filter(|&tick| tick <= self.max) {
            let last = ticks.last().copied().unwrap_or(0.0);
            if self.x(tick) - self.x(last) >= MIN_TICK_SPACING {
                ticks.push(tick);
            }
        }
        ticks
    }
}

/// Yields 1, 2, 5, 10, 20 and so on.
fn round_numbers() -> impl Iterator<Item = f64> {
    let powers = std::iter::successors(Some(1.0), |power| Some(power * 10.0)).take(15);
    powers.flat_map(|power| [1.0, 2.0, 5.0].map(|digit| digit * power))
}

/// Returns the largest value drawn for a series.
fn max_value(series: &SeriesReport) -> f64 {
    let spread = spread(series).map_or(0.0, |(_, high)| high);
    let reported = series.estimates.iter().flat_map(|(reported, estimate)| {
        let upper_end = |estimate: &Estimate| {
            if estimate.high.is_finite() { estimate.high } else { estimate.value }
        };
        [reported.reference.map(|reference| reference.value), estimate.as_ref().map(upper_end)]
    });
    reported.flatten().fold(spread, f64::max)
}

fn draw_axis(scene: &mut Scene, scale: &AxisScale, report: &Report, top: f64) {
    let bottom = scene.height - BOTTOM_MARGIN;
    let Some(measure) = report.series.first().map(|line| line.measure) else { return };
    for tick in scale.ticks(measure) {
        let x = scale.x(tick);
        let line = Style::stroke(ColorToken::Link, 1.0);
        scene.pen(Layer::Links, HitTarget::None).line(Point::new(x, top - 4.0), Point::new(x, bottom), line);
        let label = match measure {
            SampleUnit::Time => format!("{:.0}", tick / 1_000.0),
            SampleUnit::Count => format!("{tick:.0}"),
            SampleUnit::Fraction => format!("{:.0}", tick * 100.0),
        };
        let label = if tick == 0.0 { format!("0 {}", measure.unit()) } else { label };
        scene.pen(Layer::Labels, HitTarget::None).text(
            Point::new(x, bottom + 18.0),
            label.trim_end().to_owned(),
            label_style().middle(),
            Style::fill(ColorToken::Quiet),
        );
    }
}

/// Returns the 5th and 95th percentiles, unless they are equal or not meaningful.
fn spread(series: &SeriesReport) -> Option<(f64, f64)> {
    let last = series.sorted.len().checked_sub(1)?;
    let (low, high) = (series.sorted[last * 5 / 100], series.sorted[last * 95 / 100]);
    let is_binary = series.measure == SampleUnit::Fraction && high == 1.0;
    (low < high
        && !is_binary
        && !series.estimates.iter().any(|(reported, _)| reported.statistic == Statistic::RootMean))
    .then_some((low, high))
}

fn draw_name(scene: &mut Scene, series: &SeriesReport, lang: Lang, y: f64) {
    let remark = censored_label(series, lang);
    let up = if remark.is_some() { HALF_LINE } else { 0.0 };
    let mut pen = scene.pen(Layer::Labels, HitTarget::None);
    let at = Point::new(SIDE_MARGIN, y + BASELINE_OFFSET - up);
    pen.text(at, series.name.clone(), label_style(), Style::fill(ColorToken::Ink));
    if let Some(remark) = remark {
        let at = Point::new(SIDE_MARGIN, y + BASELINE_OFFSET + HALF_LINE);
        pen.text(at, remark, label_style(), Style::fill(ColorToken::Quiet));
    }
}

fn draw_marks(scene: &mut Scene, scale: &AxisScale, series: &SeriesReport, y: f64) {
    if let Some((low, high)) = spread(series) {
        draw_spread(scene, scale.x(low), scale.x(high), y);
    }
    for (position, (reported, estimate)) in series.estimates.iter().enumerate() {
        if let Some(estimate) = estimate {
            draw_estimate(
                scene,
                scale,
                estimate,
                MarkerShape::for_statistic(position, reported.statistic),
                y,
            );
        }
        if let Some(reference) = reported.reference {
            let position =
                estimate.as_ref().map(|estimate| ReferencePosition::locate(reference.value, estimate));
            draw_reference(scene, scale.x(reference.value), y, position);
        }
    }
}

/// Draws an estimate's confidence interval and marker.
fn draw_estimate(scene: &mut Scene, scale: &AxisScale, estimate: &Estimate, marker: MarkerShape, y: f64) {
    let value = scale.x(estimate.value);
    let high = if estimate.high.is_finite() { scale.x(estimate.high) } else { value + ARROW_LENGTH };
    let low = scale.x(estimate.low);
    if estimate.high.is_infinite() {
        draw_arrowhead(scene, high, y);
    }
    if high - low > 1.0 {
        let stroke = Style::stroke(ColorToken::Accent, 2.0);
        scene.pen(Layer::Messages, HitTarget::None).line(Point::new(low, y), Point::new(high, y), stroke);
    }
    marker.draw(scene, value, y);
}

/// Draws the arrowhead of an interval without an upper bound.
fn draw_arrowhead(scene: &mut Scene, x: f64, y: f64) {
    let mut pen = scene.pen(Layer::Messages, HitTarget::None);
    for side in [-4.0, 4.0] {
        pen.line(Point::new(x, y), Point::new(x - 5.0, y + side), Style::stroke(ColorToken::Accent, 2.0));
    }
}

/// The marker shape of a statistic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MarkerShape {
    /// The series' first statistic.
    Disc,
    /// Another measure of central tendency.
    Ring,
    /// A tail statistic.
    Tick,
}

impl MarkerShape {
    fn for_statistic(index: usize, statistic: Statistic) -> Self {
        match statistic {
            _ if index == 0 => Self::Disc,
            Statistic::Mean | Statistic::MEDIAN | Statistic::RootMean => Self::Ring,
            Statistic::Quantile(_) | Statistic::Max => Self::Tick,
        }
    }

    fn draw(self, scene: &mut Scene, x: f64, y: f64) {
        let mut pen = scene.pen(Layer::Nodes, HitTarget::None);
        match self {
            Self::Disc => pen.circle(Point::new(x, y), 4.5, Style::fill(ColorToken::Accent)),
            Self::Ring => pen.circle(
                Point::new(x, y),
                4.0,
                Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Accent, 1.6),
            ),
            Self::Tick => pen.line(
                Point::new(x, y - 6.0),
                Point::new(x, y + 6.0),
                Style::stroke(ColorToken::Accent, 2.0),
            ),
        };
    }
}

fn draw_spread(scene: &mut Scene, left: f64, right: f64, y: f64) {
    let rect = Rect::new(left, y - 3.0, (right - left).max(1.0), 6.0);
    scene.pen(Layer::Links, HitTarget::None).rect(rect, 3.0, Style::fill(ColorToken::Link));
}

/// Draws a reference value as a diamond, in the danger colour if it is outside the interval.
fn draw_reference(scene: &mut Scene, x: f64, y: f64, position: Option<ReferencePosition>) {
    let ink = if position == Some(ReferencePosition::Within) { ColorToken::Ink } else { ColorToken::Danger };
    scene.pen(Layer::Selection, HitTarget::None).diamond(Point::new(x, y), 8.5, Style::stroke(ink, 1.6));
}

#[derive(Clone, Copy)]
enum LegendItem {
    Statistic(MarkerShape),
    Reference,
    Spread,
    AtLeast,
}

/// Draws the legend, in as many rows as it needs. Returns its height, in pixels.
fn draw_legend(scene: &mut Scene, report: &Report, lang: Lang) -> f64 {
    let (mut x, mut y) = (SIDE_MARGIN + 8.0, LEGEND_ROW_HEIGHT);
    for (item, text) in legend_items(report) {
        let label = text.get(lang);
        let ends = x + 12.0 + label_width(label);
        if ends > scene.width - SIDE_MARGIN && x > SIDE_MARGIN + 8.0 {
            x = SIDE_MARGIN + 8.0;
            y += LEGEND_ROW_HEIGHT;
        }
        match item {
            LegendItem::Statistic(marker) => marker.draw(scene, x, y),
            LegendItem::Reference => draw_reference(scene, x, y, Some(ReferencePosition::Within)),
            LegendItem::Spread => draw_spread(scene, x - 8.0, x + 8.0, y),
            LegendItem::AtLeast => {
                let stroke = Style::stroke(ColorToken::Accent, 2.0);
                scene.pen(Layer::Messages, HitTarget::None).line(
                    Point::new(x - 8.0, y),
                    Point::new(x + 8.0, y),
                    stroke,
                );
                draw_arrowhead(scene, x + 8.0, y);
            }
        }
        let at = Point::new(x + 12.0, y + BASELINE_OFFSET);
        scene.pen(Layer::Labels, HitTarget::None).text(
            at,
            label,
            label_style(),
            Style::fill(ColorToken::Quiet),
        );
        x += 12.0 + label_width(label) + 24.0;
    }
    y
}

fn legend_items(report: &Report) -> Vec<(LegendItem, LocalizedText)> {
    let reported = report.series.first().map(|series| series.estimates.as_slice()).unwrap_or_default();
    let marker = |(index, (reported, _)): (
        usize,
        &(faultscope_lab::experiment::ReportedStatistic, Option<Estimate>),
    )| {
        (
            LegendItem::Statistic(MarkerShape::for_statistic(index, reported.statistic)),
            reported.statistic.name(),
        )
    };
    let mut items: Vec<(LegendItem, LocalizedText)> = reported.iter().enumerate().map(marker).collect();
    if report
        .series
        .iter()
        .any(|series| series.estimates.iter().any(|(reported, _)| reported.reference.is_some()))
    {
        items.push((LegendItem::Reference, strings::CHART_REFERENCE));
    }
    if report.series.iter().any(|series| spread(series).is_some()) {
        items.push((LegendItem::Spread, strings::CHART_PERCENTILE_BAND));
    }
    if report.series.iter().any(|series| series.censored > 0) {
        items.push((LegendItem::AtLeast, strings::CHART_LOWER_BOUND));
    }
    items
}
