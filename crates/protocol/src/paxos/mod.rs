//! Single-decree Paxos: a majority of acceptors chooses one value despite competing proposers and lost
//! messages.
//!
//! Follows Lamport, "Paxos Made Simple", 2001: the two phases (§2.2), learners (§2.3) and the need for a
//! distinguished proposer (§2.4). Each *instance* is an independent decision. Clients propose values for
//! successive instances, so that a run shows more than one decision. A value is *chosen* once a majority of
//! acceptors has accepted it in the same ballot.
//!
//! Paxos guarantees that only a proposed value is chosen, that at most one value is chosen, and that only a
//! chosen value is learned. It does not guarantee termination while proposers keep preempting each other.
//!
//! [`multi`] implements Multi-Paxos, which runs phase 1 once for a whole log of decisions.

mod acceptor;
mod ballot;
mod client;
mod learner;
mod message;
pub mod multi;
mod note;
mod proposer;

pub use acceptor::{Acceptor, InstanceState};
pub use ballot::{Ballot, Tally, Vote};
pub use client::{Client, PendingRequest};
use faultscope_core::collections::PersistentMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use learner::Learner;
pub use message::{Command, Message, Reply, Timer};
pub use note::Note;
pub use proposer::{Attempt, Phase, Proposer, Requester};
use serde::Serialize;

/// The role number of proposers.
pub const PROPOSER: u8 = 1;
/// The role number of acceptors.
pub const ACCEPTOR: u8 = 2;
/// The role number of learners.
pub const LEARNER: u8 = 3;

/// A map keyed by instance. Clones share structure, which keeps simulated disk writes cheap.
pub type ByInstance<T> = PersistentMap<u64, T>;

rules! {
    /// The rules of Paxos, in the order of the paper's phases.
    switchable {
        Phase1a = "phase-1a",
        Phase1b = "phase-1b",
        Phase2aBound = "phase-2a-bound",
        Phase2b = "phase-2b",
        StableStorage = "stable-storage",
        Nack = "nack",
        OneProposer = "one-proposer",
        Chosen = "chosen",
        LearnerQuery = "learner-query",
        ClientRetry = "client-retry",
        SavePromise = "save-promise",
        RaisePromise = "raise-promise",
    }
    descriptive {
        Phase2aFree = "phase-2a-free",
        Silence = "silence",
    }
}

/// The delay before a proposer retries with a higher ballot, after being preempted or timing out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Backoff {
    /// A random delay.
    #[default]
    Random,
    /// The same fixed delay for all proposers, so duelling proposers collide again.
    Symmetric,
    /// No delay.
    None,
}

/// Returns the delay before the next attempt, or `None` to retry immediately.
fn backoff_us<P: Protocol>(backoff: Backoff, range_us: (u64, u64), fx: &mut Effects<'_, P>) -> Option<u64> {
    match backoff {
        Backoff::Random => Some(fx.delay_us("backoff", range_us.0..range_us.1)),
        Backoff::Symmetric => Some(range_us.0),
        Backoff::None => None,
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
        /// The time a proposer waits for a majority in either phase.
        phase_timeout_us: u64 = 100_000,
        /// The proposers' backoff strategy.
        backoff: Backoff = Backoff::Random,
        /// The half-open range of the random backoff.
        backoff_us: (u64, u64) = (10_000, 80_000),
        /// The time a learner waits after the first acceptance before it queries the acceptors.
        query_us: u64 = 150_000,
        /// The time a client waits before it retries with another proposer.
        client_retry_us: u64 = 400_000,
    }
}

impl Params {
    /// Returns the proposers in id order.
    pub fn proposers(&self) -> impl Iterator<Item = NodeId> + use<> {
        server_range(0, self.proposers)
    }

    /// Returns the acceptors in id order.
    pub fn acceptors(&self) -> impl Iterator<Item = NodeId> + use<> {
        server_range(self.proposers, self.acceptors)
    }

    /// Returns the learners in id order.
    pub fn learners(&self) -> impl Iterator<Item = NodeId> + use<> {
        server_range(self.proposers.saturating_add(self.acceptors), self.learners)
    }

    /// Returns whether `count` acceptors form a majority.
    pub fn is_majority(&self, count: usize) -> bool {
        count * 2 > usize::from(self.acceptors)
    }
}

/// Returns `count` consecutive server ids, skipping the first `offset`.
fn server_range(offset: u16, count: u16) -> impl Iterator<Item = NodeId> {
    let numbers = offset.saturating_add(1)..=offset.saturating_add(count);
    numbers.filter_map(NodeId::from_code).filter(|id| !id.is_client())
}

/// The durable state. Each role uses only its own field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Proposer: the highest round started in each instance, so that no ballot is used for two values.
    pub rounds: ByInstance<u32>,
    /// Acceptor: the promise and accepted proposal of each instance.
    pub slots: ByInstance<InstanceState>,
    /// Learner: the chosen proposal of each instance.
    pub learned: ByInstance<Vote>,
}

/// The state machine of one Paxos node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Paxos {
    /// A node that runs ballots.
    Proposer(Proposer),
    /// A node that votes on proposals.
    Acceptor(Acceptor),
    /// A node that finds out which values were chosen.
    Learner(Learner),
    /// A node that submits values to proposers.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, Paxos>;

impl Protocol for Paxos {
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
            PROPOSER => Self::Proposer(Proposer::boot(stable)),
            LEARNER => Self::Learner(Learner::boot(stable)),
            _ => Self::Acceptor(Acceptor::boot(stable)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Proposer(proposer) => proposer.handle(input, fx),
            Self::Acceptor(acceptor) => acceptor.handle(input, fx),
            Self::Learner(learner) => learner.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}

/// Rejects a command that the node's role does not support.
fn reject_command(op: u64, fx: &mut NodeEffects<'_>) {
    fx.reply(op, Reply::WrongRole);
}
