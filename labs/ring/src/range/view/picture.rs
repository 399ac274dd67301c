//! The diagram: a row of sorted keys above their servers, once by range and once as a hash ring would place them.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{FIRST_ORDER, OrderKey, Params, Phase, View, key_name};

use super::history::{RECENT_WRITES, RangeHistory};
use super::table::{Cell, MAX_CELLS, cells, order_number, short_name, stored_keys};
use crate::query::{items_of, newest_view};
use crate::range::strings;
use crate::strings::evidence;
use crate::view::{describe_keys, draw_phase_bar, tint};
use crate::{Node, World};

/// The heights of a panel's heading, of its brackets with their labels, and of its keys, in pixels.
const HEADER_HEIGHTS: [f64; 3] = [24.0, 22.0, 28.0];
/// The height of the count of writes below a server, in pixels.
const LOAD_HEIGHT: f64 = 26.0;
/// The height of the diagram from which the comparison has room for lines to its servers, in pixels.
const MIN_FULL_HEIGHT: f64 = 420.0;

/// The state that the diagram shows.
pub(super) struct Picture<'a> {
    world: World<'a>,
    params: &'a Params,
    view: &'a View,
    history: &'a RangeHistory,
    /// The cells, divided as after the pending split.
    cells: Vec<Cell>,
}

/// What one way of placing keys makes of the cells, the latest scan and the recent writes.
struct Placed {
    /// Whether this is the comparison, which does not run.
    is_hashed: bool,
    /// The owner of each cell, unless its keys have several.
    owners: Vec<Option<NodeId>>,
    /// The number of servers that the scan asked, once it is complete.
    scan_servers: Option<usize>,
    /// The server of each recent write.
    writes: Vec<NodeId>,
}

impl Placed {
    /// Returns the part for marks that are in `part` when keys are placed by range. The comparison is a single part.
    fn part(&self, part: &'static str) -> &'static str {
        if self.is_hashed { "hashing" } else { part }
    }

    fn writes_to(&self, server: NodeId) -> usize {
        self.writes.iter().filter(|&&other| other == server).count()
    }

    fn write_servers(&self) -> usize {
        self.writes.iter().copied().collect::<VecSet<NodeId>>().len()
    }
}

impl<'a> Picture<'a> {
    /// Returns `None` until the first server has booted.
    pub(super) fn new(world: World<'a>, history: &'a RangeHistory) -> Option<Self> {
        let (params, view) = (world.params()?, newest_view(world)?);
        Some(Self { world, params, view, history, cells: cells(view.ranges_next(), stored_keys(world)) })
    }

    fn by_range(&self) -> Placed {
        Placed {
            is_hashed: false,
            owners: self.cells.iter().map(|cell| self.view.owner(cell.range)).collect(),
            scan_servers: self.history.scan_result.map(|(_, servers)| servers),
            writes: self.history.writes.iter().map(|&(_, server)| server).collect(),
        }
    }

    /// Places the same keys with a hash ring of the same members, all of which a scan would have to ask.
    fn by_hash(&self) -> Placed {
        let (placement, members) = (self.view.placement(), self.view.members());
        let owner = |key: u32| {
            members.get(placement.owner(placement.scheme().position(&key_name(key), 0))? as usize).copied()
        };
        Placed {
            is_hashed: true,
            owners: self.cells.iter().map(|cell| cell.key().and_then(owner)).collect(),
            scan_servers: self.history.scan_result.map(|_| members.len()),
            writes: self.history.writes.iter().filter_map(|&(key, _)| owner(key)).collect(),
        }
    }

    /// Returns the figures that lessons quote as `{run.KEY}`.
    pub(super) fn figures(&self) -> Map<String, Value> {
        let (range, hash) = (self.by_range(), self.by_hash());
        let busiest = range.writes.iter().copied().max_by_key(|&server| range.writes_to(server));
        let members = |test: &dyn Fn(&Node<'_>) -> bool| -> Value {
            let members = self.world.servers().filter(|node| self.view.members().contains(&node.id));
            members.filter(test).map(|node| node.id.to_string()).collect()
        };
        let figures: [(&str, Value); 13] = [
            ("is_changing", self.view.change().is_some().into()),
            ("stopped", members(&|node| node.status != Status::Up)),
            (
                "cut_off",
                members(&|node| {
                    node.status == Status::Up && !self.world.is_connected(node.id, NodeId::client(1))
                }),
            ),
            ("ranges", self.view.membership().ranges.ranges().len().into()),
            ("changes", u64::from(self.phase().is_some()).into()),
            ("scan_keys", self.history.scan_result.map_or(0, |(keys, _)| keys).into()),
            ("scan_servers", range.scan_servers.unwrap_or(0).into()),
            ("hash_scan_servers", hash.scan_servers.unwrap_or(0).into()),
            ("writes", range.writes.len().into()),
            ("write_servers", range.write_servers().into()),
            ("hash_write_servers", hash.write_servers().into()),
            ("busiest", busiest.map(|server| server.to_string()).into()),
            ("busiest_writes", busiest.map_or(0, |server| range.writes_to(server)).into()),
        ];
        figures.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()
    }

