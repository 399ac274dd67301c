//! Notes emitted by the lock protocols, and the rules each one cites.

use faultscope_core::{NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::message::LockAttemptId;
use crate::coordination;

/// An observable protocol event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The lock was granted. In Redlock only the client can determine this.
    #[note(cites(Grant))]
    Granted {
        /// The new holder.
        owner: LockAttemptId,
        /// The fencing token, in variants that issue them.
        token: Option<u64>,
    },
    /// A Redlock master set its key.
    #[note(cites(MasterVotes))]
    MasterGranted {
        /// The requester.
        owner: LockAttemptId,
    },
    /// A store denied the lock because the key exists.
    #[note(cites(Deny))]
    Denied {
        /// The requester.
        owner: LockAttemptId,
        /// The key's current owner.
        holder: LockAttemptId,
    },
    /// A store set the key unconditionally.
    #[note(cites(SetExOverwrites))]
    Overwrote {
        /// The key's new owner.
        owner: LockAttemptId,
    },
    /// Too few masters granted in time.
    #[note(cites(NoMajority))]
    NoMajority {
        /// The failed attempt.
        owner: LockAttemptId,
    },
    /// The service freed the lock.
    #[note(name = if owner == whose { "released" } else { "deleted another's lock" })]
    #[note(cites = if owner == whose { cite![Rule::Release] } else { cite![Rule::PlainDel] })]
    Released {
        /// The requester of the release.
        owner: LockAttemptId,
        /// The holder whose lock was released.
        whose: LockAttemptId,
    },
    /// A store removed the key after its TTL elapsed.
    #[note(cites(Expiry))]
    Expired {
        /// The former holder.
        owner: LockAttemptId,
    },
    /// A client began acting as the lock holder.
    #[note(decision)]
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
    #[note(cites(Lease))]
    LeaseEnded {
        /// The former holder.
        owner: LockAttemptId,
    },
    /// A client learned that the resource has fenced it.
    #[note(cites(Fence))]
    TooLate {
        /// The stale holder.
        owner: LockAttemptId,
        /// The highest token that the resource has seen.
        highest_token: u64,
    },
    /// The resource set the counter.
    #[note(decision, cites(ReadModifyWrite))]
    Accepted {
        /// The writer.
        owner: LockAttemptId,
        value: u64,
        /// The write's fencing token, if any.
        token: Option<u64>,
    },
    /// The resource refused a token that is lower than one it has seen.
    #[note(cites(Fence))]
    Fenced {
        /// The stale holder.
        owner: LockAttemptId,
        token: u64,
        /// The highest token that the resource has seen.
        highest_token: u64,
    },
    /// A replica became the primary.
    #[note(cites(Promote))]
    Promoted {
        /// The new failover epoch.
        epoch: u32,
        /// The lock holder according to the state replicated so far.
        holder: Option<LockAttemptId>,
    },
    /// A primary learned of a later failover.
    #[note(cites(Promote))]
    SteppedDown { primary: NodeId },
    /// A store restarted from its disk.
    #[note(cites(Restart))]
    StoreRestarted {
        /// The lock holder in the recovered state.
        holder: Option<LockAttemptId>,
    },
    /// Chubby: a client suspended its critical section because its session is in doubt.
    #[note(cites(Jeopardy))]
    Jeopardy {
        /// The suspended holder.
        owner: LockAttemptId,
    },
    /// Chubby: a session in jeopardy was confirmed alive.
    #[note(cites(Jeopardy))]
    Safe {
        /// The resuming holder.
        owner: LockAttemptId,
    },
    /// Chubby: the previous holder failed, so the lock is withheld while its requests drain.
    #[note(name = "lock-delay", cites(LockDelay))]
    LockDelay,
    /// A note from the coordination service.
    #[serde(untagged)]
    #[note(name = _0.name(), names = coordination::Note::names(), cites = _0.rules())]
    Service(coordination::Note),
}

impl From<coordination::Note> for Note {
    fn from(note: coordination::Note) -> Self {
        Self::Service(note)
    }
}
