//! Run statistics: message counts and sizes, command latency, availability, writes and timeouts.
//!
//! The statistics are updated step by step and stored in each simulation state, so they are available at any
//! step without a second pass.

use faultscope_core::NodeId;

use crate::type_erasure::Payload;
use crate::world::{Step, StepKind};

/// The length of an availability window, in microseconds.
pub const WINDOW_US: u64 = 100_000;
/// The number of histogram buckets per power of two. Its reciprocal bounds the relative error.
const SUB_BUCKETS: u64 = 32;

/// Counters for one message type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageStats {
    /// The protocol's name for the message type.
    pub name: &'static str,
    /// Whether the type is a response.
    pub is_reply: bool,
    /// The number sent, excluding network duplicates.
    pub sent: u64,
    /// The number delivered, including duplicates.
    pub delivered: u64,
    /// The number lost, including duplicates.
    pub lost: u64,
    /// The total bytes sent; see [`crate::SentMessage::bytes`].
    pub bytes: u64,
}

/// A histogram of command latencies.
///
/// As in HdrHistogram, each power of two is split into equal buckets, here 32. Values below 32 µs are exact,
/// and larger ones are overestimated by at most 1/32.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LatencyHistogram {
    /// The index and count of each non-empty bucket, sorted by index.
    buckets: Vec<(u16, u32)>,
    count: u64,
}

impl LatencyHistogram {
    fn record(&mut self, latency_us: u64) {
        let bucket = bucket_index(latency_us);
        self.count += 1;
        match self.buckets.binary_search_by_key(&bucket, |(bucket, _)| *bucket) {
            Ok(index) => self.buckets[index].1 += 1,
            Err(index) => self.buckets.insert(index, (bucket, 1)),
        }
    }

    /// Returns the number of samples.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the given percentile in microseconds, or `None` if there are no samples.
    pub fn percentile_us(&self, percent: u64) -> Option<u64> {
        let rank = (self.count * percent).div_ceil(100).max(1);
        let mut cumulative = 0;
        self.buckets.iter().find_map(|&(bucket, count)| {
            cumulative += u64::from(count);
            (cumulative >= rank).then(|| bucket_max_us(bucket))
        })
    }

    /// Returns the minimum and maximum latency in microseconds and the count of each non-empty bucket.
    pub fn buckets(&self) -> impl ExactSizeIterator<Item = (u64, u64, u32)> {
        self.buckets.iter().map(|&(bucket, count)| (bucket_min_us(bucket), bucket_max_us(bucket), count))
    }
}

fn bucket_index(us: u64) -> u16 {
    if us < SUB_BUCKETS {
        return us as u16;
    }
    let shift = us.ilog2() - SUB_BUCKETS.ilog2();
    // Fits in a `u16`: there are at most 60 groups of 32 buckets.
    (u64::from(shift) * SUB_BUCKETS + (us >> shift)) as u16
}

fn bucket_min_us(bucket: u16) -> u64 {
    let bucket = u64::from(bucket);
    match (bucket / SUB_BUCKETS).checked_sub(1) {
        None => bucket,
        Some(shift) => (SUB_BUCKETS + bucket % SUB_BUCKETS) << shift,
    }
}

fn bucket_max_us(bucket: u16) -> u64 {
    // Wrapping makes the last bucket end at `u64::MAX`.
    bucket_min_us(bucket + 1).wrapping_sub(1)
}

/// Availability as observed by clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AvailabilityStats {
    /// The number of complete windows of [`WINDOW_US`] in which a command was pending.
    pub windows: u64,
    /// The number of those windows in which at least one command got a reply.
    pub answered: u64,
    /// The longest period with a pending command and no reply, in microseconds.
    pub longest_outage_us: u64,
}

/// The statistics of a run so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunStats {
    messages: Vec<MessageStats>,
    /// The number of timers fired.
    pub timeouts: u64,
    /// The number of disk writes issued.
    pub writes: u64,
    /// The number of commands issued.
    pub commands: u64,
    /// The latencies of completed commands.
    pub latencies: LatencyHistogram,
    /// The operation id and node of each pending command.
    pending: Vec<(u64, NodeId)>,
    availability: AvailabilityStats,
    /// The index of the current window.
    window: u64,
    /// Whether a command was pending in the current window.
    window_had_pending: bool,
    /// Whether a command got a reply in the current window.
    window_had_reply: bool,
    /// The start of the current period with a pending command and no reply.
    outage_since_us: Option<u64>,
}

impl RunStats {
    /// Returns the counters for each message type, in order of first use.
    pub fn messages(&self) -> &[MessageStats] {
        &self.messages
    }

    /// Returns the availability up to `now_us`, excluding the incomplete last window.
    pub fn availability(&self, now_us: u64) -> AvailabilityStats {
        let mut later = Self {
            availability: self.availability,
            window: self.window,
            window_had_pending: self.window_had_pending,
            window_had_reply: self.window_had_reply,
            outage_since_us: self.outage_since_us,
            ..Self::default()
        };
        later.close_windows(now_us, self.has_pending());
        later.end_outage(now_us);
        later.availability
    }

