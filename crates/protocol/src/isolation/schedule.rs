//! Schedules in textbook notation, such as `r1(x,y) w2(x=11) c2 a1`.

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
/// The next operation played is always the earliest unplayed one whose transaction is not waiting. Parsing ignores
/// case and white space, and allows `,`, `;` or `_` between operations. It reads square brackets as parentheses, and
/// accepts the full-width punctuation of Chinese keyboards.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Schedule {
    /// The operations, as written.
    pub operations: Vec<Operation>,
}

impl Schedule {
    /// The schedule without operations.
    pub const EMPTY: Self = Self { operations: Vec::new() };
    /// The maximum number of operations.
    pub const MAX_OPERATIONS: usize = 64;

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
        /// The character.
        symbol: char,
    },
    /// `x`, `y` or `z`, each at most once in an operation.
    Key,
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
        let mut parser = Parser { text, rest: text.trim_start() };
        let mut schedule = Self::EMPTY;
        loop {
            schedule.operations.push(parser.operation(&schedule)?);
            while [',', ';', '_'].into_iter().any(|separator| parser.eat(separator)) {}
            if parser.rest.is_empty() {
                return Ok(schedule);
            }
            if schedule.operations.len() == Self::MAX_OPERATIONS {
                return Err(parser.error(Expected::End));
            }
        }
    }
}

fn normalize(c: char) -> char {
    match c {
        '[' | '\u{ff08}' => '(',
        ']' | '\u{ff09}' => ')',
        '\u{ff0c}' => ',',
        '\u{ff1b}' => ';',
        '\u{ff1d}' => '=',
        _ => c.to_ascii_lowercase(),
    }
}

#[derive(Clone, Copy)]
struct Parser<'a> {
    text: &'a str,
    /// The unread suffix of `text`, which never starts with white space.
    rest: &'a str,
}

impl Parser<'_> {
    fn operation(&mut self, earlier: &Schedule) -> Result<Operation, ScheduleError> {
        let letter = "rwca".chars().find(|&letter| self.eat(letter));
        let letter = letter.ok_or_else(|| self.error(Expected::Operation))?;
        let start = *self;
        let Some(number @ 1..=9) = self.integer() else { return Err(start.error(Expected::Transaction)) };
        let session = number as u16;
        if matches!(earlier.statements(session).last(), Some(Statement::Commit | Statement::Abort)) {
            return Err(start.error(Expected::OpenTransaction));
        }
        let statement = match letter {
            'r' => self.read()?,
            'w' => self.write()?,
            'c' => Statement::Commit,
            _ => Statement::Abort,
        };
        Ok(Operation { session, index: earlier.statements(session).count() as u16, statement })
    }

    fn read(&mut self) -> Result<Statement, ScheduleError> {
        self.require('(')?;
        let mut keys = Vec::new();
        while keys.is_empty() || self.eat(',') {
            keys.push(self.key(&keys)?);
        }
        self.require(')')?;
        Ok(Statement::Read(keys))
    }

    fn write(&mut self) -> Result<Statement, ScheduleError> {
        self.require('(')?;
        let key = self.key(&[])?;
        self.require('=')?;
        let value = self.integer().ok_or_else(|| self.error(Expected::Value))?;
        self.require(')')?;
        Ok(Statement::Write(key, value))
    }

    fn key(&mut self, used: &[Key]) -> Result<Key, ScheduleError> {
        let found =
            Key::ALL.into_iter().zip('x'..='z').find(|(key, name)| !used.contains(key) && self.eat(*name));
        found.map(|(key, _)| key).ok_or_else(|| self.error(Expected::Key))
    }

    fn integer(&mut self) -> Option<i32> {
        let unsigned = self.rest.strip_prefix('-').unwrap_or(self.rest);
        let rest = unsigned.trim_start_matches(|c: char| c.is_ascii_digit());
        let value = self.rest.strip_suffix(rest)?.parse().ok()?;
        self.rest = rest.trim_start();
        Some(value)
    }

    fn require(&mut self, symbol: char) -> Result<(), ScheduleError> {
        if self.eat(symbol) { Ok(()) } else { Err(self.error(Expected::Symbol { symbol })) }
    }

    /// Consumes `symbol` if it is next.
    fn eat(&mut self, symbol: char) -> bool {
        let Some(rest) = self.rest.strip_prefix(|c| normalize(c) == symbol) else {
            return false;
        };
        self.rest = rest.trim_start();
        true
    }

    fn error(&self, expected: Expected) -> ScheduleError {
        let consumed = self.text.chars().count() - self.rest.chars().count();
        ScheduleError { position: consumed as u32 + 1, expected }
    }
}
