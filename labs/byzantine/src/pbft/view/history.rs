//! The latest rounds, which outlast the replicas' logs. A round is one sequence number in one view, or a view change.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{
    Message, NewView, Note, PbftNode, Phase, Proposal, ReceivedReply, Replica, Request, Slot, Stage,
};

use crate::pbft::{Step, World};

pub(super) const MAX_ROUNDS: usize = 4;

/// A view and a sequence number. Sequence number 0 stands for the change to that view.
pub(super) type RoundId = (u64, u64);

/// A column of the diagram.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Column {
    Request,
    PrePrepare,
    Prepare,
    Commit,
    Reply,
    Timeout,
    ViewChange,
    NewView,
}

/// A message as the diagram shows it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Arrow {
    pub(super) column: Column,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The client whose request the message is about.
    pub(super) buyer: Option<NodeId>,
}

impl Arrow {
    /// Returns `None` for routine traffic.
    pub(super) fn new(from: NodeId, to: NodeId, message: &Message) -> Option<Self> {
        let (column, buyer) = match message {
            Message::Request(request) => (Column::Request, Some(request.client)),
            Message::PrePrepare(proposal) => (Column::PrePrepare, buyer(*proposal)),
            Message::Prepare(proposal) => (Column::Prepare, buyer(*proposal)),
            Message::Commit(proposal) => (Column::Commit, buyer(*proposal)),
            Message::Reply { .. } => (Column::Reply, Some(to)),
            Message::ViewChange(change) => {
                (Column::ViewChange, change.prepared.last().and_then(|proof| buyer(proof.proposal)))
            }
            Message::NewView(start) => (Column::NewView, start.proposals.last().copied().and_then(buyer)),
            Message::Checkpoint(_) | Message::Status(_) | Message::State(_) => return None,
        };
        Some(Self { column, from, to, buyer })
    }
}

/// Returns the client whose request is proposed.
pub(super) fn buyer(proposal: Proposal) -> Option<NodeId> {
    proposal.request.map(|request| request.client)
}

/// Returns whether a client is still waiting for the result of `request`.
pub(super) fn is_awaited(world: World<'_>, request: Request) -> bool {
    let client = world.node(request.client).and_then(|node| node.machine()?.client());
    client.is_some_and(|client| client.timestamp == request.timestamp && !client.operations.is_empty())
}

/// Returns a node's position among the replicas, or among the clients.
pub(super) fn index(id: NodeId) -> usize {
    usize::from(id.number()) - 1
}

/// One loyal replica's part in a round.
#[derive(Clone, Default)]
pub(super) struct Lane {
    pub(super) slot: Option<Slot>,
    /// The senders of matching prepares and of matching commits. In a view change, the first are its supporters.
    pub(super) voters: [Vec<NodeId>; 2],
    /// The ticket that the replica sold.
    pub(super) ticket: Option<u64>,
    /// The prepared proposals in the replica's view change, once it has sent one.
    pub(super) reported: Option<Vec<Proposal>>,
    /// Whether the replica accepted the new view, once it has checked it.
    pub(super) has_entered: Option<bool>,
}

/// One client's part in a round.
#[derive(Clone, Default)]
pub(super) struct Purchase {
    request: Option<Request>,
    pub(super) replies: Vec<ReceivedReply>,
    pub(super) ticket: Option<u64>,
}

#[derive(Clone, Default)]
pub(super) struct Round {
    pub(super) id: RoundId,
    /// A time at which a change of tactics still affects the proposals.
    pub(super) started_us: u64,
    pub(super) is_proposed: bool,
    /// The delivered messages, without repetitions.
    pub(super) arrows: Vec<Arrow>,
    pub(super) lanes: [Lane; 7],
    pub(super) purchases: [Purchase; 2],
    pub(super) new_view: Option<Arc<NewView>>,
}

impl Round {
    pub(super) const fn is_view_change(&self) -> bool {
        self.id.1 == 0
    }

    /// Counts the loyal replicas that have reached `stage`.
    pub(super) fn count(&self, stage: Stage) -> usize {
        self.lanes.iter().filter(|lane| lane.slot.is_some_and(|slot| slot.stage >= stage)).count()
    }

    /// Returns whether two loyal replicas have reached `stage` with different requests.
    pub(super) fn is_disputed(&self, stage: Stage) -> bool {
        let slots = self.lanes.iter().filter_map(|lane| lane.slot).filter(|slot| slot.stage >= stage);
        let mut requests = slots.map(|slot| slot.proposal.request);
        requests.next().is_some_and(|first| requests.any(|other| other != first))
    }

