//! Node layout. Positions are computed for each screen size rather than scaled.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_scene::{Point, Rect};
use faultscope_sim::World;

use super::large_cluster;
use crate::lab::appearance::{
    BLOCKED_RING_OFFSET, Diagram, MAX_RIM, MIN_LABELED_RADIUS, NodeLayout, NodePlacement, ScreenClass, Side,
    radius_within,
};

/// Computes the placement of every node.
pub(super) fn arrange(diagram: &mut Diagram<'_>, layout: &NodeLayout, world: &World) {
    let servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let clients: Vec<NodeId> = world.clients().map(|node| node.id).collect();
    let lines = client_lines(diagram, clients.len());
    let area = server_area(diagram, lines);
    diagram.servers_left = area.x;
    if needs_grid(diagram, area, layout, servers.len()) || clients.len() > MAX_SEPARATE_CLIENTS {
        place_in_grid(diagram, world);
        return;
    }
    match layout {
        NodeLayout::Circle => place_on_ellipse(diagram, area, &servers, None),
        NodeLayout::Star(hub) => place_on_ellipse(diagram, area, &servers, Some(*hub)),
        NodeLayout::Ring(turns) => place_on_ring(diagram, area, &servers, turns),
    }
    place_clients(diagram, &clients, lines, matches!(layout, NodeLayout::Star(_)));
    sort_by_key(&mut diagram.placements, |placement| placement.id);
    if !diagram.options.dragged.is_empty() {
        apply_drags(diagram, matches!(layout, NodeLayout::Ring(_)));
    }
}

/// The client count above which all nodes share one grid.
const MAX_SEPARATE_CLIENTS: usize = 24;

/// Returns whether `count` servers on an ellipse would be too small for their names.
fn needs_grid(diagram: &Diagram<'_>, area: Rect, layout: &NodeLayout, count: usize) -> bool {
    match layout {
        // Ring positions are meaningful, so keep the ring for as long as possible.
        NodeLayout::Ring(_) => count > 200,
        _ => {
            count > 9
                && ellipse_radius(area, count) < MIN_LABELED_RADIUS
                && diagram.options.class != ScreenClass::Miniature
        }
    }
}

/// Returns the radius at which `count` discs and their arcs fit on an ellipse in `area`.
fn ellipse_radius(area: Rect, count: usize) -> f64 {
    let spacing = 0.9 * (area.width + area.height) / count as f64;
    (spacing * 0.36).min(spacing / 2.0 - MAX_RIM - 1.0)
}

fn place_in_grid(diagram: &mut Diagram<'_>, world: &World) {
    let margin = if diagram.options.class == ScreenClass::Miniature { 4.0 } else { 20.0 };
    let area = Rect::new(
        margin,
        margin,
        diagram.options.width - 2.0 * margin,
        diagram.options.height - 2.0 * margin,
    );
    let nodes: Vec<(NodeId, u16)> = world.nodes().map(|node| (node.id, node.zone)).collect();
    large_cluster::layout_grid(diagram, area, &nodes);
    sort_by_key(&mut diagram.placements, |placement| placement.id);
    if !diagram.options.dragged.is_empty() {
        apply_drags(diagram, false);
    }
}

fn server_radius(diagram: &Diagram<'_>, count: usize) -> f64 {
    match (diagram.options.class, count) {
        (ScreenClass::Miniature, 0..=5) => 13.0,
        (ScreenClass::Miniature, _) => 9.0,
        (ScreenClass::Phone, 0..=5) => 28.0,
        (ScreenClass::Phone, 6..=9) => 17.0,
        (_, 0..=5) => 34.0,
        (_, 6..=7) => 30.0,
        (_, 8..=9) => 26.0,
        (_, count) => {
            let area = Rect::new(0.0, 0.0, diagram.options.width, diagram.options.height);
            ellipse_radius(area, count).clamp(2.0, 22.0)
        }
    }
}

fn client_radius(diagram: &Diagram<'_>) -> f64 {
    match diagram.options.class {
        ScreenClass::Miniature => 7.0,
        ScreenClass::Phone => 16.0,
        _ => 20.0,
    }
}

/// The distance between the two lines of clients, in pixels.
const CLIENT_LINE_GAP: f64 = 42.0;

