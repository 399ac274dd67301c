//! Node appearance. A thick ring marks the leader and a dashed outline marks phase 1. Cells show log slots
//! and are dashed until known to be chosen.

use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::paxos::Ballot;
use faultscope_protocol::paxos::multi::{
    BySlot, Client, Entry, Learner, MultiPaxosNode, Phase, Proposer, Replica, Vote,
};

use super::strings::{self, format_entry};
use super::{Node, World, state};
use crate::paxos::state::ballot_epoch;

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(MultiPaxosNode::Proposer(proposer)) => proposer_appearance(node, proposer, lang),
        Some(MultiPaxosNode::Acceptor(_)) => acceptor_appearance(world, node, lang),
        Some(MultiPaxosNode::Learner(learner)) => learner_appearance(learner, lang),
        Some(MultiPaxosNode::Client(client)) => client_appearance(client, lang),
        None => crashed_appearance(world, node),
    }
}

fn ballot_appearance(ballot: Ballot) -> NodeAppearance {
    if ballot.round == 0 {
        return NodeAppearance::default();
    }
    NodeAppearance {
        epoch: ballot_epoch(ballot),
        epoch_label: ballot.to_string(),
        ..NodeAppearance::default()
    }
}

fn proposer_appearance(node: Node<'_>, proposer: &Proposer, lang: Lang) -> NodeAppearance {
    let majority = node.params().map_or(0, |params| params.acceptors / 2 + 1);
    let (edge, arc, severity) = match proposer.phase {
        Phase::Following => (Edge::Plain, "suspicion", Severity::Normal),
        Phase::Preparing => (Edge::Tentative, "phase timeout", Severity::Normal),
        Phase::Leading => (Edge::Thick, "alive", Severity::Normal),
        Phase::Waiting => (Edge::Plain, "backoff", Severity::Warn),
    };
    let role = match proposer.phase {
        Phase::Leading => strings::LEADER,
        _ => strings::PROPOSER,
    };
    let remark = match proposer.phase {
        Phase::Following => strings::FOLLOWS,
        Phase::Preparing => strings::PROMISES,
        Phase::Leading => strings::SLOT,
        Phase::Waiting => strings::BACKS_OFF,
    };
    let remark = remark.fill(
        lang,
        &[
            ("leader", &proposer.presumed_leader(node.id).to_string()),
            ("promises", &proposer.promises.len().to_string()),
            ("majority", &majority.to_string()),
            ("slot", &proposer.next_slot.to_string()),
        ],
    );
    let shown_ballot = if proposer.phase == Phase::Following { proposer.highest } else { proposer.ballot };
    NodeAppearance {
        role: role.get(lang).to_owned(),
        edge,
        remark,
        severity,
        timer_arc: Some(arc),
        ..with_log(&proposer.replica.log, ballot_appearance(shown_ballot))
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
    let mut cells: Vec<Cell> =
        newest.map(|(_, entry)| Cell { label: format_entry(entry), epoch: 0, is_tentative: false }).collect();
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
    let role = strings::ACCEPTOR.get(lang).to_owned();
    let Some((Some(promised), accepted)) = state::durable_acceptor_state(node) else {
        return NodeAppearance { role, ..NodeAppearance::default() };
    };
    let last = accepted.iter().next_back();
    let has_accepted = last.is_some_and(|(_, vote)| vote.ballot == promised);
    let edge = if has_accepted { Edge::Plain } else { Edge::Tentative };
    let remark = match last {
        Some((slot, _)) if has_accepted => strings::SLOT.fill(lang, &[("slot", &slot.to_string())]),
        _ => strings::PROMISED.get(lang).to_owned(),
    };
    NodeAppearance { role, edge, remark, ..with_votes(world, accepted, ballot_appearance(promised)) }
}

fn with_votes(world: World<'_>, accepted: &BySlot<Vote>, base: NodeAppearance) -> NodeAppearance {
    let newest = accepted.iter().rev().take(MAX_VISIBLE_CELLS);
    let mut cells: Vec<Cell> = newest
        .map(|(&slot, vote)| Cell {
            label: format_entry(&vote.entry),
            epoch: ballot_epoch(vote.ballot),
            is_tentative: !is_learned(world, slot),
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

/// Returns whether any live node has learned `slot`.
fn is_learned(world: World<'_>, slot: u64) -> bool {
    let has_learned = |replica: &Replica| replica.log.contains_key(&slot);
    world.servers().filter_map(|node| node.machine()?.replica()).any(has_learned)
}

fn learner_appearance(learner: &Learner, lang: Lang) -> NodeAppearance {
    let remark = match learner.open.is_empty() {
        true => String::new(),
        false => strings::COUNTING.get(lang).to_owned(),
    };
    let role = strings::LEARNER.get(lang).to_owned();
    NodeAppearance {
        role,
        remark,
        timer_arc: Some("catch up"),
        ..with_log(&learner.replica.log, NodeAppearance::default())
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let Some(call) = client.call else {
        return NodeAppearance { role: strings::CLIENT.get(lang).to_owned(), ..NodeAppearance::default() };
    };
    let is_retrying = call.attempts > 1;
    let remark = if is_retrying { strings::ASKS_AGAIN.get(lang).to_owned() } else { String::new() };
    let role = strings::format_command(&call.body);
    NodeAppearance {
        role,
        remark,
        severity: Severity::Warn,
        timer_arc: Some("client retry"),
        ..NodeAppearance::default()
    }
}

fn crashed_appearance(world: World<'_>, node: Node<'_>) -> NodeAppearance {
    let Some(stable) = node.durable() else { return NodeAppearance::default() };
    if stable.accepted.is_empty() {
        with_log(&stable.log, NodeAppearance::default())
    } else {
        with_votes(world, &stable.accepted, NodeAppearance::default())
    }
}

/// Returns the epoch of the highest ballot that any acceptor has promised.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    let promised = world.servers().filter_map(|node| state::durable_acceptor_state(node)?.0);
    promised.max().map_or(0, ballot_epoch)
}