    pub(super) fn includes(&self, message: &Message) -> bool {
        let has = |request: Request| self.purchases[index(request.client)].request == Some(request);
        match message {
            Message::Request(request) => has(*request),
            Message::Reply { sale, .. } => has(sale.request),
            _ => round_id(message) == Some(self.id),
        }
    }

    /// Returns whether the diagram may move on to another round.
    fn is_finished(&self, world: World<'_>) -> bool {
        if self.is_view_change() {
            return self.lanes.iter().all(|lane| lane.reported.is_none() || lane.has_entered.is_some());
        }
        self.purchases.iter().any(|purchase| purchase.ticket.is_some())
            || !self
                .purchases
                .iter()
                .filter_map(|purchase| purchase.request)
                .any(|request| is_awaited(world, request))
    }

    fn add_request(&mut self, request: Request) {
        let purchase = &mut self.purchases[index(request.client)];
        if purchase.request != Some(request) {
            *purchase = Purchase { request: Some(request), ..Purchase::default() };
        }
    }

    /// Copies a replica's tallies, for as long as it keeps them.
    fn observe(&mut self, id: NodeId, replica: &Replica) {
        let ((view, sequence), lane) = (self.id, &mut self.lanes[index(id)]);
        if sequence == 0 {
            for change in replica.view_changes.values().filter(|change| change.view == view) {
                if !lane.voters[0].contains(&change.replica) {
                    lane.voters[0].push(change.replica);
                }
                if change.replica == id {
                    lane.reported = Some(change.prepared.iter().map(|proof| proof.proposal).collect());
                }
            }
        } else if let Some(&slot) = replica.slots.get(&sequence).filter(|slot| slot.proposal.view == view) {
            lane.slot = Some(slot);
            for (voters, phase) in lane.voters.iter_mut().zip([Phase::Prepare, Phase::Commit]) {
                voters.clear();
                voters.extend(replica.voters(phase, slot.proposal));
            }
        }
    }
}

fn round_id(message: &Message) -> Option<RoundId> {
    match message {
        Message::PrePrepare(proposal) | Message::Prepare(proposal) | Message::Commit(proposal) => {
            Some((proposal.view, proposal.sequence))
        }
        Message::ViewChange(change) => Some((change.view, 0)),
        Message::NewView(start) => Some((start.view, 0)),
        _ => None,
    }
}

#[derive(Clone)]
pub(super) struct Rounds {
    /// The oldest is first.
    pub(super) recent: Vec<Round>,
    /// The index of the round to show. Rounds overlap, so the diagram follows one until it has finished.
    current: usize,
    /// The highest round with a proposal.
    last_proposed: RoundId,
    /// The first round since the latest command and view change in which the primary proposed different requests.
    disputed: Option<RoundId>,
}

impl Default for Rounds {
    fn default() -> Self {
        let first = Round { id: (0, 1), ..Round::default() };
        Self { recent: vec![first], current: 0, last_proposed: (0, 0), disputed: None }
    }
}

impl Rounds {
    pub(super) fn current(&self) -> &Round {
        &self.recent[self.current]
    }

    /// Returns the round that the diagram shows by default. Once every client has its answer, it returns to the round in
    /// which the primary lied, if any.
    pub(super) fn shown(&self, world: World<'_>) -> &Round {
        let mut clients = world.clients().filter_map(|node| node.machine()?.client());
        if clients.any(|client| !client.operations.is_empty()) {
            return self.current();
        }
        self.recent.iter().find(|round| Some(round.id) == self.disputed).unwrap_or(self.current())
    }

    /// Returns the index of a round, which it adds if necessary.
    fn open(&mut self, id: RoundId, at_us: u64) -> usize {
        self.recent.iter().position(|round| round.id == id).unwrap_or_else(|| {
            if self.recent.len() == MAX_ROUNDS {
                self.recent.remove(usize::from(self.current == 0));
                self.current = self.current.saturating_sub(1);
            }
            self.recent.push(Round { id, started_us: at_us.saturating_sub(1), ..Round::default() });
            self.recent.len() - 1
        })
    }

    fn propose(&mut self, proposal: Proposal, at_us: u64) -> usize {
        let at = self.open((proposal.view, proposal.sequence), at_us);
        let round = &mut self.recent[at];
        self.last_proposed = self.last_proposed.max(round.id);
        round.is_proposed = true;
        proposal.request.into_iter().for_each(|request| round.add_request(request));
        at
    }

