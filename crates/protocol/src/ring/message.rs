//! Messages, timers, commands, replies and notes of the hash ring.

use std::sync::Arc;

use faultscope_core::{NodeId, Outcome, Shaped, cite};
use serde::Serialize;

use super::Rule;
use super::range::Orders;
use super::view::{ChangeKind, View};

/// The version of a value. When two copies of a key are merged, the greater version wins.
///
/// Each client increments the highest serial that it has seen, so with one writer per key, version order is
/// write order. Of two concurrent writes, the one with the lower version is lost even if it was acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Version {
    /// The writer's logical clock, starting at 1; 0 for a preloaded key.
    pub serial: u64,
    /// The writing client, or `None` for a preloaded key.
    pub writer: Option<NodeId>,
}

/// A value with its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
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
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Reads a key from one replica.
    Get {
        /// The request ID, echoed in the response.
        request: u64,
        /// The client's view number.
        view: u64,
        key: u32,
    },
    /// Writes a key. The recipient coordinates the write.
    Put {
        /// The request ID, echoed in the response.
        request: u64,
        /// The client's view number.
        view: u64,
        key: u32,
        item: Item,
    },
    /// Responds to [`Message::Get`] with the stored item.
    #[message(reply)]
    Value { request: u64, item: Item },
    /// Responds to [`Message::Get`] when this replica lacks the key. Another replica may still have it.
    #[message(reply)]
    Missing {
        request: u64,
        /// The replica's view number.
        view: u64,
    },
    /// Responds to [`Message::Put`] once the write is durable on the whole write set.
    #[message(reply)]
    Stored { request: u64 },
    /// Rejects a request that was misrouted or used a stale view.
    #[message(reply)]
    WrongOwner {
        request: u64,
        /// The responder's current view.
        ring: Arc<View>,
    },
    /// Forwards a write from its coordinating replica to another replica.
    Replicate {
        /// The sender's view number.
        view: u64,
        key: u32,
        item: Item,
    },
    /// Responds to [`Message::Replicate`] once that version or a newer one is durable.
    #[message(reply)]
    ReplicateAck {
        /// The replica's view number.
        view: u64,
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
    #[message(reply)]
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
    #[message(reply)]
    RingViewAck {
        /// The number of the view that the node has persisted.
        view: u64,
        /// Whether all the node's key transfers in that view have been acknowledged.
        copied: bool,
    },
    /// Asks an owner for its keys of some orders.
    Scan {
        /// The request ID, echoed in the response.
        request: u64,
        /// The client's view number.
        view: u64,
        orders: Orders,
    },
    /// Responds to [`Message::Scan`].
    #[message(reply)]
    Keys {
        request: u64,
        /// The responder's view number.
        view: u64,
        /// The keys found, in ascending order.
        keys: Vec<u32>,
    },
}

/// A timer of a ring node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Timer {
    /// Retransmits an unacknowledged batch.
    #[timer(name = "transfer retry")]
    Transfer { to: NodeId },
    /// Resends the coordinator's view to members that have not acknowledged it.
    #[timer(name = "view retry")]
    RingView,
    /// Repeats a joining or leaving node's request to the coordinator.
    #[timer(name = "membership retry")]
    Membership,
    /// Retries a client's request at another replica.
    #[timer(name = "request retry")]
    Request,
    /// Starts the node's scheduled join or leave.
    #[timer(name = "planned change")]
    Planned,
    /// Starts the coordinator's next scheduled split.
    #[timer(name = "planned split")]
    Split,
}

/// A client operation or an operator's membership command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Makes a client read a key.
    Get { key: u32 },
    /// Makes a client write a key.
    Put { key: u32, value: u64 },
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
    /// Makes a client write the keys of some orders, one after another. The reply is that of the last write, or of the
    /// first that fails.
    Insert { orders: Orders },
    /// Makes a client list the stored keys of some orders.
    Scan { orders: Orders },
    /// Makes the coordinator split a range and move its upper part.
    Split {
        /// The first key of the upper part.
        at: u32,
        /// The server that gets the upper part. If it is not a member, it joins.
        node: NodeId,
    },
    /// Makes the coordinator add a server at a chosen position, after any earlier changes.
    Add {
        /// The new server.
        node: NodeId,
        /// The position of its first token.
        position: u32,
    },
    /// Makes the coordinator move a member's token, after any earlier changes.
    Move {
        /// The member.
        node: NodeId,
        /// The zero-based number of the token among the member's.
        token: u32,
        /// The new position.
        position: u32,
    },
}

