//! The box of a coordinator or acceptor: the votes that it holds and its decision.

use faultscope_lab::diagram::Vote as TallyVote;
use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{
    ACCEPTOR, Commit, CoordinatorRecord, Decision, Phase, Stable, State, TransactionId, Variant, Vote,
};

use super::history::Transfer;
use super::participant;
use crate::Node;
use crate::query::{self, EntryKind};
use crate::strings;

/// The least height of a box that has a row of votes below its name, in pixels.
pub(super) const TWO_ROWS_HEIGHT: f64 = 42.0;
/// The least height of a vote whose tick or cross does not cover its letter, in pixels.
const LETTERED_VOTE_HEIGHT: f64 = 20.0;

/// How a decision is stored, or why it is not.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Storage {
    NeverLogged,
    RecordLost,
    NothingOnDisk,
    Reversed,
    VoteMissing,
    Chosen,
    OnDisk,
    NotOnDisk,
    StaleRequest,
    Done,
    PresumedAbort,
}

impl Storage {
    const fn label(self) -> LocalizedText {
        match self {
            Self::NeverLogged => strings::NEVER_LOGGED,
            Self::RecordLost => strings::RECORD_LOST,
            Self::NothingOnDisk => strings::NOTHING_ON_DISK,
            Self::Reversed => strings::REVERSED,
            Self::VoteMissing => strings::VOTE_MISSING,
            Self::Chosen => strings::CHOSEN,
            Self::OnDisk => strings::ON_DISK,
            Self::NotOnDisk => strings::NOT_ON_DISK,
            Self::StaleRequest => strings::STALE_REQUEST,
            Self::Done => strings::DONE,
            Self::PresumedAbort => strings::PRESUMED_ABORT,
        }
    }
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    node: Node<'_>,
    transfer: Option<&Transfer>,
    banks: &[Node<'_>],
) {
    let lang = diagram.lang();
    // A node that is not running cannot have heard of a new request.
    let transfer = transfer.filter(|transfer| transfer.has_begun || node.status == Status::Up);
    let mut voters: Vec<NodeId> = match transfer {
        Some(transfer) => transfer.parts.iter().map(|part| part.participant).collect(),
        None => banks.iter().map(|bank| bank.id).collect(),
    };
    sort(&mut voters);
    let votes = transfer.map(|transfer| known_votes(node, transfer)).unwrap_or_default();
    let tally = tally(diagram, &voters, &votes);
    // Without a vote, there is no threshold to mark.
    let needed = if query::is_one_phase(node) { 0 } else { tally.len() };
    let summary = summarize_votes(node, transfer, &tally, lang);
    let (decision, storage) = decision(node, transfer, lang);
    let has_decision = decision.state != ChipState::Absent || node.role() != ACCEPTOR;

    let status = match transfer {
        // The box has space only for a header, so show the vote count there.
        Some(_) if rect.height < TWO_ROWS_HEIGHT && votes.values().any(|&vote| vote == Vote::No) => {
            Some("NO".to_owned())
        }
        Some(_) if rect.height < TWO_ROWS_HEIGHT => Some(format!("{}/{}", votes.len(), voters.len())),
        Some(transfer) if transfer.has_heuristic_outcome => {
            Some(strings::HEURISTIC_OUTCOME.get(lang).to_owned())
        }
        // A narrow diagram has no heading that describes the transfer.
        Some(transfer)
            if !diagram.is_wide()
                && node.role() != ACCEPTOR
                && has_other_transfer(node, banks, transfer.id) =>
        {
            name_transfer(diagram, transfer)
        }
        _ => transfer.and_then(|transfer| status(node, transfer, lang)),
    };
    let style =
        NodeStyle { status: status.unwrap_or_default(), ..diagram.node_style(node.id, NodeShape::Box) };
    let mut inside = diagram.node(node.id, rect, &style);
    if diagram.options.is_text_view {
        diagram.part("votes", |diagram| describe_votes(diagram, node, &voters, &votes));
    }
    let draw_summary = |diagram: &mut Diagram<'_>, rect| {
        diagram.part("votes", |diagram| {
            diagram.widgets(node.id).first_fitting(
                rect,
                &[&summary.0, &summary.1],
                font::BODY,
                ColorToken::InkSoft,
            );
        });
    };
    if inside.width >= 200.0 && inside.height >= 44.0 {
        let mut captions = inside.take_bottom((0.3 * inside.height).clamp(15.0, 22.0));
        let mut row = inside.centered(inside.width, 36.0);
        let width = (0.42 * row.width).max(92.0);
        let slot = row.take_right(width).inset(0.0, 1.0);
        let used = diagram.widgets(node.id).tally(Rect { width: row.width - 16.0, ..row }, &tally, needed);
        row.take_left(used + 4.0);
        let mut caption = captions.take_right(width);
        draw_decision(diagram, node.id, slot, &decision);
        diagram.part("decision", |diagram| {
            let mut widgets = diagram.widgets(node.id);
            let color = if decision.state == ChipState::Absent { ColorToken::Link } else { ColorToken::Ink };
            widgets.arrow(row.at(0.0, 0.5), row.inset(4.0, 0.0).at(1.0, 0.5), color);
            let Some(storage) = storage else { return };
            let text = storage.label().get(lang);
            let color =
                if decision.state == ChipState::Lost { ColorToken::Danger } else { ColorToken::InkSoft };
            diagram.part("storage", |diagram| {
                let mut widgets = diagram.widgets(node.id);
                if storage == Storage::OnDisk {
                    caption = caption.centered(font::BODY.width_of(text) + 18.0, caption.height);
                    widgets.icon(caption.take_left(15.0), Icon::Cylinder, color);
                }
                widgets.text(caption, text, font::BODY.middle(), color);
            });
        });
        return draw_summary(diagram, captions);
    }
    if rect.height >= TWO_ROWS_HEIGHT && inside.height < 16.0 {
        // The only row takes the box's padding too, and the decision replaces the votes that led to it.
        inside = Rect { y: rect.bottom() - 19.0, height: 16.0, ..inside };
        if decision.state != ChipState::Absent {
            return draw_decision(diagram, node.id, inside, &decision.with_state(ChipState::Stored));
        }
    }
    if inside.height >= 40.0 {
        let slot = inside.take_bottom((0.4 * inside.height).min(26.0));
        inside.take_bottom(4.0);
        if has_decision {
            draw_decision(diagram, node.id, slot, &decision);
        } else {
            draw_summary(diagram, slot);
        }
    }
    if (10.0..LETTERED_VOTE_HEIGHT).contains(&inside.height) && inside.width >= 28.0 * tally.len() as f64 {
        for (vote, &voter) in tally.iter().zip(&voters) {
            let mut cell = inside.take_left(28.0);
            let letter = cell.take_left(10.0);
            let mark = TallyVote { label: String::new(), ..*vote };
            diagram.part("votes", |diagram| {
                let mut widgets = diagram.widgets(node.id).named(voter);
                widgets.first_fitting(letter, &[&vote.label], font::CAPTION, ColorToken::Ink);
                // A tally ends with a gap for its threshold, which a single vote does not need.
                widgets.tally(Rect { width: cell.width + 4.0, ..cell }, std::slice::from_ref(&mark), 0);
            });
        }
    } else if inside.height >= 10.0 {
        diagram.widgets(node.id).tally(inside.centered(inside.width, 32.0), &tally, needed);
    }
}

