//! Messages, timers, commands, replies and notes of the hash ring.

use std::sync::Arc;

use faultscope_core::{CitedRules, NodeId, Outcome, cite};
use serde::Serialize;
use strum::IntoStaticStr;

use super::Rule;
use super::view::{ChangeKind, View};

/// The version of a value. When two copies of a key are merged, the greater version wins.
///
/// Each client increments the highest serial that it has seen, so with one writer per key, version order is
/// write order. Of two concurrent writes, the one with the lower version is lost even if it was acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Version {
    /// The writer's logical clock, starting at 1; 0 for a preloaded key.
    pub serial: u64,
    /// The writing client, or `None` for a preloaded key.
    pub writer: Option<NodeId>,
}

/// A value with its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Item {
    /// The version, which decides between two copies of a key.
    pub stamp: Version,
    /// The payload.
    pub value: u64,
}

impl Item {
    /// Returns the initial item for `key`.
    pub const fn preloaded(key: u32) -> Self {
        Self { stamp: Version { serial: 0, writer: None }, value: key as u64 }
    }
}

/// A message between ring nodes. `view` is the sender's view number. On a mismatch, the recipient ignores the
/// request and makes sure that both sides get the newer view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
pub enum Message {
    /// Reads a key from one replica.
    Get {
        /// The request ID, echoed in the response.
        request: u64,
        /// The client's view number.
        view: u64,
        /// The key to read.
        key: u32,
    },
    /// Writes a key. The recipient coordinates the write.
    Put {
        /// The request ID, echoed in the response.
        request: u64,
        /// The client's view number.
        view: u64,
        /// The key to write.
        key: u32,
        /// The item to store.
        item: Item,
    },
    /// Responds to [`Message::Get`] with the stored item.
    Value {
        /// The request ID.
        request: u64,
        /// The stored item.
        item: Item,
    },
    /// Responds to [`Message::Get`] when this replica lacks the key. Another replica may still have it.
    Missing {
        /// The request ID.
        request: u64,
        /// The replica's view number.
        view: u64,
    },
    /// Responds to [`Message::Put`] once the write is durable on the whole write set.
    Stored {
        /// The request ID.
        request: u64,
    },
    /// Rejects a request that was misrouted or used a stale view.
    WrongOwner {
        /// The request ID.
        request: u64,
        /// The responder's current view.
        ring: Arc<View>,
    },
    /// Forwards a write from its coordinating replica to another replica.
    Replicate {
        /// The sender's view number.
        view: u64,
        /// The key to write.
        key: u32,
        /// The item to store.
        item: Item,
    },
    /// Responds to [`Message::Replicate`] once that version or a newer one is durable.
    ReplicateAck {
        /// The replica's view number.
        view: u64,
        /// The key written.
        key: u32,
        /// The version acknowledged.
        stamp: Version,
    },
    /// Migrates a batch of keys.
    Transfer {
        /// The sender's view number.
        view: u64,
        /// The keys and their items, in ring order.
        items: Vec<(u32, Item)>,
    },
    /// Responds to [`Message::Transfer`] once the batch is durable.
    TransferAck {
        /// The receiver's view number.
        view: u64,
        /// The keys of the batch.
        keys: Vec<u32>,
    },
    /// Asks the coordinator to admit the sender.
    JoinRequest,
    /// Asks the coordinator to let the sender leave.
    LeaveRequest,
    /// Requests the recipient's view.
    RingViewRequest,
    /// Propagates a view.
    RingView {
        /// The sender's current view.
        ring: Arc<View>,
    },
    /// Reports a node's progress to the coordinator.
    RingViewAck {
        /// The number of the view that the node has persisted.
        view: u64,
        /// Whether all the node's key transfers in that view have been acknowledged.
        copied: bool,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(
            self,
            Self::Value { .. }
                | Self::Missing { .. }
                | Self::Stored { .. }
                | Self::WrongOwner { .. }
                | Self::ReplicateAck { .. }
                | Self::TransferAck { .. }
                | Self::RingViewAck { .. }
        )
    }
}

/// A timer of a ring node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// Retransmits an unacknowledged batch.
    Transfer {
        /// The receiver of the batch.
        to: NodeId,
    },
    /// Resends the coordinator's view to members that have not acknowledged it.
    RingView,
    /// Repeats a joining or leaving node's request to the coordinator.
    Membership,
    /// Retries a client's request at another replica.
    Request,
    /// Starts the node's scheduled join or leave.
    Planned,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Transfer { .. } => "transfer retry",
            Self::RingView => "view retry",
            Self::Membership => "membership retry",
            Self::Request => "request retry",
            Self::Planned => "planned change",
        }
    }
}

/// A client operation or an operator's membership command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Command {
    /// Makes a client read a key.
    Get {
        /// The key to read.
        key: u32,
    },
    /// Makes a client write a key.
    Put {
        /// The key to write.
        key: u32,
        /// The value to write.
        value: u64,
    },
    /// Makes a non-member join the ring.
    Join,
    /// Makes a member other than the coordinator hand off its keys and leave.
    Leave,
    /// Makes the coordinator declare a node permanently dead and re-replicate its keys from the surviving
    /// replicas.
    Remove {
        /// The failed node.
        node: NodeId,
    },
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        self.into()
    }
}

