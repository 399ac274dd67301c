//! The summary of each node in Multi-Paxos, with its newest slots for the log table.

use faultscope_framework::lab::appearance::{LogCell, MAX_VISIBLE_CELLS, NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::paxos::multi::{BySlot, Entry, MultiPaxosNode, Phase, Proposer, Vote};

use super::diagram_source::is_chosen;
use super::strings::{self, format_entry};
use super::{Node, World, state};
use crate::paxos::node_appearance::{ballot_appearance, client_appearance, role_name};
use crate::paxos::state::ballot_epoch;
use crate::paxos::strings as shared;

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let appearance = match node.machine() {
        Some(MultiPaxosNode::Proposer(proposer)) => proposer_appearance(node, proposer, lang),
        Some(MultiPaxosNode::Acceptor(_)) => acceptor_appearance(world, node, lang),
        Some(MultiPaxosNode::Learner(learner)) => with_log(&learner.replica.log, NodeAppearance::default()),
        Some(MultiPaxosNode::Client(client)) => client.call.map_or_else(NodeAppearance::default, |call| {
            client_appearance(strings::format_command(&call.body), call.attempts, lang)
        }),
        None => crashed_appearance(world, node),
    };
    NodeAppearance { role: role_name(&node, lang), ..appearance }
}

fn proposer_appearance(node: Node<'_>, proposer: &Proposer, lang: Lang) -> NodeAppearance {
    let (outline, text, severity) = match proposer.phase {
        Phase::Following => (Outline::Plain, strings::FOLLOWS, Severity::Normal),
        Phase::Preparing => (Outline::Tentative, shared::BALLOT, Severity::Normal),
        Phase::Leading => (Outline::Thick, strings::LEADER, Severity::Normal),
        Phase::Waiting => (Outline::Plain, shared::BACKING_OFF, Severity::Warn),
    };
    let ballot = if proposer.phase == Phase::Following { proposer.highest } else { proposer.ballot };
    let leader = proposer.presumed_leader(node.id).to_string();
    let remark = text.fill(lang, &[("leader", &leader), ("ballot", &ballot.to_string())]);
    let base = if ballot.round > 0 { ballot_appearance(ballot) } else { NodeAppearance::default() };
    NodeAppearance {
        outline,
        remark,
        remark_is_input: true,
        severity,
        ..with_log(&proposer.replica.log, base)
    }
}

/// Returns the numbers of the latest slots, oldest first.
fn newest_slots<T>(log: &BySlot<T>) -> Vec<u64> {
    let mut slots: Vec<u64> = log.iter().rev().take(MAX_VISIBLE_CELLS).map(|(&slot, _)| slot).collect();
    slots.reverse();
    slots
}

/// Adds cells for the latest log slots, oldest first.
fn with_log(log: &BySlot<Entry>, base: NodeAppearance) -> NodeAppearance {
    let newest = log.iter().rev().take(MAX_VISIBLE_CELLS);
    let mut cells: Vec<LogCell> = newest
        .map(|(_, entry)| LogCell { label: format_entry(entry), epoch: 0, is_tentative: false })
        .collect();
    cells.reverse();
    let slots = Some(newest_slots(log));
    NodeAppearance {
        cells,
        log_indices: slots,
        earlier_cells: log.len().saturating_sub(MAX_VISIBLE_CELLS),
        ..base
    }
}

fn acceptor_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((Some(promised), accepted)) = state::durable_acceptor_state(node) else {
        return NodeAppearance::default();
    };
    let remark = match accepted.iter().next_back() {
        Some((slot, vote)) if vote.ballot == promised => {
            strings::SLOT.fill(lang, &[("slot", &slot.to_string())])
        }
        _ => shared::PROMISED.get(lang).to_owned(),
    };
    NodeAppearance { remark, ..with_votes(world, accepted, ballot_appearance(promised)) }
}

fn with_votes(world: World<'_>, accepted: &BySlot<Vote>, base: NodeAppearance) -> NodeAppearance {
    let newest = accepted.iter().rev().take(MAX_VISIBLE_CELLS);
    let mut cells: Vec<LogCell> = newest
        .map(|(&slot, vote)| LogCell {
            label: format_entry(&vote.entry),
            epoch: ballot_epoch(vote.ballot),
            is_tentative: !is_chosen(world, slot, *vote),
        })
        .collect();
    cells.reverse();
    let slots = Some(newest_slots(accepted));
    NodeAppearance {
        cells,
        log_indices: slots,
        earlier_cells: accepted.len().saturating_sub(MAX_VISIBLE_CELLS),
        ..base
    }
}

fn crashed_appearance(world: World<'_>, node: Node<'_>) -> NodeAppearance {
    let Some(stable) = node.durable() else { return NodeAppearance::default() };
    if stable.accepted.is_empty() {
        with_log(&stable.log.entries(), NodeAppearance::default())
    } else {
        with_votes(world, &stable.accepted, NodeAppearance::default())
    }
}

/// Returns the epoch of the highest ballot that any acceptor has promised.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    let promised = world.servers().filter_map(|node| state::durable_acceptor_state(node)?.0);
    promised.max().map_or(0, ballot_epoch)
}
