//! Schedules in textbook notation, such as `r1(x,y) w2(x=11) c2 a1` or `R1(A); W2(A)`.

use std::fmt;
use std::str::FromStr;

use super::statement::{Key, Statement};

/// One statement of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    /// The number of the transaction, from 1 to 9.
    pub session: u16,
    /// The statement's position in its transaction, starting at 0.
    pub index: u16,
    /// The statement.
    pub statement: Statement,
}

/// An interleaving of transactions, which may be left unfinished.
///
/// The next operation played is always the earliest unplayed one whose transaction is not waiting.
///
/// Parsing ignores case and white space. It accepts `r1(A)`, `r1[A]`, `r₁(A)`, `r_{1}(A)`, `read1(A)` and `T1: R(A)`,
/// punctuation or arrows between operations, a leading name such as `S1:`, and the full-width punctuation of Chinese
/// keyboards. A write without a value stores the row's initial value plus the transaction's number. The value of a
/// read, as in `r1[x=50]`, is ignored, because the database decides it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Schedule {
    /// The operations, as written.
    pub operations: Vec<Operation>,
    /// The rows in alphabetical order, or none if the default table has them all.
    keys: Vec<Key>,
}

impl Schedule {
    /// The schedule without operations.
    pub const EMPTY: Self = Self { operations: Vec::new(), keys: Vec::new() };
    /// The maximum number of operations.
    pub const MAX_OPERATIONS: usize = 64;
    /// The maximum number of rows.
    pub const MAX_KEYS: usize = 26;

    /// Returns the rows of the table, in order. They are x, y and z unless the schedule names another.
    pub fn keys(&self) -> &[Key] {
        if self.keys.is_empty() { &Key::ALL } else { &self.keys }
    }

    /// Returns the highest transaction number, or 1 if the schedule is empty.
    pub fn sessions(&self) -> u16 {
        self.operations.iter().map(|operation| operation.session).max().unwrap_or(1)
    }

    /// Returns the statements of one transaction.
    pub fn statements(&self, session: u16) -> impl Iterator<Item = &Statement> {
        self.operations.iter().filter(move |op| op.session == session).map(|op| &op.statement)
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words: Vec<String> = self.operations.iter().map(|op| op.statement.notation(op.session)).collect();
        f.write_str(&words.join(" "))
    }
}

/// What a malformed schedule should have contained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// `r`, `w`, `c` or `a`.
    Operation,
    /// A transaction number from 1 to 9.
    Transaction,
    /// The number of a transaction that has not committed or aborted.
    OpenTransaction,
    /// A punctuation mark.
    Symbol {
        /// The mark.
        symbol: &'static str,
    },
    /// The name of a row, at most once in an operation and within [`Key::MAX_NAME_BYTES`].
    Key,
    /// An earlier row, after [`Schedule::MAX_KEYS`] different ones.
    KnownKey,
    /// A 32-bit signed integer.
    Value,
    /// The end, after [`Schedule::MAX_OPERATIONS`].
    End,
}

/// The first error in a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduleError {
    /// The position in characters, starting at 1.
    pub position: u32,
    /// What was expected there.
    pub expected: Expected,
}

impl FromStr for Schedule {
    type Err = ScheduleError;

    fn from_str(text: &str) -> Result<Self, ScheduleError> {
        // A row's index and initial value depend on all the names, so a first pass collects them.
        let mut keys = Vec::new();
        Parser { text, rest: text.trim_start(), keys: &mut keys }.operations()?;
        let is_default = keys.iter().all(|key| Key::ALL.iter().any(|known| has_name(known, key.name())));
        if is_default {
            keys = Key::ALL.to_vec();
        }
        for (index, key) in (0..).zip(&mut keys) {
            key.index = index;
        }
        let operations = Parser { text, rest: text.trim_start(), keys: &mut keys }.operations()?;
        Ok(Self { operations, keys: if is_default { Vec::new() } else { keys } })
    }
}

/// Maps a character to the one that stands for all of its spellings.
fn normalize(c: char) -> char {
    match c {
        '[' | '\u{ff08}' => '(',
        ']' | '\u{ff09}' => ')',
        '\u{ff0c}' | '\u{3001}' => ',',
        '\u{ff1a}' => ':',
        '\u{ff1b}' => ';',
        '\u{ff1d}' => '=',
        '…' | '\u{3002}' => '.',
        '₀'..='₉' => char::from_digit(u32::from(c) - u32::from('₀'), 10).unwrap_or(c),
        _ => c.to_ascii_lowercase(),
    }
}

fn has_name(key: &Key, name: &str) -> bool {
    key.name().chars().map(normalize).eq(name.chars().map(normalize))
}

fn is_name_char(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '_' | '\'')
}

struct Parser<'a> {
    text: &'a str,
    /// The unread suffix of `text`, which never starts with white space.
    rest: &'a str,
    /// The rows named so far, in alphabetical order.
    keys: &'a mut Vec<Key>,
}

