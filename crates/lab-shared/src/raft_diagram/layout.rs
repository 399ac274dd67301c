//! Places the servers on an ellipse, a panel for each one's role and tally, the clients, and the table of logs.
//!
//! The layout depends only on the size of the diagram and of the cluster, so nothing moves during a run.

use faultscope_lab::diagram::Seats;
use faultscope_lab::diagram::layout::largest_part_outside;
use faultscope_lab::prelude::*;

use super::values::Cluster;

const MAX_RADIUS: f64 = 52.0;
/// The usual radius of a server on a phone.
const NARROW_RADIUS: f64 = 26.0;
/// The height below a server that its name and role need.
const NAMED_PANEL_HEIGHT: f64 = 34.0;
/// The width and height of the smallest panel, which holds a role.
const MIN_PANEL: (f64, f64) = (66.0, 15.0);
/// The most servers that have panels. Among more, a panel could be taken for a neighbour's.
const MAX_PANELS: usize = 12;
/// The space between a server and the panel beside it.
const GAP: f64 = 7.0;
/// The distance by which seats and halos may extend into the diagram's margin.
pub(super) const OVERHANG: f64 = 9.0;
/// The height of the table's title, and of its row of indexes.
pub(super) const HEADING_HEIGHT: f64 = 14.0;
/// The sizes of a client, from one with two lines of caption to a bare disc.
const CLIENT_SIZES: [(f64, f64); 3] = [(120.0, 84.0), (88.0, 64.0), (BARE_CLIENT, BARE_CLIENT)];
/// The diameter of a client without a caption.
pub(super) const BARE_CLIENT: f64 = 28.0;
/// The places of the clients, in fractions of the free width and height, grouped by region. The second region lies
/// well below the first, so that a partition can pass between them.
const CLIENT_PLACES: [&[(f64, f64)]; 4] = [
    &[(0.0, 0.0)],
    &[(0.0, 0.68), (0.0, 0.75), (0.0, 0.82), (0.0, 1.0)],
    &[(1.0, 0.0), (1.0, 0.68), (1.0, 0.82), (1.0, 1.0)],
    &[(0.14, 0.0)],
];

/// A server's place.
#[derive(Clone, Copy)]
pub(super) struct ServerLayout {
    pub(super) center: Point,
    /// The space for the role, tally and remark, which overlaps nothing else. It may be empty.
    pub(super) panel: Rect,
    /// The alignment that keeps the panel's content next to the server.
    pub(super) anchor: Anchor,
}

/// The places of everything in the diagram. Lengths are pixels.
pub(super) struct Layout {
    /// The bounds of the ellipse through the servers' centres.
    pub(super) ellipse: Rect,
    /// The radius of each server, including its timer.
    pub(super) radius: f64,
    pub(super) servers: Vec<ServerLayout>,
    pub(super) clients: Vec<Rect>,
    /// The area of the table of logs, or `None` if no logs are shown.
    pub(super) table: Option<Rect>,
}

/// What has to be placed.
struct Contents {
    /// The unit vector from the middle to each server.
    directions: Vec<Point>,
    /// The largest number of seats above one server.
    seats: usize,
    clients: usize,
    /// Whether messages wait between the servers, which then stand as far apart as they can.
    is_spread: bool,
    /// Whether the panels of a narrow diagram need a line for names.
    has_long_names: bool,
}

