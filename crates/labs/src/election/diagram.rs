//! The diagram: a headline that names the leader, above an algorithm-specific view of the nodes.
//!
//! Each node is drawn in the colour of the node that it considers leader, so split brain shows as two colours.

mod columns;
mod common;
mod ring;
#[cfg(test)]
mod tests;
mod znodes;

use faultscope_core::NodeId;
use faultscope_framework::lab::diagram::{Chip, Diagram, MessageStyle, Tint, font};
use faultscope_protocol::election::{Election, Message, Variant as Algorithm};
use faultscope_scene::{ColorToken, Rect};
use faultscope_sim::Status;

use self::common::own_tint;
use super::diagram_history::History;
use super::state::{leaders, participants};
use super::{World, strings};
use crate::lock::coordination_diagram;

/// Draws the whole diagram.
pub(super) fn draw(algorithm: Algorithm, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
    let mut area = diagram.area();
    // The ring is as wide as it is high, which leaves space for a panel at its side.
    let (headline, counts) = if algorithm == Algorithm::Ring && area.width >= area.height + 200.0 {
        let mut panel = area.take_left((area.width - area.height - 160.0).clamp(170.0, 210.0));
        (panel.take_top(76.0), panel.take_top(70.0))
    } else if diagram.is_wide() {
        let mut band = area.take_top(50.0);
        let counts = band.take_right(290.0);
        (band, counts)
    } else {
        (area.take_top(28.0), area.take_top(22.0))
    };
    draw_headline(world, diagram, headline);
    match algorithm {
        Algorithm::Bully => {
            let sent = [
                ("ELECTION", history.elections),
                ("OK", history.oks),
                ("COORDINATOR", history.announcements),
            ];
            draw_counts(diagram, counts, history.epoch, &sent);
            columns::draw(world, history, diagram, area);
        }
        Algorithm::RandomMax => columns::draw(world, history, diagram, area),
        Algorithm::Ring => {
            let sent = [("ELECTION", history.elections), ("ELECTED", history.announcements)];
            draw_counts(diagram, counts, history.epoch, &sent);
            ring::draw(world, history, diagram, area);
        }
        Algorithm::Znode | Algorithm::ZnodeSameWord => {
            znodes::draw_woken(history, diagram, counts);
            znodes::draw(world, diagram, area);
        }
    }
}

fn draw_headline(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let lang = diagram.lang();
    let is_running = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
    let (running, frozen): (Vec<_>, Vec<_>) = leaders(world).partition(|&(id, _)| is_running(id));
    let leads = |id: NodeId| strings::LEADS.fill(lang, &[("node", &id.to_string())]);
    let (figure, caption, tint) = match (&running[..], frozen.first()) {
        ([(first, _), (second, _)], _) => {
            let names = [("first", &*first.to_string()), ("second", &second.to_string())];
            (strings::SPLIT_BRAIN.get(lang).to_owned(), strings::BOTH_LEAD.fill(lang, &names), Tint::Danger)
        }
        ([_, _, ..], _) => {
            let caption = strings::MANY_LEAD.fill(lang, &[("count", &running.len().to_string())]);
            (strings::SPLIT_BRAIN.get(lang).to_owned(), caption, Tint::Danger)
        }
        ([(id, epoch)], _) => {
            (leads(*id), strings::EPOCH.fill(lang, &[("epoch", &epoch.to_string())]), Tint::Neutral)
        }
        ([], Some((id, _))) => (leads(*id), strings::BUT_FROZEN.get(lang).to_owned(), Tint::Warn),
        ([], None) => (strings::NO_LEADER.get(lang).to_owned(), String::new(), Tint::Warn),
    };
    diagram.widgets(None).headline(rect, &figure, &caption, tint);
}

/// Draws the number of messages of each kind sent in the latest election.
fn draw_counts(diagram: &mut Diagram<'_>, mut rect: Rect, epoch: u32, sent: &[(&str, u32)]) {
    if epoch == 0 {
        return;
    }
    let title = strings::MESSAGES_IN_EPOCH.fill(diagram.lang(), &[("epoch", &epoch.to_string())]);
    let mut widgets = diagram.widgets(None);
    if rect.height >= 42.0 {
        widgets.text(rect.take_top(20.0), &title, font::CAPTION, ColorToken::InkSoft);
    }
    let chip = |(name, count): &(&str, u32)| Chip::new(format!("{name} ×{count}"), Tint::Neutral);
    widgets.chips(rect, &sent.iter().map(chip).collect::<Vec<_>>());
}

/// Styles a message. An id or number has the colour of its owner.
pub(super) fn message_style(world: World<'_>, from: NodeId, message: &Message) -> MessageStyle {
    let named = MessageStyle::labeled(faultscope_core::Message::name(message));
    let owned = |label: String, owner: NodeId| Chip::new(label, own_tint(world, owner));
    match *message {
        Message::Number { value } => named.with_payload(owned(value.to_string(), from)),
        Message::Election { id, .. }
            if world.params().is_some_and(|params| params.variant == Algorithm::Ring) =>
        {
            let has_id = |machine: &Election| matches!(machine, Election::Ring(ring) if ring.id == id);
            let owner = participants(world).find(|node| node.machine().is_some_and(has_id));
            let tint = owner.map_or(Tint::Neutral, |owner| own_tint(world, owner.id));
            named.with_payload(Chip::new(strings::short_ring_id(id).to_string(), tint))
        }
        Message::Election { .. } | Message::Ok { .. } | Message::Hello { .. } => named,
        Message::Coordinator { .. } => named.with_payload(owned(from.to_string(), from)),
        Message::Elected { leader, .. } => named.with_payload(owned(leader.to_string(), leader)),
        Message::Heartbeat { leader, .. } => {
            MessageStyle::background().with_payload(owned(String::new(), leader))
        }
        Message::Service(ref message) => coordination_diagram::message_style(message),
    }
}
