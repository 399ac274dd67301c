//! Notes emitted by the lock protocols, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::message::LockAttemptId;
use crate::coordination;

/// An observable protocol event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The lock was granted. In Redlock only the client can determine this.
    Granted {
        /// The new holder.
        owner: LockAttemptId,
        /// The fencing token, in variants that issue them.
        token: Option<u64>,
    },
    /// A Redlock master set its key.
    MasterGranted {
        /// The requester.
        owner: LockAttemptId,
    },
    /// A store denied the lock because the key exists.
    Denied {
        /// The requester.
        owner: LockAttemptId,
        /// The key's current owner.
        holder: LockAttemptId,
    },
    /// A store set the key unconditionally.
    Overwrote {
        /// The key's new owner.
        owner: LockAttemptId,
    },
    /// Too few masters granted in time.
    NoMajority {
        /// The failed attempt.
        owner: LockAttemptId,
    },
    /// The service freed the lock.
    Released {
        /// The requester of the release.
        owner: LockAttemptId,
        /// The holder whose lock was released.
        whose: LockAttemptId,
    },
    /// A store removed the key after its TTL elapsed.
    Expired {
        /// The former holder.
        owner: LockAttemptId,
    },
    /// A client began acting as the lock holder.
    Acquired {
        /// The successful attempt.
        owner: LockAttemptId,
        /// The fencing token, in variants that issue them.
        token: Option<u64>,
    },
    /// A client finished its increment and stopped acting as the holder.
    LetGo {
        /// The former holder.
        owner: LockAttemptId,
    },
    /// A client stopped acting as the holder because its lease expired.
    LeaseEnded {
        /// The former holder.
        owner: LockAttemptId,
    },
    /// A client learned that the resource has fenced it.
    TooLate {
        /// The stale holder.
        owner: LockAttemptId,
        /// The highest token that the resource has seen.
        highest_token: u64,
    },
    /// The resource set the counter.
    Accepted {
        /// The writer.
        owner: LockAttemptId,
        /// The value written.
        value: u64,
        /// The write's fencing token, if any.
        token: Option<u64>,
    },
    /// The resource refused a token that is lower than one it has seen.
    Fenced {
        /// The stale holder.
        owner: LockAttemptId,
        /// The rejected token.
        token: u64,
        /// The highest token that the resource has seen.
        highest_token: u64,
    },
    /// A replica became the primary.
    Promoted {
        /// The new failover epoch.
        epoch: u32,
        /// The lock holder according to the state replicated so far.
        holder: Option<LockAttemptId>,
    },
    /// A primary learned of a later failover.
    SteppedDown {
        /// The new primary.
        primary: NodeId,
    },
    /// A store restarted from its disk.
    StoreRestarted {
        /// The lock holder in the recovered state.
        holder: Option<LockAttemptId>,
    },
    /// Chubby: a client suspended its critical section because its session is in doubt.
    Jeopardy {
        /// The suspended holder.
        owner: LockAttemptId,
    },
    /// Chubby: a session in jeopardy was confirmed alive.
    Safe {
        /// The resuming holder.
        owner: LockAttemptId,
    },
    /// Chubby: the previous holder failed, so the lock is withheld while its requests drain.
    LockDelay,
    /// A note from the coordination service.
    #[serde(untagged)]
    Service(coordination::Note),
}

impl From<coordination::Note> for Note {
    fn from(note: coordination::Note) -> Self {
        Self::Service(note)
    }
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Granted { .. } => "granted",
            Self::MasterGranted { .. } => "master granted",
            Self::Denied { .. } => "denied",
            Self::Overwrote { .. } => "overwrote",
            Self::NoMajority { .. } => "no majority",
            Self::Released { owner, whose } if owner == whose => "released",
            Self::Released { .. } => "deleted another's lock",
            Self::Expired { .. } => "expired",
            Self::Acquired { .. } => "acquired",
            Self::LetGo { .. } => "let go",
            Self::LeaseEnded { .. } => "lease ended",
            Self::TooLate { .. } => "too late",
            Self::Accepted { .. } => "accepted",
            Self::Fenced { .. } => "fenced",
            Self::Promoted { .. } => "promoted",
            Self::SteppedDown { .. } => "stepped down",
            Self::StoreRestarted { .. } => "store restarted",
            Self::Jeopardy { .. } => "jeopardy",
            Self::Safe { .. } => "safe",
            Self::LockDelay => "lock-delay",
            Self::Service(note) => note.name(),
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Granted { .. } => cite![Rule::Grant],
            Self::MasterGranted { .. } => cite![Rule::MasterVotes],
            Self::Denied { .. } => cite![Rule::Deny],
            Self::Overwrote { .. } => cite![Rule::SetExOverwrites],
            Self::NoMajority { .. } => cite![Rule::NoMajority],
            Self::Released { owner, whose } if owner == whose => cite![Rule::Release],
            Self::Released { .. } => cite![Rule::PlainDel],
            Self::Expired { .. } => cite![Rule::Expiry],
            Self::Acquired { .. } | Self::LetGo { .. } => CitedRules::NONE,
            Self::LeaseEnded { .. } => cite![Rule::Lease],
            Self::Accepted { .. } => cite![Rule::ReadModifyWrite],
            Self::TooLate { .. } | Self::Fenced { .. } => cite![Rule::Fence],
            Self::Promoted { .. } | Self::SteppedDown { .. } => cite![Rule::Promote],
            Self::StoreRestarted { .. } => cite![Rule::Restart],
            Self::Jeopardy { .. } | Self::Safe { .. } => cite![Rule::Jeopardy],
            Self::LockDelay => cite![Rule::LockDelay],
            Self::Service(note) => note.rules(),
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Acquired { .. } | Self::Accepted { .. })
    }
}
