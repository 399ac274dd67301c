//! Checks transactions that read and write registers, as in Maelstrom's `txn-rw-register` workload.
//!
//! A history satisfies a model if each register's versions have an order that leaves no forbidden cycle (Adya 1999).
//! Clients cannot observe that order. Under every model, the initial version comes first, and a transaction's own
//! accesses order the versions that it reads and writes. That decides the two weakest models. For the others,
//! `write_order` then searches the remaining orders. Only strict serializability uses real time, and no model here
//! orders the transactions of a session otherwise.

mod write_order;

use faultscope_core::collections::{VecMap, VecSet, sort, sort_by_key};

use crate::CompletionStatus;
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

/// Returns the access of a transaction that its `read` contradicts in an [`AnomalyKind::InternalRead`]: a later write of
/// the value read, or else the previous access to the register.
pub fn contradicted_access(accesses: &[Access], read: Access) -> Option<Access> {
    let own: Vec<Access> = accesses.iter().copied().filter(|access| access.key == read.key).collect();
    let mut later = own.iter().skip_while(|access| **access != read);
    let previous = || Some(own.windows(2).rfind(|pair| pair[1] == read && pair[0].value != read.value)?[0]);
    later.find(|access| access.is_write && access.value == read.value).copied().or_else(previous)
}

/// A transaction as its client saw it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The caller's id for the transaction, unique in the history.
    pub id: u64,
    /// The completion status. A pending transaction is [`CompletionStatus::Unknown`].
    pub outcome: CompletionStatus,
    /// The position of the invocation in real-time order.
    pub invoked: u64,
    /// The position of the completion. It is ignored unless the outcome is [`CompletionStatus::Ok`], and so are the reads.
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
    /// Whether the cycle needs more than Elle (Kingsbury and Alvaro 2020) infers with Maelstrom's options, which is what
    /// follows from each transaction's first read of a register.
    pub is_inferred: bool,
}

impl Anomaly {
    /// Returns whether Maelstrom also rejects this under `model`. [`check`] prefers such anomalies.
    pub fn is_checked_by_maelstrom(&self, model: Model) -> bool {
        !self.is_inferred && self.kind.is_checked_by_maelstrom(model)
    }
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

    /// Returns whether Maelstrom looks for this kind under `model`.
    pub(crate) fn is_checked_by_maelstrom(self, model: Model) -> bool {
        self != Self::GarbageRead && (self != Self::InternalRead || model >= Model::SnapshotIsolation)
    }
}

/// The error for a history with more than [`MAX_DEPENDENCIES`], or with too many orders of writes to try.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the transactions have too many dependencies or orders of writes")]
pub struct TooLarge;

/// Returns an anomaly that `model` forbids, or `None` if the history satisfies the model. The history may be incomplete.
///
/// # Errors
///
/// Returns [`TooLarge`] if the history was not decided.
pub fn check(transactions: &[Transaction], model: Model) -> Result<Option<Anomaly>, TooLarge> {
    check_lists(transactions, &[], model)
}

/// Like [`check`], if the first writes to some registers are known. Each of `lists` has those to one register, in order.
/// An append to a list is such a write, and a read of a list returns the latest one.
pub(crate) fn check_lists(
    transactions: &[Transaction],
    lists: &[Vec<Access>],
    model: Model,
) -> Result<Option<Anomaly>, TooLarge> {
    let Some(mut anomaly) = find_anomaly(transactions, lists, model)? else { return Ok(None) };
    let ends = anomaly.cycle.iter_mut().flat_map(|edge| [&mut edge.from, &mut edge.to]);
    for index in ends.chain(&mut anomaly.transactions) {
        *index = transactions[*index as usize].id;
    }
    Ok(Some(anomaly))
}

