//! The rules, inputs and outputs of NTP nodes.

use faultscope_core::{CitedRules, NodeId, Outcome, cite};
use serde::Serialize;

use super::clock::Sample;

faultscope_core::rules! {
    /// The rules of an NTP client.
    switchable {
        CompensateDelay = "compensate-delay",
        MatchReply = "match-reply",
        MonotonicDuration = "monotonic-duration",
    }
    descriptive { CorrectClock = "correct-clock", }
}

/// A message between a client and the time server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// Asks for the time.
    TimeRequest {
        /// Identifies the request, like NTP's origin timestamp.
        origin: i64,
    },
    /// Reports the server's two timestamps.
    TimeReply {
        /// The request's identifier.
        origin: i64,
        /// When the request was received.
        t2_us: i64,
        /// When this reply was sent.
        t3_us: i64,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        if self.is_reply() { "TimeReply" } else { "TimeRequest" }
    }

    fn is_reply(&self) -> bool {
        matches!(self, Self::TimeReply { .. })
    }
}

/// A node's timer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The client's next exchange is due.
    Poll,
    /// The server has processed this client's request.
    Processing(NodeId),
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        if *self == Self::Poll { "poll" } else { "processing" }
    }
}

/// A command to a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Command {
    /// Starts an exchange.
    Sync,
    /// Sets the wall clock by hand.
    Adjust {
        /// The change; positive is forwards.
        by_us: i64,
    },
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Sync => "sync",
            Self::Adjust { by_us: 0.. } => "advance",
            Self::Adjust { .. } => "rewind",
        }
    }
}

/// The immediate response to a command.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Reply {
    /// The request was sent, or the clock was set.
    Accepted,
    /// The time server takes no commands.
    WrongRole,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        if *self == Self::Accepted { Outcome::Ok } else { Outcome::Fail }
    }
}

/// What a client does about an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Correction {
    /// Changes the clock's rate until the offset is gone.
    Slew,
    /// Makes the clock jump.
    Step,
    /// Leaves an implausibly large offset to the operator.
    Refuse,
}

/// The result of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Measurement {
    /// The four timestamps.
    pub sample: Sample,
    /// The estimate of how far the server is ahead.
    pub offset_us: i64,
    /// What the client did about it.
    pub correction: Correction,
    /// The time from the request until after the correction, as the client measured it.
    pub duration_us: i64,
}

/// A client's trace event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// An exchange has completed.
    Measured(Measurement),
    /// A reply matches no outstanding request.
    Discarded,
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        if *self == Self::Discarded { "discarded reply" } else { "measured offset" }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Measured(_) => cite![Rule::CompensateDelay, Rule::CorrectClock, Rule::MonotonicDuration],
            Self::Discarded => cite![Rule::MatchReply],
        }
    }
}
