//! The adapters of sets and counters, whose replicas must have converged by the final reads.

use std::collections::BTreeMap;

use super::{Adapter, Anomaly, AnomalyKind, Interner, Judgment, Obstacle, StoredOperation};
use crate::workload::counter::{Convergence, CounterChecker};
use crate::workload::set::{ReadAnomaly, SetChecker};
use crate::{CompletionStatus, ReadError, Value};

#[derive(Default)]
pub(super) struct Set {
    first_final_read: usize,
    checker: SetChecker<usize>,
    elements: Interner,
    /// For each element so far, its first addition if all of them fail.
    failures: BTreeMap<u64, Option<usize>>,
}

impl Set {
    pub(super) fn new(first_final_read: usize) -> Self {
        Self { first_final_read, ..Self::default() }
    }

    fn check_read(&self, index: usize, read: &[u64], judgment: &mut Judgment) {
        if let Some(anomaly) = self.checker.check_read(read) {
            let (kind, element) = match anomaly {
                ReadAnomaly::Unexpected(element) => (AnomalyKind::UnexpectedElement, element),
                ReadAnomaly::Duplicate(element) => (AnomalyKind::DuplicateElement, element),
            };
            judgment.warn(Anomaly::new(kind, &[index]).with("value", self.elements.value(element)));
        }
        let failure = |element: &u64| Some((*element, (*self.failures.get(element)?)?));
        if let Some((element, addition)) = read.iter().find_map(failure) {
            let anomaly = Anomaly::new(AnomalyKind::FailedElement, &[addition, index]);
            judgment.warn(anomaly.with("value", self.elements.value(element)));
        }
        if index < self.first_final_read {
            return;
        }
        let mut missing = self.checker.missing(read);
        if let Some((element, addition)) = missing.next() {
            let anomaly = Anomaly::new(AnomalyKind::LostElement, &[addition, index]);
            let count = Value::Integer(1 + missing.count() as i64);
            judgment.reject(anomaly.with("value", self.elements.value(element)).with("count", count));
        }
    }
}

impl Adapter for Set {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        if operation.function != "read" {
            let element = self.elements.number(&operation.argument);
            self.checker.invoke(element);
            let failure = self.failures.entry(element).or_insert(Some(index));
            failure.take_if(|_| operation.outcome != CompletionStatus::Failed);
        }
        Ok(())
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        if operation.is_successful("read") {
            let elements = operation.result.elements().ok_or_else(|| operation.invalid_result())?;
            let read: Vec<u64> = elements.iter().map(|element| self.elements.number(element)).collect();
            self.check_read(index, &read, judgment);
        } else if operation.outcome == CompletionStatus::Ok {
            self.checker.acknowledge(self.elements.number(&operation.argument), index);
        }
        Ok(())
    }
}

#[derive(Default)]
pub(super) struct Counter {
    first_final_read: usize,
    checker: CounterChecker,
    /// The index and value of each successful final read.
    final_reads: Vec<(usize, i128)>,
}

impl Counter {
    pub(super) fn new(first_final_read: usize) -> Self {
        Self { first_final_read, ..Self::default() }
    }
}

pub(super) fn integer(number: i128) -> Value {
    i64::try_from(number).map_or_else(|_| Value::Other(number.to_string()), Value::Integer)
}

impl Adapter for Counter {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        if operation.function == "add" {
            let delta = operation.argument.integer().ok_or_else(|| operation.invalid_argument())?;
            self.checker.invoke(index as u64, delta);
        }
        Ok(())
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        match operation.outcome {
            CompletionStatus::Ok if operation.function == "read" => {
                let value = operation.counter_value().ok_or_else(|| operation.invalid_result())?.into();
                let bounds = self.checker.bounds();
                if index >= self.first_final_read {
                    self.final_reads.push((index, value));
                } else if !bounds.contains(&value) {
                    let anomaly =
                        Anomaly::new(AnomalyKind::OutOfBounds, &[index]).with("value", integer(value));
                    judgment.warn(
                        anomaly.with("min", integer(*bounds.start())).with("max", integer(*bounds.end())),
                    );
                }
            }
            CompletionStatus::Ok => self.checker.acknowledge(index as u64),
            CompletionStatus::Failed => self.checker.fail(index as u64),
            CompletionStatus::Unknown => {}
        }
        Ok(())
    }

    fn finish(&mut self, judgment: &mut Judgment) -> bool {
        let (indices, values): (Vec<usize>, Vec<i128>) = self.final_reads.iter().copied().unzip();
        match self.checker.check_final_reads(&values) {
            Convergence::Converged => {}
            Convergence::Impossible(read) => judgment.reject(
                Anomaly::new(AnomalyKind::ImpossibleSum, &[indices[read]])
                    .with("value", integer(values[read]))
                    .with("sum", integer(self.checker.acknowledged_sum())),
            ),
            Convergence::Diverged(read) => {
                let anomaly = Anomaly::new(AnomalyKind::Diverged, &[indices[0], indices[read]]);
                judgment.warn(
                    anomaly.with("other_value", integer(values[0])).with("value", integer(values[read])),
                );
            }
            Convergence::Undecided => judgment.obstacle = judgment.obstacle.or(Some(Obstacle::TooLarge)),
        }
        true
    }
}