    /// Returns the index of the current phase of a move: copying, switching or deleting.
    fn phase(&self) -> Option<usize> {
        match self.view.change().map(|change| change.phase) {
            Some(Phase::Copy | Phase::Move) => Some(0),
            Some(Phase::Switch) => Some(1),
            None => self.cells.iter().any(|cell| self.second_copy(cell).is_some()).then_some(2),
        }
    }

    /// Returns the server other than the owner that stores or awaits a cell's keys, and whether it has them all.
    fn second_copy(&self, cell: &Cell) -> Option<(NodeId, bool)> {
        let (owner, next) = (self.view.owner(cell.range), self.view.ranges_next().owner(cell.range));
        self.world.servers().filter(|node| Some(node.id) != owner).find_map(|node| {
            let items = items_of(node)?;
            let stored = cell.keys.iter().filter(|&key| items.contains_key(key)).count();
            (stored > 0 || Some(node.id) == next).then_some((node.id, stored == cell.keys.len()))
        })
    }

    pub(super) fn draw(&self, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area();
        let is_full = area.height >= MIN_FULL_HEIGHT;
        let lower = area.take_bottom(if is_full { 0.4 * area.height } else { 96.0 });
        self.draw_ranges(diagram, area);
        diagram.part("hashing", |diagram| self.draw_hashing(diagram, lower, is_full));
    }

    fn draw_ranges(&self, diagram: &mut Diagram<'_>, mut area: Rect) {
        let placed = self.by_range();
        let mut heading = area.take_top(HEADER_HEIGHTS[0]);
        if self.view.version() > 1 {
            draw_phase_bar(
                diagram,
                heading.take_right((heading.width / 2.0).min(260.0)).inset(0.0, 1.0),
                self.phase().unwrap_or(3),
            );
        }
        heading.take_right(8.0);
        draw_heading(diagram, heading, strings::BY_RANGE, strings::BY_RANGE_DETAIL);
        let rects = self.draw_keys(diagram, &mut area, &placed);
        let bars = area.take_top(13.0);
        let labels = area.take_top(20.0);
        let clients = area.take_bottom((0.25 * area.height).clamp(26.0, 44.0));
        let diameter = (area.height - LOAD_HEIGHT).min(54.0);
        area = area.centered(area.width, diameter + LOAD_HEIGHT + 4.0);
        let (discs, loads) = (area.take_top(diameter), area.take_bottom(LOAD_HEIGHT));
        let count = self.world.servers().len();
        for (index, node) in self.world.servers().enumerate() {
            let style = diagram.node_style(node.id, NodeShape::Disc);
            let is_member = self.view.involves(node.id);
            let color = if is_member { tint(node.id) } else { Tint::Neutral };
            let style =
                NodeStyle { tint: color, subtitle: String::new(), reserves_timer_arc: false, ..style };
            diagram.part("servers", |diagram| diagram.node(node.id, discs.column(index, count, 0.0), &style));
            if is_member {
                diagram.part("ranges", |diagram| describe_keys(diagram, node));
                draw_load(diagram, loads.column(index, count, 2.0), node.id, &placed);
            }
        }
        self.draw_clients(diagram, clients);
        diagram.part("ranges", |diagram| self.draw_bars(diagram, &rects, bars, labels));
        diagram.part("moving", |diagram| {
            for (cell, rect) in self.cells.iter().zip(&rects) {
                let Some((server, has_keys)) = self.second_copy(cell) else { continue };
                let color = tint(server).stroke();
                let style =
                    if has_keys { Style::fill(color) } else { Style::stroke(color, 1.0).dashed(2.0, 2.0) };
                diagram.widgets(None).pen().rect(Rect { y: bars.y + 10.0, height: 4.0, ..*rect }, 1.0, style);
            }
        });
    }

