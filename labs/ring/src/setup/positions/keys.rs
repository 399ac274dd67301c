//! The grammar of a list of keys.
//!
//! ```text
//! list      = [heading] entry, entry, …
//! entry     = positions | named | words
//! positions = 10 24  |  key 10  |  K10 K24
//! named     = x=10 y=24  |  x 10  |  x:10  |  K1: 15  |  h(x) = 10  |  x at 10
//! words     = alice bob  |  user:42  |  10.0.0.1      (hashed exactly as typed)
//! ```
//!
//! Each entry is tried in those three forms, in that order. Text that could mean two different lists is refused:
//!
//! | Text | Could be |
//! |---|---|
//! | `K1 15` | Two keys, or the key K1 at 15 |
//! | `1 15, 2 60` | Four keys, or two with their positions |
//! | `Tim Lee, Bob` | Three keys or two |
//! | `5 keys` | A count, or a key at 5 |
//! | `10-15` | A range, or a word to hash |
//! | `key10` | A position, or a word to hash. It is accepted once a hash has been chosen |

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{is_among, phrases};
use faultscope_practice::tokens::{Token, tokens, unreadable};

use super::case::{Case, Key, Position};
use super::notation::{
    BRACKETS, MINUS_SIGNS, bare_words, is_numeric, looks_binary, not_a_position, position, position_in,
    short_enough, written_out,
};
use super::servers::is_separator;
use super::strings;

/// The characters of [`BRACKETS`] that may occur within a word, as in `O’Neil` or `/page?id`.
const INNER_PUNCTUATION: [char; 2] = ['’', '?'];

/// Reads a position that is written as `10` or `K10`.
fn position_of(term: &str) -> Option<Position> {
    position(term).or_else(|| position_in(term, 'K'))
}

