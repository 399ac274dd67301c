//! The network model: link latency, loss, partitions and in-flight messages.

use std::ops::Range;
use std::sync::Arc;

use faultscope_core::NodeId;

use crate::hash::{KeyedRandom, RandomStream};
use crate::type_erasure::Payload;

/// Identifies a message by link and sequence number: `n1-n3.7` is the seventh message from n1 to n3.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The 1-based sequence number on the link.
    pub ordinal: u64,
}

/// The probability distribution of a link's latency.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LatencyDistribution {
    /// Uniform over the range.
    #[default]
    Uniform,
    /// The start of the range plus an exponential variate whose mean is the range's width.
    Exponential,
    /// The start of the range plus a heavy-tailed Lomax (Pareto type II) variate of shape 2, whose mean is
    /// the range's width and whose variance is infinite.
    HeavyTailed,
}

impl LatencyDistribution {
    /// All distributions.
    pub const ALL: [Self; 3] = [Self::Uniform, Self::Exponential, Self::HeavyTailed];

    /// Returns the keyword used in run specs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Uniform => "uniform",
            Self::Exponential => "exponential",
            Self::HeavyTailed => "heavy",
        }
    }
}

/// The one-way latency of a link.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Latency {
    /// The distribution to sample from.
    pub distribution: LatencyDistribution,
    /// The range in microseconds. Its start is the minimum. Its end is the exclusive maximum of the uniform
    /// distribution and the mean of the others. An empty range gives a constant latency equal to its start.
    pub range_us: Range<u64>,
}

/// The cap on a sample's excess over the minimum latency, in multiples of the range's width. At most about one
/// sample in a million would exceed it.
const MAX_TAIL_WIDTHS: u64 = 1_000;
/// The outlier threshold, as a multiple of the mean latency. About one heavy-tailed sample in a thousand exceeds
/// it.
const OUTLIER_FACTOR: u64 = 32;
/// The latency up to which a sample is never an outlier, in microseconds.
const MIN_OUTLIER_US: u64 = 1_000_000;

impl Latency {
    /// Creates a latency that is uniform over `range_us`.
    pub const fn uniform(range_us: Range<u64>) -> Self {
        Self { distribution: LatencyDistribution::Uniform, range_us }
    }

    /// Returns an upper bound on the latency, in microseconds.
    pub fn max_us(&self) -> u64 {
        let width_us = self.range_us.end.saturating_sub(self.range_us.start);
        match self.distribution {
            LatencyDistribution::Uniform => self.range_us.end,
            _ => self.range_us.start.saturating_add(width_us.saturating_mul(MAX_TAIL_WIDTHS)),
        }
    }

    /// Returns whether a sample is so far into the tail that it stalls a protocol as a fault would.
    pub(crate) fn is_outlier(&self, sample_us: u64) -> bool {
        sample_us > MIN_OUTLIER_US && sample_us > self.range_us.end.saturating_mul(OUTLIER_FACTOR)
    }

    pub(crate) fn sample(&self, random: KeyedRandom) -> u64 {
        let (start_us, width_us) =
            (self.range_us.start, self.range_us.end.saturating_sub(self.range_us.start));
        match self.distribution {
            LatencyDistribution::Uniform => random.in_range(&self.range_us),
            LatencyDistribution::Exponential => start_us + exponential(random.bits(), width_us),
            LatencyDistribution::HeavyTailed => start_us + lomax(random.bits(), width_us),
        }
    }
}

/// Samples an exponential distribution from 64 random bits by inversion: −ln(u) · mean.
///
/// Uses `libm`, which unlike std guarantees identical results on every platform.
fn exponential(bits: u64, mean: u64) -> u64 {
    let u = ((bits >> 11) + 1) as f64 / (1_u64 << 53) as f64;
    ((-libm::log(u) * mean as f64) as u64).min(mean.saturating_mul(MAX_TAIL_WIDTHS))
}

/// Samples a Lomax distribution of shape 2 and scale `mean` from 64 random bits by inversion: (1/√u − 1) ·
/// mean.
fn lomax(bits: u64, mean: u64) -> u64 {
    let u = ((bits >> 11) + 1) as f64 / (1_u64 << 53) as f64;
    (((1.0 / libm::sqrt(u) - 1.0) * mean as f64) as u64).min(mean.saturating_mul(MAX_TAIL_WIDTHS))
}

/// The links that an action applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LinkSelector {
    /// All links without an override.
    All,
    /// One directed link.
    One {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// All directed links from one zone to another, or within one zone.
    Zones {
        /// The senders' zone, from 0.
        from: u16,
        /// The receivers' zone, from 0.
        to: u16,
    },
}

impl LinkSelector {
    /// Returns the nodes referred to explicitly.
    pub fn nodes(self) -> Vec<NodeId> {
        if let Self::One { from, to } = self { vec![from, to] } else { Vec::new() }
    }

