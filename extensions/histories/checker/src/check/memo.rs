//! The memo table of configurations from which the search found no linearization.

/// The number of words before an entry's key. The first is the offset of the previous entry in the bucket, and the
/// second packs `optional_below` with the number of `(class, used)` pairs.
const HEADER_WORDS: usize = 2;

/// A hash table from a configuration's key to the circumstances in which it failed. A configuration fails
/// again if it has no more optional operations, and has used at least as many indeterminate ones.
pub(super) struct Memo {
    key_words: usize,
    /// The offset of each bucket's last entry, or 0.
    buckets: Vec<u32>,
    /// After one unused word, each entry's header, key, and `(class, used)` pairs.
    words: Vec<u64>,
    len: usize,
}

impl Memo {
    pub(super) fn new(key_words: usize) -> Self {
        Self { key_words, buckets: vec![0; 64], words: vec![0], len: 0 }
    }

    /// Clears the table if it exceeds `max_words`. This costs time, but not correctness.
    pub(super) fn limit(&mut self, max_words: usize) {
        if self.words.len() > max_words {
            *self = Self::new(self.key_words);
        }
    }

    /// Records a failed configuration. `used` holds the `(class, count)` pairs on which the failure depended.
    pub(super) fn insert(&mut self, key: &[u64], optional_below: u32, used: &[(u32, u32)]) {
        let offset = self.words.len();
        self.words.extend([0, pack(optional_below, used.len() as u32)]);
        self.words.extend(key);
        self.words.extend(used.iter().map(|&(class, count)| pack(class, count)));
        self.len += 1;
        if self.len <= self.buckets.len() {
            self.link(offset);
            return;
        }
        self.buckets = vec![0; self.buckets.len() * 4];
        let mut offset = 1;
        while offset < self.words.len() {
            offset = self.link(offset);
        }
    }

    /// Looks for a failure that implies this configuration's. Returns the [`class_bit`]s that it depended on.
    pub(super) fn find(&self, key: &[u64], optional_below: u32, used: &[u32], work: &mut u64) -> Option<u64> {
        let mut offset = self.buckets[self.bucket(key)] as usize;
        while offset != 0 {
            *work += 4;
            let (failed_below, pair_count) = unpack(self.words[offset + 1]);
            let (failed_key, rest) = self.words[offset + HEADER_WORDS..].split_at(self.key_words);
            if failed_below >= optional_below && failed_key.iter().eq(key) {
                let implied = rest[..pair_count as usize].iter().try_fold(0, |classes, &pair| {
                    let (class, count) = unpack(pair);
                    (used[class as usize] >= count).then_some(classes | class_bit(class))
                });
                if implied.is_some() {
                    return implied;
                }
            }
            offset = self.words[offset] as usize;
        }
        None
    }

    /// Adds an entry to its bucket and returns the offset of the next entry.
    fn link(&mut self, offset: usize) -> usize {
        let key_end = offset + HEADER_WORDS + self.key_words;
        let bucket = self.bucket(&self.words[offset + HEADER_WORDS..key_end]);
        self.words[offset] = std::mem::replace(&mut self.buckets[bucket], offset as u32).into();
        key_end + unpack(self.words[offset + 1]).1 as usize
    }

    /// Hashes a key by Fibonacci hashing (Knuth, volume 3, section 6.4).
    fn bucket(&self, key: &[u64]) -> usize {
        let mix = |hash: u64, word: &u64| (hash.rotate_left(29) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        (key.iter().fold(0, mix) >> (64 - self.buckets.len().trailing_zeros())) as usize
    }
}

/// Returns a class's bit in an over-approximate set of classes.
pub(super) fn class_bit(class: u32) -> u64 {
    1 << (class % 64)
}

pub(super) fn pack(high: u32, low: u32) -> u64 {
    u64::from(high) << 32 | u64::from(low)
}

fn unpack(word: u64) -> (u32, u32) {
    ((word >> 32) as u32, word as u32)
}
