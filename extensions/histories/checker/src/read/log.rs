//! Reads Jepsen's text formats. A line of `history.txt` has a process, type, function, value and optional
//! error. `jepsen.log` has the same after the name of the logger, among other records. An operation may follow a
//! timestamp.

use std::collections::BTreeMap;

use super::{Cursor, Entry, edn};
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::stored::{StoredRun, logged_model};
use crate::workload::transactions::Model;
use crate::{Event, Value};

/// The loggers through which Jepsen prints operations.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// A line-by-line parser for both formats.
#[derive(Default)]
pub(super) struct LogParser {
    /// Whether the text is a log, rather than bare operations.
    is_log: bool,
    /// Whether the last record may continue on further lines, as a stack trace or an error message does.
    may_continue: bool,
    /// Whether the log has reached the analysis, whose output may quote operations.
    is_analysis: bool,
    /// Whether the log has reported the start of the test, but not its end.
    is_running: bool,
    /// Whether the log has reported Maelstrom's wait before the final reads.
    has_recovered: bool,
    model: Option<Model>,
    /// The line on which each process crashed. The log then has a stack trace instead of the `:info` completion.
    crash_lines: BTreeMap<Value, u64>,
}

impl LogParser {
    pub(super) fn new(text: &str) -> Self {
        let first_line = text.trim_start().lines().next().unwrap_or_default();
        let is_log = text.contains("jepsen.") && find_operation(without_timestamp(first_line)) != Some(0);
        let model = if is_log { logged_model(text) } else { None };
        Self { is_log, may_continue: is_log, model, ..Self::default() }
    }

    /// Adds what the log's other records say about a run.
    pub(super) fn annotate(&self, run: &mut StoredRun) {
        run.model = self.model.unwrap_or(run.model);
        run.is_interrupted = self.is_running;
        for (index, operation) in run.operations.iter_mut().enumerate() {
            if let (None, Some(&location)) = (operation.completed, self.crash_lines.get(&operation.process)) {
                // The outcome is unknown, so the completion's place in the order does not matter.
                run.events.push((index, true));
                operation.completed = Some(Event { order: run.events.len() as u32, location });
            }
        }
    }

    /// Notes what a line of a log that is not an operation says about the run.
    fn note_record(&mut self, text: &str, line: u64) {
        let reports = |logger, message| self.is_log && text.contains(logger) && text.contains(message);
        self.is_analysis |= reports("jepsen.core", "Analyzing");
        self.is_running |= reports("jepsen.core", "Running test");
        self.is_running &= !reports("jepsen.core", "Run complete");
        self.has_recovered |= reports("jepsen.generator.interpreter", "Waiting for recovery");
        let crashed = text.trim_end().strip_suffix(" crashed").and_then(|rest| rest.rsplit_once(" Process "));
        if let Some(process) = crashed.and_then(|(_, process)| process.parse().ok()) {
            self.crash_lines.insert(Value::Integer(process), line);
        }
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
        let Some(message) = message.map(without_timestamp).filter(|message| is_operation(message)) else {
            self.note_record(text, line);
            // Never skip an operation because of an unknown logger or prefix.
            if let Some(start) = find_operation(text).filter(|_| !self.is_analysis) {
                return Err(ReadErrorKind::Prefix(excerpt(&text[start..])).at(line));
            }
            let has_level = || text.split(|ch: char| !ch.is_alphabetic()).any(|word| LEVELS.contains(&word));
            // A last line without a line break may be an operation that was cut short.
            let is_record = self.is_log && has_level() && text.ends_with('\n');
            self.may_continue |= is_record;
            return if self.may_continue { Ok(None) } else { Err(malformed(text)) };
        };
        self.is_analysis = false;
        let (process, rest) = split_word(message);
        if process == ":nemesis" {
            self.may_continue = true;
            return Ok(None);
        }
        let (kind, rest) = split_word(rest);
        let (function, rest) = split_word(rest);
        let process = process.parse().map_err(|_| malformed(message))?;
        let (value, error) = edn::read_value(rest).ok_or_else(|| malformed(message))?;
        // Jepsen puts a tab before an error. After a single space, this is the rest of an unquoted value.
        let has_more_words =
            error.strip_prefix(' ').is_some_and(|rest| rest.starts_with(char::is_alphanumeric));
        // If a line break was lost, the next operation would be skipped as an error message.
        if (has_more_words && matches!(kind, ":invoke" | ":ok")) || find_operation(error).is_some() {
            return Err(malformed(message));
        }
        self.may_continue = !error.trim().is_empty();
        Entry::from_fields(line, &|name| match name {
            "process" => Some(Value::Integer(process)),
            "type" => Some(Value::Other(kind.to_owned())),
            "f" => Some(Value::Other(function.to_owned())),
            "value" => Some(value.clone()),
            "final?" if self.is_running || self.has_recovered => {
                Some(Value::Other(self.has_recovered.to_string()))
            }
            _ => None,
        })
    }
}

/// Returns the text after the logger's name, if that logger prints operations.
fn logged_message(line: &str) -> Option<&str> {
    let (_, message) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    // Require a separator, to skip stack frames such as `jepsen.util$real_pmap`.
    let message = message.strip_prefix([' ', '\t', ':', ']'])?.trim_start();
    Some(message.strip_prefix("- ").unwrap_or(message))
}

/// Returns the byte offset of the first process that is followed by a type and a function.
fn find_operation(text: &str) -> Option<usize> {
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (process, after) = split_word(rest);
        let (kind, function) = split_word(after);
        let is_process = process == ":nemesis" || process.ends_with(|ch: char| ch.is_ascii_digit());
        if is_process && TYPES.contains(&kind) && function.trim_start().starts_with(':') {
            return Some(text.len() - rest.len());
        }
        rest = after.trim_start();
    }
    None
}

/// Removes what precedes an operation, if that is a time or an index such as `[ 1000 ]`.
fn without_timestamp(text: &str) -> &str {
    let (prefix, operation) = text.split_at(find_operation(text).unwrap_or(0));
    let is_unit = |word| ["", "T", "Z", "GMT", "UTC", "s", "ms", "us", "ns"].contains(&word);
    if prefix.split(|ch: char| !ch.is_alphabetic()).all(is_unit) { operation } else { text }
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
