//! Detects the workload of a Maelstrom or Jepsen run, and pairs its invocations with their completions.

use std::collections::BTreeMap;

use super::Entry;
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::stored::{DEFAULT_MODEL, StoredOperation, StoredRun, Workload};
use crate::{CompletionStatus, Event, Value};

/// Returns the workload of the first function other than `read`, which many workloads have.
pub(super) fn detect(entries: &[Entry]) -> Option<Workload> {
    Some(match &*entries.iter().find(|entry| entry.function != "read")?.function {
        "echo" => Workload::Echo,
        "generate" => Workload::UniqueIds,
        "broadcast" => Workload::Broadcast,
        "add" => detect_set_or_counter(entries),
        "send" | "poll" | "assign" | "crash" => Workload::Kafka,
        "txn" if has_lists(entries) => Workload::ListTransactions,
        "txn" => Workload::Transactions,
        _ => return None,
    })
}

/// Returns whether transactions append, or else only read and find lists.
fn has_lists(entries: &[Entry]) -> bool {
    let accesses =
        || entries.iter().filter_map(|entry| entry.value.items()).flatten().filter_map(Value::items);
    let has_function = |name| accesses().any(|parts| parts.first().and_then(Value::name) == Some(name));
    has_function("append")
        || (!has_function("w") && accesses().any(|parts| matches!(parts, [_, _, Value::List(_)])))
}

/// Tells the workloads apart whose functions are `add` and `read`. Only Jepsen's have keys or set literals.
fn detect_set_or_counter(entries: &[Entry]) -> Workload {
    let has_tuples = has_tuples(entries);
    let has_keys = has_tuples || entries.iter().any(|entry| entry.key.is_some());
    let reads = entries
        .iter()
        .filter(|entry| entry.function == "read" && entry.outcome == Some(CompletionStatus::Ok));
    let mut results =
        reads.map(|read| read.value.pair().filter(|_| has_tuples).map_or(&read.value, |pair| pair.1));
    let decreases = |entry: &Entry| entry.function == "add" && matches!(entry.value, Value::Integer(..0));
    match results.clone().find(|result| matches!(result, Value::List(_) | Value::Set(_))) {
        Some(Value::List(_)) if !has_keys => Workload::GrowOnlySet,
        Some(_) => Workload::Set,
        // Maelstrom does not accept `nil` as the value of a counter.
        None if has_keys || results.any(|result| *result == Value::Nil) => Workload::Counter,
        None if entries.iter().any(decreases) => Workload::PositiveNegativeCounter,
        None => Workload::GrowOnlyCounter,
    }
}

/// Returns whether the values of a set or counter are `[key value]` tuples, as in Jepsen's independent keys.
fn has_tuples(entries: &[Entry]) -> bool {
    let adds_pairs = entries
        .iter()
        .filter(|entry| entry.function != "read" && entry.outcome.is_none())
        .all(|entry| entry.value.pair().is_some());
    let reads = entries.iter().filter(|entry| entry.function == "read" && entry.key.is_none());
    reads.filter_map(|read| Some((read.outcome, read.value.pair()?))).any(|read| match read {
        (None, (_, value)) => *value == Value::Nil,
        // The first element of a set of pairs would be a pair.
        (Some(outcome), (first, _)) => {
            outcome == CompletionStatus::Ok && adds_pairs && first.pair().is_none()
        }
    })
}

/// Moves the key of a `[key value]` tuple to its own field. An unsuccessful completion may have an error instead.
fn split_tuple(entry: &mut Entry) -> Result<(), ReadErrorKind> {
    if matches!(entry.outcome, None | Some(CompletionStatus::Ok)) {
        let (key, value) = entry.value.pair().ok_or_else(|| ReadErrorKind::value(&entry.value))?;
        entry.key = Some(key.clone());
        entry.value = value.clone();
    }
    Ok(())
}

/// Builds a run from entries in real-time order.
pub(super) fn pair(entries: Vec<Entry>, workload: Workload) -> Result<StoredRun, ReadError> {
    let has_tuples = has_tuples(&entries);
    let (mut operations, mut events) = (Vec::<StoredOperation>::new(), Vec::new());
    let mut open: BTreeMap<Value, usize> = BTreeMap::new();
    for (order, mut entry) in (1..).zip(entries) {
        let (line, event) = (entry.line, Event { order, location: entry.line });
        if !workload.functions().contains(&&*entry.function)
            && (workload, &*entry.function) != (Workload::Kafka, "crash")
        {
            return Err(ReadErrorKind::Unsupported(excerpt(&entry.function)).at(line));
        }
        if has_tuples {
            split_tuple(&mut entry).map_err(|kind| kind.at(line))?;
        }
        if entry.key.is_some() && !matches!(workload, Workload::Set | Workload::Counter) {
            return Err(ReadErrorKind::IndependentKeys.at(line));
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
                    outcome == CompletionStatus::Ok && matches!(&*entry.function, "add" | "broadcast");
                if operation.function != entry.function
                    || (entry.key.is_some() && entry.key != operation.key)
                    || (repeats_argument && entry.value != operation.argument)
                {
                    return Err(ReadErrorKind::Mismatch(operation.line()).at(line));
                }
                operation.outcome = outcome;
                operation.completed = Some(event);
                operation.result = entry.value;
                operation.is_final = operation.is_final.or(entry.is_final);
                events.push((index, true));
            }
        }
    }
    let in_jepsen = match workload {
        Workload::GrowOnlySet => Some(Workload::Set),
        Workload::GrowOnlyCounter | Workload::PositiveNegativeCounter => Some(Workload::Counter),
        _ => None,
    };
    let candidates = in_jepsen.map(|in_jepsen| [workload, in_jepsen]);
    let mut run =
        StoredRun { workload, candidates, model: DEFAULT_MODEL, operations, events, is_interrupted: false };
    run.workload = in_jepsen.filter(|_| run.has_single_final_read()).unwrap_or(workload);
    Ok(run)
}

fn invoke(entry: Entry, invoked: Event) -> StoredOperation {
    StoredOperation {
        process: entry.process,
        function: entry.function,
        key: entry.key,
        argument: entry.value,
        result: Value::Nil,
        outcome: CompletionStatus::Unknown,
        invoked,
        completed: None,
        is_final: entry.is_final,
        invoked_ns: entry.time_ns,
    }
}
