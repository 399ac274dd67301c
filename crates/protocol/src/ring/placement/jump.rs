//! Jump consistent hash, which needs no table. See [`Algorithm::Jump`](super::Algorithm::Jump).

use super::hashes::{mix, parse_decimal};

/// Returns the jump hash bucket of `key`, or `None` if `count` is 0.
///
/// The paper divides in floating point. Integer division agrees except for about one key in 10⁹ with more
/// than 64 buckets.
pub(super) fn bucket(key: u64, count: usize) -> Option<u32> {
    let (mut key, mut bucket, mut next) = (key, None, 0);
    while next < count as u64 {
        bucket = u32::try_from(next).ok();
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((next + 1) << 31) / ((key >> 33) + 1);
    }
    bucket
}

/// Returns the buckets that jump hashing visits for the key at `position`, from 0 to the key's own.
pub fn jump_path(position: u64, count: usize) -> Vec<u32> {
    let mut path: Vec<u32> = (1..=count).filter_map(|buckets| bucket(position, buckets)).collect();
    path.dedup();
    path
}

/// Returns the buckets of the first `count` replicas. `count` must not exceed `buckets`.
pub(super) fn replicas(key: u64, buckets: usize, count: usize) -> Vec<u32> {
    let mut found: Vec<u32> = Vec::with_capacity(count);
    // After the key itself, the inputs range over all 64-bit values, so every bucket is eventually found.
    let mut numbers = std::iter::once(key).chain((1..).map(|copy: u64| mix(key.wrapping_add(copy))));
    while let Some(number) = numbers.next().filter(|_| found.len() < count) {
        let mut candidate = bucket(number, buckets);
        while let Some(taken) = candidate.filter(|candidate| found.contains(candidate)) {
            candidate = bucket(number, taken as usize);
        }
        found.extend(candidate);
    }
    found
}

/// Parses a decimal `u64`, or a negative `i64` as its two's complement.
pub(super) fn parse_key(key: &str) -> Option<u64> {
    parse_decimal(key)
        .or_else(|| key.parse::<i64>().ok().filter(|number| *number < 0).map(i64::cast_unsigned))
}
