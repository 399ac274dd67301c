//! Draws messages as arrows between lanes, clipped to the window.

use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Style};

use super::canvas::Canvas;
use super::cone::CausalCone;
use super::labels::Labels;
use super::model::{MessageArrow, MessageOutcome};

/// Length and width of an arrow's head, in pixels.
const ARROWHEAD_SIZE: (f32, f32) = (7.0, 5.6);
/// Half the width of a cross, in pixels.
const CROSS_ARM: f64 = 2.8;
/// The opacity of messages in the selected step's causal future.
const CAUSAL_FUTURE_OPACITY: f32 = 0.75;
pub(super) const UNRELATED_OPACITY: f32 = 0.32;

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    labels: &mut Labels,
    arrows: &[MessageArrow],
    opacity: impl Fn(&MessageArrow) -> f32,
) {
    for arrow in arrows {
        let (Some(from), Some(to)) = (canvas.lane_y(arrow.from), canvas.lane_y(arrow.to)) else { continue };
        draw_arrow(canvas, labels, arrow, (from, to), opacity(arrow));
    }
}

/// Returns a message's opacity relative to a causal cone: opaque in the past, slightly faded in the future
/// and faint otherwise.
pub(super) fn opacity(arrow: &MessageArrow, (step, cone): (u64, &CausalCone)) -> f32 {
    let is_caused = |sent: u64| sent == step || cone.future.contains(&sent);
    match arrow.outcome {
        MessageOutcome::Received { step: received, .. }
            if received == step || cone.past.contains(&received) =>
        {
            1.0
        }
        _ if arrow.sent_step.is_some_and(is_caused) => CAUSAL_FUTURE_OPACITY,
        _ => UNRELATED_OPACITY,
    }
}

fn draw_arrow(
    canvas: &mut Canvas<'_>,
    labels: &mut Labels,
    arrow: &MessageArrow,
    lanes: (f64, f64),
    opacity: f32,
) {
    let color = ColorToken::Kind(canvas.message_color(arrow));
    let target = HitTarget::Message(arrow.id);
    let mut style = Style::stroke(color, 1.25).faded(opacity);
    if arrow.body.is_reply() {
        style = style.dashed(4.0, 2.5);
    }
    let mut points = path_points(canvas, arrow, lanes);
    if let [_, .., last] = &mut points[..]
        && let MessageOutcome::Lost { partition: Some(cut), .. } = arrow.outcome
        && let Some(y) = canvas.partition_y(cut, lanes)
    {
        // End the arrow on the line of the partition that blocked it.
        last.y = y;
    }
    let area = canvas.area();
    for pair in points.windows(2) {
        let start = pair[0];
        let end = pair[1];
        // A held message makes no progress, so its segment is horizontal.
        let is_hold = start.y == end.y && !arrow.holds.is_empty() && arrow.from != arrow.to;
        let style = if is_hold {
            Style::stroke(ColorToken::Warn, 1.5).dashed(2.0, 3.0).faded(opacity)
        } else {
            style
        };
        if let Some((a, b)) = clip_horizontally(start, end, area) {
            canvas.scene.pen(Layer::Messages, target).line(a, b, style);
        }
    }
    let [.., before, last] = points[..] else { return };
    let is_shown = area.x - 0.5 <= last.x && last.x <= area.right() + 0.5;
    match arrow.outcome {
        MessageOutcome::Received { .. } if is_shown => {
            let mut pen = canvas.scene.pen(Layer::Messages, target);
            pen.arrowhead(
                before,
                last,
                ARROWHEAD_SIZE.0,
                ARROWHEAD_SIZE.1,
                Style::fill(color).faded(opacity),
            );
        }
        MessageOutcome::Lost { .. } if is_shown => {
            draw_cross(canvas, last, CROSS_ARM, opacity.max(0.45), target);
            labels.reserve(Rect::from_center(last, 8.0, 8.0));
        }
        // The message has arrived but is queued at a paused node.
        MessageOutcome::InFlight { arrives_us } if is_shown && arrives_us <= canvas.until_us => {
            let style = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Warn, 1.5).faded(opacity);
            canvas.scene.pen(Layer::Strips, target).circle(last, 2.5, style);
        }
        _ => {}
    }
    for &(from_us, _, fraction) in &arrow.holds {
        let at = Point::new(canvas.x(from_us), lanes.0 + (lanes.1 - lanes.0) * fraction);
        if area.contains(at) {
            let style = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Warn, 1.5).faded(opacity);
            canvas.scene.pen(Layer::Strips, target).glyph(Icon::Frozen, at, 10.0, style);
        }
    }
}