fn tally(diagram: &Diagram<'_>, voters: &[NodeId], votes: &VecMap<NodeId, Vote>) -> Vec<TallyVote> {
    let seat = |&voter: &NodeId| {
        let state = match votes.get(&voter) {
            Some(Vote::Yes) => VoteState::Yes,
            Some(Vote::No) => VoteState::No,
            None => VoteState::Missing,
        };
        // The text view has each vote in words.
        let label = if diagram.options.is_text_view {
            String::new()
        } else {
            participant::name_or_letter(diagram, voter)
        };
        TallyVote { label, state, tint: Tint::Ok }
    };
    voters.iter().map(seat).collect()
}

/// Returns whether the node has heard of a transfer. Until then, it is idle.
pub(super) fn knows_of(node: Node<'_>, transfer: &Transfer) -> bool {
    transfer.has_begun || (transfer.is_stale && node.status == Status::Up)
}

/// Returns the node's decision, or else its votes, as a long and a short line, with their colour.
pub(super) fn status_line(
    diagram: &Diagram<'_>,
    node: Node<'_>,
    transfer: Option<&Transfer>,
) -> ([String; 2], Tint) {
    let lang = diagram.lang();
    let plain = |texts: [LocalizedText; 2]| (texts.map(|text| text.get(lang).to_owned()), Tint::Neutral);
    let Some(transfer) = transfer.filter(|it| knows_of(node, it)) else { return plain([strings::IDLE; 2]) };
    let (decision, storage) = decision(node, Some(transfer), lang);
    match storage {
        Some(storage) if decision.state != ChipState::Absent => {
            let long =
                fill!(strings::WITH_DETAIL, lang, fact = decision.label, detail = storage.label().get(lang));
            (
                [long, decision.label],
                if decision.state == ChipState::Lost { Tint::Danger } else { decision.tint },
            )
        }
        Some(Storage::RecordLost) => plain([strings::RECORD_LOST; 2]),
        _ if node.machine().is_none() && node.role() != ACCEPTOR => plain([strings::NO_DECISION_LOGGED; 2]),
        _ => {
            let voters: Vec<NodeId> = transfer.parts.iter().map(|part| part.participant).collect();
            let tally = tally(diagram, &voters, &known_votes(node, transfer));
            (summarize_votes(node, Some(transfer), &tally, lang).into(), Tint::Neutral)
        }
    }
}

