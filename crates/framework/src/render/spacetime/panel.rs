//! The space-time diagram as a page panel, with full-width lanes.
//!
//! It draws either part of a wider chart, so that panning needs no replay, or a zoomed-out density view.

use faultscope_core::collections::sort_by_key;
use faultscope_lab::i18n::Lang;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Scene, Style, TextStyle};

use super::canvas::Canvas;
use super::cone::CausalCone;
use super::density::MessageDensity;
use super::draw::{self, step_time_us};
use super::frontier::{CutFrontier, CutState};
use super::labels::Labels;
use super::lanes::{LanePlacement, total_height};
use super::model::{EventMarker, MarkKind, MessageOutcome, SpacetimeChart};
use super::{TimeWindow, arrows, frontier, x_within};
use crate::run::session::Session;

/// The height of the intervention row above the lanes, in pixels.
const FAULT_ROW_HEIGHT: f64 = 16.0;
const AXIS_HEIGHT: f64 = 24.0;
/// The opacity of messages sent after the cursor.
const FUTURE_OPACITY: f32 = 0.45;

/// Options for rendering a panel.
#[derive(Clone, Copy, Debug)]
pub struct PanelOptions<'a> {
    /// The visible time range.
    pub window: TimeWindow,
    /// The width in CSS pixels, all of which the lanes fill.
    pub width: f64,
    /// The visible lanes and their positions.
    pub rows: &'a [LanePlacement],
    /// The language of labels.
    pub lang: Lang,
    /// The virtual time at the cursor. Later messages are faded.
    pub now_us: u64,
    /// The step whose causal cone is highlighted.
    pub cone_step: Option<u64>,
    /// The steps of an explanation. They are numbered from 1 in this order and connected in time order.
    pub cause_steps: &'a [u64],
}

impl PanelOptions<'_> {
    /// Returns the panel's height, in pixels.
    pub fn height(&self) -> f64 {
        FAULT_ROW_HEIGHT + total_height(self.rows) + AXIS_HEIGHT
    }

    /// Maps a virtual time to an x coordinate.
    pub fn x(&self, at_us: u64) -> f64 {
        x_within(self.window, (0.0, self.width), at_us)
    }

    /// Maps an x coordinate to a virtual time in microseconds, extrapolating beyond the edges.
    pub fn time(&self, x: f64) -> u64 {
        let since_us = x / self.width.max(1.0) * self.window.length_us() as f64;
        (self.window.from_us as f64 + since_us).round().max(0.0) as u64
    }

    /// Returns the lane at `y`, if any.
    pub fn row_at(&self, y: f64) -> Option<&LanePlacement> {
        let y = y - FAULT_ROW_HEIGHT;
        self.rows.iter().find(|placement| (placement.top..placement.top + placement.height).contains(&y))
    }

    /// Returns the y coordinate at which the lanes start.
    pub fn top(&self) -> f64 {
        FAULT_ROW_HEIGHT
    }
}

/// The data that a panel displays.
#[derive(Clone, Copy, Debug)]
pub enum PanelContent<'a> {
    /// Individual steps and messages from a chart that covers the window, with an optional causal cone.
    Detailed(&'a SpacetimeChart, Option<&'a CausalCone>),
    /// A zoomed-out message histogram.
    Dense(&'a MessageDensity),
}

/// Renders a panel.
pub fn panel(session: &Session, content: PanelContent<'_>, options: &PanelOptions<'_>) -> Scene {
    let (until_us, partitions) = match content {
        PanelContent::Detailed(chart, _) => (chart.window.until_us, &chart.partitions[..]),
        PanelContent::Dense(density) => (density.window.until_us, &[][..]),
    };
    let title = draw::window_title(session, options.window, options.lang);
    let mut canvas = Canvas {
        scene: Scene::new(options.width, options.height(), title),
        window: options.window,
        until_us,
        lab: session.lab(),
        rows: options.rows,
        partitions,
        left: 0.0,
        right: options.width,
        top: FAULT_ROW_HEIGHT,
    };
    let mut labels = Labels::new(canvas.scene.viewport());
    draw::draw_axis(&mut canvas, &mut labels);
    match content {
        PanelContent::Detailed(chart, cone) => {
            draw_detailed(&mut canvas, &mut labels, session, chart, cone, options);
        }
        PanelContent::Dense(density) => draw_dense(&mut canvas, &mut labels, density),
    }
    cover_unsimulated(&mut canvas, session.end_us());
    draw_cause_markers(&mut canvas, session, options.cause_steps);
    canvas.scene
}

