//! The rules, inputs and outputs of NTP nodes.

use faultscope_core::{NodeId, Shaped};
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
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// Asks for the time.
    TimeRequest {
        /// Identifies the request, like NTP's origin timestamp.
        origin: i64,
    },
    /// Reports the server's two timestamps.
    #[message(reply)]
    TimeReply {
        /// The request's identifier.
        origin: i64,
        /// When the request was received.
        t2_us: i64,
        /// When this reply was sent.
        t3_us: i64,
    },
}

/// A node's timer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The client's next exchange is due.
    Poll,
    /// The server has processed this client's request.
    Processing(NodeId),
}

/// A command to a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Starts an exchange.
    Sync,
    /// Sets the wall clock by hand.
    #[command(name = if *by_us >= 0 { "advance" } else { "rewind" })]
    Adjust {
        /// The change; positive is forwards.
        by_us: i64,
    },
}

/// The immediate response to a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
pub enum Reply {
    /// The request was sent, or the clock was set.
    #[reply(ok)]
    Accepted,
    /// The time server takes no commands.
    #[reply(fail)]
    WrongRole,
}

/// What a client does about an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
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
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
pub enum Note {
    /// An exchange has completed.
    #[note(name = "measured offset", cites(CompensateDelay, CorrectClock, MonotonicDuration))]
    Measured(Measurement),
    /// A reply matches no outstanding request.
    #[note(name = "discarded reply", cites(MatchReply))]
    Discarded,
}