/// Returns whether the node has a decision that no crash can undo.
pub(super) fn is_final(node: Node<'_>, transfer: Option<&Transfer>) -> bool {
    decision(node, transfer, Lang::En).0.state == ChipState::Emphasized
}

/// Returns whether the coordinator or a bank is still working on a transfer other than `shown`.
fn has_other_transfer(node: Node<'_>, banks: &[Node<'_>], shown: TransactionId) -> bool {
    let is_collecting = node.machine().is_some_and(|machine| {
        let mut ids = machine.as_coordinator().into_iter().flat_map(|it| it.transactions.keys());
        ids.any(|&id| id != shown && machine.state(id) == Some(State::Working))
    });
    is_collecting
        || banks.iter().any(|&bank| query::in_doubt_on_disk(bank).iter().any(|&(id, _)| id != shown))
}

/// Returns a transfer's banks and total, as in "A → B, C $40".
fn name_transfer(diagram: &Diagram<'_>, transfer: &Transfer) -> Option<String> {
    let name = |bank| participant::name_or_letter(diagram, bank);
    let (lang, (payer, others)) = (diagram.lang(), transfer.parts.split_first()?);
    let to = strings::list(others.iter().map(|part| name(part.participant)), lang);
    let amount = super::dollars(payer.amount.saturating_neg());
    Some(fill!(strings::PAYS_SHORT, lang, from = name(payer.participant), to, amount))
}

fn describe_votes(
    diagram: &mut Diagram<'_>,
    node: Node<'_>,
    voters: &[NodeId],
    votes: &VecMap<NodeId, Vote>,
) {
    let lang = diagram.lang();
    for voter in voters {
        let vote = match (votes.get(voter), query::is_one_phase(node)) {
            (Some(Vote::Yes), false) => "YES",
            (Some(Vote::No), false) => "NO",
            (None, false) => strings::NO_VOTE.get(lang),
            (Some(Vote::Yes), true) => strings::COMMITTED.get(lang),
            (Some(Vote::No), true) => strings::FAILED.get(lang),
            (None, true) => strings::UNCONFIRMED.get(lang),
        };
        let bank = participant::name(diagram, *voter);
        diagram.describe(node.id, || fill!(strings::DESCRIBED_VOTE, lang, bank, vote));
    }
}

/// Draws the decision as a chip, which is solid once no crash can undo it.
fn draw_decision(diagram: &mut Diagram<'_>, owner: NodeId, rect: Rect, decision: &Chip) {
    diagram.part("decision", |diagram| {
        let (mut widgets, font) = (diagram.widgets(owner), font::TITLE.middle());
        let has_room = rect.height >= 20.0 && font.width_of(&decision.label) <= rect.width;
        if decision.state != ChipState::Emphasized || !has_room {
            return widgets.chip(rect, decision);
        }
        widgets.stamp(rect, &decision.label, font, decision.tint);
    });
}

/// Returns what the node is doing for a transaction, apart from collecting votes.
fn status(node: Node<'_>, transfer: &Transfer, lang: Lang) -> Option<String> {
    let txn = node.machine()?.as_coordinator()?.transactions.get(&transfer.id)?;
    let text = match txn.phase {
        _ if node.role() == ACCEPTOR => strings::LEADER,
        Phase::Committing | Phase::PreCommitting if !txn.acks.is_empty() => strings::ACKS,
        Phase::Ended if transfer.has_resent => strings::RESENT,
        Phase::Ended => strings::DONE,
        Phase::Recovering => strings::RECOVERING,
        _ => return None,
    };
    Some(fill!(text, lang, acked = txn.acks.len(), all = txn.votes.len()))
}

