//! Platform-independent hashing and keyed random numbers.
//!
//! `derive(Hash)` writes integers at their native width and lengths as `usize`. [`StableHasher`] widens all
//! of them to 64 bits, so that wasm32 and native builds agree.
//!
//! Rust does not promise that `Hash` feeds a hasher the same data in every version. Whatever is stored or published
//! should therefore use [`hash_text`] or [`hash_parts`], which define their own encoding. Run fingerprints and message
//! sizes cannot, because they cover every protocol's derived `Hash`. This module's tests fail if a new Rust version
//! would change them.

use std::hash::{Hash, Hasher};
use std::ops::Range;

/// A non-cryptographic 64-bit hasher that gives the same result on every platform.
///
/// Each round is a single multiplication and is bijective in both the state and the input word.
/// [`Hasher::finish`] does the remaining mixing. It is meant for distinguishing runs and states, not for
/// adversarial input.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StableHasher {
    state: u64,
    /// The size of the input so far in a simple binary encoding. It does not affect the hash.
    bytes: u64,
}

/// The encoded size of a length prefix, in bytes.
const LENGTH_BYTES: u64 = 4;

const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

/// Applies the SplitMix64 finaliser (Steele, Lea, Flood 2014), in which every input bit affects every output
/// bit.
const fn mix(mut word: u64) -> u64 {
    word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

impl StableHasher {
    /// Creates a hasher with the given seed.
    pub const fn new(seed: u64) -> Self {
        Self { state: mix(seed ^ MULTIPLIER), bytes: 0 }
    }

    /// Hashes one 64-bit word.
    pub fn write_word(&mut self, word: u64) {
        let state = (self.state.rotate_left(23) ^ word).wrapping_mul(MULTIPLIER);
        self.state = state ^ (state >> 32);
    }

    /// Calls `feed` and returns the encoded size in bytes of what it hashed: integers at their own width, one
    /// byte per enum discriminant, four per length, and the bytes of each string.
    pub(crate) fn measure_bytes(&mut self, feed: impl FnOnce(&mut Self)) -> u64 {
        let before = self.bytes;
        feed(self);
        self.bytes - before
    }

    fn write_sized(&mut self, word: u64, bytes: u64) {
        self.bytes += bytes;
        self.write_word(word);
    }
}

impl Hasher for StableHasher {
    fn finish(&self) -> u64 {
        mix(self.state)
    }

    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_word(u64::from_le_bytes(word));
        }
        self.write_word(bytes.len() as u64);
        self.bytes += bytes.len() as u64;
    }

    fn write_u8(&mut self, value: u8) {
        self.write_sized(u64::from(value), 1);
    }
    fn write_u16(&mut self, value: u16) {
        self.write_sized(u64::from(value), 2);
    }
    fn write_u32(&mut self, value: u32) {
        self.write_sized(u64::from(value), 4);
    }
    fn write_u64(&mut self, value: u64) {
        self.write_sized(value, 8);
    }
    fn write_u128(&mut self, value: u128) {
        self.write_sized(value as u64, 8);
        self.write_sized((value >> 64) as u64, 8);
    }
    fn write_usize(&mut self, value: usize) {
        self.write_sized(value as u64, LENGTH_BYTES);
    }
    fn write_i8(&mut self, value: i8) {
        self.write_sized(i64::from(value) as u64, 1);
    }
    fn write_i16(&mut self, value: i16) {
        self.write_sized(i64::from(value) as u64, 2);
    }
    fn write_i32(&mut self, value: i32) {
        self.write_sized(i64::from(value) as u64, 4);
    }
    fn write_i64(&mut self, value: i64) {
        self.write_sized(value as u64, 8);
    }
    fn write_isize(&mut self, value: isize) {
        // `derive(Hash)` writes enum discriminants as `isize`.
        self.write_sized(value as i64 as u64, 1);
    }
}

/// Hashes a text. The result is the same on every platform and with every Rust version, so it may be stored.
pub fn hash_text(text: &str) -> u64 {
    hash_parts(&[], &[text])
}

/// Hashes the numbers, and then each text as its UTF-8 bytes and a `0xff` terminator. The result is the same on every
/// platform and with every Rust version, so it may be stored.
pub fn hash_parts(numbers: &[u64], texts: &[&str]) -> u64 {
    let mut hasher = StableHasher::new(0);
    for &number in numbers {
        hasher.write_word(number);
    }
    for text in texts {
        hasher.write(text.as_bytes());
        hasher.write_word(0xff);
    }
    hasher.finish()
}

