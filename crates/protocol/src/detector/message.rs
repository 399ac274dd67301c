//! Messages, timers, commands and replies of the failure detectors.

use faultscope_core::NodeId;
use serde::Serialize;

/// The status of a peer according to one member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum PeerStatus {
    /// Believed to be alive.
    #[default]
    Trusted,
    /// Suspected of having failed.
    Suspected,
    /// SWIM: removed from the membership after the suspicion timed out.
    Faulty,
}

/// A SWIM membership update, piggybacked on other messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct MembershipUpdate {
    /// The member that the update describes.
    pub member: NodeId,
    /// The member's reported status.
    pub status: PeerStatus,
    /// The member's incarnation number, which only that member increments.
    pub incarnation: u32,
    /// The member's latest known generation (boot count).
    pub generation: u32,
    /// The member that originated the update.
    pub by: NodeId,
}

/// A message between members.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(
    missing_docs,
    reason = "`life` is the sender's generation, and `number` matches a response to its request"
)]
pub enum Message {
    /// A periodic signal that the sender is alive.
    Heartbeat { life: u32 },
    /// A direct probe.
    Ping { number: u64, life: u32, updates: Vec<MembershipUpdate> },
    /// An acknowledgement from `about`: the sender, or the target of an indirect probe.
    #[message(reply)]
    Ack { number: u64, about: NodeId, life: u32, updates: Vec<MembershipUpdate> },
    /// A request to probe `target` on the sender's behalf.
    PingReq { number: u64, target: NodeId, updates: Vec<MembershipUpdate> },
    /// A report that an indirect probe timed out.
    #[message(reply)]
    Nack { number: u64 },
    /// A connection request.
    Syn { number: u64 },
    /// The kernel's acceptance of a connection.
    #[message(reply)]
    SynAck { number: u64 },
    /// SWIM: updates sent independently of probes.
    Gossip { updates: Vec<MembershipUpdate> },
}

/// A timer of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next heartbeats or pings are due.
    #[timer(name = "next round")]
    Round,
    /// A peer's heartbeat timeout.
    Silence(NodeId),
    /// Phi is re-evaluated.
    #[timer(name = "phi")]
    Look,
    /// The acknowledgement timeout of the current round.
    #[timer(name = "ack timeout")]
    Ack,
    /// The timeout of a probe made on another member's behalf.
    #[timer(name = "relay timeout")]
    Relay(u64),
    /// A peer's suspicion timeout for the given number of confirmations.
    Suspicion(NodeId, u8),
    /// The next gossip round is due.
    #[timer(name = "next gossip")]
    Gossip,
}

/// A command that injects or clears a host-level fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Hangs the process. The kernel keeps running.
    Hang,
    /// Resumes a hung process.
    Wake,
    /// Unplugs the network cable.
    Unplug,
    /// Reconnects the network cable.
    Plug,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The command was applied.
    #[reply(ok)]
    Done,
}
