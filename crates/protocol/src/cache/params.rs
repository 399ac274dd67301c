//! Roles, strategies, workloads and the other parameters of a run.

use faultscope_core::{NodeId, Shaped, params, rules};
use serde::Serialize;

/// The id of a row, and of its cache entry. The products 1 to [`Params::keys`] never change, and no later id exists.
pub type Key = u32;
/// The number of commits that a row has had.
pub type Version = u32;

/// The only key that writers change.
pub const PRICE: Key = 0;
/// The number of ids that [`Workload::MissingKeys`] asks for.
pub const ABSENT_KEYS: u32 = 3;
/// The cache server.
pub const CACHE: NodeId = NodeId::server(1);
/// The primary database. The replica and then the follower have the next ids, if they exist.
pub const PRIMARY: NodeId = NodeId::server(2);

/// Returns the price that a version stands for, from `$10` to `$98` and then from `$10` again.
pub fn price(version: Version) -> String {
    format!("${}", 10 + 2 * (version % 45))
}

rules! {
    /// The rules of the cache and of the log follower.
    switchable {
        CancelLease = "cancel-lease",
        CompareVersions = "compare-versions",
        FixedTtl = "fixed-ttl",
        FollowReadCopy = "follow-read-copy",
        ResumeLog = "resume-log",
        RetryDelete = "retry-delete",
    }
    descriptive {
        OneLease = "one-lease",
    }
}

/// What a node does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// Stores entries in memory.
    Cache,
    /// Commits writes.
    Primary,
    /// Applies the primary's commits after a lag, and serves all reads.
    Replica,
    /// Deletes the entry after each commit in a database's log.
    Follower,
    /// An application server that reads through the cache.
    Reader,
    /// An application server that raises the price.
    Writer,
}

/// One atomic step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Operation {
    /// A reader asks the cache. A hit ends its request.
    Get,
    /// A reader asks the database.
    Read,
    /// A reader stores what it read, or a writer what it committed.
    Set,
    /// A writer locks the row until it commits. This blocks other updates, but not reads.
    Update,
    /// A writer creates the next version.
    Commit,
    /// A writer or the follower empties the entry.
    Delete,
    /// The replica applies the next commit.
    Apply,
    /// The cache drops the entry by itself.
    Evict,
}

impl Operation {
    /// Returns the operation's name in SQL or in a cache's protocol, such as `SELECT`.
    pub const fn keyword(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Read => "SELECT",
            Self::Set => "SET",
            Self::Update => "UPDATE",
            Self::Commit => "COMMIT",
            Self::Delete => "DELETE",
            Self::Apply => "APPLY",
            Self::Evict => "EVICT",
        }
    }
}

/// How the cache is kept consistent with the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Strategy {
    /// Deletes the entry, and then commits.
    DeleteWrite,
    /// Commits, and then deletes the entry.
    WriteDelete,
    /// Commits, and then stores the new value.
    WriteSet,
    /// Deletes the entry between the update and its commit.
    InTransaction,
    /// Deletes the entry before the commit, and again after [`Params::delay_us`].
    DoubleDelete,
    /// Only commits. The follower deletes the entry.
    Log,
    /// [`Self::WriteDelete`], with a lease for each miss.
    Lease,
    /// [`Self::WriteSet`], with a cache that ignores a set unless its entry is absent or older.
    Versioned,
    /// [`Self::Log`], with a lease for each miss.
    LogLease,
}

impl Strategy {
    /// All strategies.
    pub const ALL: [Self; 9] = [
        Self::DeleteWrite,
        Self::WriteDelete,
        Self::WriteSet,
        Self::InTransaction,
        Self::DoubleDelete,
        Self::Log,
        Self::Lease,
        Self::Versioned,
        Self::LogLease,
    ];

    /// Returns the id of the lab's variant that uses the strategy.
    pub const fn id(self) -> &'static str {
        match self {
            Self::DeleteWrite => "delete-write",
            Self::WriteDelete => "write-delete",
            Self::WriteSet => "write-set",
            Self::InTransaction => "in-transaction",
            Self::DoubleDelete => "double-delete",
            Self::Log => "log",
            Self::Lease => "lease",
            Self::Versioned => "versioned",
            Self::LogLease => "log-lease",
        }
    }

    /// Returns a writer's operations, in order.
    pub const fn program(self) -> &'static [Operation] {
        use Operation::{Commit, Delete, Set, Update};
        match self {
            Self::DeleteWrite => &[Delete, Commit],
            Self::WriteDelete | Self::Lease => &[Commit, Delete],
            Self::WriteSet | Self::Versioned => &[Commit, Set],
            Self::InTransaction => &[Update, Delete, Commit],
            Self::DoubleDelete => &[Delete, Commit, Delete],
            Self::Log | Self::LogLease => &[Commit],
        }
    }

    /// Returns whether a miss grants a lease.
    pub const fn has_leases(self) -> bool {
        matches!(self, Self::Lease | Self::LogLease)
    }
}

