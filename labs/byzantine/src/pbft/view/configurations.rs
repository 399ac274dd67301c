//! The configurations of a run that the user schedules, and which clients can still get the first ticket from each.
//!
//! Outcomes are found by running the protocol on copies of the world. There are infinitely many schedules, so only
//! two things are varied: how many views time out first, and whose certificate their view changes miss.

use std::sync::{Arc, OnceLock};

use faultscope_core::DisabledRules;
use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{Message, PbftNode, Phase, Replica, Slot, Stage};

use crate::pbft::{Node, Step, World, query};
use crate::strings::timer_name;

/// The number of configurations that a [`Path`] keeps.
pub(super) const MAX_VISITS: usize = 3;
/// The most rounds of deliveries in one move. A request or a view change takes fewer than ten.
const MAX_ROUNDS: usize = 64;

/// Returns whether the run is the setting of the FLP theorem: the user schedules a correct protocol with two inputs.
pub(super) fn is_explored(world: World<'_>) -> bool {
    world.config().manual
        && world.clients().len() == 2
        && world.params().is_some_and(|params| {
            params.traitors.is_empty()
                && params.quorum_override.is_none()
                && params.without == DisabledRules::default()
        })
}

fn replicas(world: World<'_>) -> impl Iterator<Item = &Replica> {
    world.servers().filter_map(|node| query::state(node)?.replica())
}

fn has_asked(node: Node<'_>) -> bool {
    query::state(node).and_then(PbftNode::client).is_some_and(|client| client.timestamp > 0)
}

/// Returns a replica's slot for the first sequence number, if it belongs to `view`.
pub(super) fn first_slot(node: Node<'_>, view: u64) -> Option<Slot> {
    query::state(node)?.replica()?.slots.get(&1).copied().filter(|slot| slot.proposal.view == view)
}

/// The clients that can get the first ticket.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Valence {
    /// A client has yet to make its request, or too few replicas are running.
    Nobody,
    Only(NodeId),
    Both,
}

/// How far the replicas have got in the latest view.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    Open,
    /// At least one replica is prepared.
    Prepared,
    /// A replica has sold the first ticket to this client.
    Decided(NodeId),
}

/// What distinguishes neighbours in the tree. An edge stands for all the steps between them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Milestone {
    /// The highest view that a replica has entered or asked for.
    pub(super) view: u64,
    pub(super) progress: Progress,
}

impl Milestone {
    pub(super) fn of(world: World<'_>) -> Self {
        let view = replicas(world).map(|replica| replica.view).max().unwrap_or(0);
        let mut sales = replicas(world).flat_map(|replica| replica.service.last_sales.values());
        let mut slots = replicas(world).flat_map(|replica| replica.slots.values());
        let progress = match sales.find(|sale| sale.ticket == 1) {
            Some(sale) => Progress::Decided(sale.request.client),
            None if slots.any(|slot| slot.proposal.view == view && slot.stage >= Stage::Prepared) => {
                Progress::Prepared
            }
            None => Progress::Open,
        };
        Self { view, progress }
    }

    pub(super) const fn winner(self) -> Option<NodeId> {
        if let Progress::Decided(client) = self.progress { Some(client) } else { None }
    }
}

/// The states of all nodes and the messages in flight.
pub(super) struct Configuration {
    world: faultscope_sim::World,
    /// The actions that have been applied since the world was copied.
    pub(super) actions: Vec<Action>,
}

impl Configuration {
    pub(super) fn new(world: World<'_>) -> Self {
        Self { world: faultscope_sim::World::clone(&world), actions: Vec::new() }
    }