    fn draw_clients(&self, diagram: &mut Diagram<'_>, row: Rect) {
        let count = self.world.clients().len();
        for (index, client) in self.world.clients().enumerate() {
            let style = diagram.node_style(client.id, NodeShape::Disc);
            let icon = style.icon.filter(|_| count == 1);
            let style = NodeStyle { tint: Tint::Neutral, icon, subtitle: String::new(), ..style };
            let mut cell = row.column(index, count, 0.0).inset(0.0, 1.0);
            let size = cell.height.min(36.0);
            cell.take_left((cell.width - size) / 2.0);
            diagram.node(client.id, cell.take_left(size), &style);
            if icon.is_some() {
                diagram.caption(client.id, cell.centered(cell.width - 8.0, 16.0), &style, Anchor::Start);
            }
        }
    }

    /// Draws each range as a bar below its cells, with its split point and a line to its server.
    fn draw_bars(&self, diagram: &mut Diagram<'_>, rects: &[Rect], bars: Rect, labels: Rect) {
        let mut free_x = labels.x;
        for &(start, next_owner) in self.view.ranges_next().ranges() {
            let (Some(span), Some(owner)) =
                (self.span(rects, &|cell| cell.range == start), self.view.owner(start))
            else {
                continue;
            };
            let bar = Rect { y: bars.y + 3.0, height: 5.0, ..span };
            let server = diagram.placement(next_owner).map(|placement| placement.bounds.at(0.5, 0.0));
            let mut widgets = diagram.widgets(None).behind();
            // The last range has no upper bound.
            let is_last = self.cells.last().is_some_and(|cell| cell.range == start);
            let width = if is_last { bars.right() - bar.x } else { bar.width };
            widgets.pen().rect(Rect { width, ..bar }, 2.0, Style::fill(tint(owner).stroke()));
            if let Some(server) = server {
                let line = Style::stroke(tint(next_owner).stroke(), 1.5);
                let line = if owner == next_owner { line } else { line.dashed(4.0, 3.0) };
                widgets.pen().path(curve(bar.at(0.5, 1.0), server), line);
            }
            let Some(key) = OrderKey::from_id(start) else { continue };
            let is_new = !self.view.membership().ranges.is_split_at(start);
            let color = if is_new { ColorToken::Accent } else { ColorToken::Ink };
            let point = Point::new(span.x - 1.0, labels.y + 2.0);
            // No key precedes the first order, so such a split point is in effect its prefix.
            let name = match key.prefix {
                Some(digit) if key.number == FIRST_ORDER => format!("{digit}-"),
                _ => short_name(start),
            };
            let long = fill!(strings::SPLIT_AT, diagram.lang(), key = name);
            let text =
                if diagram.is_wide() && self.view.ranges_next().ranges().len() <= 4 { &long } else { &name };
            let label =
                Rect::from_center(point + Point::new(0.0, 11.0), font::CAPTION.width_of(text) + 2.0, 13.0);
            let label = label.moved_into(labels.inflated(1.0));
            let mut widgets = diagram.widgets(None);
            widgets.pen().line(Point::new(point.x, bars.y), point, Style::stroke(color, 1.5));
            widgets.pen().circle(point, 3.0, Style::fill(ColorToken::Sheet).with_stroke(color, 1.5));
            if label.x >= free_x {
                widgets.pen().rect(label, 2.0, Style::fill(ColorToken::Sheet));
                widgets.text(label, text, font::CAPTION.middle(), color);
                free_x = label.right();
            }
        }
    }

    fn draw_hashing(&self, diagram: &mut Diagram<'_>, mut area: Rect, is_full: bool) {
        let placed = self.by_hash();
        let rule = area.take_top(if is_full { 8.0 } else { 2.0 });
        diagram.widgets(None).pen().line(
            rule.at(0.0, 0.5),
            rule.at(1.0, 0.5),
            Style::stroke(ColorToken::Hair, 1.0),
        );
        draw_heading(diagram, area.take_top(HEADER_HEIGHTS[0]), strings::BY_HASH, strings::BY_HASH_DETAIL);
        let rects = self.draw_keys(diagram, &mut area, &placed);
        let count = self.world.servers().len();
        for (index, &server) in self.view.members().iter().enumerate() {
            let mut column = area.column(index, count, 4.0);
            let mut name = diagram.wording().value(&self.params.server_name(server));
            if is_full {
                draw_load(diagram, column.take_bottom(LOAD_HEIGHT), server, &placed);
            } else if !placed.writes.is_empty() {
                name = format!("{name}: +{}", placed.writes_to(server));
            }
            let label = column.take_bottom(if is_full { Chip::HEIGHT } else { 16.0 });
            let label = label.centered(76.0, label.height);
            let mut widgets = diagram.widgets(None).behind();
            for ((cell, rect), owner) in self.cells.iter().zip(&rects).zip(&placed.owners) {
                if is_full && *owner == Some(server) && (self.is_scanned(cell) || self.is_written(cell)) {
                    let line = Style::stroke(tint(server).stroke(), 1.25);
                    widgets.pen().path(curve(rect.at(0.5, 1.0), label.at(0.5, 0.0)), line);
                }
            }
            diagram.widgets(None).chip(label, &Chip::new(name, tint(server)));
        }
    }

