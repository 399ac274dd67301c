//! Typed reads of the processes' state, and the causal order of a run's messages.

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{BroadcastId, Note, Process, WINDOW};

use super::{MAX_PROCESSES, Node, Step, World};

/// How many messages of one sender a process can lag behind and still catch up, with a margin.
pub(super) const MAX_LAG: u32 = 4 * WINDOW;

/// A number of messages for each sender.
pub(super) type Counts = [u32; MAX_PROCESSES];

/// Returns the index of a process in [`Counts`].
pub(super) fn process_index(process: NodeId) -> usize {
    usize::from(process.number()).clamp(1, MAX_PROCESSES) - 1
}

/// Returns a process's in-memory state, or its durable state if it is down.
pub(super) fn current_state(node: Node<'_>) -> Option<&Process> {
    node.machine().or_else(|| durable_state(node))
}

/// Returns the state on a process's disk. A broadcast or delivery takes effect when it is written there.
pub(super) fn durable_state(node: Node<'_>) -> Option<&Process> {
    node.durable()?.as_ref()
}

/// The delivery of a message, judged against what happened before it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Delivery {
    pub(super) process: NodeId,
    pub(super) id: BroadcastId,
    /// The number of messages that the process had delivered before.
    pub(super) position: u32,
    /// Whether the message was never broadcast, or the process had already delivered it.
    pub(super) is_spurious: bool,
    /// A causally earlier message that the process has not delivered, from the same sender if there is one.
    pub(super) missing: Option<BroadcastId>,
}

/// What one process has broadcast and delivered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Timeline {
    /// The messages that happened before the process's next broadcast.
    past: Counts,
    /// The messages delivered without a gap.
    prefix: Counts,
    after_gap: VecSet<BroadcastId>,
}

impl Timeline {
    fn next_from(&self, sender: NodeId) -> BroadcastId {
        BroadcastId { sender, sequence: self.prefix[process_index(sender)] + 1 }
    }

    /// Records the delivery of a message with the causal past `past`, and returns whether it is the first.
    fn deliver(&mut self, id: BroadcastId, mut past: Counts) -> bool {
        past[process_index(id.sender)] = id.sequence;
        self.past = std::array::from_fn(|index| self.past[index].max(past[index]));
        let is_first = id >= self.next_from(id.sender) && self.after_gap.insert(id);
        while self.after_gap.remove(&self.next_from(id.sender)) {
            self.prefix[process_index(id.sender)] += 1;
        }
        is_first
    }
}

/// Tracks happens-before from broadcasts and deliveries, so that it is right whatever the messages carry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Causality {
    timelines: [Timeline; MAX_PROCESSES],
    sent: Counts,
    /// The causal past of each message that some process may still deliver.
    pasts: VecMap<BroadcastId, Counts>,
}

impl Causality {
    /// Returns the deliveries of `step`. Must be called for every step.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Vec<Delivery> {
        let mut deliveries = Vec::new();
        let Some(process) = step.node else { return deliveries };
        for note in step.notes() {
            match *note {
                Note::Broadcast { id } => self.broadcast(id),
                Note::Delivered { id } => deliveries.push(self.deliver(world, process, id)),
                _ => {}
            }
        }
        deliveries
    }

    /// Returns the number of distinct messages that `process` has delivered.
    pub(super) fn delivered_count(&self, process: NodeId) -> u32 {
        let timeline = &self.timelines[process_index(process)];
        timeline.prefix.iter().sum::<u32>() + timeline.after_gap.len() as u32
    }

    fn broadcast(&mut self, id: BroadcastId) {
        let index = process_index(id.sender);
        let mut past = self.timelines[index].past;
        past[index] = id.sequence.saturating_sub(1);
        self.sent[index] = self.sent[index].max(id.sequence);
        self.pasts.insert(id, past);
    }

    fn deliver(&mut self, world: World<'_>, process: NodeId, id: BroadcastId) -> Delivery {
        let position = self.delivered_count(process);
        let past = self.pasts.get(&id).copied().unwrap_or_default();
        let timeline = &mut self.timelines[process_index(process)];
        let senders = std::iter::once(id.sender).chain(world.servers().map(|node| node.id));
        let missing = senders
            .map(|sender| timeline.next_from(sender))
            .find(|next| next.sequence <= past[process_index(next.sender)]);
        let is_spurious = !timeline.deliver(id, past) || id.sequence > self.sent[process_index(id.sender)];
        let next = self.timelines.each_ref().map(|timeline| timeline.next_from(id.sender).sequence);
        let processes = world.servers().len();
        self.pasts.retain(|kept, _| {
            kept.sender != id.sender
                || next.iter().take(processes).any(|&next| is_within(kept.sequence, next, MAX_LAG))
        });
        Delivery { process, id, position, is_spurious, missing }
    }
}

/// Returns whether `value` is one of the `count` numbers from `first`.
pub(super) fn is_within(value: u32, first: u32, count: u32) -> bool {
    value.checked_sub(first).is_some_and(|distance| distance < count)
}
