//! The hold-back queue, which decides when a received message may be delivered.

use faultscope_core::collections::VecSet;
use faultscope_core::{NodeConfig, NodeId};

use super::message::{BroadcastId, Priority, Stamp};
use super::note::Dependency;
use super::params::{Order, Params, Reliability, Rule, SEQUENCER, WINDOW};

/// The number of recent deliveries that a process remembers in order.
const LOG_LENGTH: usize = 8;

/// A message that waits for its turn.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Entry {
    pub(super) id: BroadcastId,
    pub(super) stamp: Stamp,
    /// The processes known to have relayed the message or, in ISIS, to have proposed a priority.
    pub(super) witnesses: VecSet<NodeId>,
    /// The first missing dependency when the queue was last examined.
    waits_for: Option<Dependency>,
}

/// The messages that a process has received, and which of them it has delivered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HoldBackQueue {
    /// For each process in id order, the number of its messages delivered without a gap.
    pub delivered: Vec<u32>,
    /// The last eight deliveries, oldest first.
    pub log: Vec<BroadcastId>,
    /// The number of messages that have left the queue.
    pub(super) position: u32,
    delivered_after_gap: VecSet<BroadcastId>,
    /// The waiting messages, in order of arrival.
    entries: Vec<Entry>,
}

impl HoldBackQueue {
    pub(super) fn new(processes: usize) -> Self {
        Self {
            delivered: vec![0; processes],
            log: Vec::new(),
            position: 0,
            delivered_after_gap: VecSet::new(),
            entries: Vec::new(),
        }
    }

    /// Returns the undelivered messages in order of arrival, each with its first missing dependency.
    pub fn held_back(&self) -> impl Iterator<Item = (BroadcastId, &Stamp, Dependency)> {
        let undelivered = self.entries.iter().filter(|entry| !self.has_delivered(entry.id));
        undelivered.filter_map(|entry| Some((entry.id, &entry.stamp, entry.waits_for?)))
    }

    /// Returns whether the message has been delivered.
    pub fn has_delivered(&self, id: BroadcastId) -> bool {
        id < self.next_from(id.sender) || self.delivered_after_gap.contains(&id)
    }

    /// Returns the messages that are queued, or were delivered after a gap.
    pub fn received_after_prefix(&self) -> impl Iterator<Item = BroadcastId> {
        self.entries.iter().map(|entry| entry.id).chain(self.delivered_after_gap.iter().copied())
    }

    /// Returns the highest sequence number delivered from `sender`, or 0.
    pub fn highest_delivered(&self, sender: NodeId) -> u32 {
        let after_gap = self.delivered_after_gap.iter().rfind(|id| id.sender == sender);
        after_gap.map_or_else(|| self.next_from(sender).sequence - 1, |id| id.sequence)
    }

    /// Returns whether the message is within the window of its sender.
    pub(super) fn has_room_for(&self, id: BroadcastId) -> bool {
        !self.next_from(id.sender).is_before(id, WINDOW)
            && !self.entries.iter().any(|entry| entry.id.is_before(id, WINDOW))
    }

    pub(super) fn entry_mut(&mut self, id: BroadcastId) -> Option<&mut Entry> {
        self.entries.iter_mut().find(|entry| entry.id == id)
    }

    /// Adds a message that `receiver` has received, replacing any entry with its id.
    pub(super) fn insert(&mut self, id: BroadcastId, stamp: Stamp, receiver: NodeId) {
        self.entries.retain(|entry| entry.id != id);
        self.entries.push(Entry { id, stamp, witnesses: [receiver].into(), waits_for: None });
    }

    /// Removes the first message that waits for nothing. If there is none, all dependencies are up to date.
    pub(super) fn pop_ready(&mut self, config: &NodeConfig<Params>) -> Option<BroadcastId> {
        let head = self.lowest_priority(&config.params);
        for index in 0..self.entries.len() {
            self.entries[index].waits_for = self.missing_dependency(&self.entries[index], head, config);
            if self.entries[index].waits_for.is_none() {
                self.position = self.position.saturating_add(1);
                return Some(self.entries.remove(index).id);
            }
        }
        None
    }

