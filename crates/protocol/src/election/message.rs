//! Messages, timers, commands and replies of the election protocols.

use faultscope_core::{NodeId, Outcome};
use serde::Serialize;
use strum::IntoStaticStr;

use crate::coordination;

/// A message of any of the election algorithms.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[serde(rename_all = "UPPERCASE")]
pub enum Message {
    /// Announces the sender's random number.
    #[strum(serialize = "NUMBER")]
    Number {
        /// The number, starting at 1.
        value: u32,
    },
    /// Bully: starts an election by probing a higher node. Ring: carries a candidate id around the ring.
    #[strum(serialize = "ELECTION")]
    Election {
        /// The epoch of the election.
        epoch: u32,
        /// The sender's node number (bully) or the candidate id (ring).
        id: u32,
    },
    /// Bully: a live higher node takes the election over.
    #[strum(serialize = "OK")]
    Ok {
        /// The epoch of the request.
        epoch: u32,
    },
    /// Bully: announces the sender as leader.
    #[strum(serialize = "COORDINATOR")]
    Coordinator {
        /// The epoch that the sender won.
        epoch: u32,
    },
    /// Bully: exchanges epochs between a restarted node and its peers.
    #[strum(serialize = "HELLO")]
    Hello {
        /// The latest epoch known to the sender.
        epoch: u32,
        /// Whether this responds to another `HELLO`.
        is_reply: bool,
    },
    /// Ring: announces the result, travelling once around the ring.
    #[strum(serialize = "ELECTED")]
    Elected {
        /// The epoch of the election.
        epoch: u32,
        /// The leader's id on the ring.
        id: u32,
        /// The elected node.
        leader: NodeId,
    },
    /// Signals that the leader is alive.
    #[strum(serialize = "HEARTBEAT")]
    Heartbeat {
        /// The epoch that the leader won.
        epoch: u32,
        /// The node that originated the heartbeat.
        leader: NodeId,
    },
    /// A message of the coordination service.
    #[serde(untagged)]
    Service(coordination::Message),
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        match self {
            Self::Service(message) => message.name(),
            _ => self.into(),
        }
    }

    fn is_reply(&self) -> bool {
        match self {
            Self::Ok { .. } => true,
            Self::Hello { is_reply, .. } => *is_reply,
            Self::Service(message) => message.is_reply(),
            _ => false,
        }
    }
}

impl From<coordination::Message> for Message {
    fn from(message: coordination::Message) -> Self {
        Self::Service(message)
    }
}

/// A timer of any of the election algorithms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The deadline for receiving the peers' numbers.
    Collect,
    /// The leader's next heartbeat.
    Heartbeat,
    /// The timeout after which the leader is considered failed.
    Detect,
    /// Bully: the deadline for an `OK` from a higher node.
    Answer,
    /// Bully: the deadline for a `COORDINATOR` after an `OK`.
    Coordinator,
    /// A timer of the coordination service.
    Service(coordination::Timer),
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Collect => "collect timeout",
            Self::Heartbeat => "heartbeat",
            Self::Detect => "leader timeout",
            Self::Answer => "answer timeout",
            Self::Coordinator => "coordinator timeout",
            Self::Service(timer) => timer.name(),
        }
    }
}

impl From<coordination::Timer> for Timer {
    fn from(timer: coordination::Timer) -> Self {
        Self::Service(timer)
    }
}

/// A command for a bully or ring participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Starts an election as if the leader had timed out.
    Elect,
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Elect => "elect",
        }
    }
}

/// The response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The election has started.
    Started,
    /// This node cannot start elections.
    WrongNode,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Started => Outcome::Ok,
            Self::WrongNode => Outcome::Fail,
        }
    }
}
