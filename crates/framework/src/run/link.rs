//! Encodes a run spec for a URL: as plain text if short, otherwise compressed.
//!
//! ```text
//! raft:basic;r1;s42;@153200crash.n2        plain: up to 1,500 characters
//! z1.BgqVTm9cY3R5...                       compressed: format version, then unpadded base64url
//! ```
//!
//! Format 1 predicts each bit from the preceding one, two and four characters, mixes the predictions by
//! context frequency (PAQ, Mahoney 2002) and applies arithmetic coding (Witten, Neal, Cleary 1987). Links are
//! slightly shorter than with DEFLATE, and the page saves the 16 KB of the usual DEFLATE crate. The header
//! holds the text length as a LEB128 varint and a two-byte checksum.
//!
//! The `f` field of a run spec is a fingerprint, which lets the page report a run that replays differently.
//! A link is opened incrementally, and its cursor is limited to step 2,000,000.
//!
//! # The five encodings
//!
//! Published links and files depend on all of these, so none may change. Use one of them instead of adding a sixth.
//!
//! | What | Encoding | Where |
//! |---|---|---|
//! | A long run spec | Arithmetic coding, then base64url | This module |
//! | A program, as a setting | An escape code that keeps repetitions, so that it compresses well | `lab::code_setting` |
//! | Free text, as a setting | Words joined by `+`, with other characters in hexadecimal | `lab::text_setting` |
//! | A user's lesson, or an assignment's title | UTF-8 in base64url | `run::lesson_link`, `faultscope_assignment` |
//! | A hand-in that a learning platform stores | JSON, compressed with zlib, then base64url | `faultscope_assignment` |

use data_encoding::BASE64URL_NOPAD;
use faultscope_lab::open_error::{LinkError, OpenError};
use faultscope_sim::{MAX_SPEC_BYTES, RunSpec, hash_text};

use crate::run::lesson_link;

/// The maximum length of an uncompressed link, in characters.
pub const MAX_PLAIN_LEN: usize = 1_500;
const COMPRESSED_PREFIX: &str = "z1.";
/// The maximum accepted link length in bytes: the longest run spec plus the rest of the URL.
pub const MAX_LINK_BYTES: usize = MAX_SPEC_BYTES + 4_096;

/// Encodes a run spec for a URL fragment.
pub fn encode_link(spec: &RunSpec) -> String {
    let text = spec.to_string();
    if text.len() <= MAX_PLAIN_LEN || !text.is_ascii() { text } else { compress(&text) }
}

/// Punctuation that is often copied along with a link. No run spec ends in these characters.
const TRAILING_PUNCTUATION: [char; 14] =
    ['.', ',', '!', '?', ')', ']', '}', '>', '"', '\'', '”', '。', '，', '）'];

/// Decodes a plain or compressed link. An attached lesson is ignored.
///
/// # Errors
/// Returns [`OpenError`] if decompression or parsing fails.
pub fn decode_link(link: &str) -> Result<RunSpec, OpenError> {
    let (link, _) = lesson_link::split(link);
    let link = link.trim_end_matches(|ch: char| ch.is_whitespace() || TRAILING_PUNCTUATION.contains(&ch));
    match decompress(link).map_err(OpenError::Link)? {
        Some(text) => text.parse().map_err(OpenError::Syntax),
        None => link.parse().map_err(OpenError::Syntax),
    }
}

/// Decompresses a link, or returns `None` if it is plain.
///
/// # Errors
/// Returns [`LinkError`] if the link is corrupt, too long or of an unknown version.
pub fn decompress(link: &str) -> Result<Option<String>, LinkError> {
    if let Some(encoded) = link.strip_prefix(COMPRESSED_PREFIX) {
        return decompress_payload(encoded).map(Some);
    }
    match link.split_once('.') {
        Some((version, _)) if is_other_version(version) => Err(LinkError::Version(version.to_owned())),
        _ => Ok(None),
    }
}

/// Returns whether the prefix looks like a later format version: `z` followed by a number.
fn is_other_version(word: &str) -> bool {
    let digits = word.strip_prefix('z').unwrap_or_default();
    (1..=3).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
}

