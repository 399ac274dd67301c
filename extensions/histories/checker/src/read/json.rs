//! Reads JSON: Jepsen operations as elle-cli takes them, and the commands that
//! `faultscope run --format history` writes.

use std::collections::BTreeMap;

use serde_json::{Deserializer, Value as Json};

use super::{Cursor, Entry, outcome, pairing, reject_key_synonyms};
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::{CompletionStatus, Value};

/// The magnitude, 2^53, from which different integers may be rounded to the same `f64`.
const MAX_EXACT: f64 = 9_007_199_254_740_992.0;

/// Reads one object. Returns a Jepsen client's operation, or adds a command to `commands`.
pub(super) fn read_entry(
    cursor: &mut Cursor<'_>,
    commands: &mut CommandParser,
) -> Result<Option<Entry>, ReadError> {
    let (source, line) = (cursor.rest, cursor.line);
    let mut stream = Deserializer::from_str(source).into_iter::<Json>();
    let object = match stream.next() {
        Some(Ok(object)) if object.is_object() => object,
        Some(Ok(_)) => return Err(ReadErrorKind::NotAnOperation(excerpt(source)).at(line)),
        // `serde_json` bounds its recursion, but gives this error no category of its own.
        Some(Err(error)) if error.to_string().starts_with("recursion limit") => {
            return Err(ReadErrorKind::TooDeep.at(line));
        }
        Some(Err(error)) if !error.is_eof() => return Err(ReadErrorKind::Syntax(excerpt(source)).at(line)),
        _ => return Err(ReadErrorKind::Unclosed.at(line)),
    };
    cursor.skip(stream.byte_offset());
    let compared = ["key", "value", "from", "to", "found", "result"];
    if let Some(number) = compared.into_iter().find_map(|name| find_inexact(object.get(name)?)) {
        return Err(ReadErrorKind::Inexact(number.to_string()).at(line));
    }
    if *commands.has_commands.get_or_insert(object.get("call_us").is_some()) {
        commands.add(&object, line).map_err(|kind| kind.at(line))?;
        return Ok(None);
    }
    Entry::from_fields(line, &|name| object.get(name).map(to_value))
}

/// Reads a text that consists of one value.
pub(super) fn read_value(text: &str) -> Option<Value> {
    serde_json::from_str(text).ok().as_ref().map(to_value)
}

fn find_inexact(json: &Json) -> Option<&Json> {
    match json {
        Json::Array(items) => items.iter().find_map(find_inexact),
        Json::Object(fields) => fields.values().find_map(find_inexact),
        _ => (json.is_f64() && json.as_f64()?.abs() >= MAX_EXACT).then_some(json),
    }
}

fn to_value(json: &Json) -> Value {
    match json {
        Json::Null => Value::Nil,
        Json::String(text) => Value::Text(text.clone()),
        Json::Array(items) => Value::List(items.iter().map(to_value).collect()),
        Json::Object(fields) => Value::map(
            fields.iter().map(|(name, value)| (Value::Text(name.clone()), to_value(value))).collect(),
        ),
        other => as_integer(other).map_or_else(|| Value::Other(other.to_string()), Value::Integer),
    }
}

/// JSON has one type of number, so 1.0 and 1e0 are the integer 1.
fn as_integer(json: &Json) -> Option<i64> {
    let is_whole = |number: &f64| number.fract() == 0.0 && number.abs() < MAX_EXACT;
    json.as_i64().or_else(|| json.as_f64().filter(is_whole).map(|number| number as i64))
}

/// A parser of Faultscope's commands, each of which has one line for both its invocation and its completion.
#[derive(Default)]
pub(super) struct CommandParser {
    /// Whether the first object was a command.
    has_commands: Option<bool>,
    /// The entries in real-time order, keyed by `(time, tie-breaker, line)`. The tie-breaker is an invocation's
    /// own line. For a completion it is `u64::MAX`, or the line of the client's next command if that has the same
    /// time.
    entries: BTreeMap<(u64, u64, u64), Entry>,
    /// The time and line of each client's last completion.
    last_completions: BTreeMap<String, (u64, u64)>,
    /// The first command that neither names a key nor accesses a register, such as a membership change.
    first_unrelated: Option<Entry>,
}

impl CommandParser {
    fn add(&mut self, object: &Json, line: u64) -> Result<(), ReadErrorKind> {
        let text = |name| object[name].as_str().ok_or(ReadErrorKind::Field(name));
        let value = |name| object.get(name).map(to_value).ok_or(ReadErrorKind::Field(name));
        let (client, function) =
            (text("client")?, if object["mismatch"] == true { pairing::MISMATCH } else { text("op")? });
        let status = outcome(text("status")?).ok_or(ReadErrorKind::Field("status"))?;
        let call_us = object["call_us"].as_u64().ok_or(ReadErrorKind::Field("call_us"))?;
        let return_us = object["return_us"].as_u64().filter(|&return_us| return_us >= call_us);
        if return_us.is_none() && (status != CompletionStatus::Unknown || !object["return_us"].is_null()) {
            return Err(ReadErrorKind::Field("return_us"));
        }
        if object.get("key").is_none() {
            reject_key_synonyms(&|name| object.get(name).is_some())?;
        }
        let entry = |outcome, value| Entry {
            line,
            // A client may have several commands open, so the line tells them apart.
            process: Value::List(vec![Value::Other(client.to_owned()), Value::Integer(line as i64)]),
            outcome,
            function: function.to_owned(),
            key: Some(object.get("key").map(to_value).unwrap_or_default()),
            value,
            is_final: None,
            time_ns: None,
        };
        let (argument, result) = match pairing::function(function) {
            None if object.get("key").is_none() => {
                self.first_unrelated.get_or_insert(entry(None, Value::Nil));
                return Ok(());
            }
            Some(pairing::Function::Read) if status == CompletionStatus::Ok => {
                // A structured result is specific to its protocol, and is not the value itself.
                let is_plain = !object["result"].is_object() && !object["result"].is_array();
                let found =
                    value("found").or_else(|error| if is_plain { value("result") } else { Err(error) });
                (Value::Nil, found?)
            }
            Some(pairing::Function::Cas) if object.get("from").is_some() => {
                (Value::List(vec![value("from")?, value("to")?]), Value::Nil)
            }
            Some(pairing::Function::Mismatch) => (value("from")?, Value::Nil),
            None | Some(pairing::Function::Read | pairing::Function::Delete) => (Value::Nil, Value::Nil),
            Some(_) => (value("value")?, Value::Nil),
        };
        // Events at the same time are concurrent, except that a client's reply precedes its next command.
        if let Some(&(at_us, earlier)) = self.last_completions.get(client).filter(|last| last.0 == call_us)
            && let Some(completion) = self.entries.remove(&(at_us, u64::MAX, earlier))
        {
            self.entries.insert((at_us, line, earlier), completion);
        }
        self.entries.insert((call_us, line, line), entry(None, argument));
        if let Some(return_us) = return_us {
            self.entries.insert((return_us, u64::MAX, line), entry(Some(status), result));
            self.last_completions.insert(client.to_owned(), (return_us, line));
        }
        Ok(())
    }

    /// Returns the entries in real-time order. Unless others name a key, a command without one may have changed
    /// the register, so the first is included for pairing to report as unsupported.
    pub(super) fn take_entries(&mut self) -> Vec<Entry> {
        let has_keys = self.entries.values().any(|entry| entry.key != Some(Value::Nil));
        let unrelated = self.first_unrelated.take().filter(|_| !has_keys);
        std::mem::take(&mut self.entries).into_values().chain(unrelated).collect()
    }
}