/// Returns the votes in the node's memory or, if it is down, those that its disk implies.
fn known_votes(node: Node<'_>, transfer: &Transfer) -> VecMap<NodeId, Vote> {
    let mut votes = VecMap::new();
    match (node.machine(), node.durable()) {
        // Without votes, the tally shows which banks have committed or failed.
        (Some(Commit::Coordinator(coordinator)), _) if transfer.is_one_phase => {
            if let Some(txn) = coordinator.transactions.get(&transfer.id) {
                votes.extend(txn.acks.iter().map(|&bank| (bank, Vote::Yes)));
                let failed = txn.votes.iter().filter(|(_, vote)| **vote == Some(Vote::No));
                votes.extend(failed.map(|(&bank, _)| (bank, Vote::No)));
            }
        }
        (Some(Commit::Coordinator(coordinator)), _) => {
            if let Some(slot) = coordinator.slots.get(&transfer.id) {
                votes.extend(slot.waiting.iter().map(|(&bank, &vote)| (bank, vote)));
                votes.extend(slot.accepted.iter().map(|(&bank, &(_, vote))| (bank, vote)));
            }
            let received =
                coordinator.transactions.get(&transfer.id).into_iter().flat_map(|txn| txn.votes.iter());
            votes.extend(received.filter_map(|(&bank, &vote)| Some((bank, vote?))));
            // A restarted coordinator infers a YES from every bank in its COMMIT record, even from a silent one.
            votes.retain(|bank, vote| *vote == Vote::No || transfer.yes_votes.contains_key(bank));
        }
        (None, Some(Stable::Coordinator(disk))) => {
            for (_, record) in disk.log.iter() {
                match record {
                    CoordinatorRecord::Commit { transaction, participants }
                        if *transaction == transfer.id =>
                    {
                        let voters = participants.iter().filter(|bank| transfer.yes_votes.contains_key(bank));
                        votes.extend(voters.map(|&bank| (bank, Vote::Yes)));
                    }
                    CoordinatorRecord::Accepted { transaction, accepted, .. }
                    | CoordinatorRecord::Promised { transaction, accepted, .. }
                        if *transaction == transfer.id =>
                    {
                        votes.extend(accepted.iter().map(|(&bank, &(_, vote))| (bank, vote)));
                    }
                    _ => {}
                }
            }
        }
        _ => {}
    }
    votes
}

/// Returns a long and a short summary of the tally.
fn summarize_votes(
    node: Node<'_>,
    transfer: Option<&Transfer>,
    tally: &[TallyVote],
    lang: Lang,
) -> (String, String) {
    let count = |state| tally.iter().filter(|vote| vote.state == state).count();
    let (yes, all) = (count(VoteState::Yes).to_string(), tally.len().to_string());
    let has_forgotten = transfer.is_some_and(|transfer| {
        let txn = node.machine().and_then(|machine| machine.as_coordinator()?.transactions.get(&transfer.id));
        let is_known = txn.is_some_and(|txn| !txn.votes.is_empty() && txn.phase != Phase::Recovering);
        transfer.has_begun && !is_known && count(VoteState::Missing) == tally.len()
    });
    let has_ended = transfer.is_some_and(|it| it.has_ended && !it.forgotten_by.contains(&node.id));
    let has_counted_vote = transfer.is_some_and(|transfer| transfer.has_counted_vote);
    let activity = transfer.and_then(|transfer| acceptor_activity(node, transfer.id));
    let (long, short) = activity.unwrap_or(match node.machine() {
        _ if query::is_one_phase(node) && has_forgotten => (strings::NO_RECORD, strings::NO_RECORD),
        _ if query::is_one_phase(node) && node.params().is_some_and(|params| !params.has_money) => {
            (strings::SERVICE_COMMITS_CONFIRMED, strings::COMMITS_CONFIRMED_SHORT)
        }
        _ if query::is_one_phase(node) => (strings::COMMITS_CONFIRMED, strings::COMMITS_CONFIRMED_SHORT),
        _ if has_forgotten && has_ended => (strings::VOTES_DISCARDED, strings::NO_VOTES),
        _ if has_forgotten && (node.role() == ACCEPTOR || !has_counted_vote) => {
            (strings::NO_VOTES, strings::NO_VOTES)
        }
        None if has_forgotten => (strings::VOTES_LOST_IN_CRASH, strings::VOTES_LOST),
        Some(_) if has_forgotten => (strings::NO_RECORD_OF_VOTES, strings::NO_VOTES),
        _ if count(VoteState::No) > 0 => (strings::ONE_NO_IS_ENOUGH, strings::YES_VOTES),
        _ if count(VoteState::Missing) > 0 => (strings::NEEDS_ALL, strings::YES_VOTES),
        _ if node.role() == ACCEPTOR
            && transfer.is_some_and(|transfer| has_stored_votes(node, transfer.id)) =>
        {
            (strings::YES_ON_DISK, strings::YES_VOTES)
        }
        _ => (strings::YES_VOTES, strings::YES_VOTES),
    });
    let fill = |text: LocalizedText| fill!(text, lang, yes, all);
    (fill(long), fill(short))
}