fn compress(text: &str) -> String {
    let mut bytes = Vec::with_capacity(text.len() / 2);
    let mut length = text.len();
    while length >= 0x80 {
        bytes.push(length as u8 | 0x80);
        length >>= 7;
    }
    bytes.push(length as u8);
    bytes.extend_from_slice(&checksum(text));
    let mut coder = ArithmeticEncoder { low: 0, high: u32::MAX, out: bytes };
    let mut model = ContextModel::new();
    for ch in text.bytes() {
        model.code(|prediction| {
            let bit = ch >> prediction.bit_index & 1;
            coder.encode_bit(prediction.probability, bit != 0);
            bit
        });
    }
    format!("{COMPRESSED_PREFIX}{}", BASE64URL_NOPAD.encode(&coder.finish()))
}

/// Recovers the complete leading fields of a truncated compressed link, if there are any.
pub fn decompress_prefix(link: &str) -> Option<String> {
    let compressed = CompressedLink::parse(link.strip_prefix(COMPRESSED_PREFIX)?).ok()?;
    let mut decoder = ArithmeticDecoder::new(&compressed.payload);
    let mut model = ContextModel::new();
    let mut text = String::new();
    // Characters decoded before the input runs out are reliable.
    while text.len() < compressed.length && !decoder.rest.as_slice().is_empty() {
        text.push(char::from(model.code(|prediction| u8::from(decoder.decode_bit(prediction.probability)))));
    }
    text.truncate(text.rfind(';')?);
    Some(text)
}

/// The header and payload of a compressed link.
struct CompressedLink {
    /// The length of the decompressed text, in bytes.
    length: usize,
    stored_checksum: [u8; 2],
    payload: Vec<u8>,
}

impl CompressedLink {
    fn parse(encoded: &str) -> Result<Self, LinkError> {
        if encoded.len() > MAX_LINK_BYTES {
            return Err(LinkError::TooLong(MAX_LINK_BYTES));
        }
        let bytes =
            base64url_decode(encoded).map_err(|at| LinkError::InvalidChar(at + COMPRESSED_PREFIX.len()))?;
        let head = bytes.iter().position(|byte| byte & 0x80 == 0).filter(|&last| last < 4);
        let head = head.ok_or(LinkError::Corrupt)? + 1;
        let length = bytes[..head].iter().rev().fold(0, |sum, byte| sum << 7 | usize::from(byte & 0x7f));
        if length > MAX_SPEC_BYTES {
            return Err(LinkError::TooLong(MAX_SPEC_BYTES));
        }
        let (check, coded) = bytes[head..].split_first_chunk().ok_or(LinkError::Corrupt)?;
        Ok(Self { length, stored_checksum: *check, payload: coded.to_vec() })
    }
}

fn decompress_payload(encoded: &str) -> Result<String, LinkError> {
    let CompressedLink { length, stored_checksum, payload } = CompressedLink::parse(encoded)?;
    let mut decoder = ArithmeticDecoder::new(&payload);
    let mut model = ContextModel::new();
    let text: String = (0..length)
        .map(|_| char::from(model.code(|prediction| u8::from(decoder.decode_bit(prediction.probability)))))
        .collect();
    if checksum(&text) == stored_checksum { Ok(text) } else { Err(LinkError::Corrupt) }
}

fn checksum(text: &str) -> [u8; 2] {
    let [first, second, ..] = hash_text(text).to_le_bytes();
    [first, second]
}

/// The model's prediction for the next bit.
#[derive(Clone, Copy)]
struct BitPrediction {
    /// The bit's index in the character, from 6 down to 0.
    bit_index: u8,
    /// The probability of a 1, scaled by 65,536 and strictly between the extremes.
    probability: u32,
}

/// An adaptive model that tracks how often each context occurred and was followed by a 1.
struct ContextModel {
    /// One hash table per order. Entries hold a probability (high bits) and a count (low bits).
    tables: [Vec<u32>; 3],
    /// The last four characters.
    history: u32,
}

const TABLE_BITS: u32 = 18;
const MAX_COUNT: u32 = 60;
/// Masks that select the context of each order.
const CONTEXT_MASKS: [u32; 3] = [0xff, 0xffff, 0xffff_ffff];
/// Mixing weights. Longer contexts count for more.
const ORDER_WEIGHTS: [u64; 3] = [1, 6, 40];

impl ContextModel {
    fn new() -> Self {
        Self { tables: std::array::from_fn(|_| vec![1 << 31; 1 << TABLE_BITS]), history: 0 }
    }

