//! The replicated log, its records and log positions.

use std::fmt;

use faultscope_core::collections::PersistentMap;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The ID of a client write: `a3` is c1's third write, and `b1` is c2's first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct Write {
    /// The writing client.
    pub client: NodeId,
    /// The client's sequence number, starting at 1.
    pub serial: u32,
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter = b'a' + (self.client.number().saturating_sub(1) % 26) as u8;
        write!(f, "{}{}", char::from(letter), self.serial)
    }
}

/// A log record, which holds a client's write or marks the start of an epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Record {
    /// The epoch in which a primary appended the record.
    pub epoch: u32,
    /// The write, or `None` for the record that opens an epoch.
    pub write: Option<Write>,
}

/// A position in the log. Of two logs, the one with the greater last position is more up to date.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Position {
    /// The record's epoch; 0 before the first record.
    pub epoch: u32,
    /// The log sequence number (LSN), starting at 1.
    pub lsn: u64,
}

/// A server's log: its records, keyed by LSN. Clones share storage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Log(PersistentMap<u64, Record>);

impl Log {
    /// Returns the last LSN, or 0 if the log is empty.
    pub fn end(&self) -> u64 {
        self.0.last_key_value().map_or(0, |(&lsn, _)| lsn)
    }

    /// Returns the record at `lsn`.
    pub fn get(&self, lsn: u64) -> Option<Record> {
        self.0.get(&lsn).copied()
    }

    /// Returns the position of the record at `lsn`, or the zero position if there is none.
    pub fn position_at(&self, lsn: u64) -> Position {
        self.get(lsn).map_or(Position::default(), |record| Position { epoch: record.epoch, lsn })
    }

    /// Returns the position of the last record.
    pub fn last(&self) -> Position {
        self.position_at(self.end())
    }

    /// Iterates over the records in order, with their LSNs.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u64, Record)> {
        self.0.iter().map(|(&lsn, &record)| (lsn, record))
    }

    /// Returns up to `limit` records after `lsn`.
    pub fn records_after(&self, lsn: u64, limit: usize) -> Vec<Record> {
        self.0.range(lsn + 1..).take(limit).map(|(_, &record)| record).collect()
    }

    /// Returns whether the log contains `write`, searching from the end.
    pub fn contains(&self, write: Write) -> bool {
        self.0.values().rev().any(|record| record.write == Some(write))
    }

    pub(crate) fn insert(&mut self, lsn: u64, record: Record) {
        self.0.insert(lsn, record);
    }

    /// Removes all records after `lsn`.
    pub(crate) fn truncate(&mut self, lsn: u64) {
        while self.end() > lsn {
            self.0.remove(&self.end());
        }
    }

    /// Returns the highest LSN at which this log could match a log that ends at `other`: that of the last
    /// record whose LSN and epoch do not exceed those of `other`.
    pub(crate) fn last_possible_match(&self, other: Position) -> u64 {
        let mut lsn = other.lsn.min(self.end());
        while lsn > 0 && self.position_at(lsn).epoch > other.epoch {
            lsn -= 1;
        }
        lsn
    }
}
