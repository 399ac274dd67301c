//! Decides whether a history of transactions is serializable, and names its anomaly if it is not.
//!
//! The checker builds the serialization graph of Adya, *Weak Consistency* (1999), for reads and writes of
//! single rows. The versions of a row are ordered by each transaction's last write to it. As in a textbook's
//! precedence graph, an edge leads to every later version instead of only the next, which shortens cycles
//! without changing the verdict.
//!
//! A [`History`] is a short schedule in which the order of all writes is known. If only clients' observations are,
//! the history checker infers the [`Graph`]. Both find and name its cycles with [`Graph::cycle`].

mod cycles;

use faultscope_core::collections::VecSet;

/// Identifies a transaction within a history.
pub type TransactionId = u64;

/// Whether and how a transaction has ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Status {
    /// Neither committed nor aborted.
    #[default]
    Active,
    /// Committed.
    Committed,
    /// Rolled back.
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Read {
    key: u8,
    writer: Option<TransactionId>,
    step: u64,
}

/// What one transaction read and wrote.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The transaction's id.
    pub id: TransactionId,
    /// Whether it has ended.
    pub status: Status,
    reads: Vec<Read>,
    /// Each written key, with the step of the last write to it.
    writes: Vec<(u8, u64)>,
}

impl Transaction {
    fn write_step(&self, key: u8) -> Option<u64> {
        self.writes.iter().find(|write| write.0 == key).map(|write| write.1)
    }
}

/// The operations of a set of transactions. A `step` is any number that increases in execution order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct History {
    /// The transactions, in the order of their first operations.
    pub transactions: Vec<Transaction>,
}

/// The transactions that a graph includes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Those that have committed.
    Committed,
    /// Also the active ones, as if they committed now.
    Tentative,
}

impl History {
    /// Records that `id` read the version of `key` that `writer` wrote. `None`, or a writer that is not in
    /// the history, denotes the initial version.
    pub fn read(&mut self, id: TransactionId, key: u8, writer: Option<TransactionId>, step: u64) {
        self.entry(id).reads.push(Read { key, writer, step });
    }

    /// Records that `id` wrote `key`.
    pub fn write(&mut self, id: TransactionId, key: u8, step: u64) {
        let writes = &mut self.entry(id).writes;
        writes.retain(|write| write.0 != key);
        writes.push((key, step));
    }

    /// Records that `id` committed.
    pub fn commit(&mut self, id: TransactionId) {
        self.entry(id).status = Status::Committed;
    }

    /// Records that `id` was rolled back.
    pub fn abort(&mut self, id: TransactionId) {
        self.entry(id).status = Status::Aborted;
    }

    /// Returns the transaction `id`, if it is in the history.
    pub fn get(&self, id: TransactionId) -> Option<&Transaction> {
        self.transactions.iter().find(|transaction| transaction.id == id)
    }

    fn entry(&mut self, id: TransactionId) -> &mut Transaction {
        let index = self.transactions.iter().take_while(|transaction| transaction.id != id).count();
        if index == self.transactions.len() {
            self.transactions.push(Transaction { id, ..Transaction::default() });
        }
        &mut self.transactions[index]
    }

    /// Builds the dependency graph of the transactions in `scope`.
    pub fn graph(&self, scope: Scope) -> Graph {
        let is_member = |transaction: &Transaction| match transaction.status {
            Status::Active => scope == Scope::Tentative,
            status => status == Status::Committed,
        };
        let members: Vec<_> = self.transactions.iter().filter(|member| is_member(member)).collect();
        let mut graph = Graph::default();
        for member in &members {
            graph.nodes.push(member.id);
            if member.writes.is_empty() {
                graph.read_only.push(member.id);
            }
            let overwrites = |kind, key, from_step, version: Option<u64>| {
                members.iter().filter(|other| other.id != member.id).filter_map(move |other| {
                    let to_step = other.write_step(key).filter(|&step| Some(step) > version)?;
                    Some(Edge { from: member.id, to: other.id, kind, key, from_step, to_step })
                })
            };
            for &(key, step) in &member.writes {
                graph.edges.extend(overwrites(Dependency::WriteWrite, key, step, Some(step)));
            }
            for &Read { key, writer, step } in
                member.reads.iter().filter(|read| read.writer != Some(member.id))
            {
                let writer = writer.and_then(|id| self.get(id));
                let version = writer.and_then(|writer| writer.write_step(key));
                graph.edges.extend(overwrites(Dependency::ReadWrite, key, step, version));
                if let Some((writer, from_step)) = writer.zip(version) {
                    let kind = Dependency::WriteRead;
                    let edge = Edge { from: writer.id, to: member.id, kind, key, from_step, to_step: step };
                    graph.edges.extend(is_member(writer).then_some(edge));
                    graph.invalid_read = graph.invalid_read.or_else(|| invalid_read(writer, edge));
                }
            }
        }
        graph
    }
}

