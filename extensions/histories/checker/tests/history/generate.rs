//! Generates histories by running clients against a real register, optionally corrupting one result.

use fastrand::Rng;
use faultscope_history::{Call, CompletionStatus, Event, History, Operation, Value};

/// The operations that clients issue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Workload {
    /// Reads, writes and cas of this many values. Jepsen uses five.
    Cas(i64),
    /// Reads, and writes of distinct values.
    Unique,
    /// Gets, puts and appends of distinct strings.
    Append,
    /// Gets, puts, appends and cas of strings that recur.
    AmbiguousAppend,
}

/// When an operation takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timing {
    AtInvocation,
    Anywhere,
    AtCompletion,
}

/// The parameters of a generated history.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shape {
    pub workload: Workload,
    pub timing: Timing,
    pub clients: usize,
    pub operations: usize,
    pub keys: i64,
    /// The percentage of operations whose outcome is unknown.
    pub timeout_percent: u32,
    /// Whether a cas that finds another value reports a mismatch, rather than just failing.
    pub reports_mismatches: bool,
}

/// Returns a linearizable history.
pub(crate) fn valid(shape: &Shape, rng: &mut Rng) -> History {
    let has_strings = matches!(shape.workload, Workload::Append | Workload::AmbiguousAppend);
    let initial = if has_strings { Value::Text(String::new()) } else { Value::Nil };
    let mut values = vec![initial.clone(); shape.keys as usize];
    let mut operations: Vec<Operation> = Vec::new();
    let mut apply = |operation: &mut Operation| {
        let Value::Integer(key) = operation.key else { unreachable!("keys are integers") };
        match (&mut operation.call, &mut values[key as usize]) {
            (Call::Read(result), value) => *result = value.clone(),
            (Call::Cas { from, .. }, value) if from != value && shape.reports_mismatches => {
                operation.call = Call::Mismatch(from.clone());
            }
            (Call::Cas { from, .. }, value) if from != value => return CompletionStatus::Failed,
            (Call::Write(to) | Call::Cas { to, .. }, value) => *value = to.clone(),
            (Call::Append(suffix), Value::Text(text)) => text.push_str(suffix),
            (Call::Append(_) | Call::Mismatch(_), _) => unreachable!("no client issues this"),
        }
        CompletionStatus::Ok
    };
    // Each client's open operation, with its outcome once it has taken effect.
    let mut open: Vec<Option<(usize, Option<CompletionStatus>)>> = vec![None; shape.clients];
    let mut delayed: Vec<usize> = Vec::new();
    let mut order = 0;
    let mut event = || {
        order += 1;
        Event { order, location: order.into() }
    };
    while operations.len() < shape.operations || open.iter().any(Option::is_some) {
        if let Some(index) = delayed.pop_if(|_| rng.usize(..shape.clients * 4) == 0) {
            apply(&mut operations[index].clone());
        }
        let client = rng.usize(..shape.clients);
        open[client] = match open[client] {
            None if operations.len() == shape.operations => None,
            None => {
                let mut operation = Operation {
                    process: client.to_string(),
                    key: Value::Integer(rng.i64(0..shape.keys)),
                    call: random_call(shape.workload, operations.len(), rng),
                    outcome: CompletionStatus::Unknown,
                    invoked: event(),
                    completed: None,
                };
                let outcome = (shape.timing == Timing::AtInvocation).then(|| apply(&mut operation));
                operations.push(operation);
                Some((operations.len() - 1, outcome))
            }
            Some((index, None)) if shape.timing == Timing::Anywhere && rng.u32(..4) > 0 => {
                Some((index, Some(apply(&mut operations[index]))))
            }
            Some((index, outcome)) => {
                let operation = &mut operations[index];
                if rng.u32(..100) >= shape.timeout_percent {
                    operation.outcome = outcome.unwrap_or_else(|| apply(operation));
                } else if outcome.is_none() && rng.bool() {
                    delayed.push(index);
                }
                operation.completed = Some(event());
                None
            }
        };
    }
    History { operations, initial }
}

fn random_call(workload: Workload, number: usize, rng: &mut Rng) -> Call {
    let choice = rng.u32(..12);
    let mut word = || ["a", "b", "ab", ""][rng.usize(..4)].to_owned();
    match workload {
        _ if choice < 4 => Call::Read(Value::Nil),
        Workload::Cas(values) if choice < 8 => Call::Write(Value::Integer(rng.i64(0..values))),
        Workload::Cas(values) => {
            Call::Cas { from: Value::Integer(rng.i64(0..values)), to: Value::Integer(rng.i64(0..values)) }
        }
        Workload::Unique if choice < 6 => Call::Read(Value::Nil),
        Workload::Unique => Call::Write(Value::Integer(number as i64)),
        Workload::Append if choice < 5 => Call::Write(Value::Text(format!("x {number} y"))),
        Workload::Append => Call::Append(format!("x {number} y")),
        Workload::AmbiguousAppend if choice < 6 => Call::Write(Value::Text(word())),
        Workload::AmbiguousAppend if choice < 8 => {
            Call::Cas { from: Value::Text(word()), to: Value::Text(word()) }
        }
        Workload::AmbiguousAppend => Call::Append(word()),
    }
}

/// Gives one read the result of an earlier one, or reports one failed cas as successful. The history may still
/// be linearizable.
pub(crate) fn corrupt(history: &mut History, rng: &mut Rng) {
    for _ in 0..100 {
        let index = rng.usize(..history.operations.len());
        let other = history.operations[rng.usize(..=index)].call.clone();
        let operation = &mut history.operations[index];
        match (&mut operation.call, operation.outcome, other) {
            (Call::Read(result), CompletionStatus::Ok, Call::Read(stale) | Call::Write(stale))
                if *result != stale && stale != Value::Nil =>
            {
                *result = stale;
                return;
            }
            (Call::Mismatch(value), CompletionStatus::Ok, Call::Write(written)) => {
                *value = written;
                return;
            }
            (Call::Cas { .. }, CompletionStatus::Failed, _) => {
                operation.outcome = CompletionStatus::Ok;
                return;
            }
            _ => {}
        }
    }
}
