//! Trace notes of the load balancing protocol and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::message::Status;
use super::{Algorithm, Rule};

/// An event reported by a node. `number` is the client's request number, except in `TimedOut`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// A balancer forwarded a request to a server.
    Picked { client: NodeId, number: u64, server: NodeId, algorithm: Algorithm },
    /// A balancer retried a request.
    Retried { client: NodeId, number: u64, server: NodeId },
    /// A request was not retried because the retry budget is exhausted.
    OverBudget { client: NodeId, number: u64 },
    /// A request was rejected because no server is available.
    TurnedAway { client: NodeId, number: u64 },
    /// A forwarded request timed out. `number` is the balancer's request number.
    TimedOut { number: u64, server: NodeId },
    /// A server passed its first health check.
    Met { server: NodeId },
    /// A server failed too many checks or is missing from the registry.
    MarkedDown { server: NodeId },
    /// A server is considered healthy again.
    MarkedUp { server: NodeId },
    /// A server was ejected temporarily after too many failed requests.
    Ejected { server: NodeId },
    /// An ejection was skipped because another server is already ejected.
    Spared { server: NodeId },
    /// The standby took over the virtual address.
    TookOver,
    /// A server's lease expired.
    LeaseOver { server: NodeId },
    /// A client's request completed.
    Ended { number: u64, status: Status },
    /// A request was not retried because the server had accepted it.
    Taken { client: NodeId, number: u64, server: NodeId },
    /// The circuit breaker opened after `failures` of its last `samples` outcomes were failures.
    BreakerOpened { failures: u32, samples: u32 },
    /// The open circuit breaker rejected a request or a retry.
    BreakerRejected { client: NodeId, number: u64 },
    /// The circuit breaker closed.
    BreakerClosed,
    /// An active balancer heard from a peer with a higher priority, and released the virtual address.
    GaveBack { peer: NodeId },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Picked { .. } => "picked",
            Self::Retried { .. } => "retried",
            Self::OverBudget { .. } => "over budget",
            Self::TurnedAway { .. } => "turned away",
            Self::TimedOut { .. } => "timed out",
            Self::Met { .. } => "met",
            Self::MarkedDown { .. } => "marked down",
            Self::MarkedUp { .. } => "marked up",
            Self::Ejected { .. } => "ejected",
            Self::Spared { .. } => "spared",
            Self::TookOver => "took over",
            Self::LeaseOver { .. } => "lease over",
            Self::Ended { .. } => "ended",
            Self::Taken { .. } => "taken",
            Self::BreakerOpened { .. } => "breaker opened",
            Self::BreakerRejected { .. } => "breaker rejected",
            Self::BreakerClosed => "breaker closed",
            Self::GaveBack { .. } => "gave back",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Picked { algorithm: Algorithm::Random, .. } => cite![Rule::Random, Rule::SkipDown],
            Self::Picked { algorithm: Algorithm::RoundRobin, .. } => cite![Rule::RoundRobin, Rule::SkipDown],
            Self::Picked { algorithm: Algorithm::LeastConnections, .. } => {
                cite![Rule::LeastConnections, Rule::SkipDown]
            }
            Self::Picked { algorithm: Algorithm::TwoChoices, .. } => cite![Rule::TwoChoices, Rule::SkipDown],
            Self::Retried { .. } => cite![Rule::Redispatch],
            Self::OverBudget { .. } => cite![Rule::RetryBudget],
            Self::TurnedAway { .. } => cite![Rule::Unavailable],
            Self::TimedOut { .. } => cite![Rule::Timeout, Rule::CountOut],
            Self::MarkedDown { .. } => cite![Rule::MarkDown],
            Self::Met { .. } | Self::MarkedUp { .. } => cite![Rule::MarkUp],
            Self::Ejected { .. } => cite![Rule::Eject],
            Self::Spared { .. } => cite![Rule::EjectionLimit],
            Self::TookOver | Self::GaveBack { .. } => cite![Rule::Takeover],
            Self::LeaseOver { .. } => cite![Rule::Lease, Rule::SelfPreservation],
            Self::Ended { .. } => cite![Rule::Ended],
            Self::Taken { .. } => cite![Rule::Taken],
            Self::BreakerOpened { .. } | Self::BreakerRejected { .. } | Self::BreakerClosed => {
                cite![Rule::Breaker]
            }
        }
    }

    fn is_decision(&self) -> bool {
        matches!(
            self,
            Self::Met { .. }
                | Self::MarkedDown { .. }
                | Self::MarkedUp { .. }
                | Self::Ejected { .. }
                | Self::TookOver
                | Self::GaveBack { .. }
                | Self::BreakerOpened { .. }
                | Self::BreakerClosed
        )
    }
}
