//! Lays out a cluster as the labs do: round servers at the edge of a disc, each within the arc of its timer.

use faultscope_scene::{ColorToken, Point, Rect, Style};

use super::{Block, Painter};
use crate::figure::Ring;

/// The greatest radius of the disc, in pixels.
const MAX_RADIUS: f64 = 200.0;
/// The distance between a server and its timer, in pixels.
const TIMER_GAP: f64 = 7.0;

pub(super) fn draw(painter: &mut Painter, cluster: &Ring, area: Rect) -> f64 {
    let diameter = 5.2 * f64::from(painter.font_size);
    let timer_radius = diameter / 2.0 + TIMER_GAP;
    let reach = timer_radius + TIMER_GAP;
    let radius = (area.width / 2.0 - reach).min(MAX_RADIUS);
    let center = area.center() + Point::new(0.0, radius + reach);
    painter.pen().circle(center, radius, Style::fill(ColorToken::Paper));
    let mut bottom = center.y + radius;
    for (degrees, item) in &cluster.points {
        let at = center.polar(radius, f64::from(*degrees) / 360.0);
        painter.pen().circle(at, reach, Style::fill(ColorToken::Sheet));
        if let Some(percent) = item.timer_percent {
            let mut pen = painter.pen();
            pen.circle(at, timer_radius, Style::stroke(ColorToken::Hair, 4.0));
            pen.arc(at, timer_radius, 0.0, percent as f64 / 100.0, Style::stroke(item.tint.stroke(), 4.0));
        }
        let block = Block { width: diameter, height: diameter, ..painter.measure(item, diameter) };
        painter.item(item, &block, at);
        bottom = bottom.max(at.y + reach);
    }
    bottom
}
