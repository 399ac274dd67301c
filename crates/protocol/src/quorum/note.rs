//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::replica::Subtree;

/// A protocol event reported by a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the fields are described on each variant")]
pub enum Note {
    /// A client merged R responses into a read result.
    Read { key: u8, items: Vec<u32>, siblings: u8 },
    /// A client returned one replica's response without comparing versions.
    PassedOn { key: u8, replica: NodeId },
    /// A client received R responses and is sending a new value to all replicas.
    Writes { key: u8, items: Vec<u32>, replaces: Vec<u32> },
    /// A client is writing back the value it read, because too few replicas have it.
    WroteBack { key: u8 },
    /// A client sent a read repair to a stale replica.
    Repaired { key: u8, replica: NodeId },
    /// A client resent its request to the replicas that have not responded.
    AskedAgain { key: u8 },
    /// A client contacted a fallback server in place of an unresponsive replica.
    AskedStandIn { key: u8, silent: NodeId, stand_in: NodeId },
    /// An operation timed out without a quorum.
    GaveUp { key: u8 },
    /// A fallback server stored a hinted write.
    KeptHint { key: u8, owner: NodeId },
    /// A fallback server discarded a hint after the intended replica acknowledged the handoff.
    HandedOver { key: u8, owner: NodeId },
    /// A replica deleted a key without keeping a tombstone.
    Forgot { key: u8 },
    /// Two replicas' hashes of a subtree matched, so it is skipped.
    SameBranch { branch: Subtree, with: NodeId },
    /// The hashes differed, so the subtree's children are compared or its single key is exchanged.
    OtherBranch { branch: Subtree, with: NodeId },
    /// A replica received new records through anti-entropy.
    Synced { key: u8, with: NodeId },
    /// A replica discarded a tombstone at the end of its grace period.
    Expired { key: u8 },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Read { .. } => "read",
            Self::PassedOn { .. } => "passed on",
            Self::Writes { .. } => "writes",
            Self::WroteBack { .. } => "wrote back",
            Self::Repaired { .. } => "repaired",
            Self::AskedAgain { .. } => "asked again",
            Self::AskedStandIn { .. } => "asked stand-in",
            Self::GaveUp { .. } => "gave up",
            Self::KeptHint { .. } => "kept hint",
            Self::HandedOver { .. } => "handed over",
            Self::Forgot { .. } => "forgot",
            Self::SameBranch { .. } => "same branch",
            Self::OtherBranch { .. } => "other branch",
            Self::Synced { .. } => "synced",
            Self::Expired { .. } => "tombstone expired",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Read { siblings: 0..=1, .. } => cite![Rule::NewestVersion, Rule::Quorum],
            Self::Read { .. } => cite![Rule::Siblings],
            Self::PassedOn { .. } => cite![Rule::Quorum],
            Self::Writes { .. } => cite![Rule::Quorum, Rule::NewestVersion],
            Self::WroteBack { .. } => cite![Rule::WriteBack],
            Self::Repaired { .. } => cite![Rule::ReadRepair],
            Self::AskedAgain { .. } => cite![Rule::AskAgain],
            Self::GaveUp { .. } => cite![Rule::OwnReplicas, Rule::Quorum],
            Self::AskedStandIn { .. } | Self::KeptHint { .. } | Self::HandedOver { .. } => {
                cite![Rule::HintedHandoff]
            }
            Self::Forgot { .. } | Self::Expired { .. } => cite![Rule::Tombstone],
            Self::SameBranch { .. } | Self::OtherBranch { .. } | Self::Synced { .. } => {
                cite![Rule::AntiEntropy]
            }
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Writes { .. })
    }
}
