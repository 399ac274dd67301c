//! Checks Maelstrom's `txn-rw-register` workload: transactions that read and write registers.
//!
//! Clients cannot observe the order of a register's versions. Like Elle (Kingsbury and Alvaro 2020) with Maelstrom's
//! options, the checker assumes only that the initial version comes first, and that a transaction's write follows
//! the version that it read. An anomaly that depends on the order of two blind writes is therefore not found.

use faultscope_core::collections::{VecMap, sort_by_key};

use crate::Outcome;
use crate::isolation::{self, Dependency, Edge, Graph};

/// The largest number of dependencies that a check infers.
pub const MAX_DEPENDENCIES: usize = 2_000_000;

/// A consistency model. Each forbids all that the ones before it do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Model {
    /// Forbids G0.
    ReadUncommitted,
    /// Forbids G1a, G1b and G1c.
    ReadCommitted,
    /// Forbids every cycle without two consecutive anti-dependencies.
    SnapshotIsolation,
    /// Forbids every cycle.
    Serializable,
    /// Also orders transactions that do not overlap in time.
    StrictSerializable,
}

impl Model {
    /// All models, the weakest first.
    pub const ALL: [Self; 5] = [
        Self::ReadUncommitted,
        Self::ReadCommitted,
        Self::SnapshotIsolation,
        Self::Serializable,
        Self::StrictSerializable,
    ];

    /// Returns the name in Maelstrom's `--consistency-models`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::ReadUncommitted => "read-uncommitted",
            Self::ReadCommitted => "read-committed",
            Self::SnapshotIsolation => "snapshot-isolation",
            Self::Serializable => "serializable",
            Self::StrictSerializable => "strict-serializable",
        }
    }

    const fn last_forbidden(self) -> isolation::Anomaly {
        match self {
            Self::ReadUncommitted => isolation::Anomaly::DirtyWrite,
            Self::ReadCommitted => isolation::Anomaly::CircularInformationFlow,
            Self::SnapshotIsolation => isolation::Anomaly::LongFork,
            Self::Serializable | Self::StrictSerializable => isolation::Anomaly::ReadOnly,
        }
    }
}

/// A read or write of one register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Access {
    /// Whether it is a write. No two writes to a register have the same value.
    pub is_write: bool,
    /// The register.
    pub key: u64,
    /// The value written or read. `None` is the initial value.
    pub value: Option<i64>,
}

/// A transaction as its client saw it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The caller's id for the transaction, unique in the history.
    pub id: u64,
    /// The completion status. A pending transaction is [`Outcome::Unknown`].
    pub outcome: Outcome,
    /// The position of the invocation in real-time order.
    pub invoked: u64,
    /// The position of the completion. It is ignored unless the outcome is [`Outcome::Ok`], and so are the reads.
    pub completed: u64,
    /// The reads and writes, in order.
    pub accesses: Vec<Access>,
}

/// A violation of a consistency model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// What is wrong.
    pub kind: AnomalyKind,
    /// The ids of the transactions involved: those of the cycle in order, or else with that of `read` last.
    pub transactions: Vec<u64>,
    /// The read that shows the anomaly, unless a cycle does.
    pub read: Option<Access>,
    /// The cycle, if there is no `read`. An edge without a key means that `from` completed before `to` was invoked.
    /// Steps are indices of accesses.
    pub cycle: Vec<Edge<Option<u64>>>,
}

/// The kind of an [`Anomaly`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyKind {
    /// One of Adya's phenomena. In a lost update, two transactions read the same version and both overwrote it.
    Isolation(isolation::Anomaly),
    /// A cycle of dependencies and real-time order.
    RealTime,
    /// A read contradicts another access of its own transaction.
    InternalRead,
    /// A read returned a value that nobody wrote.
    GarbageRead,
}

impl AnomalyKind {
    /// Returns a short name that needs no translation, such as `G1a`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Isolation(anomaly) => anomaly.phenomenon(),
            Self::RealTime => "realtime",
            Self::InternalRead => "internal",
            Self::GarbageRead => "garbage-read",
        }
    }

    /// Returns whether Maelstrom also rejects this under `model`. [`check`] prefers such anomalies.
    pub fn is_checked_by_maelstrom(self, model: Model) -> bool {
        self != Self::GarbageRead && (self != Self::InternalRead || model >= Model::SnapshotIsolation)
    }
}

/// The error for a history with more than [`MAX_DEPENDENCIES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the transactions have more than {MAX_DEPENDENCIES} dependencies")]
pub struct TooLarge;