/// The reason a command was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RejectReason {
    /// The command was sent to the wrong role. Clients accept reads and writes, servers accept `Join` and
    /// `Leave`, and only the coordinator accepts `Remove`.
    WrongNode,
    /// The node is neither a member nor joining.
    NotAMember,
    /// The node is already a member.
    AlreadyAMember,
    /// The coordinator cannot leave or be removed, since no other node can order changes.
    Coordinator,
    /// The node already has a join or leave pending.
    Busy,
    /// The node has left or been removed. IDs are never reused, so a new node must join instead.
    Retired,
    /// Jump hashing numbers its buckets, so only the last node can leave.
    NotTheLast,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Reply {
    /// The read found a value.
    Value {
        /// The key read.
        key: u32,
        /// The stored item.
        item: Item,
    },
    /// Every replica in one view reported the key missing.
    NotFound {
        /// The key read.
        key: u32,
    },
    /// The write is durable on every replica.
    Stored {
        /// The key written.
        key: u32,
        /// The version that was written.
        stamp: Version,
    },
    /// The client ran out of retries.
    Unavailable {
        /// The key accessed.
        key: u32,
        /// Whether the operation was a write, which some replicas may have stored and which may still take
        /// effect.
        write: bool,
    },
    /// The membership change completed.
    Changed {
        /// The number of the view in which the change completed.
        view: u64,
    },
    /// The command was rejected.
    Refused {
        /// The reason for the rejection.
        why: RejectReason,
    },
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Value { .. } | Self::NotFound { .. } | Self::Stored { .. } | Self::Changed { .. } => {
                Outcome::Ok
            }
            Self::Unavailable { write: true, .. } => Outcome::Info,
            Self::Unavailable { write: false, .. } | Self::Refused { .. } => Outcome::Fail,
        }
    }
}

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A node adopted a new view.
    ViewInstalled {
        /// The view number.
        view: u64,
        /// The number of members before any pending change.
        members: u32,
    },
    /// The coordinator started a membership change.
    ChangeStarted {
        /// The type of change.
        kind: ChangeKind,
        /// The node that is joining, leaving or being removed.
        node: NodeId,
        /// Whether reads switch immediately, as in the naive variants.
        at_once: bool,
    },
    /// All keys were copied, and the coordinator switched reads to the new replicas.
    ReadsSwitched {
        /// The node that is joining, leaving or being removed.
        node: NodeId,
    },
    /// The coordinator completed a membership change.
    ChangeFinished {
        /// The type of change.
        kind: ChangeKind,
        /// The node that joined, left or was removed.
        node: NodeId,
    },
    /// The coordinator aborted a join because the joining node was declared dead.
    JoinAborted {
        /// The joining node.
        node: NodeId,
    },
    /// All keys for one receiver were sent and acknowledged.
    ArcHandedOver {
        /// The receiver.
        to: NodeId,
        /// The number of keys transferred.
        keys: u32,
    },
    /// A batch of keys arrived.
    KeysReceived {
        /// The sender.
        from: NodeId,
        /// The number of keys newly stored.
        keys: u32,
    },
    /// Keys that this node no longer replicates were dropped.
    KeysDropped {
        /// The number of keys dropped.
        keys: u32,
    },
    /// A client found a key on no replica.
    ReadMissed {
        /// The missing key.
        key: u32,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::ViewInstalled { .. } => "view installed",
            Self::ChangeStarted { kind: ChangeKind::Join, .. } => "join started",
            Self::ChangeStarted { kind: ChangeKind::Leave, .. } => "leave started",
            Self::ChangeStarted { kind: ChangeKind::Remove, .. } => "removal started",
            Self::ReadsSwitched { .. } => "reads switched",
            Self::ChangeFinished { kind: ChangeKind::Join, .. } => "join finished",
            Self::ChangeFinished { kind: ChangeKind::Leave, .. } => "leave finished",
            Self::ChangeFinished { kind: ChangeKind::Remove, .. } => "node removed",
            Self::JoinAborted { .. } => "join aborted",
            Self::ArcHandedOver { .. } => "arc handed over",
            Self::KeysReceived { .. } => "keys received",
            Self::KeysDropped { .. } => "keys dropped",
            Self::ReadMissed { .. } => "read missed",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::ViewInstalled { .. } => cite![Rule::NewerView, Rule::DistinctNodes],
            Self::ChangeStarted { at_once: true, .. } => cite![Rule::SwitchAtOnce],
            Self::ChangeStarted { at_once: false, .. } => cite![Rule::PendingRanges],
            Self::ReadsSwitched { .. } => cite![Rule::CopyThenSwitch],
            Self::ChangeFinished { .. } => cite![Rule::OneChange],
            Self::KeysDropped { .. } => cite![Rule::DropLast],
            Self::ReadMissed { .. } => cite![Rule::AllMiss],
            Self::JoinAborted { .. } | Self::ArcHandedOver { .. } | Self::KeysReceived { .. } => {
                CitedRules::NONE
            }
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::ChangeFinished { .. } | Self::JoinAborted { .. })
    }
}
