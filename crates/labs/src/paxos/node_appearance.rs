//! The summary of each node in single-decree Paxos: its role, its ballot and its latest value.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::paxos::{ACCEPTOR, Ballot, PROPOSER, Paxos, Phase, Proposer};

use super::state::{self, ballot_epoch};
use super::{Node, World, strings};

/// Returns a node's role, in either variant of Paxos.
pub(super) fn role_name(node: &faultscope_sim::Node, lang: Lang) -> String {
    let name = match node.role() {
        _ if node.id.is_client() => strings::CLIENT,
        PROPOSER => strings::PROPOSER,
        ACCEPTOR => strings::ACCEPTOR,
        _ => strings::LEARNER,
    };
    name.get(lang).to_owned()
}

/// Returns an appearance that shows only a ballot.
pub(super) fn ballot_appearance(ballot: Ballot) -> NodeAppearance {
    NodeAppearance {
        epoch: ballot_epoch(ballot),
        epoch_label: ballot.to_string(),
        ..NodeAppearance::default()
    }
}

/// Returns the appearance of a client that has sent `request` the given number of times.
pub(super) fn client_appearance(request: String, attempts: u32, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match attempts {
        ..=1 => (request, Severity::Normal),
        _ => (strings::RETRYING.get(lang).to_owned(), Severity::Warn),
    };
    NodeAppearance { remark, severity, ..NodeAppearance::default() }
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let with_value = |text: LocalizedText, value: u32| text.fill(lang, &[("value", &value.to_string())]);
    let appearance = match node.machine() {
        Some(Paxos::Proposer(proposer)) => proposer_appearance(proposer, lang),
        Some(Paxos::Acceptor(acceptor)) => {
            acceptor.slots.iter().next_back().map(|(_, slot)| NodeAppearance {
                remark: slot.accepted.map_or_else(
                    || strings::PROMISED.get(lang).to_owned(),
                    |vote| with_value(strings::HAS_ACCEPTED, vote.value),
                ),
                ..ballot_appearance(slot.promised)
            })
        }
        Some(Paxos::Learner(learner)) => learner.learned.iter().next_back().map(|(_, vote)| NodeAppearance {
            remark: with_value(strings::HAS_LEARNED, vote.value),
            ..NodeAppearance::default()
        }),
        Some(Paxos::Client(client)) => client
            .call
            .map(|call| client_appearance(with_value(strings::WANTS, call.value), call.attempts, lang)),
        None => None,
    };
    NodeAppearance { role: role_name(&node, lang), ..appearance.unwrap_or_default() }
}

fn proposer_appearance(proposer: &Proposer, lang: Lang) -> Option<NodeAppearance> {
    let (_, attempt) = proposer.attempts.iter().next_back()?;
    let (outline, text, severity) = match attempt.phase {
        Phase::Preparing => (Outline::Tentative, strings::BALLOT, Severity::Normal),
        Phase::Accepting => (Outline::Thick, strings::BALLOT, Severity::Normal),
        Phase::Waiting => (Outline::Plain, strings::BACKING_OFF, Severity::Warn),
    };
    let remark = text.fill(lang, &[("ballot", &attempt.ballot.to_string())]);
    Some(NodeAppearance {
        outline,
        remark,
        remark_is_input: true,
        severity,
        ..ballot_appearance(attempt.ballot)
    })
}

/// Returns the epoch of the highest ballot in the latest instance known to any acceptor.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    let newest = world.servers().filter_map(|node| {
        let (&instance, slot) = state::durable_slots(node)?.iter().next_back()?;
        Some((instance, slot.promised))
    });
    newest.max().map_or(0, |(_, ballot)| ballot_epoch(ballot))
}
