//! The guarantees, rules and parameters of broadcast.

use faultscope_core::{NodeId, params, rules};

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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reliability {
    /// Only the sender transmits a message.
    BestEffort,
    /// Every process relays a message when it first receives it.
    Eager,
    /// Like `Eager`, but delivery waits until a majority has relayed the message. Total orders do not wait.
    Uniform,
}

params! {
    /// Parameters shared by all processes. Durations are in microseconds on the local clock.
    pub struct Params for Rule {
        /// The delivery order.
        order: Order = Order::Causal,
        /// The guarantee if a sender crashes.
        reliability: Reliability = Reliability::BestEffort,
        /// Whether processes broadcast without a command.
        is_automatic: bool = true,
        /// The half-open range of times between a process's automatic broadcasts.
        interval_us: (u64, u64) = (100_000, 300_000),
        /// The time after which an unacknowledged message is first sent again.
        retry_us: u64 = 1_000_000,
        /// An estimate of the longest fault-free wait for an acknowledgement. A shorter retry interval doubles with each
        /// retransmission until it reaches this, so that copies do not pile up behind a slow disk or link. Automatic
        /// broadcasts pause for this long when the window is full.
        max_ack_delay_us: u64 = 0,
    }
}
