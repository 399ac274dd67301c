//! The value that a set of updates should give, derived from their commands and causal order without merging any state.
//!
//! Source: Burckhardt, Gotsman, Yang and Zawirski, "Replicated Data Types: Specification, Verification, Optimality"
//! (2014).

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{
    Command, Item, Message, Operation, REPLICAS, Tag, Value, VersionVector, WINDOW, Write,
};

use crate::World;
use crate::query::{current_state, durable_version, replica_index};

/// The least number of summaries at which unreachable ones are collected.
const MIN_COLLECTION_SIZE: usize = 4 * WINDOW;

/// The intended outcome of concurrent updates.
#[derive(Clone, Copy, Hash)]
pub(super) enum Specification {
    /// An item is present if it has an add that no remove of it has observed.
    AddWins,
    /// The value is the number of increments less the number of decrements.
    Counter,
    /// The write with the greatest timestamp survives.
    LastWriterWins,
    /// Every write that no other has observed survives.
    MultiValue,
}

/// One replica's edits up to some point. Each edit observes all that earlier ones did, so the latest of a kind suffices.
#[derive(Clone, Copy, Default, Hash)]
struct Summary {
    /// The latest add of each item.
    adds: [Option<Tag>; Item::ALL.len()],
    /// What the latest remove of each item had observed.
    removes: [VersionVector; Item::ALL.len()],
    count: i64,
    write: Option<Write>,
    /// What the latest write had observed.
    overwritten: VersionVector,
}

/// The edits of a run, in space proportional to the states on replicas and in flight.
#[derive(Clone, Default, Hash)]
pub(super) struct EditLog {
    latest: [Summary; REPLICAS.len()],
    summaries: VecMap<Tag, Summary>,
    /// How many summaries survived the last collection. Waiting for twice as many amortises its cost.
    survivors: usize,
}

impl EditLog {
    pub(super) fn record(&mut self, world: World<'_>, operation: &Operation) {
        let summary = &mut self.latest[replica_index(operation.tag.replica)];
        match operation.command {
            Command::Add(item) => summary.adds[item as usize] = Some(operation.tag),
            Command::Remove(item) => summary.removes[item as usize] = operation.context,
            Command::Increment => summary.count += 1,
            Command::Decrement => summary.count -= 1,
            Command::Set(value) => {
                summary.write = Some(Write { timestamp: operation.timestamp(), value });
                summary.overwritten = operation.context;
            }
            _ => {}
        }
        self.summaries.insert(operation.tag, *summary);
        let versions = REPLICAS.map(|id| world.node(id).map(durable_version).unwrap_or_default());
        let common = versions.into_iter().reduce(VersionVector::intersection).unwrap_or_default();
        if self.summaries.len() >= MIN_COLLECTION_SIZE.max(2 * self.survivors) {
            self.collect_unreachable(world);
        } else if self.summaries.len() < MIN_COLLECTION_SIZE {
            self.summaries.retain(|tag, _| tag.sequence >= common.get(tag.replica));
        }
    }

    /// Keeps the entries that a disk's version can still take: from a pending write, an outstanding operation, or a
    /// state in flight, however old.
    fn collect_unreachable(&mut self, world: World<'_>) {
        let mut in_flight = VecSet::new();
        for message in world.messages_in_flight() {
            if let Message::Update { state } | Message::Gossip { state } = message.body {
                for replica in REPLICAS {
                    in_flight.insert(Tag { replica, sequence: state.version.get(replica) });
                }
            }
        }
        self.summaries.retain(|tag, _| {
            in_flight.contains(tag)
                || world.servers().any(|node| {
                    let in_memory =
                        current_state(node).map_or(0, |replica| replica.state.version.get(tag.replica));
                    (durable_version(node).get(tag.replica)..=in_memory.saturating_add(WINDOW as u32))
                        .contains(&tag.sequence)
                })
        });
        self.survivors = self.summaries.len();
    }

    /// Returns the value that the updates of `version` should give.
    ///
    /// Returns `None` for a forgotten version, which a replica reaches only after losing its disk.
    pub(super) fn value_at(&self, version: VersionVector, specification: Specification) -> Option<Value> {
        let tags = REPLICAS.map(|replica| Tag { replica, sequence: version.get(replica) });
        let edits: Vec<&Summary> = tags
            .iter()
            .filter(|tag| tag.sequence > 0)
            .map(|tag| self.summaries.get(tag))
            .collect::<Option<_>>()?;
        let is_present = |&item: &Item| {
            let mut adds = edits.iter().filter_map(|summary| summary.adds[item as usize]);
            adds.any(|add| edits.iter().all(|summary| !summary.removes[item as usize].contains(add)))
        };
        // Filtering first also catches a timestamp that lets a write win against one that observed it.
        let writes: VecSet<Write> = edits
            .iter()
            .filter_map(|summary| summary.write)
            .filter(|write| edits.iter().all(|summary| !summary.overwritten.contains(write.timestamp.tag)))
            .collect();
        let mut values = writes.iter().map(|write| write.value);
        Some(match specification {
            Specification::AddWins => Value::Set(Item::ALL.into_iter().filter(is_present).collect()),
            Specification::Counter => Value::Counter(edits.iter().map(|summary| summary.count).sum()),
            Specification::LastWriterWins => Value::Register(values.next_back().into_iter().collect()),
            Specification::MultiValue => Value::Register(values.collect()),
        })
    }
}
