//! Timestamps and their comparison.

use std::cmp::Ordering;
use std::{array, fmt};

use faultscope_core::{NodeId, Shaped};
use serde::{Serialize, Serializer};

/// The largest number of processes.
pub const MAX_PROCESSES: usize = 4;

/// Returns the position of a process in a vector, which is below [`MAX_PROCESSES`].
pub fn process_index(process: NodeId) -> usize {
    usize::from(process.number()).clamp(1, MAX_PROCESSES) - 1
}

/// The result of comparing two timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Comparison {
    /// The first is smaller.
    Before,
    /// They are the same.
    Equal,
    /// The first is larger.
    After,
    /// Each is larger in some entry.
    Concurrent,
}

/// A vector timestamp: the number of known events of each process. A missing entry is zero.
///
/// [`Vector::compare`] is the causal order. `Ord` is lexicographic, a total order that extends it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vector {
    entries: [u64; MAX_PROCESSES],
    len: u8,
}

impl Vector {
    /// Creates a vector from the first [`MAX_PROCESSES`] of `entries`.
    pub fn new(entries: &[u64]) -> Self {
        Self {
            entries: array::from_fn(|index| entries.get(index).copied().unwrap_or(0)),
            len: entries.len().min(MAX_PROCESSES) as u8,
        }
    }

    /// Returns the entries in process order.
    pub fn entries(&self) -> &[u64] {
        &self.entries[..usize::from(self.len)]
    }

    /// Returns the entry of `process`.
    pub fn get(&self, process: NodeId) -> u64 {
        self.entries[process_index(process)]
    }

    /// Returns the vector with 1 added to the entry of `process`.
    #[must_use]
    pub fn incremented(mut self, process: NodeId) -> Self {
        let index = process_index(process);
        self.entries[index] += 1;
        self.len = self.len.max(index as u8 + 1);
        self
    }

    /// Returns the maximum of each entry.
    #[must_use]
    pub fn merged(self, other: &Self) -> Self {
        let entries = array::from_fn(|index| self.entries[index].max(other.entries[index]));
        Self { entries, len: self.len.max(other.len) }
    }

    /// Compares two vectors entry by entry.
    pub fn compare(&self, other: &Self) -> Comparison {
        let maximum = self.merged(other).entries;
        match (self.entries == maximum, other.entries == maximum) {
            (true, true) => Comparison::Equal,
            (false, true) => Comparison::Before,
            (true, false) => Comparison::After,
            (false, false) => Comparison::Concurrent,
        }
    }
}

impl Serialize for Vector {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.entries().serialize(serializer)
    }
}

impl fmt::Display for Vector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(")?;
        for (index, entry) in self.entries().iter().enumerate() {
            write!(f, "{}{entry}", if index == 0 { "" } else { ", " })?;
        }
        f.write_str(")")
    }
}

/// The timestamp of an event.
///
/// [`Timestamp::compare`] is the clock's own order. Sorting by `(timestamp, process)` gives a total order that
/// extends it (Lamport 1978).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Timestamp {
    /// A Lamport timestamp.
    Lamport(u64),
    /// A vector timestamp.
    Vector {
        /// The Lamport timestamp of the same event, which is kept for contrast.
        lamport: u64,
        /// The number of known events of each process.
        vector: Vector,
    },
    /// A hybrid logical timestamp, (l, c) in Kulkarni et al. `(0, 0)` is the value before the first event.
    Hybrid {
        /// The largest physical time that the process knows of, in milliseconds.
        time_ms: i64,
        /// Orders the events that share `time_ms`.
        counter: u32,
    },
    /// A reading of the wall clock, in microseconds.
    Wall(i64),
}

impl Timestamp {
    /// Returns the Lamport timestamp of a Lamport or vector clock.
    pub const fn lamport(&self) -> Option<u64> {
        match *self {
            Self::Lamport(lamport) | Self::Vector { lamport, .. } => Some(lamport),
            _ => None,
        }
    }

    /// Returns the vector of a vector clock.
    pub const fn vector(&self) -> Option<Vector> {
        match *self {
            Self::Vector { vector, .. } => Some(vector),
            _ => None,
        }
    }

    /// Returns the time in milliseconds and the counter of a hybrid clock.
    pub const fn hybrid(&self) -> Option<(i64, u32)> {
        match *self {
            Self::Hybrid { time_ms, counter } => Some((time_ms, counter)),
            _ => None,
        }
    }

    /// Compares two timestamps of the same kind. Only vectors can be [`Comparison::Concurrent`].
    pub fn compare(&self, other: &Self) -> Comparison {
        match (self.vector().zip(other.vector()), self.cmp(other)) {
            (Some((first, second)), _) => first.compare(&second),
            (None, Ordering::Less) => Comparison::Before,
            (None, Ordering::Equal) => Comparison::Equal,
            (None, Ordering::Greater) => Comparison::After,
        }
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lamport(lamport) => lamport.fmt(f),
            Self::Vector { vector, .. } => vector.fmt(f),
            Self::Hybrid { time_ms, counter } => write!(f, "({time_ms}, {counter})"),
            Self::Wall(time_us) if time_us % 1000 == 0 => write!(f, "{} ms", time_us / 1000),
            Self::Wall(time_us) => {
                let (sign, size_us) = (if *time_us < 0 { "-" } else { "" }, time_us.unsigned_abs());
                write!(f, "{sign}{}.{:03} ms", size_us / 1000, size_us % 1000)
            }
        }
    }
}
