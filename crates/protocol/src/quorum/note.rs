//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::subtree::Subtree;

/// A protocol event reported by a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the fields are described on each variant")]
pub enum Note {
    /// A client merged R responses into a read result.
    #[note(cites = read_rules(*siblings))]
    Read { key: u8, items: Vec<u32>, siblings: u8 },
    /// A client returned one replica's response without comparing versions.
    #[note(cites(Quorum))]
    PassedOn { key: u8, replica: NodeId },
    /// A client received R responses and is sending a new value to all replicas.
    #[note(decision, cites(Quorum, NewestVersion))]
    Writes { key: u8, items: Vec<u32>, replaces: Vec<u32> },
    /// A client is writing back the value it read, because too few replicas have it.
    #[note(cites(WriteBack))]
    WroteBack { key: u8 },
    /// A client sent a read repair to a stale replica.
    #[note(cites(ReadRepair))]
    Repaired { key: u8, replica: NodeId },
    /// A client resent its request to the replicas that have not responded.
    #[note(cites(AskAgain))]
    AskedAgain { key: u8 },
    /// A client contacted a fallback server in place of an unresponsive replica.
    #[note(name = "asked stand-in", cites(HintedHandoff))]
    AskedStandIn { key: u8, silent: NodeId, stand_in: NodeId },
    /// An operation timed out without a quorum.
    #[note(cites(OwnReplicas, Quorum))]
    GaveUp { key: u8 },
    /// A fallback server stored a hinted write.
    #[note(cites(HintedHandoff))]
    KeptHint { key: u8, owner: NodeId },
    /// A fallback server discarded a hint after the intended replica acknowledged the handoff.
    #[note(cites(HintedHandoff))]
    HandedOver { key: u8, owner: NodeId },
    /// A replica deleted a key without keeping a tombstone.
    #[note(cites(Tombstone))]
    Forgot { key: u8 },
    /// Two replicas' hashes of a subtree matched, so it is skipped.
    #[note(cites(AntiEntropy))]
    SameBranch { branch: Subtree, with: NodeId },
    /// The hashes differed, so the subtree's children are compared or its single key is exchanged.
    #[note(cites(AntiEntropy))]
    OtherBranch { branch: Subtree, with: NodeId },
    /// A replica received new records through anti-entropy.
    #[note(cites(AntiEntropy))]
    Synced { key: u8, with: NodeId },
    /// A replica discarded a tombstone at the end of its grace period.
    #[note(name = "tombstone expired", cites(Tombstone))]
    Expired { key: u8 },
}

/// Returns the rules behind a read that found this many concurrent versions.
fn read_rules(siblings: u8) -> CitedRules {
    if siblings <= 1 { cite![Rule::NewestVersion, Rule::Quorum] } else { cite![Rule::Siblings] }
}
