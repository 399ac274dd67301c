//! Messages and the certificates that they carry.
//!
//! A list of signers stands for their signed messages. No node lists another whose message it has not seen.

use std::sync::Arc;

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use super::service::{Request, Sale, Service};

/// The assignment of a sequence number to a request, within one view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Proposal {
    /// The view, from 0.
    pub view: u64,
    /// The sequence number, from 1.
    pub sequence: u64,
    /// The request, or `None` for the null request.
    pub request: Option<Request>,
}

/// The proof that a proposal was prepared.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Certificate {
    /// The proposal.
    pub proposal: Proposal,
    /// The senders of the pre-prepare and of the matching prepares.
    pub signers: Arc<[NodeId]>,
}

/// A state of the service, with the proof that a quorum reached it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct StableCheckpoint {
    /// The state.
    pub service: Service,
    /// The senders of the matching checkpoint messages. The initial state needs none.
    pub signers: Vec<NodeId>,
}

/// A replica's signed request to move to another view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct ViewChange {
    /// The view to move to.
    pub view: u64,
    /// The signer.
    pub replica: NodeId,
    /// The signer's latest stable checkpoint.
    pub checkpoint: Arc<StableCheckpoint>,
    /// The signer's latest certificate for each sequence number after the checkpoint.
    pub prepared: Vec<Certificate>,
}

/// The start of a view, signed by its primary. Any replica may forward it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct NewView {
    /// The view.
    pub view: u64,
    /// The view changes of a quorum: V in the paper.
    pub view_changes: Vec<Arc<ViewChange>>,
    /// The pre-prepares that follow from them: O in the paper.
    pub proposals: Vec<Proposal>,
}

impl NewView {
    /// Proposes, for each sequence number between the latest checkpoint and the last certificate, the request
    /// that was prepared in the highest view, or else the null request (§4.4).
    pub fn new(view: u64, view_changes: Vec<Arc<ViewChange>>) -> Self {
        let prepared = || view_changes.iter().flat_map(|change| &change.prepared).map(|proof| proof.proposal);
        let stable = view_changes.iter().map(|change| change.checkpoint.service.executed).max().unwrap_or(0);
        let last = prepared().map(|proposal| proposal.sequence).max().unwrap_or(0);
        let propose = |sequence| {
            let latest = prepared().filter(|old| old.sequence == sequence).max_by_key(|old| old.view);
            Proposal { view, sequence, request: latest.and_then(|old| old.request) }
        };
        Self { view, proposals: (stable + 1..=last).map(propose).collect(), view_changes }
    }
}

/// How far a replica has got, from which its peers infer what it has missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Status {
    /// The replica's view.
    pub view: u64,
    /// Whether it is waiting for that view to start.
    pub is_changing_view: bool,
    /// The sequence number of its stable checkpoint.
    pub stable: u64,
    /// The sequence number up to which it needs no more votes in this view.
    pub committed: u64,
}

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// A client's request, which a backup may have relayed.
    Request(Request),
    /// The primary's proposal.
    PrePrepare(Proposal),
    /// A backup has accepted the proposal.
    Prepare(Proposal),
    /// A replica is prepared.
    Commit(Proposal),
    /// A replica has executed a request.
    #[message(reply)]
    Reply {
        /// The replica's view, from which the client learns the primary.
        view: u64,
        /// The result.
        sale: Sale,
    },
    /// A replica has reached this state.
    Checkpoint(Arc<Service>),
    /// A replica has left its view.
    ViewChange(Arc<ViewChange>),
    /// A view has started.
    NewView(Arc<NewView>),
    /// A replica is making no progress, and asks for retransmissions.
    Status(Status),
    /// A state transfer to a replica that is behind.
    #[message(reply)]
    State(Arc<StableCheckpoint>),
}
