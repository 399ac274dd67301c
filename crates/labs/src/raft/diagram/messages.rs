//! The presentation of Raft's messages. Heartbeats and acknowledgements are drawn as background traffic
//! unless they carry information that the recipient lacks.

use faultscope_core::NodeId;
use faultscope_framework::lab::diagram::{Chip, MessageStyle, Tint};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::raft::{Message, Raft, Reply, Value};

use super::log::entry_chip;
use crate::raft::node_appearance::format_op_short;
use crate::raft::{Node, World, strings};

pub(in crate::raft) fn message_style(
    world: World<'_>,
    (from, to): (NodeId, NodeId),
    message: &Message,
    lang: Lang,
) -> MessageStyle {
    let recipient = world.node(to).and_then(Node::machine).and_then(Raft::as_server);
    let localized = |text: LocalizedText| MessageStyle::labeled(text.get(lang));
    let carrying = |style: MessageStyle, label: String, term: u64| {
        style.with_payload(Chip::new(label, Tint::Epoch(term)))
    };
    let named = || MessageStyle::labeled(faultscope_core::Message::name(message));
    match *message {
        Message::RequestVote { term, .. } | Message::PreVote { term, .. } => {
            carrying(named(), format!("{from}?"), term)
        }
        Message::RequestVoteReply { term, vote_granted: true } => {
            carrying(localized(strings::VOTE), format!("{from} ✓"), term)
        }
        Message::PreVoteReply { term, vote_granted: true, .. } => {
            carrying(localized(strings::PRE_VOTE), format!("{from} ✓"), term)
        }
        Message::RequestVoteReply { .. } | Message::PreVoteReply { .. } => localized(strings::VOTE_REFUSED),
        Message::AppendEntries { ref entries, .. } if !entries.is_empty() => {
            let mut chip = entries.last().map(entry_chip).unwrap_or_default();
            if entries.len() > 1 {
                chip.label = format!("+{}", entries.len());
            }
            named().with_payload(chip)
        }
        Message::AppendEntries { term, leader_commit, .. }
        | Message::Heartbeat { term, leader_commit, .. } => {
            let is_news = recipient.is_some_and(|server| {
                (server.current_term, server.leader_id) != (term, Some(from))
                    || server.commit_index < leader_commit
            });
            if is_news { localized(strings::HEARTBEAT) } else { MessageStyle::background() }
        }
        Message::AppendEntriesReply { term, success: true, match_index, .. }
        | Message::InstallSnapshotReply { term, match_index } => {
            match recipient.and_then(|server| server.match_index.get(&from)) {
                Some(&known) if known < match_index => {
                    carrying(localized(strings::ACK), format!("#{match_index} ✓"), term)
                }
                _ => MessageStyle::background(),
            }
        }
        Message::AppendEntriesReply { term, .. }
            if recipient.is_none_or(|server| server.current_term >= term) =>
        {
            localized(strings::LOG_MISMATCH)
        }
        Message::AppendEntriesReply { term, .. } => {
            carrying(localized(strings::REJECTED), format!("T{term}"), term)
        }
        Message::HeartbeatReply { .. } => MessageStyle::background(),
        Message::InstallSnapshot { ref snapshot, .. } => {
            carrying(named(), format!("≤{}", snapshot.last_included_index), 0)
        }
        Message::ClientRequest { ref op, .. } => {
            carrying(localized(strings::REQUEST), format_op_short(op), 0)
        }
        Message::ClientReply { value: Some(Value::Read(Some(value))), .. } => {
            carrying(localized(strings::RESPONSE), value.to_string(), 0)
        }
        Message::ClientReply { value: Some(value), .. } => {
            MessageStyle::labeled(strings::reply(&Reply::Done(value), lang))
        }
        Message::ClientReply { leader_hint: Some(leader), .. } => {
            MessageStyle::labeled(strings::REDIRECT.fill(lang, &[("leader", &leader.to_string())]))
        }
        Message::ClientReply { .. } => {
            MessageStyle::labeled(strings::reply(&Reply::NotLeader { leader_hint: None }, lang))
        }
        Message::AddServer { .. } | Message::RemoveServer { .. } | Message::ReplaceServer { .. } => {
            carrying(named(), strings::message(message, false), 0)
        }
    }
}