/// The requests that application servers make by themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Workload {
    /// In each round, every reader reads the price once and every writer raises it.
    Rounds,
    /// None. A command begins a request.
    OnDemand,
    /// [`Params::rate_per_s`] reads of the price.
    HotKey,
    /// As many reads of equally popular products.
    ManyKeys,
    /// As many reads of products that do not exist.
    MissingKeys,
}

impl Workload {
    /// Returns whether requests arrive at a fixed rate. All application servers are then readers, and queries take time.
    pub const fn is_open_loop(self) -> bool {
        !matches!(self, Self::Rounds | Self::OnDemand)
    }
}

/// A policy of the cache that protects the database from misses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum Remedy {
    /// Only what the strategy does.
    None,
    /// A miss grants a lease, so one reader queries the database for each key.
    Leases,
    /// The cache also stores that a key does not exist.
    NotFound,
    /// Each entry lives for between half the TTL and all of it.
    Jitter,
}

params! {
    /// Parameters shared by all nodes. Durations are in microseconds on the node's local clock.
    pub struct Params for Rule {
        /// How the cache is kept consistent.
        strategy: Strategy = Strategy::Lease,
        /// The requests that are made without a command.
        workload: Workload = Workload::Rounds,
        /// The number of readers, which are the first clients.
        readers: u16 = 1,
        /// The number of writers, at most [`Self::MAX_WRITERS`].
        writers: u16 = 1,
        /// Whether readers use a replica.
        has_replica: bool = false,
        /// Whether operations run without commands. In an open-loop workload, they always do.
        is_automatic: bool = true,
        /// The time for which an entry lives after it is set, or 0 for no limit.
        ttl_us: u64 = 0,
        /// The time from a commit's arrival at the replica until it is applied.
        lag_us: u64 = 30_000,
        /// The time from a commit's reply until the second delete of [`Strategy::DoubleDelete`].
        delay_us: u64 = 80_000,
        /// The half-open range of the pause before an automatic operation, except in an open-loop workload.
        think_us: (u64, u64) = (1_000, 20_000),
        /// The time after which a blocked operation, or any but a reader's that has no reply, is sent again.
        retry_us: u64 = 50_000,
        /// The time after which a reader gives up, and a lease expires.
        timeout_us: u64 = 1_000_000,
        /// The total rate of an open-loop workload, in requests per second.
        rate_per_s: u32 = 200,
        /// The number of products.
        keys: u32 = 1_000,
        /// The number of queries that a database runs at once.
        connections: u32 = 4,
        /// The duration of a query in an open-loop workload.
        query_us: u64 = 100_000,
    }
}

impl Params {
    /// The greatest number of writers.
    pub const MAX_WRITERS: u16 = 9;

    /// Returns the id of the replica, if there is one.
    pub fn replica(&self) -> Option<NodeId> {
        self.has_replica.then_some(NodeId::server(3))
    }

    /// Returns the id of the follower, if there is one.
    pub fn follower(&self) -> Option<NodeId> {
        matches!(self.strategy, Strategy::Log | Strategy::LogLease)
            .then(|| NodeId::server(3 + u16::from(self.has_replica)))
    }

    /// Returns the database that readers use.
    pub fn read_copy(&self) -> NodeId {
        self.replica().unwrap_or(PRIMARY)
    }

    /// Returns the ids of all nodes: the servers, then the readers, then the writers.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        let servers = [CACHE, PRIMARY].into_iter().chain(self.replica()).chain(self.follower());
        servers.chain((1..=self.readers + self.writers).map(NodeId::client))
    }

    /// Returns the role of one of [`Self::nodes`].
    pub fn role(&self, id: NodeId) -> Role {
        match id {
            CACHE => Role::Cache,
            PRIMARY => Role::Primary,
            _ if Some(id) == self.replica() => Role::Replica,
            _ if !id.is_client() => Role::Follower,
            _ if id.number() <= self.readers || self.workload.is_open_loop() => Role::Reader,
            _ => Role::Writer,
        }
    }
}
