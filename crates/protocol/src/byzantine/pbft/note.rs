//! Trace events. A traitor emits only [`Note::Equivocated`], so all others come from loyal nodes.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::message::Proposal;
use super::params::Rule;
use super::service::Sale;

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A replica made or accepted a proposal.
    PrePrepared(Proposal),
    /// A replica has the pre-prepare and enough matching prepares.
    Prepared(Proposal),
    /// A replica executed a committed proposal.
    Executed {
        /// The proposal.
        proposal: Proposal,
        /// The ticket sold, or `None` for a null or repeated request.
        ticket: Option<u64>,
    },
    /// A client has enough matching replies.
    Accepted(Sale),
    /// A replica discarded its log up to this sequence number.
    CheckpointStable(u64),
    /// A replica skipped to the stable checkpoint with this sequence number.
    StateTransferred(u64),
    /// A replica asked to move to this view.
    ViewChangeStarted(u64),
    /// A replica entered this view.
    ViewEntered(u64),
    /// A replica ignored a message from this sender, because a proof had too few signatures.
    CertificateRejected(NodeId),
    /// A replica ignored the start of this view, because it did not follow from the view changes.
    NewViewRejected(u64),
    /// A traitor proposed different requests for this sequence number.
    Equivocated(u64),
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::PrePrepared(_) => "pre-prepared",
            Self::Prepared(_) => "prepared",
            Self::Executed { .. } => "executed",
            Self::Accepted(_) => "accepted",
            Self::CheckpointStable(_) => "checkpoint stable",
            Self::StateTransferred(_) => "state transferred",
            Self::ViewChangeStarted(_) => "view change started",
            Self::ViewEntered(_) => "view entered",
            Self::CertificateRejected(_) => "certificate rejected",
            Self::NewViewRejected(_) => "new view rejected",
            Self::Equivocated(_) => "equivocated",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::PrePrepared(_) => cite![Rule::PrePrepare],
            Self::Prepared(_) => cite![Rule::ByzantineQuorum, Rule::DistinctSenders],
            Self::Executed { .. } => cite![Rule::CommitPhase, Rule::ByzantineQuorum],
            Self::Accepted(_) => cite![Rule::MatchingReplies, Rule::DistinctSenders],
            Self::CheckpointStable(_) | Self::StateTransferred(_) => cite![Rule::Checkpoint],
            Self::ViewChangeStarted(_) => cite![Rule::ViewChange],
            Self::ViewEntered(_) | Self::NewViewRejected(_) => cite![Rule::VerifyNewView],
            Self::CertificateRejected(_) => cite![Rule::VerifyCertificates],
            Self::Equivocated(_) => CitedRules::NONE,
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Executed { .. } | Self::Accepted(_))
    }
}
