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
mod store;

use std::sync::Arc;

pub use client::session::{HOLDER_PATH, LOCK_ROOT, LockSession, RecipeStep};
pub use client::{Client, PendingIncrement, Phase};
use faultscope_core::{Effects, Input, NodeId, Protocol, concat_rule_ids, params, rules};
pub use local_mutex::LocalMutex;
pub use message::{Command, LockAttemptId, LockKey, Message, Reply, StoreCommand, Timer};
pub use note::Note;
pub use resource::Resource;
use serde::Serialize;
pub use store::Store;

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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Fsync {
    /// Changes are durable before the response is sent.
    #[default]
    Always,
    /// Changes are flushed later, so a crash can lose them.
    EverySecond,
}

params! {
    /// Parameters shared by all nodes. Durations are in microseconds on the node's local clock.
    pub struct Params for Rule {
        /// The lock implementation to run.
        variant: Variant = Variant::Store,
        /// Number of stores, starting at `n2`: either a primary and its replicas, or independent masters.
        stores: u16 = 1,
        /// Number of machines with a local mutex, starting at `n2`.
        machines: u16 = 0,
        /// Time to live of the lock key.
        ttl_us: u64 = 300_000,
        /// Assumed relative clock drift in parts per million, which Redlock subtracts from the lease.
        drift_ppm: u64 = 10_000,
        /// Time a Redlock client waits for the masters.
        node_timeout_us: u64 = 50_000,
        /// Time a client waits for a response before retrying.
        retry_us: u64 = 100_000,
        /// Half-open range of the random delay between attempts to acquire the lock.
        backoff_us: (u64, u64) = (5_000, 25_000),
        /// Time a client works between its read and its write.
        work_us: u64 = 5_000,
        /// Whether reads carry the fencing token as well as writes.
        fences_reads: bool = true,
        /// The stores' durability policy.
        fsync: Fsync = Fsync::Always,
        /// Whether each waiter watches the whole child list instead of only its predecessor.
        watches_all: bool = false,
        /// Chubby: time a client in jeopardy waits for a master.
        grace_us: u64 = 2_000_000,
        /// Chubby: time the lock is withheld after its holder fails.
        lock_delay_us: u64 = 300_000,
    }
    non_const {
        /// Parameters of the embedded coordination service.
        service: Arc<coordination::Params> =
            Arc::new(coordination::Params { first: 2, roots: &[LOCK_ROOT], ..Default::default() }),
    }
}

/// Margin that the Redis documentation adds to the drift to cover expiry precision.
const DRIFT_MARGIN_US: u64 = 2_000;

impl Params {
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

/// The state that survives a crash, by role. Mutexes persist nothing, and clients at most their incarnation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Stable {
    /// A new or wiped disk.
    #[default]
    Blank,
    /// The durable state of the resource that the lock protects.
    Resource(Resource),
    /// A store's last persisted lock key, token counter and replication state.
    Store(Store),
    /// The durable state of a coordination server, or a client's boot count.
    Service(coordination::Stable),
}

impl Stable {
    // Nodes never change role. Should a disk belong to another role anyway, treat it as blank.

    fn into_resource(self) -> Resource {
        if let Self::Resource(resource) = self { resource } else { Resource::default() }
    }

    fn into_store(self) -> Option<Store> {
        if let Self::Store(store) = self { Some(store) } else { None }
    }

    fn into_service(self) -> coordination::Stable {
        if let Self::Service(service) = self { service } else { coordination::Stable::default() }
    }
}

/// The state machine of one node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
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
