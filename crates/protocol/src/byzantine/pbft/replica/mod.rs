//! A loyal replica, and its normal-case operation (§4.2).

mod recovery;
mod view_change;

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use serde::Serialize;

use super::message::{Certificate, Message, NewView, Proposal, StableCheckpoint, ViewChange};
use super::note::Note;
use super::outbox::Outbox;
use super::params::{Params, Rule};
use super::service::{Request, Service};

/// A round of voting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Phase {
    /// Orders requests within a view.
    Prepare,
    /// Preserves that order across views.
    Commit,
}

/// A prepare or commit in a replica's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Vote {
    /// The kind of message.
    pub phase: Phase,
    /// The sender, which may be the replica itself.
    pub from: NodeId,
    /// What it voted for.
    pub proposal: Proposal,
}

/// How far a proposal has got at one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stage {
    /// The replica is collecting prepares.
    PrePrepared,
    /// The replica is collecting commits.
    Prepared,
    /// The request executes once all earlier ones have.
    Committed,
}

/// A proposal that a replica has accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Slot {
    /// The proposal.
    pub proposal: Proposal,
    /// Its progress.
    pub stage: Stage,
}

/// The state of a replica. The log covers only the sequence numbers between the water marks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The current view, or the one that the replica is moving to.
    pub view: u64,
    /// Whether the replica is waiting for `view` to start.
    pub is_changing_view: bool,
    /// The replicated state.
    pub service: Service,
    /// The latest unexecuted request of each client, in order of arrival.
    pub pending: Vec<Request>,
    /// The proposals of the last view entered, by sequence number.
    pub slots: VecMap<u64, Slot>,
    /// For each phase, sender and sequence number, the first vote of its highest view.
    pub votes: Vec<Vote>,
    /// The latest stable checkpoint, which is the low water mark.
    pub stable: Arc<StableCheckpoint>,
    /// The highest view change of each replica.
    pub view_changes: VecMap<NodeId, Arc<ViewChange>>,
    certificates: VecMap<u64, Certificate>,
    checkpoints: Vec<(NodeId, Arc<Service>)>,
    new_view: Option<Arc<NewView>>,
    views_without_progress: u8,
}

impl Replica {
    /// Returns the senders of the votes that match `proposal`, in order of arrival.
    pub fn voters(&self, phase: Phase, proposal: Proposal) -> impl Iterator<Item = NodeId> {
        let matching = self.votes.iter().filter(move |vote| vote.phase == phase && vote.proposal == proposal);
        matching.map(|vote| vote.from)
    }

    /// Returns the sequence number of the stable checkpoint.
    pub fn low_water_mark(&self) -> u64 {
        self.stable.service.executed
    }

    fn is_in_window(&self, sequence: u64, params: &Params) -> bool {
        params.is_in_window(sequence, self.low_water_mark())
    }

    pub(super) const fn is_active_in(&self, view: u64) -> bool {
        self.view == view && !self.is_changing_view
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, out: &mut Outbox<'_>) {
        match message {
            Message::Request(request) => self.on_request(from, request, out),
            Message::PrePrepare(proposal) if from == out.params.primary(proposal.view) => {
                self.accept(proposal, out);
            }
            Message::Prepare(proposal) if from != out.params.primary(proposal.view) => {
                self.on_vote(Vote { phase: Phase::Prepare, from, proposal }, out);
            }
            Message::Commit(proposal) => self.on_vote(Vote { phase: Phase::Commit, from, proposal }, out),
            Message::Checkpoint(service) => self.on_checkpoint(from, &service, out),
            Message::ViewChange(change) => self.on_view_change(change, out),
            Message::NewView(new_view) => self.on_new_view(new_view, out),
            Message::Status(status) => self.on_status(from, status, out),
            Message::State(checkpoint) => self.on_state(from, &checkpoint, out),
            Message::PrePrepare(_) | Message::Prepare(_) | Message::Reply { .. } => {}
        }
        self.propose_and_execute(out);
    }

    fn on_request(&mut self, from: NodeId, request: Request, out: &mut Outbox<'_>) {
        if let Some(sale) = self.service.result(request) {
            return out.send(request.client, Message::Reply { view: self.view, sale });
        }
        self.await_request(request);
        if from.is_client() && !out.is_primary(self.view) {
            out.send(out.params.primary(self.view), Message::Request(request));
        }
    }

    fn await_request(&mut self, request: Request) {
        match self.pending.iter_mut().find(|known| known.client == request.client) {
            Some(known) => *known = request.max(*known),
            None if self.service.result(request).is_none() => self.pending.push(request),
            None => {}
        }
    }

