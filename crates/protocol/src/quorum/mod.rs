//! Dynamo-style quorums: each key has N replicas, of which W must store a write and R must answer a read.
//!
//! Follows DeCandia et al., "Dynamo", SOSP 2007 (§4.3 to §4.7), with client-driven coordination (§6.4). Read
//! write-back follows Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", 1995.
//! A write first queries the replicas, because its version must dominate the versions that it replaces.
//!
//! If R + W > N, a read that starts after a write completes returns that write or a later one. With
//! write-back, operations are linearizable. Sloppy quorums, which use fallback servers for unresponsive
//! replicas, give neither guarantee. With vector clocks, no write is lost unless another supersedes it.

mod client;
mod message;
mod note;
mod replica;
mod version;

pub use client::{Client, Operation, PastRead, Phase};
use faultscope_core::collections::VecMap;
use faultscope_core::{DisabledRules, Effects, Input, NodeId, Protocol, rules};
pub use message::{Command, Message, Reply, Timer};
pub use note::Note;
pub use replica::{Replica, Subtree};
use serde::Serialize;
pub use version::{Expiry, Record, Records, Version, Writer, dominates, items, merge};

/// The maximum number of keys, and the number of leaves in a replica's Merkle tree. Keys are numbered from 1.
pub const MAX_KEYS: u8 = 8;

rules! {
    /// The quorum rules, in the order in which they apply to an operation.
    switchable {
        NewestVersion = "newest-version",
        WriteBack = "write-back",
        OwnReplicas = "own-replicas",
        StableStorage = "stable-storage",
        Tombstone = "tombstone",
        AskAgain = "ask-again",
        ReadRepair = "read-repair",
        HintedHandoff = "hinted-handoff",
        AntiEntropy = "anti-entropy",
    }
    descriptive {
        Quorum = "quorum",
        Siblings = "siblings",
    }
}

/// The scheme for versioning writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Versioning {
    /// One more than the highest version seen. Ties go to the higher client ID.
    #[default]
    Number,
    /// The client's wall-clock time.
    Clock,
    /// A vector clock. Concurrent versions are kept as siblings.
    Vector,
}

/// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Params {
    /// The disabled rules.
    pub without: DisabledRules,
    /// The versioning scheme.
    pub versions: Versioning,
    /// The number of replicas per key (N).
    pub replicas: u8,
    /// The number of responses that a read needs (R).
    pub read_quorum: u8,
    /// The number of acknowledgements that a write needs (W).
    pub write_quorum: u8,
    /// The number of keys in the generated workload.
    pub keys: u8,
    /// The delay before a client retries or contacts fallback servers.
    pub retry_us: u64,
    /// The timeout of a whole operation.
    pub timeout_us: u64,
    /// The interval between hinted handoff attempts.
    pub handoff_us: u64,
    /// The interval between a replica's anti-entropy rounds.
    pub anti_entropy_us: u64,
    /// The time after a delete at which its tombstone is discarded (Cassandra's `gc_grace_seconds`), or 0 for never.
    pub tombstone_us: u64,
}

impl Default for Params {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Params {
    /// The default parameters, from which the lab's settings take their defaults.
    pub const DEFAULT: Self = Self {
        without: DisabledRules(0),
        versions: Versioning::Number,
        replicas: 3,
        read_quorum: 2,
        write_quorum: 2,
        keys: 1,
        retry_us: 50_000,
        timeout_us: 400_000,
        handoff_us: 300_000,
        anti_entropy_us: 1_000_000,
        tombstone_us: 0,
    };

    /// Returns whether `rule` is enabled.
    pub const fn is_enabled(&self, rule: Rule) -> bool {
        self.without.is_enabled(rule as u8)
    }

    /// Returns the preference list of `key`: its N replicas, then the fallback servers. In place of Dynamo's
    /// ring, the lists of consecutive keys start N servers apart.
    pub fn preference_list<'a>(
        &self,
        key: u8,
        servers: &'a [NodeId],
    ) -> impl Iterator<Item = NodeId> + use<'a> {
        let first = usize::from(key.saturating_sub(1)) * usize::from(self.replicas);
        servers.iter().copied().cycle().skip(first % servers.len().max(1)).take(servers.len())
    }

    /// Returns the N replicas of `key`.
    pub fn replicas_of<'a>(&self, key: u8, servers: &'a [NodeId]) -> impl Iterator<Item = NodeId> + use<'a> {
        self.preference_list(key, servers).take(usize::from(self.replicas))
    }
}

/// The durable state of a node. Servers and clients use only their own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Stable {
    /// The client's boot count, which keeps versions unique across restarts.
    pub incarnation: u32,
    /// The server's records, by key.
    pub store: VecMap<u8, Records>,
    /// The server's hinted writes, by intended replica and key.
    pub hints: VecMap<(NodeId, u8), Records>,
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Quorum {
    /// A storage server.
    Replica(Replica),
    /// A client, which coordinates its own operations.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, Quorum>;

impl Protocol for Quorum {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        if fx.id().is_client() {
            Self::Client(Client::boot(&stable, fx))
        } else {
            Self::Replica(Replica::boot(stable, fx))
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Replica(replica) => replica.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}
