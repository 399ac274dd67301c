//! Chubby's terms for the coordination service that models it. Its diagram mentions no znodes or ZooKeeper calls.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::Terms;
use faultscope_protocol::coordination::{ClientOperation, Message, OpResult};
use faultscope_protocol::lock::RecipeStep;

use super::appearance::client_tint;
use crate::{World, query, strings};

pub(super) const TERMS: Terms = Terms {
    product: "Chubby",
    serving: strings::CHUBBY_MASTER,
    unavailable: strings::NO_MASTER,
    empty: strings::NO_HOLDER,
    entry: strings::SESSION_OF,
};

/// Styles a message as the Chubby call that it stands for (Burrows 2006, §2.6). The reads and writes with which
/// the model keeps track of the lock-delay stand for none, and are background.
pub(super) fn message_style(
    world: World<'_>,
    (from, to): (NodeId, NodeId),
    message: &Message,
    lang: Lang,
) -> MessageStyle {
    let awaits_token = |id: NodeId| {
        let session = world.node(id).and_then(|node| query::as_client(node)?.service.as_ref());
        session.is_some_and(|session| session.step == RecipeStep::IncrementingGeneration)
    };
    let routine = |label: &str| MessageStyle { is_background: true, ..MessageStyle::labeled(label) };
    match message {
        Message::Request { op: ClientOperation::Create { .. }, .. } => MessageStyle::labeled("Acquire"),
        Message::Request { op: ClientOperation::Delete { .. }, .. } => MessageStyle::labeled("Release"),
        Message::Request { op: ClientOperation::SetData { .. }, .. } if awaits_token(from) => {
            MessageStyle::labeled("GetSequencer")
        }
        Message::Response { answer: OpResult::Set { version }, .. } if awaits_token(to) => {
            let token = strings::token_label(u64::from(*version), lang);
            MessageStyle::labeled("OK").with_payload(Chip::new(token, client_tint(to)))
        }
        Message::Response { answer: OpResult::Refused(_), .. } => {
            MessageStyle::labeled(strings::DENIED.get(lang))
        }
        Message::WatchEvent { .. } => MessageStyle::labeled(strings::LOCK_IS_FREE.get(lang)),
        Message::SessionExpired { .. } => MessageStyle::labeled(faultscope_core::Message::name(message)),
        Message::Ping { .. } => routine("KeepAlive"),
        Message::Pong { .. } => routine("OK"),
        _ => MessageStyle::background(),
    }
}
