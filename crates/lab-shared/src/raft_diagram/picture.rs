//! Draws one frame: the disc on which the servers stand, each server with its panel, and the clients.

use faultscope_lab::diagram::{Countdown, Seats};
use faultscope_lab::prelude::*;

use super::layout::{BARE_CLIENT, Layout, OVERHANG};
use super::log::Logs;
use super::strings;
use super::values::{Cluster, Electorate, Remark, Role, Server, Tally, Timer};

const REMARK_HEIGHT: f64 = 16.0;
/// The smallest height of a row of seats, which then have no names.
const MIN_SEATS_HEIGHT: f64 = 16.0;
/// The smallest font size of the count in the middle of the disc, in pixels.
const MIN_FIGURE_SIZE: f32 = 20.0;
/// Half the width of the gap between two zones, in pixels.
const ZONE_MARGIN: f64 = 5.0;
/// The number of straight lines that approximate the rim of a zone.
const ZONE_RIM_LINES: u8 = 32;

/// The inputs to one frame.
struct Picture<'a> {
    cluster: &'a Cluster<'a>,
    layout: Layout,
}

/// Draws a cluster. Returns, for each server, the unused part of its panel and the alignment of text in it.
pub fn draw(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>) -> Vec<(Rect, Anchor)> {
    let picture = Picture { cluster, layout: Layout::new(cluster, diagram) };
    picture.draw_disc(diagram);
    let tallies = cluster.servers.iter().filter_map(|server| Some((server.id, server.tally.as_ref()?)));
    let victory = tallies.filter(|(_, tally)| tally.is_victory).max_by_key(|(_, tally)| tally.succeeded_us);
    let (mut unplaced, mut unused) = (Vec::new(), Vec::new());
    for (position, (server, place)) in cluster.servers.iter().zip(&picture.layout.servers).enumerate() {
        let leftover = picture.draw_server(diagram, position, victory);
        unplaced.extend(leftover.remark.map(|remark| (server.id, server.name.clone(), remark)));
        unused.push((leftover.space, place.anchor));
    }
    for ((id, remark), &rect) in cluster.clients.iter().zip(&picture.layout.clients) {
        let remark = draw_client(diagram, *id, remark.as_ref(), rect);
        unplaced.extend(remark.map(|remark| (*id, diagram.wording().value(id), remark)));
    }
    if let Some(table) = picture.layout.table {
        Logs::new(cluster, table, diagram).draw_table(diagram, table);
    }
    picture.name_zones(diagram);
    picture.caption_bare_clients(diagram, &mut unplaced);
    picture.draw_unplaced(diagram, &unplaced);
    // A partition or the border of a zone runs through the middle of the disc, and the seats show the same count.
    if let Some((_, tally)) = victory
        && (diagram.is_lit("majority") || !diagram.has_focus())
        && diagram.source.world.partitions().is_empty()
        && picture.sectors().is_empty()
        && let Some(electorate) = tally.sole_electorate()
    {
        picture.draw_figure(diagram, electorate, tally.term);
    }
    unused
}

/// A zone's part of the disc. Angles are in clockwise turns from the top.
struct Sector<'a> {
    first: &'a Server,
    start: f64,
    sweep: f64,
}

/// What a panel had no room for, and the room that it did not need.
struct Leftover<'a> {
    tally: Option<&'a Tally>,
    remark: Option<&'a Remark>,
    space: Rect,
}

/// Draws a client with its latest request. Returns a violation for which its caption has no room.
fn draw_client<'a>(
    diagram: &mut Diagram<'_>,
    id: NodeId,
    remark: Option<&'a Remark>,
    rect: Rect,
) -> Option<&'a Remark> {
    let mut style = diagram.node_style(id, NodeShape::Disc);
    if let Some(remark) =
        remark.filter(|remark| remark.tint == Tint::Danger || style.status_tint == Tint::Neutral)
    {
        remark.text(rect.width).clone_into(&mut style.status);
        style.tint = remark.tint;
        style.status_tint = remark.tint;
    } else if let Some(remark) = remark.filter(|_| font::CAPTION.width_of(&style.status) > rect.width) {
        // The request alone is shorter than a warning about it, whose colour it keeps.
        remark.text(rect.width).clone_into(&mut style.status);
    }
    if rect.width < 70.0 {
        style.name.clear();
    }
    diagram.captioned_disc(id, rect, &style);
    remark.filter(|remark| remark.tint == Tint::Danger && font::CAPTION.width_of(&style.status) > rect.width)
}