    /// Returns the zones referred to explicitly.
    pub fn zones(self) -> Vec<u16> {
        if let Self::Zones { from, to } = self { vec![from, to] } else { Vec::new() }
    }
}

/// The default behaviour of all links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkConfig {
    /// One-way latency.
    pub latency: Latency,
    /// The probability of message loss, in parts per million.
    pub loss_ppm: u32,
    /// The probability of duplicate delivery, in parts per million.
    pub duplicate_ppm: u32,
    /// The probability that a message is delayed so that later ones overtake it, in parts per million.
    pub reorder_ppm: u32,
    /// Whether each link delivers messages in order.
    pub fifo: bool,
}

/// The outcome scheduled for an in-flight message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DeliveryOutcome {
    /// The message will be delivered.
    Arrive,
    /// The message is dropped by a lossy link.
    Lost,
    /// The message is dropped by a partition.
    Partitioned,
}

/// A message that has been sent but not yet handled or dropped.
#[derive(Clone, Debug)]
pub struct InFlightMessage {
    /// The 1-based id, assigned in send order across the run.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The 1-based sequence number on its link.
    pub ordinal: u64,
    /// The message content.
    pub body: Payload,
    /// The send time in microseconds.
    pub sent_us: u64,
    /// The scheduled arrival time in microseconds.
    pub arrives_us: u64,
    /// Whether the message will be delivered or dropped.
    pub outcome: DeliveryOutcome,
    /// Whether an action has held the message until it is released.
    pub held: bool,
    /// Whether the message has arrived and is queued at a paused or busy node.
    pub waiting: bool,
    /// Whether an action, rather than the run's config alone, determined its latency, or the latency is an outlier.
    pub(crate) is_delayed: bool,
    /// Distinguishes the message's current queue event from stale ones, including those of earlier messages
    /// in the same slot.
    pub(crate) generation: u32,
}

impl InFlightMessage {
    /// Returns the id by which run specs refer to the message.
    pub fn message_id(&self) -> MessageId {
        MessageId { from: self.from, to: self.to, ordinal: self.ordinal }
    }

    /// Returns the time halfway through transit, when partitions and losses take effect.
    pub(crate) fn midpoint_us(&self) -> u64 {
        self.sent_us + (self.arrives_us - self.sent_us) / 2
    }
}

/// A recently dropped message, retained for rendering.
#[derive(Clone, Debug)]
pub struct DroppedMessage {
    /// The message as it was in flight.
    pub message: InFlightMessage,
    /// The time of the drop in microseconds.
    pub lost_us: u64,
    /// The distance travelled, in thousandths of the link.
    pub progress_permille: u16,
}

/// An active network partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkPartition {
    /// The 1-based id.
    pub id: u32,
    /// The first group.
    pub from: Vec<NodeId>,
    /// The second group.
    pub to: Vec<NodeId>,
    /// Whether only messages from `from` to `to` are blocked.
    pub one_way: bool,
    /// The start time in microseconds.
    pub since_us: u64,
}

impl NetworkPartition {
    /// Returns whether the partition blocks messages from `from` to `to`.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        let across = |a: &[NodeId], b: &[NodeId]| a.contains(&from) && b.contains(&to);
        across(&self.from, &self.to) || (!self.one_way && across(&self.to, &self.from))
    }
}

/// The sender's state for one link, created when the link is first used or configured.
#[derive(Clone, Debug)]
pub(crate) struct OutgoingLink {
    pub(crate) to: NodeId,
    /// The number of messages sent, which is also the counter of the link's random streams.
    pub(crate) sent: u64,
    /// The latest scheduled arrival time. On a FIFO link, the next message arrives no earlier.
    pub(crate) last_arrival_us: u64,
    /// Per-link overrides, boxed because most links have none.
    pub(crate) overrides: Option<Box<LinkConfig>>,
    latency_stream: Option<RandomStream>,
}

/// Per-link overrides of the network config.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LinkConfig {
    /// The one-way latency.
    pub latency: Option<Latency>,
    /// The probability of message loss, in parts per million.
    pub loss_ppm: Option<u32>,
    /// The probability of duplicate delivery, in parts per million.
    pub duplicate_ppm: Option<u32>,
    /// The probability of reordering, in parts per million.
    pub reorder_ppm: Option<u32>,
}

impl OutgoingLink {
    pub(crate) fn new(to: NodeId) -> Self {
        Self { to, sent: 0, last_arrival_us: 0, overrides: None, latency_stream: None }
    }

    /// Returns the link's random stream for latencies, creating it on first use.
    pub(crate) fn latency_stream(&mut self, seed: u64, stream_id: u64) -> RandomStream {
        *self.latency_stream.get_or_insert_with(|| RandomStream::new(seed, "latency", stream_id))
    }
}

