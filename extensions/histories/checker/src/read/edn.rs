//! Reads EDN as Clojure prints it.
//!
//! That includes forms which the `clojure-reader` crate rejects: `##Inf`, `12N`, `1.5M`, `#"regex"`, `#'var`,
//! `#<Object>` and the escapes `\b`, `\f` and `\u`. Rewriting them for it takes nearly as much code as parsing. Every
//! nested form passes through [`Parser::form`], which bounds the depth of both the recursion and the resulting [`Value`].

use faultscope_core::collections::sort;

use super::{Cursor, Entry};
use crate::Value;
use crate::error::{ReadError, ReadErrorKind, excerpt};

/// The largest number of collections, tags, discards and metadata around a form. It equals `serde_json`'s limit.
const MAX_DEPTH: usize = 127;

/// Reads one map. Returns `None` for the nemesis, or if the form is discarded.
pub(super) fn read_entry(cursor: &mut Cursor<'_>) -> Result<Option<Entry>, ReadError> {
    let (source, line) = (cursor.rest, cursor.line);
    let mut parser = Parser { rest: source };
    let is_discarded = parser.skip("#_");
    // A record such as `#jepsen.history.Op{…}` is a tagged map.
    parser.tag();
    let parsed = parser.form(0).map_err(|fault| match fault {
        Fault::Unclosed => ReadErrorKind::Unclosed.at(line),
        Fault::TooDeep => ReadErrorKind::TooDeep.at(line),
        Fault::Syntax => {
            let offset = source[..source.len() - parser.rest.len()].matches('\n').count();
            ReadErrorKind::Syntax(excerpt(source.lines().nth(offset).unwrap_or(source)))
                .at(line + offset as u64)
        }
    })?;
    cursor.skip(source.len() - parser.rest.len());
    let fields = match parsed {
        _ if is_discarded => return Ok(None),
        Value::Map(fields) => fields,
        _ => return Err(ReadErrorKind::NotAnOperation(excerpt(source)).at(line)),
    };
    let field = |name: &str| {
        let is_named = |key: &Value| matches!(key, Value::Other(key) if key.strip_prefix(':') == Some(name));
        fields.iter().find(|(key, _)| is_named(key)).map(|(_, value)| value.clone())
    };
    Entry::from_fields(line, &field)
}

/// Reads the form at the start of `text`, and returns it with the rest of the text.
pub(super) fn read_value(text: &str) -> Option<(Value, &str)> {
    let mut parser = Parser { rest: text };
    Some((parser.form(0).ok()?, parser.rest))
}

/// The reason why a text does not start with a form.
enum Fault {
    Syntax,
    Unclosed,
    TooDeep,
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    /// Skips `prefix`, and returns whether it was there.
    fn skip(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    fn take(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest;
        taken
    }

    /// Skips whitespace, comments and discarded forms.
    fn skip_ignored(&mut self, depth: usize) -> Result<(), Fault> {
        loop {
            self.rest = self.rest.trim_start_matches(|ch: char| ch.is_whitespace() || ch == ',');
            if self.skip(";") {
                self.take(self.rest.find('\n').unwrap_or(self.rest.len()));
            } else if self.skip("#_") {
                self.form(depth + 1)?;
            } else {
                return Ok(());
            }
        }
    }

    /// Reads a form that lies within `depth` others.
    fn form(&mut self, depth: usize) -> Result<Value, Fault> {
        if depth > MAX_DEPTH {
            return Err(Fault::TooDeep);
        }
        self.skip_ignored(depth)?;
        if self.skip("[") {
            self.items("]", depth).map(Value::List)
        } else if self.skip("(") {
            self.items(")", depth).map(Value::List)
        } else if self.skip("{") {
            to_map(self.items("}", depth)?).ok_or(Fault::Syntax)
        } else if self.skip("#{") {
            let mut items = self.items("}", depth)?;
            sort(&mut items);
            items.is_sorted_by(|one, next| one < next).then_some(Value::Set(items)).ok_or(Fault::Syntax)
        } else if self.skip("^") || self.skip("#^") {
            // Metadata does not affect equality.
            self.form(depth + 1)?;
            self.form(depth + 1)
        } else if let Some(tag) = self.tag() {
            Ok(Value::Other(format!("{tag} {}", self.form(depth + 1)?)))
        } else if self.skip("\"") || self.skip("#\"") {
            self.string().map(Value::Text).ok_or(Fault::Unclosed)
        } else if self.rest.starts_with("#<") {
            let end = self.rest.find(['>', '\n']).filter(|&end| self.rest[end..].starts_with('>'));
            Ok(Value::Other(self.take(1 + end.ok_or(Fault::Unclosed)?).to_owned()))
        } else if self.rest.is_empty() {
            Err(Fault::Unclosed)
        } else {
            to_atom(self.token()).ok_or(Fault::Syntax)
        }
    }

    /// Reads the rest of a collection that lies within `depth` forms.
    fn items(&mut self, closer: &str, depth: usize) -> Result<Vec<Value>, Fault> {
        let mut items = Vec::new();
        loop {
            self.skip_ignored(depth + 1)?;
            if self.skip(closer) {
                return Ok(items);
            }
            // Report this form as unclosed, although the mismatched bracket may be many lines later.
            if self.rest.starts_with([')', ']', '}']) {
                return Err(Fault::Unclosed);
            }
            items.push(self.form(depth + 1)?);
        }
    }

    /// Reads a tag, or the namespace of a map, if one is next.
    fn tag(&mut self) -> Option<&'a str> {
        let is_tag = self.rest.strip_prefix('#')?.starts_with(|ch: char| ch.is_alphabetic() || ch == ':');
        is_tag.then(|| self.token())
    }

