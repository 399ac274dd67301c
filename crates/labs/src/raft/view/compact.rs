//! The layout for small areas: one line beside each server, the logs in a table, and a line of notes below it.

use faultscope_framework::lab::diagram::layout::{CircleLabels, CircleSlot};
use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{Raft, Role};

use super::appearance::{is_non_member, terms};
use super::history::Subject;
use super::{FrameInputs, NOTE_HEIGHT, TITLE_HEIGHT, draw_title, leader, place, title_width};
use crate::raft::{Node, strings};

const MIN_SEAT_PITCH: f64 = 11.0;
/// Fits a role and the longest status of a follower.
const WIDE_LABEL_WIDTH: f64 = 168.0;

impl FrameInputs<'_> {
    /// Draws the servers with one line each, and their logs as a table beside or below them.
    pub(super) fn draw_with_table(&self, diagram: &mut Diagram<'_>) {
        let (mut area, count) = (diagram.area(), self.world.servers().len());
        let mut table = match area.width >= 490.0 {
            true => area.take_right(area.width * 0.36).inset(4.0, 0.0),
            false => area.take_bottom((count as f64 * 26.0 + NOTE_HEIGHT).min(area.height * 0.33)),
        };
        area.take_bottom(4.0);
        let (mut slots, clients) = place(self.world, area, CircleLabels::Stacked(TITLE_HEIGHT));
        // The two lower corners of a triangle can share the whole width.
        for slot in slots.iter_mut().skip(1).filter(|_| count == 3 && self.world.config().servers.len() == 3)
        {
            let width = slot.label.width.max(WIDE_LABEL_WIDTH.min(area.width / 2.0 - 4.0));
            slot.label = Rect::from_center(slot.label.center(), width, slot.label.height).moved_into(area);
        }
        let mut omitted_roles = Vec::new();
        for (node, slot) in self.world.servers().zip(&slots) {
            omitted_roles.extend(self.draw_with_line(diagram, node, slot).map(|role| (node.id, slot, role)));
        }
        self.draw_clients(diagram, clients, &slots);
        for (id, slot, role) in omitted_roles {
            let size = (font::CAPTION.bold().width_of(&role), NOTE_HEIGHT);
            let free = free_beside(diagram, area, slot.label, size)
                .or_else(|| free_beside(diagram, area, slot.disc, size));
            if let Some(rect) = free {
                diagram.widgets(id).text(rect, &role, font::CAPTION.bold().middle(), ColorToken::Ink);
            }
        }
        // No link passes beside the top server, so its note can go where it is noticed.
        let annotated = self.world.servers().zip(&slots).next().and_then(|(node, slot)| {
            let (note, color) = self.note(diagram, node)?;
            let rect = free_beside(diagram, area, slot.disc, (font::CAPTION.width_of(&note), NOTE_HEIGHT))?;
            diagram.widgets(node.id).text(rect, &note, font::CAPTION, color);
            Some(node.id)
        });
        if terms(self.world).all(|term| term == 0) {
            self.label_timer(diagram, &slots);
        }
        self.draw_notes(diagram, table.take_bottom(NOTE_HEIGHT), annotated, clients.height < 64.0);
        // Two columns keep the rows tall enough for their labels.
        let columns = if table.height < 15.0 * count as f64 { 2 } else { 1 };
        let rows = layout::lanes(table, count.div_ceil(columns), Chip::HEIGHT, 2.0);
        for (index, node) in self.world.servers().enumerate() {
            let Some(row) = rows.get(index / columns) else { continue };
            let mut row = row.column(index % columns, columns, 6.0);
            let prefix = self.zone_prefix(node);
            let heading = row.take_left(font::CAPTION.bold().width_of(&prefix) + 25.0);
            diagram.widgets(None).text(
                heading,
                &format!("{prefix}{}", node.id),
                font::CAPTION.bold(),
                ColorToken::Ink,
            );
            self.logs.draw(diagram, node, row);
        }
    }

    /// Draws a server with one short line, which stays clear of the messages. A leader has its role and its seats
    /// or, if they do not fit, their count. A candidate always has its seats; its role is returned if it did not fit.
    fn draw_with_line(&self, diagram: &mut Diagram<'_>, node: Node<'_>, slot: &CircleSlot) -> Option<String> {
        let disc = slot.disc.inset(1.0, 1.0);
        let mut style = self.server_style(diagram, node, disc);
        diagram.node(node.id, disc, &style);
        diagram.panel(node.id, slot.label);
        let Some(tally) = self.tally(node) else {
            self.shorten_passive(diagram, node, &mut style, slot.label.width);
            draw_title(diagram, node.id, slot.label, &style, Anchor::Middle);
            return None;
        };
        let status = std::mem::take(&mut style.status);
        let (count, voters) = tally.score();
        let seats_width = |pitch: f64| voters as f64 * pitch + 6.0;
        let fits = title_width(&style) + seats_width(MIN_SEAT_PITCH) <= slot.label.width;
        // Small seats have no names, so those of servers that are merely in reach would look empty.
        let has_seats = style.status_tint == Tint::Danger
            || !matches!(tally.subject, Subject::Reachable | Subject::Heard);
        if (fits && has_seats) || leader(node).is_none() {
            let role_width = if fits { title_width(&style) } else { 0.0 };
            let mut row = slot.label.centered(role_width + seats_width(20.0), TITLE_HEIGHT);
            if fits {
                draw_title(diagram, node.id, row.take_left(role_width), &style, Anchor::Start);
            }
            self.draw_tally(diagram, node, &tally, row, Rect::default());
            return (!fits).then_some(style.name);
        }
        style.status = status;
        if title_width(&style) > slot.label.width && style.status_tint != Tint::Danger {
            style.status =
                if tally.subject == Subject::Votes { String::new() } else { format!("{count}/{voters}") };
        }
        if font::TITLE.width_of(&style.name) > slot.label.width {
            diagram.localize(strings::LEADER).clone_into(&mut style.name);
        }
        draw_title(diagram, node.id, slot.label, &style, Anchor::Middle);
        None
    }

    /// Reduces the title of a follower or a crashed server to what matters most in `width`.
    fn shorten_passive(&self, diagram: &Diagram<'_>, node: Node<'_>, style: &mut NodeStyle, width: f64) {
        let prefix = self.zone_prefix(node);
        if node.status == Status::Up && is_non_member(self.world, node.id) {
            style.name = diagram.localize(strings::NON_MEMBER).to_owned();
            style.status.clear();
        } else if node.machine().is_none() && self.history.roles.get(&node.id) != Some(&Role::Leader) {
            // The line may lie just below a client, so it must say whose status it is.
            style.name = format!("{prefix}{}", node.id);
        } else if self.world.config().servers.len() > 3 {
            style.status.clear();
        }
        if !prefix.is_empty() && font::TITLE.width_of(&style.name) > width {
            prefix.trim_end_matches([' ', '·']).clone_into(&mut style.name);
        }
    }

    /// Draws one line of notes, omitting those that do not fit and that of the server `annotated`. Violations come
    /// first, then the status of leaders and candidates by descending term, then leases and requests. The clients'
    /// requests are included only if `has_requests` is set.
    fn draw_notes(
        &self,
        diagram: &mut Diagram<'_>,
        mut line: Rect,
        annotated: Option<NodeId>,
        has_requests: bool,
    ) {
        let nodes = self.world.nodes().filter(|node| Some(node.id) != annotated);
        let notes = nodes.filter_map(|node| Some((node.id, self.note(diagram, node)?)));
        let (mut facts, others): (Vec<_>, Vec<_>) =
            notes.partition(|(_, (_, color))| *color == ColorToken::Danger);
        let first_status = facts.len();
        let mut terms = Vec::new();
        for node in self.world.servers().filter(|node| !diagram.options.masked_nodes.contains(&node.id)) {
            let server = node.machine().and_then(Raft::as_server);
            let Some(server) = server.filter(|server| server.role != Role::Follower) else { continue };
            let rank = (server.role == Role::Leader, server.current_term);
            let index = terms.partition_point(|other| *other >= rank);
            terms.insert(index, rank);
            let style = self.server_style(diagram, node, Rect::default());
            let color = match style.status_tint {
                Tint::Danger => ColorToken::Danger,
                Tint::Warn => ColorToken::Warn,
                _ => ColorToken::InkSoft,
            };
            facts.insert(first_status + index, (node.id, (style.status, color)));
        }
        facts.extend(others.into_iter().filter(|(id, _)| has_requests || !id.is_client()));
        let mut widgets = diagram.widgets(None);
        for (index, (id, (fact, color))) in facts.iter().filter(|(_, (fact, _))| !fact.is_empty()).enumerate()
        {
            let id = id.to_string();
            let id_width = font::CAPTION.bold().width_of(&id) + 3.0;
            if index == 0 || id_width + font::CAPTION.width_of(fact) <= line.width {
                widgets.text(line.take_left(id_width), &id, font::CAPTION.bold(), ColorToken::Ink);
                let used = widgets.text(line, fact, font::CAPTION, *color);
                line.take_left(used + 6.0);
            }
        }
    }
}

/// Returns a free rectangle of the given size within `area`, on the right or left of `neighbor`.
fn free_beside(
    diagram: &Diagram<'_>,
    area: Rect,
    neighbor: Rect,
    (width, height): (f64, f64),
) -> Option<Rect> {
    let y = neighbor.center().y - height / 2.0;
    let sides = [neighbor.right() + 4.0, neighbor.x - 4.0 - width].map(|x| Rect::new(x, y, width, height));
    sides.into_iter().find(|&rect| area.inflated(0.5).contains_rect(rect) && diagram.is_free(rect))
}
