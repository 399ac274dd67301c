//! The checks that a replica applies to the proofs in a message.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;

use super::message::{Certificate, NewView, StableCheckpoint, ViewChange};
use super::params::{Params, Rule};

fn is_quorum(signers: &[NodeId], params: &Params) -> bool {
    let distinct: VecSet<_> = signers.iter().copied().collect();
    let count = if params.is_enabled(Rule::DistinctSenders) { distinct.len() } else { signers.len() };
    count >= params.quorum() || !params.is_enabled(Rule::VerifyCertificates)
}

impl StableCheckpoint {
    pub(super) fn is_valid(&self, params: &Params) -> bool {
        self.service.executed == 0 || is_quorum(&self.signers, params)
    }
}

impl ViewChange {
    pub(super) fn is_valid(&self, params: &Params) -> bool {
        let is_proven =
            |proof: &Certificate| proof.proposal.view < self.view && is_quorum(&proof.signers, params);
        self.checkpoint.is_valid(params) && self.prepared.iter().all(is_proven)
    }
}

impl NewView {
    pub(super) fn is_valid(&self, params: &Params) -> bool {
        let signers: Vec<_> = self.view_changes.iter().map(|change| change.replica).collect();
        is_quorum(&signers, params)
            && self.view_changes.iter().all(|change| change.view == self.view && change.is_valid(params))
            && (!params.is_enabled(Rule::VerifyNewView)
                || self.proposals == Self::new(self.view, self.view_changes.clone()).proposals)
    }
}
