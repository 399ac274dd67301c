//! Draws a network partition as a dashed line between its sides or, if no straight line separates them, as a
//! bar on each blocked link.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle, unit_vector};
use faultscope_sim::{NetworkPartition, World};

use crate::lab::appearance::{Diagram, NodePlacement, ScreenClass};
use crate::lab::units::format_millis;
use crate::strings;

/// A partition and the line that separates its sides, if one exists.
pub(super) struct PartitionLine {
    /// A point on the line and the line's direction.
    line: Option<(Point, Point)>,
    partition: NetworkPartition,
}

impl PartitionLine {
    /// Returns the fraction of the path from `start` to `end` at which it crosses the line, or one half if
    /// there is no line.
    pub(super) fn crossing(&self, start: Point, end: Point) -> f64 {
        let Some((origin, direction)) = self.line else { return 0.5 };
        let normal = direction.perpendicular();
        let dot = |a: Point, b: Point| a.x * b.x + a.y * b.y;
        let delta = dot(end - start, normal);
        if delta.abs() < 1e-9 { 0.5 } else { (dot(origin - start, normal) / delta).clamp(0.05, 0.95) }
    }

    pub(super) fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.partition.blocks(from, to)
    }
}

pub(super) fn draw(diagram: &mut Diagram<'_>, world: &World) -> Vec<PartitionLine> {
    let lines: Vec<PartitionLine> = world
        .partitions()
        .iter()
        .map(|partition| PartitionLine {
            line: separating_line(diagram, world, partition),
            partition: partition.clone(),
        })
        .collect();
    for line in &lines {
        match line.line {
            Some((origin, direction)) => draw_line(diagram, &line.partition, origin, direction),
            None => draw_bars(diagram, &line.partition),
        }
    }
    lines
}

/// Finds a straight line between the two sides that has a wide gap and crosses no nodes and few labels. There
/// is none if a server belongs to neither side.
fn separating_line(
    diagram: &Diagram<'_>,
    world: &World,
    partition: &NetworkPartition,
) -> Option<(Point, Point)> {
    let is_in = |group: &[NodeId], placement: &&NodePlacement| group.contains(&placement.id);
    let discs = |group: &[NodeId]| -> Vec<(Point, f64)> {
        let placements = diagram.placements.iter().filter(|placement| is_in(group, placement));
        placements.map(|placement| (placement.center, placement.radius)).collect()
    };
    let (left, right) = (discs(&partition.from), discs(&partition.to));
    let is_outside = |id: NodeId| !partition.from.contains(&id) && !partition.to.contains(&id);
    if left.is_empty() || right.is_empty() || world.servers().any(|server| is_outside(server.id)) {
        return None;
    }
    let others = diagram.placements.iter().filter(|placement| is_outside(placement.id));
    let others: Vec<(Point, f64)> = others.map(|placement| (placement.center, placement.radius)).collect();
    let mut best: Option<(f64, Point, Point)> = None;
    for step in 0..72 {
        let normal = unit_vector(f64::from(step) / 72.0);
        let project = |point: &Point| point.x * normal.x + point.y * normal.y;
        let near = left.iter().map(|(at, radius)| project(at) + radius).fold(f64::NEG_INFINITY, f64::max);
        let far = right.iter().map(|(at, radius)| project(at) - radius).fold(f64::INFINITY, f64::min);
        let offset = f64::midpoint(near, far);
        if far - near < 4.0 || others.iter().any(|(at, radius)| (project(at) - offset).abs() < *radius) {
            continue;
        }
        let (origin, direction) = line_at(diagram.center, normal, offset);
        let score = far - near - CROSSING_COST * count_crossings(diagram, origin, direction) as f64;
        if best.is_none_or(|(best_score, ..)| score > best_score) {
            best = Some((score, origin, direction));
        }
    }
    best.map(|(_, origin, direction)| (origin, direction))
}

/// The penalty for crossing one label, in pixels of gap.
const CROSSING_COST: f64 = 60.0;

/// Returns the line with this normal and offset, as its point nearest the centre and its direction.
fn line_at(middle: Point, normal: Point, offset: f64) -> (Point, Point) {
    let shift = offset - (middle.x * normal.x + middle.y * normal.y);
    (middle + normal * shift, normal.perpendicular())
}