impl<'a> Picture<'a> {
    /// Draws the disc, with a gap around each server.
    fn draw_disc(&self, diagram: &mut Diagram<'_>) {
        if self.cluster.servers.len() > 1 && !diagram.is_step_by_step() {
            diagram.backdrop(self.layout.ellipse);
        }
        self.draw_zones(diagram);
        for (server, place) in self.cluster.servers.iter().zip(&self.layout.servers) {
            let mut widgets = diagram.widgets(server.id).behind().named("gap");
            widgets.pen().circle(place.center, 1.1 * self.layout.radius, Style::fill(ColorToken::Sheet));
        }
    }

    /// Returns the point of the disc's rim at `turn`, clockwise from the top.
    fn rim(&self, turn: f64) -> Point {
        let at = Point::new(0.5, 0.5).polar(0.5, turn);
        self.layout.ellipse.at(at.x, at.y)
    }

    /// Returns a sector for each run of neighbours that share a zone, or none if there is only one zone.
    fn sectors(&self) -> Vec<Sector<'a>> {
        let ellipse = self.layout.ellipse;
        let turns = self.layout.servers.iter().map(|place| {
            let offset = place.center - ellipse.center();
            Point::default().turn_to(Point::new(offset.x * ellipse.height, offset.y * ellipse.width))
        });
        let mut servers = Vec::from_iter(self.cluster.servers.iter().zip(turns));
        // Servers that join stand between the others.
        sort_by_key(&mut servers, |(_, turn)| (turn * 360.0) as u64);
        let pairs = servers.iter().zip(servers.iter().cycle().skip(1));
        let borders = Vec::from_iter(
            pairs
                .filter(|((one, _), (next, _))| one.zone != next.zone)
                .map(|(&(_, from), &(next, to))| (next, from + (to - from).rem_euclid(1.0) / 2.0)),
        );
        let pairs = borders.iter().zip(borders.iter().cycle().skip(1));
        pairs
            .map(|(&(first, start), &(_, end))| Sector { first, start, sweep: (end - start).rem_euclid(1.0) })
            .collect()
    }

    /// Divides the disc into an outlined sector for each zone. They are neutral, because colours stand for terms.
    fn draw_zones(&self, diagram: &mut Diagram<'_>) {
        let middle = self.layout.ellipse.center();
        for Sector { first, start, sweep } in self.sectors() {
            let shift = middle.direction(self.rim(start + sweep / 2.0)) * ZONE_MARGIN;
            let rim = (0..=ZONE_RIM_LINES)
                .map(|line| self.rim(start + sweep * f64::from(line) / f64::from(ZONE_RIM_LINES)));
            let outline = Vec::from_iter(rim.chain([middle]).map(|point| point + shift));
            let style = Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Rule, 0.75);
            diagram.widgets(None).behind().named(("sector", first.id)).pen().polyline(&outline, true, style);
        }
    }

    /// Names each zone within its sector, in the largest font for which there is room.
    fn name_zones(&self, diagram: &mut Diagram<'_>) {
        for Sector { first, start, sweep } in self.sectors() {
            let [inside, outside] = [true, false].map(|is_inside| {
                let chosen = self.cluster.servers.iter().filter(|it| (it.zone == first.zone) == is_inside);
                Vec::from_iter(chosen.map(|it| diagram.plain_custom_name(it.id).unwrap_or_default()))
            });
            let name =
                zone_name(&inside, &outside).map_or_else(|| format!("z{}", first.zone + 1), str::to_owned);
            let rim = self.rim(start + sweep / 2.0);
            let mut places = [font::TITLE, font::CAPTION.bold()].into_iter().flat_map(|font| {
                [0.55, 0.45, 0.35].map(|fraction| {
                    let at = self.layout.ellipse.center().lerp(rim, fraction);
                    (Rect::from_center(at, font.width_of(&name), REMARK_HEIGHT), font.middle())
                })
            });
            if let Some((rect, font)) = places.find(|(rect, _)| diagram.is_free(*rect)) {
                diagram.widgets(None).named(("zone", first.id)).text(rect, &name, font, ColorToken::Ink);
            }
        }
    }

    /// Draws the server at `position` and its panel. `victory` is the latest tally that has just succeeded, with its owner.
    fn draw_server(
        &self,
        diagram: &mut Diagram<'_>,
        position: usize,
        victory: Option<(NodeId, &Tally)>,
    ) -> Leftover<'a> {
        let (server, radius) = (&self.cluster.servers[position], self.layout.radius);
        let (id, center) = (server.id, self.layout.servers[position].center);
        let mut style = diagram.node_style(id, NodeShape::Disc);
        if diagram.is_hidden("terms") {
            style.subtitle.clear();
        } else if let Some(term) = server.term {
            style.subtitle = fill!(strings::TERM, diagram.lang(), term);
            if font::CAPTION.width_of(&style.subtitle) > 1.52 * radius {
                style.subtitle = format!("T{term}");
            }
        }
        if server.role == Some(Role::Stopped) {
            style.tint = Tint::Danger;
        }
        style.timer_arc = style.timer_arc.filter(|_| server.timer.is_some());
        // A lesson holds an election at the winning vote, and crowns the winner in its next beat.
        let held = victory.filter(|(_, tally)| diagram.is_lit("majority") && tally.is_vote);
        let is_held = held.is_some_and(|(winner, _)| winner == id);
        if is_held {
            style.outline = Outline::Tentative;
        }
        diagram.server_disc(id, center, radius, &style);
        if server.timer.is_some() || is_held {
            self.draw_timer(diagram, id, center, server.timer.unwrap_or_default(), style.tint);
        }
        let is_urgent = server.timer.is_some_and(|timer| timer.urgency > 0.0);
        let title = match held {
            _ if is_held => None,
            Some((_, tally)) if tally.is_supported_by(id) => {
                Some((diagram.localize(strings::VOTE_COUNTED), self.title_font(0.24), style.tint.text()))
            }
            _ if server.role == Some(Role::Follower) && !diagram.is_lit("roles") => {
                // Most servers are followers, so the word is drawn only for a lesson that points to the roles.
                let text = diagram.localize(strings::FOLLOWER);
                diagram.part("roles", |diagram| diagram.describe(id, || text.to_owned()));
                is_urgent
                    .then(|| (diagram.localize(strings::ABOUT_TO_TIME_OUT), font::TITLE, ColorToken::Warn))
            }
            _ => server.role.map(|role| self.title(diagram, role, style.tint)),
        };
        // Partitions pass around the seats and the crown.
        diagram.panel(id, Seats::extent(center, radius, self.cluster.max_seats).inflated(1.5));
        let leftover = self.draw_panel(diagram, position, title);
        let keeps_crown = diagram.is_step_by_step() && style.outline == Outline::Thick;
        let winning = leftover.tally.filter(|tally| tally.is_victory && tally.is_vote && !is_held);
        if let Some(tally) =
            winning.filter(|it| it.double_voters.is_empty() && it.sole_electorate().is_some())
        {
            diagram.part("crown", |diagram| self.draw_crown(diagram, id, center, style.tint));
            tally.draw_on_crown(diagram, id, (center, radius), self.cluster.servers);
        } else if let Some(tally) = leftover.tally.filter(|_| !keeps_crown) {
            let seats = Seats::above(center, radius, tally.seat_count());
            tally.draw(diagram, id, &seats, self.cluster.servers);
            if let Some(electorate) = tally.sole_electorate().filter(|_| tally.is_victory) {
                let needed = electorate.size / 2 + 1;
                diagram.part("majority", |diagram| diagram.widgets(id).rays(&seats, needed, style.tint));
            }
        } else if style.outline == Outline::Thick {
            diagram.part("crown", |diagram| self.draw_crown(diagram, id, center, style.tint));
        }
        leftover
    }

    fn draw_crown(&self, diagram: &mut Diagram<'_>, id: NodeId, center: Point, tint: Tint) {
        diagram.widgets(id).crown(center, self.layout.radius, tint);
        if diagram.is_lit("crown") {
            // The halo of a server at the edge is narrower, so that it stays in view.
            let (view, radius) = (diagram.area().inflated(OVERHANG), self.layout.radius);
            let room_x = (center.x - view.x).min(view.right() - center.x);
            let room_y = (center.y - view.y).min(view.bottom() - center.y);
            let width = (room_x.min(room_y) - radius).min(0.45 * radius);
            let mut widgets = diagram.widgets(id).behind().named("halo");
            for (share, opacity) in [(1.0, 0.45), (0.45, 0.9)] {
                widgets.pen().circle(center, radius + share * width, Style::fill(tint.fill()).faded(opacity));
            }
        }
    }

    /// Draws the ring around a server, on which an arc shows the part of its timeout that is left.
    fn draw_timer(&self, diagram: &mut Diagram<'_>, id: NodeId, center: Point, timer: Timer, tint: Tint) {
        let (radius, width) = (0.96 * self.layout.radius, (0.07 * self.layout.radius as f32).max(2.0));
        let Timer { remaining, refilled_from, urgency } = timer;
        let lit = Style::stroke(ColorToken::Accent, 1.7 * width).rounded();
        let style = match diagram.is_lit("timers") {
            true => lit,
            false => Style::stroke(tint.stroke(), width).rounded().faded(0.7),
        };
        diagram.part("timers", |diagram| {
            diagram.widgets(id).named("ring").pen().circle(
                center,
                radius,
                Style::stroke(ColorToken::Sunk, width),
            );
            diagram.widgets(id).exact().pen().arc(center, radius, 0.0, remaining, style);
            diagram.widgets(id).urgent_arc(
                center,
                radius,
                Countdown { remaining, urgency, ..Countdown::default() },
            );
            let refilled = refilled_from.filter(|&from| from < remaining && diagram.is_lit("refills"));
            let Some(from) = refilled else { return };
            diagram.part("refills", |diagram| {
                for style in [Style::stroke(ColorToken::WashStrong, 3.4 * width).rounded(), lit] {
                    diagram.widgets(id).exact().pen().arc(center, radius, from, remaining - from, style);
                }
            });
        });
    }

    /// Returns a font whose size is a fraction of the servers' radius.
    fn title_font(&self, fraction: f64) -> TextStyle {
        TextStyle::sans(((fraction * self.layout.radius) as f32).round().max(font::TITLE.size))
    }

    /// Returns a server's role or fault, with its font and colour.
    fn title(&self, diagram: &Diagram<'_>, role: Role, tint: Tint) -> (&'static str, TextStyle, ColorToken) {
        let (plain, bold) = (self.title_font(0.26), self.title_font(0.28).bold());
        let (font, color) = match role {
            Role::Frozen => (plain.bold(), ColorToken::Warn),
            Role::Crashed | Role::Stopped => (plain.bold(), ColorToken::Danger),
            Role::Leader => (self.title_font(0.33).bold(), tint.text()),
            Role::Candidate | Role::PreCandidate => (bold, tint.text()),
            Role::Follower => (plain, ColorToken::InkSoft),
        };
        (diagram.localize(role.title()), font, color)
    }

    /// Returns a server's custom name if the discs are too small for names, and it fits `width` pixels.
    fn name_for_panel<'d>(&self, diagram: &Diagram<'d>, id: NodeId, width: f64) -> Option<&'d str> {
        let name = diagram.custom_name(id).filter(|_| !diagram.discs_hold_names(self.layout.radius));
        name.filter(|name| font::CAPTION.width_of(name) < width)
    }

    /// Draws a server's name, title, count of replicas and remark, from the top. If space is short, the title is left
    /// out first.
    fn draw_panel(
        &self,
        diagram: &mut Diagram<'_>,
        position: usize,
        title: Option<(&str, TextStyle, ColorToken)>,
    ) -> Leftover<'a> {
        let (Server { id, role, tally, remark, .. }, place) =
            (&self.cluster.servers[position], &self.layout.servers[position]);
        let (id, tally, remark) = (*id, tally.as_ref(), remark.as_ref());
        // Step by step, votes also go below the title if they fit, so that they hide no arrow.
        let has_votes_below = diagram.is_step_by_step() && place.panel.height >= 41.0;
        let replicas = tally.filter(|tally| !tally.is_vote || has_votes_below);
        let (mut panel, row) = (place.panel, self.layout.row_height());
        diagram.panel(id, panel);
        if place.anchor == Anchor::Middle && panel.y < place.center.y && *role == Some(Role::Follower) {
            // A panel above a server leaves room for seats or a crown, which a follower does not have.
            panel.y = place.center.y - self.layout.radius - 2.0 - panel.height;
        }
        let mut spare = panel.height;
        let mut claim = |is_wanted: bool, min: f64, max: f64| {
            let height = if is_wanted && spare >= min { spare.min(max) } else { 0.0 };
            spare -= height;
            height
        };
        let name = self.name_for_panel(diagram, id, panel.width);
        let name_height = claim(name.is_some(), 13.0, 15.0);
        let seats_height = claim(replicas.is_some(), MIN_SEATS_HEIGHT, row + 6.0);
        let has_width = |remark: &Remark| font::CAPTION.width_of(remark.text(panel.width)) <= panel.width;
        // Seats above a leader replace its crown, so only a violation may displace its title too.
        let is_uncrowned = *role == Some(Role::Leader) && replicas.is_some() && seats_height == 0.0;
        let leader_height = claim(is_uncrowned && remark.is_none_or(|it| it.tint != Tint::Danger), 13.0, row);
        let remark_height = claim(remark.is_some_and(has_width), 13.0, REMARK_HEIGHT);
        let title_height =
            leader_height + claim(true, 15.0, if place.anchor == Anchor::Middle { 0.8 * row } else { row });
        if place.anchor != Anchor::Middle && !diagram.is_step_by_step() {
            // The title is level with the server, unless an arrow needs the space below it.
            panel.take_top((place.center.y - name_height.midpoint(title_height) - panel.y).min(spare));
        }
        let alignment = match place.anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => 0.5,
            Anchor::End => 1.0,
        };
        if let Some(name) = name {
            let (row, bold) = (panel.take_top(name_height), font::CAPTION.bold());
            let font = match bold.width_of(name) <= row.width {
                true if row.height >= 15.0 => font::TITLE,
                true => bold,
                false => font::CAPTION,
            };
            diagram.widgets(id).named("name").text(row, name, font.anchored(place.anchor), ColorToken::Ink);
        }
        let title_row = panel.take_top(title_height);
        if let Some((text, font, color)) = title.filter(|_| title_height > 0.0) {
            let font = TextStyle { size: font.size.min((title_height / 1.15) as f32), ..font };
            let font = if font.width_of(text) > panel.width || font.size < font::CAPTION.size {
                TextStyle { size: font::CAPTION.size, ..font }
            } else {
                font
            };
            diagram.part("roles", |diagram| {
                let mut widgets = diagram.widgets(id).named(text);
                widgets.first_fitting(title_row.inset(1.5, 0.0), &[text], font.anchored(place.anchor), color);
            });
        } else if let Some((text, ..)) = title {
            diagram.part("roles", |diagram| diagram.describe(id, || text.to_owned()));
        }
        if let Some(tally) = replicas.filter(|_| seats_height > 0.0) {
            let mut rect = panel.take_top(seats_height).inset(1.5, 0.0);
            rect.take_top(3.0);
            let seats = Seats::in_row(rect, tally.seat_count(), alignment);
            tally.draw(diagram, id, &seats, self.cluster.servers);
        }
        if let Some(remark) = remark.filter(|_| remark_height > 0.0) {
            let (rect, font) = (panel.take_top(remark_height), font::BODY.anchored(place.anchor));
            let font =
                if remark_height < REMARK_HEIGHT { font::CAPTION.anchored(place.anchor) } else { font };
            diagram.widgets(id).named("remark").text(rect, remark.text(rect.width), font, remark.tint.text());
        }
        Leftover {
            tally: tally.filter(|_| seats_height == 0.0),
            remark: remark.filter(|_| remark_height == 0.0),
            space: panel,
        }
    }

    /// Writes the request of each client that has no caption beside it, or else adds it to `unplaced`.
    /// Violations are listed already.
    fn caption_bare_clients(
        &self,
        diagram: &mut Diagram<'_>,
        unplaced: &mut Vec<(NodeId, String, &'a Remark)>,
    ) {
        for ((id, remark), disc) in self.cluster.clients.iter().zip(&self.layout.clients) {
            let Some(remark) =
                remark.as_ref().filter(|it| it.tint != Tint::Danger && disc.height <= BARE_CLIENT)
            else {
                continue;
            };
            let text = remark.text(f64::INFINITY);
            let rect = Rect::new(
                disc.right() + 3.0,
                disc.center().y - REMARK_HEIGHT / 2.0,
                font::CAPTION.width_of(text),
                REMARK_HEIGHT,
            );
            let above = Rect { x: disc.x, y: disc.y - REMARK_HEIGHT - 1.0, ..rect };
            let below = Rect { y: disc.bottom() + 1.0, ..above };
            let raised = Rect { y: disc.y - REMARK_HEIGHT / 2.0, ..rect };
            if let Some(rect) = [rect, raised, above, below].into_iter().find(|rect| diagram.is_free(*rect)) {
                diagram.widgets(*id).named("remark").text(rect, text, font::CAPTION, remark.tint.text());
            } else {
                unplaced.push((*id, diagram.wording().value(id), remark));
            }
        }
    }

    /// Lists remarks that did not fit beside their nodes in the middle of the disc, those about a violation or a term
    /// first. Each comes with its node's id and name.
    fn draw_unplaced(&self, diagram: &mut Diagram<'_>, remarks: &[(NodeId, String, &Remark)]) {
        let (middle, width) =
            (self.layout.ellipse.center(), self.layout.ellipse.width - 2.0 * self.layout.radius);
        let is_first =
            |(.., remark): &&(NodeId, String, &Remark)| matches!(remark.tint, Tint::Danger | Tint::Epoch(_));
        let ordered = remarks.iter().filter(is_first).chain(remarks.iter().filter(|it| !is_first(it)));
        for (id, name, remark) in ordered.take(3) {
            let text = format!("{name}: {}", remark.text(width - 28.0));
            let line = |offset: f64| {
                let center = middle + Point::new(0.0, offset * REMARK_HEIGHT);
                Rect::from_center(center, font::CAPTION.width_of(&text), REMARK_HEIGHT)
            };
            // The middle may lie across a partition, so the line above the server's own panel then comes first.
            let is_partitioned = !diagram.source.world.partitions().is_empty();
            let position = self.cluster.servers.iter().position(|server| server.id == *id);
            let above = position
                .map(|position| self.layout.servers[position].panel)
                .filter(|panel| is_partitioned && panel.width >= line(0.0).width)
                .map(|panel| Rect { x: panel.x, y: panel.y - REMARK_HEIGHT, ..line(0.0) });
            let mut places = above.into_iter().chain([0.0, 1.0, -1.0].map(line));
            if let Some(rect) = places.find(|rect| diagram.is_free(*rect)) {
                diagram.widgets(*id).named("remark").text(rect, &text, font::CAPTION, remark.tint.text());
            }
        }
    }

    /// Writes "3 of 5" and "a majority" in the middle of the disc. Where titles or seats are in the way, they shrink,
    /// then move up, and at last leave only the numbers.
    fn draw_figure(&self, diagram: &mut Diagram<'_>, electorate: &Electorate, term: u64) {
        let ellipse = self.layout.ellipse;
        let figure =
            fill!(strings::N_OF_M, diagram.lang(), n = electorate.supporters.len(), m = electorate.size);
        let texts = [figure.as_str(), diagram.localize(strings::A_MAJORITY)];
        let color = Tint::Epoch(term).text();
        let full_size = 0.16 * ellipse.width.min(ellipse.height) as f32;
        for (line_count, level) in [(2, 0.54), (2, 0.42), (1, 0.54), (1, 0.42)] {
            for scale in [1.0_f32, 0.85, 0.7] {
                let size = (scale * full_size).round().max(MIN_FIGURE_SIZE);
                let fonts = [
                    TextStyle { size, ..font::NUMERAL },
                    TextStyle { size: (0.3 * size).max(15.0), ..font::NOTE },
                ];
                let lines = || texts.into_iter().zip(fonts).take(line_count);
                let height_of = |font: TextStyle| 1.15 * f64::from(font.size);
                let width = lines().map(|(text, font)| font.width_of(text)).fold(0.0, f64::max);
                let height: f64 = lines().map(|(_, font)| height_of(font)).sum();
                let mut rect = Rect::from_center(ellipse.at(0.5, level), width, height);
                if diagram.is_free(rect) {
                    diagram.part("majority", |diagram| {
                        // The paths of messages pass behind the count.
                        diagram.widgets(None).named("plate").pen().rect(
                            rect,
                            8.0,
                            Style::fill(ColorToken::Paper),
                        );
                        for (text, font) in lines() {
                            let line = rect.take_top(height_of(font));
                            diagram.widgets(None).named(text).text(line, text, font.middle(), color);
                        }
                    });
                    return;
                }
            }
        }
    }
}

/// Returns the words that start the names of a zone's servers and no `others`, such as `eu-west` for `eu-west-1` and `eu-west-2`.
fn zone_name<'a>(names: &[&'a str], others: &[&str]) -> Option<&'a str> {
    let first = *names.first()?;
    let mut starts = first.rmatch_indices([' ', '-', '_', '.']).map(|(at, _)| &first[..at]).chain([first]);
    starts.find(|start| {
        names.iter().all(|it| it.starts_with(start)) && !others.iter().any(|it| it.starts_with(start))
    })
}
