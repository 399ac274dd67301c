//! Naive placement by remainder. Nearly every key moves when the number of nodes changes.

use sha1::{Digest, Sha1};

/// Returns `position` modulo `nodes`, or `None` if there are no nodes.
pub(super) fn owner(position: u64, nodes: usize) -> Option<u32> {
    position.checked_rem(nodes as u64).and_then(|rest| u32::try_from(rest).ok())
}

/// Returns `count` consecutive node indices from `first` on, wrapping around.
pub(super) fn next_in_list(first: u32, nodes: usize, count: usize) -> Vec<u32> {
    (0..count as u64).filter_map(|step| owner(u64::from(first) + step, nodes)).collect()
}

/// Returns the dividend of [`Algorithm::OffByRing`](super::Algorithm::OffByRing), from 1 to 128,000.
pub(super) fn off_by_ring_position(key: &str) -> u64 {
    Sha1::digest(key.as_bytes()).iter().fold(0, |rest, &byte| (rest << 8 | u64::from(byte)) % 128_000) + 1
}
