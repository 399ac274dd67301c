//! Distributed locks protecting a shared counter.
//!
//! The resource `n1` stores the counter. Each client acquires the lock, reads the counter, works, writes the
//! value plus one, and releases the lock. The remaining servers form the lock service selected by
//! [`Variant`], such as per-machine mutexes, a Redis-style key, or a majority of five masters (Redlock).
//!
//! No lease-based lock can stop two clients from believing that they hold it: a client paused beyond its
//! lease resumes and writes anyway. *Fencing tokens* make that write harmless. Each grant carries a higher
//! token, and the resource rejects any token below the highest it has seen (Kleppmann, "How to do distributed
//! locking", 2016). Reads carry the token too; otherwise a stale write between the next holder's read and
//! write would be accepted and then overwritten.
//!
//! Sources: the Redis documentation ("Distributed Locks with Redis" and `SET`), the ZooKeeper recipes, and
//! Burrows, "The Chubby lock service for loosely-coupled distributed systems" (2006). The flawed variants
//! come from tutorials. As in Redis, keys expire by the store's wall clock.

mod client;
mod local_mutex;
mod message;
mod note;
mod resource;
mod session;
mod stable_storage;
mod store;

use std::sync::Arc;

pub use client::{Client, PendingIncrement, Phase};
use faultscope_core::{DisabledRules, Effects, Input, NodeId, Protocol, concat_rule_ids, rules};
pub use local_mutex::LocalMutex;
pub use message::{Command, LockAttemptId, Message, Reply, StoreCommand, Timer};
pub use note::Note;
pub use resource::Resource;
use serde::Serialize;
pub use session::{HOLDER_PATH, LOCK_ROOT, LockSession, RecipeStep};
pub use stable_storage::Stable;
pub use store::{LockKey, Store};

use crate::coordination::{self, Coordination, Server};

/// The [`faultscope_core::NodeConfig::role`] of the protected resource, which is always the first server.
pub const RESOURCE: u8 = 1;
/// The role of a key-value store that grants the lock.
pub const STORE: u8 = 2;
/// The role of a machine-local mutex.
pub const MUTEX: u8 = 3;
/// The role of a server of the coordination service.
pub const SERVICE: u8 = 4;

rules! {
    /// The rules of the lock protocols.
    switchable {
        Deny = "deny",
        NoMajority = "no-majority",
        Release = "release",
        Expiry = "expiry",
        Lease = "lease",
        Fence = "fence",
        Jeopardy = "jeopardy",
        LockDelay = "lock-delay",
    }
    descriptive {
        Grant = "grant",
        SetExOverwrites = "setex-overwrites",
        MasterVotes = "master-votes",
        PlainDel = "plain-del",
        ReadModifyWrite = "read-modify-write",
        Promote = "promote",
        Restart = "restart",
    }
}

/// The switchable rules of variants built on the coordination service: the lock's rules followed by the
/// service's.
pub const SWITCHABLE_WITH_SERVICE: &[&str] = &concat_rule_ids::<
    { Rule::SWITCHABLE.len() + coordination::Rule::SWITCHABLE.len() },
>(Rule::SWITCHABLE, coordination::Rule::SWITCHABLE);

/// A lock implementation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Variant {
    /// No lock at all.
    None,
    /// An independent mutex on each machine.
    LocalMutex,
    /// `SETEX`, then `SETNX`, then `DEL` regardless of the result.
    SetExFirst,
    /// `SET NX PX` and compare-and-delete, with a fencing token for each grant.
    #[default]
    Store,
    /// `SET NX PX` on a majority of independent masters.
    Redlock,
    /// A single persistent znode that any client can delete.
    ZnodePersistent,
    /// Ephemeral sequential znodes: ZooKeeper's recipe.
    Znode,
    /// Chubby: sessions with a grace period, a sequencer checked by the resource, and a lock-delay.
    Chubby,
}

impl Variant {
    /// Returns whether the variant is built on the coordination service.
    pub const fn uses_service(self) -> bool {
        matches!(self, Self::ZnodePersistent | Self::Znode | Self::Chubby)
    }
}

/// A store's durability policy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Fsync {
    /// Changes are durable before the response is sent.
    #[default]
    Always,
    /// Changes are flushed later, so a crash can lose them.
    EverySecond,
}