/// Returns a long and a short label for an acceptor's part in a new ballot.
pub(super) fn acceptor_activity(
    node: Node<'_>,
    transaction: TransactionId,
) -> Option<(LocalizedText, LocalizedText)> {
    let acceptor = node.machine()?.as_coordinator().filter(|_| node.role() == ACCEPTOR)?;
    if let Some(txn) = acceptor.transactions.get(&transaction) {
        let labels = match txn.proposer.has_proposed {
            true => (strings::PROPOSES_VOTES, strings::PROPOSING),
            false => (strings::ASKS_FOR_PROMISES, strings::ASKING),
        };
        return txn.proposer.ballot.leader.map(|_| labels);
    }
    let slot = acceptor.slots.get(&transaction).filter(|slot| slot.accepted.is_empty())?;
    slot.promised.leader.map(|_| (strings::PROMISED, strings::PROMISED))
}

fn has_stored_votes(node: Node<'_>, transaction: TransactionId) -> bool {
    let entries = query::entries(node);
    entries.iter().any(|entry| {
        entry.transaction == transaction && entry.kind == EntryKind::Accepted && entry.is_durable
    })
}

/// Returns the node's decision and a note on how it is stored.
fn decision(node: Node<'_>, transfer: Option<&Transfer>, lang: Lang) -> (Chip, Option<Storage>) {
    let has_decided = transfer.is_some_and(|transfer| transfer.decisions.contains_key(&node.id));
    let label = if has_decided { strings::NO_RECORD } else { strings::NO_DECISION };
    let none = Chip::new(label.get(lang), Tint::Neutral).with_state(ChipState::Absent);
    let Some(transfer) = transfer else { return (none, None) };
    let entries = query::entries(node);
    let record = entries.iter().find(|entry| {
        entry.transaction == transfer.id && matches!(entry.kind, EntryKind::Commit | EntryKind::Aborted)
    });
    let logged =
        record.map(|entry| if entry.kind == EntryKind::Commit { Decision::Commit } else { Decision::Abort });
    let variant = node.params().map(|params| params.variant);
    let has_no_log = matches!(variant, Some(Variant::OnePhase | Variant::RollbackOnError));
    // Without a record, a decision is either an unlogged ABORT or has been discarded after the last ACK.
    let announced = transfer.decisions.get(&node.id).copied();
    let remembered = announced
        .filter(|_| !transfer.forgotten_by.contains(&node.id))
        .filter(|&decision| node.machine().is_some() && (decision == Decision::Abort || transfer.has_ended));
    let in_memory = match node.machine().and_then(|machine| machine.state(transfer.id)) {
        Some(State::Committed) => Some(Decision::Commit),
        Some(State::Aborted) => Some(Decision::Abort),
        _ => None,
    };
    let is_declined = transfer.is_stale && !transfer.has_begun && variant != Some(Variant::PaxosCommit);
    let Some(decision) = logged.or(in_memory).or(remembered).or(is_declined.then_some(Decision::Abort))
    else {
        if has_no_log {
            return (none, Some(Storage::NeverLogged));
        }
        let is_lost = announced == Some(Decision::Commit) && variant != Some(Variant::PaxosCommit);
        return (
            none,
            (announced.is_none() || is_lost).then_some(if is_lost {
                Storage::RecordLost
            } else {
                Storage::NothingOnDisk
            }),
        );
    };
    let chip = match decision {
        Decision::Commit => Chip::new("COMMIT", Tint::Ok),
        Decision::Abort => Chip::new("ABORT", Tint::Neutral),
    };
    let (state, storage) = match record {
        _ if transfer.reversed_by == Some(node.id) => (ChipState::Lost, Storage::Reversed),
        _ if has_no_log => (ChipState::Stored, Storage::NeverLogged),
        _ if transfer.lacks_vote() => (ChipState::Lost, Storage::VoteMissing),
        _ if variant == Some(Variant::PaxosCommit) => (ChipState::Emphasized, Storage::Chosen),
        Some(entry) if entry.is_durable => (ChipState::Emphasized, Storage::OnDisk),
        Some(_) => (ChipState::Pending, Storage::NotOnDisk),
        None if is_declined => (ChipState::Stored, Storage::StaleRequest),
        None if transfer.has_ended => (ChipState::Stored, Storage::Done),
        None => (ChipState::Stored, Storage::PresumedAbort),
    };
    (chip.with_state(state), Some(storage))
}