/// Detects a read of a value that `writer` can no longer commit.
fn invalid_read(writer: &Transaction, edge: Edge) -> Option<(Anomaly, Edge)> {
    if writer.status == Status::Aborted {
        Some((Anomaly::AbortedRead, edge))
    } else {
        (edge.from_step > edge.to_step).then_some((Anomaly::IntermediateRead, edge))
    }
}

/// Why one transaction must precede another in any equivalent serial order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Dependency {
    /// The second overwrote the first's version.
    WriteWrite,
    /// The second read the first's version.
    WriteRead,
    /// The first read a version older than the second's: an anti-dependency.
    ReadWrite,
}

impl Dependency {
    /// Returns `ww`, `wr` or `rw`.
    pub const fn abbreviation(self) -> &'static str {
        match self {
            Self::WriteWrite => "ww",
            Self::WriteRead => "wr",
            Self::ReadWrite => "rw",
        }
    }
}

/// A dependency between two operations on one row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Edge<K = u8> {
    /// The transaction that must come first.
    pub from: TransactionId,
    /// The transaction that must come second.
    pub to: TransactionId,
    /// The kinds of the two operations.
    pub kind: Dependency,
    /// The row.
    pub key: K,
    /// The step of the operation of `from`.
    pub from_step: u64,
    /// The step of the operation of `to`.
    pub to_step: u64,
}

/// A reason why a history is not serializable. Those that weaker levels forbid come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Anomaly {
    /// A cycle of write-write edges.
    DirtyWrite,
    /// A dirty read of a value that was rolled back.
    AbortedRead,
    /// A dirty read of a value that its writer later replaced.
    IntermediateRead,
    /// A cycle of dirty reads and writes, without anti-dependencies.
    CircularInformationFlow,
    /// A transaction read a row and then overwrote a newer version of it, unseen.
    LostUpdate,
    /// A transaction read two versions of one row.
    NonRepeatableRead,
    /// Any other cycle with exactly one anti-dependency.
    ReadSkew,
    /// A cycle with several anti-dependencies, no two of them consecutive.
    LongFork,
    /// A cycle of writers with two consecutive anti-dependencies.
    WriteSkew,
    /// The writers alone are serializable, but not in an order that explains what a reader saw.
    ReadOnly,
}

impl Anomaly {
    /// Returns the name of the phenomenon in Adya's classification, such as `G-single`.
    pub const fn phenomenon(self) -> &'static str {
        match self {
            Self::DirtyWrite => "G0",
            Self::AbortedRead => "G1a",
            Self::IntermediateRead => "G1b",
            Self::CircularInformationFlow => "G1c",
            Self::LostUpdate | Self::NonRepeatableRead | Self::ReadSkew => "G-single",
            Self::LongFork | Self::WriteSkew | Self::ReadOnly => "G2-item",
        }
    }
}

/// An anomaly and the dependencies that show it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Finding<K = u8> {
    /// The first anomaly that the history has, in the order of [`Anomaly`].
    pub anomaly: Anomaly,
    /// A shortest cycle of that kind, in order, or the one edge of an aborted or intermediate read.
    pub edges: Vec<Edge<K>>,
}

/// The dependencies between the transactions of a history, whose rows have keys of type `K`.
#[derive(Clone, Debug, Default)]
pub struct Graph<K = u8> {
    /// The transactions, in the order of their first operations.
    pub nodes: Vec<TransactionId>,
    /// The dependencies. Two transactions may have several.
    pub edges: Vec<Edge<K>>,
    /// The transactions that write nothing.
    pub read_only: Vec<TransactionId>,
    invalid_read: Option<(Anomaly, Edge<K>)>,
}

impl Graph {
    /// Returns an equivalent serial order.
    ///
    /// # Errors
    ///
    /// Returns the anomaly if there is no such order.
    pub fn verdict(&self) -> Result<Vec<TransactionId>, Finding> {
        let mut remaining = self.nodes.clone();
        let mut order = Vec::new();
        while let Some(index) = remaining
            .iter()
            .position(|&id| self.edges.iter().all(|edge| edge.to != id || order.contains(&edge.from)))
        {
            order.push(remaining.remove(index));
        }
        let cycle = if remaining.is_empty() { None } else { self.cycle(Anomaly::ReadOnly) };
        let read = self.invalid_read.map(|(anomaly, edge)| Finding { anomaly, edges: vec![edge] });
        cycle.into_iter().chain(read).min_by_key(|finding| finding.anomaly).map_or(Ok(order), Err)
    }

    /// Removes the transactions to which no path leads from any of `roots`.
    pub fn retain_reachable(&mut self, roots: &[TransactionId]) {
        let mut reached: VecSet<TransactionId> = roots.iter().copied().collect();
        let mut count = 0;
        while count < reached.len() {
            count = reached.len();
            for edge in &self.edges {
                if reached.contains(&edge.from) {
                    reached.insert(edge.to);
                }
            }
        }
        self.nodes.retain(|id| reached.contains(id));
        self.edges.retain(|edge| reached.contains(&edge.from));
    }
}
