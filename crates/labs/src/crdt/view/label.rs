//! Short labels of edits, values and messages.

use faultscope_core::Message as _;
use faultscope_framework::lab::prelude::*;
use faultscope_protocol::crdt::{Command, Data, Message, Tag, TaggedSet};

use crate::crdt::query::replica_index;
use crate::crdt::{Node, World, strings};

pub(super) fn short_command(command: Command, lang: Lang) -> String {
    match command {
        Command::Increment => "+1".to_owned(),
        Command::Decrement => "−1".to_owned(),
        Command::Set(value) => value.to_string(),
        Command::Insert { character, .. } => format!("+{character}"),
        Command::Delete { .. } => strings::view::DELETE.get(lang).to_owned(),
        _ => strings::command(&command, lang),
    }
}

/// Labels a message with the edits that it brings. Anti-entropy that brings none is routine traffic.
pub(super) fn message_style(world: World<'_>, sent: InFlight<'_, Message>, lang: Lang) -> MessageStyle {
    let (from, to) = (sent.from, sent.to);
    let mut label = sent.body.name().to_owned();
    let tags: Vec<Tag> = match sent.body {
        Message::Update { state } => {
            let tag = Tag { replica: from, sequence: state.version.get(from) };
            if let Data::TaggedSet(set) = &state.data {
                label = match set.elements.iter().find(|element| element.tag == tag) {
                    Some(added) => strings::item_name(&added.item, lang),
                    None => return removal_style(world, to, set, lang),
                };
            } else if let Data::Register(_) = state.data {
                label = strings::value_text(&state.value(), lang);
            }
            vec![tag]
        }
        Message::Operation { operation } => {
            label = short_command(operation.command, lang);
            vec![operation.tag]
        }
        Message::Repair { operations } => operations.iter().map(|operation| operation.tag).take(2).collect(),
        Message::Gossip { state } if !world.is_partitioned(from, to) => {
            let recipient = world.node(to).and_then(Node::machine);
            state
                .version
                .difference(recipient.map_or(state, |replica| &replica.state).version)
                .take(2)
                .collect()
        }
        Message::Gossip { .. } | Message::Digest { .. } => Vec::new(),
    };
    let Some(first) = tags.first() else { return MessageStyle::background() };
    let more = if tags.len() > 1 { "+" } else { "" };
    MessageStyle::labeled(label)
        .with_payload(Chip::new(format!("{first}{more}"), Tint::owner(replica_index(first.replica))))
}

/// Labels a remove with its item, if the state has tombstones for only one item that the recipient still lists.
fn removal_style(world: World<'_>, to: NodeId, set: &TaggedSet, lang: Lang) -> MessageStyle {
    let recipient = world.node(to).and_then(Node::machine).map(|replica| &replica.state.data);
    let mut removed = set.elements.iter().filter(|element| {
        element.is_removed
            && matches!(recipient, Some(Data::TaggedSet(own)) if own.live_tags(element.item).any(|tag| tag == element.tag))
    });
    MessageStyle::labeled(
        match removed.next().filter(|first| removed.all(|other| other.item == first.item)) {
            Some(element) => strings::command(&Command::Remove(element.item), lang),
            None => strings::view::REMOVE.get(lang).to_owned(),
        },
    )
}