/// Implements [`check_lists`]. From here on, a transaction's id is its index.
fn find_anomaly(
    transactions: &[Transaction],
    lists: &[Vec<Access>],
    model: Model,
) -> Result<Option<Anomaly>, TooLarge> {
    let versions = Versions::new(transactions, lists, model);
    let is_lenient = |anomaly: &Anomaly| !anomaly.is_checked_by_maelstrom(model);
    let invalid_reads = versions.reads.iter().filter_map(|read| versions.invalid_read(read, model));
    let invalid_read = invalid_reads.min_by_key(is_lenient);
    if invalid_read.as_ref().is_some_and(|anomaly| !is_lenient(anomaly)) {
        return Ok(invalid_read);
    }
    if let Some(anomaly) = versions.lost_update().filter(|_| model >= Model::SnapshotIsolation) {
        return Ok(Some(anomaly));
    }
    let mut graph = versions.graph(transactions, model)?;
    for list in lists {
        versions.add_list(&mut graph, list)?;
    }
    if let Some(cycle) = find_cycle(&graph, model) {
        return Ok(Some(cycle));
    }
    let inferred = |cycle| Anomaly { is_inferred: true, ..cycle };
    if model < Model::SnapshotIsolation {
        let known_edges = graph.edges.len();
        for read in versions.reads.iter().filter(|read| read.previous.is_some()) {
            versions.add_read(&mut graph, read)?;
        }
        let cycle = if graph.edges.len() > known_edges { find_cycle(&graph, model) } else { None };
        return Ok(cycle.map(inferred).or(invalid_read));
    }
    let in_real_time = |cycle| Anomaly { kind: AnomalyKind::RealTime, ..cycle };
    if model == Model::StrictSerializable {
        add_real_time_order(&mut graph, transactions)?;
        if let Some(cycle) = find_cycle(&graph, model) {
            return Ok(Some(in_real_time(cycle)));
        }
    }
    if invalid_read.is_some() {
        return Ok(invalid_read);
    }
    let Some(orders) = write_order::refute(transactions, &graph, versions.registers(), model)? else {
        return Ok(None);
    };
    for [earlier, later] in orders {
        graph.edges.extend(earlier.dependencies(later.write));
    }
    let cycle = inferred(find_cycle(&graph, model).ok_or(TooLarge)?);
    if model < Model::StrictSerializable {
        return Ok(Some(cycle));
    }
    // Blame real time only if it is needed.
    let weaker = find_anomaly(transactions, lists, Model::Serializable).ok().flatten();
    Ok(Some(weaker.unwrap_or_else(|| in_real_time(cycle))))
}

type Dependencies = Graph<Option<u64>>;

fn find_cycle(graph: &Dependencies, model: Model) -> Option<Anomaly> {
    let isolation::Finding { anomaly, edges } = graph.cycle(model.last_forbidden())?;
    let (kind, transactions) =
        (AnomalyKind::Isolation(anomaly), edges.iter().map(|edge| edge.from).collect());
    Some(Anomaly { kind, transactions, read: None, cycle: edges, is_inferred: false })
}

fn add_edge(graph: &mut Dependencies, edge: Edge<Option<u64>>) -> Result<(), TooLarge> {
    graph.edges.extend((edge.from != edge.to).then_some(edge));
    if graph.edges.len() > MAX_DEPENDENCIES { Err(TooLarge) } else { Ok(()) }
}

/// Orders each transaction after those that completed before it began, except where other such edges imply it.
fn add_real_time_order(graph: &mut Dependencies, transactions: &[Transaction]) -> Result<(), TooLarge> {
    let mut events = Vec::new();
    for (transaction, id) in
        transactions.iter().zip(0_u64..).filter(|(it, _)| it.outcome != CompletionStatus::Failed)
    {
        events.push((transaction.invoked, false, id));
        events.extend((transaction.outcome == CompletionStatus::Ok).then_some((
            transaction.completed,
            true,
            id,
        )));
    }
    sort(&mut events);
    // The position and id of each completion that no other is known to follow.
    let mut latest: Vec<(u64, u64)> = Vec::new();
    for (position, is_completion, to) in events {
        if is_completion {
            latest.drain(..latest.partition_point(|earlier| earlier.0 < transactions[to as usize].invoked));
            latest.push((position, to));
            continue;
        }
        for &(_, from) in &latest {
            let kind = Dependency::WriteRead;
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
    /// The step of the transaction's previous write to the register.
    previous_write: Option<u64>,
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

    /// Returns a dependency from this access to the one at `to_step` in the transaction of `to`.
    const fn edge(&self, kind: Dependency, to: &Self, to_step: u64) -> Edge<Option<u64>> {
        Edge { from: self.id, to: to.id, kind, key: Some(self.access.key), from_step: self.step, to_step }
    }
}

/// A write, and the first reads of the register that returned its value.
#[derive(Clone, Copy)]
struct Version<'a> {
    write: &'a Site,
    reads: &'a [Site],
}

impl Version<'_> {
    /// Returns the dependencies that hold if `later` follows this version.
    fn dependencies(self, later: &Site) -> impl Iterator<Item = Edge<Option<u64>>> {
        let reads = self.reads.iter().map(|read| read.edge(Dependency::ReadWrite, later, later.step));
        let overwrite = self.write.edge(Dependency::WriteWrite, later, later.step);
        [overwrite].into_iter().chain(reads).filter(|edge| edge.from != edge.to)
    }
}

