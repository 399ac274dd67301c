//! Multi-Paxos: a replicated log that shares one phase 1 across all slots (Lamport 2001, §3).
//!
//! Each log *slot* is one Paxos instance. The leader runs phase 1 once, for all slots from the first that it
//! has not learned. It re-proposes the entries reported in the promises and fills gaps with no-ops. After
//! that, each command takes one round trip to the acceptors. Commands read and write keys. Replicas apply
//! them in slot order, and apply a command only once even if it appears in two slots.
//!
//! A simple leader detector picks the lowest-numbered proposer that is not suspected. It can be wrong, so two
//! proposers may lead at once. This affects liveness but never safety, because acceptors honour their
//! promises.

mod acceptor;
mod by_slot;
mod client;
mod journal;
mod learner;
mod message;
mod note;
mod proposer;
mod replica;

pub use acceptor::Acceptor;
pub use by_slot::BySlot;
pub use client::{Client, PendingRequest};
use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use journal::Journal;
pub use learner::Learner;
pub use message::{Command, Entry, Message, Reply, Timer, Value, Vote, key_name};
pub use note::Note;
pub use proposer::{Phase, Proposer};
pub use replica::LogReplica;

use super::{Backoff, Ballot, LEARNER, PROPOSER};

rules! {
    /// The rules of Multi-Paxos, including those shared with single-decree Paxos.
    switchable {
        Phase1a = "phase-1a",
        Phase1b = "phase-1b",
        Phase2aBound = "phase-2a-bound",
        Phase2b = "phase-2b",
        StableStorage = "stable-storage",
        Nack = "nack",
        OneProposer = "one-proposer",
        Chosen = "chosen",
        ClientRetry = "client-retry",
        SteadyState = "steady-state",
        GapNoOp = "gap-no-op",
        LeaderDetector = "leader-detector",
        StepDown = "step-down",
        CatchUp = "catch-up",
    }
    descriptive {
        OnePhase1 = "one-phase-1",
        Silence = "silence",
    }
}

params! {
    /// The parameters shared by all nodes. Durations are in microseconds on the node's local clock.
    pub struct Params for Rule {
        /// The number of proposers, which have the lowest server ids.
        proposers: u16 = 2,
        /// The number of acceptors, whose ids follow the proposers'.
        acceptors: u16 = 3,
        /// The number of learners, whose ids follow the acceptors'.
        learners: u16 = 1,
        /// The phase 1 timeout, and the leader's retransmission interval in phase 2.
        phase_timeout_us: u64 = 100_000,
        /// The proposers' backoff strategy.
        backoff: Backoff = Backoff::Random,
        /// The half-open range of the random backoff.
        backoff_us: (u64, u64) = (10_000, 80_000),
        /// The interval between a proposer's heartbeats.
        alive_us: u64 = 50_000,
        /// The time without a heartbeat after which a proposer is suspected.
        suspect_us: u64 = 180_000,
        /// The time a node waits before it fetches entries missing from its log.
        query_us: u64 = 60_000,
        /// The time a client waits before it retries with another proposer.
        client_retry_us: u64 = 400_000,
    }
}

impl Params {
    /// Returns the proposers in id order.
    pub fn proposers(&self) -> impl Iterator<Item = NodeId> + use<> {
        super::server_range(0, self.proposers)
    }

    /// Returns the acceptors in id order.
    pub fn acceptors(&self) -> impl Iterator<Item = NodeId> + use<> {
        super::server_range(self.proposers, self.acceptors)
    }

    /// Returns the learners in id order.
    pub fn learners(&self) -> impl Iterator<Item = NodeId> + use<> {
        super::server_range(self.proposers.saturating_add(self.acceptors), self.learners)
    }

    /// Returns whether `count` acceptors form a majority.
    pub fn is_majority(&self, count: usize) -> bool {
        count * 2 > usize::from(self.acceptors)
    }

    /// Returns whether `count` acceptances in one ballot choose an entry under the enabled rules.
    fn is_chosen(&self, count: usize) -> bool {
        self.is_majority(count) || !self.is_enabled(Rule::Chosen)
    }
}

/// The durable state. Each role uses only its own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Proposer: the highest round started.
    pub round: u32,
    /// Proposer and learner: the chosen entries. Persisted lazily, because lost entries can be fetched again.
    pub log: Journal,
    /// Acceptor: the highest promised ballot.
    pub promised: Option<Ballot>,
    /// Acceptor: the latest accepted proposal in each slot.
    pub accepted: BySlot<Vote>,
}

/// The state machine of one Multi-Paxos node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MultiPaxosNode {
    /// A replica that can become leader.
    Proposer(Proposer),
    /// A node that votes on proposals.
    Acceptor(Acceptor),
    /// A replica that only follows the log.
    Learner(Learner),
    /// A node that submits reads and writes.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, MultiPaxosNode>;

impl Protocol for MultiPaxosNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        match fx.node_config().role {
            _ if fx.id().is_client() => Self::Client(Client::default()),
            PROPOSER => Self::Proposer(Proposer::boot(stable, fx)),
            LEARNER => Self::Learner(Learner::boot(stable)),
            _ => Self::Acceptor(Acceptor::boot(stable)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match (self, input) {
            (Self::Client(client), input) => client.handle(input, fx),
            (_, Input::Command { op, .. }) => fx.reply(op, Reply::WrongRole),
            (Self::Proposer(proposer), input) => proposer.handle(input, fx),
            (Self::Acceptor(acceptor), Input::Message { from, body }) => acceptor.on_message(from, body, fx),
            (Self::Learner(learner), input) => learner.handle(input, fx),
            (Self::Acceptor(_), _) => {}
        }
    }
}

impl MultiPaxosNode {
    /// Returns the node's replica, or `None` for acceptors and clients.
    pub fn replica(&self) -> Option<&LogReplica> {
        match self {
            Self::Proposer(proposer) => Some(&proposer.replica),
            Self::Learner(learner) => Some(&learner.replica),
            Self::Acceptor(_) | Self::Client(_) => None,
        }
    }
}

/// The acceptors that have accepted each slot in one ballot.
type Tally = VecMap<u64, VecSet<NodeId>>;
