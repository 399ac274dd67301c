//! Trace events. A traitor emits only [`Note::Equivocated`], so all others come from loyal nodes.

use faultscope_core::NodeId;
use serde::Serialize;

use super::message::Proposal;
use super::params::Rule;
use super::service::Sale;

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A replica made or accepted a proposal.
    #[note(name = "pre-prepared", cites(PrePrepare))]
    PrePrepared(Proposal),
    /// A replica has the pre-prepare and enough matching prepares.
    #[note(cites(ByzantineQuorum, DistinctSenders))]
    Prepared(Proposal),
    /// A replica executed a committed proposal.
    #[note(decision, cites(CommitPhase, ByzantineQuorum))]
    Executed {
        proposal: Proposal,
        /// The ticket sold, or `None` for a null or repeated request.
        ticket: Option<u64>,
    },
    /// A client has enough matching replies.
    #[note(decision, cites(MatchingReplies, DistinctSenders))]
    Accepted(Sale),
    /// A replica discarded its log up to this sequence number.
    #[note(cites(Checkpoint))]
    CheckpointStable(u64),
    /// A replica skipped to the stable checkpoint with this sequence number.
    #[note(cites(Checkpoint))]
    StateTransferred(u64),
    /// A replica asked to move to this view.
    #[note(cites(ViewChange))]
    ViewChangeStarted(u64),
    /// A replica entered this view.
    #[note(cites(VerifyNewView))]
    ViewEntered(u64),
    /// A replica ignored a message from this sender, because a proof had too few signatures.
    #[note(cites(VerifyCertificates))]
    CertificateRejected(NodeId),
    /// A replica ignored the start of this view, because it did not follow from the view changes.
    #[note(cites(VerifyNewView))]
    NewViewRejected(u64),
    /// A traitor proposed different requests for this sequence number.
    Equivocated(u64),
}