    fn is_scanned(&self, cell: &Cell) -> bool {
        self.history.scanned.is_some_and(|orders| cell.keys.iter().any(|&key| orders.covers(key)))
    }

    fn is_written(&self, cell: &Cell) -> bool {
        self.history.writes.iter().any(|(key, _)| cell.keys.contains(key))
    }

    /// Returns the bounds of the cells that satisfy `include`.
    fn span(&self, rects: &[Rect], include: &dyn Fn(&Cell) -> bool) -> Option<Rect> {
        self.cells
            .iter()
            .zip(rects)
            .filter(|(cell, _)| include(cell))
            .map(|(_, rect)| *rect)
            .reduce(Rect::union)
    }

    /// Draws the cells and their brackets at the top of `area`, and returns the cells' rectangles.
    fn draw_keys(&self, diagram: &mut Diagram<'_>, area: &mut Rect, placed: &Placed) -> Vec<Rect> {
        let (brackets, row) = (area.take_top(HEADER_HEIGHTS[1]), area.take_top(HEADER_HEIGHTS[2]));
        let rects: Vec<Rect> = (0..self.cells.len()).map(|index| row.column(index, MAX_CELLS, 2.0)).collect();
        let wrong = diagram.evidence(evidence::scan_once::KEY).filter(|_| !placed.is_hashed);
        for ((cell, &rect), owner) in self.cells.iter().zip(&rects).zip(&placed.owners) {
            let is_marked = self.is_scanned(cell) || self.is_written(cell);
            let state = match () {
                () if wrong.is_some_and(|name| cell.keys.iter().any(|&key| key_name(key) == name)) => {
                    ChipState::Lost
                }
                () if cell.keys.is_empty() => ChipState::Absent,
                () if is_marked => ChipState::Emphasized,
                () => ChipState::Stored,
            };
            let chip = Chip::new("", owner.map_or(Tint::Neutral, tint)).with_state(state);
            diagram.part(placed.part("keys"), |diagram| {
                let name = (placed.is_hashed, cell.key().unwrap_or(cell.range), cell.key().is_some());
                let unit = diagram.localize(strings::KEYS);
                draw_cell(&mut diagram.widgets(None).named(name), rect, cell, &chip, unit);
            });
        }
        self.draw_brackets(diagram, brackets, &rects, placed);
        rects
    }