impl Layout {
    pub(super) fn new(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> Self {
        let mut area = diagram.area();
        let count = cluster.servers.len();
        let initial = &cluster.servers[..cluster.initial_servers.min(count)];
        let places = directions(initial.len(), count);
        // The servers of a zone stand together.
        let rank = |index: usize| match initial.get(index) {
            Some(own) => {
                initial.iter().zip(0..).filter(|&(it, at)| (it.zone, at) < (own.zone, index)).count()
            }
            None => index,
        };
        let contents = Contents {
            directions: (0..count).map(|index| places[rank(index)]).collect(),
            seats: cluster.max_seats,
            clients: cluster.clients.len(),
            is_spread: diagram.is_step_by_step(),
            has_long_names: !diagram.discs_hold_names(NARROW_RADIUS),
        };
        let headings = if cluster.table.title.is_empty() { 1.0 } else { 2.0 };
        let scale = table_scale(cluster, diagram);
        let pitch = scale * (area.height / 21.0).clamp(16.5, 24.0);
        let table_height =
            cluster.table.rows.len() as f64 * pitch + headings * HEADING_HEIGHT + probes_height(cluster);
        // The names, the initial entries and one new entry get a column each. Long logs must not stand side by side.
        let initial_width = (cluster.table.initial_entries + 2) as f64 * 27.0;
        let height_share = if initial_width > area.width / 2.0 { 0.42 } else { 0.34 };
        let table_width =
            (scale * (0.33 * area.width).clamp(210.0, 300.0)).max(initial_width.min(0.48 * area.width));
        let is_large = cluster.table.initial_entries > 0 || cluster.table.rows.len() > 5;
        let width_below = if is_large { area.width } else { 304.0 };
        let is_beside = area.width >= 490.0 && !(contents.is_spread && count <= 3 && area.height >= 400.0);
        let table = (cluster.table.is_needed && !diagram.is_hidden("logs")).then(|| match is_beside {
            true => area.take_right(table_width).take_right(table_width - 14.0),
            false => area
                .take_bottom(table_height.min(height_share * area.height))
                .centered(width_below, table_height),
        });
        if table.is_some() && is_beside && diagram.options.figure.is_some() {
            // The border of a partition passes here.
            area.take_right(GAP);
        }
        area.take_bottom(6.0);
        contents.fit(area, table, 14.0).unwrap_or_else(|| {
            // The servers leave no corner free, so the clients get a row above them.
            let mut row = area.take_top(if contents.clients > 0 { BARE_CLIENT } else { 0.0 });
            let pitch = (BARE_CLIENT + GAP).min(row.width / contents.clients as f64);
            let clients = (0..contents.clients).map(|_| row.take_left(pitch)).collect();
            let servers = Contents { clients: 0, ..contents };
            let fitted = servers.fit(area, table, 6.0);
            Self { clients, ..fitted.unwrap_or_else(|| servers.arrange(area, table, 6.0)) }
        })
    }

    /// Returns the height of a title or a row of seats in a panel.
    pub(super) fn row_height(&self) -> f64 {
        (0.46 * self.radius).clamp(20.0, 26.0)
    }
}

/// Returns the direction of each of `count` servers, clockwise from the top. Up to two that have joined the
/// `initial` ones go into the gaps on the right and left, so that the others keep their directions. A single
/// server stands in the middle.
fn directions(initial: usize, count: usize) -> Vec<Point> {
    if count == 1 {
        return vec![Point::default()];
    }
    let regular = if (3..=5).contains(&initial) && count <= initial + 2 { initial } else { count };
    let gap = ((regular / 4) as f64 + 0.5) / regular as f64;
    let turns = (0..regular).map(|index| index as f64 / regular as f64).chain([gap, 1.0 - gap]);
    turns.take(count).map(|turn| Point::default().polar(1.0, turn)).collect()
}

impl Contents {
    /// Returns the layout with the largest servers, of at least `min_radius`, in which everything has room.
    fn fit(&self, area: Rect, table: Option<Rect>, min_radius: f64) -> Option<Layout> {
        let is_few = self.directions.len() <= 5;
        let by_height = if self.directions.len() == 1 { area.height / 5.0 } else { 8.0 + area.height / 14.0 };
        let largest = (area.width / 10.5).min(by_height).min(MAX_RADIUS);
        let radii = std::iter::successors(Some(largest), |radius| Some(0.95 * radius));
        radii.take_while(|&radius| radius >= min_radius).find_map(|radius| {
            let mut layout = self.arrange(area, table, radius);
            // Small seats have no names, so they may come close to a neighbour's. Among few servers, no two arcs face each other.
            let extent = Seats::extent(Point::default(), radius, self.seats);
            let spacing = if radius < 20.0 {
                radius - extent.y
            } else if is_few {
                radius - extent.y + 2.0 * GAP
            } else {
                -2.0 * extent.y
            };
            let is_apart = layout.servers.iter().enumerate().all(|(index, one)| {
                layout.servers[..index].iter().all(|other| one.center.distance(other.center) >= spacing)
            });
            is_apart.then_some(())?;
            let mut fixed = self.bodies(&layout);
            let mut taken = self.add_panels(&mut layout, area);
            let top = taken.iter().fold(area.bottom(), |top, rect| top.min(rect.y)).max(area.y);
            let mut frame = area.centered(layout.ellipse.width + 2.0 * radius + 300.0, area.height);
            frame.take_top(top - area.y);
            frame = frame.union(frame.translated(Point::new(0.0, -OVERHANG / 2.0)));
            for _ in 0..self.clients {
                let place = client_place(frame, &taken).or_else(|| client_place(frame, &fixed))?;
                for server in &mut layout.servers {
                    let rest = largest_part_outside(server.panel, place);
                    server.panel = if is_usable(rest) { rest } else { Rect::default() };
                }
                fixed.push(place);
                layout.clients.push(place);
                taken.push(place);
            }
            Some(layout)
        })
    }