/// The accesses of a history.
#[derive(Default)]
struct Versions {
    /// The reads of committed transactions.
    reads: Vec<Site>,
    /// All writes, sorted by version.
    writes: Vec<Site>,
    /// The reads that are their transaction's first access to the register, sorted by version. Empty below snapshot
    /// isolation, where a read may miss any write.
    first_reads: Vec<Site>,
    /// Those of `first_reads` whose transaction then overwrote the version.
    updates: Vec<Site>,
    /// Whether each transaction must have committed. One of unknown outcome is otherwise taken to have aborted, which
    /// can only remove cycles.
    is_committed: Vec<bool>,
}

/// Returns the sites whose version is from `first` to `last`, given that they are sorted.
fn between(sites: &[Site], first: (u64, Option<i64>), last: (u64, Option<i64>)) -> &[Site] {
    &sites[sites.partition_point(|it| it.version() < first)..sites.partition_point(|it| it.version() <= last)]
}

impl Versions {
    fn new(transactions: &[Transaction], lists: &[Vec<Access>], model: Model) -> Self {
        let mut versions = Self::default();
        for (&Transaction { outcome, ref accesses, .. }, id) in transactions.iter().zip(0..) {
            versions.is_committed.push(outcome == CompletionStatus::Ok);
            let steps = || accesses.iter().copied().zip(0_u64..);
            let last_writes: VecMap<u64, u64> = steps()
                .filter(|(access, _)| access.is_write)
                .map(|(write, step)| (write.key, step))
                .collect();
            let (mut latest, mut latest_writes) = (VecMap::new(), VecMap::<u64, u64>::new());
            for (access, step) in steps() {
                let site = Site {
                    access,
                    id,
                    is_aborted: outcome == CompletionStatus::Failed,
                    step,
                    previous: latest.insert(access.key, step).map(|step| accesses[step as usize]),
                    previous_write: latest_writes.get(&access.key).copied(),
                    last_write: last_writes.get(&access.key).copied(),
                };
                if access.is_write {
                    latest_writes.insert(access.key, step);
                    versions.writes.push(site);
                } else if outcome == CompletionStatus::Ok {
                    versions.reads.push(site);
                }
            }
        }
        sort_by_key(&mut versions.writes, Site::version);
        if model >= Model::ReadCommitted {
            for access in versions.reads.iter().map(|read| &read.access).chain(lists.iter().flatten()) {
                if let Some(&Site { id, is_aborted: false, .. }) = versions.source(*access) {
                    versions.is_committed[id as usize] = true;
                }
            }
        }
        if model >= Model::SnapshotIsolation {
            versions.first_reads.extend(versions.reads.iter().filter(|read| read.previous.is_none()));
            sort_by_key(&mut versions.first_reads, Site::version);
            versions.updates.extend(versions.first_reads.iter().filter(|read| read.last_write.is_some()));
        }
        versions
    }

    /// Returns the write of the version that `access` names.
    fn source(&self, access: Access) -> Option<&Site> {
        between(&self.writes, (access.key, access.value), (access.key, access.value)).first()
    }

    fn version<'a>(&'a self, write: &'a Site) -> Version<'a> {
        Version { write, reads: between(&self.first_reads, write.version(), write.version()) }
    }

    /// Returns the last write of each committed transaction to a register.
    fn installed(&self, key: u64) -> impl Iterator<Item = &Site> {
        let writes = between(&self.writes, (key, None), (key, Some(i64::MAX)));
        writes.iter().filter(|write| write.is_installed() && self.is_committed[write.id as usize])
    }