    /// Codes one 7-bit character, calling `bit` for each bit, most significant first.
    fn code(&mut self, mut bit: impl FnMut(BitPrediction) -> u8) -> u8 {
        let mut node = 1_u32;
        for index in (0..7).rev() {
            let slots: [usize; 3] =
                std::array::from_fn(|order| slot(self.history & CONTEXT_MASKS[order], node));
            let coded = bit(BitPrediction { bit_index: index, probability: self.predict(slots) });
            for (table, slot) in self.tables.iter_mut().zip(slots) {
                update_probability(&mut table[slot], coded != 0);
            }
            node = node << 1 | u32::from(coded);
        }
        let ch = (node & 0x7f) as u8;
        self.history = self.history << 8 | u32::from(ch);
        ch
    }

    /// Averages the contexts' predictions, weighted by order and frequency.
    fn predict(&self, slots: [usize; 3]) -> u32 {
        let (mut sum, mut total) = (1_u64 << 15, 1_u64);
        for ((table, slot), order_weight) in self.tables.iter().zip(slots).zip(ORDER_WEIGHTS) {
            let entry = u64::from(table[slot]);
            let weight = (entry & 0x3ff) * order_weight;
            sum += (entry >> 16) * weight;
            total += weight;
        }
        ((sum / total) as u32).clamp(32, 65_536 - 32)
    }
}

fn slot(context: u32, node: u32) -> usize {
    let mixed =
        (context.wrapping_mul(0x9e37_79b1) ^ node.wrapping_mul(0x85eb_ca6b)).wrapping_mul(0xc2b2_ae35);
    (mixed >> (32 - TABLE_BITS)) as usize
}

/// Moves a probability towards the observed bit, at a rate that falls with the count.
fn update_probability(entry: &mut u32, was_one: bool) {
    let (probability, count) = (*entry >> 10, *entry & 0x3ff);
    let target = if was_one { (1 << 22) - 1 } else { 0 };
    let moved =
        i64::from(probability) + (i64::from(target) - i64::from(probability)) * 5 / i64::from(5 * count + 6);
    *entry = (moved as u32) << 10 | (count + 1).min(MAX_COUNT);
}

/// Returns the point at which the probability of a 1 splits `low..=high`.
fn split_point(low: u32, high: u32, probability: u32) -> u32 {
    low + ((u64::from(high - low) * u64::from(probability)) >> 16) as u32
}

struct ArithmeticEncoder {
    low: u32,
    high: u32,
    out: Vec<u8>,
}

impl ArithmeticEncoder {
    fn encode_bit(&mut self, probability: u32, bit: bool) {
        let middle = split_point(self.low, self.high, probability);
        if bit {
            self.high = middle;
        } else {
            self.low = middle + 1;
        }
        while (self.low ^ self.high) >> 24 == 0 {
            self.out.push((self.high >> 24) as u8);
            self.low <<= 8;
            self.high = self.high << 8 | 0xff;
        }
    }

    /// Flushes the fewest bytes that determine the final bits. The decoder pads with zeros.
    fn finish(mut self) -> Vec<u8> {
        if self.low > 0 {
            self.out.push((self.low >> 24) as u8 + 1);
        }
        self.out
    }
}

struct ArithmeticDecoder<'a> {
    low: u32,
    high: u32,
    code: u32,
    rest: std::slice::Iter<'a, u8>,
}

impl<'a> ArithmeticDecoder<'a> {
    fn new(bytes: &'a [u8]) -> Self {
        let mut decoder = Self { low: 0, high: u32::MAX, code: 0, rest: bytes.iter() };
        for _ in 0..4 {
            decoder.shift();
        }
        decoder
    }

    fn shift(&mut self) {
        self.code = self.code << 8 | u32::from(self.rest.next().copied().unwrap_or(0));
    }

    fn decode_bit(&mut self, probability: u32) -> bool {
        let middle = split_point(self.low, self.high, probability);
        let bit = self.code <= middle;
        if bit {
            self.high = middle;
        } else {
            self.low = middle + 1;
        }
        while (self.low ^ self.high) >> 24 == 0 {
            self.low <<= 8;
            self.high = self.high << 8 | 0xff;
            self.shift();
        }
        bit
    }
}