    /// Places the servers as far apart as `area` allows, leaving space for panels at the sides or else below.
    fn arrange(&self, area: Rect, table: Option<Rect>, radius: f64) -> Layout {
        let side = (0.17 * area.width).clamp(104.0, 150.0);
        let (side, below) = match area.width - 2.0 * side >= (0.9 * area.height).min(420.0) {
            // The sides are for the timers' buttons.
            _ if self.is_spread => {
                let below = if self.directions.len() <= 3 { (0.14 * area.height).max(44.0) } else { 36.0 };
                (if area.width >= 596.0 { 122.0 } else { 23.0 }, below)
            }
            true => (side + GAP, 0.0),
            // The lowest two of five have room beside them.
            false if self.directions.len() == 5 && area.height < 400.0 && area.width >= 350.0 => (0.0, 0.0),
            false => (0.0, (0.3 * (area.height - 200.0)).clamp(0.0, 60.0)),
        };
        let needs_names = self.has_long_names && side == 0.0 && self.directions.len() <= 5;
        let below = if needs_names { NAMED_PANEL_HEIGHT.max(below) } else { below };
        let seats = Seats::extent(Point::default(), radius, self.seats);
        // The extra space is for the rays of a victory.
        let above = 0.1 * radius - seats.y;
        let reach_x = self.directions.iter().fold(0.5, |reach: f64, direction| reach.max(direction.x.abs()));
        let reach_y = self.directions.iter().fold(0.0, |reach: f64, direction| reach.max(direction.y));
        let margin = (radius + side).max(seats.right() - OVERHANG);
        let max_x = ((area.width / 2.0 - margin) / reach_x).min(area.width / 2.0);
        let max_y = (area.height - above - radius - below) / (1.0 + reach_y);
        // The disc, which must fit too, is not drawn between spread servers.
        let disc_radii = if self.is_spread { 1.0 } else { 2.0 };
        let max_y = max_y.min((area.height - above) / disc_radii);
        // A small, crowded ring needs all the width that it can get.
        let stretch = if max_y < 110.0 && self.directions.len() > 5 { 1.5 } else { 1.15 };
        let half_width = max_x.min(max_y * if self.is_spread { 2.5 } else { stretch }).max(1.0);
        let half_height = max_y.min(max_x * if side > 0.0 { 1.04 } else { 1.12 }).max(1.0);
        let height = above + ((1.0 + reach_y) * half_height + radius + below).max(disc_radii * half_height);
        let middle = area.centered(area.width, height).at(0.5, 0.0) + Point::new(0.0, above + half_height);
        let place = |direction: &Point| ServerLayout {
            center: middle + Point::new(direction.x * half_width, direction.y * half_height),
            panel: Rect::default(),
            anchor: Anchor::Middle,
        };
        Layout {
            ellipse: Rect::from_center(middle, 2.0 * half_width, 2.0 * half_height),
            radius,
            servers: self.directions.iter().map(place).collect(),
            clients: Vec::new(),
            table,
        }
    }

    /// Returns the areas of the servers and of the seats above them.
    fn bodies(&self, layout: &Layout) -> Vec<Rect> {
        let radius = layout.radius;
        let areas = |center| {
            [Rect::from_center(center, 2.0 * radius, 2.0 * radius), Seats::extent(center, radius, self.seats)]
        };
        layout.servers.iter().flat_map(|place| areas(place.center)).collect()
    }