/// Removes a word such as "keys" from the start of `all`, with any colon after it.
fn without_noun<'a>(all: &'a [Token<'a>]) -> &'a [Token<'a>] {
    match all {
        [noun, Token::Colon, rest @ ..] | [noun, rest @ ..] if noun.is(strings::KEY_NOUNS) => rest,
        _ => all,
    }
}

/// Reads an entry of the form `positions`. Numbers and names do not mix, because `K1 15` could be one key.
fn read_positions(all: &[Token<'_>]) -> Option<Vec<Key>> {
    let mut keys = Vec::new();
    let mut numbers = 0;
    let mut rest = all;
    while !rest.is_empty() {
        let [token @ (Token::Number(term) | Token::Word(term)), after @ ..] = without_noun(rest) else {
            return None;
        };
        if matches!(token, Token::Number(_)) {
            numbers += 1;
        }
        keys.push(Key { name: (*term).to_owned(), position: position_of(term)? });
        rest = after;
    }
    // Either none of the keys or all of them must be plain numbers.
    (numbers == 0 || numbers == keys.len()).then_some(keys)
}

/// Reads a name and its separator from the start of `all`, and returns the name and the tokens that follow.
fn read_name<'a>(all: &'a [Token<'a>]) -> Option<(&'a str, &'a [Token<'a>])> {
    let (name, rest) = match all {
        // As in `h(x) = 10`.
        [Token::Word(_), Token::Open, Token::Word(name) | Token::Quoted(name), Token::Close, rest @ ..]
        | [Token::Word(name) | Token::Quoted(name), rest @ ..] => (name, rest),
        // A number is a name only before a colon or an arrow. With a word as the separator, `0 to 7` would be a range.
        [Token::Number(name), rest @ ..] if matches!(rest, [Token::Colon | Token::Arrow, ..]) => (name, rest),
        _ => return None,
    };
    let separators = rest.iter().take_while(|token| is_separator(**token)).count();
    (separators > 0).then(|| (*name, &rest[separators..]))
}

/// Reads an entry of the form `named`. Only an entry with one key may omit the separator.
fn read_named(all: &[Token<'_>]) -> Result<Option<Vec<Key>>, Text> {
    let key = |name: &str, term: &str| -> Result<Key, Text> {
        let position = position_of(term).ok_or_else(|| not_a_position(term))?;
        Ok(Key { name: short_enough(name)?, position })
    };
    if let [Token::Word(name) | Token::Quoted(name), Token::Number(term)] = without_noun(all)
        && position_of(name).is_none()
        && is_numeric(term)
    {
        return Ok(Some(vec![key(name, term)?]));
    }
    let mut keys = Vec::new();
    let mut rest = all;
    while !rest.is_empty() {
        match read_name(without_noun(rest)) {
            Some((name, [Token::Number(term), after @ ..])) => {
                keys.push(key(name, term)?);
                rest = after;
            }
            _ => return Ok(None),
        }
    }
    Ok(Some(keys))
}

/// Returns whether a colon or `@` joins the parts of one word, as in `user:42`. After a single letter or a name such as `K1`,
/// it introduces a position instead, as in `x:10`.
fn has_compound_word(phrase: &str) -> bool {
    let mut pairs = phrase.split_whitespace().filter_map(|word| word.split_once([':', '@']));
    pairs.any(|(name, rest)| !rest.is_empty() && name.chars().count() > 1 && position_in(name, 'K').is_none())
}

/// Returns whether a term is a range such as `10-15` or `K10-K15`, or a part of one.
fn is_range(term: &str) -> bool {
    let is_address = term.matches('.').count() == 3;
    // Plain numbers have been dealt with, so what has no letters is a range such as `10-15`, or its dash.
    let is_numeric_range = !is_address && !term.contains(char::is_alphabetic);
    let is_named_range = term.split(MINUS_SIGNS).all(|end| position_in(end, 'K').is_some());
    is_numeric_range || is_named_range
}

/// Reads an entry of the form `words`, or says why it has none of the forms.
fn read_words(phrase: &str) -> Result<Vec<&str>, Text> {
    let is_noun = |word: &str| is_among(word.trim_end_matches(':'), strings::KEY_NOUNS);
    let mut words: Vec<&str> = bare_words(phrase).collect();
    if words.first().is_some_and(|word| is_noun(word)) {
        words.remove(0);
    }
    // A later noun belongs to a count, as in `5 keys`. A separator belongs to a `named` entry that could not be read.
    let has_separator = |word: &str| word.contains(['=', '→']) || word.ends_with(':');
    if words.iter().any(|word| is_noun(word) || has_separator(word)) {
        return Err(unreadable(phrase, strings::KEYS_HELP));
    }
    for word in &words {
        if position_of(word).is_some() {
            return Err(text!(strings::UNCLEAR_KEYS, word = excerpt(phrase)));
        }
        if is_numeric(word) || word.strip_prefix(['K', 'k']).is_some_and(looks_binary) {
            return Err(not_a_position(word));
        }
        let has_bracket = word.contains(|ch| BRACKETS.contains(ch) && !INNER_PUNCTUATION.contains(&ch));
        if is_range(word) || has_bracket {
            return Err(text!(strings::NOT_ONE_ITEM, word = excerpt(word)));
        }
    }
    Ok(words)
}

/// Replaces the keys of `case`.
pub(super) fn read_keys(text: &str, case: &mut Case) -> Result<(), Text> {
    // A Chinese colon takes no space after it, and is never part of a word.
    let entries = phrases(&written_out(text)?.replace('：', ": "))?;
    let mut has_group = false;
    case.placed_keys.clear();
    case.key_words.clear();
    for phrase in &entries {
        let all = tokens(phrase.trim_end_matches('?'), &[strings::KEY_NOUNS]);
        let unclear = || text!(strings::UNCLEAR_KEYS, word = excerpt(phrase));
        if let Some(keys) = read_positions(&all) {
            // In `1 15, 2 60`, each group could be one key.
            if keys.len() > 1 {
                if has_group {
                    return Err(unclear());
                }
                has_group = true;
            }
            case.placed_keys.extend(keys);
        } else if !has_compound_word(phrase)
            && let Some(keys) = read_named(&all)?
        {
            case.placed_keys.extend(keys);
        } else {
            let words = read_words(phrase)?;
            // In `Tim Lee, Bob`, the first two words could be one key.
            if words.len() > 1 && entries.len() > 1 {
                return Err(unclear());
            }
            for word in words {
                if !case.key_words.iter().any(|known| known == word) {
                    case.key_words.push(word.to_owned());
                }
            }
        }
    }
    Ok(())
}

/// Refuses a word that may not be meant for hashing, unless a hash was chosen. That is a word that ends in a digit, such as
/// `key10`, and any word in a list whose other keys have positions.
pub(super) fn check_words(case: &Case) -> Result<(), Text> {
    let is_unclear = |word: &&String| !case.placed_keys.is_empty() || word.ends_with(char::is_numeric);
    match case.key_words.iter().find(is_unclear) {
        Some(word) if case.hash.is_none() => Err(text!(strings::UNCLEAR_WORD, word = excerpt(word))),
        _ => Ok(()),
    }
}
