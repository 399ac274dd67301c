//! Trace notes of the incident response protocol and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;
use strum::IntoStaticStr;

use super::Rule;
use super::message::{ConsoleEvent, OperatorAction, ServiceVersion};

/// An event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
#[strum(serialize_all = "kebab-case")]
pub enum Note {
    /// A customer's purchase succeeded.
    Sold { number: u64 },
    /// A customer's purchase failed or timed out.
    Failed { number: u64 },
    /// The balancer retried a request that this host had failed.
    Retried { host: NodeId },
    /// A replica finished starting.
    Ready { job: ServiceVersion },
    /// A replica crashed and is backing off.
    Crashed { crashes: u32, wait_us: u64 },
    /// The monitor opened an incident after consecutive checks found a fault.
    Alerted { event: ConsoleEvent },
    /// The monitor identified the root cause.
    Located { host: NodeId },
    /// The controller restarted a replica.
    Restarted { host: NodeId },
    /// The controller placed a replica.
    Placed { job: ServiceVersion, host: NodeId },
    /// The controller stopped a surplus replica.
    Stopped { host: NodeId },
    /// Requests stopped failing.
    Recovered,
    /// Full redundancy was restored.
    Whole,
    /// The incident cleared without intervention.
    Passed,
    /// The controller applied an operator action.
    Obeyed { order: OperatorAction },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Sold { .. } => cite![Rule::InTurn],
            Self::Failed { .. } => CitedRules::NONE,
            Self::Retried { .. } => cite![Rule::Retry],
            Self::Ready { .. } | Self::Restarted { .. } => cite![Rule::Restart],
            Self::Crashed { .. } => cite![Rule::Backoff],
            Self::Alerted { .. } | Self::Passed => cite![Rule::Hold],
            Self::Located { .. } => cite![Rule::Locate, Rule::FollowTraces],
            Self::Placed { .. } => cite![Rule::Desired, Rule::Replace, Rule::Spread],
            Self::Stopped { .. } => cite![Rule::Desired],
            Self::Recovered | Self::Whole => cite![Rule::Measure],
            Self::Obeyed { .. } => cite![Rule::Obey],
        }
    }

    fn is_decision(&self) -> bool {
        !matches!(self, Self::Retried { .. } | Self::Ready { .. } | Self::Passed)
    }
}
