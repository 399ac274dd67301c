//! The messages, timers, commands and replies of broadcast.

use std::fmt;

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The identity of a broadcast message. `B3` is the third message of `n2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct BroadcastId {
    /// The process that broadcast the message.
    pub sender: NodeId,
    /// The per-sender sequence number, starting at 1.
    pub sequence: u32,
}

impl BroadcastId {
    /// Returns whether `self` is at least `distance` messages before `later`, from the same sender.
    pub(super) fn is_before(self, later: Self, distance: u32) -> bool {
        self.sender == later.sender && later.sequence.saturating_sub(self.sequence) >= distance
    }
}

impl fmt::Display for BroadcastId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter = ('A'..='Z').nth(usize::from(self.sender.number().saturating_sub(1)));
        write!(f, "{}{}", letter.unwrap_or('?'), self.sequence)
    }
}

/// An ISIS priority. Lower priorities are delivered first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Priority {
    /// One more than the highest number that the proposer had seen.
    pub number: u32,
    /// The proposing process, which breaks ties.
    pub proposer: NodeId,
}

/// The ordering information of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Stamp {
    /// Nothing beyond the id.
    None,
    /// For each process, the number of its messages that must be delivered first.
    Vector(Vec<u32>),
    /// The position in the sequencer's order, starting at 1.
    Position(u32),
    /// The highest ISIS proposal that this process knows. It occurs only in the queue.
    Proposed(Priority),
    /// The final ISIS priority. It occurs only in the queue.
    Agreed(Priority),
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Message {
    /// A broadcast message, from its sender, a relaying process or the sequencer.
    Data { id: BroadcastId, stamp: Stamp },
    /// A recipient proposes an ISIS priority to the sender.
    #[message(reply)]
    Propose { id: BroadcastId, priority: Priority },
    /// The sender announces the highest proposed priority.
    Agreed { id: BroadcastId, priority: Priority },
    /// Stops retransmission. `is_final` tells whether the acknowledged message fixed a place in the total order.
    #[message(reply)]
    Ack { id: BroadcastId, is_final: bool },
}

impl Message {
    /// Returns the broadcast that the message belongs to.
    pub const fn id(&self) -> BroadcastId {
        let (Self::Data { id, .. }
        | Self::Propose { id, .. }
        | Self::Agreed { id, .. }
        | Self::Ack { id, .. }) = self;
        *id
    }

    /// Returns the acknowledgement of this message.
    pub(super) const fn ack(&self) -> Self {
        let is_final = matches!(self, Self::Agreed { .. } | Self::Data { stamp: Stamp::Position(_), .. });
        Self::Ack { id: self.id(), is_final }
    }
}

/// A timer of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Broadcast the next automatic message.
    #[timer(name = "next broadcast")]
    Broadcast,
    /// Resend a message to the processes that have not acknowledged it.
    Retry(BroadcastId),
}

/// A command from the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Broadcast the process's next message.
    Broadcast,
}

/// The result of a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The message was broadcast.
    #[reply(ok)]
    Sent(BroadcastId),
    /// Nothing was broadcast, because too many earlier messages are outstanding.
    #[reply(fail)]
    WindowFull,
}
