//! The view, whose diagram shows servers on a circle in the colour of their term, each with its role, tally and
//! log.
//!
//! Where there is no space beside the servers, their logs form a table instead.

mod appearance;
mod compact;
mod fields;
mod history;
mod log;
mod messages;
mod tally;

use faultscope_framework::lab::appearance::all_pairs;
use faultscope_framework::lab::diagram::layout::{CircleLabels, CircleSlot};
use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{Command, MemberSet, Message, Raft, Reply, Role, Server, Value, key_name};

use self::appearance::{client_appearance, crashed_appearance, durable_state, server_appearance};
use self::fields::{state, state_with};
use self::history::{LatestCommand, RaftHistory, Subject};
use self::log::{LogLayout, log_of};
use self::tally::Tally;
use super::model::RaftModel;
use super::strings::{self, command, format_op_short, property, timer_name};
use super::{Node, World, query};

const MAX_DISC_DIAMETER: f64 = 92.0;
const TITLE_HEIGHT: f64 = 18.0;
const NOTE_HEIGHT: f64 = 15.0;
const CLIENT_SIZE: (f64, f64) = (104.0, 74.0);

impl LabView for RaftModel {
    type History = RaftHistory;

    const FORMATTERS: Formatters<Raft> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Raft> = state;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| {
        if epoch == 0 { String::new() } else { format!("T{epoch}") }
    };

    /// Returns a subset of [`state`] that includes `key`. The log is omitted unless requested, because formatting
    /// it takes time in proportion to the run's length.
    fn partial_state(&self, node: Node<'_>, key: &str) -> Map<String, serde_json::Value> {
        let value = match (node.machine().and_then(Raft::as_server), key) {
            (_, "log") => return state(node),
            (Some(server), "role") => json!(server.role),
            (Some(server), "term") => json!(durable_state(node, server).term),
            _ => {
                let mut state = state_with(node, |_| serde_json::Value::Null);
                state.remove("log");
                return state;
            }
        };
        Map::from_iter([(key.to_owned(), value)])
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        match node.machine() {
            Some(Raft::Server(server)) => server_appearance(world, node, server, lang),
            Some(Raft::Client(client)) => client_appearance(client, lang),
            None => node.durable().map_or_else(NodeAppearance::default, crashed_appearance),
        }
    }

    fn is_committed(&self, world: World<'_>, history: &RaftHistory, node: Node<'_>, index: u64) -> bool {
        let entry = log_of(node).and_then(|log| log.get(index));
        entry.is_some_and(|entry| history.is_committed(world, index, entry))
    }

    fn draw(&self, world: World<'_>, history: &RaftHistory, diagram: &mut Diagram<'_>) {
        let view = FrameInputs { world, history, logs: LogLayout::new(world, history, diagram) };
        let area = diagram.area();
        let labels = CircleLabels::Beside((area.width * 0.25).clamp(142.0, 260.0));
        let (slots, clients) = place(world, area, labels);
        let has_panels = area.width >= 490.0
            && slots.iter().all(|slot| slot.label.width >= 120.0 && slot.label.height >= 42.0);
        if has_panels {
            for (node, slot) in world.servers().zip(&slots) {
                view.draw_with_panel(diagram, node, slot);
            }
            view.draw_clients(diagram, clients, &slots);
            view.label_timer(diagram, &slots);
        } else {
            view.draw_with_table(diagram);
        }
        let members = appearance::members(world);
        let is_voter = |id: &NodeId| members.is_none_or(|members| members.contains(*id));
        for (one, other) in all_pairs(world.servers().map(|node| node.id).filter(is_voter)) {
            diagram.link(one, other);
        }
    }

