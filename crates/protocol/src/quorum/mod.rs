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
mod subtree;
mod version;

pub use client::{Client, Operation, PastRead, Phase};
use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use message::{Command, Message, Reply, Timer};
pub use note::Note;
pub use replica::Replica;
use serde::Serialize;
pub use subtree::Subtree;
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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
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

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The versioning scheme.
        versions: Versioning = Versioning::Number,
        /// The number of replicas per key (N).
        replicas: u8 = 3,
        /// The number of responses that a read needs (R).
        read_quorum: u8 = 2,
        /// The number of acknowledgements that a write needs (W).
        write_quorum: u8 = 2,
        /// The number of keys in the generated workload.
        keys: u8 = 1,
        /// The delay before a client retries or contacts fallback servers.
        retry_us: u64 = 50_000,
        /// The timeout of a whole operation.
        timeout_us: u64 = 400_000,
        /// The interval between hinted handoff attempts.
        handoff_us: u64 = 300_000,
        /// The interval between a replica's anti-entropy rounds.
        anti_entropy_us: u64 = 1_000_000,
        /// The time after a delete at which its tombstone is discarded (Cassandra's `gc_grace_seconds`), or 0 for never.
        tombstone_us: u64 = 0,
    }
}

impl Params {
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The client's boot count, which keeps versions unique across restarts.
    pub incarnation: u32,
    /// The server's records, by key.
    pub store: VecMap<u8, Records>,
    /// The server's hinted writes, by intended replica and key.
    pub hints: VecMap<(NodeId, u8), Records>,
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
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