impl Parser<'_> {
    fn operations(mut self) -> Result<Vec<Operation>, ScheduleError> {
        self.skip_title();
        let mut schedule = Schedule::EMPTY;
        loop {
            schedule.operations.push(self.operation(&schedule)?);
            while [",", ";", "_", ".", "→", "->"].into_iter().any(|separator| self.eat(separator)) {}
            if self.rest.is_empty() {
                return Ok(schedule.operations);
            }
            if schedule.operations.len() == Schedule::MAX_OPERATIONS {
                return Err(self.error(Expected::End));
            }
        }
    }

    /// Skips the name of the schedule or history, such as `S:` or `H1 =`.
    fn skip_title(&mut self) {
        let start = self.rest;
        self.rest = start.trim_start_matches(is_name_char).trim_start();
        if !(start.starts_with(['s', 'S', 'h', 'H']) && (self.eat(":") || self.eat("="))) {
            self.rest = start;
        }
    }

    fn operation(&mut self, earlier: &Schedule) -> Result<Operation, ScheduleError> {
        let prefix = self.eat("t").then(|| self.session(earlier)).transpose()?;
        if prefix.is_some() {
            self.eat(":");
        }
        let words = ["read", "write", "commit", "abort", "r", "w", "c", "a"];
        let word = words.into_iter().find(|word| self.eat(word));
        let word = word.ok_or_else(|| self.error(Expected::Operation))?;
        let session = prefix.map_or_else(|| self.session(earlier), Ok)?;
        let statement = match word {
            "read" | "r" => self.read()?,
            "write" | "w" => self.write(session)?,
            "commit" | "c" => Statement::Commit,
            _ => Statement::Abort,
        };
        Ok(Operation { session, index: earlier.statements(session).count() as u16, statement })
    }

    /// Parses the number of an open transaction, which may be a LaTeX subscript.
    fn session(&mut self, earlier: &Schedule) -> Result<u16, ScheduleError> {
        let has_brace = self.eat("_") && self.eat("{");
        let start = self.error(Expected::Transaction);
        let Some(number @ 1..=9) = self.integer() else { return Err(start) };
        let session = number as u16;
        if earlier.statements(session).any(Statement::ends_transaction) {
            return Err(ScheduleError { expected: Expected::OpenTransaction, ..start });
        }
        if has_brace {
            self.require("}")?;
        }
        Ok(session)
    }

    fn read(&mut self) -> Result<Statement, ScheduleError> {
        self.require("(")?;
        let mut keys = Vec::new();
        while keys.is_empty() || self.eat(",") {
            keys.push(self.key(&keys)?);
            if self.eat("=") {
                self.value()?;
            }
        }
        self.require(")")?;
        Ok(Statement::Read(keys))
    }

    fn write(&mut self, session: u16) -> Result<Statement, ScheduleError> {
        self.require("(")?;
        let key = self.key(&[])?;
        let value = if self.eat("=") || self.eat(",") {
            self.value()?
        } else {
            key.default_value() + i32::from(session)
        };
        self.require(")")?;
        Ok(Statement::Write(key, value))
    }

    /// Parses the name of a row that is not in `used`, and adds it to the table if it is new.
    fn key(&mut self, used: &[Key]) -> Result<Key, ScheduleError> {
        let rest = self.rest.trim_start_matches(is_name_char);
        let name = self.rest.strip_suffix(rest).unwrap_or_default();
        let is_valid = name.starts_with(char::is_alphabetic) && !used.iter().any(|key| has_name(key, name));
        let new = Key::new(0, name).filter(|_| is_valid).ok_or_else(|| self.error(Expected::Key))?;
        let known = self.keys.iter().copied().find(|key| has_name(key, name));
        if known.is_none() {
            if self.keys.len() == Schedule::MAX_KEYS {
                return Err(self.error(Expected::KnownKey));
            }
            let is_earlier = |key: &Key| key.name().chars().map(normalize).lt(name.chars().map(normalize));
            let position = self.keys.partition_point(is_earlier);
            self.keys.insert(position, new);
        }
        self.rest = rest.trim_start();
        Ok(known.unwrap_or(new))
    }

    fn value(&mut self) -> Result<i32, ScheduleError> {
        self.integer().ok_or_else(|| self.error(Expected::Value))
    }

    fn integer(&mut self) -> Option<i32> {
        let unsigned = self.rest.strip_prefix('-').unwrap_or(self.rest);
        let rest = unsigned.trim_start_matches(|c| normalize(c).is_ascii_digit());
        let digits: String = self.rest.strip_suffix(rest)?.chars().map(normalize).collect();
        let value = digits.parse().ok()?;
        self.rest = rest.trim_start();
        Some(value)
    }

    fn require(&mut self, symbol: &'static str) -> Result<(), ScheduleError> {
        if self.eat(symbol) { Ok(()) } else { Err(self.error(Expected::Symbol { symbol })) }
    }

    /// Consumes `token` if it is next.
    fn eat(&mut self, token: &str) -> bool {
        let rest =
            token.chars().try_fold(self.rest, |rest, symbol| rest.strip_prefix(|c| normalize(c) == symbol));
        self.rest = rest.map_or(self.rest, str::trim_start);
        rest.is_some()
    }

    fn error(&self, expected: Expected) -> ScheduleError {
        let consumed = self.text.chars().count() - self.rest.chars().count();
        ScheduleError { position: consumed as u32 + 1, expected }
    }
}