/// The reason a command was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum RejectReason {
    /// The command was sent to the wrong role. Clients accept reads, writes and scans, servers accept `Join` and
    /// `Leave`, and only the coordinator accepts the rest.
    WrongNode,
    /// The node is neither a member nor joining.
    NotAMember,
    /// The node is already a member.
    AlreadyAMember,
    /// The coordinator cannot leave or be removed, since no other node can order changes.
    Coordinator,
    /// The node already has a join or leave pending or, for a split, another change is under way.
    Busy,
    /// The node has left or been removed. IDs are never reused, so a new node must join instead.
    Retired,
    /// Jump hashing numbers its buckets, so only the last node can leave.
    NotTheLast,
    /// A range already starts at the key, or no further range can be created.
    CannotSplit,
    /// The algorithm derives every position from a hash.
    FixedPositions,
    /// A token is already at the position, or will be after the queued changes.
    PositionTaken,
    /// The member has no token with that number.
    NoSuchToken,
    /// The position is beyond the size of the ring.
    NoSuchPosition,
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// The read found a value.
    #[reply(ok)]
    Value { key: u32, item: Item },
    /// Every replica in one view reported the key missing.
    #[reply(ok)]
    NotFound { key: u32 },
    /// The write is durable on every replica.
    #[reply(ok)]
    Stored {
        /// The key written.
        key: u32,
        /// The version that was written.
        stamp: Version,
    },
    /// The client ran out of retries.
    #[reply(outcome = if *write { Outcome::Info } else { Outcome::Fail })]
    Unavailable {
        /// The key accessed.
        key: u32,
        /// Whether the operation was a write, which some replicas may have stored and which may still take
        /// effect.
        write: bool,
    },
    /// The membership change completed.
    #[reply(ok)]
    Changed {
        /// The number of the view in which the change completed.
        view: u64,
    },
    /// The command was rejected.
    #[reply(fail)]
    Refused { why: RejectReason },
    /// Every server that a scan needs answered in the same view.
    #[reply(ok)]
    Scanned {
        /// The orders read.
        orders: Orders,
        /// The keys of all answers, in ascending order.
        keys: Vec<u32>,
        /// The number of servers that answered.
        servers: u32,
    },
    /// The change is in the coordinator's durable queue.
    #[reply(ok)]
    Queued,
}

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A node adopted a new view.
    #[note(cites(NewerView, DistinctNodes))]
    ViewInstalled {
        /// The view number.
        view: u64,
        /// The number of members before any pending change.
        members: u32,
    },
    /// The coordinator started a membership change.
    #[note(name = start_name(*kind))]
    #[note(names = ["join started", "move started", "leave started", "removal started", "split started"])]
    #[note(cites = if *at_once { cite![Rule::SwitchAtOnce] } else { cite![Rule::PendingRanges] })]
    ChangeStarted {
        kind: ChangeKind,
        /// The node that is joining, leaving or being removed.
        node: NodeId,
        /// Whether reads switch immediately, as in the naive variants.
        at_once: bool,
    },
    /// All keys were copied, and the coordinator switched reads to the new replicas.
    #[note(cites(CopyThenSwitch))]
    ReadsSwitched {
        /// The node that is joining, leaving or being removed.
        node: NodeId,
    },
    /// The coordinator completed a membership change.
    #[note(name = finish_name(*kind), decision, cites(OneChange))]
    #[note(names = ["join finished", "move finished", "leave finished", "node removed", "split finished"])]
    ChangeFinished {
        kind: ChangeKind,
        /// The node that joined, left or was removed.
        node: NodeId,
    },
    /// The coordinator aborted a join because the joining node was declared dead.
    #[note(decision)]
    JoinAborted { node: NodeId },
    /// All keys for one receiver were sent and acknowledged.
    ArcHandedOver { to: NodeId, keys: u32 },
    /// A batch of keys arrived.
    KeysReceived {
        from: NodeId,
        /// The number of keys newly stored.
        keys: u32,
    },
    /// Keys that this node no longer replicates were dropped.
    #[note(cites(DropLast))]
    KeysDropped { keys: u32 },
    /// A client found a key on no replica.
    #[note(cites(AllMiss))]
    ReadMissed { key: u32 },
    /// A server answered a scan.
    #[note(cites(ScanOwned))]
    ScanAnswered { keys: u32 },
}

/// Returns the name of the note for the start of a change.
fn start_name(kind: ChangeKind) -> &'static str {
    match kind {
        ChangeKind::Join | ChangeKind::Add { .. } => "join started",
        ChangeKind::Move { .. } => "move started",
        ChangeKind::Leave => "leave started",
        ChangeKind::Remove => "removal started",
        ChangeKind::Split { .. } => "split started",
    }
}

/// Returns the name of the note for the end of a change.
fn finish_name(kind: ChangeKind) -> &'static str {
    match kind {
        ChangeKind::Join | ChangeKind::Add { .. } => "join finished",
        ChangeKind::Move { .. } => "move finished",
        ChangeKind::Leave => "leave finished",
        ChangeKind::Remove => "node removed",
        ChangeKind::Split { .. } => "split finished",
    }
}
