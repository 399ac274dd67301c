//! Normalisation and encoding of free-text setting values.
//!
//! Normalised text consists of lowercase words separated by one space or newline. In a run spec, words are
//! joined by `+`, a newline is the word `-`, and characters other than `a-z` and digits are hex-encoded
//! between underscores: `she+sells+-+caf_00e9_`. Verbatim text, such as a key to hash, keeps its case and
//! punctuation and is encoded in the same way.

use std::ops::Bound;
use std::sync::{Mutex, PoisonError};

use faultscope_core::collections::VecSet;

/// The characters that separate the items of a list.
pub const COMMAS: [char; 3] = [',', '，', '、'];

/// The maximum length of a word, in UTF-16 code units.
pub(super) const MAX_WORD_LEN: usize = 60;

/// The normal form of a text.
#[derive(Clone, Copy, Debug)]
pub struct TextForm {
    is_verbatim: bool,
    /// A pointer, so that only the labs that use [`Self::WORDS`] download Unicode's case tables.
    normalize: fn(&str) -> String,
}

impl TextForm {
    /// Lowercase words, as [`normalize`] returns them.
    pub const WORDS: Self = Self { is_verbatim: false, normalize };
    /// Text that keeps its case and punctuation, with single spaces.
    pub const VERBATIM: Self =
        Self { is_verbatim: true, normalize: |text| text.split_whitespace().collect::<Vec<_>>().join(" ") };

    /// Converts `text` to this form.
    pub fn normalize(self, text: &str) -> String {
        (self.normalize)(text)
    }

    /// Returns the maximum length of a word in a text of up to `max_words`, in UTF-16 code units. Verbatim text may
    /// separate its items by punctuation alone, so one word may be as long as that many short ones.
    pub fn max_word_len(self, max_words: u64) -> usize {
        if self.is_verbatim { MAX_WORD_LEN.max(5 * max_words as usize) } else { MAX_WORD_LEN }
    }
}

impl PartialEq for TextForm {
    fn eq(&self, other: &Self) -> bool {
        self.is_verbatim == other.is_verbatim
    }
}

impl Eq for TextForm {}

/// Normalises `text`. Chinese and Japanese do not mark word boundaries, so each of their characters becomes a
/// word.
pub fn normalize(text: &str) -> String {
    let mut normalized = String::with_capacity(text.len());
    // The separator to emit before the next word.
    let mut separator = None;
    let mut chars = text.chars().peekable();
    while let Some(ch) = chars.next() {
        // Keep apostrophes and zero-width (non-)joiners inside words. Persian uses the latter in many words.
        let joins = matches!(ch, '\'' | '’' | '\u{200c}' | '\u{200d}')
            && separator.is_none()
            && normalized.ends_with(is_word_char)
            && chars.peek().is_some_and(|next| is_word_char(*next) && !is_ideograph(*next));
        if joins {
            normalized.push(if ch == '’' { '\'' } else { ch });
        } else if is_word_char(ch) {
            let is_word = is_ideograph(ch);
            let before = separator.take().or(is_word.then_some(' '));
            normalized.extend(before.filter(|_| !normalized.is_empty()));
            normalized.extend(ch.to_lowercase());
            separator = is_word.then_some(' ');
        } else if ch == '\n' || separator.is_none() {
            separator = Some(if ch == '\n' { '\n' } else { ' ' });
        }
    }
    normalized
}

/// Returns whether the character is a letter, digit or combining mark in any script.
fn is_word_char(ch: char) -> bool {
    // A character is inside a range if an odd number of bounds precede it.
    ch.is_alphanumeric()
        || COMBINING_MARK_BOUNDS.partition_point(|bound| u32::from(*bound) <= ch as u32) % 2 == 1
}

