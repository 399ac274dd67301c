//! Messages, timers, commands and replies of Multi-Paxos.

use faultscope_core::{NodeId, Shaped};
use serde::{Serialize, Serializer};

use super::Ballot;

/// A client operation on the replicated map.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped, faultscope_core::Command,
)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Reads a key. Reads go through the log, like writes.
    Read {
        /// The 0-based key index, serialised by name.
        #[serde(serialize_with = "by_name")]
        key: u8,
    },
    /// Sets a key.
    Write {
        /// The 0-based key index, serialised by name.
        #[serde(serialize_with = "by_name")]
        key: u8,
        /// The new value.
        value: u32,
    },
}

/// Returns a key's display name: `x`, `y`, `z`, then `k3` and so on.
pub fn key_name(key: u8) -> String {
    match key {
        0..=2 => char::from(b'x' + key).to_string(),
        _ => format!("k{key}"),
    }
}

fn by_name<S: Serializer>(key: &u8, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&key_name(*key))
}

/// The content of a log slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Entry {
    /// A no-op that fills a gap.
    Noop,
    /// A client command, uniquely identified by client and operation id.
    Command {
        /// The issuing client.
        client: NodeId,
        /// The operation id.
        op: u64,
        /// The requested operation.
        body: Command,
    },
}

/// A proposal: an entry and its ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Vote {
    /// The ballot in which the entry was proposed.
    pub ballot: Ballot,
    /// The proposed entry.
    pub entry: Entry,
}

/// The result of applying a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Value {
    /// The write took effect.
    Written,
    /// The value read, or `None` if the key was never written.
    Read(Option<u32>),
}

/// A Multi-Paxos message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Phase 1a: requests a promise for all slots from `from_slot` on.
    Prepare {
        ballot: Ballot,
        /// The first slot that the proposer has not learned.
        from_slot: u64,
    },
    /// Phase 1b: promises to reject lower ballots in every slot.
    #[message(reply)]
    Promise {
        /// The ballot of the request.
        ballot: Ballot,
        /// The accepted proposals in the requested slots, in slot order.
        accepted: Vec<(u64, Vote)>,
    },
    /// Phase 2a: asks an acceptor to accept an entry.
    Accept { ballot: Ballot, slot: u64, entry: Entry },
    /// Phase 2b: reports an acceptance to the leader and the learners.
    #[message(reply)]
    Accepted { ballot: Ballot, slot: u64, entry: Entry },
    /// The acceptor has promised a higher ballot.
    #[message(reply)]
    Nack {
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer's heartbeat, which also advertises its log position.
    Alive {
        /// The first slot that the sender has not learned.
        first_unchosen_slot: u64,
    },
    /// Asks a proposer for the chosen entries from a slot on.
    Fetch {
        /// The first slot to return.
        slot: u64,
    },
    /// Announces a chosen entry.
    Chosen { slot: u64, entry: Entry },
    /// Submits a client command to a proposer.
    Request { op: u64, body: Command },
    /// Returns the result of an applied command to the client.
    #[message(reply)]
    Answer {
        op: u64,
        /// The result of the command.
        value: Value,
    },
    /// Redirects a client to the leader.
    #[message(reply)]
    NotLeader {
        op: u64,
        /// The leader according to the sender.
        leader: NodeId,
    },
}

/// A Multi-Paxos timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The phase 1 deadline, or the leader's next retransmission.
    #[timer(name = "phase timeout")]
    Phase,
    /// The end of a proposer's backoff.
    Backoff,
    /// A proposer's next heartbeat.
    Alive,
    /// The deadline for the given proposer's next heartbeat.
    #[timer(name = "suspicion")]
    Suspect(NodeId),
    /// The next fetch of missing entries.
    CatchUp,
    /// A client's deadline for retrying with another proposer.
    #[timer(name = "client retry")]
    Retry,
}

/// The response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The command was applied, with this result.
    #[reply(ok)]
    Done(Value),
    /// The node is not a client and does not accept commands.
    #[reply(fail)]
    WrongRole,
}
