//! Writes the name of a partition beside its border.
//!
//! Places are tried at several offsets from points along the border. The first that covers nothing is taken.

use faultscope_lab::diagram::{Diagram, font};
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, Point, Rect, Segment, Shape, Style, flatten};
use faultscope_sim::NetworkPartition;

use super::{PartitionShape, Side};
use crate::strings;

/// The greatest distance between two places along a border at which its label is tried, in pixels.
const LABEL_PITCH: f64 = 16.0;

/// Names the partition beside its `border`, where the label covers nothing. Returns whether there is such a place.
pub(super) fn draw_label(
    diagram: &mut Diagram<'_>,
    partition: &NetworkPartition,
    border: &[Segment],
    shapes: &[PartitionShape],
) -> bool {
    let content =
        diagram.localize(if partition.one_way { strings::ONE_WAY_PARTITION } else { strings::PARTITION });
    let font = font::BODY.bold().middle();
    let Some(bounds) = label_place(diagram, border, shapes, font.width_of(content)) else { return false };
    diagram.occupied.push((bounds, None));
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Partition(partition.id));
    pen.rect(bounds, 3.0, Style::fill(ColorToken::Sheet));
    pen.text(bounds.center() + Point::new(0.0, 3.9), content, font, Style::fill(ColorToken::Danger));
    true
}

/// Returns a free place beside `border` for a label that is `width` pixels wide.
fn label_place(
    diagram: &Diagram<'_>,
    border: &[Segment],
    shapes: &[PartitionShape],
    width: f64,
) -> Option<Rect> {
    let view = diagram.scene.viewport().inset(2.0, 2.0);
    let anchors = points_along(border);
    // The gap keeps the label clear of the crosses of lost messages.
    let beside = width / 2.0 + 12.0;
    let offsets =
        [(0.0, 18.0), (0.0, -18.0), (beside, 0.0), (-beside, 0.0), (0.0, 36.0), (0.0, -36.0), (0.0, -14.0)];
    // A place within a panel is the last resort, because the panel's contents may need it later.
    let mut in_panel = None;
    for (x, y) in offsets {
        for &anchor in &anchors {
            let bounds = Rect::from_center(anchor + Point::new(x, y), width, 15.0).moved_into(view);
            if !is_free_for_label(diagram, shapes, bounds) {
                continue;
            }
            if !diagram.panels.iter().any(|(panel, _)| panel.intersects(bounds)) {
                return Some(bounds);
            }
            in_panel.get_or_insert(bounds);
        }
    }
    in_panel
}

/// Returns points on `border` that are at most [`LABEL_PITCH`] apart.
fn points_along(border: &[Segment]) -> Vec<Point> {
    let mut points = Vec::new();
    flatten(border, |from, to| {
        let count = (from.distance(to) / LABEL_PITCH) as u32 + 1;
        points.extend((0..count).map(|index| from.lerp(to, (f64::from(index) + 0.5) / f64::from(count))));
    });
    points
}

fn is_free_for_label(diagram: &Diagram<'_>, shapes: &[PartitionShape], bounds: Rect) -> bool {
    let scene = &diagram.scene;
    diagram.is_free(bounds)
        && !scene.marks().any(|mark| is_on_node(bounds, mark))
        && !scene.layer(Layer::Links).iter().any(|mark| is_on_outline(bounds, mark))
        && !shapes.iter().filter_map(|shape| shape.side.as_ref()).any(|side| is_on_border(bounds, side))
        && !scene.marks().any(|mark| is_on_ring(bounds, mark))
}

fn is_on_node(bounds: Rect, mark: &Mark) -> bool {
    match (mark.hit_target, &mark.shape) {
        (HitTarget::Node(_), Shape::Rect { rect, .. }) => rect.intersects(bounds),
        _ => false,
    }
}

/// Returns whether `mark` is a rectangle whose outline runs through `bounds`.
fn is_on_outline(bounds: Rect, mark: &Mark) -> bool {
    let Shape::Rect { rect, .. } = mark.shape else { return false };
    mark.style.stroke.is_some() && rect.intersects(bounds) && !rect.contains_rect(bounds)
}

/// Returns whether the border of `side` runs between the centre of `bounds` and a point on its top or bottom edge.
fn is_on_border(bounds: Rect, side: &Side) -> bool {
    let is_inside = side.contains(bounds.center());
    let padded = bounds.inflated(3.0);
    let is_across = |x: f64, y: f64| side.contains(padded.at(x, y)) != is_inside;
    [0.0, 0.25, 0.5, 0.75, 1.0].into_iter().any(|x| is_across(x, 0.0) || is_across(x, 1.0))
}

/// Returns whether `mark` is an arc whose circle runs through `bounds`, which are then partly inside it and partly outside.
fn is_on_ring(bounds: Rect, mark: &Mark) -> bool {
    let Shape::Arc { center, radius, .. } = mark.shape else { return false };
    let reach = bounds.inflated(f64::from(mark.style.width) / 2.0);
    let nearest = Rect::from_center(center, 0.0, 0.0).moved_into(reach).center();
    nearest.distance(center) < radius && reach.corners().iter().any(|corner| corner.distance(center) > radius)
}
