//! A partitioned key-value store that stays available while nodes join, leave and fail.
//!
//! Each key is stored on `replication_factor` nodes chosen by [`placement`]. Clients read from one replica
//! and write to all: a write is acknowledged once it is durable on every replica. Keys migrate in batches,
//! which are retransmitted until acknowledged.
//!
//! # Where to read
//!
//! | Rule | Where |
//! |---|---|
//! | Consistent hashing: a key belongs to the next node clockwise | `placement/hash_ring.rs` |
//! | Which nodes are read and written during a change | [`View::read_set`] and [`View::write_set`] in `view.rs` |
//! | Which keys move when a node joins or leaves | [`View::key_transfers`] in `view.rs` |
//! | Serving reads and writes, and copying keys | `on_get`, `on_put` and `start_transfers` in `store.rs` |
//! | One change at a time, in three phases | `next_transition` in `store/coordinator.rs` |
//!
//! # Membership
//!
//! The first server is the *coordinator*. It numbers each membership [`View`],
//! persists it and broadcasts it until all members acknowledge. Nodes adopt only newer views, and persist a
//! view before acting on it.
//!
//! Changes run one at a time in three phases ([`Phase`]): copy the keys (read old, write both), switch reads
//! (read new, write both) and finish (read new, write new). A phase starts once every member not declared
//! dead has acknowledged the previous one, and the switch also waits until every key is durable on its new
//! replica. Two nodes are thus at most one phase apart, and adjacent phases are compatible.
//!
//! The coordinator is not replicated, so membership cannot change while it is down. Reads and writes do not
//! depend on it. A crashed member blocks a change until it restarts or is removed.
//!
//! Nodes act only on messages from their own view; whichever side is stale receives the newer view first. A
//! replica in a newer view therefore rejects writes from the old one, so no acknowledged write is missed by
//! the copy.
//!
//! # Guarantees
//!
//! With stable storage, the following hold under message loss, delay, duplication and reordering, partitions,
//! pauses and crash-restarts. A completed read never misses a preloaded or acknowledged key, provided that at
//! most `replication_factor − 1` nodes are removed before their keys are re-replicated. With one writer per
//! key, it returns the last acknowledged value or a later one, unless it is served by a live node that was
//! declared dead.
//!
//! Replicas need not agree: a pending or abandoned write may reach only some, so a read can return an older
//! value than an earlier read. There is also no ordering between writers of one key, no write availability
//! while a replica is down, no guarantee after disk loss (remove that node instead), and no load balancing
//! for a hot key.
//!
//! # Explicit tokens
//!
//! On a plain ring, the coordinator can add a server at a chosen position, or move one of a member's points. The view's
//! [`TokenTable`] records them. Both are changes like any other: they wait in the same queue, and have the same phases.
//! A [`Layout`] chooses the initial tokens and keys.
//!
//! # Naive placement
//!
//! With mod-n, mod-360, off-by-ring and by-position, a change can move nearly all keys, mostly between
//! existing nodes. Like caches that use these schemes, nodes switch reads to the new placement immediately
//! ([`Phase::Move`]), so reads miss until the keys arrive: a cache avalanche.
//!
//! # Ranges and scans
//!
//! With [`Params::by_range`], a [`RangeTable`] in the view places the keys, each on one node. A split is a change like
//! any other, with the same three phases.
//!
//! A scan asks every owner of its interval, in one view, and starts again if the client learns of a newer one. Each
//! answers only for the keys that it owns in that view. A completed scan therefore returns every key that was
//! acknowledged before it began, exactly once. It is not a snapshot: of the keys inserted meanwhile, it may return any.
//!
//! # Scheduled changes and keys
//!
//! Standby servers can be scheduled to join and one member to leave ([`Params::join_after_us`],
//! [`Params::leave_after_us`]), unless they crash first. All other changes are commands.
//!
//! Keys are numeric IDs, and are hashed by their [`key_name`].

mod client;
mod layout;
mod message;
mod names;
pub mod placement;
mod range;
mod store;
mod tokens;
mod view;

use std::sync::Arc;

pub use client::{Client, Operation};
use faultscope_core::{Effects, Input, NodeConfig, NodeId, Protocol, params, rules};
pub use layout::Layout;
pub use message::{Command, Item, Message, Note, RejectReason, Reply, Timer, Version};
pub use names::{FIRST_NAMED_KEY, KEY_NAMES, key_name};
use placement::{Algorithm, Placement, PlacementScheme, Proxy};
pub use range::{FIRST_ORDER, KeyPrefix, MAX_ORDER, OrderKey, Orders, RangeTable};
pub use store::coordinator::ViewCoordinator;
pub use store::{Items, OutgoingTransfer, Store};
pub use tokens::{RingSize, TokenTable};
pub use view::{
    ChangeKind, InitialViewCache, KeyTransfer, Membership, MembershipChange, Phase, SlotTable, View,
};

