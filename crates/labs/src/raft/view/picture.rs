//! Draws one frame: the disc on which the servers stand, each server with its panel, and the clients.

use faultscope_framework::lab::diagram::Seats;
use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{MemberSet, Raft, Role, Server};

use super::history::{Arrivals, ElectionTimer, RaftHistory, Subject};
use super::layout::{Layout, OVERHANG, Place};
use super::log::Logs;
use super::remark::{Remark, rival};
use super::tally::Tally;
use crate::raft::strings;
use crate::raft::{Node, World};

const REMARK_HEIGHT: f64 = 16.0;
/// The smallest height of a row of seats, which then have no names.
const MIN_SEATS_HEIGHT: f64 = 16.0;
/// The smallest font size of the count in the middle of the disc, in pixels.
const MIN_FIGURE_SIZE: f32 = 20.0;

/// The inputs to one frame.
struct Picture<'a> {
    world: World<'a>,
    history: &'a RaftHistory,
    layout: Layout,
    logs: Logs<'a>,
}

/// A tally that is in view.
struct Count<'a> {
    tally: Tally<'a>,
    arrivals: &'a Arrivals,
    /// The servers that have also voted for another leader in this term.
    double_voters: MemberSet,
    /// Whether this is the moment at which the tally has reached a majority.
    is_victory: bool,
}

pub(super) fn draw(world: World<'_>, history: &RaftHistory, diagram: &mut Diagram<'_>) {
    let layout = Layout::new(world, diagram.area());
    let picture = Picture { world, history, logs: Logs::new(world, history, &layout, diagram), layout };
    picture.draw_disc(diagram);
    let counts: Vec<Option<Count<'_>>> = world.servers().map(|node| picture.count(diagram, node)).collect();
    let victories = counts.iter().flatten().filter(|count| count.is_victory);
    let victory = victories.max_by_key(|count| count.arrivals.succeeded_us);
    let mut unplaced = Vec::new();
    for ((node, place), count) in world.servers().zip(&picture.layout.servers).zip(&counts) {
        let remark = picture.draw_server(diagram, node, place, count.as_ref(), victory);
        unplaced.extend(remark.map(|remark| (node.id, remark)));
    }
    for (node, &rect) in world.clients().zip(&picture.layout.clients) {
        unplaced.extend(picture.draw_client(diagram, node, rect).map(|remark| (node.id, remark)));
    }
    if let Some(table) = picture.layout.table {
        picture.logs.draw_table(diagram, table);
    }
    picture.draw_zones(diagram);
    picture.draw_unplaced(diagram, &unplaced);
    if let Some(victory) = victory.filter(|count| !count.tally.is_joint()) {
        picture.draw_figure(diagram, victory);
    }
}

fn server_of(node: Node<'_>) -> Option<&Server> {
    node.machine().and_then(Raft::as_server)
}

