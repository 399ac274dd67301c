//! Localised strings generated from `commit.i18n`, and their formatting helpers.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::fill;
use faultscope_lab::i18n::Wording;
use faultscope_lab::units::format_thousands;
use faultscope_protocol::commit::{
    self as protocol, Ballot, Command, Decision, DecisionReason, Message, NoVoteReason, Note, Params, Reply,
    State, TransferPart, TransferRejectReason, Vote,
};

use super::query::TransactionStatus;

include!(concat!(env!("OUT_DIR"), "/commit.rs"));

fn has_no(values: &VecMap<NodeId, Vote>) -> bool {
    values.values().any(|&vote| vote == Vote::No)
}

/// Formats a ballot as `1 (n5)`. The leader's id stands alone so that a name can replace it.
fn ballot_label(Ballot { round, leader, .. }: Ballot) -> String {
    leader.map_or_else(|| round.to_string(), |leader| format!("{round} ({leader})"))
}

pub(super) fn list<T: ToString>(items: impl Iterator<Item = T>, lang: faultscope_lab::i18n::Lang) -> String {
    let items = items.map(|item| item.to_string());
    let join = |prefix: String, next: String| fill!(ENUMERATION, lang, some = prefix, next);
    items.reduce(join).unwrap_or_default()
}

/// Formats a transfer, for example `transfer $20 from n2 to n3, n4`.
fn transfer(parts: &[TransferPart], lang: faultscope_lab::i18n::Lang) -> String {
    let nodes_where = |predicate: fn(i64) -> bool| -> String {
        let nodes = parts.iter().filter(|part| predicate(part.amount)).map(|part| part.participant);
        list::<NodeId>(nodes, lang)
    };
    let sum = parts.iter().map(|part| part.amount.max(0)).fold(0_i64, i64::saturating_add);
    fill!(
        TRANSFER,
        lang,
        sum,
        from = nodes_where(|amount| amount < 0),
        to = nodes_where(|amount| amount >= 0)
    )
}

/// Lists the nodes of a transfer, those that pay first.
fn participants(parts: &[TransferPart], lang: faultscope_lab::i18n::Lang) -> String {
    let nodes =
        |pays: bool| parts.iter().filter(move |part| (part.amount < 0) == pays).map(|part| part.participant);
    list(nodes(true).chain(nodes(false)), lang)
}

/// Returns whether the run has `look=services`.
fn has_services(wording: Wording<'_>) -> bool {
    wording.params::<protocol::Commit>().is_some_and(|params| !params.has_money)
}

/// Returns whether the run is scheduled by hand and its only client makes one transaction at a time, which a sentence then
/// need not name.
fn is_only_transaction(wording: Wording<'_>) -> bool {
    let world = wording.world.filter(|it| it.is_manual() && !wording.prefers_ids);
    world.is_some_and(|it| crate::World::from(it).clients().len() == 1)
}

/// Returns the letter of a bank: `A` for the first participant.
pub(super) fn bank_letter(bank: NodeId) -> String {
    ('A'..='Z').nth(usize::from(bank.number().saturating_sub(2))).unwrap_or('?').to_string()
}

/// Formats an amount of money, such as `$20`, `$3,200` or `$1M`.
pub(super) fn dollars(amount: i64) -> String {
    const MILLION: u64 = 1_000_000;
    let (sign, size) = (if amount < 0 { "−" } else { "" }, amount.unsigned_abs());
    match size > 0 && size.is_multiple_of(MILLION) {
        true => format!("{sign}${}M", format_thousands(size / MILLION)),
        false => format!("{sign}${}", format_thousands(size)),
    }
}

/// Formats a change in balance, such as `+$20` or `−$40`.
pub(super) fn signed_dollars(amount: i64) -> String {
    format!("{}{}", if amount < 0 { "" } else { "+" }, dollars(amount))
}