    fn world(&self) -> World<'_> {
        World::from(&self.world)
    }

    fn apply(&mut self, action: Action) {
        self.world.apply(&action);
        self.actions.push(action);
        let writer =
            self.world.nodes().find(|node| node.status == Status::Up && node.pending_writes().len() > 0);
        if let Some(node) = writer.map(|node| node.id) {
            self.apply(Action::FinishWrite(node));
        }
    }

    /// Delivers the messages in flight that `is_due` selects, in the order of sending. Returns whether there were any.
    /// Messages for a node that is not running stay in flight.
    fn deliver_where(&mut self, is_due: &dyn Fn(NodeId, &Message) -> bool) -> bool {
        let is_running = |id: NodeId| self.world.node(id).is_some_and(|node| node.status == Status::Up);
        let due = self
            .world()
            .messages_in_flight()
            .filter(|sent| !sent.waiting && is_running(sent.to) && is_due(sent.from, sent.body));
        let mut due = Vec::from_iter(due.map(|sent| (sent.id, sent.message_id())));
        sort_by_key(&mut due, |&(id, _)| id);
        for &(_, message) in &due {
            self.apply(Action::Deliver(message));
        }
        !due.is_empty()
    }

    /// Repeats [`Self::deliver_where`] until no message is due, for at most [`MAX_ROUNDS`].
    fn deliver_repeatedly(&mut self, is_due: &dyn Fn(NodeId, &Message) -> bool) {
        for _ in 0..MAX_ROUNDS {
            if !self.deliver_where(is_due) {
                break;
            }
        }
    }

    /// Returns the result of delivering every message that is now in flight.
    pub(super) fn delivered(&self) -> Self {
        let mut next = Self::new(self.world());
        next.deliver_where(&|_, _| true);
        next
    }

    /// Returns the result of delivering messages until the ticket is sold, or none is left.
    fn finished(&self) -> Self {
        let mut next = Self::new(self.world());
        for _ in 0..MAX_ROUNDS {
            if Milestone::of(next.world()).winner().is_some() || !next.deliver_where(&|_, _| true) {
                break;
            }
        }
        next
    }

    /// Returns the result of firing the view timers, and then delivering everything but the next view's votes. The
    /// messages of `slow` come last.
    pub(super) fn timed_out(&self, slow: Option<NodeId>) -> Self {
        let mut next = Self::new(self.world());
        for node in self.world.servers() {
            if let Some(index) =
                node.timers().position(|timer| node.timer_name(timer) == timer_name::VIEW_TIMEOUT)
            {
                next.apply(Action::Fire { node: node.id, index: index as u32 });
            }
        }
        let view = Milestone::of(next.world()).view;
        let is_vote = |message: &Message| match message {
            Message::Prepare(vote) | Message::Commit(vote) => vote.view == view,
            _ => false,
        };
        next.deliver_repeatedly(&|from, message| Some(from) != slow && !is_vote(message));
        next.deliver_repeatedly(&|_, message| !is_vote(message));
        next
    }

    fn valence(&self) -> Valence {
        if let Some(client) = Milestone::of(self.world()).winner() {
            return Valence::Only(client);
        }
        // The search makes no requests, so it would overlook a client that can still ask and win.
        if !self.world().clients().all(has_asked) {
            return Valence::Nobody;
        }
        let mut valence = Valence::Nobody;
        for slow in self.world.servers() {
            let mut later = Self::new(self.world());
            // Each replica gets a turn as the primary, even if a view change has to finish first.
            for _ in 0..self.world.servers().len() + 2 {
                match (valence, Milestone::of(later.finished().world()).winner()) {
                    (Valence::Only(known), Some(client)) if client != known => return Valence::Both,
                    (_, Some(client)) => valence = Valence::Only(client),
                    (_, None) => {}
                }
                later = later.timed_out(Some(slow.id));
            }
        }
        valence
    }
}

/// A configuration that the run did not take, and some of those that follow from it.
pub(super) struct Branch {
    pub(super) milestone: Milestone,
    pub(super) valence: Valence,
    /// The results of delivering and of timing out. Those of the last level go on to a decision.
    pub(super) children: Vec<Self>,
}

impl Branch {
    fn explore(configuration: Configuration, parent: Valence, depth: u8) -> Self {
        let configuration = if depth == 0 { configuration.finished() } else { configuration };
        let milestone = Milestone::of(configuration.world());
        // No step makes another outcome possible.
        let valence = if parent == Valence::Both { configuration.valence() } else { parent };
        let mut children = Vec::new();
        if depth > 0 && milestone.winner().is_none() {
            for next in [configuration.delivered(), configuration.timed_out(None)] {
                children.push(Self::explore(next, valence, depth - 1));
            }
        }
        Self { milestone, valence, children }
    }
}

/// The run's latest configuration at one milestone. Its future is explored when it is first drawn.
pub(super) struct Visit {
    /// The number of earlier milestones.
    pub(super) number: usize,
    pub(super) milestone: Milestone,
    pub(super) configuration: Configuration,
    valence: OnceLock<Valence>,
    /// What timing out and delivering lead to.
    branches: [OnceLock<Branch>; 2],
}

impl Visit {
    pub(super) fn valence(&self) -> Valence {
        *self.valence.get_or_init(|| self.configuration.valence())
    }

    /// Returns what the other move would have led to, given that the run went on to `next`.
    pub(super) fn alternative(&self, next: Milestone) -> &Branch {
        let has_timed_out = next.view > self.milestone.view;
        self.branches[usize::from(has_timed_out)].get_or_init(|| {
            let other = if has_timed_out {
                self.configuration.delivered()
            } else {
                self.configuration.timed_out(None)
            };
            Branch::explore(other, self.valence(), 2)
        })
    }
}

/// The latest milestones up to the decision, oldest first. It is empty unless the run [`is_explored`].
#[derive(Clone, Default)]
pub(super) struct Path(pub(super) Vec<Arc<Visit>>);

impl History<PbftNode> for Path {
    fn record(&mut self, world: World<'_>, _: Step<'_>) {
        let last = self.0.last().map(|visit| (visit.number, visit.milestone));
        if !is_explored(world) || last.is_some_and(|(_, known)| known.winner().is_some()) {
            return;
        }
        let milestone = Milestone::of(world);
        let number = last.map_or(0, |(number, known)| number + usize::from(known != milestone));
        self.0.retain(|visit| visit.number < number && visit.number + MAX_VISITS > number);
        self.0.push(Arc::new(Visit {
            number,
            milestone,
            configuration: Configuration::new(world),
            valence: OnceLock::new(),
            branches: [OnceLock::new(), OnceLock::new()],
        }));
    }
}

/// Counts the prepares for the first sequence number that replicas have received in the latest view.
pub(super) fn received_prepares(world: World<'_>) -> usize {
    let view = Milestone::of(world).view;
    let count = |node: Node<'_>| {
        let voters = query::state(node)?.replica()?.voters(Phase::Prepare, first_slot(node, view)?.proposal);
        Some(voters.filter(|&voter| voter != node.id).count())
    };
    world.servers().filter_map(count).sum()
}
