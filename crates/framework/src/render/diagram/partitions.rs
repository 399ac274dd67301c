//! Draws a network partition as one [cut](super::cut) of red dashes, and shades its smaller side. Where no cut
//! separates the sides, the border [goes around](super::enclosure) that side. If the partition leaves other servers
//! connected to both sides, each blocked link gets a bar instead.
//!
//! A partition avoids only nodes and their fixed panels, so it stays in place while the run plays.

mod label;

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_scene::{ColorToken, HitTarget, Layer, Pen, Point, Rect, Segment, Style};
use faultscope_sim::{NetworkPartition, World};

use self::label::draw_label;
use super::cut::Cut;
use super::enclosure::Enclosure;
use super::footprint::Footprint;
use super::route::Route;

/// The largest number of blocked links that get a bar each.
const MAX_BARS: usize = 12;
/// The largest number of arrows that show the direction of a one-way partition along its border.
const MAX_ARROWS: usize = 3;
/// The distance from the enclosed side to the border, in pixels. Messages can be seen to travel that far.
const MARGIN: f64 = 18.0;
/// The distance by which the border extends beyond the outermost nodes, in pixels. Tables and headings lie further out.
const OVERHANG: f64 = 5.0;

/// The depth of the margin of a disc's panel that a cut may use, in pixels.
const PANEL_PADDING_PX: f64 = 2.5;

/// The number of points of a route that are tested to find where it crosses a border.
const CROSSING_SAMPLES: u32 = 64;

/// The area that one side of a partition takes.
enum Side {
    Cut(Cut),
    Enclosed(Rc<Enclosure>),
}

impl Side {
    fn contains(&self, point: Point) -> bool {
        match self {
            Self::Cut(cut) => cut.contains(point),
            Self::Enclosed(enclosure) => enclosure.contains(point),
        }
    }

    /// Returns the line between the sides.
    fn border(&self) -> Vec<Segment> {
        match self {
            Self::Cut(cut) => cut.border(),
            Self::Enclosed(enclosure) => enclosure.border(),
        }
    }
}

/// A partition and the shape that represents it.
pub(super) struct PartitionShape {
    partition: NetworkPartition,
    /// The smaller side, or `None` if the links have bars.
    side: Option<Side>,
}

impl PartitionShape {
    pub(super) fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.partition.blocks(from, to)
    }

    /// Returns the time at which the partition began, in microseconds.
    pub(super) const fn since_us(&self) -> u64 {
        self.partition.since_us
    }

    /// Returns the fraction of a route at which it first crosses the border, or one half if it does not.
    pub(super) fn crossing(&self, route: &Route) -> f64 {
        let Some(side) = &self.side else { return 0.5 };
        let starts_inside = side.contains(route.at(0.0));
        let samples = f64::from(CROSSING_SAMPLES);
        for step in 1..=CROSSING_SAMPLES {
            let fraction = f64::from(step) / samples;
            if side.contains(route.at(fraction)) != starts_inside {
                // The border lies between this sample and the previous one.
                return fraction - 0.5 / samples;
            }
        }
        0.5
    }
}

/// Returns the style of the area. It is not opaque, so that no label takes it for its background.
pub(super) fn wash() -> Style {
    Style::fill(ColorToken::DangerWash).faded(0.7)
}

/// Returns the style of the border.
pub(super) fn stroke() -> Style {
    Style::stroke(ColorToken::Danger, 2.0).dashed(8.0, 6.0)
}

/// Draws the partitions as if the `hidden` nodes did not exist.
pub(super) fn draw(diagram: &mut Diagram<'_>, world: &World, hidden: &[NodeId]) -> Vec<PartitionShape> {
    let mut shapes = Vec::new();
    for partition in world.partitions() {
        let side = smaller_side(diagram, world, partition, hidden);
        shapes.push(PartitionShape { partition: partition.clone(), side });
    }
    // One label explains all partitions of its kind: those in both directions, or those in one.
    let mut is_two_way_labeled = false;
    let mut is_one_way_labeled = false;
    for shape in &shapes {
        let partition = &shape.partition;
        let Some(side) = &shape.side else {
            draw_bars(diagram, partition);
            continue;
        };
        let border = side.border();
        if border.is_empty() {
            continue;
        }
        let is_labeled = if partition.one_way { &mut is_one_way_labeled } else { &mut is_two_way_labeled };
        if !*is_labeled {
            *is_labeled = draw_label(diagram, partition, &border, &shapes);
        }
        draw_area(diagram, shape, border);
    }
    shapes
}

/// Returns the area of the side with fewer servers, unless only a few links are blocked.
fn smaller_side(
    diagram: &Diagram<'_>,
    world: &World,
    NetworkPartition { from, to, .. }: &NetworkPartition,
    hidden: &[NodeId],
) -> Option<Side> {
    let is_partial = world.servers().any(|server| !from.contains(&server.id) && !to.contains(&server.id));
    if is_partial && from.len() * to.len() <= MAX_BARS {
        return None;
    }
    let servers = |side: &[NodeId]| side.iter().filter(|id| !id.is_client()).count();
    let side = if servers(from) <= servers(to) { from } else { to };
    let (inside, outside) = footprints(diagram, side, hidden, PanelMargins::Included);
    let used = inside.iter().chain(&outside).map(Footprint::bounds).reduce(Rect::union)?;
    let frame = used.inflated(OVERHANG).intersection(diagram.scene.viewport().inset(3.0, 3.0))?;
    let cut = if diagram.encloses_partitions {
        None
    } else {
        let (inside, outside) = footprints(diagram, side, hidden, PanelMargins::Excluded);
        Cut::between(&inside, &outside, frame)
    };
    Some(match cut {
        Some(cut) => Side::Cut(cut),
        None => Side::Enclosed(Enclosure::cached(inside, outside, MARGIN, frame)),
    })
}