    fn propose_and_execute(&mut self, out: &mut Outbox<'_>) {
        loop {
            if let Some(&Slot { proposal, stage: Stage::Committed }) =
                self.slots.get(&(self.service.executed + 1))
            {
                self.execute(proposal, out);
            } else if let Some(proposal) = self.next_proposal(out) {
                out.multicast(&Message::PrePrepare(proposal));
                self.accept(proposal, out);
            } else {
                return;
            }
        }
    }

    fn next_proposal(&self, out: &Outbox<'_>) -> Option<Proposal> {
        let sequence = self.slots.last_key_value().map_or(self.low_water_mark(), |(&last, _)| last) + 1;
        if self.is_changing_view || !out.is_primary(self.view) || !self.is_in_window(sequence, out.params) {
            return None;
        }
        let is_new =
            |request: &Option<Request>| self.slots.values().all(|slot| slot.proposal.request != *request);
        let request = self.pending.iter().copied().map(Some).find(is_new)?;
        Some(Proposal { view: self.view, sequence, request })
    }

    /// Logs a pre-prepare, if it is the first for its sequence number in the current view.
    fn accept(&mut self, proposal: Proposal, out: &mut Outbox<'_>) {
        let Proposal { view, sequence, request } = proposal;
        if !self.is_active_in(view)
            || !self.is_in_window(sequence, out.params)
            || self.slots.contains_key(&sequence)
        {
            return;
        }
        self.slots.insert(sequence, Slot { proposal, stage: Stage::PrePrepared });
        out.record(Note::PrePrepared(proposal));
        if let Some(request) = request {
            self.await_request(request);
        }
        if !out.is_primary(view) {
            out.multicast(&Message::Prepare(proposal));
            self.log_vote(Vote { phase: Phase::Prepare, from: out.id, proposal }, out.params);
        }
        self.advance(sequence, out);
    }

    /// Keeps votes of later views too, because they can overtake the new-view message.
    fn on_vote(&mut self, vote: Vote, out: &mut Outbox<'_>) {
        if vote.proposal.view >= self.view && self.is_in_window(vote.proposal.sequence, out.params) {
            self.log_vote(vote, out.params);
            self.advance(vote.proposal.sequence, out);
        }
    }

    fn log_vote(&mut self, vote: Vote, params: &Params) {
        let key = |vote: &Vote| (vote.proposal.sequence, vote.from, vote.phase);
        self.votes.retain(|old| old.proposal.view >= vote.proposal.view || key(old) != key(&vote));
        if self.votes.iter().filter(|old| key(old) == key(&vote)).count() < params.votes_per_sender() {
            self.votes.push(vote);
        }
    }

    /// Moves a slot to the furthest stage that its votes allow.
    fn advance(&mut self, sequence: u64, out: &mut Outbox<'_>) {
        let slot = self.slots.get(&sequence).filter(|_| !self.is_changing_view);
        let Some(&Slot { proposal, mut stage }) = slot else { return };
        let (quorum, has_commit_phase) = (out.params.quorum(), out.params.is_enabled(Rule::CommitPhase));
        // The pre-prepare is the primary's vote.
        let signers = || {
            std::iter::once(out.params.primary(proposal.view)).chain(self.voters(Phase::Prepare, proposal))
        };
        if stage == Stage::PrePrepared && signers().count() >= quorum {
            stage = Stage::Prepared;
            let signers = signers().collect();
            self.certificates.insert(sequence, Certificate { proposal, signers });
            out.record(Note::Prepared(proposal));
            if has_commit_phase {
                out.multicast(&Message::Commit(proposal));
                self.log_vote(Vote { phase: Phase::Commit, from: out.id, proposal }, out.params);
            }
        }
        if stage == Stage::Prepared
            && (!has_commit_phase || self.voters(Phase::Commit, proposal).count() >= quorum)
        {
            stage = Stage::Committed;
        }
        self.slots.insert(sequence, Slot { proposal, stage });
    }

    fn execute(&mut self, proposal: Proposal, out: &mut Outbox<'_>) {
        let sale = self.service.execute(proposal.request);
        out.record(Note::Executed { proposal, ticket: sale.map(|sale| sale.ticket) });
        if let Some(sale) = sale {
            out.send(sale.request.client, Message::Reply { view: self.view, sale });
            self.on_progress();
        }
        if proposal.sequence.is_multiple_of(out.params.checkpoint_interval) {
            let service = Arc::new(self.service.clone());
            self.on_checkpoint(out.id, &service, out);
            out.multicast(&Message::Checkpoint(service));
        }
    }

    fn on_progress(&mut self) {
        self.pending.retain(|&request| self.service.result(request).is_none());
        self.views_without_progress = 0;
    }
}