/// The maximum number of links per shared chunk.
const CHUNK_LEN: usize = 16;

/// A node's outgoing links, sorted by receiver and stored in copy-on-write chunks. With a thousand nodes each
/// has a thousand links, yet a step after a snapshot copies only one chunk.
#[derive(Clone, Debug, Default)]
pub(crate) struct OutgoingLinks {
    /// All links, while they fit in one chunk. Sharing so few would cost more per message than it saves per
    /// snapshot.
    inline: Vec<OutgoingLink>,
    chunks: Vec<Arc<Vec<OutgoingLink>>>,
}

impl OutgoingLinks {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &OutgoingLink> {
        self.inline.iter().chain(self.chunks.iter().flat_map(|chunk| chunk.iter()))
    }

    /// Removes all per-link overrides.
    pub(crate) fn clear_overrides(&mut self) {
        self.inline.iter_mut().for_each(|link| link.overrides = None);
        for chunk in self.chunks.iter_mut().filter(|chunk| chunk.iter().any(|link| link.overrides.is_some()))
        {
            Arc::make_mut(chunk).iter_mut().for_each(|link| link.overrides = None);
        }
    }

    /// Estimates the bytes not shared with an earlier version of the same links.
    pub(crate) fn unshared_bytes(&self, earlier: Option<&Self>) -> usize {
        let first = |chunk: &Arc<Vec<OutgoingLink>>| chunk.first().map(|link| link.to);
        // A chunk usually keeps its index, but shifts when an earlier chunk is split.
        let is_shared = |index: usize, chunk: &Arc<Vec<OutgoingLink>>, links: &Self| {
            let matches_at =
                |index: usize| links.chunks.get(index).is_some_and(|other| Arc::ptr_eq(other, chunk));
            matches_at(index) || matches_at(links.chunks.partition_point(|other| first(other) < first(chunk)))
        };
        let chunks = self.chunks.iter().enumerate();
        let unshared =
            chunks.filter(|&(index, chunk)| !earlier.is_some_and(|links| is_shared(index, chunk, links)));
        let unshared: usize = unshared.map(|(_, chunk)| chunk.len()).sum();
        self.chunks.len() * size_of::<Arc<Vec<OutgoingLink>>>()
            + (self.inline.len() + unshared) * size_of::<OutgoingLink>()
    }

    /// Returns the link to a node, creating it if necessary.
    pub(crate) fn get_or_insert(&mut self, to: NodeId) -> &mut OutgoingLink {
        if self.chunks.is_empty() {
            let index = self.inline.iter().filter(|link| link.to < to).count();
            let exists = self.inline.get(index).is_some_and(|link| link.to == to);
            if exists || self.inline.len() < CHUNK_LEN {
                if !exists {
                    self.inline.insert(index, OutgoingLink::new(to));
                }
                return &mut self.inline[index];
            }
            self.chunks.push(Arc::new(std::mem::take(&mut self.inline)));
        }
        let mut chunk =
            self.chunks.partition_point(|chunk| chunk.first().is_some_and(|first| first.to <= to)).max(1) - 1;
        let index = match self.chunks[chunk].binary_search_by_key(&to, |link| link.to) {
            Ok(index) => index,
            Err(mut index) => {
                if self.chunks[chunk].len() == CHUNK_LEN {
                    let second = Arc::make_mut(&mut self.chunks[chunk]).split_off(CHUNK_LEN / 2);
                    self.chunks.insert(chunk + 1, Arc::new(second));
                    if index > CHUNK_LEN / 2 {
                        chunk += 1;
                        index -= CHUNK_LEN / 2;
                    }
                }
                Arc::make_mut(&mut self.chunks[chunk]).insert(index, OutgoingLink::new(to));
                index
            }
        };
        &mut Arc::make_mut(&mut self.chunks[chunk])[index]
    }
}

impl LinkConfig {
    /// Returns whether any override differs from the network config.
    pub fn differs_from(&self, network: &NetworkConfig) -> bool {
        let differs = |value: Option<u32>, baseline: u32| value.is_some_and(|value| value != baseline);
        self.latency.as_ref().is_some_and(|value| *value != network.latency)
            || differs(self.loss_ppm, network.loss_ppm)
            || differs(self.duplicate_ppm, network.duplicate_ppm)
            || differs(self.reorder_ppm, network.reorder_ppm)
    }
}

/// Returns the random stream id of a directed link.
pub(crate) fn link_stream_id(from: NodeId, to: NodeId) -> u64 {
    (1 << 32) | (u64::from(from.code()) << 16) | u64::from(to.code())
}

/// The estimated heap size of a message body, in bytes.
const BODY_BYTES: usize = 96;