/// Counts the occupied areas that a line crosses.
fn count_crossings(diagram: &Diagram<'_>, origin: Point, direction: Point) -> usize {
    let normal = direction.perpendicular();
    let side = |corner: Point| (corner - origin).x * normal.x + (corner - origin).y * normal.y;
    let is_crossed = |rect: &&Rect| {
        let sides = rect.corners().map(side);
        sides.iter().any(|&side| side > 0.0) && sides.iter().any(|&side| side < 0.0)
    };
    diagram.occupied.iter().filter(is_crossed).count()
}

fn draw_line(diagram: &mut Diagram<'_>, partition: &NetworkPartition, origin: Point, direction: Point) {
    let margin = if diagram.options.class == ScreenClass::Miniature { 8.0 } else { 22.0 };
    let (mut from, mut to) = clip(origin, direction, diagram.options.width, diagram.options.height, margin);
    if from.y > to.y {
        (from, to) = (to, from);
    }
    let normal = direction.perpendicular();
    let mut pen = diagram.scene.pen(Layer::Partitions, HitTarget::Partition(partition.id));
    pen.line(from, to, Style::stroke(ColorToken::Danger, 2.0).dashed(8.0, 6.0));
    for end in [from, to] {
        pen.line(end + normal * 6.0, end - normal * 6.0, Style::stroke(ColorToken::Danger, 2.0));
    }
    if partition.one_way {
        let side = partition
            .from
            .iter()
            .find_map(|&id| diagram.placement(id))
            .map_or(origin, |placement| placement.center - origin);
        let towards = if side.x * normal.x + side.y * normal.y > 0.0 { normal * -1.0 } else { normal };
        for fraction in [0.12, 0.5, 0.88] {
            draw_blocked_arrow(diagram, partition, from.lerp(to, fraction), towards);
        }
    }
    if diagram.options.class == ScreenClass::Miniature {
        return;
    }
    let since = format_millis(partition.since_us);
    let text = if partition.one_way { strings::ONE_WAY_PARTITION_SINCE } else { strings::PARTITION_SINCE };
    let content = text.fill(diagram.options.lang, &[("since", &since)]);
    let font = TextStyle::sans(12.0).bold().middle();
    let half = font.width_of(&content) / 2.0 + 4.0;
    let x = from.x.clamp(half, (diagram.options.width - half).max(half));
    let candidates = [
        Point::new(x, from.y - 8.0),
        Point::new((x + half + 12.0).min(diagram.options.width - half), from.y + 14.0),
        Point::new((x - half - 12.0).max(half), from.y + 14.0),
        Point::new(to.x.clamp(half, (diagram.options.width - half).max(half)), to.y + 16.0),
    ];
    diagram.try_draw_label(
        &candidates,
        &content,
        font,
        ColorToken::Danger,
        HitTarget::Partition(partition.id),
    );
}

/// Clips a line to the diagram's margins.
fn clip(origin: Point, direction: Point, width: f64, height: f64, margin: f64) -> (Point, Point) {
    let (mut first, mut last) = (f64::NEG_INFINITY, f64::INFINITY);
    for (start, delta, end) in [(origin.x, direction.x, width), (origin.y, direction.y, height)] {
        if delta.abs() > 1e-9 {
            let (a, b) = ((margin - start) / delta, (end - margin - start) / delta);
            first = first.max(a.min(b));
            last = last.min(a.max(b));
        }
    }
    (origin + direction * first.min(last), origin + direction * last.max(first))
}

fn draw_bars(diagram: &mut Diagram<'_>, partition: &NetworkPartition) {
    for &from in &partition.from {
        for &to in &partition.to {
            let (Some(start), Some(end)) = (diagram.placement(from), diagram.placement(to)) else { continue };
            let middle = start.center.lerp(end.center, 0.5);
            let delta = start.center.direction(end.center);
            let half = delta.perpendicular() * 10.0;
            let mut pen = diagram.scene.pen(Layer::Partitions, HitTarget::Partition(partition.id));
            pen.line(middle + half, middle - half, Style::stroke(ColorToken::Danger, 3.0));
            if partition.one_way {
                draw_blocked_arrow(diagram, partition, middle, delta);
            }
        }
    }
}

/// Draws an arrow that ends at a one-way partition, to show the blocked direction.
fn draw_blocked_arrow(diagram: &mut Diagram<'_>, partition: &NetworkPartition, at: Point, towards: Point) {
    let (tail, tip) = (at + towards * -18.0, at + towards * -2.0);
    let mut pen = diagram.scene.pen(Layer::Partitions, HitTarget::Partition(partition.id));
    pen.line(tail, tip, Style::stroke(ColorToken::Danger, 2.0)).arrowhead(
        tail,
        tip,
        9.0,
        9.0,
        Style::fill(ColorToken::Danger),
    );
}
