//! Reads a history from text, detecting its format.
//!
//! A Jepsen history is a sequence of invocations and completions, ordered by position in the file; timestamps
//! are ignored, because they step backwards in real files. Calls may still be open at the end. Anything else
//! that does not fit is an error: skipping a line could change the verdict.

mod edn;
mod json;
mod log;
mod pairing;
mod workload;

use self::pairing::Function;
use crate::error::{ReadError, ReadErrorKind, excerpt};
use crate::stored::StoredRun;
use crate::{CompletionStatus, History, Value};

/// The number of bytes after which one call of [`Reader::advance`] starts no further entry.
const BATCH_BYTES: usize = 16_384;

/// Names that other tools give the field `key`. Ignoring such a field would merge all keys into one register.
const KEY_SYNONYMS: [&str; 5] = ["k", "Key", "reg", "register", "object"];
/// Names that other tools give the result of a read. Ignoring such a field would make every read return nil.
const RESULT_SYNONYMS: [&str; 4] = ["result", "output", "ret", "val"];

/// The history in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contents {
    /// Operations on registers or on a key-value store.
    Registers(History),
    /// A run of another workload.
    Workload(StoredRun),
}

/// An invocation or a completion, in any format.
struct Entry {
    line: u64,
    process: Value,
    /// `None` for an invocation.
    outcome: Option<CompletionStatus>,
    function: String,
    key: Option<Value>,
    value: Value,
    /// Whether the entry belongs to the final reads, if the text tells.
    is_final: Option<bool>,
    time_ns: Option<i64>,
}

impl Entry {
    /// Interprets the fields of a Jepsen operation. Returns `None` for the nemesis, which is not a client.
    fn from_fields(line: u64, field: &dyn Fn(&str) -> Option<Value>) -> Result<Option<Self>, ReadError> {
        let invalid = |name| ReadErrorKind::Field(name).at(line);
        let Some(process) = field("process").filter(|process| *process != Value::Nil) else {
            let is_results = field("valid?").or_else(|| field("valid")).is_some();
            return Err(if is_results { ReadErrorKind::Results.at(line) } else { invalid("process") });
        };
        if process.name() == Some("nemesis") {
            return Ok(None);
        }
        let outcome = match field("type").as_ref().and_then(Value::name) {
            Some("invoke") => None,
            other => Some(other.and_then(outcome).ok_or(invalid("type"))?),
        };
        let (function, value) = (field("f"), field("value"));
        let is_transaction = value.as_ref().is_some_and(is_transaction);
        // Elle ignores the function, so its examples may have none.
        let function = function.as_ref().and_then(Value::name).or(is_transaction.then_some("txn"));
        if function != Some("txn") && is_transaction {
            return Err(ReadErrorKind::Transaction.at(line));
        }
        let function = function.ok_or(invalid("f"))?.to_owned();
        let supported = pairing::function(&function);
        let needs_value = match supported {
            Some(Function::Read) => outcome == Some(CompletionStatus::Ok),
            Some(Function::Delete) | None => false,
            Some(_) => outcome.is_none(),
        };
        let has_result = || RESULT_SYNONYMS.into_iter().filter_map(field).any(|result| result != Value::Nil);
        if needs_value && value.as_ref().is_none_or(|value| *value == Value::Nil && has_result()) {
            return Err(invalid("value"));
        }
        // The argument of a read can only be its key, and ignoring it would merge all keys.
        let is_read = supported == Some(Function::Read) && outcome.is_none();
        if let Some(record) = value.as_ref().filter(|value| is_read && is_record(value)) {
            return Err(ReadErrorKind::value(record).at(line));
        }
        let key = field("key");
        if key.is_none() && supported.is_some() && outcome.is_none() {
            reject_key_synonyms(&|name| field(name).is_some()).map_err(|kind| kind.at(line))?;
        }
        let is_final = field("final?").map(|flag| flag.name() == Some("true"));
        let time_ns = field("time").as_ref().and_then(Value::integer);
        Ok(Some(Self {
            line,
            process,
            outcome,
            function,
            key,
            value: value.unwrap_or_default(),
            is_final,
            time_ns,
        }))
    }
}

