//! Reads positions, names and ring sizes as exercises print them.

use faultscope_lab::i18n::{Lang, excerpt};
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{check_commas, items, words};
use faultscope_practice::tokens::Token;

use super::case::{Case, Key, MAX_SERVERS, MAX_SIZE, Position};
use super::strings;

/// The punctuation that means nothing around a term.
pub(super) const BRACKETS: &str = "()[]{}（）「」『』【】《》«»‘’`“”\"?？。°";
pub(super) const MINUS_SIGNS: [char; 3] = ['-', '−', '–'];

/// Returns the words of a list in every language.
fn vocabulary(list: LocalizedText) -> impl Iterator<Item = &'static str> {
    Lang::ALL.into_iter().flat_map(move |lang| words(list.get(lang)))
}

/// Returns the words of a text without the quotes, brackets and full stops around them.
pub(super) fn bare_words(text: &str) -> impl Iterator<Item = &str> {
    let trimmed = words(text).map(|word| word.trim_matches(|ch| ".<>".contains(ch) || BRACKETS.contains(ch)));
    // An apostrophe at the end alone is a prime, as in A'.
    trimmed
        .map(|word| if word.starts_with('\'') { word.trim_matches('\'') } else { word })
        .filter(|word| !word.is_empty())
}

fn has_ellipsis(text: &str) -> bool {
    text.contains("..") || text.contains('…')
}

/// Expands an ellipsis, so that `N0, N2, …, N6` becomes `N0 N2 N4 N6`.
///
/// The items must differ only in their numbers, because `A 10 … 40` could also be the range that A owns.
pub(super) fn written_out(text: &str) -> Result<String, Text> {
    fn stem(item: &str) -> &str {
        item.trim_end_matches(|ch: char| ch.is_ascii_digit())
    }
    if has_ellipsis(text) {
        let items = items(text)?;
        if items.iter().all(|item| stem(item) == stem(&items[0])) {
            return Ok(items.join(" "));
        }
    }
    check_list(text)?;
    Ok(text.to_owned())
}

/// Refuses a list with a number such as `1,200`, an ellipsis, or a quoted name that a space would split.
pub(super) fn check_list(text: &str) -> Result<(), Text> {
    check_commas(text)?;
    let is_split = |word: &str| {
        word.starts_with(['"', '“', '‘', '\'']) && word.matches(['"', '“', '”', '‘', '’', '\'']).count() == 1
    };
    match text.split_whitespace().find(|word| has_ellipsis(word) || is_split(word)) {
        Some(word) => Err(text!(strings::NOT_ONE_ITEM, word = excerpt(word))),
        None => Ok(()),
    }
}

/// Returns whether a number such as `0100` is probably binary, although it has no prefix.
pub(super) fn looks_binary(term: &str) -> bool {
    term.len() > 1 && term.starts_with('0') && term.bytes().all(|byte| b"01".contains(&byte))
}

/// Reads a position such as `35`, `-7`, `0b101`, `0x1f` or `2^62`.
pub(super) fn position(term: &str) -> Option<Position> {
    let (sign, digits) = term.strip_prefix(MINUS_SIGNS).map_or((1, term), |rest| (-1, rest));
    let value = match digits.split_at_checked(2) {
        Some(("2^", exponent)) => Position::checked_pow(2, exponent.parse().ok()?)?,
        Some(("0b", bits)) => Position::from_str_radix(bits, 2).ok()?,
        Some(("0x", hex)) => Position::from_str_radix(hex, 16).ok()?,
        // `+5` could be a distance.
        _ if digits.starts_with('+') => return None,
        // `024` is probably the end of `1,024`.
        _ if looks_binary(digits) || digits.len() == 3 && digits.starts_with('0') => return None,
        _ => digits.parse().ok()?,
    };
    (0..=MAX_SIZE).contains(&value).then(|| sign * value)
}

/// Returns the position in a name such as Chord's `N8` or `K10`.
pub(super) fn position_in(name: &str, letter: char) -> Option<Position> {
    let digits = name.strip_prefix([letter, letter.to_ascii_lowercase()])?;
    if looks_binary(digits) {
        return None;
    }
    digits.parse::<u64>().ok().map(Position::from)
}