/// Alternating start and end bounds of combining marks that Unicode does not class as alphabetic, such as
/// decomposed accents, the Hindi virama and Thai tone marks. Ranges may include letters. Marks for symbols,
/// kana and emoji are excluded.
const COMBINING_MARK_BOUNDS: [u16; 118] = [
    0x300, 0x370, 0x483, 0x48a, 0x591, 0x5b0, 0x658, 0x659, 0x6df, 0x6e1, 0x6ea, 0x6ed, 0x740, 0x7f4, 0x7fd,
    0x7fe, 0x818, 0x82e, 0x859, 0x85c, 0x898, 0x8e2, 0x8ea, 0x955, 0x9bc, 0x9ce, 0x9fe, 0xa4e, 0xabc, 0xace,
    0xafd, 0xb56, 0xbcd, 0xbce, 0xc3c, 0xc4e, 0xcbc, 0xd4e, 0xdca, 0xdcb, 0xe47, 0xe4f, 0xeba, 0xecd, 0xf18,
    0xf1a, 0xf35, 0xf36, 0xf37, 0xf38, 0xf39, 0xf3a, 0xf3e, 0xf85, 0xf86, 0xf88, 0xfc6, 0xfc7, 0x1037,
    0x103b, 0x135d, 0x1360, 0x1714, 0x1735, 0x17b4, 0x17d4, 0x17dd, 0x17de, 0x180b, 0x180e, 0x180f, 0x193c,
    0x1a60, 0x1a80, 0x1ab0, 0x1b45, 0x1b6b, 0x1b74, 0x1baa, 0x1bf4, 0x1c37, 0x1c38, 0x1cd0, 0x1cd3, 0x1cd4,
    0x1e00, 0x2cef, 0x2cf2, 0x2d7f, 0x2d80, 0xa66f, 0xa673, 0xa67c, 0xa67e, 0xa6f0, 0xa6f2, 0xa806, 0xa807,
    0xa82c, 0xa82d, 0xa8c4, 0xa8c5, 0xa8e0, 0xa8f2, 0xa92b, 0xa92e, 0xa953, 0xa954, 0xa9b3, 0xa9c1, 0xaabf,
    0xaac2, 0xaaf6, 0xaaf7, 0xabec, 0xabee, 0xfe20, 0xfe30,
];

fn is_ideograph(ch: char) -> bool {
    let ranges = [
        '\u{3040}'..='\u{30ff}',
        '\u{3400}'..='\u{9fff}',
        '\u{f900}'..='\u{faff}',
        '\u{20000}'..='\u{3ffff}',
    ];
    ranges.iter().any(|range| range.contains(&ch))
}

/// Interns a string for the life of the process, so that setting values can be `Copy`. The leak is small
/// because users enter few texts.
pub fn intern(normalized: String) -> &'static str {
    static INTERNED: Mutex<VecSet<&str>> = Mutex::new(VecSet::new());
    let mut interned = INTERNED.lock().unwrap_or_else(PoisonError::into_inner);
    let from = (Bound::Included(normalized.as_str()), Bound::Unbounded);
    if let Some(known) = interned.range::<str>(from).next().filter(|known| **known == normalized) {
        return known;
    }
    let normalized = Box::leak(normalized.into_boxed_str());
    interned.insert(normalized);
    normalized
}

/// Returns normalised text for a field with one line, which would drop its line breaks and so join words.
pub fn on_one_line(normalized: &str) -> String {
    normalized.replace('\n', " ")
}

/// Returns the length of the longest word, in UTF-16 code units.
pub fn longest_word_len(normalized: &str) -> usize {
    normalized.split_whitespace().map(|word| word.encode_utf16().count()).max().unwrap_or(0)
}

/// Counts the whitespace-separated words.
pub fn word_count(normalized: &str) -> usize {
    normalized.split_whitespace().count()
}

/// Encodes normalised text for a run spec. Empty text is encoded as a single newline.
pub fn encode(normalized: &str) -> String {
    let line = |line: &str| line.split(' ').map(encode_word).collect::<Vec<_>>().join("+");
    match normalized {
        "" => "-".to_owned(),
        _ => normalized.split('\n').map(line).collect::<Vec<_>>().join("+-+"),
    }
}

