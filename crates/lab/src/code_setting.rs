//! The encoding of a user's program as the value of a setting.
//!
//! The value is `starter`, `solution`, or `js` followed by words joined by `+`. Lower-case letters and digits stand
//! for themselves, `-` for a space and `_a` for `A`. Any other ASCII character is `_` and two hexadecimal digits,
//! and any other UTF-8 byte `__` and two. Unlike base 32, this keeps the repetitions that link compression needs.
//!
//! A binary is too large for a link, so its value is `wasm+` and the file's SHA-256 digest.

use faultscope_sim::RunSpec;

/// The key of the setting that holds the program.
pub const KEY: &str = "code";
/// The value that selects the task's starter.
pub const STARTER: &str = "starter";
/// The value that selects the task's reference solution.
pub const SOLUTION: &str = "solution";
/// The maximum size of a program, in bytes. Any program of this size fits in a run spec once encoded.
pub const MAX_SOURCE_BYTES: usize = 32_000;

const PREFIX: &str = "js";
const BINARY_PREFIX: &str = "wasm+";
/// The maximum length of a word in a run spec.
const WORD_LEN: usize = 256;

/// Encodes a program, or returns `None` if it exceeds [`MAX_SOURCE_BYTES`].
pub fn encode(source: &str) -> Option<String> {
    if source.len() > MAX_SOURCE_BYTES {
        return None;
    }
    let mut escaped = Vec::new();
    for byte in source.bytes() {
        match byte {
            b'a'..=b'z' | b'0'..=b'9' => escaped.push(byte),
            b' ' => escaped.push(b'-'),
            b'A'..=b'Z' => escaped.extend([b'_', byte.to_ascii_lowercase()]),
            ..0x80 => escaped.extend(format!("_{byte:02x}").bytes()),
            _ => escaped.extend(format!("__{byte:02x}").bytes()),
        }
    }
    let mut value = PREFIX.to_owned();
    for word in escaped.chunks(WORD_LEN) {
        value.push('+');
        value.extend(word.iter().copied().map(char::from));
    }
    Some(value)
}

/// Decodes a value that [`encode`] returned. Returns `None` for any other value, including `starter` and
/// `solution`.
pub fn decode(value: &str) -> Option<String> {
    let mut symbols = value.strip_prefix(PREFIX)?.bytes().filter(|&symbol| symbol != b'+');
    let hex =
        |high: u8, low: u8| Some((char::from(high).to_digit(16)? * 16 + char::from(low).to_digit(16)?) as u8);
    let mut bytes = Vec::new();
    while let Some(symbol) = symbols.next() {
        bytes.push(match symbol {
            b'a'..=b'z' | b'0'..=b'9' => symbol,
            b'-' => b' ',
            b'_' => match symbols.next()? {
                letter @ b'a'..=b'z' => letter.to_ascii_uppercase(),
                b'_' => hex(symbols.next()?, symbols.next()?)?,
                high => hex(high, symbols.next()?)?,
            },
            _ => return None,
        });
    }
    String::from_utf8(bytes).ok().filter(|source| source.len() <= MAX_SOURCE_BYTES)
}

/// Returns the value that names a binary by its SHA-256 digest, given as 64 lower-case hexadecimal digits.
pub fn encode_binary(digest: &str) -> String {
    format!("{BINARY_PREFIX}{digest}")
}

/// Returns the digest in a value that [`encode_binary`] returned, or `None` for any other value.
pub fn binary_digest(value: &str) -> Option<&str> {
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    value.strip_prefix(BINARY_PREFIX).filter(|digest| digest.len() == 64 && digest.bytes().all(is_digit))
}

/// Returns the digest of the binary that a run names, if any.
pub fn binary_of(spec: &RunSpec) -> Option<&str> {
    binary_digest(&spec.settings.iter().find(|(key, _)| key == KEY)?.1)
}

/// Replaces the program of a run, and clears the fingerprint, which no longer applies.
pub fn set(spec: &mut RunSpec, value: String) {
    spec.settings.retain(|(key, _)| key != KEY);
    spec.settings.push((KEY.to_owned(), value));
    spec.fingerprint = None;
}

pub(super) fn is_valid(value: &str) -> bool {
    value == STARTER || value == SOLUTION || binary_digest(value).is_some() || decode(value).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_round_trip_through_a_run_spec() {
        let largest = "é".repeat(MAX_SOURCE_BYTES / 2);
        for source in ["", "starter", "if (a_B + 1) {\r\n\t'-'; // 节点\n}", &largest] {
            let spec: RunSpec = format!("a:b;code={}", encode(source).unwrap()).parse().unwrap();
            assert_eq!(decode(&spec.settings[0].1).as_deref(), Some(source));
        }
        assert_eq!(encode("onTimer(a) {}").unwrap(), "js+on_timer_28a_29-_7b_7d");
        assert_eq!(encode(&format!("{largest} ")), None);
    }

    #[test]
    fn only_whole_digests_name_a_binary() {
        let digest = "0f".repeat(32);
        let spec: RunSpec = format!("a:b;code={}", encode_binary(&digest)).parse().unwrap();
        assert_eq!(binary_of(&spec), Some(&*digest));
        assert!(!is_valid(&encode_binary(&digest[1..])));
        assert!(!is_valid(&encode_binary(&"g".repeat(64))));
    }

    #[test]
    fn damaged_values_are_rejected() {
        for value in ["", "other", "js+a_", "js+_2", "js+_2g", "js+__c3", "js+A"] {
            assert!(!is_valid(value), "{value}");
        }
    }
}
