//! Messages, timers, commands and replies of the rollback recovery protocol.

use faultscope_core::collections::VecMap;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// A command from outside the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the fields match those of the orders")]
pub enum Command {
    /// Makes a client send an [`Order::Transfer`].
    Transfer { from: NodeId, to: NodeId, amount: u32 },
    /// Makes a client send an [`Order::Withdraw`].
    Withdraw { from: NodeId, amount: u32 },
    /// Makes a branch start a checkpoint.
    Checkpoint,
}

/// A client's request to a branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
#[expect(
    missing_docs,
    reason = "`from` is the branch that executes the order; the variant docs cover the rest"
)]
pub enum Order {
    /// Transfers money to another branch.
    Transfer { from: NodeId, to: NodeId, amount: u32 },
    /// Withdraws cash.
    Withdraw { from: NodeId, amount: u32 },
}

impl Order {
    /// Returns the branch that executes the order.
    pub const fn branch(self) -> NodeId {
        let (Self::Transfer { from, .. } | Self::Withdraw { from, .. }) = self;
        from
    }

    /// Returns the amount to transfer or withdraw.
    pub const fn amount(self) -> u32 {
        let (Self::Transfer { amount, .. } | Self::Withdraw { amount, .. }) = self;
        amount
    }
}

/// A branch's summary of its checkpoint.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct CheckpointReport {
    /// The incarnation of each branch as known to the reporter. Reports that disagree do not form a
    /// consistent cut.
    pub incarnations: VecMap<NodeId, u32>,
    /// The balance in the checkpoint.
    pub balance: u32,
    /// This branch's contribution to the money in flight, which may be negative. Only the sum over all
    /// branches is meaningful.
    pub in_flight: i32,
}

/// A message between clients and branches. `life` is the sender's incarnation, and `total` the cumulative
/// amount on the channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the enum and variant docs cover the fields")]
pub enum Message {
    /// A client's order and its order number.
    Order { number: u32, order: Order },
    /// A branch's response: executed, or refused for insufficient funds. No rollback can invalidate it.
    #[message(reply)]
    Answer { number: u32, is_done: bool },
    /// A transfer to another branch. `behind` is the highest checkpoint number that the sender has seen.
    Money { life: u32, behind: u32, amount: u32, total: u32 },
    /// An acknowledgement of transfers. `of` is the incarnation of the branch being acknowledged.
    #[message(reply)]
    Received { life: u32, of: u32, total: u32 },
    /// A request to take a tentative checkpoint and defer messages until it is decided.
    TakeCheckpoint { number: u32 },
    /// A marker that separates the messages sent before a checkpoint from those sent after it.
    Marker { life: u32, number: u32, total: u32 },
    /// A report that the checkpoint is durable.
    #[message(reply)]
    Taken { number: u32, state: CheckpointReport },
    /// The decision to commit a checkpoint. No branch will roll back past it.
    MakePermanent { number: u32 },
    /// The decision to abort a checkpoint.
    Discard { number: u32 },
    /// An announcement of a rollback, with the sender's restored totals for the receiver.
    RolledBack { life: u32, sent: u32, received: u32 },
}

/// A timer of a branch or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next checkpoint is due.
    Checkpoint,
    /// Unacknowledged messages are retransmitted.
    Retry,
    /// The coordinator aborts an incomplete checkpoint.
    GiveUp,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Reply {
    /// The branch executed the order with this number.
    #[reply(ok)]
    Done { branch: NodeId, number: u32 },
    /// The branch had insufficient funds, or the order named an unknown branch.
    #[reply(fail)]
    Refused,
    /// The node does not accept this command.
    #[reply(fail)]
    WrongRole,
    /// A checkpoint is under way.
    #[reply(ok)]
    Begun,
}