impl CutFrontier {
    /// Returns the lane whose handle is within `tolerance` pixels of `at`.
    pub fn handle_at<'a>(
        &self,
        options: &'a PanelOptions<'_>,
        at: Point,
        tolerance: f64,
    ) -> Option<&'a LanePlacement> {
        options.row_at(at.y).filter(|placement| {
            let node = placement.row.nodes.first();
            node.is_some_and(|&node| (options.x(self.time_at(node)) - at.x).abs() <= tolerance)
        })
    }
}

/// Draws a frontier over a panel, with a handle on each lane, and highlights orphan messages.
pub fn draw_frontier(
    scene: Scene,
    session: &Session,
    options: &PanelOptions<'_>,
    frontier: &CutFrontier,
    cut_state: &CutState,
) -> Scene {
    let mut canvas = Canvas {
        scene,
        window: options.window,
        until_us: options.window.until_us,
        lab: session.lab(),
        rows: options.rows,
        partitions: &[],
        left: 0.0,
        right: options.width,
        top: options.top(),
    };
    frontier::draw(&mut canvas, frontier, cut_state);
    canvas.scene
}

fn draw_detailed(
    canvas: &mut Canvas<'_>,
    labels: &mut Labels,
    session: &Session,
    chart: &SpacetimeChart,
    cone: Option<&CausalCone>,
    options: &PanelOptions<'_>,
) {
    let focus = options.cone_step.zip(cone);
    if let Some((step, cone)) = focus {
        draw::shade_cone(canvas, session, cone, step);
    }
    for lane in &chart.lanes {
        draw::draw_lane(canvas, lane);
    }
    draw::draw_partitions(canvas, chart);
    draw::draw_faults(canvas, labels, &chart.interventions);
    let now_us = options.now_us;
    arrows::draw(canvas, labels, &chart.arrows, |arrow| match focus {
        Some(focus) => arrows::opacity(arrow, focus),
        None if !options.cause_steps.is_empty() => match arrow.outcome {
            MessageOutcome::Received { step, .. } if !options.cause_steps.contains(&step) => {
                arrows::UNRELATED_OPACITY
            }
            _ => 1.0,
        },
        None if arrow.sent_us > now_us => FUTURE_OPACITY,
        None => 1.0,
    });
    // A thin lane has space only for crashes and violations.
    let is_visible = |mark: &&EventMarker| {
        let is_critical = matches!(mark.kind, MarkKind::Crash | MarkKind::Violation);
        is_critical || canvas.row(mark.node).is_some_and(|placement| !placement.row.is_thin())
    };
    let marks: Vec<EventMarker> = chart.marks.iter().filter(is_visible).copied().collect();
    draw::draw_marks(canvas, labels, &marks);
    for lane in &chart.lanes {
        draw::label_epochs(canvas, labels, lane);
    }
    if let Some(step) = options.cone_step {
        circle_step(canvas, session, step);
    }
}

fn circle_step(canvas: &mut Canvas<'_>, session: &Session, step: u64) {
    let entry = (step as usize).checked_sub(1).and_then(|offset| session.run().index().get(offset));
    let Some(y) = entry.and_then(faultscope_sim::IndexEntry::node).and_then(|node| canvas.lane_y(node))
    else {
        return;
    };
    let style = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Accent, 2.5);
    let at = Point::new(canvas.x(step_time_us(session, step)), y);
    canvas.scene.pen(Layer::Selection, HitTarget::None).circle(at, 5.0, style);
}

/// The radius of a numbered cause marker, in pixels.
const CAUSE_MARKER_RADIUS: f64 = 7.0;

