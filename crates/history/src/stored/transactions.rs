//! The adapter of `txn-rw-register`.

use std::collections::BTreeSet;

use super::{Adapter, Anomaly, AnomalyKind, Interner, Judgment, Obstacle, StoredOperation};
use crate::isolation::Anomaly as Phenomenon;
use crate::workload::transactions::{self, Access, Model, TooLarge, Transaction};
use crate::{Outcome, ReadError, ReadErrorKind, Value};

pub(super) struct Transactions {
    model: Model,
    /// The keys and values.
    names: Interner,
    writes: BTreeSet<Access>,
    transactions: Vec<Transaction>,
}

impl Transactions {
    pub(super) fn new(model: Model) -> Self {
        Self { model, names: Interner::default(), writes: BTreeSet::new(), transactions: Vec::new() }
    }

    /// Converts a value such as `[[:r 1 nil] [:w 1 2]]`.
    fn accesses(&mut self, transaction: &Value) -> Option<Vec<Access>> {
        let access = |parts: &Value| {
            let [function, key, value] = parts.items()? else { return None };
            let is_write = function.name().filter(|name| matches!(*name, "r" | "w"))? == "w";
            let value = (*value != Value::Nil).then(|| self.names.number(value) as i64);
            Some(Access { is_write, key: self.names.number(key), value })
        };
        transaction.items()?.iter().map(access).collect()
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
        let details = found.read.map(|read| {
            let value = read.value.map_or(Value::Nil, |value| self.names.value(value as u64));
            vec![("key", self.names.value(read.key)), ("value", value)]
        });
        Anomaly {
            kind,
            operations: found.transactions.iter().map(|id| *id as usize).collect(),
            details: details.unwrap_or_default(),
            cycle: found.cycle.iter().map(|edge| Some((edge.kind, self.names.value(edge.key?)))).collect(),
        }
    }
}

impl Adapter for Transactions {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        let accesses = self.accesses(&operation.argument);
        let accesses = accesses.ok_or(ReadErrorKind::Transaction.at(operation.invoked.location))?;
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
        if operation.outcome != Outcome::Ok {
            judgment.warn(Anomaly::new(AnomalyKind::Unavailable, &[index]));
            return Ok(());
        }
        let accesses = self.accesses(&operation.result).ok_or_else(|| operation.invalid_result())?;
        let transaction = &mut self.transactions[index];
        let request = |access: &Access| Access { value: access.value.filter(|_| access.is_write), ..*access };
        if accesses.iter().map(request).eq(transaction.accesses.iter().map(request)) {
            transaction.accesses = accesses;
        } else {
            transaction.outcome = Outcome::Unknown;
            let anomaly = Anomaly::new(AnomalyKind::AlteredTransaction, &[index]);
            judgment.reject(anomaly.with("request", operation.argument.clone()));
        }
        Ok(())
    }

    fn finish(&mut self, judgment: &mut Judgment) -> bool {
        match transactions::check(&self.transactions, self.model) {
            Ok(None) => {}
            Ok(Some(found)) if found.kind.is_checked_by_maelstrom(self.model) => {
                judgment.reject(self.convert(&found));
            }
            Ok(Some(found)) => judgment.warn(self.convert(&found)),
            Err(TooLarge) => judgment.obstacle = judgment.obstacle.or(Some(Obstacle::TooLarge)),
        }
        true
    }
}