/// Whether the empty margins and corners of a disc's panels count as space that it takes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PanelMargins {
    Included,
    Excluded,
}

/// Returns the space that the nodes of a `side` take with their panels, and that of the others. A panel is an area that
/// is set aside for a node's captions and data.
fn footprints(
    diagram: &Diagram<'_>,
    side: &[NodeId],
    hidden: &[NodeId],
    margins: PanelMargins,
) -> (Vec<Footprint>, Vec<Footprint>) {
    let mut inside = Vec::new();
    let mut outside = Vec::new();
    let mut add = |id: NodeId, bounds: Rect, is_round: bool| {
        let footprints = if side.contains(&id) { &mut inside } else { &mut outside };
        if !hidden.contains(&id) {
            footprints.push(Footprint::new(bounds, is_round));
        }
    };
    for body in &diagram.placements {
        add(body.id, body.bounds, body.is_round);
    }
    for &(panel, id) in &diagram.panels {
        // No border could pass between a panel and another node that stands within it.
        let covers = |other: &NodePlacement| other.id != id && panel.contains(other.bounds.center());
        if diagram.placements.iter().any(covers) {
            continue;
        }
        match diagram.placement(id) {
            Some(disc) if margins == PanelMargins::Excluded && disc.is_round => {
                // A panel that is centred above a disc is drawn as an arch around it, so its corners are empty.
                let offset = panel.center() - disc.bounds.center();
                let is_arch = offset.x.abs() < 1.0 && offset.y < 0.0;
                add(id, panel.inset(PANEL_PADDING_PX, PANEL_PADDING_PX), is_arch);
            }
            _ => add(id, panel, false),
        }
    }
    (inside, outside)
}

/// Shades the smaller side and draws its `border`, with arrows if only one direction is blocked.
fn draw_area(diagram: &mut Diagram<'_>, shape: &PartitionShape, border: Vec<Segment>) {
    let partition = &shape.partition;
    let target = HitTarget::Partition(partition.id);
    // The wash is not a hit target, so that a click on it still reaches the diagram.
    let mut pen = diagram.scene.pen(Layer::Links, HitTarget::None);
    match &shape.side {
        Some(Side::Cut(cut)) => pen.polyline(cut.corners(), true, wash()),
        _ => pen.path(border.clone(), wash()),
    };
    diagram.scene.pen(Layer::Partitions, target).path(border, stroke());
    if !partition.one_way {
        return;
    }
    for (from, to) in links(partition).take(MAX_ARROWS) {
        let Some(route) = Route::between(diagram, from, to) else { continue };
        let (at, direction) = place_on(diagram, &route, shape.crossing(&route));
        draw_blocked_arrow(&mut diagram.scene.pen(Layer::Partitions, target), at, direction);
    }
}

/// Returns each pair of nodes that the partition separates.
fn links(partition: &NetworkPartition) -> impl Iterator<Item = (NodeId, NodeId)> {
    partition.from.iter().flat_map(|&from| partition.to.iter().map(move |&to| (from, to)))
}

/// Returns the point at a fraction of a route, with room for an arrow around it, and the route's direction there.
fn place_on(diagram: &Diagram<'_>, route: &Route, progress: f64) -> (Point, Point) {
    let at = Rect::from_center(route.at(progress), 44.0, 44.0).moved_into(diagram.scene.viewport()).center();
    (at, route.heading(progress))
}

/// Draws each blocked link as a dashed line with a bar across its middle.
fn draw_bars(diagram: &mut Diagram<'_>, partition: &NetworkPartition) {
    for (from, to) in links(partition) {
        let Some(route) = Route::between(diagram, from, to) else { continue };
        let (middle, direction) = place_on(diagram, &route, 0.5);
        let half = direction.perpendicular() * 10.0;
        let mut pen = diagram.scene.pen(Layer::Partitions, HitTarget::Partition(partition.id));
        route.draw(&mut pen, 0.0..1.0, Style::stroke(ColorToken::Danger, 1.0).dashed(2.0, 4.0));
        pen.line(middle + half, middle - half, Style::stroke(ColorToken::Danger, 3.0));
        if partition.one_way {
            draw_blocked_arrow(&mut pen, middle, direction);
        }
    }
}

/// Draws an arrow that ends at a one-way partition, to show the blocked direction.
fn draw_blocked_arrow(pen: &mut Pen<'_>, at: Point, direction: Point) {
    let tail = at - direction * 16.0;
    let tip = at - direction * 2.0;
    pen.line(tail, tip, Style::stroke(ColorToken::Danger, 2.0));
    pen.arrowhead(tail, tip, 9.0, 9.0, Style::fill(ColorToken::Danger));
}
