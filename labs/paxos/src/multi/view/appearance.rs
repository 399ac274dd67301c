//! The summary of each node in Multi-Paxos, with its newest slots.

use faultscope_lab::appearance::LogCell;
use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::multi::{BySlot, Entry, Phase, Proposer, Vote};

use super::is_chosen;
use crate::multi::query::durable_acceptor_state;
use crate::multi::strings::{self, format_entry};
use crate::multi::{Node, World};
use crate::strings as shared;
use crate::strings::labels::ballot_number;
use crate::view::appearance::ballot_appearance;

pub(super) fn proposer_appearance(
    node: Node<'_>,
    proposer: &Proposer,
    wording: Wording<'_>,
) -> NodeAppearance {
    let (outline, text, severity) = match proposer.phase {
        Phase::Following => (Outline::Plain, strings::FOLLOWS, Severity::Normal),
        Phase::Preparing => (Outline::Tentative, shared::BALLOT, Severity::Normal),
        Phase::Leading => (Outline::Thick, strings::LEADER, Severity::Normal),
        Phase::Waiting => (Outline::Plain, shared::BACKING_OFF, Severity::Warn),
    };
    let ballot = if proposer.phase == Phase::Following { proposer.highest } else { proposer.ballot };
    let remark =
        fill!(text, wording, leader = proposer.presumed_leader(node.id), ballot = ballot_number(ballot));
    let base = if ballot.round > 0 { ballot_appearance(ballot) } else { NodeAppearance::default() };
    NodeAppearance {
        outline,
        remark,
        remark_is_input: true,
        severity,
        ..with_log(&proposer.replica.log, base)
    }
}

/// Adds cells for the latest log slots, oldest first.
pub(super) fn with_log(log: &BySlot<Entry>, base: NodeAppearance) -> NodeAppearance {
    let cell = |entry| LogCell { label: format_entry(entry), epoch: 0, is_tentative: false };
    let earlier_cells = log.len().saturating_sub(MAX_VISIBLE_CELLS);
    NodeAppearance { earlier_cells, ..base }.with_log(log.iter().rev().map(|(_, entry)| cell(entry)))
}

pub(super) fn acceptor_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((Some(promised), accepted)) = durable_acceptor_state(node) else {
        return NodeAppearance::default();
    };
    let remark = match accepted.iter().next_back() {
        Some((slot, vote)) if vote.ballot == promised => {
            fill!(strings::SLOT, lang, slot)
        }
        _ => shared::PROMISED.get(lang).to_owned(),
    };
    NodeAppearance { remark, ..with_votes(world, accepted, ballot_appearance(promised)) }
}

fn with_votes(world: World<'_>, accepted: &BySlot<Vote>, base: NodeAppearance) -> NodeAppearance {
    let cell = |slot, vote: &Vote| LogCell {
        label: format_entry(&vote.entry),
        epoch: ballot_number(vote.ballot),
        is_tentative: !is_chosen(world, slot, *vote),
    };
    let earlier_cells = accepted.len().saturating_sub(MAX_VISIBLE_CELLS);
    NodeAppearance { earlier_cells, ..base }
        .with_log(accepted.iter().rev().map(|(slot, vote)| cell(slot, vote)))
}

pub(super) fn crashed_appearance(world: World<'_>, node: Node<'_>) -> NodeAppearance {
    let Some(stable) = node.durable() else { return NodeAppearance::default() };
    if stable.accepted.is_empty() {
        with_log(&stable.log.entries(), NodeAppearance::default())
    } else {
        with_votes(world, &stable.accepted, NodeAppearance::default())
    }
}