    /// Estimates memory use in bytes.
    pub(crate) fn estimated_bytes(&self) -> usize {
        size_of::<Self>()
            + self.messages.len() * size_of::<MessageStats>()
            + self.latencies.buckets.len() * size_of::<(u16, u32)>()
            + self.pending.len() * size_of::<(u64, NodeId)>()
    }

    /// Updates the statistics with a step.
    pub(crate) fn observe(&mut self, step: &Step) {
        self.writes += u64::from(step.writes);
        for sent in &step.sent {
            let stats = self.message_stats_mut(&sent.body);
            stats.sent += 1;
            stats.bytes += u64::from(sent.bytes);
        }
        match (step.kind, &step.body) {
            (StepKind::Deliver, Some(body)) => self.message_stats_mut(body).delivered += 1,
            (StepKind::Lost, Some(body)) => self.message_stats_mut(body).lost += 1,
            (StepKind::Timer, _) => self.timeouts += 1,
            (StepKind::Command, Some(_)) => self.on_command(step),
            (StepKind::Reply, Some(_)) => self.on_reply(step),
            // A crashed node forgets its pending commands.
            (StepKind::Crash, _) => self.on_crash(step),
            _ => {}
        }
    }

    fn message_stats_mut(&mut self, body: &Payload) -> &mut MessageStats {
        let name = body.name();
        // There are at most about a dozen types, and pointer equality almost always finds the name.
        let index = self.messages.iter().position(|stats| std::ptr::eq(stats.name, name));
        let index = index
            .or_else(|| self.messages.iter().position(|stats| stats.name == name))
            .unwrap_or_else(|| {
                let is_reply = body.is_reply();
                self.messages.push(MessageStats { name, is_reply, sent: 0, delivered: 0, lost: 0, bytes: 0 });
                self.messages.len() - 1
            });
        &mut self.messages[index]
    }

    fn has_pending(&self) -> bool {
        !self.pending.is_empty()
    }

    fn on_command(&mut self, step: &Step) {
        self.close_windows(step.at_us, self.has_pending());
        self.commands += 1;
        self.window_had_pending = true;
        self.outage_since_us.get_or_insert(step.at_us);
        self.pending.extend(step.op.zip(step.node));
    }

    fn on_reply(&mut self, step: &Step) {
        self.close_windows(step.at_us, self.has_pending());
        self.window_had_pending = true;
        self.window_had_reply = true;
        if let Some(called_us) = step.called_us {
            self.latencies.record(step.at_us - called_us);
        }
        self.end_outage(step.at_us);
        self.pending.retain(|(op, _)| Some(*op) != step.op);
        self.outage_since_us = self.has_pending().then_some(step.at_us);
    }

    fn on_crash(&mut self, step: &Step) {
        self.close_windows(step.at_us, self.has_pending());
        self.pending.retain(|(_, node)| Some(*node) != step.node);
        if !self.has_pending() {
            self.end_outage(step.at_us);
        }
    }

    fn end_outage(&mut self, at_us: u64) {
        if let Some(since_us) = self.outage_since_us.take() {
            self.availability.longest_outage_us =
                self.availability.longest_outage_us.max(at_us.saturating_sub(since_us));
        }
    }

    /// Closes the windows that have ended by `at_us`.
    fn close_windows(&mut self, at_us: u64, has_pending: bool) {
        let current_window = at_us / WINDOW_US;
        if current_window == self.window {
            return;
        }
        self.availability.windows += u64::from(self.window_had_pending);
        self.availability.answered += u64::from(self.window_had_reply);
        // Pending commands stayed pending through the skipped windows.
        self.availability.windows += if has_pending { current_window - self.window - 1 } else { 0 };
        self.window = current_window;
        self.window_had_pending = has_pending;
        self.window_had_reply = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_contain_their_values_within_error_bound() {
        let mut us: u64 = 1;
        while us < u64::MAX / 3 {
            for latency_us in [us - 1, us, us + 1] {
                let bucket = bucket_index(latency_us);
                let (low, high) = (bucket_min_us(bucket), bucket_max_us(bucket));
                assert!((low..=high).contains(&latency_us), "{latency_us}: {low}..={high}");
                assert!(high - low <= latency_us / SUB_BUCKETS, "{latency_us}: {low}..={high}");
            }
            us += us / 4 + 1;
        }
        assert_eq!(bucket_max_us(bucket_index(u64::MAX)), u64::MAX);
    }

    #[test]
    fn percentiles_overestimate_within_error_bound() {
        let mut latencies = LatencyHistogram::default();
        assert_eq!(latencies.percentile_us(50), None);
        let mut list: Vec<u64> = (1..=1_000).map(|n| n * n % 7_919 * 13).collect();
        list.iter().for_each(|&us| latencies.record(us));
        list.sort_unstable();
        for percent in [1, 50, 90, 99, 100] {
            let exact = list[(percent as usize * 10).max(1) - 1];
            let reported = latencies.percentile_us(percent).unwrap();
            assert!(
                reported >= exact && reported <= exact + exact / SUB_BUCKETS,
                "{percent}: {reported}, not {exact}"
            );
        }
    }
}