/// Marks each step of an explanation with its number. Steps without a node go above the lanes.
fn draw_cause_markers(canvas: &mut Canvas<'_>, session: &Session, steps: &[u64]) {
    let mut numbered: Vec<(u64, usize)> = steps.iter().copied().zip(1..).collect();
    sort_by_key(&mut numbered, |(step, _)| *step);
    let mut markers: Vec<(Point, usize)> = Vec::new();
    for (step, number) in numbered {
        let entry = session.run().index().get((step as usize).wrapping_sub(1));
        let lane = entry.and_then(faultscope_sim::IndexEntry::node).and_then(|node| canvas.lane_y(node));
        let mut at =
            Point::new(canvas.x(step_time_us(session, step)), lane.unwrap_or(FAULT_ROW_HEIGHT / 2.0));
        let is_taken = |at: Point| {
            markers.iter().any(|(known, _)| {
                (known.x - at.x).abs() < 2.0 * CAUSE_MARKER_RADIUS
                    && (known.y - at.y).abs() < 2.0 * CAUSE_MARKER_RADIUS
            })
        };
        while is_taken(at) {
            at.x += CAUSE_MARKER_RADIUS;
        }
        markers.push((at, number));
    }
    let view = canvas.scene.viewport();
    let mut pen = canvas.scene.pen(Layer::Selection, HitTarget::None);
    for pair in markers.windows(2) {
        if let Some((from, to)) = arrows::clip_horizontally(pair[0].0, pair[1].0, view) {
            pen.line(from, to, Style::stroke(ColorToken::Ink, 1.5).dashed(1.5, 3.0));
        }
    }
    for (at, number) in markers.into_iter().filter(|(at, _)| view.contains(*at)) {
        pen.circle(at, CAUSE_MARKER_RADIUS, Style::fill(ColorToken::Ink).with_stroke(ColorToken::Sheet, 1.5));
        let font = TextStyle::sans(11.0).bold().middle();
        pen.text(Point::new(at.x, at.y + 4.0), number.to_string(), font, Style::fill(ColorToken::Sheet));
    }
}

fn draw_dense(canvas: &mut Canvas<'_>, labels: &mut Labels, density: &MessageDensity) {
    for lane in &density.lanes {
        draw::draw_lane(canvas, lane);
    }
    for placement in canvas.rows {
        let mut columns: Vec<f64> = Vec::new();
        for counts in placement.row.nodes.iter().filter_map(|node| density.columns.get(node)) {
            columns.resize(counts.len(), 0.0);
            for (sum, count) in columns.iter_mut().zip(counts) {
                *sum = f64::max(*sum, *count);
            }
        }
        draw_columns(canvas, placement, &columns);
    }
    draw::draw_faults(canvas, labels, &density.faults);
    for lane in &density.lanes {
        draw::label_epochs(canvas, labels, lane);
    }
}

/// Draws a lane's message histogram as bars centred on the lane.
fn draw_columns(canvas: &mut Canvas<'_>, placement: &LanePlacement, columns: &[f64]) {
    let width = (canvas.right - canvas.left) / columns.len().max(1) as f64;
    let y = canvas.top + placement.middle();
    let left = canvas.left;
    let mut pen = canvas.scene.pen(Layer::Links, HitTarget::None);
    for (offset, fraction) in columns.iter().enumerate().filter(|(_, fraction)| **fraction > 0.0) {
        let height = 2.0 + fraction * (placement.height - 4.0).max(1.0);
        let rect = Rect::new(left + width * offset as f64, y - height / 2.0, (width - 0.5).max(0.5), height);
        pen.rect(rect, 0.0, Style::fill(ColorToken::Rule));
    }
}