    fn message_style(&self, world: World<'_>, sent: InFlight<'_, Message>, lang: Lang) -> MessageStyle {
        messages::style(world, sent, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let leader = query::leader(world).map(|(id, _)| id);
        let writer = world.clients().next().map(|node| node.id).or(leader);
        let logs = world.servers().filter_map(|node| node.machine()?.as_server());
        let value = logs.map(|server| server.log.last_index()).max().unwrap_or(0) % 99 + 1;
        vec![
            Control::crash(strings::CRASH_LEADER, &world, leader),
            Control::partition(strings::PARTITION_NETWORK, &world, minority(world, leader)),
            Control::heal(&world),
            Control::command(strings::SEND_WRITE, &world, writer, &format!("write.x.{value}")),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        appearance::terms(world).max().unwrap_or(0)
    }
}

/// Places the servers on a circle, and returns their slots and the area for the clients. That is the top left
/// corner if the circle leaves it free, and otherwise a row above the circle.
fn place(world: World<'_>, mut area: Rect, labels: CircleLabels) -> (Vec<CircleSlot>, Rect) {
    let count = world.config().servers.len().min(world.servers().len());
    let joined = world.servers().len() - count;
    let circle = |area: Rect| {
        let width = match labels {
            CircleLabels::Beside(label_width) => area.width - 2.0 * label_width,
            _ => area.width,
        };
        // A regular triangle is wider than it is tall.
        let area = if count <= 3 { area.centered(area.width, width.max(300.0)) } else { area };
        let diameter = (width.min(area.height) / 4.4).clamp(58.0, MAX_DISC_DIAMETER);
        layout::circle_with_additions(area, (count, joined), diameter, labels)
    };
    let slots = circle(area);
    let mut corner = Rect { height: area.height.min(CLIENT_SIZE.1), ..area };
    for (index, slot) in slots.iter().enumerate() {
        let used = slot.disc.union(slot.label);
        if index == 0 {
            corner.width = (used.x - area.x - 2.0).min(slot.disc.x - area.x - 0.12 * area.width);
        } else if used.x < corner.right() {
            corner.height = corner.height.min(used.y - area.y - 2.0);
        }
    }
    let clients = world.clients().len() as f64;
    if clients == 0.0 || (corner.height >= 26.0 && corner.width >= 36.0 * clients) {
        return (slots, corner);
    }
    let row = area.take_top(if area.height < 400.0 { 28.0 } else { 50.0 });
    (circle(area), Rect { width: row.width / 2.0, ..row })
}

/// The inputs to one frame.
struct FrameInputs<'a> {
    world: World<'a>,
    history: &'a RaftHistory,
    logs: LogLayout<'a>,
}

impl FrameInputs<'_> {
    /// Draws a server with its role, tally and log beside it. If space is short, the log takes priority.
    fn draw_with_panel(&self, diagram: &mut Diagram<'_>, node: Node<'_>, slot: &CircleSlot) {
        let mut style = self.server_style(diagram, node, slot.disc);
        diagram.node(node.id, slot.disc, &style);
        diagram.panel(node.id, slot.label);
        let mut spare = slot.label.height - TITLE_HEIGHT - Chip::HEIGHT - 2.0;
        let mut claim = |is_wanted: bool, min: f64, max: f64| {
            let height = if is_wanted && spare >= min { spare.min(max) } else { 0.0 };
            spare -= height;
            height
        };
        let (campaign, note) = (self.tally(node), self.note(diagram, node));
        if campaign.as_ref().is_some_and(Tally::cannot_commit)
            && style.status_tint == Tint::Warn
            && title_width(&style) > slot.label.width
        {
            diagram.localize(strings::CANNOT_COMMIT_SHORT).clone_into(&mut style.status);
        }
        let note_height = claim(note.is_some(), NOTE_HEIGHT, NOTE_HEIGHT);
        let tally_height = claim(campaign.is_some(), 16.0, 36.0);
        let caption_height = claim(campaign.is_some(), 13.0, 14.0);
        let mut panel = slot.label.inset(0.0, spare / 2.0);
        draw_title(diagram, node.id, panel.take_top(TITLE_HEIGHT), &style, Anchor::Start);
        let (row, caption) = (panel.take_top(tally_height), panel.take_top(caption_height));
        if let Some(tally) = campaign.filter(|_| tally_height > 0.0) {
            self.draw_tally(diagram, node, &tally, row.inset(0.0, tally_height / 12.0), caption);
        }
        panel.take_top(2.0);
        self.logs.draw(diagram, node, panel.take_top(Chip::HEIGHT));
        if let Some((note, color)) = note {
            diagram.widgets(node.id).text(panel.take_top(note_height), &note, font::BODY, color);
        }
    }

    fn server_style(&self, diagram: &Diagram<'_>, node: Node<'_>, disc: Rect) -> NodeStyle {
        let mut style = diagram.node_style(node.id, NodeShape::Disc);
        let term = node.machine().and_then(Raft::as_server).map_or(0, |server| server.current_term);
        let subtitle = fill!(strings::TERM, diagram.lang(), term);
        // The timer arc leaves 70% of the width for text. The default, such as `T12`, is shorter.
        if diagram.options.height >= 340.0 && font::CAPTION.width_of(&subtitle) <= 0.7 * disc.width {
            style.subtitle = subtitle;
        }
        if node.machine().is_none() {
            let was_leader = self.history.roles.get(&node.id) == Some(&Role::Leader);
            let role = if was_leader { strings::OLD_LEADER } else { strings::SERVER };
            diagram.localize(role).clone_into(&mut style.name);
        }
        // The default status lacks the history, and so could disagree with the seats.
        if leader(node).is_some() && self.tally(node).is_some_and(|tally| tally.subject == Subject::Votes) {
            diagram.localize(strings::ELECTED).clone_into(&mut style.status);
        }
        style.name.insert_str(0, &self.zone_prefix(node));
        if self.other_leader_in_term(diagram, node).is_some() {
            diagram.localize(strings::SPLIT_BRAIN).clone_into(&mut style.status);
            style.status_tint = Tint::Danger;
        }
        style
    }

