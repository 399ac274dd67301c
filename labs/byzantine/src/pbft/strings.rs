//! Localised strings generated from `pbft.i18n`.

use faultscope_protocol::byzantine::pbft::{
    Command, Message, Note, Params, PeerTactic, ProofTactic, Proposal, Reply, ReplyTactic, Request,
    VoteTactic,
};

include!(concat!(env!("OUT_DIR"), "/pbft/pbft.rs"));

/// Formats a request as `(c1, 3)`, and the null request as `∅`. The id stands alone so that a name can replace it.
pub(super) fn digest(request: Option<Request>) -> String {
    request.map_or_else(|| "∅".to_owned(), |request| format!("({}, {})", request.client, request.timestamp))
}

/// Formats a proposal as `v0 #5 (c1, 3)`.
fn label(proposal: &Proposal) -> String {
    format!("v{} #{} {}", proposal.view, proposal.sequence, digest(proposal.request))
}