/// Returns an anomaly that `model` forbids, if the history shows one. The history may be incomplete.
///
/// # Errors
///
/// Returns [`TooLarge`] if the history was not decided.
pub fn check(transactions: &[Transaction], model: Model) -> Result<Option<Anomaly>, TooLarge> {
    let versions = Versions::new(transactions);
    let is_lenient = |anomaly: &Anomaly| !anomaly.kind.is_checked_by_maelstrom(model);
    let invalid_reads = versions.reads.iter().filter_map(|read| versions.invalid_read(read, model));
    let invalid_read = invalid_reads.min_by_key(is_lenient);
    if invalid_read.as_ref().is_some_and(|anomaly| !is_lenient(anomaly)) {
        return Ok(invalid_read);
    }
    if let Some(anomaly) = versions.lost_update().filter(|_| model >= Model::SnapshotIsolation) {
        return Ok(Some(anomaly));
    }
    let mut graph = versions.graph(transactions, model)?;
    let mut cycle = find_cycle(&graph, model);
    if cycle.is_none() && model == Model::StrictSerializable {
        add_real_time_order(&mut graph, transactions)?;
        cycle = find_cycle(&graph, model).map(|cycle| Anomaly { kind: AnomalyKind::RealTime, ..cycle });
    }
    Ok(cycle.or(invalid_read))
}

type Dependencies = Graph<Option<u64>>;

fn find_cycle(graph: &Dependencies, model: Model) -> Option<Anomaly> {
    let isolation::Finding { anomaly, edges } = graph.cycle(model.last_forbidden())?;
    let transactions = edges.iter().map(|edge| edge.from).collect();
    Some(Anomaly { kind: AnomalyKind::Isolation(anomaly), transactions, read: None, cycle: edges })
}

fn add_edge(graph: &mut Dependencies, edge: Edge<Option<u64>>) -> Result<(), TooLarge> {
    graph.edges.extend((edge.from != edge.to).then_some(edge));
    if graph.edges.len() > MAX_DEPENDENCIES { Err(TooLarge) } else { Ok(()) }
}

/// Orders each transaction after those that completed before it began, except where other such edges imply it.
fn add_real_time_order(graph: &mut Dependencies, transactions: &[Transaction]) -> Result<(), TooLarge> {
    let mut events = Vec::new();
    for transaction in transactions.iter().filter(|it| it.outcome != Outcome::Failed) {
        events.push((transaction.invoked, false, transaction));
        events.extend((transaction.outcome == Outcome::Ok).then_some((
            transaction.completed,
            true,
            transaction,
        )));
    }
    sort_by_key(&mut events, |&(position, is_completion, _)| (position, is_completion));
    let mut latest: Vec<&Transaction> = Vec::new();
    for (_, is_completion, transaction) in events {
        if is_completion {
            latest.drain(..latest.partition_point(|earlier| earlier.completed < transaction.invoked));
            latest.push(transaction);
            continue;
        }
        for earlier in &latest {
            let (from, to, kind) = (earlier.id, transaction.id, Dependency::WriteRead);
            add_edge(graph, Edge { from, to, kind, key: None, from_step: 0, to_step: 0 })?;
        }
    }
    Ok(())
}

/// An access and its place in its transaction.
#[derive(Clone, Copy)]
struct Site {
    access: Access,
    id: u64,
    is_aborted: bool,
    step: u64,
    /// The transaction's previous access to the register.
    previous: Option<Access>,
    /// The step of the transaction's last write to the register.
    last_write: Option<u64>,
}

impl Site {
    const fn version(&self) -> (u64, Option<i64>) {
        (self.access.key, self.access.value)
    }

    /// Returns whether this is a write that remains if its transaction commits, as it may have.
    fn is_installed(&self) -> bool {
        !self.is_aborted && self.last_write == Some(self.step)
    }
}

/// The accesses of a history.
#[derive(Default)]
struct Versions {
    /// The reads of committed transactions.
    reads: Vec<Site>,
    /// All writes, sorted by version.
    writes: Vec<Site>,
    /// The reads of a version that their transaction then overwrote, sorted by version.
    updates: Vec<Site>,
}

/// Returns the sites whose version is from `first` to `last`, given that they are sorted.
fn between(sites: &[Site], first: (u64, Option<i64>), last: (u64, Option<i64>)) -> &[Site] {
    &sites[sites.partition_point(|it| it.version() < first)..sites.partition_point(|it| it.version() <= last)]
}