fn reject_key_synonyms(has_field: &dyn Fn(&str) -> bool) -> Result<(), ReadErrorKind> {
    KEY_SYNONYMS
        .into_iter()
        .find(|name| has_field(name))
        .map_or(Ok(()), |name| Err(ReadErrorKind::KeyName(name)))
}

/// Returns whether a value is a map or is tagged.
fn is_record(value: &Value) -> bool {
    matches!(value, Value::Map(_)) || matches!(value, Value::Other(printed) if printed.starts_with('#'))
}

/// Returns whether a value is a list of micro-operations, such as `[[:append 7 1] [:r 8 nil]]`.
fn is_transaction(value: &Value) -> bool {
    let is_micro_operation = |item: &Value| {
        matches!(item, Value::List(parts)
            if parts.len() == 3 && matches!(parts[0].name(), Some("r" | "w" | "append" | "read" | "write")))
    };
    matches!(value, Value::List(items) if !items.is_empty() && items.iter().all(is_micro_operation))
}

fn outcome(name: &str) -> Option<CompletionStatus> {
    [CompletionStatus::Ok, CompletionStatus::Failed, CompletionStatus::Unknown]
        .into_iter()
        .find(|outcome| outcome.id() == name)
}

/// Returns whether a file looks like a history, judging by its name and first bytes.
pub fn is_history(name: &str, start: &[u8]) -> bool {
    let contains = |word: &str| start.windows(word.len()).any(|window| window == word.as_bytes());
    // No other kind of file that the page opens is compressed with gzip.
    name.ends_with(".edn")
        || start.starts_with(b"\x1f\x8b")
        || [":invoke", "\"invoke\"", "\"call_us\"", "jepsen."].into_iter().any(contains)
}

/// Reads a history in any supported format.
///
/// # Errors
/// Returns the first error if the text is not a valid history of registers or of a key-value store.
pub fn read(text: &str) -> Result<History, ReadError> {
    Reader::new(text).finish()
}

/// The unread part of a text, and the number of the line on which it starts.
struct Cursor<'a> {
    rest: &'a str,
    line: u64,
}

impl Cursor<'_> {
    fn skip(&mut self, bytes: usize) {
        let (skipped, rest) = self.rest.split_at(bytes);
        self.line += skipped.bytes().filter(|&byte| byte == b'\n').count() as u64;
        self.rest = rest;
    }

    /// Skips whitespace, commas and comments.
    fn skip_blanks(&mut self) {
        loop {
            let content = self.rest.trim_start_matches(|ch: char| ch.is_whitespace() || ch == ',');
            self.skip(self.rest.len() - content.len());
            if !self.rest.starts_with(';') {
                return;
            }
            self.skip(self.rest.find('\n').unwrap_or(self.rest.len()));
        }
    }
}

enum Format {
    Edn,
    Json(json::CommandParser),
    Log(log::LogParser),
}

/// An incremental parser of a history, for callers that must not block.
pub struct Reader<'a> {
    cursor: Cursor<'a>,
    format: Format,
    /// The bracket that must close the list of entries, and the line on which it was opened.
    open_list: Option<(char, u64)>,
    entries: Vec<Entry>,
    initial: Option<&'a str>,
}

impl<'a> Reader<'a> {
    /// Creates a reader for `text` and detects its format.
    pub fn new(text: &'a str) -> Self {
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        let mut cursor = Cursor { rest: text, line: 1 };
        cursor.skip_blanks();
        let closer =
            [('[', ']'), ('(', ')')].into_iter().find(|(opener, _)| cursor.rest.starts_with(*opener));
        let mut open_list = closer.map(|(_, closer)| (closer, cursor.line));
        cursor.skip(usize::from(open_list.is_some()));
        cursor.skip_blanks();
        let format = match cursor.rest.strip_prefix('{') {
            Some(fields) if fields.trim_start().starts_with('"') => {
                Format::Json(json::CommandParser::default())
            }
            _ if cursor.rest.starts_with(['{', '#', ']', ')']) => Format::Edn,
            _ => {
                cursor = Cursor { rest: text, line: 1 };
                open_list = None;
                Format::Log(log::LogParser::new(text))
            }
        };
        Self { cursor, format, open_list, entries: Vec::new(), initial: None }
    }

