//! Messages, timers, commands and replies of the quorum protocol.

use faultscope_core::NodeId;
use serde::Serialize;

use super::subtree::Subtree;
use super::version::Records;

/// A quorum message. `op` is the client's operation ID, and `records` holds the sender's versions of `key`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the fields are described on the enum or variant")]
pub enum Message {
    /// Requests a server's versions of a key.
    Get { op: u64, key: u8 },
    /// Returns a server's versions of a key.
    #[message(reply)]
    Found { op: u64, key: u8, records: Records },
    /// Stores records. A fallback server holds them for the replica named by `hint`.
    Put { op: u64, key: u8, records: Records, hint: Option<NodeId> },
    /// Acknowledges a `Put`.
    #[message(reply)]
    Stored { op: u64 },
    /// Read repair: sends newer records to a stale replica.
    Repair { key: u8, records: Records },
    /// Delivers hinted writes to their intended replica.
    Handoff { key: u8, records: Records },
    /// Acknowledges a `Handoff`.
    #[message(reply)]
    Taken { key: u8, records: Records },
    /// Anti-entropy: sends the hash of a Merkle subtree over the keys that both replicas hold.
    Hash { branch: Subtree, hash: u32 },
    /// Anti-entropy: sends the records of a key on which two replicas differ.
    Sync { key: u8, records: Records },
}

/// A timer of a client or replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Retries a client's request, contacting fallback servers if allowed.
    Patience,
    /// Ends a client's operation that has not reached its quorum in time.
    Timeout,
    /// Attempts a hinted handoff.
    Handoff,
    /// Starts an anti-entropy round.
    #[timer(name = "anti-entropy")]
    AntiEntropy,
    /// Discards the expired tombstones of a key.
    Tombstone(u8),
}

/// A user command to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the fields are self-explanatory")]
pub enum Command {
    /// Reads a key.
    Read { key: u8 },
    /// Replaces the key's value with a single item.
    Write { key: u8, value: u32 },
    /// Adds an item to the key's value, as in a shopping cart.
    Add { key: u8, value: u32 },
    /// Deletes the key's value.
    Delete { key: u8 },
}

impl Command {
    /// Returns the key that the command accesses.
    pub const fn key(self) -> u8 {
        match self {
            Self::Read { key } | Self::Write { key, .. } | Self::Add { key, .. } | Self::Delete { key } => {
                key
            }
        }
    }
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "the fields are self-explanatory")]
pub enum Reply {
    /// The read succeeded. `records` is empty if the key was not found.
    #[reply(ok)]
    Value { key: u8, records: Records },
    /// W servers acknowledged the write.
    #[reply(ok)]
    Written { key: u8, items: Vec<u32> },
    /// Too few servers responded, and nothing was written.
    #[reply(fail)]
    Unavailable,
    /// Too few servers acknowledged the write. It may or may not become visible.
    #[reply(info)]
    Unknown,
    /// The command was sent to a server.
    #[reply(fail)]
    WrongRole,
}
