//! The tokens and the names from which the grammars of typed fields are built.
//!
//! A field splits its text into [phrases](crate::setup::phrases), and matches the tokens of each against a few slice patterns.
//! Whatever matches none is refused. Words have a meaning only if a grammar lists them.

use faultscope_lab::i18n::{Lang, LocalizedText, excerpt};

use crate::typed::{is_among, words};
use crate::{Text, strings, text};

/// The opening and the closing quotation marks.
const QUOTES: [(char, char); 6] =
    [('"', '"'), ('“', '”'), ('‘', '’'), ('\'', '\''), ('`', '`'), ('「', '」')];
/// The signs that have several spellings, the longest first.
const SIGNS: [(&str, Token<'static>); 13] = [
    ("<->", Token::TwoWayArrow),
    ("<>", Token::TwoWayArrow),
    ("↔", Token::TwoWayArrow),
    ("->", Token::Arrow),
    ("=>", Token::Arrow),
    ("→", Token::Arrow),
    (">", Token::Arrow),
    (":", Token::Colon),
    ("=", Token::Colon),
    ("@", Token::Colon),
    ("-", Token::Dash),
    ("–", Token::Dash),
    ("−", Token::Dash),
];

/// A word, a number or a sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Token<'a> {
    /// Text that starts with a letter, such as `A'`, `n1` or `eu-west-1`.
    Word(&'a str),
    /// Text between quotation marks, without them.
    Quoted(&'a str),
    /// Text that starts with a digit, or with a minus sign after a space. It includes whatever is attached, as in `1.5ms`,
    /// `0x1f` or `2^6`, so the field must still parse it.
    Number(&'a str),
    /// `:`, `=` or `@`.
    Colon,
    /// `->`, `→` or `>`.
    Arrow,
    /// `<->` or `↔`.
    TwoWayArrow,
    /// A hyphen or dash between two tokens.
    Dash,
    /// An opening bracket of any shape.
    Open,
    /// A closing one.
    Close,
    /// Any other character.
    Other(char),
}

impl Token<'_> {
    /// Returns the token's usual spelling.
    pub fn text(self) -> String {
        let text = match self {
            Token::Word(text) | Token::Quoted(text) | Token::Number(text) => text,
            Token::Colon => ":",
            Token::Arrow => "→",
            Token::TwoWayArrow => "↔",
            Token::Dash => "-",
            Token::Open => "(",
            Token::Close => ")",
            Token::Other(ch) => return ch.to_string(),
        };
        text.to_owned()
    }

    /// Returns whether this is one of the words of `list`, in any language.
    pub fn is(self, list: LocalizedText) -> bool {
        matches!(self, Token::Word(word) if is_among(word, list))
    }

    /// Returns whether this is a word such as "server" or "node", which may precede a name.
    pub fn is_noun(self) -> bool {
        self.is(strings::SERVER_NOUNS)
    }
}

/// Splits a phrase into tokens, without any brackets around all of it. Chinese has no spaces, so its words end at any of the
/// `keywords` or nouns. The bars of a table, and a degree sign, count as spaces.
pub fn tokens<'a>(phrase: &'a str, keywords: &[LocalizedText]) -> Vec<Token<'a>> {
    let chinese_keywords: Vec<&str> = keywords
        .iter()
        .chain([&strings::SERVER_NOUNS])
        .flat_map(|list| words(list.get(Lang::Zh)))
        .filter(|word| !word.is_ascii())
        .collect();
    let is_blank = |ch: char| ch.is_whitespace() || matches!(ch, '|' | '°');
    let mut found = Vec::new();
    let mut rest = phrase.trim_start_matches(is_blank);
    while let Some(first) = rest.chars().next() {
        let consumed = &phrase[..phrase.len() - rest.len()];
        let follows_term = consumed.ends_with(char::is_alphanumeric);
        let (token, len) = first_token(rest, first, follows_term, &chinese_keywords);
        found.push(token);
        rest = rest[len..].trim_start_matches(is_blank);
    }
    match &found[..] {
        [Token::Open, inner @ .., Token::Close] if !inner.contains(&Token::Close) => inner.to_vec(),
        _ => found,
    }
}

