//! Moves dragged nodes, with their data, after the lab has drawn them in their default places.

use faultscope_core::NodeId;
use faultscope_lab::diagram::Diagram;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style};

/// Moves each dragged node as near to its requested position as it can go without covering anything.
pub(super) fn apply(diagram: &mut Diagram<'_>) {
    for &(id, x, y) in &diagram.options.dragged {
        let Some(origin) = diagram.placement(id).map(|placement| placement.bounds.center()) else { continue };
        let requested = diagram.scene.viewport().at(f64::from(x) / 1000.0, f64::from(y) / 1000.0);
        let Some(offset) = nearest_free_offset(diagram, id, requested - origin) else { continue };
        let target = HitTarget::Node(id.code());
        for mark in diagram.scene.marks_mut().filter(|mark| mark.hit_target == target) {
            mark.transform(1.0, offset);
        }
        for placement in diagram.placements.iter_mut().filter(|placement| placement.id == id) {
            placement.bounds = placement.bounds.translated(offset);
        }
        for (rect, _) in diagram.occupied.iter_mut().filter(|(_, owner)| *owner == Some(id)) {
            *rect = rect.translated(offset);
        }
        for (rect, _) in diagram.panels.iter_mut().filter(|(_, owner)| *owner == id) {
            *rect = rect.translated(offset);
        }
        for hotspot in diagram.hotspots.iter_mut().filter(|hotspot| hotspot.owner == Some(id)) {
            hotspot.bounds = hotspot.bounds.translated(offset);
        }
        // The default place may be meaningful, such as a position on a ring or inside a site.
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::None);
        pen.line(origin, origin + offset, Style::stroke(ColorToken::Rule, 1.0).dashed(1.0, 4.0));
        pen.circle(origin, 2.5, Style::fill(ColorToken::Rule));
    }
}

/// Returns the offset nearest to `requested` at which a node and its data are in view and cover nothing.
fn nearest_free_offset(diagram: &Diagram<'_>, id: NodeId, requested: Point) -> Option<Point> {
    let marks = diagram.scene.marks().filter(|mark| mark.hit_target == HitTarget::Node(id.code()));
    let extent = marks.map(faultscope_scene::Mark::bounds).reduce(Rect::union)?;
    let bodies = diagram.placements.iter().map(|placement| (placement.bounds, Some(placement.id)));
    let (mut own, mut obstacles): (Vec<Rect>, Vec<Rect>) = (Vec::new(), Vec::new());
    for (rect, owner) in bodies.chain(diagram.occupied.iter().copied()) {
        let list = if owner == Some(id) { &mut own } else { &mut obstacles };
        if !list.iter().any(|known| known.contains_rect(rect)) {
            list.push(rect);
        }
    }
    let view = diagram.scene.viewport().inset(2.0, 2.0);
    let in_view = |offset: Point| extent.translated(offset).moved_into(view).center() - extent.center();
    let is_free = |offset: &Point| {
        let mut near =
            obstacles.iter().filter(|other| other.intersects(extent.translated(*offset).inflated(8.0)));
        !near.any(|other| own.iter().any(|rect| rect.translated(*offset).intersects(*other)))
    };
    let requested = in_view(requested);
    let ring =
        |ring: u32| (0..24).map(move |step| requested.polar(f64::from(ring) * 8.0, f64::from(step) / 24.0));
    (0..30).flat_map(ring).map(in_view).find(is_free)
}
