//! Checkpoints (§4.3), state transfer and retransmission.
//!
//! The paper omits retransmission. Here a replica that makes no progress multicasts its status, and each peer
//! repeats those of its own messages that the replica may lack.

use std::sync::Arc;

use faultscope_core::NodeId;

use super::{Phase, Replica, Stage};
use crate::byzantine::pbft::message::{Message, StableCheckpoint, Status};
use crate::byzantine::pbft::note::Note;
use crate::byzantine::pbft::outbox::Outbox;
use crate::byzantine::pbft::service::Service;

impl Replica {
    pub(super) fn on_checkpoint(&mut self, from: NodeId, service: &Arc<Service>, out: &mut Outbox<'_>) {
        let is_repeated = self
            .checkpoints
            .iter()
            .any(|(sender, known)| *sender == from && known.executed == service.executed);
        if is_repeated || service.executed <= self.low_water_mark() {
            return;
        }
        if !self.is_in_window(service.executed, out.params) {
            return out.send(from, self.status());
        }
        self.checkpoints.push((from, Arc::clone(service)));
        let matching = self.checkpoints.iter().filter(|(_, known)| known == service);
        let signers: Vec<_> = matching.map(|&(sender, _)| sender).collect();
        if signers.len() >= out.params.quorum() {
            self.stabilize(&Arc::new(StableCheckpoint { service: Service::clone(service), signers }), out);
        }
    }

    pub(super) fn on_state(
        &mut self,
        from: NodeId,
        checkpoint: &Arc<StableCheckpoint>,
        out: &mut Outbox<'_>,
    ) {
        if checkpoint.is_valid(out.params) {
            self.stabilize(checkpoint, out);
        } else {
            out.notes.push(Note::CertificateRejected(from));
        }
    }

    /// Discards the log up to a valid checkpoint, and adopts its state if the replica is behind.
    pub(super) fn stabilize(&mut self, checkpoint: &Arc<StableCheckpoint>, out: &mut Outbox<'_>) {
        let stable = checkpoint.service.executed;
        if stable <= self.low_water_mark() {
            return;
        }
        self.stable = Arc::clone(checkpoint);
        self.slots.retain(|&sequence, _| sequence > stable);
        self.certificates.retain(|&sequence, _| sequence > stable);
        self.votes.retain(|vote| vote.proposal.sequence > stable);
        self.checkpoints.retain(|(_, service)| service.executed > stable);
        out.record(Note::CheckpointStable(stable));
        if self.service.executed < stable {
            self.service = checkpoint.service.clone();
            self.on_progress();
            out.record(Note::StateTransferred(stable));
        }
    }

    /// Returns whether the replica knows of unfinished work.
    pub(in crate::byzantine::pbft) fn is_waiting(&self) -> bool {
        self.is_changing_view
            || !self.pending.is_empty()
            || self.slots.values().any(|slot| slot.stage != Stage::Committed)
            || self.votes.iter().any(|vote| vote.proposal.sequence > self.service.executed)
    }

    fn status(&self) -> Message {
        let Self { view, is_changing_view, .. } = *self;
        // A new view repeats executed requests, and other replicas may need this one's commit for them.
        let unfinished = self.slots.values().find(|slot| slot.stage != Stage::Committed);
        let committed =
            unfinished.map_or(u64::MAX, |slot| slot.proposal.sequence - 1).min(self.service.executed);
        Message::Status(Status { view, is_changing_view, stable: self.low_water_mark(), committed })
    }

    pub(in crate::byzantine::pbft) fn send_status(&self, out: &mut Outbox<'_>) {
        out.multicast(&self.status());
        if let Some(change) = self.view_changes.get(&out.id).filter(|_| self.is_changing_view) {
            out.multicast(&Message::ViewChange(Arc::clone(change)));
        }
    }

    pub(super) fn on_status(&self, from: NodeId, status: Status, out: &mut Outbox<'_>) {
        let id = out.id;
        if status.stable < self.low_water_mark() {
            out.send(from, Message::State(Arc::clone(&self.stable)));
        }
        // A checkpoint beyond the peer's window would only provoke another status.
        for (sender, service) in &self.checkpoints {
            if *sender == id && out.params.is_in_window(service.executed, status.stable) {
                out.send(from, Message::Checkpoint(Arc::clone(service)));
            }
        }
        let next_view = status.view + u64::from(!status.is_changing_view);
        if let Some(new_view) = self.new_view.as_ref().filter(|new_view| new_view.view >= next_view) {
            out.send(from, Message::NewView(Arc::clone(new_view)));
        }
        for proposal in self.slots.values().map(|slot| slot.proposal) {
            if proposal.view >= status.view && proposal.sequence > status.committed {
                let first =
                    if out.is_primary(proposal.view) { Message::PrePrepare } else { Message::Prepare };
                out.send(from, first(proposal));
                if self.voters(Phase::Commit, proposal).any(|voter| voter == id) {
                    out.send(from, Message::Commit(proposal));
                }
            }
        }
    }
}