rules! {
    /// The rules of placement and membership changes.
    switchable {
        DistinctNodes = "distinct-nodes",
        NewerView = "newer-view",
        OneChange = "one-change",
        PendingRanges = "pending-ranges",
        CopyThenSwitch = "copy-then-switch",
        DropLast = "drop-last",
        AllMiss = "all-miss",
        LastBucket = "last-bucket",
        ScanOwned = "scan-owned",
    }
    descriptive {
        SwitchAtOnce = "switch-at-once",
    }
}

params! {
    /// Parameters shared by all nodes of a run.
    pub struct Params for Rule {
        /// The placement algorithm. Those that move nearly all keys also switch reads immediately.
        algorithm: Algorithm = Algorithm::Ring,
        /// The number of virtual nodes per server, at least 1, for algorithms that use them.
        virtual_nodes: u32 = placement::DEFAULT_VIRTUAL_NODES,
        /// Whether [`Algorithm::ModN`] hashes keys instead of using their numeric value.
        hashed_keys: bool = false,
        /// A node's capacity under [`Algorithm::BoundedLoad`], as a percentage of the mean load.
        bound_percent: u32 = placement::DEFAULT_BOUND_PERCENT,
        /// The real proxy whose ring points and key hash are emulated.
        proxy: Proxy = Proxy::None,
        /// The number of replicas per key, at least 1.
        replication_factor: u32 = 2,
        /// The number of preloaded keys; at most [`Params::MAX_KEYS`].
        keys: u32 = 2_000,
        /// Whether the preloaded keys have words as names instead of being numbered from 0.
        named_keys: bool = false,
        /// Whether servers are hashed by a host name such as `cache-2` instead of their ID.
        named_servers: bool = false,
        /// The number of keys per `Transfer` message, at least 1.
        batch_keys: u32 = 8,
        /// The retransmission timeout, in microseconds.
        retry_us: u64 = 150_000,
        /// The number of attempts before a client fails an operation, at least 1.
        tries: u32 = 20,
        /// The number of initial members, which are the first servers; the rest are standbys. 0 means all.
        members: u32 = 7,
        /// The delay before standby servers join automatically, in microseconds; 0 for never.
        join_after_us: u64 = 400_000,
        /// The delay before the last initial member leaves automatically, in microseconds; 0 for never.
        leave_after_us: u64 = 4_000_000,
        /// Whether the keys are orders that are placed by range, with one replica each, instead of by `algorithm`.
        by_range: bool = false,
        /// The interval at which the coordinator splits the last range, in microseconds; 0 for never.
        split_every_us: u64 = 0,
    }
    non_const {
        /// The chosen tokens and keys. Its keys, if any, replace those of `keys` and `named_keys`.
        layout: Layout = Layout::default(),
        /// A cache of the initial view, shared by all nodes. Not a setting.
        initial_view: InitialViewCache = InitialViewCache::default(),
    }
}

impl Params {
    /// The maximum number of preloaded keys.
    pub const MAX_KEYS: u32 = 10_000;

    /// Returns the placement algorithm with its parameters.
    pub fn scheme(&self) -> PlacementScheme {
        PlacementScheme {
            algorithm: self.algorithm,
            virtual_nodes: self.virtual_nodes,
            hashed_keys: self.hashed_keys || self.algorithm == Algorithm::Jump,
            bound_percent: self.bound_percent,
            proxy: self.proxy,
        }
    }

    /// Returns whether servers can be given explicit tokens.
    pub fn accepts_tokens(&self) -> bool {
        self.algorithm == Algorithm::Ring && self.proxy == Proxy::None && !self.by_range
    }

    /// Returns whether only the last member can leave or be removed.
    fn only_last_can_leave(&self) -> bool {
        self.algorithm.only_last_can_leave() && self.is_enabled(Rule::LastBucket)
    }

    /// Returns the number of preloaded keys, capped at the maximum.
    pub fn key_count(&self) -> u32 {
        match self.layout.key_count() {
            0 => self.keys.min(Self::MAX_KEYS),
            count => count as u32,
        }
    }

    /// Returns the IDs of the preloaded keys.
    pub fn key_ids(&self) -> impl Iterator<Item = u32> + Clone {
        (0..self.key_count()).map(|index| self.key_id(index))
    }

    /// Returns whether `key` is preloaded.
    pub fn is_preloaded(&self, key: u32) -> bool {
        match self.layout.key_count() {
            0 => key.checked_sub(self.key_id(0)).is_some_and(|index| index < self.key_count()),
            _ => self.layout.key_ids().any(|chosen| chosen == key),
        }
    }

    /// Returns a key's word in the layout, or else its [`key_name`].
    pub fn key_name(&self, key: u32) -> String {
        self.layout.word(key).cloned().unwrap_or_else(|| key_name(key))
    }