    /// Marks the latest scan and the recent writes, each with its cost. If they overlap, only the later is marked.
    fn draw_brackets(&self, diagram: &mut Diagram<'_>, row: Rect, rects: &[Rect], placed: &Placed) {
        let (lang, is_wide) = (diagram.lang(), diagram.is_wide());
        let servers = |count: usize| {
            fill!(if count == 1 { strings::ONE_SERVER } else { strings::SEVERAL_SERVERS }, lang, count)
        };
        let verdict = |is_good: bool| if is_good { ColorToken::Ok } else { ColorToken::Warn };
        let mut marks: Vec<(&'static str, Rect, String, ColorToken)> = Vec::new();
        if let Some(span) =
            self.span(rects, &|cell| self.is_written(cell)).filter(|_| placed.writes.len() > 1)
        {
            let text = if is_wide { strings::WRITES_HIT } else { strings::WRITES_HIT_SHORT };
            let text =
                fill!(text, lang, count = placed.writes.len(), servers = servers(placed.write_servers()));
            marks.push(("writes", span, text, verdict(placed.write_servers() > 1)));
        }
        if let Some((span, orders)) =
            self.span(rects, &|cell| self.is_scanned(cell)).zip(self.history.scanned)
        {
            let text = if is_wide { strings::SCAN_ASKS } else { strings::SCAN_ASKS_SHORT };
            marks.push(match placed.scan_servers {
                Some(count) => {
                    ("scan", span, fill!(text, lang, orders, servers = servers(count)), verdict(count == 1))
                }
                None => ("scan", span, fill!(strings::SCANNING, lang, orders), ColorToken::InkSoft),
            });
        }
        if matches!(&marks[..], [writes, scan] if writes.1.intersects(scan.1)) {
            marks.remove(usize::from(!self.history.is_scan_latest));
        }
        if marks.first().zip(marks.last()).is_some_and(|(first, last)| first.1.x > last.1.x) {
            marks.reverse();
        }
        let font = font::BODY.bold();
        let (mut left, mut needed) =
            (row.x, marks.iter().map(|mark| font.width_of(&mark.2) + 8.0).sum::<f64>() - 8.0);
        for (part, span, text, color) in marks {
            let width = font.width_of(&text);
            let label = Rect::new(span.x.min(row.right() - needed).max(left), row.y, width, 15.0);
            left = label.right() + 8.0;
            needed = needed - width - 8.0;
            let bracket = Rect { y: row.y + 16.0, height: 4.0, ..span };
            let corners = [(0.0, 1.0), (0.0, 0.0), (1.0, 0.0), (1.0, 1.0)].map(|(x, y)| bracket.at(x, y));
            diagram.part(placed.part(part), |diagram| {
                let mut widgets = diagram.widgets(None);
                widgets.pen().polyline(&corners, false, Style::stroke(color, 1.25));
                widgets.text(label, &text, font, color);
            });
        }
    }
}

/// Returns a curve that leaves `from` downwards and reaches `to` from above.
fn curve(from: Point, to: Point) -> Vec<Segment> {
    let y = from.y.midpoint(to.y);
    vec![Segment::Move(from), Segment::Cubic(Point::new(from.x, y), Point::new(to.x, y), to)]
}

fn draw_heading(diagram: &mut Diagram<'_>, mut rect: Rect, title: LocalizedText, detail: LocalizedText) {
    let (title, detail) = (diagram.localize(title), diagram.localize(detail));
    let mut widgets = diagram.widgets(None);
    let width = widgets.value(rect, title, 18.0, Anchor::Start, ColorToken::Ink);
    rect.take_left(width + 10.0);
    widgets.first_fitting(rect, &[detail], font::BODY, ColorToken::InkSoft);
}

/// Draws a cell with its key or its number of keys. A narrow one breaks the order number over two lines.
fn draw_cell(widgets: &mut WidgetPainter<'_>, rect: Rect, cell: &Cell, chip: &Chip, unit: &str) {
    widgets.chip(rect, chip);
    let font = font::CAPTION.middle();
    let (above, below) = match cell.key() {
        Some(key) => {
            let number = order_number(key);
            let prefix =
                OrderKey::from_id(key).and_then(|order| order.prefix).map(|digit| format!("{digit}-"));
            match font.width_of(&number.to_string()) <= rect.width {
                true => (prefix, number.to_string()),
                false => {
                    (prefix.or_else(|| Some((number / 100).to_string())), format!("{:02}", number % 100))
                }
            }
        }
        None if cell.keys.is_empty() => return,
        None if font.width_of(unit) <= rect.width => (Some(cell.keys.len().to_string()), unit.to_owned()),
        None => (Some("×".to_owned()), cell.keys.len().to_string()),
    };
    let mut inside = rect.inset(0.0, 1.0);
    if let Some(above) = above {
        widgets.text(inside.take_top(13.0), &above, font, ColorToken::InkSoft);
    }
    widgets.first_fitting(inside, &[&below, "…"], font, ColorToken::Ink);
}

/// Draws how many of the recent writes `server` took, if there are any.
fn draw_load(diagram: &mut Diagram<'_>, mut rect: Rect, server: NodeId, placed: &Placed) {
    if placed.writes.is_empty() {
        return;
    }
    let count = placed.writes_to(server);
    let plain =
        fill!(if count == 1 { strings::ONE_WRITE } else { strings::SEVERAL_WRITES }, diagram.lang(), count);
    let (hot, hot_short) =
        (fill!(strings::HOT_WRITES, diagram.lang(), count), diagram.localize(strings::HOT_SPOT));
    let pips = rect.take_top(11.0).centered(66.0, 6.0);
    diagram.part(placed.part("writes"), |diagram| {
        let mut widgets = diagram.widgets(None);
        for index in 0..RECENT_WRITES {
            let color = if index < count { tint(server).stroke() } else { ColorToken::Sunk };
            widgets.pen().rect(pips.column(index, RECENT_WRITES, 2.0), 2.0, Style::fill(color));
        }
        match count == RECENT_WRITES {
            true => {
                widgets.first_fitting(rect, &[&hot, hot_short], font::BODY.bold().middle(), ColorToken::Warn)
            }
            false => widgets.text(rect, &plain, font::BODY.middle(), ColorToken::InkSoft),
        }
    });
}
