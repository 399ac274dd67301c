//! A traitor, which runs a loyal replica and tampers with its input and output.
//!
//! It never forges a signature: it proposes only requests that it has received, and alters only what it signs itself.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;

use super::command::{Command, PeerTactic, ProofTactic, Reply, ReplyTactic, VoteTactic};
use super::message::{Certificate, Message, NewView, Proposal, StableCheckpoint, ViewChange};
use super::note::Note;
use super::outbox::Outbox;
use super::params::Rule;
use super::replica::Replica;
use super::service::{Request, Sale, Service};

/// The result in every false reply, so that those of several traitors match.
const FALSE_TICKET: u64 = 1;

/// A traitor's tactics, and the requests that it needs for them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Traitor {
    /// Whether it keeps choosing random tactics.
    pub is_random: bool,
    /// What it tells each replica. The default is the truth.
    pub peers: VecMap<NodeId, PeerTactic>,
    /// How it votes.
    pub votes: VoteTactic,
    /// How it answers clients.
    pub replies: ReplyTactic,
    /// What it claims about the past.
    pub proofs: ProofTactic,
    /// The latest timestamp of each client, by which it recognises a retransmission.
    timestamps: VecMap<NodeId, u64>,
    /// The requests that wait for a competing one.
    held: Vec<Request>,
    /// The requests that competed last, starting with the one in its own log.
    competing: Vec<Request>,
}

impl Traitor {
    pub(super) fn new(is_random: bool) -> Self {
        Self { is_random, ..Self::default() }
    }

    /// Returns what the traitor tells `peer`.
    pub fn tactic(&self, peer: NodeId) -> PeerTactic {
        self.peers.get(&peer).copied().unwrap_or_default()
    }

    pub(super) fn on_command(&mut self, command: Command, out: &mut Outbox<'_>) -> Reply {
        match command {
            Command::Buy => return Reply::WrongRole,
            Command::Tell(peer, tactic) => _ = self.peers.insert(peer, tactic),
            Command::Votes(tactic) => self.votes = tactic,
            Command::Replies(tactic) => self.replies = tactic,
            Command::Proofs(tactic) => self.proofs = tactic,
            Command::Silence => {
                self.peers = out.peers().map(|peer| (peer, PeerTactic::Nothing)).collect();
                self.replies = ReplyTactic::Withhold;
            }
            Command::Cooperate | Command::Randomize => *self = Self::default(),
        }
        self.is_random = command == Command::Randomize;
        out.must_persist = true;
        Reply::Done
    }

    /// Chooses new tactics. `choose` returns a random number below its argument.
    pub(super) fn randomize(
        &mut self,
        clients: &[NodeId],
        choose: &mut dyn FnMut(usize) -> usize,
        out: &Outbox<'_>,
    ) {
        let mut options = vec![PeerTactic::Truth, PeerTactic::Nothing];
        options.extend(clients.iter().chain(clients).copied().map(PeerTactic::Propose));
        self.peers = out.peers().map(|peer| (peer, options[choose(options.len())])).collect();
        self.votes = [VoteTactic::Send, VoteTactic::Withhold, VoteTactic::Repeat][choose(3)];
        self.replies = [ReplyTactic::Send, ReplyTactic::Withhold, ReplyTactic::Lie][choose(3)];
        self.proofs = [ProofTactic::Send, ProofTactic::Withhold, ProofTactic::Lie][choose(3)];
    }

    pub(super) fn on_message(
        &mut self,
        replica: &mut Replica,
        from: NodeId,
        message: &Message,
        out: &mut Outbox<'_>,
    ) {
        let input = match *message {
            Message::Request(request) if out.is_primary(replica.view) => {
                self.collect(request).map(Message::Request)
            }
            _ => Some(message.clone()),
        };
        if let Some(input) = input {
            replica.on_message(from, input, out);
        }
        self.tamper(out);
        match message {
            Message::PrePrepare(proposal) | Message::Prepare(proposal) => self.agree(from, *proposal, out),
            Message::NewView(new_view) => {
                new_view.proposals.iter().for_each(|&proposal| self.agree(from, proposal, out));
            }
            _ => {}
        }
        if let Message::Request(request) | Message::PrePrepare(Proposal { request: Some(request), .. }) =
            *message
            && self.replies == ReplyTactic::Lie
        {
            let sale = Sale { request, ticket: FALSE_TICKET };
            self.send(request.client, &Message::Reply { view: replica.view, sale }, out);
        }
    }

