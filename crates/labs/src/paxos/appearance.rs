//! Node appearance. The tint shows the ballot, a dashed outline marks a promise or phase 1, and a thick ring
//! marks a proposer in phase 2. Cells show each instance's value and are dashed until it is chosen.

use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::paxos::{
    Acceptor, Attempt, Ballot, Client, Learner, Paxos, Phase, Proposer, Slot, Stable, Vote,
};

use super::ledger::is_shown_as_chosen;
use super::state::{self, ballot_epoch};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Paxos::Proposer(proposer)) => proposer_appearance(node, proposer, lang),
        Some(Paxos::Acceptor(acceptor)) => acceptor_appearance(world, node, acceptor, lang),
        Some(Paxos::Learner(learner)) => learner_appearance(learner, lang),
        Some(Paxos::Client(client)) => client_appearance(client, lang),
        None => {
            node.durable().map_or_else(NodeAppearance::default, |stable| crashed_appearance(world, stable))
        }
    }
}

fn ballot_appearance(ballot: Ballot) -> NodeAppearance {
    NodeAppearance {
        epoch: ballot_epoch(ballot),
        epoch_label: ballot.to_string(),
        ..NodeAppearance::default()
    }
}

fn proposer_appearance(node: Node<'_>, proposer: &Proposer, lang: Lang) -> NodeAppearance {
    let role = strings::PROPOSER.get(lang).to_owned();
    let Some((_, attempt)) = proposer.attempts.iter().next_back() else {
        return NodeAppearance { role, ..NodeAppearance::default() };
    };
    let majority = node.params().map_or(0, |params| params.acceptors / 2 + 1);
    let (edge, arc, severity) = match attempt.phase {
        Phase::Preparing => (Edge::Tentative, "phase timeout", Severity::Normal),
        Phase::Accepting => (Edge::Thick, "phase timeout", Severity::Normal),
        Phase::Waiting => (Edge::Plain, "backoff", Severity::Warn),
    };
    let remark = format_progress(attempt, majority, lang);
    NodeAppearance { role, edge, remark, severity, timer_arc: Some(arc), ..ballot_appearance(attempt.ballot) }
}

/// Formats the number of promises or acceptances received, out of the majority needed.
fn format_progress(attempt: &Attempt, majority: u16, lang: Lang) -> String {
    let vote = attempt.value.map(|value| Vote { ballot: attempt.ballot, value });
    let accepted = vote.map_or(0, |vote| attempt.tally.acceptors_for(vote).count());
    let text = match attempt.phase {
        Phase::Preparing => strings::PROMISES,
        Phase::Accepting => strings::ACCEPTANCES,
        Phase::Waiting => strings::BACKS_OFF,
    };
    let value = attempt.value.unwrap_or(attempt.own);
    text.fill(
        lang,
        &[
            ("promises", &attempt.promises.len().to_string()),
            ("majority", &majority.to_string()),
            ("value", &value.to_string()),
            ("accepted", &accepted.to_string()),
        ],
    )
}

fn acceptor_appearance(world: World<'_>, node: Node<'_>, acceptor: &Acceptor, lang: Lang) -> NodeAppearance {
    let role = strings::ACCEPTOR.get(lang).to_owned();
    let Some((_, slot)) = acceptor.slots.iter().next_back() else {
        return NodeAppearance { role, ..NodeAppearance::default() };
    };
    let has_accepted = slot.accepted.is_some_and(|vote| vote.ballot == slot.promised);
    let edge = if has_accepted { Edge::Plain } else { Edge::Tentative };
    let remark = if has_accepted { strings::ACCEPTED } else { strings::PROMISED };
    let durable = state::durable_slots(node);
    NodeAppearance {
        role,
        edge,
        remark: remark.get(lang).to_owned(),
        cells: slot_cells(acceptor.slots.iter(), |instance, vote| {
            let is_durable = durable.and_then(|slots| slots.get(&instance)?.accepted) == Some(vote);
            is_durable && is_shown_as_chosen(world, instance, vote)
        }),
        earlier_cells: acceptor.slots.len().saturating_sub(MAX_VISIBLE_CELLS),
        ..ballot_appearance(slot.promised)
    }
}

/// Returns cells for the latest slots, oldest first. A slot with only a promise is an empty dashed cell.
fn slot_cells<'a>(
    slots: impl DoubleEndedIterator<Item = (&'a u64, &'a Slot)>,
    is_chosen: impl Fn(u64, Vote) -> bool,
) -> Vec<Cell> {
    let cell = |(&instance, slot): (&u64, &Slot)| match slot.accepted {
        Some(vote) => Cell {
            label: vote.value.to_string(),
            epoch: ballot_epoch(vote.ballot),
            is_tentative: !is_chosen(instance, vote),
        },
        None => Cell { label: "–".to_owned(), epoch: ballot_epoch(slot.promised), is_tentative: true },
    };
    let mut cells: Vec<Cell> = slots.rev().take(MAX_VISIBLE_CELLS).map(cell).collect();
    cells.reverse();
    cells
}

fn learner_appearance(learner: &Learner, lang: Lang) -> NodeAppearance {
    let remark = match learner.open.is_empty() {
        true => String::new(),
        false => strings::COUNTING.get(lang).to_owned(),
    };
    NodeAppearance {
        role: strings::LEARNER.get(lang).to_owned(),
        remark,
        cells: learned_cells(learner.learned.iter()),
        earlier_cells: learner.learned.len().saturating_sub(MAX_VISIBLE_CELLS),
        timer_arc: Some("learner query"),
        ..NodeAppearance::default()
    }
}

fn learned_cells<'a>(learned: impl DoubleEndedIterator<Item = (&'a u64, &'a Vote)>) -> Vec<Cell> {
    let newest = learned.rev().take(MAX_VISIBLE_CELLS);
    let mut cells: Vec<Cell> = newest
        .map(|(_, vote)| Cell {
            label: vote.value.to_string(),
            epoch: ballot_epoch(vote.ballot),
            is_tentative: false,
        })
        .collect();
    cells.reverse();
    cells
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let Some(call) = client.call else {
        return NodeAppearance { role: strings::CLIENT.get(lang).to_owned(), ..NodeAppearance::default() };
    };
    let is_retrying = call.attempts > 1;
    let remark = if is_retrying { strings::ASKS_AGAIN.get(lang).to_owned() } else { String::new() };
    let role = format!("#{} {}", call.instance, call.value);
    NodeAppearance {
        role,
        remark,
        severity: Severity::Warn,
        timer_arc: Some("client retry"),
        ..NodeAppearance::default()
    }
}

fn crashed_appearance(world: World<'_>, stable: &Stable) -> NodeAppearance {
    let slots = slot_cells(stable.slots.iter(), |instance, vote| is_shown_as_chosen(world, instance, vote));
    let cells = if slots.is_empty() { learned_cells(stable.learned.iter()) } else { slots };
    let total = stable.slots.len().max(stable.learned.len());
    NodeAppearance {
        cells,
        earlier_cells: total.saturating_sub(MAX_VISIBLE_CELLS),
        ..NodeAppearance::default()
    }
}

/// Returns the epoch of the highest ballot in the latest instance known to any acceptor.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    let newest = world.servers().filter_map(|node| {
        let (&instance, slot) = state::durable_slots(node)?.iter().next_back()?;
        Some((instance, slot.promised))
    });
    newest.max().map_or(0, |(_, ballot)| ballot_epoch(ballot))
}