    /// Returns a server's zone, as in `z1 · `, or an empty string if there is only one zone.
    fn zone_prefix(&self, node: Node<'_>) -> String {
        let has_zones = self.world.servers().any(|server| server.zone > 0);
        if has_zones { format!("z{} · ", node.zone + 1) } else { String::new() }
    }

    /// Returns another leader in the same term as the leader `node`.
    fn other_leader_in_term(&self, diagram: &Diagram<'_>, node: Node<'_>) -> Option<&Server> {
        diagram.violated_at_us(property::ELECTION_SAFETY)?;
        let term = leader(node)?.current_term;
        let others = self.world.servers().filter(|other| other.id != node.id);
        others.filter_map(leader).find(|other| other.current_term == term)
    }

    fn tally<'a>(&self, node: Node<'a>) -> Option<Tally<'a>> {
        Tally::new(self.world, self.history, node.id, node.machine()?.as_server()?)
    }

    fn draw_tally(
        &self,
        diagram: &mut Diagram<'_>,
        node: Node<'_>,
        tally: &Tally<'_>,
        row: Rect,
        caption: Rect,
    ) {
        let rival_votes = self.other_leader_in_term(diagram, node).map(|rival| &rival.votes_granted);
        let double_voters: MemberSet = rival_votes.into_iter().flatten().copied().collect();
        tally.draw(diagram, (self.history.arrivals(node.id), double_voters), row, caption);
    }

    /// Returns the text and colour of a node's annotation: a violation if any, otherwise its lease and request.
    fn note(&self, diagram: &Diagram<'_>, node: Node<'_>) -> Option<(String, ColorToken)> {
        let lang = diagram.lang();
        let request = self.history.requests.get(&node.id).filter(|_| node.machine().is_some());
        // The log marks a lost entry too, but nothing else shows what a read returned.
        let has_read =
            request.is_some_and(|request| matches!(request.reply, Some(Reply::Done(Value::Read(_)))));
        if let Some(commit) = self.logs.lost_commits(node).last().filter(|_| !has_read) {
            let entry = format_op_short(&commit.entry.op);
            return Some((fill!(strings::LOST_COMMITTED, lang, entry), ColorToken::Danger));
        }
        if let Some(request) = request.filter(|request| is_stale_read(diagram, node.id, request)) {
            let text = fill!(strings::STALE, lang, result = format_request(request, lang));
            return Some((text, ColorToken::Danger));
        }
        // A server's own writes are already visible in its log.
        let is_shown =
            |request: &&LatestCommand| node.id.is_client() || matches!(request.command, Command::Read { .. });
        let request = request.filter(is_shown).map(|request| format_request(request, lang));
        let lease = leader(node).filter(|server| server.reads.lease_until_us > 0).map(|server| {
            let now_us = node.clock.wall_us(diagram.now_us());
            match server.reads.lease_until_us.saturating_sub(now_us).div_ceil(1_000) {
                0 => strings::LEASE_EXPIRED.get(lang).to_owned(),
                left_ms => fill!(strings::LEASE_LEFT, lang, ms = left_ms),
            }
        });
        let parts: Vec<String> = lease.into_iter().chain(request).collect();
        (!parts.is_empty()).then(|| (parts.join(" · "), ColorToken::InkSoft))
    }

    /// Draws the clients in `corner` from the right, so that c1 is nearest to n1. If there is space lower down on
    /// the left, c2 goes there, so that a partition can pass between the two. Otherwise c1 takes the opposite
    /// corner, if that is free.
    fn draw_clients(&self, diagram: &mut Diagram<'_>, mut corner: Rect, slots: &[CircleSlot]) {
        let count = self.world.clients().len();
        let width = (corner.width / count.max(1) as f64).min(1.4 * CLIENT_SIZE.0);
        corner = corner.take_left(width * count.max(2) as f64);
        let candidates = [0.55, 0.52, 0.49].map(|y| Rect { y: diagram.area().at(0.0, y).y, width, ..corner });
        let lower = candidates.into_iter().find(|rect| {
            diagram.is_wide() && !slots.iter().any(|slot| slot.disc.union(slot.label).intersects(*rect))
        });
        let opposite = slots.first().filter(|_| count == 2 && lower.is_none()).and_then(|top| {
            let rect = Rect { x: 2.0 * top.disc.center().x - corner.x - width, width, ..corner };
            let is_taken = slots.iter().any(|slot| slot.disc.union(slot.label).intersects(rect));
            (!is_taken && diagram.area().inflated(0.5).contains_rect(rect)).then_some(rect)
        });
        if opposite.is_some() {
            corner.width = width;
        }
        for (index, node) in self.world.clients().enumerate() {
            let mut style = diagram.node_style(node.id, NodeShape::Disc);
            match self.note(diagram, node) {
                Some((note, ColorToken::Danger)) => {
                    (style.status, style.tint, style.status_tint) = (note, Tint::Danger, Tint::Danger);
                }
                Some((note, _)) if style.status_tint == Tint::Neutral => style.status = note,
                _ => {}
            }
            if width < 70.0 {
                style.name.clear();
            }
            let rect =
                [opposite, lower].get(index).copied().flatten().unwrap_or_else(|| corner.take_right(width));
            diagram.captioned_disc(node.id, rect, &style);
        }
    }

    /// Labels the timer arc of one server on the left, until the first entry is committed.
    fn label_timer(&self, diagram: &mut Diagram<'_>, slots: &[CircleSlot]) {
        let text = diagram.localize(strings::ELECTION_TIMEOUT);
        for (node, slot) in self.world.servers().zip(slots).skip(slots.len().div_ceil(2)) {
            let start = slot.disc.center().polar(slot.disc.width / 2.0, 0.37);
            let label =
                Rect::new(start.x + 16.0, slot.disc.bottom() - 8.0, font::CAPTION.width_of(text), 14.0);
            if !diagram.is_free(label) {
                continue;
            }
            let has_timer = node.timers().any(|timer| node.timer_name(timer) == timer_name::ELECTION_TIMEOUT);
            if has_timer && self.history.commits().next().is_none() {
                let mut widgets = diagram.widgets(None);
                widgets.pen().line(start, label.at(-0.03, 0.4), Style::stroke(ColorToken::Control, 1.0));
                widgets.text(label, text, font::CAPTION, ColorToken::InkSoft);
            }
            return;
        }
    }
}

