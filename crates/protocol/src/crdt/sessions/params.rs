//! The nodes, keys, version vectors, guarantees and parameters.

use std::fmt;

use faultscope_core::{NodeId, Shaped, params};
use serde::Serialize;

faultscope_core::rules! {
    /// The four session guarantees, and the checks of replicated writes and of staleness.
    switchable {
        ReadYourWrites = "read-your-writes",
        MonotonicReads = "monotonic-reads",
        MonotonicWrites = "monotonic-writes",
        WritesFollowReads = "writes-follow-reads",
        CheckDependencies = "check-dependencies",
        CheckFreshness = "check-freshness",
    }
    descriptive {}
}

/// The replicas.
pub const REPLICAS: [NodeId; 3] = [NodeId::server(1), NodeId::server(2), NodeId::server(3)];
/// The clients, in the order of their local replicas. They have server ids so that every fault can hit them.
pub const CLIENTS: [NodeId; 3] = [NodeId::server(4), NodeId::server(5), NodeId::server(6)];
/// The number of recent versions of a key that a replica logs. Older ones travel only in snapshots.
pub const LOGGED_VERSIONS: u32 = 5;

/// A key of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Key {
    /// The first client's first key.
    X,
    /// The first client's second key.
    Y,
    /// The second client's key.
    Z,
}

impl Key {
    /// All keys, in the order of a vector's entries.
    pub const ALL: [Self; 3] = [Self::X, Self::Y, Self::Z];

    /// Returns the only client that may write the key.
    pub const fn writer(self) -> NodeId {
        CLIENTS[matches!(self, Self::Z) as usize]
    }
}

/// A version vector, with an entry per key. Every key starts at 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Versions(pub [u32; 3]);

impl Versions {
    /// Returns the version of `key`.
    pub const fn get(self, key: Key) -> u32 {
        self.0[key as usize]
    }

    /// Raises the version of `key` to at least `version`.
    pub fn raise(&mut self, key: Key, version: u32) {
        self.0[key as usize] = self.get(key).max(version);
    }

    /// Raises every entry to at least that of `other`.
    pub fn merge(&mut self, other: Self) {
        self.0 = Key::ALL.map(|key| self.get(key).max(other.get(key)));
    }

    /// Returns whether no entry is less than that of `other`.
    pub fn covers(self, other: Self) -> bool {
        Key::ALL.iter().all(|&key| self.get(key) >= other.get(key))
    }
}

impl fmt::Display for Versions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{},{},{}]", self.0[0], self.0[1], self.0[2])
    }
}

/// What a read must see, after Terry, *Replicated Data Consistency Explained Through Baseball* (2011).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Guarantee {
    /// `Prefix`, `Monotonic` and `Own` together.
    #[default]
    Session,
    /// Any subset of the writes.
    Eventual,
    /// Consistent prefix: no write without those that it depends on.
    Prefix,
    /// Monotonic reads: everything that the session has read.
    Monotonic,
    /// Read your writes: everything that the session has written.
    Own,
    /// Bounded staleness: every write completed more than [`Params::staleness_us`] before the read.
    Bounded,
    /// Every write completed before the read, which visits all replicas. Concurrent writes are not linearizable.
    Strong,
}

impl Guarantee {
    /// All guarantees, in the order of their declaration.
    pub const ALL: [Self; 7] = [
        Self::Session,
        Self::Eventual,
        Self::Prefix,
        Self::Monotonic,
        Self::Own,
        Self::Bounded,
        Self::Strong,
    ];

    /// Returns whether this is `part`, or combines it with others.
    pub fn includes(self, part: Self) -> bool {
        self == part || (self == Self::Session && matches!(part, Self::Prefix | Self::Monotonic | Self::Own))
    }
}

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// Whether clients make random requests and replicas exchange writes, without waiting for commands.
        is_automatic: bool = true,
        /// Whether a client prefers its local replica, and waits for a replica instead of trying the next.
        is_sticky: bool = false,
        /// The guarantee of reads that name none.
        guarantee: Guarantee = Guarantee::Session,
        /// The bound of [`Guarantee::Bounded`], on the replica's clock.
        staleness_us: u64 = 1_000_000,
        /// The time after which an unanswered request is sent again.
        retry_us: u64 = 0,
    }
}
