//! The guarantees, rules and parameters of broadcast.

use faultscope_core::{DisabledRules, NodeId, rules};
use serde::Serialize;

/// The process that numbers messages under [`Order::Sequencer`].
pub const SEQUENCER: NodeId = NodeId::server(1);

/// The number of messages that a sender may have outstanding, from its oldest undelivered or unacknowledged one.
pub const WINDOW: u32 = 16;

rules! {
    /// The rules of broadcast.
    switchable {
        Deduplicate = "deduplicate",
        Retransmit = "retransmit",
        HoldBack = "hold-back",
        Majority = "majority",
        SenderWaits = "sender-waits",
        TieBreak = "tie-break",
    }
    descriptive {
        Broadcast = "broadcast",
        Deliver = "deliver",
    }
}

/// The order in which messages are delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Order {
    /// The order of arrival.
    Unordered,
    /// Each sender's messages in the order of their broadcast.
    Fifo,
    /// Each message after those that its sender had broadcast or delivered.
    Causal,
    /// A total order that [`SEQUENCER`] chooses. It is also FIFO, and therefore causal.
    Sequencer,
    /// A total order by the highest priority that any process proposes. It need not be FIFO.
    Isis,
}

/// The guarantee if a sender crashes. [`Order::Isis`] ignores it, because it needs every process anyway.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Reliability {
    /// Only the sender transmits a message.
    BestEffort,
    /// Every process relays a message when it first receives it.
    Eager,
    /// Like `Eager`, but delivery waits until a majority has relayed the message. Total orders do not wait.
    Uniform,
}

/// Parameters shared by all processes. Durations are in microseconds on the local clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Params {
    /// The delivery order.
    pub order: Order,
    /// The guarantee if a sender crashes.
    pub reliability: Reliability,
    /// The disabled rules.
    pub without: DisabledRules,
    /// Whether processes broadcast without a command.
    pub is_automatic: bool,
    /// The half-open range of times between a process's automatic broadcasts.
    pub interval_us: (u64, u64),
    /// The time after which an unacknowledged message is first sent again.
    pub retry_us: u64,
    /// An estimate of the longest fault-free wait for an acknowledgement. A shorter retry interval doubles with each
    /// retransmission until it reaches this, so that copies do not pile up behind a slow disk or link. Automatic
    /// broadcasts pause for this long when the window is full.
    pub max_ack_delay_us: u64,
}

impl Default for Params {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Params {
    /// The default parameters, from which the lab's settings take their defaults.
    pub const DEFAULT: Self = Self {
        order: Order::Causal,
        reliability: Reliability::BestEffort,
        without: DisabledRules(0),
        is_automatic: true,
        interval_us: (100_000, 300_000),
        retry_us: 1_000_000,
        max_ack_delay_us: 0,
    };

    /// Returns whether `rule` is enabled.
    pub const fn is_enabled(&self, rule: Rule) -> bool {
        self.without.is_enabled(rule as u8)
    }
}