    /// Returns the ID of the preloaded key with a zero-based `index`. Chosen keys repeat after the last.
    pub fn key_id(&self, index: u32) -> u32 {
        let first = match (self.by_range, self.named_keys) {
            (true, _) => KeyPrefix::None.key(FIRST_ORDER),
            (false, true) => FIRST_NAMED_KEY,
            (false, false) => 0,
        };
        let chosen = (index as usize).checked_rem(self.layout.key_count());
        chosen.and_then(|index| self.layout.key_ids().nth(index)).unwrap_or(first + index)
    }

    /// Returns the name by which a server is hashed.
    pub fn server_name(&self, node: NodeId) -> String {
        let host = if self.by_range { "db" } else { "cache" };
        match self.layout.name(node) {
            Some(name) => name.clone(),
            None if self.named_servers => format!("{host}-{}", node.number()),
            None => node.to_string(),
        }
    }

    /// Returns whether servers have names other than their IDs.
    pub fn has_server_names(&self) -> bool {
        self.named_servers || !self.layout.names.is_empty()
    }

    /// Returns the placement of the preloaded keys on a new cluster of `members`.
    pub fn placement(&self, members: &[NodeId]) -> Placement {
        let scheme = self.scheme();
        let placement = Placement::new(scheme, members.iter().map(|&node| self.server_name(node)));
        if scheme.algorithm != Algorithm::BoundedLoad {
            return placement;
        }
        placement.with_keys(&self.key_ids().map(|key| view::key_position(scheme, key)).collect::<Vec<_>>())
    }

    /// Returns the change scheduled for `node` and its delay after boot, in microseconds.
    fn scheduled_change(&self, node: NodeId, servers: &[NodeId]) -> Option<(ChangeKind, u64)> {
        let members = if self.members == 0 { servers.len() } else { self.members as usize };
        let index = servers.iter().position(|&server| server == node)?;
        let (kind, after_us) = match index {
            index if index >= members => (ChangeKind::Join, self.join_after_us),
            index if index > 0 && index + 1 == members => (ChangeKind::Leave, self.leave_after_us),
            _ => return None,
        };
        (after_us > 0).then_some((kind, after_us))
    }

    /// Returns the retransmission timeout, which is at least 1 µs.
    fn retry_us(&self) -> u64 {
        self.retry_us.max(1)
    }
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ring {
    /// A storage node. The first one is also the coordinator.
    Store(Store),
    /// A client that reads and writes keys.
    Client(Client),
}

/// The durable state of a node, which is empty on first boot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// A storage node's durable state, or `None` for a client or before the first write.
    pub store: Option<StableStore>,
    /// A client's durable state. Storage nodes leave it at its default.
    pub client: StableClient,
}

/// The durable state of a storage node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StableStore {
    /// The current view.
    pub view: Arc<View>,
    /// The stored keys and values.
    pub items: Items,
    /// The queued membership changes (coordinator only).
    pub queue: Vec<(ChangeKind, NodeId)>,
}

/// The durable state of a client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct StableClient {
    /// The boot count, which keeps request IDs unique across restarts.
    pub boots: u64,
    /// The serial of the latest write.
    pub clock: u64,
}

impl Protocol for Ring {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut Effects<'_, Self>) -> Self {
        if fx.id().is_client() {
            Self::Client(Client::boot(stable.client, fx))
        } else {
            Self::Store(Store::boot(stable.store, fx))
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match self {
            Self::Store(store) => store.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }

    fn unshared_bytes(&self, later: &Self) -> usize {
        match (self, later) {
            (Self::Store(store), Self::Store(later)) => store.items().unshared_bytes(later.items()),
            _ => 0,
        }
    }
}

impl Ring {
    /// Returns the node's current view.
    pub fn view(&self) -> &Arc<View> {
        match self {
            Self::Store(store) => store.view(),
            Self::Client(client) => client.view(),
        }
    }

    /// Returns the storage node's state, or `None` for a client.
    pub fn as_store(&self) -> Option<&Store> {
        match self {
            Self::Store(store) => Some(store),
            Self::Client(_) => None,
        }
    }

    /// Returns the client's state, or `None` for a storage node.
    pub fn as_client(&self) -> Option<&Client> {
        match self {
            Self::Store(_) => None,
            Self::Client(client) => Some(client),
        }
    }
}

/// Returns the membership coordinator, which is the first initial server.
pub fn coordinator_id(node_config: &NodeConfig<Params>) -> NodeId {
    node_config.servers.first().copied().unwrap_or(node_config.id)
}

/// Returns the newest view held by any of `nodes`. The diagram and the properties use this view.
pub fn newest_view<'a>(nodes: impl IntoIterator<Item = &'a Ring>) -> Option<&'a Arc<View>> {
    nodes.into_iter().map(Ring::view).max_by_key(|view| view.version())
}
