//! Short labels of edits, values and messages.

use faultscope_core::Message as _;
use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{Command, Data, Message, State, Tag, Value};

use crate::query::replica_index;
use crate::{Node, World, strings};

pub(super) fn short_command(command: Command, lang: Lang) -> String {
    match command {
        Command::Increment => "+1".to_owned(),
        Command::Decrement => "−1".to_owned(),
        Command::Set(value) => value.to_string(),
        Command::Insert { character, .. } => format!("+{character}"),
        Command::Delete { .. } => strings::view::DELETE.get(lang).to_owned(),
        _ => strings::command(&command, lang.into()),
    }
}

/// The most items of a list that a message's label spells out.
const MAX_LISTED_ITEMS: usize = 2;

/// Labels a message with the state or operations that it brings. Anti-entropy that brings no edit is routine traffic.
pub(super) fn message_style(
    world: World<'_>,
    sent: InFlight<'_, Message>,
    wording: Wording<'_>,
) -> MessageStyle {
    let (from, to) = (sent.from, sent.to);
    let is_news = |state: &State| {
        let recipient = world.node(to).and_then(Node::machine);
        !world.is_partitioned(from, to) && recipient.is_some_and(|it| !it.state.version.covers(state.version))
    };
    let whole = |state| {
        MessageStyle::labeled(state_text(state, wording.lang)).with_tint(Tint::owner(replica_index(from)))
    };
    let carrying = |label: String, tag: Tag, more: &str| {
        let chip = Chip::new(wording.value(&tag) + more, Tint::owner(replica_index(tag.replica)));
        MessageStyle::labeled(label).with_payload(chip)
    };
    match sent.body {
        Message::Update { state } => whole(state),
        Message::Gossip { state } if is_news(state) => whole(state),
        Message::Operation { operation } => {
            carrying(short_command(operation.command, wording.lang), operation.tag, "")
        }
        Message::Repair { operations } => operations.first().map_or_else(MessageStyle::background, |first| {
            carrying(sent.body.name().to_owned(), first.tag, if operations.len() > 1 { "+" } else { "" })
        }),
        Message::Gossip { .. } | Message::Digest { .. } => MessageStyle::background(),
    }
}

/// Describes a whole state, such as `[milk, eggs]` or a counter's entries.
fn state_text(state: &State, lang: Lang) -> String {
    match (&state.data, state.value()) {
        (Data::Counter { increments, decrements }, _) if decrements.total() == 0 => {
            strings::version_text(increments)
        }
        (Data::Counter { increments, decrements }, _) => {
            format!("{} − {}", strings::version_text(increments), strings::version_text(decrements))
        }
        (_, Value::Set(items)) if items.len() > MAX_LISTED_ITEMS => {
            fill!(strings::view::WHOLE_LIST, lang, count = items.len())
        }
        (_, value) => strings::value_text(&value, lang),
    }
}