    pub(super) fn record_delivery(&mut self, id: BroadcastId) {
        if self.log.len() == LOG_LENGTH {
            self.log.remove(0);
        }
        self.log.push(id);
        if !self.has_delivered(id) {
            self.delivered_after_gap.insert(id);
        }
        while self.delivered_after_gap.remove(&self.next_from(id.sender))
            && let Some(count) = self.delivered.get_mut(index_of(id.sender))
        {
            *count = count.saturating_add(1);
        }
    }

    /// Returns the causal dependencies of this process's new message `id`.
    pub(super) fn vector_for(&self, id: BroadcastId) -> Vec<u32> {
        let mut vector = self.delivered.clone();
        if let Some(own) = vector.get_mut(index_of(id.sender)) {
            *own = id.sequence - 1;
        }
        vector
    }

    /// Returns the first undelivered message of `sender`.
    fn next_from(&self, sender: NodeId) -> BroadcastId {
        let count = self.delivered.get(index_of(sender)).copied().unwrap_or(0);
        BroadcastId { sender, sequence: count.saturating_add(1) }
    }

    fn missing_dependency(
        &self,
        entry: &Entry,
        head: Option<BroadcastId>,
        config: &NodeConfig<Params>,
    ) -> Option<Dependency> {
        let params = &config.params;
        let needs_majority = match (params.order, &entry.stamp) {
            (Order::Sequencer, Stamp::None) if config.id != SEQUENCER => return Some(Dependency::Number),
            (_, Stamp::Proposed(_)) => return Some(Dependency::Number),
            (Order::Sequencer | Order::Isis, _) => false,
            _ => params.reliability == Reliability::Uniform && params.is_enabled(Rule::Majority),
        };
        if needs_majority && entry.witnesses.len() <= config.servers.len() / 2 {
            return Some(Dependency::Majority);
        }
        self.missing_predecessor(entry, head, config).filter(|_| params.is_enabled(Rule::HoldBack))
    }

    /// Returns the first undelivered message that the order places before `entry`. Only ISIS uses `head`.
    fn missing_predecessor(
        &self,
        entry: &Entry,
        head: Option<BroadcastId>,
        config: &NodeConfig<Params>,
    ) -> Option<Dependency> {
        let missing = |sender, count| Some(self.next_from(sender)).filter(|next| next.sequence <= count);
        let predecessor = match &entry.stamp {
            Stamp::None if config.params.order == Order::Unordered => None,
            Stamp::None => missing(entry.id.sender, entry.id.sequence.saturating_sub(1)),
            Stamp::Vector(vector) => {
                config.servers.iter().zip(vector).find_map(|(&sender, &count)| missing(sender, count))
            }
            Stamp::Position(position) => {
                let next = self.position.saturating_add(1);
                return (next < *position).then_some(Dependency::Position(next));
            }
            Stamp::Proposed(_) | Stamp::Agreed(_) => head.filter(|&head| head != entry.id),
        };
        predecessor.map(Dependency::Message)
    }

    /// Returns the head of the ISIS queue. Without the tie-break, equal numbers stay in order of arrival.
    fn lowest_priority(&self, params: &Params) -> Option<BroadcastId> {
        let key = |priority: Priority| {
            (priority.number, params.is_enabled(Rule::TieBreak).then_some(priority.proposer))
        };
        let head = self.entries.iter().min_by_key(|entry| match entry.stamp {
            Stamp::Proposed(priority) | Stamp::Agreed(priority) => Some(key(priority)),
            _ => None,
        });
        head.map(|entry| entry.id)
    }
}

fn index_of(process: NodeId) -> usize {
    usize::from(process.number().saturating_sub(1))
}