    /// A purchase or a change of tactics belongs to the next sequence number.
    fn on_command(&mut self, world: World<'_>, step: Step<'_>) {
        self.disputed = None;
        let is_finished = self.current().is_finished(world);
        if !is_finished && self.current().is_proposed && step.sent.is_empty() {
            return;
        }
        let at = self.open((self.last_proposed.0, self.last_proposed.1 + 1), step.at_us);
        self.recent[at].started_us = step.at_us;
        if is_finished {
            self.current = at;
        }
        for message in step.sent() {
            if let Message::Request(request) = *message.body {
                self.recent[at].add_request(request);
            }
        }
    }

    fn on_note(&mut self, note: Note, id: NodeId, replica: &Replica, at_us: u64) {
        let at = match note {
            Note::PrePrepared(proposal) | Note::Prepared(proposal) | Note::Executed { proposal, .. } => {
                self.propose(proposal, at_us)
            }
            Note::ViewChangeStarted(view) | Note::ViewEntered(view) | Note::NewViewRejected(view) => {
                self.open((view, 0), at_us)
            }
            _ => return,
        };
        let is_overtaken = self.current().is_view_change() || self.current().id.0 < replica.view;
        self.recent[at].observe(id, replica);
        if matches!(note, Note::PrePrepared(_)) && self.recent[at].is_disputed(Stage::PrePrepared) {
            self.disputed.get_or_insert(self.recent[at].id);
        }
        let lane = &mut self.recent[at].lanes[index(id)];
        match note {
            Note::ViewChangeStarted(_) => self.current = at,
            Note::Prepared(_) if is_overtaken => self.current = at,
            Note::Executed { proposal, ticket } => {
                lane.slot = Some(Slot { proposal, stage: Stage::Committed });
                lane.ticket = ticket;
            }
            Note::ViewEntered(_) => {
                lane.has_entered = Some(true);
                self.disputed = None;
            }
            Note::NewViewRejected(_) => lane.has_entered = Some(false),
            _ => {}
        }
    }

    fn on_delivery(&mut self, world: World<'_>, step: Step<'_>, node: &PbftNode) -> Option<()> {
        let message = step.delivered()?;
        let arrow = Arrow::new(step.from?, step.node?, message)?;
        let at = self.recent.iter().rposition(|round| round.includes(message))?;
        let round = &mut self.recent[at];
        // A request that lost its round will get another.
        if arrow.column == Column::Request && round.is_finished(world) {
            return None;
        }
        match (node, message) {
            // The last commit can complete a checkpoint, which discards the tally in the same step.
            (_, Message::Commit(_)) if step.notes().any(|note| matches!(note, Note::CheckpointStable(_))) => {
                round.lanes[index(arrow.to)].voters[Phase::Commit as usize].push(arrow.from);
            }
            (PbftNode::Replica(replica, None), _) => round.observe(arrow.to, replica),
            (PbftNode::Client(client), Message::Reply { sale, .. }) => {
                let purchase = &mut round.purchases[index(arrow.to)];
                if client.timestamp == sale.request.timestamp {
                    purchase.replies.clone_from(&client.replies);
                }
                if step.notes().any(|note| matches!(note, Note::Accepted(_))) {
                    purchase.ticket = client.ticket;
                    self.current = at;
                }
            }
            _ => {}
        }
        if !round.arrows.contains(&arrow) {
            round.arrows.push(arrow);
            if at != self.current && !round.is_finished(world) && self.current().is_finished(world) {
                let view = self.recent[at].id.0;
                self.current =
                    self.recent.iter().position(|round| round.id.0 == view && !round.is_finished(world))?;
            }
        }
        Some(())
    }
}

impl History<PbftNode> for Rounds {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some((id, node)) = step.node.and_then(|id| Some((id, world.node(id)?.machine()?))) else {
            return;
        };
        if step.command().is_some() {
            self.on_command(world, step);
        }
        if let Some(replica) = node.replica() {
            step.notes().for_each(|&note| self.on_note(note, id, replica, step.at_us));
        }
        for message in step.sent() {
            match message.body {
                Message::PrePrepare(proposal) if (proposal.view, proposal.sequence) >= self.last_proposed => {
                    self.propose(*proposal, step.at_us);
                }
                Message::NewView(start) => {
                    let at = self.open((start.view, 0), step.at_us);
                    self.recent[at].new_view = Some(Arc::clone(start));
                }
                _ => {}
            }
        }
        self.on_delivery(world, step, node);
    }
}
