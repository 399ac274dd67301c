//! The adapter of Jepsen's `set` and `counter` workloads, which may have one object for each key.
//!
//! Unlike Maelstrom, Jepsen needs only one final read of a set, rejects an element that nobody added, and lets no read of
//! a counter be stale.

use std::collections::BTreeMap;

use super::{
    Adapter, Anomaly, AnomalyKind, Judgment, Obstacle, StoredOperation, StoredRun, Workload, replicas,
};
use crate::{CompletionStatus, ReadError, Value};

pub(super) struct Objects(BTreeMap<Option<Value>, Object>);

struct Object {
    replicas: Box<dyn Adapter>,
    /// The range of a counter's reads; `None` for a set.
    bounds: Option<Bounds>,
}

impl Objects {
    pub(super) fn new(run: &StoredRun, judgment: &mut Judgment) -> Self {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (index, operation) in run.operations.iter().enumerate() {
            groups.entry(operation.key.clone()).or_default().push((index, operation));
        }
        let is_truncated = judgment.obstacle == Some(Obstacle::Truncated);
        let object = |(key, operations): (_, Vec<_>)| {
            let start = first_final_read(&operations).filter(|_| !is_truncated);
            // Each read of a counter is judged, so it needs no final one.
            let is_counter = run.workload == Workload::Counter;
            let is_read = is_counter && operations.iter().any(|(_, it)| it.is_successful("read"));
            if start.is_none() && !is_read {
                let additions = operations.iter().filter(|(_, it)| it.is_successful("add"));
                let line = additions.map(|(_, addition)| addition.line()).max();
                judgment.obstacle.get_or_insert(line.map_or(Obstacle::NoFinalReads, Obstacle::Unread));
            }
            let start = start.unwrap_or(usize::MAX);
            let replicas: Box<dyn Adapter> = if is_counter {
                Box::new(replicas::Counter::new(start))
            } else {
                Box::new(replicas::Set::new(start))
            };
            (key, Object { replicas, bounds: is_counter.then(Bounds::default) })
        };
        Self(groups.into_iter().map(object).collect())
    }
}

/// Returns the index from which the reads of one object are final. They follow every acknowledged addition. If the file
/// does not mark them, and reads also occur among the additions, only the last is taken as final.
fn first_final_read(operations: &[(usize, &StoredOperation)]) -> Option<usize> {
    let additions = operations.iter().filter(|(_, it)| it.is_successful("add"));
    let last_addition = additions.filter_map(|(_, it)| Some(it.completed?.order)).max();
    let is_late = |operation: &StoredOperation| Some(operation.invoked.order) > last_addition;
    let mut reads = operations.iter().filter(|(_, it)| it.is_successful("read"));
    let marked = reads.clone().find(|(_, it)| is_late(it) && it.is_final == Some(true));
    let first = reads.clone().next().filter(|(_, it)| is_late(it));
    marked.or(first).or(reads.next_back().filter(|(_, it)| is_late(it))).map(|(index, _)| *index)
}

impl Adapter for Objects {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        let Some(object) = self.0.get_mut(&operation.key) else { return Ok(()) };
        if let Some(bounds) = &mut object.bounds {
            bounds.invoke(index, operation);
        }
        object.replicas.invoke(index, operation)
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        let Some(object) = self.0.get_mut(&operation.key) else { return Ok(()) };
        if let Some(anomaly) = object.bounds.as_mut().and_then(|bounds| bounds.complete(index, operation)) {
            judgment.reject(anomaly);
        }
        object.replicas.complete(index, operation, judgment)
    }

    fn finish(&mut self, judgment: &mut Judgment) -> bool {
        if let Some((_, mut object)) = self.0.pop_first() {
            object.replicas.finish(judgment);
            return false;
        }
        for warning in std::mem::take(&mut judgment.warnings) {
            match warning.kind {
                AnomalyKind::UnexpectedElement | AnomalyKind::OutOfBounds => judgment.reject(warning),
                _ => judgment.warn(warning),
            }
        }
        true
    }
}

/// The additions that a read of a counter must include, and those that it may. Each pair has the sum of the negative
/// deltas, and then that of the positive ones.
#[derive(Default)]
struct Bounds {
    attempted: [i128; 2],
    acknowledged: [i128; 2],
    /// The additions that were acknowledged when each open read began.
    open_reads: BTreeMap<usize, [i128; 2]>,
}

fn add_delta(sums: &mut [i128; 2], addition: &StoredOperation) {
    if let Some(delta) = addition.argument.integer() {
        sums[usize::from(delta > 0)] += i128::from(delta);
    }
}

impl Bounds {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) {
        if operation.is_successful("read") {
            self.open_reads.insert(index, self.acknowledged);
        } else if operation.function == "add" && operation.outcome != CompletionStatus::Failed {
            add_delta(&mut self.attempted, operation);
        }
    }

    fn complete(&mut self, index: usize, operation: &StoredOperation) -> Option<Anomaly> {
        if operation.is_successful("add") {
            add_delta(&mut self.acknowledged, operation);
        }
        let [decrease, increase] = self.open_reads.remove(&index)?;
        let (min, max) = (increase + self.attempted[0], decrease + self.attempted[1]);
        let value = operation.counter_value().filter(|&value| !(min..=max).contains(&value.into()))?;
        let anomaly = Anomaly::new(AnomalyKind::OutOfBounds, &[index]).with("value", Value::Integer(value));
        Some(anomaly.with("min", replicas::integer(min)).with("max", replicas::integer(max)))
    }
}
