//! Pairs invocations with completions, and interprets their functions and values.

use std::collections::BTreeMap;

use super::Entry;
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::{Call, CompletionStatus, Event, History, Operation, Value};

/// A supported function.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Function {
    Read,
    Write,
    Cas,
    Append,
    Delete,
    Mismatch,
}

/// The function name for a cas that reported a mismatch. It contains a space, so no keyword can collide with it.
pub(super) const MISMATCH: &str = "cas mismatch";

pub(super) fn function(name: &str) -> Option<Function> {
    match name {
        "read" | "get" => Some(Function::Read),
        "write" | "put" => Some(Function::Write),
        "cas" => Some(Function::Cas),
        "append" => Some(Function::Append),
        "delete" => Some(Function::Delete),
        MISMATCH => Some(Function::Mismatch),
        _ => None,
    }
}

/// Builds a history from entries in real-time order. Keys start empty unless there is an `initial` value.
pub(super) fn pair(entries: Vec<Entry>, initial: Option<Value>) -> Result<History, ReadError> {
    let has_tuples = has_tuples(&entries);
    let has_appends = entries.iter().any(|entry| entry.function == "append");
    // In a store of strings, such as those of MIT 6.5840, a missing key reads as the empty string.
    let empty = Value::Text(String::new());
    let has_strings =
        has_appends || entries.iter().any(|entry| entry.function == "get" && entry.value == empty);
    let empty = if has_strings { empty } else { Value::Nil };
    let mut pairing = Pairing { history: History::default(), empty, has_tuples, has_appends };
    let initial = initial.unwrap_or_default();
    let unsuitable = ReadErrorKind::Initial(excerpt(&initial.to_string())).at(1);
    pairing.history.initial = pairing.content(initial).map_err(|_| unsuitable)?;
    let mut open: BTreeMap<Value, (usize, Function)> = BTreeMap::new();
    for (order, entry) in (1..).zip(entries) {
        let (line, event) = (entry.line, Event { order, location: entry.line });
        if entry.function == "txn" {
            return Err(ReadErrorKind::Transaction.at(line));
        }
        let function = function(&entry.function);
        let function =
            function.ok_or_else(|| ReadErrorKind::Unsupported(excerpt(&entry.function)).at(line))?;
        let result = match (entry.outcome, open.remove(&entry.process)) {
            (None, None) => {
                open.insert(entry.process.clone(), (pairing.history.operations.len(), function));
                pairing.invoke(entry, function, event)
            }
            (None, Some((index, _))) => Err(ReadErrorKind::StillOpen(pairing.line_of(index))),
            (Some(_), None) => Err(ReadErrorKind::NotInvoked),
            (Some(_), Some((index, invoked)))
                if invoked != function || pairing.has_other_key(index, &entry) =>
            {
                Err(ReadErrorKind::Mismatch(pairing.line_of(index)))
            }
            (Some(outcome), Some((index, _))) => {
                let operation = &mut pairing.history.operations[index];
                operation.outcome = outcome;
                operation.completed = Some(event);
                // Ignore the value of an unsuccessful completion, which may be an error such as `:timed-out`.
                if outcome == CompletionStatus::Ok { pairing.succeed(index, entry, function) } else { Ok(()) }
            }
        };
        result.map_err(|kind| kind.at(line))?;
    }
    if pairing.history.operations.is_empty() {
        return Err(ReadErrorKind::Empty.at(1));
    }
    reject_collections(&pairing.history)?;
    Ok(pairing.history)
}

/// Fails if reads return only collections, although none is written: the object is a set, a list or a bank.
fn reject_collections(history: &History) -> Result<(), ReadError> {
    let is_collection = |value: &Value| matches!(value, Value::List(_) | Value::Map(_) | Value::Set(_));
    let mut first = None;
    for operation in &history.operations {
        match &operation.call {
            Call::Read(Value::Nil) => {}
            Call::Read(value) if is_collection(value) => {
                first = first.or(operation.completed.zip(Some(value)));
            }
            Call::Read(_) => return Ok(()),
            Call::Write(value) | Call::Cas { to: value, .. } if is_collection(value) => return Ok(()),
            _ => {}
        }
    }
    first.filter(|_| !is_collection(&history.initial)).map_or(Ok(()), |(event, value)| {
        Err(ReadErrorKind::NotARegister(excerpt(&value.to_string())).at(event.location))
    })
}