/// Parameters shared by all nodes. Durations are in microseconds on the node's local clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Params {
    /// The lock implementation to run.
    pub variant: Variant,
    /// The disabled rules.
    pub without: DisabledRules,
    /// Number of stores, starting at `n2`: either a primary and its replicas, or independent masters.
    pub stores: u16,
    /// Number of machines with a local mutex, starting at `n2`.
    pub machines: u16,
    /// Time to live of the lock key.
    pub ttl_us: u64,
    /// Assumed relative clock drift in parts per million, which Redlock subtracts from the lease.
    pub drift_ppm: u64,
    /// Time a Redlock client waits for the masters.
    pub node_timeout_us: u64,
    /// Time a client waits for a response before retrying.
    pub retry_us: u64,
    /// Half-open range of the random delay between attempts to acquire the lock.
    pub backoff_us: (u64, u64),
    /// Time a client works between its read and its write.
    pub work_us: u64,
    /// Whether reads carry the fencing token as well as writes.
    pub fences_reads: bool,
    /// The stores' durability policy.
    pub fsync: Fsync,
    /// Whether each waiter watches the whole child list instead of only its predecessor.
    pub watches_all: bool,
    /// Chubby: time a client in jeopardy waits for a master.
    pub grace_us: u64,
    /// Chubby: time the lock is withheld after its holder fails.
    pub lock_delay_us: u64,
    /// Parameters of the embedded coordination service.
    #[serde(skip)]
    pub service: Arc<coordination::Params>,
}

impl Default for Params {
    fn default() -> Self {
        Self {
            variant: Variant::Store,
            without: DisabledRules(0),
            stores: 1,
            machines: 0,
            ttl_us: Self::DEFAULT_TTL_US,
            drift_ppm: Self::DEFAULT_DRIFT_PPM,
            node_timeout_us: Self::DEFAULT_NODE_TIMEOUT_US,
            retry_us: Self::DEFAULT_RETRY_US,
            backoff_us: Self::DEFAULT_BACKOFF_US,
            work_us: Self::DEFAULT_WORK_US,
            fences_reads: Self::DEFAULT_FENCES_READS,
            fsync: Self::DEFAULT_FSYNC,
            watches_all: Self::DEFAULT_WATCHES_ALL,
            grace_us: Self::DEFAULT_GRACE_US,
            lock_delay_us: Self::DEFAULT_LOCK_DELAY_US,
            service: Arc::new(coordination::Params { first: 2, roots: &[LOCK_ROOT], ..Default::default() }),
        }
    }
}

/// Margin that the Redis documentation adds to the drift to cover expiry precision.
const DRIFT_MARGIN_US: u64 = 2_000;

impl Params {
    /// The default of [`Params::ttl_us`].
    pub const DEFAULT_TTL_US: u64 = 300_000;
    /// The default of [`Params::drift_ppm`].
    pub const DEFAULT_DRIFT_PPM: u64 = 10_000;
    /// The default of [`Params::node_timeout_us`].
    pub const DEFAULT_NODE_TIMEOUT_US: u64 = 50_000;
    /// The default of [`Params::retry_us`].
    pub const DEFAULT_RETRY_US: u64 = 100_000;
    /// The default of [`Params::backoff_us`].
    pub const DEFAULT_BACKOFF_US: (u64, u64) = (5_000, 25_000);
    /// The default of [`Params::work_us`].
    pub const DEFAULT_WORK_US: u64 = 5_000;
    /// The default of [`Params::fences_reads`].
    pub const DEFAULT_FENCES_READS: bool = true;
    /// The default of [`Params::fsync`].
    pub const DEFAULT_FSYNC: Fsync = Fsync::Always;
    /// The default of [`Params::watches_all`].
    pub const DEFAULT_WATCHES_ALL: bool = false;
    /// The default of [`Params::grace_us`].
    pub const DEFAULT_GRACE_US: u64 = 2_000_000;
    /// The default of [`Params::lock_delay_us`].
    pub const DEFAULT_LOCK_DELAY_US: u64 = 300_000;

    /// Returns whether `rule` is enabled.
    pub const fn is_enabled(&self, rule: Rule) -> bool {
        self.without.is_enabled(rule as u8)
    }

