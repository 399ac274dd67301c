//! Trace notes of the incident response protocol and the rules that they cite.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use super::message::{ConsoleEvent, OperatorAction, ServiceVersion};

/// An event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// A customer's purchase succeeded.
    #[note(decision, cites(InTurn))]
    Sold { number: u64 },
    /// A customer's purchase failed or timed out.
    #[note(decision)]
    Failed { number: u64 },
    /// The balancer retried a request that this host had failed.
    #[note(cites(Retry))]
    Retried { host: NodeId },
    /// A replica finished starting.
    #[note(cites(Restart))]
    Ready { job: ServiceVersion },
    /// A replica crashed and is backing off.
    #[note(decision, cites(Backoff))]
    Crashed { crashes: u32, wait_us: u64 },
    /// The monitor opened an incident after consecutive checks found a fault.
    #[note(decision, cites(Hold))]
    Alerted { event: ConsoleEvent },
    /// The monitor identified the root cause.
    #[note(decision, cites(Locate, FollowTraces))]
    Located { host: NodeId },
    /// The controller restarted a replica.
    #[note(decision, cites(Restart))]
    Restarted { host: NodeId },
    /// The controller placed a replica.
    #[note(decision, cites(Desired, Replace, Spread))]
    Placed { job: ServiceVersion, host: NodeId },
    /// The controller stopped a surplus replica.
    #[note(decision, cites(Desired))]
    Stopped { host: NodeId },
    /// Requests stopped failing.
    #[note(decision, cites(Measure))]
    Recovered,
    /// Full redundancy was restored.
    #[note(decision, cites(Measure))]
    Whole,
    /// The incident cleared without intervention.
    #[note(cites(Hold))]
    Passed,
    /// The controller applied an operator action.
    #[note(decision, cites(Obey))]
    Obeyed { order: OperatorAction },
}
