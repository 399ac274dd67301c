//! The look of messages in flight. A message has the colour of its term, and is in the foreground only if it tells its
//! recipient something new.

use faultscope_lab::diagram::CardEntry;
use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::strings::{TERM, VOTE_REFUSED};
use faultscope_lab_shared::raft_diagram::term_label;
use faultscope_protocol::raft::{Message, Raft, Reply, Role, Value};

use super::log::entry_chip;
use crate::strings::{self, format_op_short};
use crate::{Node, World};

pub(super) fn style(world: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
    let (from, to, message) = (sent.from, sent.to, sent.body);
    let recipient = world.node(to).and_then(Node::machine).and_then(Raft::as_server);
    let is_from_rival = |term: u64| {
        let sender = world.node(from).and_then(Node::machine).and_then(Raft::as_server);
        sender.is_some_and(|server| server.role == Role::Leader && server.current_term == term)
    };
    let localized = |text: LocalizedText| MessageStyle::labeled(text.get(wording.lang));
    let carrying = |style: MessageStyle, label: String| style.with_payload(Chip::new(label, Tint::Neutral));
    let named = || MessageStyle::labeled(faultscope_core::Message::name(message));
    let style = match *message {
        Message::RequestVote { term, .. } if is_contested(world, term) => {
            named().with_symbol("?").with_payload(Chip::new(wording.value(&from), Tint::Epoch(term)))
        }
        Message::RequestVote { .. } => named().with_symbol("?"),
        Message::RequestVoteReply { term, vote_granted: true, .. } if is_contested(world, term) => {
            localized(strings::VOTE).with_payload(Chip::new(wording.value(&to), Tint::Epoch(term)))
        }
        Message::PreVote { .. } => named().with_symbol("P?"),
        Message::RequestVoteReply { vote_granted: true, .. } => localized(strings::VOTE),
        Message::PreVoteReply { vote_granted: true, .. } => localized(strings::PRE_VOTE),
        Message::RequestVoteReply { .. } | Message::PreVoteReply { .. } => localized(VOTE_REFUSED),
        Message::AppendEntries { ref entries, prev_log_index, .. } if !entries.is_empty() => {
            let last_index = prev_log_index + entries.len() as u64;
            let mut chip =
                entries.last().map(|entry| entry_chip(world.params(), last_index, entry)).unwrap_or_default();
            if entries.len() > 1 {
                chip.label.insert(0, '…');
            }
            let is_stored = recipient.is_some_and(|server| {
                server.leader_id == Some(from) && server.log.get(last_index) == entries.last()
            });
            MessageStyle { is_background: is_stored, ..named().with_symbol("").with_payload(chip) }
        }
        Message::AppendEntries { term, leader_commit, .. }
        | Message::Heartbeat { term, leader_commit, .. } => {
            let is_news = recipient.is_some_and(|server| {
                (server.current_term, server.leader_id) != (term, Some(from))
                    || server.commit_index < leader_commit
            });
            // Otherwise every heartbeat to a frozen or unreachable server would be news, for as long as the fault lasts.
            let will_be_read = world.node(to).is_some_and(|node| node.status == Status::Up)
                && !world.is_partitioned(from, to);
            MessageStyle {
                is_background: !(is_news && will_be_read),
                ..localized(strings::HEARTBEAT).with_symbol("")
            }
        }
        Message::AppendEntriesReply { success: true, match_index, .. }
        | Message::InstallSnapshotReply { match_index, .. } => {
            let known = recipient.and_then(|server| server.match_index.get(&from));
            // A follower whose responses are lost acknowledges the same entry after every heartbeat.
            let is_news = known.is_some_and(|&known| known < match_index)
                && !is_repeated(world, (from, to), message)
                && !world.is_partitioned(from, to);
            MessageStyle { is_background: !is_news, ..localized(strings::ACK) }
        }
        // The reply does not say why. A guess from the servers' states would change while it waits.
        Message::AppendEntriesReply { .. } if world.is_manual() => localized(strings::REJECTION),
        Message::AppendEntriesReply { term, .. }
            if recipient.is_none_or(|server| server.role == Role::Leader && server.current_term >= term)
                && !is_from_rival(term) =>
        {
            localized(strings::LOG_MISMATCH).with_symbol("≠")
        }
        Message::AppendEntriesReply { term, .. } => {
            // Only the first rejection deposes a leader.
            let is_late =
                recipient.is_some_and(|server| server.role != Role::Leader && server.current_term >= term);
            MessageStyle {
                is_background: is_late,
                ..MessageStyle::labeled(fill!(strings::REJECTED, wording.lang, term))
            }
        }
        Message::HeartbeatReply { .. } => MessageStyle::background(),
        Message::InstallSnapshot { ref snapshot, .. } => {
            carrying(named(), format!("≤{}", snapshot.last_included_index))
        }
        Message::ClientRequest { ref op, .. } => carrying(localized(strings::REQUEST), format_op_short(op)),
        Message::ClientReply { value: Some(Value::Read(Some(value))), .. } => {
            carrying(localized(strings::RESPONSE), value.to_string())
        }
        Message::ClientReply { value: Some(Value::Written), .. } => localized(strings::OK),
        Message::ClientReply { value: Some(value), .. } => {
            MessageStyle::labeled(strings::reply(&Reply::Done(value), wording))
        }
        Message::ClientReply { leader_hint: Some(leader), .. } => {
            MessageStyle::labeled(fill!(strings::REDIRECT, wording, leader))
        }
        Message::ClientReply { .. } => {
            MessageStyle::labeled(strings::reply(&Reply::NotLeader { leader_hint: None }, wording))
        }
        Message::AddServer { .. } | Message::RemoveServer { .. } | Message::ReplaceServer { .. } => {
            carrying(named(), strings::message(message, false, wording))
        }
    };
    let details = [false, true].map(|is_short| match term_of(message) {
        // A phone has no room for more on the cards of a larger cluster.
        Some(term) if world.is_manual() && is_short && world.servers().len() > 3 => term_label(term),
        Some(term) if world.is_manual() => detail(world, message, term, is_short, wording.lang),
        _ => String::new(),
    });
    let term = term_of(message);
    let is_stale = term.zip(recipient).is_some_and(|(term, server)| term < server.current_term);
    let entry = if world.is_manual() { card_entry(world, message, &style, wording.lang) } else { None };
    MessageStyle { details, tint: term.map_or(Tint::Neutral, Tint::Epoch), entry, is_stale, ..style }
}