/// Covers the time range that has not been simulated.
fn cover_unsimulated(canvas: &mut Canvas<'_>, end_us: u64) {
    let area = canvas.area();
    let x = canvas.x(end_us).max(area.x);
    if x < area.right() - 0.5 {
        let rect = Rect::new(x, area.y, area.right() - x, area.height);
        let edge = Style::stroke(ColorToken::Rule, 1.0).dashed(2.0, 3.0);
        canvas
            .scene
            .pen(Layer::Strips, HitTarget::None)
            .rect(rect, 0.0, Style::fill(ColorToken::Paper))
            .line(Point::new(x, area.y), Point::new(x, area.bottom()), edge);
    }
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_scene::Shape;

    use super::super::{LaneRow, chart, cone, density, lane_rows, place_lanes};
    use super::*;
    use crate::examples::open;

    fn session() -> Session {
        let mut session = open("ball:again;r1;s7").unwrap();
        session.play_ahead(3_000_000, 100_000);
        session.seek_time(1_000_000);
        session
    }

    fn panel_options(rows: &[LanePlacement], window: TimeWindow) -> PanelOptions<'_> {
        PanelOptions {
            window,
            width: 900.0,
            rows,
            lang: Lang::En,
            now_us: u64::MAX,
            cone_step: None,
            cause_steps: &[],
        }
    }

    #[test]
    fn cropped_chart_matches_chart_of_the_window() {
        let session = session();
        let rows = place_lanes(lane_rows(&session), 24.0);
        let window = TimeWindow { from_us: 900_000, until_us: 1_100_000 };
        let wide = chart(&session, TimeWindow { from_us: 700_000, until_us: 1_300_000 }, Lang::En).unwrap();
        let exact = chart(&session, window, Lang::En).unwrap();
        let options = panel_options(&rows, window);
        let lines = |chart: &SpacetimeChart| {
            let scene = panel(&session, PanelContent::Detailed(chart, None), &options);
            let lines =
                scene.layer(Layer::Messages).iter().filter(|mark| matches!(mark.shape, Shape::Line { .. }));
            lines.map(|mark| mark.hit_target).collect::<std::collections::BTreeSet<_>>()
        };
        let of_exact = lines(&exact);
        assert!(of_exact.len() > 5);
        assert_eq!(lines(&wide), of_exact);
    }

    #[test]
    fn coordinates_map_to_times_and_lanes() {
        let lanes =
            [vec![NodeId::server(1)], vec![NodeId::client(1), NodeId::client(2)], vec![NodeId::server(3)]];
        let rows = place_lanes(lanes.map(|nodes| LaneRow { nodes }).into(), 24.0);
        let options = panel_options(&rows, TimeWindow { from_us: 900_000, until_us: 1_100_000 });
        assert_eq!(options.time(options.x(1_000_000)), 1_000_000);
        assert_eq!(options.time(-9_999_999.0), 0);
        assert!(options.row_at(1.0).is_none() && options.row_at(options.height() - 1.0).is_none());
        let name = |y: f64| options.row_at(y).map(|placement| placement.row.name());
        assert_eq!(name(options.top() + 1.0).as_deref(), Some("n1"));
        assert_eq!(name(options.top() + 25.0).as_deref(), Some("c1–c2"));
        assert_eq!(name(options.top() + 36.0).as_deref(), Some("n3"), "the shared lane is thin");
    }

    #[test]
    fn causal_cone_is_circled_and_shaded() {
        let session = session();
        let window = TimeWindow { from_us: 900_000, until_us: 1_100_000 };
        let chart = chart(&session, window, Lang::En).unwrap();
        let rows = place_lanes(lane_rows(&session), 24.0);
        let step = session.run().steps_until(1_000_000);
        let cone = cone(&session, step, window);
        let options = PanelOptions { cone_step: Some(step), ..panel_options(&rows, window) };
        let scene = panel(&session, PanelContent::Detailed(&chart, Some(&cone)), &options);
        let has = |color: ColorToken| scene.marks().any(|mark| mark.style.fill == Some(color));
        assert!(has(ColorToken::WashStrong) && has(ColorToken::Wash));
        assert_eq!(scene.layer(Layer::Selection).len(), 1);
    }

    #[test]
    fn causes_are_numbered_at_both_zoom_levels() {
        let session = session();
        let window = TimeWindow { from_us: 900_000, until_us: 1_100_000 };
        let rows = place_lanes(lane_rows(&session), 24.0);
        let step = session.run().steps_until(1_000_000);
        // Markers for the same step are drawn side by side, and those out of view are omitted.
        let options =
            PanelOptions { cause_steps: &[step, step - 20, 1, step], ..panel_options(&rows, window) };
        let single = chart(&session, window, Lang::En).unwrap();
        let dense = density(&session, window, 100, Lang::En);
        for content in [PanelContent::Detailed(&single, None), PanelContent::Dense(&dense)] {
            let scene = panel(&session, content, &options);
            let numbers = scene.layer(Layer::Selection).iter().filter_map(|mark| match &mark.shape {
                Shape::Text(text) => Some((text.content.to_string(), text.at.x.round() as i64)),
                _ => None,
            });
            let numbers: std::collections::BTreeMap<String, i64> = numbers.collect();
            assert_eq!(numbers.keys().collect::<Vec<_>>(), ["1", "2", "4"]);
            assert!(numbers["2"] < numbers["1"] && numbers["1"] + 14 <= numbers["4"], "{numbers:?}");
        }
    }

    #[test]
    fn density_view_draws_histograms() {
        let session = session();
        let window = TimeWindow { from_us: 0, until_us: session.end_us() };
        let rows = place_lanes(lane_rows(&session), 24.0);
        let summary = density(&session, window, 100, Lang::En);
        let scene = panel(&session, PanelContent::Dense(&summary), &panel_options(&rows, window));
        let bars =
            scene.layer(Layer::Links).iter().filter(|mark| mark.style.fill == Some(ColorToken::Rule)).count();
        assert!(bars > 100, "{bars}");
        assert!(scene.layer(Layer::Messages).is_empty());
    }
}