/// Decodes base64url that may be truncated anywhere, or returns the index of the first invalid character.
fn base64url_decode(encoded: &str) -> Result<Vec<u8>, usize> {
    // The decoder rejects a partial group, so complete it with zero bits and discard the extra bytes.
    let mut symbols = encoded.as_bytes().to_vec();
    symbols.resize(encoded.len().next_multiple_of(4), b'A');
    let mut bytes = BASE64URL_NOPAD.decode(&symbols).map_err(|error| error.position)?;
    bytes.truncate(encoded.len() * 3 / 4);
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn long_text(actions: u64) -> String {
        let verbs = ["crash.n2", "restart.n2", "cut.n1_n2", "heal", "drop.n1-n3.7", "pause.n4", "resume.n4"];
        let mut text = "lab:basic;r1;s42".to_owned();
        for number in 0..actions {
            let at_us = number * 61_813 + number * number * 977 % 20_011;
            text += &format!(";@{at_us}{}", verbs[(number * 5 % 7) as usize]);
        }
        text
    }

    #[test]
    fn compression_round_trips() {
        for text in [
            "",
            "a",
            ";",
            "\u{0}\u{7f}",
            "z1.",
            &"a".repeat(MAX_SPEC_BYTES),
            &long_text(200),
            &long_text(9_000),
        ] {
            let compressed = compress(text);
            assert_eq!(decompress(&compressed), Ok(Some(text.to_owned())), "{}", text.len());
            assert!(compressed.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte)));
        }
    }

    #[test]
    fn long_specs_compress_to_under_half() {
        for actions in [100, 300, 3_000] {
            let text = long_text(actions);
            let compressed = compress(&text);
            println!("{actions} actions: {} characters plain, {} packed", text.len(), compressed.len());
            assert!(compressed.len() * 2 < text.len(), "{} of {}", compressed.len(), text.len());
        }
    }

    #[test]
    fn only_long_specs_are_compressed() {
        let short: RunSpec = "lab:basic;r1;s42;@5heal".parse().expect("the run spec should parse");
        assert_eq!(encode_link(&short), short.to_string());
        let long: RunSpec = long_text(200).parse().expect("the run spec should parse");
        let link = encode_link(&long);
        assert!(link.starts_with(COMPRESSED_PREFIX) && link.len() < MAX_PLAIN_LEN * 2, "{link}");
        assert_eq!(decode_link(&link), Ok(long.clone()));
        assert_eq!(decode_link(&long.to_string()), Ok(long));
    }

    #[test]
    #[ignore = "slow"]
    fn truncated_link_yields_its_leading_fields() {
        let text = long_text(300);
        let link = compress(&text);
        let mut longest = 0;
        for end in (COMPRESSED_PREFIX.len()..link.len()).step_by(7) {
            let start = decompress_prefix(&link[..end]).unwrap_or_default();
            assert!(text.starts_with(&start) && start.len() >= longest, "{start}");
            assert!(start.is_empty() || text[start.len()..].starts_with(';'), "whole fields: {start}");
            longest = start.len();
        }
        assert!(longest * 10 > text.len() * 9, "{longest} of {}", text.len());
        assert_eq!(decompress_prefix(&text), None);
    }

    #[test]
    #[ignore = "slow"]
    fn corruption_is_detected() {
        let link = compress(&long_text(100));
        let damaged = |link: &str| decompress(link).expect_err(link);
        assert_eq!(damaged("z1."), LinkError::Corrupt);
        assert_eq!(damaged("z1.A"), LinkError::Corrupt);
        assert_eq!(damaged("z1._____w"), LinkError::Corrupt);
        assert_eq!(damaged("z1.____AA"), LinkError::TooLong(MAX_SPEC_BYTES));
        assert_eq!(damaged("z1.AB+C"), LinkError::InvalidChar(5));
        assert_eq!(damaged("z2.AAAA"), LinkError::Version("z2".to_owned()));
        let mut detected = 0;
        for index in COMPRESSED_PREFIX.len()..link.len() {
            let mut encoded = link.clone().into_bytes();
            encoded[index] = if encoded[index] == b'A' { b'B' } else { b'A' };
            let changed = String::from_utf8(encoded).expect("letters");
            detected += u64::from(decompress(&changed).is_err());
            detected += u64::from(decompress(&link[..index]).is_err());
        }
        // A 16-bit checksum misses one corruption in 65,536, and the last characters may contain unused bits.
        let total = 2 * (link.len() - COMPRESSED_PREFIX.len()) as u64;
        assert!(detected + 6 >= total, "{detected} of {total}");
    }
}