/// Returns whether several servers have stood for election in a term. Their messages then have one colour, and need a name.
fn is_contested(world: World<'_>, term: u64) -> bool {
    let has_stood = |node: &Node<'_>| {
        let server = node.machine().and_then(Raft::as_server);
        server.is_some_and(|server| server.current_term == term && server.voted_for == Some(node.id))
    };
    !world.is_manual() && world.servers().filter(has_stood).count() > 1
}

/// Returns the last entry that a message carries or, for a candidate, has.
fn card_entry(world: World<'_>, message: &Message, style: &MessageStyle, lang: Lang) -> Option<CardEntry> {
    match *message {
        Message::AppendEntries { .. } => {
            Some(CardEntry { caption: String::new(), chip: style.payload.clone()? })
        }
        // A phone has no room for it on the cards of a larger cluster.
        Message::RequestVote { last_log_index, last_log_term, .. }
            if last_log_index > 0 && world.servers().len() <= 3 =>
        {
            let chip = Chip::new(format!("#{last_log_index}"), Tint::Epoch(last_log_term));
            Some(CardEntry { caption: strings::DETAIL_LAST_ENTRY.get(lang).to_owned(), chip })
        }
        _ => None,
    }
}

/// Returns a message's term, and the places in the log to which it refers.
fn detail(world: World<'_>, message: &Message, term: u64, is_short: bool, lang: Lang) -> String {
    let mut parts = vec![if is_short { term_label(term) } else { fill!(TERM, lang, term) }];
    let mut add = |text: LocalizedText, index: u64, term: u64| {
        if index > 0 {
            parts.push(fill!(text, lang, index, term));
        }
    };
    match *message {
        Message::RequestVote { last_log_index, last_log_term, .. } if world.servers().len() > 3 => {
            add(strings::DETAIL_LAST, last_log_index, last_log_term);
        }
        Message::AppendEntries { prev_log_index, leader_commit, .. } => {
            add(strings::DETAIL_AFTER, prev_log_index, 0);
            add(
                if is_short { strings::DETAIL_COMMIT_SHORT } else { strings::DETAIL_COMMIT },
                leader_commit,
                0,
            );
        }
        Message::AppendEntriesReply { success: true, match_index, .. } => {
            add(strings::DETAIL_HAS, match_index, 0);
        }
        _ => {}
    }
    parts.join(if is_short { " " } else { " · " })
}

/// Returns the term that a message between servers carries. A pre-vote has none, because its term has not begun.
fn term_of(message: &Message) -> Option<u64> {
    match *message {
        Message::RequestVote { term, .. }
        | Message::RequestVoteReply { term, .. }
        | Message::AppendEntries { term, .. }
        | Message::AppendEntriesReply { term, .. }
        | Message::Heartbeat { term, .. }
        | Message::HeartbeatReply { term, .. }
        | Message::InstallSnapshot { term, .. }
        | Message::InstallSnapshotReply { term, .. } => Some(term),
        _ => None,
    }
}

/// Returns whether an equal message on the same link will arrive before `message`, as when a follower acknowledges
/// both an entry and the heartbeat just behind it.
fn is_repeated(world: World<'_>, link: (NodeId, NodeId), message: &Message) -> bool {
    let copies =
        world.messages_in_flight().filter(|other| (other.from, other.to) == link && other.body == message);
    copies.min_by_key(|other| other.arrives_us).is_some_and(|first| !std::ptr::eq(first.body, message))
}
