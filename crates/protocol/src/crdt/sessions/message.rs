//! Messages, timers, commands and notes.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use super::params::{Guarantee, Key, Rule, Versions};

/// One version of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Write {
    /// The key.
    pub key: Key,
    /// The version, which is also the value.
    pub version: u32,
    /// The versions that a replica must apply first.
    pub dependencies: Versions,
}

/// What a client asks of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub enum Operation {
    /// Reads all keys, with the given guarantee or else that of the run.
    Read(Option<Guarantee>),
    /// Writes the next version of a key.
    Write(Key),
}

/// A message to or from a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Asks for all keys.
    Read {
        /// The number of the request in its session.
        request: u64,
        /// How often the client has sent the request before.
        attempt: u8,
        guarantee: Guarantee,
        /// The versions that the replica must have.
        required: Versions,
    },
    /// Asks a replica to accept a write.
    Write {
        /// The number of the request in its session.
        request: u64,
        /// How often the client has sent the request before.
        attempt: u8,
        write: Write,
    },
    /// Answers a read.
    #[message(reply)]
    Value {
        /// The number of the request in its session.
        request: u64,
        /// The value of each key.
        versions: Versions,
    },
    /// Acknowledges a durable write.
    #[message(reply)]
    Written {
        /// The number of the request in its session.
        request: u64,
    },
    /// Refuses a request that the replica cannot serve yet.
    #[message(reply)]
    Behind {
        /// The number of the request in its session.
        request: u64,
    },
    /// Asks a peer for one logged write.
    Fetch {
        key: Key,
        /// The version, which is also the value.
        version: u32,
    },
    /// Carries one write to a peer.
    Replicate { write: Write },
    /// Asks a peer for everything that it has applied.
    Pull {
        /// The clock of the pulling replica when it asked.
        asked_us: i64,
    },
    /// Answers a pull.
    #[message(reply)]
    Snapshot {
        /// The clock of the pulling replica when it asked.
        asked_us: i64,
        /// The value of each key.
        versions: Versions,
    },
}

/// A node's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// A client's next automatic request is due.
    NextRequest,
    /// A request was refused, or has had no response.
    Retry,
    /// A replica's next round of anti-entropy is due.
    Pull,
}

/// A command from the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Makes a client read or write, after its earlier requests.
    Request {
        /// The replica to try first.
        replica: NodeId,
        /// The read or write.
        operation: Operation,
    },
    /// Makes a replica fetch one write, if a peer has it in its log.
    Fetch {
        /// The key.
        key: Key,
        /// The version, which is also the value.
        version: u32,
    },
    /// Makes a replica pull from its peers.
    Sync,
}

/// The immediate response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
pub enum Reply {
    /// The work has started or is queued.
    #[reply(ok)]
    Accepted,
    /// The client's queue is full.
    #[reply(fail)]
    Busy,
    /// The command is for a node of the other role.
    #[reply(fail)]
    WrongNode,
    /// Another client writes that key.
    #[reply(fail)]
    NotTheWriter,
}

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A client started a read.
    ReadStarted { guarantee: Guarantee },
    /// A client completed a read.
    ReadDone {
        guarantee: Guarantee,
        /// The value of each key.
        versions: Versions,
    },
    /// A client started a write.
    WriteStarted {
        key: Key,
        /// The version, which is also the value.
        version: u32,
    },
    /// A client completed a write.
    #[note(decision)]
    WriteDone {
        key: Key,
        /// The version, which is also the value.
        version: u32,
    },
    /// A replica lacked versions that a read requires.
    #[note(cites(ReadYourWrites, MonotonicReads))]
    ReadRefused {
        /// The value of each key.
        versions: Versions,
        /// The versions that the replica must have.
        required: Versions,
    },
    /// A replica lacked the dependencies of a client's write.
    #[note(cites(MonotonicWrites, WritesFollowReads))]
    WriteRefused {
        /// The value of each key.
        versions: Versions,
        /// The versions that the replica must have.
        required: Versions,
    },
    /// A replica had not pulled from all peers within the staleness bound.
    #[note(cites(CheckFreshness))]
    TooStale,
    /// A replica received a write before its dependencies.
    #[note(cites(CheckDependencies))]
    HeldBack { write: Write },
    /// A replica applied one or more writes.
    Applied {
        /// The value of each key.
        versions: Versions,
    },
}