impl<'a> Picture<'a> {
    /// Returns the tally of a candidate, or that of a leader while it is undecided, has just succeeded or is lit.
    fn count(&self, diagram: &Diagram<'_>, node: Node<'a>) -> Option<Count<'a>> {
        let tally = Tally::new(self.world, self.history, node.id, server_of(node)?)?;
        let arrivals = self.history.arrivals.get(&node.id)?;
        let is_recent = |duration_us: u64| {
            arrivals.succeeded_us.is_some_and(|at_us| diagram.now_us().saturating_sub(at_us) < duration_us)
        };
        let is_vote = tally.supported == Subject::Votes;
        let is_victory = match diagram.has_focus() {
            true => diagram.is_lit("majority") && arrivals.succeeded_us.is_some(),
            // The moment ends before the first heartbeat arrives.
            false => is_vote && is_recent(self.world.network().latency.range_us.start),
        };
        let rival = rival(diagram, self.world, node).filter(|_| is_vote);
        let double_voters: MemberSet = rival.iter().flat_map(|rival| &rival.votes_granted).copied().collect();
        let heartbeat_us = node.params().map_or(0, |params| params.heartbeat_us);
        let is_shown = is_victory
            || arrivals.succeeded_us.is_none()
            || rival.is_some()
            || !is_vote && (diagram.is_lit("seats") || is_recent(heartbeat_us));
        is_shown.then_some(Count { tally, arrivals, double_voters, is_victory })
    }

    /// Draws the disc, with a gap around each server.
    fn draw_disc(&self, diagram: &mut Diagram<'_>) {
        diagram.backdrop(self.layout.ellipse);
        for (node, place) in self.world.servers().zip(&self.layout.servers) {
            let mut widgets = diagram.widgets(node.id).behind().named("gap");
            widgets.pen().circle(place.center, 1.1 * self.layout.radius, Style::fill(ColorToken::Sheet));
        }
    }

    /// Divides the disc between the zones, if there are several, and names each.
    fn draw_zones(&self, diagram: &mut Diagram<'_>) {
        let middle = self.layout.ellipse.center();
        let servers: Vec<_> = self.world.servers().zip(&self.layout.servers).collect();
        if servers.iter().all(|(node, _)| node.zone == 0) {
            return;
        }
        let mut previous = servers.last().map_or(middle, |(_, place)| place.center);
        for zone in servers.chunk_by(|(one, _), (other, _)| one.zone == other.zone) {
            let (first, count) = (zone[0], zone.len());
            let border = middle.lerp(previous.lerp(first.1.center, 0.5), 1.05);
            let mut widgets = diagram.widgets(None).behind();
            widgets.pen().line(middle, border, Style::stroke(ColorToken::Rule, 1.0).dashed(2.0, 4.0));
            let rim = zone[(count - 1) / 2].1.center.lerp(zone[count / 2].1.center, 0.5);
            let rect = Rect::from_center(rim.towards(middle, self.layout.radius + 22.0), 24.0, REMARK_HEIGHT);
            if diagram.is_free(rect) {
                let (name, font) = (format!("z{}", first.0.zone + 1), font::TITLE.middle());
                diagram.widgets(None).named(("zone", first.0.id)).text(
                    rect,
                    &name,
                    font,
                    ColorToken::InkSoft,
                );
            }
            previous = zone[count - 1].1.center;
        }
    }

    /// Draws a server and its panel. Returns its remark if the panel has no room for it.
    fn draw_server(
        &self,
        diagram: &mut Diagram<'_>,
        node: Node<'_>,
        place: &Place,
        count: Option<&Count<'_>>,
        victory: Option<&Count<'_>>,
    ) -> Option<Remark> {
        let (radius, timer) = (self.layout.radius, ElectionTimer::of(node));
        let mut style = diagram.node_style(node.id, NodeShape::Disc);
        let term = server_of(node).map(|server| server.current_term);
        let term = term.or_else(|| Some(node.durable()?.current_term)).unwrap_or(0);
        style.subtitle = fill!(strings::TERM, diagram.lang(), term);
        if font::CAPTION.width_of(&style.subtitle) > 1.44 * radius {
            style.subtitle = format!("T{term}");
        }
        style.timer_arc = style.timer_arc.filter(|_| timer.is_some());
        // A lesson holds an election at the winning vote, and crowns the winner in its next beat.
        let held = victory.filter(|count| diagram.has_focus() && count.tally.supported == Subject::Votes);
        let is_held = held.is_some_and(|count| count.tally.id == node.id);
        if is_held {
            style.outline = Outline::Tentative;
        }
        diagram.server_disc(node.id, place.center, radius, &style);
        if timer.is_some() || is_held {
            self.draw_timer(diagram, node.id, place.center, timer, style.tint);
        }
        let title = match held {
            _ if is_held => None,
            Some(count) if count.arrivals.servers.contains(&node.id) => {
                Some((diagram.localize(strings::VOTE_COUNTED), self.title_font(0.24), style.tint.text()))
            }
            _ => self.title(diagram, node, style.tint),
        };
        let replicas = count.filter(|count| count.tally.supported == Subject::Replicas);
        let (has_row, unplaced) = self.draw_panel(diagram, node, place, title, replicas);
        if let Some(count) = count.filter(|_| !has_row) {
            let seats = Seats::above(place.center, radius, count.tally.seat_count());
            count.tally.draw(diagram, &seats, count.arrivals, count.double_voters);
            if count.is_victory && !count.tally.is_joint() {
                let needed = count.tally.seat_count() / 2 + 1;
                diagram.part("majority", |diagram| diagram.widgets(node.id).rays(&seats, needed, style.tint));
            }
        } else if style.outline == Outline::Thick {
            diagram.part("crown", |diagram| self.draw_crown(diagram, node.id, place.center, style.tint));
        }
        unplaced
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
    fn draw_timer(
        &self,
        diagram: &mut Diagram<'_>,
        id: NodeId,
        center: Point,
        timer: Option<ElectionTimer>,
        tint: Tint,
    ) {
        let (radius, width) = (0.96 * self.layout.radius, (0.07 * self.layout.radius as f32).max(2.0));
        let remaining = timer.map_or(0.0, |timer| timer.remaining(diagram.now_us()));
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
            let refilled =
                self.history.refilled_from(id).filter(|&from| from < remaining && diagram.is_lit("refills"));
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

    /// Returns a server's role or fault. While a lesson points to something else, followers have no title.
    fn title(
        &self,
        diagram: &Diagram<'_>,
        node: Node<'_>,
        tint: Tint,
    ) -> Option<(&'static str, TextStyle, ColorToken)> {
        let (plain, bold) = (self.title_font(0.26), self.title_font(0.28).bold());
        let (text, font, color) = match (node.status, server_of(node).map(|server| server.role)) {
            (Status::Absent, _) => return None,
            (Status::Paused, _) => (strings::FROZEN, plain.bold(), ColorToken::Warn),
            (_, None) => (strings::CRASHED, plain.bold(), ColorToken::Danger),
            (_, Some(Role::Leader)) => (strings::LEADER, self.title_font(0.33).bold(), tint.text()),
            (_, Some(Role::Candidate)) => (strings::CANDIDATE, bold, tint.text()),
            (_, Some(Role::PreCandidate)) => (strings::PRECANDIDATE, bold, tint.text()),
            (_, Some(Role::Follower)) if diagram.has_focus() && !diagram.is_lit("roles") => return None,
            (_, Some(Role::Follower)) => (strings::FOLLOWER, plain, ColorToken::InkSoft),
        };
        Some((diagram.localize(text), font, color))
    }

    /// Draws a server's title, log, count of `replicas` and remark, from the top. If space is short, the title is left
    /// out first and the log last. Returns whether the count was drawn, and the remark if it was not.
    fn draw_panel(
        &self,
        diagram: &mut Diagram<'_>,
        node: Node<'_>,
        place: &Place,
        title: Option<(&str, TextStyle, ColorToken)>,
        replicas: Option<&Count<'_>>,
    ) -> (bool, Option<Remark>) {
        let (mut panel, row) = (place.panel, self.layout.row_height());
        diagram.panel(node.id, Rect { height: panel.height.min(2.0 * row), ..panel });
        let remark = Remark::of(diagram, self.world, self.history, &self.logs, node);
        let mut spare = panel.height;
        let mut claim = |is_wanted: bool, min: f64, max: f64| {
            let height = if is_wanted && spare >= min { spare.min(max) } else { 0.0 };
            spare -= height;
            height
        };
        let has_log = self.logs.window.is_some() && self.layout.table.is_none();
        let log_height = claim(has_log, 0.0, row);
        let seats_height = claim(replicas.is_some(), MIN_SEATS_HEIGHT, row + 6.0);
        let has_width = |remark: &Remark| font::CAPTION.width_of(remark.text(panel.width)) <= panel.width;
        let remark_height = claim(remark.as_ref().is_some_and(has_width), 13.0, REMARK_HEIGHT);
        let title_height = claim(true, 15.0, if place.anchor == Anchor::Middle { 0.8 * row } else { row });
        if !has_log && place.anchor != Anchor::Middle {
            // The title is level with the server.
            panel.take_top((place.center.y - title_height / 2.0 - panel.y).min(spare));
        }
        let alignment = match place.anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => 0.5,
            Anchor::End => 1.0,
        };
        let title_row = panel.take_top(title_height);
        if let Some((text, font, color)) = title.filter(|_| title_height > 0.0) {
            let font = TextStyle { size: font.size.min((title_height / 1.15) as f32), ..font };
            let font = if font.width_of(text) > panel.width {
                TextStyle { size: font::CAPTION.size, ..font }
            } else {
                font
            };
            diagram.part("roles", |diagram| {
                let mut widgets = diagram.widgets(node.id).named(text);
                widgets.first_fitting(title_row.inset(1.5, 0.0), &[text], font.anchored(place.anchor), color);
            });
        }
        if has_log {
            self.logs.draw(diagram, node, panel.take_top(log_height).inset(0.0, 0.5), alignment);
        }
        if let Some(count) = replicas.filter(|_| seats_height > 0.0) {
            let mut rect = panel.take_top(seats_height).inset(1.5, 0.0);
            rect.take_top(3.0);
            let seats = Seats::in_row(rect, count.tally.seat_count(), alignment);
            count.tally.draw(diagram, &seats, count.arrivals, count.double_voters);
        }
        if let Some(remark) = remark.as_ref().filter(|_| remark_height > 0.0) {
            let (rect, font) = (panel.take_top(remark_height), font::BODY.anchored(place.anchor));
            let font =
                if remark_height < REMARK_HEIGHT { font::CAPTION.anchored(place.anchor) } else { font };
            diagram.widgets(node.id).named("remark").text(
                rect,
                remark.text(rect.width),
                font,
                remark.tint.text(),
            );
        }
        (seats_height > 0.0, remark.filter(|_| remark_height == 0.0))
    }

    /// Draws a client with its latest request. Returns a violation for which its caption has no room.
    fn draw_client(&self, diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) -> Option<Remark> {
        let mut style = diagram.node_style(node.id, NodeShape::Disc);
        let remark = Remark::of(diagram, self.world, self.history, &self.logs, node);
        if let Some(remark) =
            remark.as_ref().filter(|remark| remark.tint == Tint::Danger || style.status_tint == Tint::Neutral)
        {
            remark.text(rect.width).clone_into(&mut style.status);
            (style.tint, style.status_tint) = (remark.tint, remark.tint);
        }
        if rect.width < 70.0 {
            style.name.clear();
        }
        diagram.captioned_disc(node.id, rect, &style);
        remark.filter(|remark| {
            remark.tint == Tint::Danger && font::CAPTION.width_of(&style.status) > rect.width
        })
    }

    /// Lists remarks that did not fit beside their nodes in the middle of the disc, violations first.
    fn draw_unplaced(&self, diagram: &mut Diagram<'_>, remarks: &[(NodeId, Remark)]) {
        let (middle, width) =
            (self.layout.ellipse.center(), self.layout.ellipse.width - 2.0 * self.layout.radius);
        let is_violation = |(_, remark): &&(NodeId, Remark)| remark.tint == Tint::Danger;
        let ordered =
            remarks.iter().filter(is_violation).chain(remarks.iter().filter(|it| !is_violation(it)));
        for (id, remark) in ordered.take(3) {
            let text = format!("{id}: {}", remark.text(width - 28.0));
            let line = |offset: f64| {
                let center = middle + Point::new(0.0, offset * REMARK_HEIGHT);
                Rect::from_center(center, font::CAPTION.width_of(&text), REMARK_HEIGHT)
            };
            if let Some(rect) = [0.0, 1.0, -1.0].map(line).into_iter().find(|rect| diagram.is_free(*rect)) {
                diagram.widgets(*id).named("remark").text(rect, &text, font::CAPTION, remark.tint.text());
            }
        }
    }

    /// Writes "3 of 5" and "a majority" in the middle of the disc. Where titles or seats are in the way, they shrink,
    /// then move up, and at last leave only the numbers.
    fn draw_figure(&self, diagram: &mut Diagram<'_>, victory: &Count<'_>) {
        let ellipse = self.layout.ellipse;
        let figure = victory.tally.figure(victory.arrivals, diagram.lang());
        let texts = [figure.as_str(), diagram.localize(strings::A_MAJORITY)];
        let color = Tint::Epoch(victory.tally.server.current_term).text();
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
