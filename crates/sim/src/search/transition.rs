//! Transitions, described without reference to the path that led to a state.

use faultscope_core::NodeId;

use super::bounds::Bounds;
use crate::action::Action;
use crate::network::InFlightMessage;
use crate::world::{MessageKey, World};

/// An [`Action`] that identifies a message by its content rather than by its number.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Transition {
    Deliver(MessageKey),
    Drop(MessageKey),
    /// The loss of a message that cannot arrive, which is not a further fault.
    Lose(MessageKey),
    Duplicate(MessageKey),
    Fire {
        node: NodeId,
        index: u32,
    },
    FinishWrite(NodeId),
    Load(NodeId),
    Pause(NodeId),
    Resume(NodeId),
    Crash {
        node: NodeId,
        keep: u32,
    },
    Restart(NodeId),
}

impl Transition {
    /// Returns the index and the size of the budget that the transition is charged to, if that is limited.
    pub(super) fn budget(self, bounds: &Bounds) -> Option<(usize, u32)> {
        let (index, size) = match self {
            Self::Crash { .. } => (0, bounds.crashes),
            Self::Drop(_) => (1, bounds.drops),
            Self::Duplicate(_) => (2, bounds.duplicates),
            Self::Pause(_) => (3, bounds.pauses),
            Self::Fire { .. } => (4, bounds.timers),
            Self::Load(_) => (5, bounds.commands),
            Self::Deliver(_) | Self::Lose(_) | Self::FinishWrite(_) | Self::Resume(_) | Self::Restart(_) => {
                return None;
            }
        };
        Some((index, size?))
    }

    /// Returns the only node that the transition can change.
    pub(super) const fn node(self) -> Option<NodeId> {
        match self {
            Self::Deliver(message) => Some(message.to),
            Self::Drop(_) | Self::Lose(_) | Self::Duplicate(_) => None,
            Self::Fire { node, .. }
            | Self::Crash { node, .. }
            | Self::FinishWrite(node)
            | Self::Load(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Restart(node) => Some(node),
        }
    }

    /// Returns the action that takes the transition in `world`, where it must be enabled.
    pub(super) fn action(self, world: &World) -> Action {
        let oldest = |key, is_eligible: fn(&InFlightMessage) -> bool| {
            world
                .oldest_message(key, is_eligible)
                .expect("nodes with equal hashes should send equal messages")
        };
        let find = |key| oldest(key, InFlightMessage::is_deliverable);
        match self {
            Self::Deliver(message) => Action::Deliver(find(message)),
            Self::Drop(message) => Action::Drop(find(message)),
            Self::Lose(message) => Action::Drop(oldest(message, InFlightMessage::is_due_to_be_lost)),
            Self::Duplicate(message) => Action::Duplicate(find(message)),
            Self::Fire { node, index } => Action::Fire { node, index },
            Self::FinishWrite(node) => Action::FinishWrite(node),
            Self::Load(node) => Action::Load(node),
            Self::Pause(node) => Action::Pause(node),
            Self::Resume(node) => Action::Resume(node),
            Self::Crash { node, keep } => Action::Crash { node, keep },
            Self::Restart(node) => Action::Restart(node),
        }
    }
}