/// Returns the number of client lines: two staggered ones if one leaves no space for names.
fn client_lines(diagram: &Diagram<'_>, count: usize) -> usize {
    let fits_names =
        |lines| client_radius_at(diagram, client_pitch(diagram, count), lines) >= MIN_LABELED_RADIUS;
    match count {
        0 => 0,
        _ if diagram.options.class == ScreenClass::Miniature => 0,
        _ if fits_names(1) || !fits_names(2) => 1,
        _ => 2,
    }
}

/// Returns the distance between consecutive clients along their line.
fn client_pitch(diagram: &Diagram<'_>, count: usize) -> f64 {
    let count = count.max(1) as f64;
    if !diagram.options.is_wide() {
        return diagram.options.width / count;
    }
    // A short diagram uses smaller top and bottom margins.
    let short = (diagram.options.height - 64.0).min(count * UNLABELED_CLIENT_HEIGHT);
    (diagram.options.height - 120.0).max(short).min(count * 110.0) / count
}

/// Returns the largest radius at which clients do not overlap.
fn client_radius_at(diagram: &Diagram<'_>, pitch: f64, lines: usize) -> f64 {
    let nearest = if lines < 2 { pitch } else { (2.0 * pitch).min(pitch.hypot(CLIENT_LINE_GAP)) };
    radius_within(nearest / 2.0 - 1.0).min(client_radius(diagram))
}

/// Returns the bottom edge of the node area.
fn bottom(diagram: &Diagram<'_>) -> f64 {
    diagram.bottom_area.map_or(diagram.options.height, |below| below.y)
}

/// Returns the area left by the clients, which form a left column or, in a narrow diagram, a bottom row.
fn server_area(diagram: &Diagram<'_>, client_lines: usize) -> Rect {
    let (width, height) = (diagram.options.width, bottom(diagram));
    let more = client_lines.saturating_sub(1) as f64 * CLIENT_LINE_GAP;
    if client_lines == 0 {
        Rect::new(0.0, 0.0, width, height)
    } else if diagram.options.is_wide() {
        let column = 84.0 + more;
        Rect::new(column, 0.0, width - column, height)
    } else {
        let row = 2.0 * (client_radius(diagram) + MAX_RIM) + 16.0 + more;
        Rect::new(0.0, 0.0, width, height - row)
    }
}

/// The width for a strip and labels beside a node in a wide diagram.
const SIDE_LABEL_WIDTH: f64 = 186.0;
/// The width for an unlabelled strip and short labels beside a node in a wide diagram.
const COMPACT_LABEL_WIDTH: f64 = 120.0;
/// The minimum horizontal semi-axis, in node radii, for using [`SIDE_LABEL_WIDTH`].
const MIN_X_RADII: f64 = 3.4;
/// The height for a strip and labels above or below a node in a narrow diagram.
const STACKED_LABEL_HEIGHT: f64 = 68.0;
/// The minimum vertical semi-axis, in node radii, for six or more nodes, or five around a hub.
const MIN_Y_RADII: f64 = 3.6;
/// The minimum vertical semi-axis for five nodes in a narrow, short diagram.
const MIN_Y_RADII_NARROW: f64 = 2.7;
/// The minimum vertical semi-axis for eight or more nodes.
const MIN_Y_RADII_MANY: f64 = 4.4;
/// The width for badges and the height for labels of a node around a hub.
const CORNER_MARGINS: (f64, f64) = (76.0, 76.0);

/// The minimum and maximum width for a strip and labels beside a node in a narrow diagram.
const NARROW_LABEL_WIDTHS: (f64, f64) = (96.0, 110.0);
/// The margin for a disc's decorations at the edge of a narrow diagram.
const BARE_MARGIN: f64 = MAX_RIM + 8.0;
/// The minimum radius that fits an epoch label below the name.
const MIN_EPOCH_RADIUS: f64 = 22.0;

/// The layout of a narrow diagram that is too short for stacked labels and puts them at the sides.
#[derive(Clone, Copy)]
struct ShortLayout {
    /// Whether nodes are rotated by half a step, so that none is directly above another.
    is_rotated: bool,
    /// The space above the first node.
    above: f64,
    /// The space for labels on each side.
    side: f64,
}

