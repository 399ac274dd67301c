//! Reads Jepsen's text formats. A line of `history.txt` has a process, type, function, value and optional
//! error. `jepsen.log` has the same after the name of the logger, among other records.

use super::{Cursor, Entry, ReadError, ReadErrorKind, edn, excerpt};
use crate::Value;

/// The loggers through which Jepsen prints operations.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// A line-by-line parser for both formats.
pub(super) struct LogParser {
    /// Whether the text is a log, rather than bare operations.
    is_log: bool,
    /// Whether the last record may continue on further lines, as a stack trace or an error message does.
    may_continue: bool,
}

impl LogParser {
    pub(super) fn new(text: &str) -> Self {
        let first_line = text.trim_start().lines().next().unwrap_or_default();
        let is_log = !is_operation(first_line) && text.contains("jepsen.");
        Self { is_log, may_continue: is_log }
    }

    /// Reads one line. Returns `None` unless it is a client's operation.
    pub(super) fn read_entry(&mut self, cursor: &mut Cursor<'_>) -> Result<Option<Entry>, ReadError> {
        let (text, line) = (cursor.rest.split_inclusive('\n').next().unwrap_or_default(), cursor.line);
        cursor.skip(text.len());
        let malformed = |text| ReadErrorKind::NotAnOperation(excerpt(text)).at(line);
        if text.trim().is_empty() {
            return Ok(None);
        }
        let message = if self.is_log { logged_message(text) } else { Some(text) };
        let Some(message) = message.filter(|message| is_operation(message)) else {
            let has_level = || text.split(|ch: char| !ch.is_alphabetic()).any(|word| LEVELS.contains(&word));
            // A last line without a line break may be an operation that was cut short.
            let is_record = self.is_log && has_level() && text.ends_with('\n');
            self.may_continue |= is_record;
            return if self.may_continue { Ok(None) } else { Err(malformed(text)) };
        };
        let (process, rest) = split_word(message);
        if process == ":nemesis" {
            self.may_continue = true;
            return Ok(None);
        }
        let (kind, rest) = split_word(rest);
        let (function, rest) = split_word(rest);
        let process = process.parse().map_err(|_| malformed(message))?;
        let (value, error) = edn::read_value(rest).ok_or_else(|| malformed(message))?;
        self.may_continue = !error.trim().is_empty();
        Entry::from_fields(line, &|name| match name {
            "process" => Some(Value::Integer(process)),
            "type" => Some(Value::Other(kind.to_owned())),
            "f" => Some(Value::Other(function.to_owned())),
            "value" => Some(value.clone()),
            _ => None,
        })
    }
}

/// Returns the text after the logger's name, if that logger prints operations.
fn logged_message(line: &str) -> Option<&str> {
    let (_, message) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    // Require a separator, to skip stack frames such as `jepsen.util$real_pmap`.
    let message = message.strip_prefix([' ', '\t', ':'])?.trim_start();
    Some(message.strip_prefix("- ").unwrap_or(message))
}

/// Returns whether a text looks like an operation, even a malformed one.
fn is_operation(text: &str) -> bool {
    let (process, rest) = split_word(text);
    process.parse::<i64>().is_ok() || process == ":nemesis" || TYPES.contains(&split_word(rest).0)
}

fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_once(char::is_whitespace).unwrap_or((text, ""))
}
