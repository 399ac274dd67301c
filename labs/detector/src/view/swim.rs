//! SWIM as a circle of members that probe each other, beside a table of their membership lists.

use std::cmp::Reverse;

use faultscope_lab::diagram::layout::CircleLabels;
use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{Message, PeerStatus};

use super::host_fault;
use crate::strings::timer_name;
use crate::{Node, World, query, strings};

/// The largest cluster that is drawn as a circle with a full table.
const MAX_TABLE_MEMBERS: usize = 9;

/// Returns the label, symbol and colour of a status.
const fn status_style(status: PeerStatus) -> (LocalizedText, &'static str, Tint) {
    match status {
        PeerStatus::Trusted => (strings::ALIVE, "✓", Tint::Ok),
        PeerStatus::Suspected => (strings::SUSPECT, "?", Tint::Warn),
        PeerStatus::Faulty => (strings::FAULTY, "✗", Tint::Danger),
    }
}

/// Returns the first membership update that a message carries, such as "n3 suspect".
pub(super) fn gossip_chip(message: &Message, wording: Wording<'_>) -> Option<Chip> {
    let (Message::Ping { updates, .. }
    | Message::Ack { updates, .. }
    | Message::PingReq { updates, .. }
    | Message::Gossip { updates }) = message
    else {
        return None;
    };
    let update = updates.first()?;
    let (word, _, tint) = status_style(update.status);
    Some(Chip::new(format!("{} {}", wording.value(&update.member), word.get(wording.lang)), tint))
}

/// The numbers of healthy members that list one member as suspected and as faulty.
#[derive(Clone, Copy, Default)]
struct SuspicionCounts {
    suspected: usize,
    faulty: usize,
}

impl SuspicionCounts {
    /// Returns the counts for every member, indexed by its number minus one.
    fn count(world: World<'_>) -> Vec<Self> {
        let mut all = vec![Self::default(); world.servers().len()];
        for (id, peer) in query::healthy_members(world).flat_map(|(_, member)| &member.peers) {
            if peer.status != PeerStatus::Trusted
                && let Some(votes) = all.get_mut(usize::from(id.number()) - 1)
            {
                *(if peer.status == PeerStatus::Faulty {
                    &mut votes.faulty
                } else {
                    &mut votes.suspected
                }) += 1;
            }
        }
        all
    }

    /// Returns the colour of the majority's view, so that one isolated member does not colour all the others.
    const fn tint(self, observers: usize) -> Tint {
        match self {
            Self { suspected, faulty } if 2 * (suspected + faulty) < observers => Tint::Neutral,
            Self { faulty: 1.., .. } => Tint::Danger,
            Self { suspected: 1.., .. } => Tint::Warn,
            _ => Tint::Neutral,
        }
    }
}

