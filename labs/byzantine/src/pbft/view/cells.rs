//! What each node has received in each phase: proposals, tallies and certificates.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{PeerTactic, Phase, Proposal, Rule, Stage};

use super::history::{Column, buyer, index};
use super::layout::{Layout, tint};
use super::text::buyer_name;
use crate::pbft::strings;

/// Draws one column of a loyal replica's lane.
pub(super) fn draw(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId, column: Column) {
    let (lane, cell) = (&layout.round.lanes[index(id)], layout.cell(column, id));
    let (text, color) = match (column, &lane.reported, lane.has_entered) {
        (Column::PrePrepare, ..) => return draw_proposal(diagram, layout, id, cell),
        (Column::Prepare, ..) => return draw_votes(diagram, layout, id, column, Phase::Prepare),
        (Column::Commit, ..) => return draw_votes(diagram, layout, id, column, Phase::Commit),
        (Column::Timeout, Some(prepared), _) => {
            draw_proposals(diagram, id, cell, prepared);
            (
                if prepared.is_empty() { strings::VIEW_NOTHING_PREPARED } else { strings::VIEW_CERTIFICATE },
                ColorToken::InkSoft,
            )
        }
        (Column::ViewChange, ..) => {
            draw_tally(
                diagram,
                Some(id),
                column,
                cell,
                &lane.voters[0],
                layout.params.quorum(),
                Tint::Neutral,
            );
            (if id == layout.primary() { strings::VIEW_NEXT_PRIMARY } else { return }, ColorToken::Ink)
        }
        (Column::NewView, _, Some(has_entered)) => {
            draw_proposals(
                diagram,
                id,
                cell,
                layout.round.new_view.as_ref().map_or(&[], |start| &start.proposals),
            );
            if has_entered {
                (strings::VIEW_ENTERED, ColorToken::Ok)
            } else {
                (strings::VIEW_REJECTED, ColorToken::Danger)
            }
        }
        _ => return,
    };
    let text = diagram.localize(text);
    diagram.widgets(id).text(layout.below(id, cell).take_top(16.0), text, font::BODY, color);
}

pub(super) fn proposal_chip(proposal: Proposal, wording: Wording<'_>) -> Chip {
    Chip::new(
        format!("#{} {}", proposal.sequence, wording.value(&buyer_name(buyer(proposal)))),
        tint(buyer(proposal)),
    )
}

/// Draws the last of `proposals`, after the number of earlier ones.
fn draw_proposals(diagram: &mut Diagram<'_>, id: NodeId, cell: Rect, proposals: &[Proposal]) {
    let wording = diagram.wording();
    let (mut rect, mut widgets) = (cell.centered(cell.width, 26.0), diagram.widgets(id));
    if proposals.len() > 1 {
        widgets.chip(
            rect.take_left(28.0).inset(1.0, 0.0),
            &Chip::new(format!("+{}", proposals.len() - 1), Tint::Neutral),
        );
    }
    let absent = Chip::new("–", Tint::Neutral).with_state(ChipState::Absent);
    widgets.chip(
        rect.take_left(76.0),
        &proposals.last().copied().map_or(absent, |it| proposal_chip(it, wording)),
    );
}

/// Draws the request that a replica has accepted. If the primary is a traitor, this is a switch.
fn draw_proposal(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId, cell: Rect) {
    let accepted = layout.round.lanes[index(id)].slot.map(|slot| slot.proposal);
    let traitor = layout.world.node(layout.primary()).and_then(|node| node.machine()?.traitor());
    let Some(traitor) = traitor.filter(|_| accepted.is_none_or(|proposal| proposal.request.is_some())) else {
        return draw_proposals(diagram, id, cell, accepted.as_slice());
    };
    let wording = diagram.wording();
    let (frame, lang) = (cell.centered(cell.width, 34.0), diagram.lang());
    diagram.widgets(id).pen().rect(
        frame,
        6.0,
        Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Ink, 1.5),
    );
    for client in layout.world.clients().map(|node| node.id) {
        let (rect, name) =
            (frame.column(index(client), layout.world.clients().len(), 0.0), buyer_name(Some(client)));
        let is_planned = accepted.is_none() && traitor.tactic(id) == PeerTactic::Propose(client);
        if is_planned || accepted.and_then(buyer) == Some(client) {
            let chip = Chip::new(wording.value(&name), tint(Some(client))).with_state(ChipState::Emphasized);
            diagram.widgets(id).chip(rect.inset(3.0, 3.0), &chip.pending_if(is_planned));
        } else {
            diagram.widgets(id).text(rect, &wording.value(&name), font::BODY.middle(), ColorToken::InkSoft);
        }
        let label = fill!(strings::VIEW_PROPOSE, wording, name, node = id);
        let interaction = match Interaction::command(layout.primary(), &format!("tell.{id}.{client}")) {
            Interaction::Act(actions)
                if layout.round.is_proposed && diagram.options.exercise_verbs.is_none() =>
            {
                Interaction::Insert(
                    actions.into_iter().map(|action| (layout.round.started_us, action)).collect(),
                )
            }
            interaction => interaction,
        };
        diagram.hotspot(id, rect, Hotspot::new(label, interaction));
    }
    let (text, color) = if accepted.is_none() && traitor.tactic(id) == PeerTactic::Nothing {
        (strings::VIEW_IGNORED, ColorToken::Warn)
    } else if id.number() == layout.params.replicas && diagram.may_suggest("do") {
        (strings::VIEW_CHOOSE, ColorToken::Accent)
    } else {
        return;
    };
    diagram.widgets(id).first_fitting(
        layout.below(id, cell).take_top(16.0),
        &[text.get(lang)],
        font::CAPTION.bold(),
        color,
    );
}