/// Chooses the largest radius, and the layout, that leave space for labels with up to seven nodes in a narrow
/// diagram.
fn fit_narrow(
    diagram: &Diagram<'_>,
    area: Rect,
    count: usize,
    has_hub: bool,
    radius: f64,
) -> (f64, Option<ShortLayout>) {
    let is_wide = diagram.options.width >= 1.5 * diagram.options.height;
    let (spacing, min) = match count {
        6.. => (MIN_Y_RADII, MIN_LABELED_RADIUS),
        5 if !is_wide => (MIN_Y_RADII_NARROW, MIN_EPOCH_RADIUS),
        _ => (1.8, MIN_EPOCH_RADIUS),
    };
    let fitting = |above: f64, below: f64| (area.height - above - below) / (2.0 + spacing * 1.8);
    let is_rotated = !has_hub && count.is_multiple_of(2) && (count > 4 || is_wide);
    if !is_rotated && fitting(STACKED_LABEL_HEIGHT, STACKED_LABEL_HEIGHT) >= min {
        return (radius.min(fitting(STACKED_LABEL_HEIGHT, STACKED_LABEL_HEIGHT)), None);
    }
    let has_labels_above =
        !is_rotated && !has_hub && fitting(STACKED_LABEL_HEIGHT, BARE_MARGIN) >= MIN_LABELED_RADIUS;
    let above = if has_labels_above { STACKED_LABEL_HEIGHT } else { BARE_MARGIN };
    let min = radius.min(fitting(above, BARE_MARGIN).max(MIN_LABELED_RADIUS));
    // If labels do not fit at the sides either, keep the node size and let labels be omitted.
    let side = (0.24 * area.width).clamp(NARROW_LABEL_WIDTHS.0, NARROW_LABEL_WIDTHS.1);
    let fits = area.width / 2.0 - min - side >= spacing * min;
    if fits { (min, Some(ShortLayout { is_rotated, above, side })) } else { (radius, None) }
}

