//! A partition's log of records, indexed by zero-based offset.

use faultscope_core::collections::PersistentMap;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// A record identifier that is unique within a run and unchanged by retries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct RecordId {
    /// The operation ID of the command that produced the record.
    pub op: u64,
    /// The record's index within that command.
    pub index: u32,
}

/// The type of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum RecordKind {
    /// Non-transactional data.
    Plain,
    /// Data that takes effect only if its transaction commits.
    Transactional,
    /// A marker that commits the producer's transaction.
    Commit,
    /// A marker that aborts the producer's transaction.
    Abort,
}

/// A log record and its metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Record {
    /// The epoch of the leader that appended it.
    pub epoch: u32,
    /// The producer's node.
    pub client: NodeId,
    /// The producer ID, or 0 without idempotence.
    pub producer: u32,
    /// The producer's epoch.
    pub producer_epoch: u32,
    /// The zero-based sequence number per partition, producer and epoch. For a marker, the transaction
    /// number.
    pub sequence: u32,
    /// The record's ID, which retries preserve.
    pub stamp: RecordId,
    /// The payload.
    pub value: u32,
    /// The record type.
    pub kind: RecordKind,
}

impl Record {
    /// Returns whether the record is data rather than a transaction marker.
    pub const fn is_data(&self) -> bool {
        matches!(self.kind, RecordKind::Plain | RecordKind::Transactional)
    }
}

/// A partition's log. Clones share their records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Log {
    records: PersistentMap<u64, Record>,
}

impl Log {
    /// Returns the log end offset (LEO), which is the offset of the next record.
    pub fn end(&self) -> u64 {
        self.records.len() as u64
    }

    /// Returns the record at `offset`.
    pub fn get(&self, offset: u64) -> Option<&Record> {
        self.records.get(&offset)
    }

    /// Returns the epoch of the last record, or 0 if the log is empty.
    pub fn last_epoch(&self) -> u32 {
        self.records.last_key_value().map_or(0, |(_, record)| record.epoch)
    }

    /// Returns the marker that ended the transaction of the record at `offset`, if any.
    pub fn transaction_marker(&self, offset: u64, record: &Record) -> Option<&Record> {
        if record.kind != RecordKind::Transactional {
            return None;
        }
        let mut later = self.iter_from(offset).map(|(_, other)| other);
        later.find(|other| !other.is_data() && other.producer == record.producer)
    }

    /// Estimates the bytes that are not shared with `other`.
    pub(super) fn unshared_bytes(&self, other: &Self) -> usize {
        self.records.unshared_bytes(&other.records)
    }

    /// Iterates over the records starting at `offset`, with their offsets.
    pub fn iter_from(&self, offset: u64) -> impl DoubleEndedIterator<Item = (u64, &Record)> {
        self.records.range(offset..).map(|(&offset, record)| (offset, record))
    }

    /// Returns the highest epoch in the log that is at most `epoch`, and its end offset (KIP-101).
    pub fn end_offset_for_epoch(&self, epoch: u32) -> (u32, u64) {
        // Binary search works because epochs never decrease along a log.
        let (mut low, mut high) = (0, self.end());
        while low < high {
            let middle = low + (high - low) / 2;
            match self.get(middle).is_some_and(|record| record.epoch <= epoch) {
                true => low = middle + 1,
                false => high = middle,
            }
        }
        let last = low.checked_sub(1).and_then(|offset| self.get(offset));
        (last.map_or(0, |record| record.epoch), low)
    }

    /// Appends a record and returns its offset.
    pub fn push(&mut self, record: Record) -> u64 {
        let offset = self.end();
        self.records.insert(offset, record);
        offset
    }

    /// Removes all records at or after offset `end`.
    pub fn truncate(&mut self, end: u64) {
        while self.end() > end {
            self.records.remove(&(self.end() - 1));
        }
    }
}
