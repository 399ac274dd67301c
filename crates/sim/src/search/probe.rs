//! Detects dependencies on what a search abstracts away, by repeating work with other values for it.
//!
//! Reads of a step's fields cannot be recorded. A copy of each monitor therefore observes an altered step, and the monitor
//! depends on what was altered if the two then differ in state or status. Evidence is not compared, so a monitor may
//! report a time. One that stores a time counts as depending on it, because any later step could use it.

use std::hash::Hasher;

use faultscope_core::NodeId;

use crate::action::Action;
use crate::hash::StableHasher;
use crate::world::{MessageKey, Step, World};

/// The amount added to step and message numbers.
const NUMBER_OFFSET: u64 = 1_000_003;
/// The amount added to a step's time. It is about a day, which exceeds every deadline, and is no round number.
const TIME_OFFSET_US: u64 = 87_654_321_013;

/// The alterations to the steps that a monitor's copy observes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Probe {
    /// Whether steps and messages are numbered as at the end of a much longer path.
    pub(super) numbers: bool,
    /// Whether the step occurs much later, and because it is due rather than by an action.
    pub(super) time: bool,
}

impl Probe {
    pub(super) const NONE: Self = Self { numbers: false, time: false };
    pub(super) const NUMBERS: Self = Self { numbers: true, time: false };
    pub(super) const TIME: Self = Self { numbers: false, time: true };

    /// Returns the altered step.
    pub(super) fn alter(self, step: &Step) -> Step {
        let mut step = step.clone();
        if self.numbers {
            renumber(&mut step);
        }
        if self.time {
            postpone(&mut step);
        }
        step
    }
}

fn renumber(step: &mut Step) {
    step.number += NUMBER_OFFSET;
    step.message = step.message.map(|id| id + NUMBER_OFFSET);
    for sent in &mut step.sent {
        sent.id += NUMBER_OFFSET;
        sent.ordinal += NUMBER_OFFSET;
    }
    if let Some(Action::Deliver(id) | Action::Drop(id) | Action::Duplicate(id)) = &mut step.action {
        id.ordinal += NUMBER_OFFSET;
    }
}

fn postpone(step: &mut Step) {
    step.at_us += TIME_OFFSET_US;
    step.called_us = step.called_us.map(|called_us| called_us + TIME_OFFSET_US / 2);
    // A monitor may excuse a timer that an action fires early, and in a search every timer fires that way.
    if let Some(
        Action::Deliver(_) | Action::Drop(_) | Action::Fire { .. } | Action::FinishWrite(_) | Action::Load(_),
    ) = step.action
    {
        step.action = None;
    }
}

/// Returns the hash of a node after its transition, and the messages that it sent. Neither includes a timer's duration.
pub(super) fn untimed_effects(id: NodeId, before: &World, after: &World) -> (u64, Vec<MessageKey>) {
    let mut hasher = StableHasher::new(0);
    if let Some(node) = after.node(id) {
        node.hash_canonical(after.overdue_by_us(), &mut hasher);
    }
    let sent = after.messages_after(before.messages_sent());
    (hasher.finish(), sent.iter().map(|message| message.key()).collect())
}