fn place_on_ellipse(diagram: &mut Diagram<'_>, area: Rect, servers: &[NodeId], hub: Option<NodeId>) {
    // Cap the radius so that two stacked nodes and their arcs stay in view.
    let max_radius = if diagram.options.class == ScreenClass::Miniature {
        f64::INFINITY
    } else {
        (area.height / 2.0 - MAX_RIM) / 2.6
    };
    let radius = server_radius(diagram, servers.len()).min(max_radius);
    let is_wide = diagram.options.is_wide();
    let is_mini = diagram.options.class == ScreenClass::Miniature;
    let around: Vec<NodeId> = servers.iter().copied().filter(|&id| Some(id) != hub).collect();
    let max = if hub.is_some() { 4 } else { 7 };
    let (radius, short) = match around.len() <= max && !is_wide && !is_mini {
        true => fit_narrow(diagram, area, around.len(), hub.is_some(), radius),
        false => (radius, None),
    };
    let is_tight = is_wide && area.width / 2.0 - radius - SIDE_LABEL_WIDTH < MIN_X_RADII * radius;
    // Stacked labels keep links long around a hub, and save width if there are few nodes. With many nodes,
    // use shorter strips instead.
    diagram.shifts_labels_outward = is_tight && hub.is_none() && servers.len() <= 5;
    let is_stacked = !is_wide || diagram.shifts_labels_outward || (hub.is_some() && around.len() <= 4);
    diagram.is_compact = is_tight && !is_stacked;
    let (margin_x, margin_y) = match (short, is_mini, is_wide) {
        (Some(short), ..) => (radius + short.side, radius + BARE_MARGIN),
        (_, _, true) if is_stacked => (radius + CORNER_MARGINS.0, radius + CORNER_MARGINS.1),
        (_, true, _) => (radius + 46.0, radius + 8.0),
        (_, _, true) if servers.len() > 9 => (radius + MAX_RIM + 12.0, radius + 34.0),
        (_, _, true) if diagram.is_compact => (radius + COMPACT_LABEL_WIDTH, radius + 60.0),
        (_, _, true) => (radius + SIDE_LABEL_WIDTH, radius + 34.0),
        (_, _, false) => (radius + 22.0, radius + STACKED_LABEL_HEIGHT),
    };
    // Up to four nodes around a hub go in the corners instead of on the inscribed ellipse.
    let spread = if hub.is_some() && around.len() <= 4 { std::f64::consts::SQRT_2 } else { 1.0 };
    let shift = if short.is_some_and(|short| short.is_rotated) { 0.5 / around.len() as f64 } else { 0.0 };
    let units: Vec<Point> = (0..around.len())
        .map(|index| {
            faultscope_scene::unit_vector(angle_in_turns(index, around.len(), hub.is_some()) + shift)
        })
        .collect();
    // Stretch a rotated layout to the full width.
    let widest = units.iter().map(|unit| unit.x.abs()).fold(0.0, f64::max);
    let spread_x = if shift > 0.0 && widest > 0.0 { 1.0 / widest } else { spread };
    let radius_x = (area.width / 2.0 - margin_x).max(radius * 1.6) * spread_x;
    // An odd node count extends further up than down, so shift and stretch the ellipse to fill the area.
    let (top, bottom) = match hub {
        Some(_) => (-1.0, 1.0),
        None => {
            units.iter().fold((0.0_f64, 0.0_f64), |(top, bottom), unit| (top.min(unit.y), bottom.max(unit.y)))
        }
    };
    // The top node may need more space than the bottom one.
    let more_above = short.map_or(0.0, |short| short.above - BARE_MARGIN);
    let reach_y = |margin_y: f64| (area.height - more_above - 2.0 * margin_y) / (bottom - top).max(1.0);
    // With many nodes in a short diagram, omit labels rather than overlap nodes.
    let spacing = match around.len() {
        _ if is_wide || is_mini => 0.0,
        8.. => MIN_Y_RADII_MANY,
        count if count > 5 || (count > 4 && hub.is_some()) => MIN_Y_RADII,
        _ => 0.0,
    };
    let spacing = (radius * spacing).min(reach_y(radius + MAX_RIM + BLOCKED_RING_OFFSET));
    let radius_y = reach_y(margin_y).max(radius * 1.6).max(spacing) * spread;
    let middle = area.center() - Point::new(0.0, f64::midpoint(top, bottom) * radius_y - more_above / 2.0);
    diagram.center = middle;
    if let Some(hub) = hub {
        let side = if is_mini { Side::Hidden } else { Side::Below };
        diagram.placements.push(NodePlacement { id: hub, center: middle, radius, side });
    }
    for (&id, unit) in around.iter().zip(units) {
        let center = Point::new(middle.x + unit.x * radius_x, middle.y + unit.y * radius_y);
        let side = if is_mini || servers.len() > 9 {
            Side::Hidden
        } else if let Some(short) = short {
            match unit.x {
                ..-0.01 => Side::Left,
                ..0.01 if unit.y < 0.0 && short.above > BARE_MARGIN => Side::Above,
                _ => Side::Right,
            }
        } else if diagram.is_compact && unit.x.abs() <= 0.01 {
            // The top and bottom nodes have neighbours on both sides.
            if unit.y < 0.0 { Side::Above } else { Side::Below }
        } else if !is_stacked {
            if unit.x < -0.01 { Side::Left } else { Side::Right }
        } else if unit.y < -0.01 {
            Side::Above
        } else {
            Side::Below
        };
        diagram.placements.push(NodePlacement { id, center, radius, side });
    }
    if !is_mini {
        keep_arcs_apart(&mut diagram.placements);
    }
    if hub.is_some() {
        hide_overlapping_hub_labels(&mut diagram.placements);
    }
}

/// The height of a hub's strip and labels.
const HUB_LABEL_HEIGHT: f64 = 44.0;
/// The maximum half-width of a hub's strip and labels.
const HUB_LABEL_HALF_WIDTH: f64 = 80.0;

/// Hides a hub's strip and labels if they would overlap the nodes below.
fn hide_overlapping_hub_labels(placements: &mut [NodePlacement]) {
    let Some((hub, around)) = placements.split_first_mut() else { return };
    let bottom = hub.center.y + hub.radius + hub.rim() + HUB_LABEL_HEIGHT;
    let is_below = |other: &NodePlacement| {
        let (side, top) = (other.radius + other.rim(), other.center.y - other.radius - other.rim());
        other.center.y > hub.center.y
            && (other.center.x - hub.center.x).abs() < HUB_LABEL_HALF_WIDTH + side
            && top < bottom
    };
    if around.iter().any(is_below) {
        hub.side = Side::Hidden;
    }
}