/// Hashes one value with [`StableHasher`]. The result may change with the Rust version, so do not store it.
pub fn stable_hash<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut hasher = StableHasher::new(0);
    value.hash(&mut hasher);
    hasher.finish()
}

/// A random number determined solely by a seed, a purpose, a stream id and a counter.
///
/// Streams are independent, so partitioning one link does not change the random numbers of the others.
#[derive(Clone, Copy, Debug)]
pub struct KeyedRandom(u64);

impl KeyedRandom {
    /// Returns value number `count` of the stream identified by `seed`, `purpose` and `stream_id`.
    pub fn new(seed: u64, purpose: &str, stream_id: u64, count: u64) -> Self {
        RandomStream::new(seed, purpose, stream_id).at(count)
    }

    /// Returns the raw 64 bits.
    pub fn bits(self) -> u64 {
        self.0
    }

    /// Returns a uniform value in `range`, or its start if it is empty.
    pub fn in_range(self, range: &Range<u64>) -> u64 {
        let width = range.end.saturating_sub(range.start);
        // Multiply-shift (Lemire 2019). The bias is at most width / 2^64, far too small to observe in a run.
        range.start + ((u128::from(self.0) * u128::from(width)) >> 64) as u64
    }

    /// Returns a uniform value in `0..count`, or 0 if `count` is 0.
    pub fn below(self, count: u32) -> u32 {
        self.in_range(&(0..u64::from(count))) as u32
    }

    /// Returns `true` with the given probability in parts per million.
    pub fn chance_ppm(self, probability_ppm: u32) -> bool {
        self.below(1_000_000) < probability_ppm
    }
}

/// A stream of random numbers, stored as the precomputed hash of its seed, purpose and id.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RandomStream(u64);

impl RandomStream {
    pub(crate) fn new(seed: u64, purpose: &str, stream_id: u64) -> Self {
        let mut state = mix(seed ^ MULTIPLIER);
        for chunk in purpose.as_bytes().chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            state = absorb(state, u64::from_le_bytes(word));
        }
        Self(absorb(absorb(state, purpose.len() as u64), stream_id))
    }

    /// Returns value number `count` of the stream.
    pub(crate) const fn at(self, count: u64) -> KeyedRandom {
        KeyedRandom(mix(absorb(self.0, count)))
    }
}