    /// Holds requests until there is one from each client that the tactics name, and then returns the one that most
    /// backups will hear of. The other clients must retransmit, and a retransmission is never held.
    fn collect(&mut self, request: Request) -> Option<Request> {
        self.held.retain(|held| held.client != request.client);
        if self.timestamps.insert(request.client, request.timestamp) >= Some(request.timestamp) {
            return Some(request);
        }
        self.held.push(request);
        let is_missing = |tactic: &PeerTactic| matches!(tactic, PeerTactic::Propose(client) if self.held.iter().all(|held| held.client != *client));
        if self.peers.values().any(is_missing) {
            return None;
        }
        let audience = |held: &Request| {
            self.peers.values().filter(|&&tactic| tactic == PeerTactic::Propose(held.client)).count()
        };
        let chosen = self.held.iter().copied().max_by_key(audience)?;
        self.competing = std::mem::take(&mut self.held);
        self.competing.insert(0, chosen);
        Some(chosen)
    }

    /// Sends a loyal replica votes for the proposal that it has accepted.
    fn agree(&self, peer: NodeId, proposal: Proposal, out: &mut Outbox<'_>) {
        if out.params.is_traitor(peer) {
            return;
        }
        if !out.is_primary(proposal.view) {
            self.send(peer, &Message::Prepare(proposal), out);
        }
        if out.params.is_enabled(Rule::CommitPhase) {
            self.send(peer, &Message::Commit(proposal), out);
        }
    }

    fn send(&self, to: NodeId, message: &Message, out: &mut Outbox<'_>) {
        let copies = match (message, self.votes) {
            _ if self.tactic(to) == PeerTactic::Nothing => 0,
            (Message::Commit(_), VoteTactic::Withhold) => 0,
            (Message::Prepare(_) | Message::Commit(_) | Message::Reply { .. }, VoteTactic::Repeat) => {
                out.params.quorum()
            }
            _ => 1,
        };
        for _ in 0..copies {
            out.send(to, message.clone());
        }
    }

    /// Replaces the output of the loyal replica.
    pub(super) fn tamper(&self, out: &mut Outbox<'_>) {
        for (to, message) in std::mem::take(&mut out.messages) {
            if let Some(message) = self.alter(to, message, out) {
                self.send(to, &message, out);
            }
        }
        let proposals = out.messages.iter().filter_map(|(_, message)| match message {
            Message::PrePrepare(proposal) => Some(proposal),
            _ => None,
        });
        let conflict =
            proposals.clone().find(|a| proposals.clone().any(|b| a.sequence == b.sequence && *a != b));
        out.notes = conflict.map(|proposal| Note::Equivocated(proposal.sequence)).into_iter().collect();
    }

    fn alter(&self, to: NodeId, message: Message, out: &Outbox<'_>) -> Option<Message> {
        let falsify = |service: &Service| Service { sold: 0, ..service.clone() };
        let is_lying = self.proofs == ProofTactic::Lie;
        Some(match message {
            Message::PrePrepare(proposal) if proposal.request.as_ref() == self.competing.first() => {
                let named = self
                    .competing
                    .iter()
                    .find(|request| self.tactic(to) == PeerTactic::Propose(request.client));
                Message::PrePrepare(Proposal { request: named.copied().or(proposal.request), ..proposal })
            }
            // Loyal replicas get their votes from `agree`.
            Message::Prepare(_) | Message::Commit(_) if !out.params.is_traitor(to) => return None,
            Message::Reply { .. } if self.replies != ReplyTactic::Send => return None,
            Message::Checkpoint(service) if is_lying => Message::Checkpoint(Arc::new(falsify(&service))),
            Message::State(stable) if is_lying => Message::State(Arc::new(StableCheckpoint {
                service: falsify(&stable.service),
                signers: vec![out.id],
            })),
            Message::ViewChange(change) => Message::ViewChange(self.alter_view_change(&change)),
            Message::NewView(new_view) if out.is_primary(new_view.view) => {
                Message::NewView(Arc::new(self.alter_new_view(NewView::clone(&new_view), out.id)))
            }
            message => message,
        })
    }

    fn alter_view_change(&self, change: &ViewChange) -> Arc<ViewChange> {
        let mut change = change.clone();
        match self.proofs {
            ProofTactic::Send => {}
            ProofTactic::Withhold => change.prepared.clear(),
            ProofTactic::Lie => {
                for proof in &mut change.prepared {
                    let proposal = Proposal { view: change.view - 1, request: None, ..proof.proposal };
                    *proof = Certificate { proposal, signers: Arc::new([change.replica]) };
                }
            }
        }
        Arc::new(change)
    }

    fn alter_new_view(&self, mut new_view: NewView, id: NodeId) -> NewView {
        if self.proofs == ProofTactic::Lie {
            new_view.proposals.iter_mut().for_each(|proposal| proposal.request = None);
            return new_view;
        }
        for change in new_view.view_changes.iter_mut().filter(|change| change.replica == id) {
            *change = self.alter_view_change(change);
        }
        NewView::new(new_view.view, new_view.view_changes)
    }
}