fn encode_word(word: &str) -> String {
    let mut encoded = String::new();
    let mut is_plain = true;
    for ch in word.chars() {
        if (ch.is_ascii_lowercase() || ch.is_ascii_digit()) != is_plain {
            encoded.push('_');
            is_plain = !is_plain;
        }
        match is_plain {
            true => encoded.push(ch),
            false => {
                let units =
                    ch.encode_utf16(&mut [0; 2]).iter().map(|unit| format!("{unit:04x}")).collect::<String>();
                encoded.push_str(&units);
            }
        }
    }
    if !is_plain {
        encoded.push('_');
    }
    encoded
}

/// Parses encoded or plain text into normalised text. Input counts as encoded only if it round-trips, so
/// `user_name_field` is plain.
pub fn parse(text: &str, form: TextForm) -> String {
    let words = text.split('+').map(|word| if word == "-" { "\n".to_owned() } else { decode_word(word) });
    let normalized = form.normalize(&words.collect::<Vec<_>>().join(" "));
    if encode(&normalized) == text { normalized } else { form.normalize(text) }
}

fn decode_word(word: &str) -> String {
    let parts = word.split('_').enumerate();
    parts.map(|(index, part)| if index % 2 == 0 { part.to_owned() } else { decode_hex(part) }).collect()
}

/// Decodes hex UTF-16 code units, replacing invalid ones with a space.
fn decode_hex(digits: &str) -> String {
    let digits: Vec<char> = digits.chars().collect();
    let units = digits
        .chunks(4)
        .map(|unit| u16::from_str_radix(&unit.iter().collect::<String>(), 16).unwrap_or(0x20));
    char::decode_utf16(units).map(|ch| ch.unwrap_or(' ')).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn normalizes_text_into_words_and_lines() {
        for (text, normalized) in [
            ("She sells sea-shells,\r\n\n by the SEA shore!\n", "she sells sea shells\nby the sea shore"),
            ("Don’t 'stop' 42", "don't stop 42"),
            ("床前明月光，疑是 GPT4 霜。", "床 前 明 月 光 疑 是 gpt4 霜"),
            ("rock'月 n'月", "rock 月 n 月"),
            ("नमस्ते दुनिया हिन्दी।", "नमस्ते दुनिया हिन्दी"),
            ("தமிழ் மொழி, ক্‍ষ বাংলা", "தமிழ் மொழி ক্‍ষ বাংলা"),
            ("\u{200c}می\u{200c}خواهم کتاب\u{200c} را", "می\u{200c}خواهم کتاب را"),
            ("กุ้ง ที่นี่ cafe\u{301}", "กุ้ง ที่นี่ cafe\u{301}"),
            ("", ""),
            (" …\n!", ""),
        ] {
            assert_eq!(normalize(text), normalized);
            assert_eq!(parse(&encode(normalized), TextForm::WORDS), normalized, "{}", encode(normalized));
        }
        assert_eq!(encode("she sells\ncafé"), "she+sells+-+caf_00e9_");
        for (text, normalized) in [
            ("caf_00e9_+a", "café a"),
            ("x-ray_zz_+a", "x ray zz a"),
            ("user_name_field", "user name field"),
            ("user_face_field", "user face field"),
        ] {
            assert_eq!(parse(text, TextForm::WORDS), normalized);
        }
    }

    #[test]
    fn words_stay_apart_on_one_line() {
        assert_eq!(on_one_line("sea shells\nby the sea"), "sea shells by the sea");
    }

    #[test]
    fn verbatim_text_keeps_case_and_punctuation() {
        for text in ["User:42", "a+b -", "-", "{a}.b_0041_", "用户 1", ""] {
            assert_eq!(parse(&encode(text), TextForm::VERBATIM), text);
        }
        assert_eq!(parse(" User:42\n a ", TextForm::VERBATIM), "User:42 a");
    }

    #[test]
    fn normalization_is_idempotent_and_round_trips() {
        for ch in (0..=char::MAX as u32).step_by(7).filter_map(char::from_u32) {
            let normalized = normalize(&format!("a{ch}b {ch}"));
            assert_eq!(normalize(&normalized), normalized, "{ch:?}");
            assert_eq!(parse(&encode(&normalized), TextForm::WORDS), normalized, "{ch:?}");
        }
    }
}