/// Draws the cross that marks a loss or crash.
pub(super) fn draw_cross(canvas: &mut Canvas<'_>, at: Point, arm: f64, opacity: f32, target: HitTarget) {
    let style = Style::stroke(ColorToken::Danger, 1.5).rounded().faded(opacity);
    let mut pen = canvas.scene.pen(Layer::Strips, target);
    for y in [arm, -arm] {
        pen.line(Point::new(at.x - arm, at.y - y), Point::new(at.x + arm, at.y + y), style);
    }
}

/// Returns the polyline through a message's send point, holds and end point.
fn path_points(canvas: &Canvas<'_>, arrow: &MessageArrow, (from, to): (f64, f64)) -> Vec<Point> {
    let y_at = |fraction: f64| from + (to - from) * fraction;
    let mut points = vec![Point::new(canvas.x(arrow.sent_us), from)];
    let (end_us, end_fraction) = match arrow.outcome {
        MessageOutcome::Received { at_us, .. } => (at_us, 1.0),
        MessageOutcome::Lost { at_us, fraction, .. } => (at_us, fraction),
        MessageOutcome::InFlight { arrives_us } => (arrives_us, 1.0),
    };
    if arrow.from == arrow.to {
        // A self-addressed message arches above the lane.
        let middle_us = u64::midpoint(arrow.sent_us, end_us);
        points.push(Point::new(canvas.x(middle_us), from - 7.0));
    }
    for &(held_us, released_us, fraction) in &arrow.holds {
        points.push(Point::new(canvas.x(held_us), y_at(fraction)));
        match released_us {
            Some(released_us) => points.push(Point::new(canvas.x(released_us), y_at(fraction))),
            None => {
                points.push(Point::new(canvas.x(canvas.window.until_us), y_at(fraction)));
                return points;
            }
        }
    }
    points.push(Point::new(canvas.x(end_us), y_at(end_fraction)));
    points
}

/// Clips a line to the horizontal extent of `area`.
pub(super) fn clip_horizontally(from: Point, to: Point, area: Rect) -> Option<(Point, Point)> {
    if to.x < area.x || from.x > area.right() {
        return None;
    }
    let width = to.x - from.x;
    let at = |x: f64| if width > 0.0 { from.lerp(to, (x - from.x) / width) } else { from };
    let start = if from.x < area.x { at(area.x) } else { from };
    let end = if to.x > area.right() { at(area.right()) } else { to };
    Some((start, end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_clipped_to_the_window() {
        let area = Rect::new(10.0, 0.0, 80.0, 50.0);
        let line = |from: (f64, f64), to: (f64, f64)| {
            clip_horizontally(Point::new(from.0, from.1), Point::new(to.0, to.1), area)
                .map(|(a, b)| ((a.x, a.y), (b.x, b.y)))
        };
        assert_eq!(line((20.0, 0.0), (30.0, 10.0)), Some(((20.0, 0.0), (30.0, 10.0))));
        assert_eq!(line((0.0, 0.0), (20.0, 20.0)), Some(((10.0, 10.0), (20.0, 20.0))));
        assert_eq!(line((80.0, 0.0), (100.0, 20.0)), Some(((80.0, 0.0), (90.0, 10.0))));
        assert_eq!(line((0.0, 0.0), (5.0, 5.0)), None);
        assert_eq!(line((95.0, 0.0), (99.0, 5.0)), None);
        assert_eq!(line((50.0, 0.0), (50.0, 9.0)), Some(((50.0, 0.0), (50.0, 9.0))));
    }
}
