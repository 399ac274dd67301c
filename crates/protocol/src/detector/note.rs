//! Trace notes of the failure detectors and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{DetectionMethod, Rule};

/// An event reported by a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// The member heard from a peer for the first time.
    Met { peer: NodeId },
    /// The member started suspecting a peer.
    Suspects { peer: NodeId, method: DetectionMethod },
    /// The member trusts a peer again. `was_wrong` is set if the peer had not restarted.
    Trusts { peer: NodeId, was_wrong: bool },
    /// A peer has restarted since it was last heard from.
    Restarted { peer: NodeId },
    /// The member increased a peer's timeout after a false suspicion.
    Learnt { peer: NodeId },
    /// The member asked `helpers` other members to probe a peer indirectly.
    AskedOthers { peer: NodeId, helpers: u32 },
    /// Another member confirmed a suspicion.
    Confirmed { peer: NodeId, by: NodeId },
    /// A peer was declared faulty and removed from the membership.
    Buried { peer: NodeId },
    /// The member refuted a suspicion of itself.
    Refuted { incarnation: u32 },
    /// The kernel accepted a connection for a hung process.
    KernelAnswered { peer: NodeId },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Met { .. } => "met",
            Self::Suspects { .. } => "suspects",
            Self::Trusts { .. } => "trusts again",
            Self::Restarted { .. } => "restarted",
            Self::Learnt { .. } => "waits longer",
            Self::AskedOthers { .. } => "asked others",
            Self::Confirmed { .. } => "confirmed",
            Self::Buried { .. } => "faulty",
            Self::Refuted { .. } => "refuted",
            Self::KernelAnswered { .. } => "kernel answered",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Met { .. } => cite![Rule::Met],
            Self::Suspects { method: DetectionMethod::Heartbeat, .. } => cite![Rule::Silence],
            Self::Suspects { method: DetectionMethod::Ping, .. } => {
                cite![Rule::Misses, Rule::CountAll, Rule::AwaitAck]
            }
            Self::Suspects { method: DetectionMethod::Phi, .. } => cite![Rule::Phi],
            Self::Suspects { method: DetectionMethod::Swim, .. } => cite![Rule::Suspect, Rule::RoundRobin],
            Self::Trusts { .. } => cite![Rule::HeardAgain, Rule::AskTheDead],
            Self::Restarted { .. } => cite![Rule::NewLife],
            Self::Learnt { .. } => cite![Rule::LearnTimeout],
            Self::AskedOthers { .. } => cite![Rule::Indirect, Rule::LocalHealth],
            Self::Confirmed { .. } => cite![Rule::Confirmations],
            Self::Buried { .. } => cite![Rule::Faulty, Rule::Confirmations],
            Self::Refuted { .. } => cite![Rule::Refute],
            Self::KernelAnswered { .. } => cite![Rule::Kernel, Rule::ProcessAnswers],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(
            self,
            Self::Met { .. }
                | Self::Suspects { .. }
                | Self::Trusts { .. }
                | Self::Restarted { .. }
                | Self::Buried { .. }
        )
    }
}
