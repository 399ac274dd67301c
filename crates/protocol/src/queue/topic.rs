//! Topic names, and the identifiers and metadata of partitions.

use std::fmt;
use std::hash::{Hash, Hasher};

use faultscope_core::collections::VecSet;
use faultscope_core::{NodeId, Shape, Shaped};
use serde::{Serialize, Serializer};

/// The topic names. A run uses a prefix of this list.
pub const TOPICS: [&str; 3] = ["orders", "payments", "shipments"];

/// A partition of a topic, displayed as `orders-0`. Partitions are indexed across the whole run and assigned
/// to topics round-robin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TopicPartition {
    index: u8,
    topics: u8,
}

impl TopicPartition {
    /// Returns the partition with the given global index in a run with `topics` topics.
    pub const fn new(index: u8, topics: u8) -> Self {
        Self { index, topics }
    }

    /// Returns the index of the partition's topic.
    pub const fn topic(self) -> u8 {
        self.index % self.topics
    }
}

/// Hashes only the index, which is unique within a run. Stored run fingerprints depend on this matching the
/// hash of a bare `u8`.
impl Hash for TopicPartition {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.index.hash(hasher);
    }

    fn hash_slice<H: Hasher>(partitions: &[Self], hasher: &mut H) {
        let indices: Vec<u8> = partitions.iter().map(|partition| partition.index).collect();
        u8::hash_slice(&indices, hasher);
    }
}

impl From<TopicPartition> for usize {
    fn from(partition: TopicPartition) -> Self {
        Self::from(partition.index)
    }
}

/// Omits the topic name if there is only one topic.
impl fmt::Display for TopicPartition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let number = self.index / self.topics;
        match TOPICS.get(usize::from(self.topic())) {
            Some(topic) if self.topics > 1 => write!(formatter, "{topic}-{number}"),
            _ => write!(formatter, "{number}"),
        }
    }
}

impl Shaped for TopicPartition {
    const SHAPE: Shape = Shape::OneOf(&[Shape::Text, Shape::Number]);
}

impl Serialize for TopicPartition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.topics > 1 { serializer.collect_str(self) } else { serializer.serialize_u8(self.index) }
    }
}

/// The controller's metadata for one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Partition {
    /// The leader, if there is one.
    pub leader: Option<NodeId>,
    /// The leader epoch, incremented on every leadership change.
    pub epoch: u32,
    /// The in-sync replicas.
    pub isr: VecSet<NodeId>,
    /// The eligible leader replicas (KIP-966), which left the ISR but still hold every committed record.
    pub elr: VecSet<NodeId>,
    /// The last broker to lose leadership. It may be elected if the ISR and the eligible replicas are both empty.
    pub last_leader: Option<NodeId>,
}
