//! Record versions and how they merge.

use std::fmt;
use std::hash::{Hash, Hasher};

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The identity of a writer: one incarnation of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Writer {
    /// The client's node.
    pub client: NodeId,
    /// The client's boot count.
    pub incarnation: u32,
}

/// The version of a record.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub enum Version {
    /// A counter or wall-clock timestamp. Ties go to the greater writer.
    Number(i64, Writer),
    /// A vector clock: the number of writes seen from each writer, sorted by writer.
    Vector(Vec<(Writer, u64)>),
}

impl Version {
    /// Returns whether this version equals or supersedes `other`.
    pub fn dominates(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Vector(own), Self::Vector(other)) => {
                let count =
                    |writer| own.iter().find(|(known, _)| *known == writer).map_or(0, |entry| entry.1);
                other.iter().all(|&(writer, number)| count(writer) >= number)
            }
            _ => self >= other,
        }
    }

    /// Returns the counter or timestamp, or the sum of a vector clock's entries.
    pub fn number(&self) -> i64 {
        match self {
            Self::Number(number, _) => *number,
            Self::Vector(entries) => entries.iter().map(|entry| entry.1.cast_signed()).sum(),
        }
    }
}

impl fmt::Display for Writer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.incarnation {
            0 | 1 => write!(f, "{}", self.client),
            incarnation => write!(f, "{}-{incarnation}", self.client),
        }
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number, writer) => write!(f, "{number}.{writer}"),
            Self::Vector(entries) => {
                let entries: Vec<String> =
                    entries.iter().map(|(writer, number)| format!("{writer}:{number}")).collect();
                f.write_str(&entries.join(" "))
            }
        }
    }
}

/// A versioned value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Record {
    /// The version assigned by the writer.
    pub version: Version,
    /// The value: one item, or several for a cart. An empty list is a tombstone.
    pub items: Vec<u32>,
    /// The time after which replicas discard this record, if it is a tombstone.
    #[serde(skip_serializing_if = "Expiry::is_never")]
    pub expiry: Expiry,
}

/// The wall-clock time in microseconds at which a tombstone expires, or `None` if it is kept forever, which does not
/// affect a run's fingerprint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Shaped)]
pub struct Expiry(pub Option<i64>);

impl Expiry {
    fn is_never(&self) -> bool {
        self.0.is_none()
    }
}

impl Hash for Expiry {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if let Some(at_us) = self.0 {
            at_us.hash(state);
        }
    }
}

/// The versions of a key: one record, several concurrent siblings, or none if it was never written.
pub type Records = Vec<Record>;

/// Merges `new` into `known`, dropping superseded records. Returns whether `known` changed.
pub fn merge(known: &mut Records, new: &Records) -> bool {
    let mut has_changed = false;
    for record in new {
        if known.iter().any(|it| it.version.dominates(&record.version)) {
            continue;
        }
        known.retain(|it| !record.version.dominates(&it.version));
        let index = known.partition_point(|it| it.version < record.version);
        known.insert(index, record.clone());
        has_changed = true;
    }
    has_changed
}

/// Returns whether every record in `others` is equal to or superseded by one in `first`.
pub fn dominates(first: &Records, others: &Records) -> bool {
    others.iter().all(|other| first.iter().any(|it| it.version.dominates(&other.version)))
}

/// Returns the sorted union of the siblings' items.
pub fn items(records: &Records) -> Vec<u32> {
    let mut items: Vec<u32> = Vec::new();
    for &item in records.iter().flat_map(|record| &record.items) {
        if let Err(index) = items.binary_search(&item) {
            items.insert(index, item);
        }
    }
    items
}