    fn token(&mut self) -> &'a str {
        let is_delimiter = |ch: char| {
            matches!(ch, '(' | ')' | '[' | ']' | '{' | '}' | ',' | ';' | '"') || ch.is_whitespace()
        };
        // The character after a backslash may be a delimiter.
        let mut chars = self.rest.char_indices().skip(if self.rest.starts_with('\\') { 2 } else { 0 });
        self.take(chars.find(|&(_, ch)| is_delimiter(ch)).map_or(self.rest.len(), |(index, _)| index))
    }

    /// Reads the rest of a string, if it is closed.
    fn string(&mut self) -> Option<String> {
        let mut text = String::new();
        loop {
            text += self.take(self.rest.find(['"', '\\'])?);
            if self.take(1) == "\"" {
                return Some(text);
            }
            let code =
                self.rest.strip_prefix('u').and_then(|rest| u32::from_str_radix(rest.get(..4)?, 16).ok());
            let (decoded, bytes) = match self.rest.chars().next()? {
                'b' => ('\u{8}', 1),
                'f' => ('\u{c}', 1),
                'n' => ('\n', 1),
                'r' => ('\r', 1),
                't' => ('\t', 1),
                escaped @ ('\\' | '"') => (escaped, 1),
                // Keep the escapes of a regular expression, and surrogates, as written.
                _ => code.and_then(char::from_u32).map_or(('\\', 0), |decoded| (decoded, 5)),
            };
            text.push(decoded);
            self.take(bytes);
        }
    }
}

/// Pairs keys with values. Fails if a key is repeated or has no value.
fn to_map(items: Vec<Value>) -> Option<Value> {
    let (mut items, mut entries) = (items.into_iter(), Vec::new());
    while let Some(key) = items.next() {
        entries.push((key, items.next()?));
    }
    sort(&mut entries);
    entries.is_sorted_by(|one, next| one.0 < next.0).then_some(Value::Map(entries))
}

fn to_atom(token: &str) -> Option<Value> {
    let unsigned = token.strip_prefix(['-', '+']).unwrap_or(token);
    if unsigned.starts_with(|ch: char| ch.is_ascii_digit()) {
        return to_number(token.strip_suffix(['N', 'M']).unwrap_or(token));
    }
    let is_macro = token.starts_with('#') && !token.starts_with("##") && !token.starts_with("#'");
    match token {
        "nil" => Some(Value::Nil),
        _ => (!token.is_empty() && !is_macro).then(|| Value::Other(token.to_owned())),
    }
}

fn to_number(token: &str) -> Option<Value> {
    let has_digits = |text: &str, radix| !text.is_empty() && text.chars().all(|ch| ch.is_digit(radix));
    let unsigned = token.strip_prefix(['-', '+']).unwrap_or(token);
    let (numerator, denominator) = unsigned.split_once('/').unwrap_or((unsigned, "1"));
    let is_hexadecimal = unsigned.strip_prefix("0x").is_some_and(|digits| has_digits(digits, 16));
    if let Ok(number) = token.parse() {
        Some(Value::Integer(number))
    } else if is_hexadecimal || (has_digits(numerator, 10) && has_digits(denominator, 10)) {
        // An object's address, a ratio or an integer beyond 64 bits is compared by its digits.
        Some(Value::Other(token.to_owned()))
    } else {
        // As in Clojure, 1.0 differs from 1, so it must not look the same.
        token.parse::<f64>().ok().map(|number| Value::Other(format!("{:?}", number + 0.0)))
    }
}
