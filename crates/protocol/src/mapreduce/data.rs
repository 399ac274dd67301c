//! Block and task identifiers, and the map, partition and reduce functions.

use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use faultscope_core::Shaped;
use faultscope_core::collections::sort;
use serde::{Serialize, Serializer};

/// A shared list of input lines, words, or word counts such as `sea 3`.
pub type Lines = Arc<[Arc<str>]>;

/// The identifier of a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BlockId {
    /// An input block, by zero-based index.
    Text(u16),
    /// A chunk of a reduce task's output.
    Output {
        /// The job number.
        job: u32,
        /// The partition index.
        part: u16,
        /// The attempt that wrote the chunk, starting at 1.
        attempt: u16,
        /// The zero-based index of the chunk within that attempt's output.
        chunk: u16,
    },
}

/// The derived order, as one comparison. The master searches sets of blocks after every input.
impl Ord for BlockId {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let key = |block: &Self| match *block {
            Self::Text(number) => u128::from(number),
            Self::Output { job, part, attempt, chunk } => [part, attempt, chunk]
                .into_iter()
                .fold(u128::from(job) + 1, |key, field| key << u16::BITS | u128::from(field)),
        };
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for BlockId {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Numbers blocks from 1 and names partitions by letter: `2` is an input block, and `A1.2` is the second
/// chunk of the first attempt at partition A.
impl fmt::Display for BlockId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Text(number) => write!(f, "{}", number + 1),
            Self::Output { part, attempt, chunk, .. } => {
                write!(f, "{}{attempt}.{}", part_name(part), chunk + 1)
            }
        }
    }
}

impl Serialize for BlockId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Text(_) => serializer.collect_str(self),
            Self::Output { job, .. } => serializer.collect_str(&format_args!("{job}:{self}")),
        }
    }
}

/// Returns the letter that names a partition.
pub fn part_name(part: u16) -> char {
    char::from(b'A' + (part % 26) as u8)
}

/// A schedulable unit of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Task {
    /// Splits the given input block into words.
    Map(u16),
    /// Counts the words of the given partition.
    Reduce(u16),
}

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Map(split) => write!(f, "map {}", split + 1),
            Self::Reduce(part) => write!(f, "reduce {}", part_name(*part)),
        }
    }
}

/// Applies the map function: returns the words of `line`, or the whole line as one item unless `is_flat` is
/// set.
pub(super) fn split_line(line: &Arc<str>, is_flat: bool) -> Vec<Arc<str>> {
    match is_flat {
        true => line.split_whitespace().map(Arc::from).collect(),
        false => vec![line.clone()],
    }
}

/// Returns the partition of `word` as Hadoop and Spark compute it: Java's string hash code modulo `parts`.
pub fn partition_for(word: &str, parts: u16) -> u16 {
    let hash = word.encode_utf16().fold(0_u32, |hash, unit| hash.wrapping_mul(31).wrapping_add(unit.into()));
    ((hash & 0x7fff_ffff) % u32::from(parts.max(1))) as u16
}

/// Unpacks a bare word as a key-value pair, as Python would. Returns `None` unless it has exactly two characters.
pub(super) fn as_pair(word: &str) -> Option<(&str, &str)> {
    let mut chars = word.char_indices().skip(1);
    let (second, _) = chars.next()?;
    chars.next().is_none().then(|| word.split_at(second))
}

/// Applies the reduce function: returns each word with its count, sorted. Without `has_pairs`, the values are
/// the words' second characters, so adding them concatenates them.
pub(super) fn count_words(mut words: Vec<Arc<str>>, has_pairs: bool) -> Lines {
    sort(&mut words);
    if !has_pairs {
        let pairs: Vec<(&str, &str)> = words.iter().filter_map(|word| as_pair(word)).collect();
        let groups = pairs.chunk_by(|one, other| one.0 == other.0);
        let sum = |pairs: &[(&str, &str)]| pairs.iter().map(|pair| pair.1).collect::<String>();
        return groups.map(|pairs| Arc::from(format!("{} {}", pairs[0].0, sum(pairs)))).collect();
    }
    let groups = words.chunk_by(|one, other| one == other);
    groups.map(|word| Arc::from(format!("{} {}", word[0], word.len()))).collect()
}