/// Absorbs a word with a full mixing round, so that the state looks random after every word.
const fn absorb(state: u64, word: u64) -> u64 {
    mix(state.rotate_left(23).wrapping_add(word.wrapping_mul(MULTIPLIER)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_ignores_integer_width() {
        assert_eq!(stable_hash(&7_u8), stable_hash(&7_u64));
        assert_eq!(stable_hash(&7_usize), stable_hash(&7_u64));
        assert_eq!(stable_hash(&-1_i8), stable_hash(&-1_i64));
        assert_ne!(stable_hash(&7_u8), stable_hash(&8_u8));
        assert_ne!(stable_hash(&[1_u8, 0][..]), stable_hash(&[1_u8][..]));
    }

    #[test]
    fn measures_encoded_size() {
        let bytes = |feed: &dyn Fn(&mut StableHasher)| StableHasher::new(0).measure_bytes(feed);
        assert_eq!(bytes(&|hasher| (7_u8, 7_u16, 7_u32, 7_u64, true).hash(hasher)), 1 + 2 + 4 + 8 + 1);
        assert_eq!(bytes(&|hasher| Some(7_u32).hash(hasher)), 1 + 4);
        assert_eq!(bytes(&|hasher| vec![7_u32; 3].hash(hasher)), 4 + 3 * 4);
        assert_eq!(bytes(&|hasher| "abc".hash(hasher)), 3 + 1, "string bytes plus a terminator");
        assert_eq!(bytes(&|hasher| hasher.write_word(7)), 0, "framing words should not be counted");
    }

    #[track_caller]
    fn assert_hashes_as<T: Hash>(value: T, words: &[u64]) {
        let mut expected = StableHasher::new(0);
        words.iter().for_each(|&word| expected.write_word(word));
        assert_eq!(
            stable_hash(&value),
            expected.finish(),
            "this Rust version hashes `{}` differently, which changes the fingerprint in every link; \
             make `StableHasher` restore the former words instead of updating this test or the golden runs",
            std::any::type_name::<T>()
        );
    }

    /// Rust does not guarantee this encoding, but every fingerprint depends on it.
    #[test]
    fn derived_hash_writes_discriminant_then_fields() {
        #[derive(Hash)]
        enum Message {
            Ping,
            Vote { term: u32, granted: bool },
        }
        #[derive(Hash)]
        enum Single {
            Only(u8),
        }
        #[derive(Hash)]
        struct Fields(u8, u64, u16);
        #[derive(Hash)]
        struct Id(u16);

        assert_hashes_as(Message::Ping, &[0]);
        assert_hashes_as(Message::Vote { term: 7, granted: false }, &[1, 7, 0]);
        assert_hashes_as(Single::Only(7), &[7]);
        assert_hashes_as(Fields(7, 8, 9), &[7, 8, 9]);
        // Unlike a slice of integers, a slice of a derived type arrives item by item.
        assert_hashes_as(vec![Id(7), Id(8)], &[2, 7, 8]);
    }

    /// Rust does not guarantee these encodings either.
    #[test]
    fn std_types_hash_as_assumed() {
        use std::collections::{BTreeMap, BTreeSet, VecDeque};
        use std::sync::Arc;

        assert_hashes_as((None::<u8>, Some(7_u8), ()), &[0, 1, 7]);
        assert_hashes_as([Ok(7_u8), Err(8_u8)], &[2, 0, 7, 1, 8]);
        assert_hashes_as((Box::new('a'), Arc::new(true), 3..5_u64), &[97, 1, 3, 5]);
        assert_hashes_as(VecDeque::from([7_u16, 8]), &[2, 7, 8]);
        assert_hashes_as(BTreeMap::from([(7_u8, 8_u8)]), &[1, 7, 8]);
        assert_hashes_as(BTreeSet::from([7_u8, 8]), &[2, 7, 8]);
        assert_hashes_as((-1_i32, 7_usize, 7_u128), &[u64::MAX, 7, 7, 0]);
        assert_hashes_as(vec![true, false], &[2, 1, 0]);
        // Strings and integer slices arrive as one block of bytes, to which `write` appends the size.
        assert_hashes_as("ab", &[0x6261, 2, 0xff]);
        assert_hashes_as(vec![7_u16, 8], &[2, 0x0008_0007, 4]);
        assert_hashes_as([7_u64, 8], &[2, 7, 8, 16]);
        assert_hashes_as(vec!["ab".to_owned()], &[1, 0x6261, 2, 0xff]);
        assert_hashes_as((Arc::<str>::from("ab"), Arc::<[u8]>::from([7])), &[0x6261, 2, 0xff, 1, 7, 1]);
    }

    /// If these golden values change, so do all fingerprints and the behaviour of every link.
    #[test]
    fn matches_golden_values() {
        assert_eq!(stable_hash(&(1_u32, "n1", Some(false))), 0x4e4c_569c_5055_caef);
        assert_eq!(KeyedRandom::new(42, "latency", 3, 7).in_range(&(10_000..15_000)), 10_040);
    }

    /// If these values change, so do assignment links, hand-in checksums and students' seeds.
    #[test]
    fn stored_hashes_match_golden_values() {
        assert_eq!(hash_text(""), 0xcbe4_2f8d_6a68_b607);
        assert_eq!(hash_text("Ada"), 0xa0bc_8495_9ef8_9d17);
        assert_eq!(hash_text("Week 1: 一致性"), 0x88d5_7cc9_c1fd_6bfc);
        assert_eq!(hash_parts(&[42, 7], &[]), 0x1bc2_c90e_b672_1f90);
        assert_eq!(hash_parts(&[42], &["basic"]), 0x41c8_6780_7dfd_4a3b);
    }

    #[test]
    fn random_values_are_uniform() {
        let mut counts = [0_u32; 10];
        for count in 0..10_000 {
            counts[KeyedRandom::new(1, "test", 0, count).below(10) as usize] += 1;
        }
        assert!(counts.iter().all(|&c| (900..1100).contains(&c)), "{counts:?}");
        assert_eq!(KeyedRandom::new(1, "test", 0, 0).in_range(&(5..5)), 5);
    }
}