/// Returns whether values are `[key value]` tuples, as in Jepsen's independent keys and Maelstrom's `lin-kv`. The
/// majority of invocations decides, so that an error points at the malformed line rather than at a valid one.
fn has_tuples(entries: &[Entry]) -> bool {
    let vote = |entry: &Entry| match (function(&entry.function), entry.value.pair()) {
        (Some(Function::Cas), Some((first, second))) if first.pair().is_none() && second.pair().is_some() => {
            1
        }
        (Some(Function::Read | Function::Append | Function::Delete), Some(_)) => 1,
        // A register may itself hold pairs.
        (Some(Function::Write), Some(_)) => 0,
        _ => -1,
    };
    let invocations = entries.iter().filter(|entry| entry.outcome.is_none() && entry.key.is_none());
    invocations.map(vote).sum::<i64>() > 0
}

struct Pairing {
    history: History,
    /// The value of a missing or deleted key.
    empty: Value,
    has_tuples: bool,
    has_appends: bool,
}

impl Pairing {
    fn line_of(&self, index: usize) -> u64 {
        self.history.operations[index].invoked.location
    }

    fn has_other_key(&self, index: usize, completion: &Entry) -> bool {
        completion
            .key
            .as_ref()
            .is_some_and(|key| *key != Value::Nil && *key != self.history.operations[index].key)
    }

    fn invoke(&mut self, entry: Entry, function: Function, invoked: Event) -> Result<(), ReadErrorKind> {
        let process = match &entry.process {
            Value::List(parts) if !parts.is_empty() => &parts[0],
            process => process,
        };
        let process = process.name().map_or_else(|| process.to_string(), str::to_owned);
        let (key, value) = self.key_and_value(entry)?;
        // The invocation of a read may already carry a value.
        let call =
            if function == Function::Read { Call::Read(Value::Nil) } else { self.call(function, value)? };
        let key = key.unwrap_or_default();
        if self
            .history
            .operations
            .first()
            .is_some_and(|first| (first.key == Value::Nil) != (key == Value::Nil))
        {
            return Err(ReadErrorKind::Field("key"));
        }
        let operation =
            Operation { process, key, call, outcome: CompletionStatus::Unknown, invoked, completed: None };
        self.history.operations.push(operation);
        Ok(())
    }

    fn succeed(&mut self, index: usize, entry: Entry, function: Function) -> Result<(), ReadErrorKind> {
        // The completion of an update need not repeat its argument. But `false` may mean that it had no effect.
        let is_argument = match &entry.value {
            Value::Other(word) => word == "false",
            Value::Map(_) => false,
            value => *value != Value::Nil,
        };
        if function == Function::Delete || (function != Function::Read && !is_argument) {
            return Ok(());
        }
        let mismatch = ReadErrorKind::Mismatch(self.line_of(index));
        let (key, value) = self.key_and_value(entry)?;
        let call = self.call(function, value)?;
        let operation = &mut self.history.operations[index];
        if key.is_some_and(|key| key != operation.key)
            || (function != Function::Read && call != operation.call)
        {
            return Err(mismatch);
        }
        operation.call = call;
        Ok(())
    }

    fn key_and_value(&self, entry: Entry) -> Result<(Option<Value>, Value), ReadErrorKind> {
        if entry.key.is_some() || !self.has_tuples {
            return Ok((entry.key, entry.value));
        }
        let (key, value) = entry.value.pair().ok_or_else(|| ReadErrorKind::value(&entry.value))?;
        Ok((Some(key.clone()), value.clone()))
    }

    fn content(&self, value: Value) -> Result<Value, ReadErrorKind> {
        match value {
            Value::Nil => Ok(self.empty.clone()),
            Value::Text(_) => Ok(value),
            _ if self.has_appends => Err(ReadErrorKind::value(&value)),
            _ => Ok(value),
        }
    }

    fn call(&self, function: Function, value: Value) -> Result<Call, ReadErrorKind> {
        let content = |value| self.content(value);
        Ok(match (function, value) {
            (Function::Read, value) => Call::Read(content(value)?),
            (Function::Write, value) => Call::Write(content(value)?),
            (Function::Mismatch, value) => Call::Mismatch(content(value)?),
            (Function::Delete, _) => Call::Write(self.empty.clone()),
            (Function::Append, Value::Text(suffix)) => Call::Append(suffix),
            (Function::Append, value) => return Err(ReadErrorKind::value(&value)),
            (Function::Cas, value) => {
                let (from, to) = value.pair().ok_or_else(|| ReadErrorKind::value(&value))?;
                Call::Cas { from: content(from.clone())?, to: content(to.clone())? }
            }
        })
    }
}
