//! The adapter of `txn-rw-register` and `txn-list-append`.

use std::collections::BTreeSet;

use super::lists::{self, ListRead};
use super::{Adapter, Anomaly, AnomalyKind, Interner, Judgment, Obstacle, StoredOperation};
use crate::isolation::Anomaly as Phenomenon;
use crate::workload::transactions::{self, Access, Model, TooLarge, Transaction};
use crate::{CompletionStatus, ReadError, ReadErrorKind, Value};

pub(super) struct Transactions {
    model: Model,
    has_lists: bool,
    /// The keys and values.
    names: Interner,
    writes: BTreeSet<Access>,
    transactions: Vec<Transaction>,
    list_reads: Vec<ListRead>,
}

impl Transactions {
    pub(super) fn new(model: Model, has_lists: bool) -> Self {
        Self {
            model,
            has_lists,
            names: Interner::default(),
            writes: BTreeSet::new(),
            transactions: Vec::new(),
            list_reads: Vec::new(),
        }
    }

    /// Converts a value such as `[[:r 1 nil] [:w 1 2]]` of the operation with this index. A read of a list counts as a
    /// read of its last element, and is also returned in full.
    fn accesses(&mut self, operation: usize, transaction: &Value) -> Option<(Vec<Access>, Vec<ListRead>)> {
        let (mut accesses, mut list_reads) = (Vec::new(), Vec::new());
        for parts in transaction.items()? {
            let [function, key, value] = parts.items()? else { return None };
            let write = if self.has_lists { "append" } else { "w" };
            let is_write = function.name().filter(|name| *name == "r" || *name == write)? == write;
            let key = self.names.number(key);
            let mut number = |value: &Value| Some(self.names.number(value) as i64);
            let value = if self.has_lists && !is_write {
                let append = |element| Access { is_write: true, key, value: number(element) };
                let appends: Vec<_> = value.items()?.iter().map(append).collect();
                let last = appends.last().and_then(|append| append.value);
                list_reads.push(ListRead { operation, step: accesses.len(), key, appends });
                last
            } else if *value == Value::Nil {
                None
            } else {
                number(value)
            };
            accesses.push(Access { is_write, key, value });
        }
        Some((accesses, list_reads))
    }

    fn convert(&self, found: &transactions::Anomaly) -> Anomaly {
        use transactions::AnomalyKind as Found;
        let kind = match found.kind {
            Found::GarbageRead => AnomalyKind::GarbageRead,
            Found::InternalRead => AnomalyKind::InternalRead,
            Found::Isolation(Phenomenon::AbortedRead) => AnomalyKind::AbortedRead,
            Found::Isolation(Phenomenon::IntermediateRead) => AnomalyKind::IntermediateRead,
            Found::Isolation(Phenomenon::LostUpdate) if found.read.is_some() => AnomalyKind::LostUpdate,
            cycle => AnomalyKind::Cycle(cycle.name()),
        };
        let anomaly = Anomaly {
            kind,
            operations: found.transactions.iter().map(|id| *id as usize).collect(),
            details: Vec::new(),
            cycle: found.cycle.iter().map(|edge| Some((edge.kind, self.names.value(edge.key?)))).collect(),
            is_inferred: found.is_inferred && self.model >= Model::SnapshotIsolation,
        };
        let Some(read) = found.read else { return anomaly };
        let first = anomaly.operations.first().map_or(&[][..], |index| &self.transactions[*index].accesses);
        let other = match kind {
            AnomalyKind::InternalRead => transactions::contradicted_access(first, read),
            AnomalyKind::IntermediateRead => {
                first.iter().copied().rfind(|it| it.is_write && it.key == read.key)
            }
            _ => None,
        };
        let mut anomaly = self.names.with_access(anomaly, read);
        anomaly.details.extend(other.map(|other| ("other_value", self.names.accessed(other))));
        anomaly
    }
}

impl Adapter for Transactions {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        let accesses = self.accesses(index, &operation.argument);
        let (accesses, _) = accesses.ok_or(ReadErrorKind::Transaction.at(operation.invoked.location))?;
        let mut writes = accesses.iter().filter(|access| access.is_write);
        if !writes.all(|write| write.value.is_some() && self.writes.insert(*write)) {
            return Err(operation.invalid_argument());
        }
        let (invoked, completed) =
            (operation.invoked.order.into(), operation.completed.map_or(0, |end| end.order.into()));
        self.transactions.push(Transaction {
            id: index as u64,
            outcome: operation.outcome,
            invoked,
            completed,
            accesses,
        });
        Ok(())
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        if operation.outcome != CompletionStatus::Ok {
            judgment.warn(Anomaly::new(AnomalyKind::Unavailable, &[index]));
            return Ok(());
        }
        let (accesses, list_reads) =
            self.accesses(index, &operation.result).ok_or_else(|| operation.invalid_result())?;
        let transaction = &mut self.transactions[index];
        let request = |access: &Access| Access { value: access.value.filter(|_| access.is_write), ..*access };
        if accesses.iter().map(request).eq(transaction.accesses.iter().map(request)) {
            transaction.accesses = accesses;
            self.list_reads.extend(list_reads);
        } else {
            transaction.outcome = CompletionStatus::Unknown;
            let anomaly = Anomaly::new(AnomalyKind::AlteredTransaction, &[index]);
            judgment.reject(anomaly.with("request", operation.argument.clone()));
        }
        Ok(())
    }

    fn finish(&mut self, judgment: &mut Judgment) -> bool {
        let (reads, known_anomalies) = (std::mem::take(&mut self.list_reads), judgment.anomalies.len());
        let lists = lists::longest(reads, &self.transactions, self.model, &self.names, judgment);
        if judgment.anomalies.len() > known_anomalies {
            // The lists show no one order of writes.
            return true;
        }
        match transactions::check_lists(&self.transactions, &lists, self.model) {
            Ok(None) => {}
            Ok(Some(found)) if found.kind.is_checked_by_maelstrom(self.model) => {
                judgment.reject(self.convert(&found));
            }
            Ok(Some(found)) => judgment.add_invalid_read(self.convert(&found), self.model),
            Err(TooLarge) => judgment.obstacle = judgment.obstacle.or(Some(Obstacle::TooLarge)),
        }
        true
    }
}
