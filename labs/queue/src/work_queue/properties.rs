//! Properties of the work queue, checked against global state after every step.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::RecordId;
use faultscope_protocol::queue::work_queue::{BROKER, Message, Note, Rule, WorkQueueNode};

use super::query::queued_messages;
use super::strings::setting;
use super::{Step, World};
use crate::strings::{evidence, property};

pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let uses_confirms = !settings.disabled_rules().any(|rule| rule == Rule::Confirm.id());
    let stored = StoredMessages { uses_confirms, ..StoredMessages::default() };
    let mut all = vec![property::CONFIRMED_KEPT.always(stored, confirmed_kept)];
    if settings.read(setting::WORKERS) > 0 {
        all.extend([
            property::WORK_DONE.always(OutstandingDeliveries::default(), work_done),
            property::PROCESSED_TWICE.sometimes(PersistentSet::default(), processed_twice),
        ]);
    }
    all
}

/// The unprocessed messages that publishers consider stored.
#[derive(Clone, Default, Hash)]
struct StoredMessages {
    uses_confirms: bool,
    pending: PersistentMap<RecordId, u32>,
}

/// Checks that every unprocessed message that its publisher considers stored survives a broker restart.
fn confirmed_kept(monitor: &mut StoredMessages, world: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match note {
            // Also use the worker's note: a crash can lose the broker's note but keep its write.
            Note::Processed { stamp, .. } | Note::Removed { stamp, .. } | Note::Dropped { stamp, .. } => {
                monitor.pending.remove(stamp);
            }
            _ => {}
        }
    }
    for sent in step.sent() {
        match sent.body {
            Message::Publish { stamp, value } if !monitor.uses_confirms => {
                monitor.pending.insert(*stamp, *value);
                observation = Observation::Held;
            }
            Message::Confirm { stamp } => {
                let node = step.node.and_then(|id| world.node(id)).and_then(queued_messages);
                let item = node.and_then(|items| items.values().rev().find(|item| item.stamp == *stamp));
                // A message that was already processed need not be retained.
                if let Some(item) = item {
                    monitor.pending.insert(*stamp, item.value);
                }
                observation = Observation::Held;
            }
            _ => {}
        }
    }
    let has_booted = step.kind == StepKind::Restart || step.kind == StepKind::Boot;
    let broker = step.node.and_then(|id| world.node(id)).filter(|node| has_booted && node.role() == BROKER);
    let Some(items) = broker.and_then(queued_messages) else { return observation };
    // Without confirms, a message counts as stored while it is still on its way.
    let is_in_flight = |record: RecordId| {
        let mut in_flight = world.messages_in_flight();
        in_flight.any(|message| matches!(message.body, Message::Publish { stamp, .. } if *stamp == record))
    };
    let is_kept = |stamp: RecordId| {
        items.values().any(|item| item.stamp == stamp) || !monitor.uses_confirms && is_in_flight(stamp)
    };
    let mut lost = monitor.pending.iter().filter(|(stamp, _)| !is_kept(**stamp));
    lost.next()
        .map_or(observation, |(_, value)| Observation::violated(evidence::ConfirmedKept { record: value }))
}

/// Messages that the broker has removed but that are still in flight or held by a worker.
#[derive(Clone, Default, Hash)]
struct OutstandingDeliveries {
    pending: VecMap<RecordId, (NodeId, u32)>,
    done: PersistentSet<RecordId>,
}

/// Checks that no message is lost before it is processed.
fn work_done(monitor: &mut OutstandingDeliveries, world: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match *note {
            Note::Processed { stamp, .. } => {
                monitor.done.insert(stamp);
                monitor.pending.remove(&stamp);
                observation = Observation::Held;
            }
            Note::Removed { stamp, value, worker } if !monitor.done.contains(&stamp) => {
                monitor.pending.insert(stamp, (worker, value));
            }
            Note::Dropped { stamp, value, .. } if !monitor.done.contains(&stamp) => {
                return Observation::violated(evidence::WorkDone { record: &value });
            }
            _ => {}
        }
    }
    // A lost message is a step of its recipient.
    let is_lost = |(stamp, (worker, _)): &(&RecordId, &(NodeId, u32))| {
        Some(*worker) == step.node && is_discarded(world, *worker, **stamp)
    };
    let lost = monitor.pending.iter().find(is_lost).map(|(_, delivery)| delivery);
    lost.map_or(observation, |(_, value)| Observation::violated(evidence::WorkDone { record: value }))
}

/// Returns whether a worker neither holds a message nor has a delivery of it in flight, as after a crash, a
/// reconnection or the loss of the last copy.
fn is_discarded(world: World<'_>, worker: NodeId, record: RecordId) -> bool {
    let Some(node) = world.node(worker) else { return false };
    let is_held = matches!(
        node.machine(),
        Some(WorkQueueNode::Worker(state)) if state.held.iter().any(|(_, held, ..)| *held == record)
    );
    let is_processed = |note: &Note| matches!(note, Note::Processed { stamp, .. } if *stamp == record);
    let mut in_flight = world.messages_in_flight();
    !is_held
        && !node.held_notes().any(is_processed)
        && !in_flight
            .any(|message| matches!(message.body, Message::Deliver { stamp, .. } if *stamp == record))
}

fn processed_twice(done: &mut PersistentSet<RecordId>, _: World<'_>, step: Step<'_>) -> Observation {
    let mut duplicates = step.notes().filter_map(|note| match *note {
        Note::Processed { stamp, value, .. } if !done.insert(stamp) => Some(value),
        _ => None,
    });
    duplicates.next().map_or(Observation::NotApplicable, |value| {
        Observation::witnessed(evidence::ProcessedTwice { record: &value })
    })
}