/// Shrinks all discs until no arcs overlap, but not below the size that a name needs.
fn keep_arcs_apart(placements: &mut [NodePlacement]) {
    let pairs = placements
        .iter()
        .enumerate()
        .flat_map(|(at, one)| placements[at + 1..].iter().map(move |other| (one, other)));
    let nearest = pairs.map(|(one, other)| one.center.distance(other.center)).fold(f64::INFINITY, f64::min);
    let max = radius_within(nearest / 2.0 - BLOCKED_RING_OFFSET - 1.0).max(MIN_LABELED_RADIUS);
    for placement in placements {
        placement.radius = placement.radius.min(max);
    }
}

/// Returns a node's angle in turns from the top. With a hub, nodes are offset to keep the path from the
/// clients and the hub's labels clear.
fn angle_in_turns(index: usize, count: usize, has_hub: bool) -> f64 {
    let (index, total) = (index as f64, count.max(1) as f64);
    match (has_hub, count) {
        (false, _) => index / total,
        (true, ..=4) => (0.5 + index) / 4.0,
        (true, _) => (0.5 + index) / total,
    }
}

fn place_on_ring(diagram: &mut Diagram<'_>, area: Rect, servers: &[NodeId], turns: &[(NodeId, u16)]) {
    let is_wide = diagram.options.is_wide();
    let space = if is_wide { (area.width * 0.32).clamp(190.0, 250.0) } else { 0.0 };
    let radius = match diagram.options.class {
        ScreenClass::Miniature => 6.0,
        ScreenClass::Phone => 17.0,
        _ => 22.0,
    };
    let gap = if diagram.options.class == ScreenClass::Miniature { 3.0 } else { MAX_RIM + 8.0 };
    let ring_area = Rect::new(area.x, area.y, area.width - space, area.height);
    let outer = ring_area.width.min(ring_area.height) / 2.0 - radius - if is_wide { 16.0 } else { 8.0 };
    diagram.center = ring_area.center();
    diagram.center_radius = (outer - radius - gap).max(10.0);
    diagram.side_area =
        is_wide.then(|| Rect::new(ring_area.right() + 8.0, area.y + 16.0, space - 32.0, area.height - 32.0));
    for &id in servers {
        let turn = turns.iter().find(|(known, _)| *known == id).map_or(0, |&(_, turn)| turn);
        let center = diagram.center.polar(outer.max(20.0), f64::from(turn) / 1000.0);
        diagram.placements.push(NodePlacement { id, center, radius, side: Side::Hidden });
    }
}

/// The height that a client in a column needs for its disc and labels.
const LABELED_CLIENT_HEIGHT: f64 = 72.0;
/// The height that a client in a column needs for its disc and arc.
const UNLABELED_CLIENT_HEIGHT: f64 = 66.0;
/// The width that a client in a row needs for its disc and label.
const LABELED_CLIENT_WIDTH: f64 = 72.0;

fn place_clients(diagram: &mut Diagram<'_>, clients: &[NodeId], lines: usize, has_hub: bool) {
    if lines == 0 {
        return;
    }
    let count = clients.len() as f64;
    let pitch = client_pitch(diagram, clients.len());
    // Closely packed clients have no labels.
    let is_crowded =
        pitch < if diagram.options.is_wide() { LABELED_CLIENT_HEIGHT } else { LABELED_CLIENT_WIDTH };
    let radius = match client_radius_at(diagram, pitch, lines) {
        labeled_radius if labeled_radius >= MIN_LABELED_RADIUS => labeled_radius,
        _ => (pitch / 2.0 - 3.5).clamp(6.0, MIN_LABELED_RADIUS - 0.5),
    };
    for (index, &id) in clients.iter().enumerate() {
        let fraction = (index as f64 + 0.5) / count;
        let across = (index % lines) as f64 * CLIENT_LINE_GAP;
        let center = if diagram.options.is_wide() {
            let y = diagram.options.height / 2.0 + (fraction - 0.5) * count * pitch;
            Point::new(client_radius(diagram) + 28.0 + across, y)
        } else {
            // Pull one or two clients inwards so that their links pass between the lowest servers, unless a
            // hub's labels are there. Shift left to make space for labels; without labels, only avoid the
            // edges.
            let (spread, shift) = match count {
                _ if is_crowded => {
                    (1.0 - (2.0 * MAX_RIM - pitch / 2.0 + radius).max(0.0) / diagram.options.width, 0.0)
                }
                count if count <= 2.0 && !has_hub => (0.72, 12.0),
                _ => (1.0, 20.0),
            };
            let x = diagram.options.width * (0.5 + (fraction - 0.5) * spread) - shift;
            // Keep the outermost clients and their arcs in view.
            let margin = radius + MAX_RIM + 1.0;
            let x = x.clamp(margin, (diagram.options.width - margin).max(margin));
            Point::new(x, diagram.options.height - radius - MAX_RIM - 7.0 - across)
        };
        let side = match diagram.options.is_wide() {
            _ if is_crowded => Side::Hidden,
            true => Side::Below,
            false => Side::Right,
        };
        diagram.placements.push(NodePlacement { id, center, radius, side });
    }
}

