//! Decides serializability and snapshot isolation by executing transactions in every order, without a graph.

use std::collections::BTreeMap;

/// An operation. A value is the position in the log of the write that produced it, or `None` initially.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Operation {
    Read { key: u8, value: Option<usize> },
    Write { key: u8 },
    Commit,
    Abort,
}

/// Operations in execution order, each with its transaction.
#[derive(Clone, Debug, Default)]
pub(super) struct Log(pub(super) Vec<(u64, Operation)>);

type Table = BTreeMap<u8, usize>;

impl Log {
    /// Appends a read of what `writer` last wrote to `key`.
    pub(super) fn read(&mut self, id: u64, key: u8, writer: u64) {
        let value = self.0.iter().rposition(|entry| *entry == (writer, Operation::Write { key }));
        self.0.push((id, Operation::Read { key, value }));
    }

    pub(super) fn committed(&self) -> Vec<u64> {
        self.0.iter().filter(|entry| entry.1 == Operation::Commit).map(|entry| entry.0).collect()
    }

    /// Runs `id` on `snapshot` and commits it to `latest`. Fails if a read differs from the log, if a row that it
    /// writes has changed since the snapshot, or if the versions of a row end up in another order.
    fn execute(&self, id: u64, snapshot: &Table, latest: &Table) -> Option<Table> {
        let mut written = Table::new();
        for (position, (_, operation)) in self.0.iter().enumerate().filter(|(_, entry)| entry.0 == id) {
            match operation {
                Operation::Read { key, value }
                    if written.get(key).or(snapshot.get(key)) != value.as_ref() =>
                {
                    return None;
                }
                Operation::Write { key } => written.extend([(*key, position)]),
                _ => {}
            }
        }
        let fits = written
            .iter()
            .all(|(key, new)| snapshot.get(key) == latest.get(key) && latest.get(key) < Some(new));
        fits.then(|| latest.clone().into_iter().chain(written).collect())
    }

    /// Returns whether `remaining` can commit in some order, each reading one of the last `depth` tables.
    fn search(&self, remaining: &[u64], tables: &[Table], depth: usize) -> bool {
        let latest = &tables[tables.len() - 1];
        remaining.is_empty()
            || remaining.iter().any(|&id| {
                let next =
                    tables.iter().rev().take(depth).find_map(|snapshot| self.execute(id, snapshot, latest));
                let others: Vec<u64> = remaining.iter().copied().filter(|&other| other != id).collect();
                next.is_some_and(|next| self.search(&others, &[tables, &[next]].concat(), depth))
            })
    }

    pub(super) fn is_serializable(&self) -> bool {
        self.search(&self.committed(), &[Table::new()], 1)
    }

    pub(super) fn is_snapshot_isolated(&self) -> bool {
        self.search(&self.committed(), &[Table::new()], usize::MAX)
    }

    pub(super) fn is_equivalent_to(&self, order: &[u64]) -> bool {
        order.len() == self.committed().len()
            && order.iter().try_fold(Table::new(), |table, &id| self.execute(id, &table, &table)).is_some()
    }
}