/// Draws `needed` seats, filled by the first of `voters`.
fn draw_tally(
    diagram: &mut Diagram<'_>,
    owner: Option<NodeId>,
    column: Column,
    mut cell: Rect,
    voters: &[NodeId],
    needed: usize,
    tint: Tint,
) {
    let wording = diagram.wording();
    if needed == 0 {
        return;
    }
    let vote = |id: &NodeId| Vote { label: wording.value(id), state: VoteState::Yes, tint };
    let votes = Vec::from_iter((0..needed).map(|seat| voters.get(seat).map(vote).unwrap_or_default()));
    let frame = cell.take_left(needed as f64 * (cell.height - 4.0) + 18.0);
    let outline = if (1..needed).contains(&voters.len()) { ColorToken::Warn } else { ColorToken::Control };
    let mut widgets = diagram.widgets(owner).named(column as u8);
    widgets.pen().rect(frame, 6.0, Style::fill(ColorToken::Sheet).with_stroke(outline, 1.2));
    widgets.tally(frame.inset(5.0, 3.0), &votes, needed);
    if voters.len() >= needed {
        widgets.badge(frame.at(1.0, 0.0) + Point::new(1.0, 7.0), Icon::Tick, ColorToken::Ok);
    }
}

fn draw_votes(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId, column: Column, phase: Phase) {
    let wording = diagram.wording();
    let (lane, cell, lang) = (&layout.round.lanes[index(id)], layout.cell(column, id), diagram.lang());
    let needed = match phase {
        Phase::Prepare => layout.params.quorum() - 1,
        Phase::Commit if layout.params.is_enabled(Rule::CommitPhase) => layout.params.quorum(),
        Phase::Commit => 0,
    };
    let (voters, client) = (&lane.voters[phase as usize], lane.slot.and_then(|slot| buyer(slot.proposal)));
    draw_tally(diagram, Some(id), column, cell, voters, needed, tint(client));
    let Some(slot) = lane.slot else { return };
    let others = layout
        .round
        .arrows
        .iter()
        .filter(|arrow| (arrow.column, arrow.to) == (column, id) && arrow.buyer != client)
        .count();
    let (status, count) = match (phase, slot.stage, lane.ticket) {
        (Phase::Commit, _, Some(ticket)) => (strings::VIEW_SELLS, ticket),
        (Phase::Commit, Stage::Committed, _) => (strings::VIEW_COMMITTED, 0),
        (Phase::Prepare, Stage::Prepared | Stage::Committed, _) => (strings::VIEW_PREPARED, 0),
        _ if others > 0 => (strings::VIEW_MISMATCHED, others as u64),
        _ => (strings::VIEW_WAITING, 0),
    };
    let (mut caption, mut widgets) = (layout.below(id, cell), diagram.widgets(id));
    if needed > 0 && caption.height >= 30.0 {
        let text = fill!(
            strings::VIEW_TALLY,
            wording,
            count = voters.len().min(needed),
            needed,
            name = buyer_name(client)
        );
        let color = if voters.len() < needed { ColorToken::Warn } else { ColorToken::Ink };
        widgets.text(caption.take_top(17.0), &text, font::BODY.bold(), color);
    }
    if phase == Phase::Commit && lane.ticket.is_some() && layout.round.is_disputed(Stage::Committed) {
        let text = fill!(strings::VIEW_SELLS_TO, wording, count, name = buyer_name(client));
        widgets.text(caption.take_top(15.0), &text, font::BODY.bold(), ColorToken::Danger);
    } else {
        widgets.text(caption.take_top(15.0), &fill!(status, lang, count), font::BODY, ColorToken::InkSoft);
    }
}

/// Draws the largest set of matching replies, and the tickets that the clients have accepted.
pub(super) fn draw_replies(diagram: &mut Diagram<'_>, layout: &Layout<'_>) {
    let cell = layout.cell(Column::Reply, NodeId::client(1));
    let (mut voters, mut leader) = (Vec::new(), None);
    for (client, purchase) in layout.world.clients().zip(&layout.round.purchases) {
        for reply in &purchase.replies {
            let matching = purchase.replies.iter().filter(|other| other.ticket == reply.ticket);
            if matching.clone().count() > voters.len() {
                voters = matching.map(|reply| reply.from).collect();
                leader = Some(client.id);
            }
        }
        if let Some(ticket) = purchase.ticket {
            let text = fill!(
                strings::VIEW_HAS_TICKET,
                diagram.wording(),
                name = buyer_name(Some(client.id)),
                ticket
            );
            let rect = Rect { x: cell.x - 126.0, width: 116.0, ..cell }.row(index(client.id), 2, 2.0);
            diagram.widgets(None).text(rect, &text, font::BODY.bold().end(), ColorToken::Ink);
        }
    }
    draw_tally(diagram, None, Column::Reply, cell, &voters, layout.params.reply_quorum(), tint(leader));
}