    /// Returns the node that stores the counter.
    pub const fn resource(&self) -> NodeId {
        NodeId::server(1)
    }

    /// Returns the stores in ascending order.
    pub fn stores(&self) -> impl Iterator<Item = NodeId> + use<> {
        server_range(1, self.stores)
    }

    /// Returns the machine that hosts `client`, assigned round-robin.
    pub fn machine_of(&self, client: NodeId) -> NodeId {
        let index = (client.number() - 1).checked_rem(self.machines).unwrap_or(0);
        NodeId::server(2 + index)
    }

    /// Returns the primary before any failover: the first store, or `id` itself in Redlock.
    pub(crate) fn initial_primary(&self, id: NodeId) -> NodeId {
        if self.variant == Variant::Redlock { id } else { NodeId::server(2) }
    }

    /// Returns whether `count` masters form a majority.
    pub fn is_majority(&self, count: usize) -> bool {
        count * 2 > usize::from(self.stores)
    }

    /// Returns the TTL sent with `SET NX`, or `None` if the key does not expire.
    pub fn key_ttl_us(&self) -> Option<u64> {
        let expires =
            matches!(self.variant, Variant::Store | Variant::Redlock) && self.is_enabled(Rule::Expiry);
        expires.then_some(self.ttl_us)
    }

    /// Returns the time for which a client may assume it holds the lock, counted from its request, or `None`
    /// without a lease.
    pub fn lease_us(&self) -> Option<u64> {
        let ttl_us = self.key_ttl_us().filter(|_| self.is_enabled(Rule::Lease))?;
        if self.variant != Variant::Redlock {
            return Some(ttl_us);
        }
        let drift_us = u128::from(ttl_us) * u128::from(self.drift_ppm) / 1_000_000;
        Some(ttl_us.saturating_sub(drift_us as u64).saturating_sub(DRIFT_MARGIN_US))
    }
}

/// Returns `count` consecutive server IDs, skipping the first `offset`.
fn server_range(offset: u16, count: u16) -> impl Iterator<Item = NodeId> {
    let numbers = offset.saturating_add(1)..=offset.saturating_add(count);
    numbers.filter_map(NodeId::from_code).filter(|id| !id.is_client())
}

/// The state machine of one node, by role.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Lock {
    /// The resource that stores the shared counter.
    Resource(Resource),
    /// A key-value store that represents the lock as a key.
    Store(Store),
    /// A mutex that grants the lock to clients on the same machine.
    Mutex(LocalMutex),
    /// A client that increments the counter under the lock.
    Client(Client),
    /// A server of the coordination service.
    Service(Server),
}

type NodeEffects<'a> = Effects<'a, Lock>;

impl Protocol for Lock {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        if fx.id().is_client() {
            return Self::Client(Client::boot(&stable.into_service(), fx));
        }
        match fx.node_config().role {
            RESOURCE => Self::Resource(stable.into_resource()),
            MUTEX => Self::Mutex(LocalMutex::default()),
            SERVICE => {
                let stable = stable.into_service();
                Self::Service(with_service(fx, |fx| Server::boot(stable, fx)))
            }
            _ => Self::Store(Store::boot(stable.into_store(), fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Resource(resource) => resource.handle(input, fx),
            Self::Store(store) => store.handle(input, fx),
            Self::Mutex(mutex) => mutex.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
            Self::Service(server) => match input {
                Input::Message { from, body: Message::Service(body) } => {
                    with_service(fx, |fx| server.handle(Input::Message { from, body }, fx));
                }
                Input::Timer(Timer::Service(timer)) => {
                    with_service(fx, |fx| server.handle(Input::Timer(timer), fx));
                }
                Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
                Input::Message { .. } | Input::Timer(_) => {}
            },
        }
    }
}

/// Runs embedded coordination code and lifts its effects into `fx`.
fn with_service<R>(fx: &mut NodeEffects<'_>, run: impl FnOnce(&mut Effects<'_, Coordination>) -> R) -> R {
    let node_config = coordination::node_config(fx.node_config(), &fx.params().service);
    fx.embed(&node_config, run, |effect| coordination::lift(effect, Stable::Service))
}