impl Versions {
    fn new(transactions: &[Transaction]) -> Self {
        let mut versions = Self::default();
        for &Transaction { id, outcome, ref accesses, .. } in transactions {
            let steps = || accesses.iter().copied().zip(0_u64..);
            let last_writes: VecMap<u64, u64> = steps()
                .filter(|(access, _)| access.is_write)
                .map(|(write, step)| (write.key, step))
                .collect();
            let mut latest = VecMap::new();
            for (access, step) in steps() {
                let previous = latest.insert(access.key, step).map(|step| accesses[step as usize]);
                let last_write = last_writes.get(&access.key).copied();
                let site =
                    Site { access, id, is_aborted: outcome == Outcome::Failed, step, previous, last_write };
                if access.is_write {
                    versions.writes.push(site);
                } else if outcome == Outcome::Ok {
                    versions.reads.push(site);
                    versions.updates.extend((previous.is_none() && last_write.is_some()).then_some(site));
                }
            }
        }
        sort_by_key(&mut versions.writes, Site::version);
        sort_by_key(&mut versions.updates, Site::version);
        versions
    }

    fn source(&self, read: &Site) -> Option<&Site> {
        between(&self.writes, read.version(), read.version()).first()
    }

    fn invalid_read(&self, read: &Site, model: Model) -> Option<Anomaly> {
        let source = self.source(read);
        let other = source.filter(|write| write.id != read.id);
        let is_from_future = source.is_some_and(|write| write.id == read.id && write.step > read.step);
        // Under the weak models, another transaction's write may come between two accesses.
        let contradicts = |previous: Access| {
            previous.value != read.access.value
                && (model >= Model::SnapshotIsolation || (previous.is_write && other.is_none()))
        };
        let dirty = other.filter(|write| model >= Model::ReadCommitted && !write.is_installed());
        let kind = match dirty {
            Some(write) if write.is_aborted => AnomalyKind::Isolation(isolation::Anomaly::AbortedRead),
            Some(_) => AnomalyKind::Isolation(isolation::Anomaly::IntermediateRead),
            None if is_from_future || read.previous.is_some_and(contradicts) => AnomalyKind::InternalRead,
            None if source.is_none() && read.access.value.is_some() => AnomalyKind::GarbageRead,
            None => return None,
        };
        let transactions = dirty.map(|write| write.id).into_iter().chain([read.id]).collect();
        Some(Anomaly { kind, transactions, read: Some(read.access), cycle: Vec::new() })
    }

    /// Finds two updates of one version. They form a cycle in whichever order they were installed.
    fn lost_update(&self) -> Option<Anomaly> {
        let pair = self.updates.windows(2).find(|pair| pair[0].version() == pair[1].version())?;
        Some(Anomaly {
            kind: AnomalyKind::Isolation(isolation::Anomaly::LostUpdate),
            transactions: vec![pair[0].id, pair[1].id],
            read: Some(pair[1].access),
            cycle: Vec::new(),
        })
    }

    /// Infers the dependencies that matter under `model`. An edge leaves a transaction of unknown outcome only if
    /// its write was read, so one that never took effect is on no cycle.
    fn graph(&self, transactions: &[Transaction], model: Model) -> Result<Dependencies, TooLarge> {
        let mut graph = Graph::default();
        for Transaction { id, accesses, .. } in transactions {
            graph.nodes.push(*id);
            graph.read_only.extend(accesses.iter().all(|access| !access.is_write).then_some(*id));
        }
        for read in self.reads.iter().filter(|read| read.previous.is_none()) {
            let (key, value) = read.version();
            let mut add = |kind, from: &Site, to: &Site, to_step: Option<u64>| {
                let Some(to_step) = to_step else { return Ok(()) };
                let edge =
                    Edge { from: from.id, to: to.id, kind, key: Some(key), from_step: from.step, to_step };
                add_edge(&mut graph, edge)
            };
            if let Some(write) = self.source(read).filter(|write| write.is_installed()) {
                add(Dependency::WriteWrite, write, read, read.last_write)?;
                add(Dependency::WriteRead, write, read, Some(read.step))?;
            }
            let overwriters = match value {
                _ if model < Model::SnapshotIsolation => &[],
                None => between(&self.writes, (key, None), (key, Some(i64::MAX))),
                Some(_) => between(&self.updates, read.version(), read.version()),
            };
            for later in overwriters {
                add(Dependency::ReadWrite, read, later, later.last_write)?;
            }
        }
        Ok(graph)
    }
}