    /// Sets the value with which every key starts, in EDN or in the notation of the text. A blank string selects
    /// the default, which is `nil`, or `""` in a store of strings.
    #[must_use]
    pub fn with_initial(self, initial: &'a str) -> Self {
        Self { initial: Some(initial.trim()).filter(|initial| !initial.is_empty()), ..self }
    }

    /// Reads the rest of the text as a history of registers.
    ///
    /// # Errors
    /// As for [`read`].
    pub fn finish(mut self) -> Result<History, ReadError> {
        while self.read_batch()? {}
        self.take_registers()
    }

    fn take_registers(&mut self) -> Result<History, ReadError> {
        let mut entries = std::mem::take(&mut self.entries);
        if let Format::Json(commands) = &mut self.format {
            entries.append(&mut commands.take_entries());
        }
        pairing::pair(entries, self.initial.map(|text| self.parse_initial(text)).transpose()?)
    }

    fn parse_initial(&self, text: &str) -> Result<Value, ReadError> {
        let json =
            json::read_value(text).filter(|_| matches!(self.format, Format::Json(_)) || text == "null");
        let edn = || edn::read_value(text).filter(|(_, rest)| rest.is_empty()).map(|(value, _)| value);
        json.or_else(edn).ok_or_else(|| ReadErrorKind::Initial(excerpt(text)).at(1))
    }

    /// Reads a few hundred entries. Returns the history at the end of the text; the reader must not be advanced
    /// after that.
    ///
    /// # Errors
    /// Returns the first error if the text is not a valid history of a supported workload.
    pub fn advance(&mut self) -> Result<Option<Contents>, ReadError> {
        if self.read_batch()? {
            return Ok(None);
        }
        let Some(workload) = workload::detect(&self.entries) else {
            return Ok(Some(Contents::Registers(self.take_registers()?)));
        };
        let mut run = workload::pair(std::mem::take(&mut self.entries), workload)?;
        if let Format::Log(log) = &self.format {
            log.annotate(&mut run);
        }
        Ok(Some(Contents::Workload(run)))
    }

    /// Reads some entries, and returns whether there may be more.
    fn read_batch(&mut self) -> Result<bool, ReadError> {
        let unread_bytes = self.cursor.rest.len();
        while unread_bytes - self.cursor.rest.len() < BATCH_BYTES {
            if !self.has_next()? {
                return Ok(false);
            }
            let entry = match &mut self.format {
                Format::Edn => edn::read_entry(&mut self.cursor)?,
                Format::Json(commands) => json::read_entry(&mut self.cursor, commands)?,
                Format::Log(lines) => lines.read_entry(&mut self.cursor)?,
            };
            self.entries.extend(entry);
        }
        Ok(true)
    }

    /// Moves to the next entry, if there is one.
    fn has_next(&mut self) -> Result<bool, ReadError> {
        if matches!(self.format, Format::Log(_)) {
            return Ok(!self.cursor.rest.is_empty());
        }
        self.cursor.skip_blanks();
        match self.open_list {
            Some((_, line)) if self.cursor.rest.is_empty() => Err(ReadErrorKind::Unclosed.at(line)),
            Some((closer, _)) if self.cursor.rest.starts_with(closer) => {
                self.cursor.skip(1);
                self.cursor.skip_blanks();
                match self.cursor.rest {
                    "" => Ok(false),
                    rest => Err(ReadErrorKind::Syntax(excerpt(rest)).at(self.cursor.line)),
                }
            }
            _ => Ok(!self.cursor.rest.is_empty()),
        }
    }
}
