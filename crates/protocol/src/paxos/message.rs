//! Messages, timers, commands and replies of single-decree Paxos.

use serde::Serialize;

use super::ballot::{Ballot, Vote};

/// A Paxos message, which belongs to exactly one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Phase 1a: requests a promise from an acceptor.
    Prepare { instance: u64, ballot: Ballot },
    /// Phase 1b: promises to reject lower ballots, and reports any accepted proposal.
    #[message(reply)]
    Promise {
        instance: u64,
        /// The ballot of the request.
        ballot: Ballot,
        /// The accepted proposal with the highest ballot, if any.
        accepted: Option<Vote>,
    },
    /// Phase 2a: asks an acceptor to accept a value.
    Accept { instance: u64, ballot: Ballot, value: u32 },
    /// Phase 2b: the acceptor has accepted the value.
    #[message(reply)]
    Accepted { instance: u64, ballot: Ballot, value: u32 },
    /// Rejects a request because a higher ballot was promised. This is an optimisation and not needed for
    /// safety.
    #[message(reply)]
    Nack {
        instance: u64,
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A learner asks an acceptor what it has accepted.
    Query { instance: u64 },
    /// A client asks a proposer to have its value chosen.
    Request {
        instance: u64,
        /// The client's value.
        value: u32,
    },
    /// Reports the chosen value to a client.
    #[message(reply)]
    Answer {
        instance: u64,
        /// The chosen value; not necessarily the client's.
        value: u32,
    },
}

impl Message {
    /// Returns the instance that the message belongs to.
    pub const fn instance(&self) -> u64 {
        match *self {
            Self::Prepare { instance, .. }
            | Self::Promise { instance, .. }
            | Self::Accept { instance, .. }
            | Self::Accepted { instance, .. }
            | Self::Nack { instance, .. }
            | Self::Query { instance }
            | Self::Request { instance, .. }
            | Self::Answer { instance, .. } => instance,
        }
    }
}

/// A Paxos timer. Server timers carry their instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// A proposer's deadline for responses from a majority.
    #[timer(name = "phase timeout")]
    Phase(u64),
    /// The end of a proposer's backoff.
    Backoff(u64),
    /// A learner's next query to the acceptors.
    #[timer(name = "learner query")]
    Query(u64),
    /// A client's deadline for retrying with another proposer.
    #[timer(name = "client retry")]
    Retry,
}

/// A command submitted to a client, or directly to a proposer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Proposes a value for an instance.
    Propose { instance: u64, value: u32 },
}

/// The response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// A value was chosen, though not necessarily the proposed one.
    #[reply(ok)]
    Chosen { instance: u64, value: u32 },
    /// The node is an acceptor or learner and cannot propose.
    #[reply(fail)]
    WrongRole,
}