pub(super) fn draw(world: World<'_>, diagram: &mut Diagram<'_>) {
    let (members, votes): (Vec<Node<'_>>, _) = (world.servers().collect(), SuspicionCounts::count(world));
    let (observers, mut cluster) = (query::healthy_members(world).count(), diagram.area());
    let mut panel = if cluster.width > 1.25 * cluster.height {
        let panel = cluster.take_right((0.42 * cluster.width).min(380.0));
        cluster.take_right(16.0);
        panel.centered(panel.width, (40.0 + 44.0 * members.len() as f64).min(400.0))
    } else {
        let panel = cluster.take_bottom((36.0 + 22.0 * members.len() as f64).min(0.45 * cluster.height));
        cluster.take_bottom(4.0);
        panel
    };
    let titles = [strings::GOSSIPED_LISTS, strings::MEMBERSHIP_LISTS].map(|title| diagram.localize(title));
    diagram.widgets(None).first_fitting(
        panel.take_top(18.0),
        &titles,
        font::BODY.bold(),
        ColorToken::InkSoft,
    );
    if members.len() > MAX_TABLE_MEMBERS {
        let ids: Vec<NodeId> = members.iter().map(|node| node.id).collect();
        let tint = |id: NodeId| {
            votes.get(usize::from(id.number()) - 1).map_or(Tint::Neutral, |votes| votes.tint(observers))
        };
        diagram.disc_grid(cluster, &ids, Some(&tint));
        return draw_spread(world, diagram, panel, &ids, &votes);
    }
    let labels = if cluster.height >= 200.0 { CircleLabels::Stacked(18.0) } else { CircleLabels::None };
    let slots = layout::circle(cluster, members.len(), (cluster.height / 4.5).min(68.0), labels);
    for ((&node, slot), votes) in members.iter().zip(slots).zip(&votes) {
        draw_member(diagram, node, slot, votes.tint(observers));
    }
    for node in &members {
        // An outstanding probe stays visible after its ping has been lost.
        if let Some(probe) = node.machine().and_then(|member| member.swim.probe) {
            let color =
                if probe.missing_nacks.is_some() { ColorToken::Warn } else { Tint::owner(0).stroke() };
            diagram.styled_link(node.id, probe.target, Style::stroke(color, 3.0).faded(0.6));
        }
    }
    draw_table(diagram, panel, &members);
}

fn draw_member(diagram: &mut Diagram<'_>, node: Node<'_>, slot: layout::CircleSlot, tint: Tint) {
    let wording = diagram.wording();
    let (lang, swim) = (diagram.lang(), node.machine().map(|member| &member.swim));
    let (status, status_tint) = match (host_fault(node), swim.and_then(|swim| swim.probe)) {
        (Some((fault, severity)), _) => (fault.get(lang).to_owned(), severity.into()),
        (None, Some(probe)) => {
            let is_indirect = probe.missing_nacks.is_some();
            let (text, tint) = if is_indirect {
                (strings::PROBING_INDIRECTLY, Tint::Warn)
            } else {
                (strings::PROBING, Tint::Neutral)
            };
            (fill!(text, wording, peer = probe.target), tint)
        }
        (None, None) => (String::new(), Tint::Neutral),
    };
    let incarnation = swim.map(|swim| swim.incarnation).filter(|&incarnation| incarnation > 0);
    let subtitle = incarnation.map(|number| fill!(strings::INCARNATION, lang, number));
    let style = NodeStyle {
        subtitle: subtitle.unwrap_or_default(),
        tint,
        timer_arc: Some(timer_name::NEXT_ROUND),
        ..diagram.node_style(node.id, NodeShape::Disc)
    };
    diagram.node(node.id, slot.disc, &style);
    diagram.widgets(node.id).text(slot.label, &status, font::BODY.middle(), status_tint.text());
}

/// Draws one row per member, with its view of every other member.
fn draw_table(diagram: &mut Diagram<'_>, mut cells: Rect, members: &[Node<'_>]) {
    let wording = diagram.wording();
    let (lang, count) = (diagram.lang(), members.len());
    let mut names = cells.take_left(if cells.width >= 260.0 { 52.0 } else { 22.0 });
    let header = cells.take_top(16.0);
    names.take_top(16.0);
    for (index, node) in members.iter().enumerate() {
        let (id, row) = (wording.value(&node.id), cells.row(index, count, 3.0));
        let heading = header.column(index, count, 3.0);
        diagram.widgets(None).first_fitting(heading, &[&id], font::CAPTION.bold().middle(), ColorToken::Ink);
        let view_of = fill!(strings::VIEW_OF, lang, observer = id);
        diagram.widgets(node.id).first_fitting(
            names.row(index, count, 3.0),
            &[&view_of, &id],
            font::CAPTION,
            ColorToken::InkSoft,
        );
        for (column, other) in members.iter().enumerate().filter(|(column, _)| *column != index) {
            let cell = row.column(column, count, 3.0);
            let chip = match node.machine().and_then(|member| member.peers.get(&other.id)) {
                Some(peer) => {
                    let (word, symbol, tint) = status_style(peer.status);
                    let has_words = cell.width >= font::CAPTION.width_of(strings::SUSPECT.get(lang)) + 2.0;
                    let state = if tint == Tint::Ok { ChipState::Stored } else { ChipState::Emphasized };
                    Chip::new(if has_words { word.get(lang) } else { symbol }, tint).with_state(state)
                }
                None => Chip::default().with_state(ChipState::Absent),
            };
            if node.machine().is_some() {
                diagram.describe(node.id, || wording.value(&other.id));
            }
            diagram.widgets(node.id).chip(cell, &chip);
        }
    }
}

/// Draws how far each suspicion has spread, for clusters too large for the table.
fn draw_spread(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    ids: &[NodeId],
    votes: &[SuspicionCounts],
) {
    const ROW_HEIGHT: f64 = 30.0;
    let wording = diagram.wording();
    let (lang, observers) = (diagram.lang(), query::healthy_members(world).count().max(1) as f64);
    let mut suspects: Vec<_> =
        ids.iter().zip(votes).filter(|(_, votes)| votes.suspected + votes.faulty > 0).collect();
    sort_by_key(&mut suspects, |(id, votes)| (Reverse(votes.suspected + votes.faulty), **id));
    let figure = fill!(strings::COUNT_OF, lang, count = suspects.len(), all = ids.len());
    let mut widgets = diagram.widgets(None);
    let tint = if suspects.is_empty() { Tint::Neutral } else { Tint::Danger };
    widgets.headline(rect.take_top(50.0), &figure, strings::MEMBERS_SUSPECTED.get(lang), tint);
    for (id, votes) in suspects.into_iter().take((rect.height / ROW_HEIGHT) as usize) {
        let (mut row, mut widgets) = (rect.take_top(ROW_HEIGHT), widgets.nested(id));
        let detail = fill!(strings::SPREAD, lang, suspect = votes.suspected, faulty = votes.faulty);
        widgets.titled_line(
            row.take_top(16.0),
            &wording.value(id),
            (&detail, ColorToken::InkSoft),
            Anchor::Start,
        );
        widgets.bar(
            row.take_top(8.0),
            votes.faulty as f64 / observers,
            votes.suspected as f64 / observers,
            if votes.faulty > 0 { Tint::Danger } else { Tint::Warn },
        );
    }
}