/// Returns the token at the start of `text`, whose first character is `first`, and its length in bytes.
///
/// `follows_term` says whether a letter or digit directly precedes `text`. It tells the dash of `3-7` from the minus
/// sign of `3 -7`.
fn first_token<'a>(text: &'a str, first: char, follows_term: bool, keywords: &[&str]) -> (Token<'a>, usize) {
    let after = &text[first.len_utf8()..];
    let starts_with_digit = after.starts_with(|ch: char| ch.is_ascii_digit());
    if let Some(keyword) = keywords.iter().filter(|it| text.starts_with(**it)).max_by_key(|it| it.len()) {
        return (Token::Word(&text[..keyword.len()]), keyword.len());
    }
    if first.is_alphabetic() {
        let len = word_len(text, keywords);
        return (Token::Word(&text[..len]), len);
    }
    let is_minus_sign = matches!(first, '-' | '−') && starts_with_digit && !follows_term;
    if first.is_ascii_digit() || is_minus_sign {
        // The micro sign and the Greek letter mu look alike, and either may be typed in `5µs`.
        let is_part = |ch: char| ch.is_ascii_alphanumeric() || matches!(ch, '.' | '^' | '\u{b5}' | '\u{3bc}');
        let len = text.len() - after.trim_start_matches(is_part).len();
        return (Token::Number(&text[..len]), len);
    }
    // The `#` of `Server #2` is skipped.
    if first == '#' && starts_with_digit {
        let (token, len) = first_token(after, char::from(after.as_bytes()[0]), false, keywords);
        return (token, len + 1);
    }
    if let Some(&(_, close)) = QUOTES.iter().find(|(open, _)| *open == first)
        && let Some((quoted, _)) = after.split_once(close)
    {
        return (Token::Quoted(quoted), first.len_utf8() + quoted.len() + close.len_utf8());
    }
    if let Some(&(sign, token)) = SIGNS.iter().find(|(sign, _)| text.starts_with(sign)) {
        return (token, sign.len());
    }
    let token = match first {
        '(' | '[' | '{' => Token::Open,
        ')' | ']' | '}' => Token::Close,
        other => Token::Other(other),
    };
    (token, first.len_utf8())
}

/// Returns the length in bytes of the word at the start of `text`. A hyphen belongs to `cache-1`, but not to `A-B` or `S1-S3`.
fn word_len(text: &str, keywords: &[&str]) -> usize {
    let mut letters_in_a_row = 0;
    for (at, ch) in text.char_indices() {
        let precedes_alphanumeric = text[at + ch.len_utf8()..].starts_with(char::is_alphanumeric);
        let is_part = match ch {
            '_' | '\'' => true,
            '#' => precedes_alphanumeric,
            '-' => precedes_alphanumeric && letters_in_a_row >= 2,
            _ => ch.is_alphanumeric(),
        };
        let starts_keyword = at > 0 && keywords.iter().any(|keyword| text[at..].starts_with(keyword));
        if !is_part || starts_keyword {
            return at;
        }
        letters_in_a_row = if ch.is_alphabetic() { letters_in_a_row + 1 } else { 0 };
    }
    text.len()
}

/// Removes a heading such as `Nodes:` or `server IDs =` from the start of a list.
pub fn without_heading(text: &str) -> &str {
    let text = text.trim();
    if let Some((heading, list)) = text.split_once([':', '=', '：'])
        && is_heading(heading)
    {
        return list;
    }
    // An English heading needs no colon, as in `peers 1, 2`. A Chinese one does, because `节点 1` names a single node.
    if let Some((heading, list)) = text.split_once(char::is_whitespace)
        && heading.is_ascii()
        && is_heading(heading)
    {
        return list;
    }
    text
}

/// Returns whether `text` is a heading such as `Nodes` or `server IDs`.
fn is_heading(text: &str) -> bool {
    let found = tokens(text, &[strings::LIST_HEADINGS]);
    let [nouns @ .., last] = &found[..] else { return false };
    // Chinese nouns have no plural form, so the word for one node also heads a list.
    let is_chinese_noun = !text.is_ascii() && last.is_noun();
    nouns.iter().all(|token| token.is_noun()) && (last.is(strings::LIST_HEADINGS) || is_chinese_noun)
}