/// The in-flight messages, stored in a slab so that queue events can refer to them by slot.
#[derive(Clone, Debug, Default)]
pub(crate) struct InFlightMessages {
    slots: Vec<Option<InFlightMessage>>,
    free: Vec<u32>,
    /// The most recently allocated generation.
    last_generation: u32,
}

impl InFlightMessages {
    /// Inserts a message and returns its slot and generation.
    pub(crate) fn insert(&mut self, mut message: InFlightMessage) -> (u32, u32) {
        message.generation = self.next_generation();
        let generation = message.generation;
        match self.free.pop() {
            Some(slot) => {
                self.slots[slot as usize] = Some(message);
                (slot, generation)
            }
            None => {
                self.slots.push(Some(message));
                ((self.slots.len() - 1) as u32, generation)
            }
        }
    }

    /// Allocates a generation. No event stays queued long enough for the counter to wrap around.
    fn next_generation(&mut self) -> u32 {
        self.last_generation = self.last_generation.wrapping_add(1);
        self.last_generation
    }

    /// Invalidates a message's queued event and returns its new generation.
    pub(crate) fn bump_generation(&mut self, slot: u32) -> u32 {
        let generation = self.next_generation();
        if let Some(message) = self.get_mut(slot) {
            message.generation = generation;
        }
        generation
    }

    /// Returns whether the message in `slot` still has the given generation.
    pub(crate) fn is_current(&self, slot: u32, generation: u32) -> bool {
        matches!(&self.slots[slot as usize], Some(message) if message.generation == generation)
    }

    pub(crate) fn get(&self, slot: u32) -> Option<&InFlightMessage> {
        self.slots[slot as usize].as_ref()
    }

    pub(crate) fn get_mut(&mut self, slot: u32) -> Option<&mut InFlightMessage> {
        self.slots[slot as usize].as_mut()
    }

    pub(crate) fn remove(&mut self, slot: u32) -> Option<InFlightMessage> {
        let message = self.slots[slot as usize].take();
        if message.is_some() {
            self.free.push(slot);
        }
        message
    }

    /// Estimates memory use in bytes.
    pub(crate) fn estimated_bytes(&self) -> usize {
        self.slots.len() * (size_of::<Option<InFlightMessage>>() + BODY_BYTES)
    }

    /// Iterates over all slots, including empty ones.
    pub(crate) fn slots(&self) -> impl ExactSizeIterator<Item = Option<&InFlightMessage>> {
        self.slots.iter().map(Option::as_ref)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.slots.iter().flatten()
    }

    pub(crate) fn slots_mut(&mut self) -> impl Iterator<Item = (u32, &mut InFlightMessage)> {
        self.slots.iter_mut().enumerate().filter_map(|(slot, entry)| Some((slot as u32, entry.as_mut()?)))
    }

    pub(crate) fn find(&self, from: NodeId, to: NodeId, ordinal: u64) -> Option<u32> {
        self.slots
            .iter()
            .position(|entry| {
                matches!(entry, Some(message) if message.from == from && message.to == to && message.ordinal == ordinal)
            })
            .map(|slot| slot as u32)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates links to 100 servers in scrambled order, with `sent` set to the receiver's number.
    fn hundred_links() -> OutgoingLinks {
        let mut links = OutgoingLinks::default();
        for step in 0..100 {
            let number = step * 37 % 100 + 1;
            links.get_or_insert(NodeId::server(number)).sent = u64::from(number);
        }
        links
    }

    #[test]
    fn links_stay_sorted_by_receiver() {
        let mut links = hundred_links();
        let found: Vec<(NodeId, u64)> = links.iter().map(|link| (link.to, link.sent)).collect();
        let expected: Vec<(NodeId, u64)> =
            (1..=100).map(|number| (NodeId::server(number), u64::from(number))).collect();
        assert_eq!(found, expected);
        assert_eq!(links.get_or_insert(NodeId::server(41)).sent, 41);
        assert!(links.chunks.iter().all(|chunk| chunk.len() <= CHUNK_LEN));
    }

    #[test]
    fn write_after_snapshot_copies_one_chunk() {
        let snapshot = hundred_links();
        let mut links = snapshot.clone();
        let shared = links.unshared_bytes(Some(&snapshot));
        links.get_or_insert(NodeId::server(41)).sent += 1;
        let copied_bytes = links.unshared_bytes(Some(&snapshot)) - shared;
        assert!((1..=CHUNK_LEN * size_of::<OutgoingLink>()).contains(&copied_bytes), "{copied_bytes}");
        assert!(links.unshared_bytes(None) > shared + copied_bytes);
        assert_eq!(
            snapshot.iter().find(|link| link.to == NodeId::server(41)).map(|link| link.sent),
            Some(41)
        );
    }
}
