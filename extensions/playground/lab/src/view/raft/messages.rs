//! The look of messages in the Raft challenge. Programs choose their own names, so the meaning of an RPC is inferred from
//! words in its type and from the types of its fields.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::strings::VOTE_REFUSED;
use faultscope_sandbox::Role;

use crate::protocol::{ENTRY_TERM_WORDS, Message, abbreviate};
use crate::view::reports::status_of;
use crate::{World, strings};

/// The error code with which a server that does not lead refuses a request.
pub(super) const NOT_LEADER_CODE: u64 = 11;

/// Adds a payload and a colour to the `named` style of a message, and puts it in the background if it is routine.
pub(in crate::view) fn message_style(
    world: World<'_>,
    sent: InFlight<'_, Message>,
    body: &Value,
    named: MessageStyle,
    lang: Lang,
) -> MessageStyle {
    let recipient = world.node(sent.to).and_then(status_of);
    let has_role = |role: Role| recipient.is_some_and(|status| status.role == role);
    if body["type"] == "error" && body["code"] == NOT_LEADER_CODE {
        return MessageStyle { is_background: true, ..MessageStyle::labeled(strings::NOT_LEADER.get(lang)) };
    }
    if sent.from.is_client() || sent.to.is_client() {
        let payload = client_payload(body).map(|text| Chip::new(abbreviate(&text, 12), Tint::Neutral));
        let will_be_refused = has_role(Role::Follower) || has_role(Role::Candidate);
        return MessageStyle { payload, is_background: will_be_refused, ..named };
    }
    let fields = || body.as_object().into_iter().flatten().filter(|(name, _)| !name.starts_with('_'));
    let term = fields().find_map(|(name, value)| value.as_u64().filter(|_| names_senders_term(name)));
    let tint = term.map_or(Tint::Neutral, Tint::Epoch);
    let kind = sent.body.kind.to_ascii_lowercase();
    let is_reply = sent.body.is_reply
        || ["reply", "response", "result", "_res", "_ok"].iter().any(|end| kind.ends_with(end));
    let is_accepted = fields().filter_map(|(_, value)| value.as_bool()).reduce(|one, other| one || other);
    let entry_count = fields().find_map(|(_, value)| value.as_array()).map_or(0, Vec::len);
    // Otherwise every retry to a frozen or unreachable server would be news, for as long as the fault lasts.
    let will_be_read = world.node(sent.to).is_some_and(|node| node.status == Status::Up)
        && !world.is_partitioned(sent.from, sent.to);
    let chip = |text: LocalizedText, tint: Tint| Some(Chip::new(text.get(lang), tint));
    let (payload, is_news) = match (kind.contains("vote"), is_reply) {
        (true, true) if is_accepted == Some(true) => {
            (chip(strings::VOTE_GRANTED, tint), !has_role(Role::Leader))
        }
        (_, true) if is_accepted == Some(false) => (chip(VOTE_REFUSED, Tint::Neutral), true),
        (true, _) => (None, true),
        _ if kind.contains("snap") => (None, will_be_read),
        (false, true) => (None, false),
        _ if entry_count == 1 => (chip(strings::ONE_ENTRY, tint), will_be_read),
        _ if entry_count > 1 => {
            (Some(Chip::new(fill!(strings::ENTRIES, lang, count = entry_count), tint)), will_be_read)
        }
        _ => {
            let is_routine = has_role(Role::Follower) && recipient.map(|status| status.term) == term;
            (None, will_be_read && !is_routine)
        }
    };
    MessageStyle { payload, is_background: !is_news, tint, ..named }
}

/// Returns whether a field is named like its sender's term, and not like that of an entry.
fn names_senders_term(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.contains("term") && !ENTRY_TERM_WORDS.iter().any(|word| name.contains(word))
}

/// Returns a request as its entry is labelled, or the value in a reply.
fn client_payload(body: &Value) -> Option<String> {
    let (key, value) = (&body["key"], &body["value"]);
    Some(match body["type"].as_str()? {
        "read" => format!("k{key}?"),
        "write" => format!("k{key}={value}"),
        "cas" => format!("k{key}:{}→{}", body["from"], body["to"]),
        "read_ok" => value.to_string(),
        "error" => body["code"].to_string(),
        _ => return None,
    })
}
