//! Detects the workload of a Maelstrom run, and pairs its invocations with their completions.

use std::collections::BTreeMap;

use super::Entry;
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::stored::{DEFAULT_MODEL, StoredOperation, StoredRun, Workload};
use crate::{Event, Outcome, Value};

/// Returns the workload of the first function other than `read`, which many workloads have.
pub(super) fn detect(entries: &[Entry]) -> Option<Workload> {
    let is_list = |entry: &Entry| entry.function == "read" && matches!(entry.value, Value::List(_));
    let decreases = |entry: &Entry| entry.function == "add" && matches!(entry.value, Value::Integer(..0));
    let first = entries.iter().find(|entry| entry.function != "read").filter(|entry| entry.key.is_none())?;
    Some(match &*first.function {
        "echo" => Workload::Echo,
        "generate" => Workload::UniqueIds,
        "broadcast" => Workload::Broadcast,
        "add" if entries.iter().any(is_list) => Workload::GrowOnlySet,
        "add" if entries.iter().any(decreases) => Workload::PositiveNegativeCounter,
        "add" => Workload::GrowOnlyCounter,
        "send" | "poll" | "assign" | "crash" => Workload::Kafka,
        "txn" => Workload::Transactions,
        _ => return None,
    })
}

/// Builds a run from entries in real-time order.
pub(super) fn pair(entries: Vec<Entry>, workload: Workload) -> Result<StoredRun, ReadError> {
    let (mut operations, mut events) = (Vec::<StoredOperation>::new(), Vec::new());
    let mut open: BTreeMap<Value, usize> = BTreeMap::new();
    for (order, entry) in (1..).zip(entries) {
        let (line, event) = (entry.line, Event { order, location: entry.line });
        if !workload.functions().contains(&&*entry.function)
            && (workload, &*entry.function) != (Workload::Kafka, "crash")
        {
            return Err(ReadErrorKind::Unsupported(excerpt(&entry.function)).at(line));
        }
        match (entry.outcome, open.remove(&entry.process)) {
            (None, None) => {
                open.insert(entry.process.clone(), operations.len());
                events.push((operations.len(), false));
                operations.push(invoke(entry, event));
            }
            (None, Some(index)) => return Err(ReadErrorKind::StillOpen(operations[index].line()).at(line)),
            (Some(_), None) => return Err(ReadErrorKind::NotInvoked.at(line)),
            (Some(outcome), Some(index)) => {
                let operation = &mut operations[index];
                let repeats_argument =
                    outcome == Outcome::Ok && matches!(&*entry.function, "add" | "broadcast");
                if operation.function != entry.function
                    || (repeats_argument && entry.value != operation.argument)
                {
                    return Err(ReadErrorKind::Mismatch(operation.line()).at(line));
                }
                (operation.outcome, operation.completed, operation.result) =
                    (outcome, Some(event), entry.value);
                operation.is_final = operation.is_final.or(entry.is_final);
                events.push((index, true));
            }
        }
    }
    Ok(StoredRun { workload, model: DEFAULT_MODEL, operations, events, is_interrupted: false })
}

fn invoke(entry: Entry, invoked: Event) -> StoredOperation {
    StoredOperation {
        process: entry.process,
        function: entry.function,
        argument: entry.value,
        result: Value::Nil,
        outcome: Outcome::Unknown,
        invoked,
        completed: None,
        is_final: entry.is_final,
        invoked_ns: entry.time_ns,
    }
}
