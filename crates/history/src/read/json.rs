//! Reads JSON: Jepsen operations as elle-cli takes them, and the commands that
//! `faultscope run --format history` writes.

use std::collections::BTreeMap;

use serde_json::{Deserializer, Value as Json};

use super::{Cursor, Entry, ReadError, ReadErrorKind, excerpt, outcome, pairing};
use crate::{Outcome, Value};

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
        Some(Err(error)) if !error.is_eof() => return Err(ReadErrorKind::Syntax(excerpt(source)).at(line)),
        _ => return Err(ReadErrorKind::Unclosed.at(line)),
    };
    cursor.skip(stream.byte_offset());
    if *commands.has_commands.get_or_insert(object.get("call_us").is_some()) {
        commands.add(&object, line).map_err(|kind| kind.at(line))?;
        return Ok(None);
    }
    Entry::from_fields(line, &|name| object.get(name).map(to_value))
}

fn to_value(json: &Json) -> Value {
    match json {
        Json::Null => Value::Nil,
        Json::String(text) => Value::Text(text.clone()),
        Json::Array(items) => Value::List(items.iter().map(to_value).collect()),
        other => other.as_i64().map_or_else(|| Value::Other(other.to_string()), Value::Integer),
    }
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
        if return_us.is_none() && (status != Outcome::Unknown || !object["return_us"].is_null()) {
            return Err(ReadErrorKind::Field("return_us"));
        }
        let entry = |outcome, value| Entry {
            line,
            // A client may have several commands open, so the line tells them apart.
            process: Value::List(vec![Value::Other(client.to_owned()), Value::Integer(line as i64)]),
            outcome,
            function: function.to_owned(),
            key: Some(object.get("key").map(to_value).unwrap_or_default()),
            value,
        };
        let (argument, result) = match pairing::function(function) {
            None if object.get("key").is_none() => {
                self.first_unrelated.get_or_insert(entry(None, Value::Nil));
                return Ok(());
            }
            Some(pairing::Function::Read) if status == Outcome::Ok => {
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

    /// Returns the entries in real-time order. If no command accesses a register, returns the first one, so that
    /// pairing reports it as unsupported.
    pub(super) fn take_entries(&mut self) -> Vec<Entry> {
        let unrelated = self.first_unrelated.take().filter(|_| self.entries.is_empty());
        std::mem::take(&mut self.entries).into_values().chain(unrelated).collect()
    }
}