    /// Returns the installed versions of each register.
    fn registers(&self) -> Vec<Vec<Version<'_>>> {
        let keys =
            self.writes.chunk_by(|one, next| one.access.key == next.access.key).map(|it| it[0].access.key);
        keys.map(|key| self.installed(key).map(|write| self.version(write)).collect()).collect()
    }

    fn invalid_read(&self, read: &Site, model: Model) -> Option<Anomaly> {
        let source = self.source(read.access);
        let other = source.filter(|write| write.id != read.id);
        let own_step = source.filter(|write| write.id == read.id).map(|write| write.step);
        // Every model requires this, even if another transaction's write came between (Adya 1999, section 3.1).
        let misses_own_write = own_step != read.previous_write;
        let is_unrepeatable = model >= Model::SnapshotIsolation
            && read.previous.is_some_and(|previous| previous.value != read.access.value);
        let dirty = other.filter(|write| model >= Model::ReadCommitted && !write.is_installed());
        let kind = match dirty {
            Some(write) if write.is_aborted => AnomalyKind::Isolation(isolation::Anomaly::AbortedRead),
            Some(_) => AnomalyKind::Isolation(isolation::Anomaly::IntermediateRead),
            None if misses_own_write || is_unrepeatable => AnomalyKind::InternalRead,
            None if source.is_none() && read.access.value.is_some() => AnomalyKind::GarbageRead,
            None => return None,
        };
        let transactions = dirty.map(|write| write.id).into_iter().chain([read.id]).collect();
        Some(Anomaly { kind, transactions, read: Some(read.access), cycle: Vec::new(), is_inferred: false })
    }

    /// Finds two updates of one version. They form a cycle in whichever order they were installed.
    fn lost_update(&self) -> Option<Anomaly> {
        let pair = self.updates.windows(2).find(|pair| pair[0].version() == pair[1].version())?;
        Some(Anomaly {
            kind: AnomalyKind::Isolation(isolation::Anomaly::LostUpdate),
            transactions: vec![pair[0].id, pair[1].id],
            read: Some(pair[1].access),
            cycle: Vec::new(),
            is_inferred: false,
        })
    }

    /// Infers the dependencies that follow from each transaction's first read of a register, and matter under `model`.
    fn graph(&self, transactions: &[Transaction], model: Model) -> Result<Dependencies, TooLarge> {
        let mut graph = Graph::default();
        for (Transaction { accesses, .. }, id) in transactions.iter().zip(0..) {
            graph.nodes.push(id);
            graph.read_only.extend(accesses.iter().all(|access| !access.is_write).then_some(id));
        }
        for read in self.reads.iter().filter(|read| read.previous.is_none()) {
            self.add_read(&mut graph, read)?;
            let add_overwriter = |later: &Site| {
                let edge = read.edge(Dependency::ReadWrite, later, later.last_write.unwrap_or(later.step));
                add_edge(&mut graph, edge)
            };
            match read.version() {
                _ if model < Model::SnapshotIsolation => {}
                (key, None) => self.installed(key).try_for_each(add_overwriter)?,
                version => between(&self.updates, version, version).iter().try_for_each(add_overwriter)?,
            }
        }
        Ok(graph)
    }

    /// Adds the dependencies between a read's transaction and the one whose write it returned.
    fn add_read(&self, graph: &mut Dependencies, read: &Site) -> Result<(), TooLarge> {
        let Some(write) = self.source(read.access).filter(|write| self.is_committed[write.id as usize])
        else {
            return Ok(());
        };
        match (read.previous_write, read.last_write) {
            (None, Some(last)) if write.is_installed() => {
                add_edge(graph, write.edge(Dependency::WriteWrite, read, last))?;
            }
            // The value replaced the reader's own last write.
            (Some(step), Some(last)) if step == last => {
                add_edge(graph, Site { step, ..*read }.edge(Dependency::WriteWrite, write, write.step))?;
            }
            _ => {}
        }
        add_edge(graph, write.edge(Dependency::WriteRead, read, read.step))
    }

    /// Adds the dependencies that follow if the first writes to a register are those of `list`.
    fn add_list(&self, graph: &mut Dependencies, list: &[Access]) -> Result<(), TooLarge> {
        let writes: Vec<&Site> = list.iter().filter_map(|&append| self.source(append)).collect();
        let Some(&last) = writes.last() else { return Ok(()) };
        let listed: VecSet<Access> = list.iter().copied().collect();
        let unread = self.installed(last.access.key).filter(|write| !listed.contains(&write.access));
        let pairs = writes.windows(2).map(|pair| (pair[0], pair[1])).chain(unread.map(|later| (last, later)));
        let mut edges = pairs.flat_map(|(earlier, later)| self.version(earlier).dependencies(later));
        edges.try_for_each(|edge| add_edge(graph, edge))
    }
}
