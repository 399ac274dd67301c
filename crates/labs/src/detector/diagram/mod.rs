//! The failure detectors' diagrams.
//!
//! The heartbeat, ping and phi accrual diagrams show the members' actual state beside one observer's evidence
//! and verdicts. SWIM has no single observer, so it shows a circle of members and all their membership lists.

mod evidence;
mod lanes;
mod swim;
#[cfg(test)]
mod tests;

use faultscope_core::NodeId;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::detector::{DetectionMethod, Message};

use super::diagram_history::{OBSERVER, Observations};
use super::{World, strings};

pub(super) fn draw(world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
    match world.params() {
        Some(params) if params.method != DetectionMethod::Swim => {
            lanes::draw(world, params, history, diagram);
        }
        _ => swim::draw(world, diagram),
    }
}

/// Labels the observer's evidence and SWIM's probes. All other traffic is background.
pub(super) fn message_style(
    world: World<'_>,
    (from, to): (NodeId, NodeId),
    message: &Message,
    lang: Lang,
) -> MessageStyle {
    let style = MessageStyle::labeled(strings::message(message, false));
    if world.params().is_some_and(|params| params.method == DetectionMethod::Swim) {
        return MessageStyle { payload: swim::gossip_chip(message, lang), ..style };
    }
    let observer = if matches!(message, Message::Ping { .. } | Message::Syn { .. }) { from } else { to };
    if observer == OBSERVER { style } else { MessageStyle::background() }
}