/// The margin around a dragged disc for its arc, ring and selection brackets.
const DRAG_MARGIN: f64 = 22.0;
/// The radius around a ring's centre that dragged nodes may not enter.
const RING_CORE_RADIUS: f64 = 64.0;

/// Moves dragged nodes to the nearest free position and turns their labels outwards.
fn apply_drags(diagram: &mut Diagram<'_>, is_ring: bool) {
    let is_dragged = |id: NodeId| diagram.options.dragged.iter().any(|(other, ..)| *other == id);
    let mut obstacles: Vec<(Point, f64)> = diagram
        .placements
        .iter()
        .filter(|placement| !is_dragged(placement.id))
        .map(|placement| (placement.center, placement.radius + MAX_RIM))
        .collect();
    if is_ring {
        obstacles.push((diagram.center, RING_CORE_RADIUS));
    }
    for &(id, x, y) in &diagram.options.dragged {
        let Some(index) = diagram.placements.iter().position(|placement| placement.id == id) else {
            continue;
        };
        let NodePlacement { center: origin, radius, .. } = diagram.placements[index];
        let requested = Point::new(
            f64::from(x) / 1000.0 * diagram.options.width,
            f64::from(y) / 1000.0 * diagram.options.height,
        );
        let center = nearest_free_position(diagram, requested, radius, &obstacles);
        obstacles.push((center, radius + MAX_RIM));
        if is_ring && !id.is_client() {
            diagram.original_positions.push((id, origin));
        }
        let placement = &mut diagram.placements[index];
        placement.center = center;
        if matches!(placement.side, Side::Left | Side::Right) && !placement.id.is_client() {
            placement.side = if center.x < diagram.center.x { Side::Left } else { Side::Right };
        }
    }
}

/// Reserves the lab's overlay areas so that node labels avoid them.
pub(super) fn reserve_overlay_areas(diagram: &mut Diagram<'_>) {
    if let Some(below) = diagram.bottom_area {
        diagram.reserve(below);
    }
    if let Some(beside) = diagram.side_area {
        diagram.reserve(beside);
    }
    if diagram.center_radius > 0.0 {
        diagram.reserve(Rect::from_center(diagram.center, 2.0 * RING_CORE_RADIUS, RING_CORE_RADIUS));
    }
}

/// Finds the position nearest to `requested` at which a disc and its decorations are in view and overlap no
/// other.
fn nearest_free_position(
    diagram: &Diagram<'_>,
    requested: Point,
    radius: f64,
    obstacles: &[(Point, f64)],
) -> Point {
    let margin = radius + DRAG_MARGIN;
    let right = diagram.side_area.map_or(diagram.options.width, |beside| beside.x);
    let in_view = |at: Point| {
        Point::new(
            at.x.clamp(margin, (right - margin).max(margin)),
            at.y.clamp(margin, (bottom(diagram) - margin).max(margin)),
        )
    };
    let requested = in_view(requested);
    let find = |margin: f64| {
        let around = (0..60_u32).flat_map(|ring| {
            (0..32_u32).map(move |step| requested.polar(f64::from(ring) * 8.0, f64::from(step) / 32.0))
        });
        let is_free =
            |at: Point| obstacles.iter().all(|&(other, space)| other.distance(at) >= space + radius + margin);
        around.map(in_view).find(|&at| is_free(at))
    };
    // In a small diagram, let arcs overlap first, and discs only as a last resort.
    find(MAX_RIM).or_else(|| find(1.0 - MAX_RIM)).unwrap_or(requested)
}
