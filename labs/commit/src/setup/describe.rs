//! Words a crash and its consequences, for the editor of crash points and for practice questions.

use std::sync::Arc;

use faultscope_practice::prelude::*;

use super::picture::{self, Picture};
use super::round::{
    COORDINATOR, Crash, Event, EventKind, FIRST_BANK, Recovery, Round, Status, Victim, banks_with,
};
use super::strings;

/// Names a node within a sentence.
fn name(round: &Round, node: NodeId) -> Text {
    if node == COORDINATOR && round.own_names.is_empty() {
        text!(strings::THE_COORDINATOR)
    } else {
        round.name(node)
    }
}

/// Says when a crash happens, as in "after sending PREPARE to bank A".
pub(super) fn moment(round: &Round, crash: &Crash) -> Text {
    let Some(event) = crash.after.map(|index| round.events[index]) else { return text!(strings::AT_START) };
    let template = match event.kind {
        EventKind::ForcedWrite => return text!(strings::AFTER_WRITE, name = event.name),
        EventKind::Send(_) if crash.is_between_sends => strings::BETWEEN_SENDS,
        EventKind::Send(_) => strings::AFTER_SEND,
        EventKind::Receipt(_) => strings::AFTER_RECEIPT,
    };
    let nodes: Vec<_> = crash.peers.iter().map(|&peer| name(round, peer)).collect();
    text!(template, name = picture::message_label(event.name), nodes)
}

/// Says who is blocked while the victim is down, and how the round ends.
pub(super) fn answer(round: &Round, crash: &Crash) -> Text {
    let names = |banks, status| banks_with(banks, status).map(|bank| round.name(bank)).collect::<Vec<_>>();
    let banks = names(&crash.meanwhile, Status::Locked);
    let meanwhile = match banks.len() {
        0 => text!(strings::NONE_BLOCKED),
        1 => text!(strings::ONE_BLOCKED, banks),
        _ => text!(strings::MANY_BLOCKED, banks),
    };
    let ending = match crash.ending() {
        Status::NotBegun => text!(strings::ENDS_NOT_BEGUN),
        Status::Committed => text!(strings::ENDS_COMMITTED),
        Status::Aborted => text!(strings::ENDS_ABORTED),
        Status::Split => text!(strings::ENDS_SPLIT, banks = names(&crash.finally, Status::Committed)),
        Status::Locked | Status::Down => text!(strings::ENDS_STUCK),
    };
    text!(strings::ANSWER, crash = describe_crash(round, crash), meanwhile, ending)
}

/// Says in a clause who crashes, and when.
pub(crate) fn describe_crash(round: &Round, crash: &Crash) -> Text {
    let victim = round.choices.victim;
    let template = if victim == Victim::Both { strings::BOTH_CRASH } else { strings::ONE_CRASHES };
    text!(
        template,
        node = name(round, victim.first()),
        bank = round.name(FIRST_BANK),
        moment = moment(round, crash)
    )
}

/// Says what a node finds in its log when it restarts, and what it sends.
pub(super) fn recovery(round: &Round, recovery: &Recovery) -> Text {
    let records = match recovery.log.as_slice() {
        [] => text!(strings::NO_RECORD),
        log => log.iter().map(|name| text!(strings::RECORD, name)).collect::<Vec<_>>().to_text(),
    };
    let action = match (recovery.sends.first(), recovery.reply) {
        (Some(&(message, _)), _) => {
            let template = if recovery.has_locks { strings::LOCKS_AND_SENDS } else { strings::SENDS_AT_ONCE };
            let nodes: Vec<_> = recovery.sends.iter().map(|&(_, to)| name(round, to)).collect();
            text!(template, name = picture::message_label(message), nodes)
        }
        (None, Some((request, reply))) => {
            let [request, reply] = [request, reply].map(picture::message_label);
            text!(strings::ONLY_ANSWERS, request, reply)
        }
        (None, None) => text!(strings::SENDS_NOTHING),
    };
    text!(strings::RECOVERY, node = name(round, recovery.node), records, action)
}

/// Shows a [question's round](Round::for_question). The names of `choices` can be selected.
pub(crate) fn figure(round: Round, choices: Vec<NodeId>) -> Figure {
    let rows = round.choices.nodes().map(|node| fact_row(&round, node)).collect();
    Figure(vec![Part::Lab(LabPicture {
        facts: Table { headings: Vec::new(), rows },
        draw: Arc::new(move |scene, lang| Picture::draw_question(&round, &choices, scene, lang)),
    })])
}

/// Returns a node's lane of a question's picture as two cells of a table: its name, and what it has done.
fn fact_row(round: &Round, node: NodeId) -> Vec<Vec<Item>> {
    let crash = &round.crashes[0];
    let is_down = crash.recoveries.iter().any(|recovery| recovery.node == node);
    let events = round.events.iter().filter(|event| event.node == node && crash.events.contains(event));
    let facts = events.map(|event| Item::plain(describe_event(round, event))).collect();
    vec![vec![Item::plain(round.name(node)).down(is_down)], facts]
}

fn describe_event(round: &Round, event: &Event) -> Text {
    let template = match event.kind {
        EventKind::ForcedWrite => return text!(strings::LOGS, name = event.name),
        EventKind::Send(_) => strings::SENDS,
        EventKind::Receipt(_) => strings::RECEIVES,
    };
    let node = event.peer().map(|peer| name(round, peer)).unwrap_or_default();
    text!(template, name = picture::message_label(event.name), node)
}