/// Returns whether every server is named after its position, as in Chord.
pub(super) fn has_chord_names(case: &Case) -> bool {
    case.clockwise().iter().all(|token| position_in(&case.name(token.server), 'N') == Some(token.position))
}

/// Returns whether `N` and a position make a valid name.
pub(super) fn fits_name(position: Position) -> bool {
    (0..1_000_000_000).contains(&position)
}

pub(super) fn is_named_by_position(key: &Key) -> bool {
    position(&key.name).or_else(|| position_in(&key.name, 'K')) == Some(key.position)
}

/// Returns the name of a server that was typed with a number for a name.
pub(super) fn numbered_name(number: &str) -> String {
    format!("S{number}")
}

pub(super) fn not_a_position(term: &str) -> Text {
    let reason = if looks_binary(term) {
        strings::LOOKS_BINARY
    } else if term.contains('.') && !term.ends_with('.') && is_numeric(term) {
        strings::IS_A_FRACTION
    } else {
        strings::NOT_A_POSITION
    };
    text!(reason, word = excerpt(term))
}

/// Returns whether a term is written as a number, such as `-1`, `0.25`, `1/8` or `0x1f`, and so must not be hashed.
pub(super) fn is_numeric(term: &str) -> bool {
    let term = term.trim_start_matches(MINUS_SIGNS).trim_end_matches('%');
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    term.starts_with("0x") || term.starts_with("0b") || term.splitn(2, ['.', '/', '^']).all(is_digits)
}

/// Returns the first letter that is not among `names`, or else a numbered name.
pub(super) fn free_letter(names: &[String]) -> String {
    let is_free = |letter: &String| !names.iter().any(|name| name.eq_ignore_ascii_case(letter));
    ('A'..='Z')
        .map(String::from)
        .chain((27..=MAX_SERVERS + 27).map(|number| format!("S{number}")))
        .find(is_free)
        .unwrap_or_default()
}

/// Checks that a name fits a link.
pub(super) fn short_enough(word: &str) -> Result<String, Text> {
    const MAX_BYTES: usize = 60;
    if word.len() > MAX_BYTES {
        return Err(text!(strings::NAME_TOO_LONG, word = excerpt(word), max = MAX_BYTES));
    }
    Ok(word.to_owned())
}

/// Checks that a name, which is hashed exactly as it was typed, is whole and fits a link.
pub(super) fn hashed_name(word: &str) -> Result<String, Text> {
    if is_numeric(word) || Token::Word(word).is_noun() {
        return Err(text!(strings::NOT_A_HASHED_NAME, word));
    }
    let is_allowed = |ch: char| ch.is_alphanumeric() || ".-_:/#@".contains(ch);
    if !word.chars().all(is_allowed) || word.trim_matches(|ch: char| !ch.is_alphanumeric()) != word {
        return Err(text!(strings::STRAY_PUNCTUATION, word = excerpt(word)));
    }
    short_enough(word)
}

/// Reads a number of positions that is written like `64`, `2^6`, `m=6`, `6 bits` or `0-63`.
pub(super) fn read_size(text: &str) -> Option<Position> {
    // A pasted power of two may have lost its superscript, as in `2 6`.
    if words(text).collect::<Vec<_>>().windows(2).any(|pair| is_numeric(pair[0]) && is_numeric(pair[1])) {
        return None;
    }
    let text =
        text.to_ascii_lowercase().replace("**", "^").replace(|ch: char| ch.is_whitespace() || ch == '°', "");
    let size = position(&text).or_else(|| size_from_bits(&text)).or_else(|| size_from_range(&text))?;
    (2..=MAX_SIZE).contains(&size).then_some(size)
}

/// Reads `m=6` or `6bits` as 64. The text has no spaces.
fn size_from_bits(text: &str) -> Option<Position> {
    let before_unit = vocabulary(strings::BIT_UNITS).find_map(|unit| text.strip_suffix(unit));
    let bits = text.strip_prefix("m=").or(before_unit)?;
    position(&format!("2^{bits}"))
}

/// Reads `0-63` as 64. The text has no spaces.
fn size_from_range(text: &str) -> Option<Position> {
    let last = ["0-", "0–", "0..", "0to"].iter().find_map(|start| position(text.strip_prefix(start)?))?;
    Some(last + 1)
}
