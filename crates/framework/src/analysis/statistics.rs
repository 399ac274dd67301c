//! Message, latency and availability statistics up to the cursor.
//!
//! The counts come from the `sim::RunStats` stored in each simulator state, so no replay is needed.

use faultscope_core::collections::sort_by_key;
use faultscope_sim::{AvailabilityStats, LatencyHistogram, MessageStats};

use crate::run::session::Session;

/// The counts for one message type up to the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageCounts {
    /// The simulator's cumulative counters.
    pub stats: MessageStats,
    /// The number in flight, including duplicates and held or queued messages.
    pub in_flight: u64,
    /// The colour index (see [`faultscope_lab::MessageKind::color_index`]), or 0 if the lab does not declare the type.
    pub color: u8,
}

/// A run's statistics up to the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statistics {
    /// The message types that were sent, in the lab's order.
    pub kinds: Vec<MessageCounts>,
    /// The number of commands issued.
    pub commands: u64,
    /// The latencies of completed commands.
    pub latencies: LatencyHistogram,
    /// The time windows in which commands were answered.
    pub availability: AvailabilityStats,
    /// The number of disk writes requested.
    pub writes: u64,
    /// The number of timers that fired.
    pub timeouts: u64,
}

impl Statistics {
    /// Sums a counter over all message types.
    pub fn sum(&self, counter: impl Fn(&MessageCounts) -> u64) -> u64 {
        self.kinds.iter().map(counter).sum()
    }

    /// Returns the fraction of windows with a pending command in which one was answered, in thousandths.
    /// Returns `None` if there are no such windows.
    pub fn availability_permille(&self) -> Option<u64> {
        (self.availability.answered * 1_000).checked_div(self.availability.windows)
    }
}

impl Session {
    /// Returns the statistics up to the cursor.
    pub fn statistics(&self) -> Statistics {
        let (world, stats) = (self.world(), self.stats());
        let lab_kinds = self.lab().kinds;
        let index = |name: &str| lab_kinds.iter().position(|kind| kind.name == name);
        let mut kinds: Vec<MessageCounts> = stats
            .messages()
            .iter()
            .map(|&stats| MessageCounts {
                stats,
                in_flight: 0,
                color: index(stats.name).map_or(0, |index| lab_kinds[index].color_index),
            })
            .collect();
        for message in world.messages_in_flight() {
            let name = message.body.name();
            if let Some(kind) = kinds.iter_mut().find(|kind| kind.stats.name == name) {
                kind.in_flight += 1;
            }
        }
        sort_by_key(&mut kinds, |kind| index(kind.stats.name).unwrap_or(lab_kinds.len()));
        Statistics {
            kinds,
            commands: stats.commands,
            latencies: stats.latencies.clone(),
            availability: stats.availability(self.now_us()),
            writes: stats.writes,
            timeouts: stats.timeouts,
        }
    }
}