    /// Gives each server the best free panel: beside it, beside its seats, or below it. Returns all areas in use.
    fn add_panels(&self, layout: &mut Layout, area: Rect) -> Vec<Rect> {
        let (radius, row) = (layout.radius, layout.row_height());
        let area = Rect::from_center(area.center(), area.width + OVERHANG, area.height);
        let mut taken = self.bodies(layout);
        // The lowest server chooses first, so that a panel is cut short at its end and not at its title.
        let mut order: Vec<(i32, usize)> =
            layout.servers.iter().map(|place| -place.center.y as i32).zip(0..).collect();
        sort(&mut order);
        if order.len() > MAX_PANELS {
            order.clear();
        }
        for (_, index) in order {
            let (place, direction) = (&mut layout.servers[index], self.directions[index]);
            let (x, anchor) = match direction.x < -0.01 {
                true => (place.center.x - radius - GAP - 132.0, Anchor::End),
                false => (place.center.x + radius + GAP, Anchor::Start),
            };
            let rise = if self.is_spread && radius < 36.0 { 1.7 * row } else { row };
            let beside = Rect::new(x, place.center.y - rise, 132.0, 3.2 * row);
            let width = if self.is_spread && area.width < 596.0 { 108.0 } else { 132.0 };
            let below =
                Rect::new(place.center.x - width / 2.0, place.center.y + radius + 2.0, width, 3.2 * row);
            // Below an upper server, a panel would be in the way of its messages.
            let alternative = match direction.y < -0.6 {
                true => {
                    // The seats take part of its width.
                    let raised = beside.translated(Point::new(0.0, -1.7 * row));
                    let outwards = if anchor == Anchor::End { -0.6 } else { 0.6 };
                    (raised.union(raised.translated(Point::new(outwards * radius, 0.0))), anchor)
                }
                false => (Rect { x: below.moved_into(area).x, ..below }, Anchor::Middle),
            };
            let mut best = 0.0;
            let one_row = (Rect { height: row, ..alternative.0 }, alternative.1);
            let candidates = if self.is_spread && direction.y >= -0.6 {
                let seats = Seats::extent(place.center, radius, self.seats);
                [alternative, one_row, (Rect { y: seats.y - 20.0, height: 16.0, ..one_row.0 }, one_row.1)]
            } else {
                [(beside, anchor), alternative, one_row]
            };
            for (rect, anchor) in candidates {
                let rect = rect.intersection(area).unwrap_or_default();
                // The border of a partition must be able to pass between them.
                let panel =
                    taken.iter().fold(rect, |rect, other| largest_part_outside(rect, other.inflated(3.0)));
                // Width counts for more, because seats need it for their names.
                let score = panel.width.min(104.0) * panel.width.min(104.0) * panel.height.min(3.0 * row);
                if is_usable(panel) && score > 1.1 * best {
                    best = score;
                    place.panel = panel;
                    place.anchor = anchor;
                }
            }
            taken.push(place.panel);
        }
        taken.retain(|rect| rect.area() > 0.0);
        taken
    }
}

/// Returns the factor by which the logs are enlarged, to use the space that few servers leave in a figure.
pub(super) fn table_scale(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> f64 {
    let is_plain_figure = diagram.options.figure.is_some() && !diagram.is_step_by_step();
    let has_room = cluster.servers.len() <= 3 && cluster.clients.is_empty() && diagram.area().height >= 315.0;
    if is_plain_figure && has_room && cluster.table.initial_entries == 0 { 1.35 } else { 1.0 }
}

/// Returns the height below the logs for a follower's answers and their caption.
pub(super) fn probes_height(cluster: &Cluster<'_>) -> f64 {
    if cluster.table.probes.is_some() { 20.0 + HEADING_HEIGHT } else { 0.0 }
}

fn is_usable(panel: Rect) -> bool {
    panel.width >= MIN_PANEL.0 && panel.height >= MIN_PANEL.1
}

/// Returns the largest free place in the first region of [`CLIENT_PLACES`] that has one.
fn client_place(frame: Rect, taken: &[Rect]) -> Option<Rect> {
    for region in CLIENT_PLACES {
        for (width, height) in CLIENT_SIZES {
            let centers = region.iter().map(|&(x, y)| frame.inset(width / 2.0, height / 2.0).at(x, y));
            let mut places = centers.map(|center| Rect::from_center(center, width, height));
            if let Some(place) = places.find(|place| !taken.iter().any(|other| other.intersects(*place))) {
                return Some(place);
            }
        }
    }
    None
}