fn title_width(style: &NodeStyle) -> f64 {
    font::TITLE.width_of(&style.name) + font::BODY.width_of(&style.status) + 4.0
}

/// Draws a server's role and status on one line. An urgent status replaces the role if both do not fit.
fn draw_title(diagram: &mut Diagram<'_>, id: NodeId, rect: Rect, style: &NodeStyle, anchor: Anchor) {
    if style.status_tint == Tint::Danger && title_width(style) > rect.width {
        diagram.widgets(id).text(rect, &style.status, font::BODY.anchored(anchor), ColorToken::Danger);
    } else {
        diagram.caption(id, rect, style, anchor);
    }
}

fn leader(node: Node<'_>) -> Option<&Server> {
    node.machine()?.as_server().filter(|server| server.role == Role::Leader)
}

/// Returns whether `request` is the read that violated linearizability.
fn is_stale_read(diagram: &Diagram<'_>, id: NodeId, request: &LatestCommand) -> bool {
    diagram.violated_at_us(property::LINEARIZABLE).is_some_and(|at_us| {
        let is_node = diagram.evidence(linearizability::NODE) == Some(&id.to_string());
        is_node && request.replied_us == Some(at_us) && matches!(request.command, Command::Read { .. })
    })
}

/// Formats a command, or its result once it has completed.
fn format_request(request: &LatestCommand, lang: Lang) -> String {
    match (request.command, request.reply) {
        (Command::Read { key }, Some(Reply::Done(Value::Read(value)))) => {
            let value =
                value.map_or_else(|| strings::NO_VALUE.get(lang).to_owned(), |value| value.to_string());
            fill!(strings::GOT, lang, key = key_name(key), value)
        }
        (command, Some(Reply::Done(_))) => format!("{} ✓", strings::command(&command, lang)),
        (_, Some(reply)) => strings::reply(&reply, lang),
        (command, None) => format!("{} …", strings::command(&command, lang)),
    }
}

/// Returns the leader and its clockwise neighbours, as many as possible without forming a majority.
fn minority(world: World<'_>, leader: Option<NodeId>) -> Vec<NodeId> {
    let mut servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let first = servers.iter().position(|&id| Some(id) == leader).unwrap_or(0);
    servers.rotate_left(first);
    servers.truncate(servers.len() / 2);
    servers
}
