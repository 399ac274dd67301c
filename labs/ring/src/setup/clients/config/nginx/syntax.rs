//! Splits nginx's config into directives.
//!
//! `upstream a { server "b:80"; }` has three: `upstream a {`, `server b:80` and `}`. A token is a word, a quoted string,
//! a comment, or a single space, semicolon or brace.

use faultscope_practice::text;

use crate::setup::clients::list::{Line, ListError};
use crate::setup::strings;

/// Splits a config into directives, without quotes or comments. A brace is the last word of its directive.
pub(in crate::setup::clients) fn directives(text: &str) -> Result<Vec<Line<'_>>, ListError> {
    let mut found = Vec::new();
    let mut rest = text;
    let mut line = Line { number: 1, words: Vec::new() };
    // Lines that were typed from memory may have no semicolons at all.
    let terminator = if text.contains(';') { ';' } else { '\n' };
    while let Some(first) = rest.chars().next() {
        let len =
            token_len(rest, first).ok_or_else(|| line.error(text!(strings::LIST_MISSING, what = first)))?;
        let token = &rest[..len];
        match first {
            '}' if !line.words.is_empty() => return Err(line.error(text!(strings::LIST_MISSING, what = ";"))),
            '"' | '\'' => line.words.push(&token[1..len - 1]),
            _ if first.is_whitespace() || matches!(first, '#' | ';') => {}
            _ => line.words.push(token),
        }
        rest = &rest[len..];
        let ends_directive = rest.is_empty() || [terminator, '{', '}'].contains(&first);
        if ends_directive && !line.words.is_empty() {
            found.push(Line { number: line.number, words: std::mem::take(&mut line.words) });
        }
        line.number += token.matches('\n').count();
    }
    Ok(found)
}

/// Returns the length in bytes of the token at the start of `text`, or `None` if its quote is not closed.
fn token_len(text: &str, first: char) -> Option<usize> {
    if first.is_whitespace() || matches!(first, ';' | '{' | '}') {
        return Some(first.len_utf8());
    }
    let is_quoted = matches!(first, '"' | '\'');
    let mut previous = first;
    for (at, ch) in text.char_indices().skip(1) {
        let is_end = match first {
            '#' => ch == '\n',
            _ if previous == '\\' => false,
            _ if is_quoted => ch == first,
            // The brace in `${host}` opens no block.
            _ => ch.is_whitespace() || ch == ';' || ch == '{' && previous != '$',
        };
        if is_end {
            // A closing quote belongs to the token, whereas a separator does not.
            return Some(if is_quoted { at + 1 } else { at });
        }
        // An escaped backslash does not escape the character after it.
        previous = if previous == '\\' { ' ' } else { ch };
    }
    if is_quoted { None } else { Some(text.len()) }
}
