//! Messages, timers, commands and replies for distributed locks.

use std::fmt;

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use crate::coordination;

/// The ID of one attempt to acquire the lock. It is a readable substitute for the random value used with
/// Redis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct LockAttemptId {
    /// The requesting client.
    pub client: NodeId,
    /// The ID of the increment command.
    pub op: u64,
    /// The attempt number within that command, starting at 1.
    pub attempt: u32,
}

impl LockAttemptId {
    /// Parses the `client.op.attempt` form stored in znodes.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('.');
        let (client, op, attempt) = (parts.next()?, parts.next()?, parts.next()?);
        Some(Self { client: client.parse().ok()?, op: op.parse().ok()?, attempt: attempt.parse().ok()? })
    }
}

impl fmt::Display for LockAttemptId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.client, self.op, self.attempt)
    }
}

/// The lock key and its metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct LockKey {
    /// The key's value, which identifies the holder.
    pub owner: LockAttemptId,
    /// The grant's fencing token, in variants that issue them.
    pub token: Option<u64>,
    /// Expiry time on the wall clock of the store that set the key.
    pub expires_us: Option<i64>,
}

/// The store command that a response refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum StoreCommand {
    /// `SETEX`.
    SetEx,
    /// `SETNX`, or `SET NX PX`.
    SetNx,
    /// `DEL`, or the script that compares before it deletes.
    Del,
}

/// A message between a client and a store, a mutex or the resource, or between the lock service's servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Set the key if it does not exist: `SETNX`, or `SET NX PX` with an expiry.
    SetNx {
        /// The value to store.
        owner: LockAttemptId,
        /// The key's time to live, or `None` for no expiry.
        ttl_us: Option<u64>,
    },
    /// Set the key unconditionally: `SETEX`.
    SetEx {
        /// The value to store.
        owner: LockAttemptId,
        /// The key's time to live.
        ttl_us: u64,
    },
    /// Remove the key regardless of its owner: `DEL`.
    Del {
        /// The requester.
        owner: LockAttemptId,
    },
    /// Remove the key if it has this value: the compare-and-delete script.
    DelIfMine {
        /// The expected value.
        owner: LockAttemptId,
    },
    /// A store's response to a command.
    #[message(reply)]
    Answer {
        /// The requester.
        owner: LockAttemptId,
        /// The command being answered.
        asked: StoreCommand,
        /// Whether the command took effect.
        is_ok: bool,
        /// The grant's fencing token, in variants that issue them.
        token: Option<u64>,
    },
    /// The primary's current state, sent to a replica.
    Replicate {
        /// The primary's epoch.
        epoch: u32,
        /// The replication offset, which counts the primary's changes.
        offset: u64,
        /// The lock key, if set.
        lock: Option<LockKey>,
        /// The next fencing token to issue.
        next_token: u64,
    },
    /// Announces the primary known to the sender. A replica also uses it to redirect clients, like `READONLY`
    /// in Redis.
    Primary {
        /// The failover epoch.
        epoch: u32,
        /// The primary in that epoch.
        primary: NodeId,
    },
    /// Acquire a machine-local mutex.
    Lock {
        /// The requester.
        owner: LockAttemptId,
    },
    /// The mutex was granted.
    #[message(reply)]
    Locked {
        /// The new holder.
        owner: LockAttemptId,
    },
    /// Release a machine-local mutex.
    Unlock {
        /// The requester.
        owner: LockAttemptId,
    },
    /// The release is acknowledged.
    #[message(reply)]
    Unlocked {
        /// The requester.
        owner: LockAttemptId,
    },
    /// Read the resource's value.
    Read {
        /// The reader.
        owner: LockAttemptId,
        /// The fencing token, if reads are fenced.
        token: Option<u64>,
    },
    /// The response to a read.
    #[message(reply)]
    Value {
        /// The reader.
        owner: LockAttemptId,
        /// The current counter value.
        value: u64,
    },
    /// Set the resource's value.
    Write {
        /// The writer.
        owner: LockAttemptId,
        /// The fencing token, in variants that issue them.
        token: Option<u64>,
        /// The new counter value.
        value: u64,
    },
    /// The write is acknowledged.
    #[message(reply)]
    Written {
        /// The writer.
        owner: LockAttemptId,
        value: u64,
    },
    /// The resource rejected a request with a stale fencing token.
    #[message(reply)]
    Refused {
        /// The requester.
        owner: LockAttemptId,
        /// The highest token the resource has seen.
        highest_token: u64,
    },
    /// A message of the coordination service.
    #[serde(untagged)]
    #[message(name = _0.name(), reply = _0.is_reply())]
    Service(coordination::Message),
}

impl From<coordination::Message> for Message {
    fn from(message: coordination::Message) -> Self {
        Self::Service(message)
    }
}

/// A client, store or coordination timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Client: a request timed out.
    #[timer(name = "client retry")]
    Retry,
    /// Client: start the next attempt to acquire the lock.
    Backoff,
    /// Client: the work between read and write is complete.
    Work,
    /// Client: the lease, or Chubby's grace period, expired on the local clock.
    Lease,
    /// Store: the lock key's time to live has elapsed.
    #[timer(name = "key expiry")]
    Expiry,
    /// Client: the lock-delay after a failed holder has elapsed.
    #[timer(name = "lock-delay")]
    LockDelay,
    /// A timer of the coordination service.
    #[timer(name = _0.name())]
    Service(coordination::Timer),
}

impl From<coordination::Timer> for Timer {
    fn from(timer: coordination::Timer) -> Self {
        Self::Service(timer)
    }
}

/// A command from the workload or the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// To a client: increment the counter under the lock.
    Increment,
    /// To a replica store: become the primary.
    Promote,
    /// To a client: delete the lock regardless of its holder.
    Release,
}

/// The result of a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The resource has acknowledged the write.
    #[reply(ok)]
    Incremented {
        /// The value written.
        value: u64,
    },
    /// The store has become the primary.
    #[reply(ok)]
    Promoted {
        /// The store's failover epoch.
        epoch: u32,
    },
    /// The lock is free.
    #[reply(ok)]
    Released {
        /// Whether the lock was held beforehand.
        was_held: bool,
    },
    /// The session expired before the response arrived.
    #[reply(info)]
    Unknown,
    /// The node does not support the command.
    #[reply(fail)]
    WrongRole,
}
