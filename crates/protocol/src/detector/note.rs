//! Trace notes of the failure detectors and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{DetectionMethod, Rule};

/// An event reported by a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// The member heard from a peer for the first time.
    #[note(decision, cites(Met))]
    Met { peer: NodeId },
    /// The member started suspecting a peer.
    #[note(decision, cites = suspicion_rules(*method))]
    Suspects { peer: NodeId, method: DetectionMethod },
    /// The member trusts a peer again. `was_wrong` is set if the peer had not restarted.
    #[note(name = "trusts again", decision, cites(HeardAgain, AskTheDead))]
    Trusts { peer: NodeId, was_wrong: bool },
    /// A peer has restarted since it was last heard from.
    #[note(decision, cites(NewLife))]
    Restarted { peer: NodeId },
    /// The member increased a peer's timeout after a false suspicion.
    #[note(name = "waits longer", cites(LearnTimeout))]
    Learnt { peer: NodeId },
    /// The member asked `helpers` other members to probe a peer indirectly.
    #[note(cites(Indirect, LocalHealth))]
    AskedOthers { peer: NodeId, helpers: u32 },
    /// Another member confirmed a suspicion.
    #[note(cites(Confirmations))]
    Confirmed { peer: NodeId, by: NodeId },
    /// A peer was declared faulty and removed from the membership.
    #[note(name = "faulty", decision, cites(Faulty, Confirmations))]
    Buried { peer: NodeId },
    /// The member refuted a suspicion of itself.
    #[note(cites(Refute))]
    Refuted { incarnation: u32 },
    /// The kernel accepted a connection for a hung process.
    #[note(cites(Kernel, ProcessAnswers))]
    KernelAnswered { peer: NodeId },
}

/// Returns the rules by which a method suspects a peer.
fn suspicion_rules(method: DetectionMethod) -> CitedRules {
    match method {
        DetectionMethod::Heartbeat => cite![Rule::Silence],
        DetectionMethod::Ping => cite![Rule::Misses, Rule::CountAll, Rule::AwaitAck],
        DetectionMethod::Phi => cite![Rule::Phi],
        DetectionMethod::Swim => cite![Rule::Suspect, Rule::RoundRobin],
    }
}