/// Returns whether a name is an ordinary word, unlike `A`, `S1`, `(b)` or `Leader`.
pub fn is_ordinary_word(name: &str) -> bool {
    let [token @ Token::Word(word)] = tokens(name, &[])[..] else { return false };
    let letter_count = word.chars().filter(|ch| ch.is_alphabetic()).count();
    let has_digit = word.contains(|ch: char| ch.is_ascii_digit());
    letter_count > 1 && !has_digit && !token.is_noun()
}

/// Checks that either all names of a list or none are [ordinary words](is_ordinary_word). A word among names such as `A` and `S1`
/// is probably a remark, as in `A 10, size 64`. Names that were in quotation marks should be left out.
///
/// # Errors
/// Returns a sentence that quotes the word.
pub fn check_alike(names: &[&str]) -> Result<(), Text> {
    let word = names.iter().find(|name| is_ordinary_word(name));
    let other = names.iter().find(|name| !is_ordinary_word(name));
    match (word, other) {
        (Some(word), Some(other)) => Err(unlike_names(word, other)),
        _ => Ok(()),
    }
}

/// Checks that no name is an [ordinary word](is_ordinary_word), for a list beside which exercises print other values, such as
/// `term: 3`. Names that were in quotation marks should be left out.
///
/// # Errors
/// Returns a sentence that quotes the word.
pub fn check_ids(names: &[String]) -> Result<(), Text> {
    match names.iter().find(|name| is_ordinary_word(name)) {
        Some(word) => Err(unlike_names(word, "S1")),
        None => Ok(()),
    }
}

/// Returns the sentence that refuses `word` as a name beside `other`.
pub fn unlike_names(word: &str, other: &str) -> Text {
    text!(strings::UNLIKE_NAMES, word = excerpt(word), other = excerpt(other))
}

/// Writes `name` so that [`check_alike`] accepts it among `all`.
pub fn quoted_if_unlike(name: &str, all: &[String]) -> String {
    let is_unlike = is_ordinary_word(name) && !all.iter().all(|other| is_ordinary_word(other));
    if is_unlike { format!("\"{name}\"") } else { name.to_owned() }
}

/// Returns the sentence that refuses a phrase that no rule of a field's grammar matches. `help` describes the grammar.
pub fn unreadable(phrase: &str, help: LocalizedText) -> Text {
    const MAX_CHARS: usize = 40;
    let mut shown: String = phrase.chars().take(MAX_CHARS).collect();
    if shown.len() < phrase.len() {
        shown.push('…');
    }
    text!(strings::UNREADABLE, phrase = shown, help)
}

#[cfg(test)]
mod tests {
    use super::Token::{Arrow, Close, Colon, Dash, Number, Open, Other, Quoted, Word};
    use super::*;

    #[test]
    fn phrase_is_split_into_words_numbers_and_signs() {
        for (phrase, expected) in [
            ("eu-west-1: -7", &[Word("eu-west-1"), Colon, Number("-7")][..]),
            ("S1-S3 100-300ms", &[Word("S1"), Dash, Word("S3"), Number("100"), Dash, Number("300ms")]),
            ("(A' 10°)", &[Word("A'"), Number("10")]),
            ("h(“x y”)->2^6", &[Word("h"), Open, Quoted("x y"), Close, Arrow, Number("2^6")]),
            ("| Server #2 | 1A |", &[Word("Server"), Number("2"), Number("1A")]),
            ("节点甲10%", &[Word("节点"), Word("甲10"), Other('%')]),
        ] {
            assert_eq!(tokens(phrase, &[]), expected, "{phrase}");
        }
    }

    #[test]
    fn only_a_listed_heading_is_removed() {
        for text in ["Nodes: 1", "server IDs = 1", "peers 1", "节点：1"] {
            assert_eq!(without_heading(text).trim(), "1", "{text}");
        }
        for text in ["Node: 1", "Keys: 1", "节点 1", "3 nodes: 1"] {
            assert_eq!(without_heading(text), text);
        }
    }
}
