//! Reads EDN as Clojure prints it.
//!
//! `clojure-reader` rejects some of that output: `##Inf`, `12N`, `1.5M`, `#"regex"`, `#'var`, `#<Object>` and
//! the escapes `\b`, `\f` and `\u`. Each form is therefore rewritten before it is parsed.

use clojure_reader::edn::{self, Edn};

use super::{Cursor, Entry};
use crate::Value;
use crate::error::{ReadError, ReadErrorKind, excerpt};

/// The deepest nesting accepted, which bounds recursion.
const MAX_DEPTH: usize = 128;

/// Reads one map. Returns `None` for the nemesis.
pub(super) fn read_entry(cursor: &mut Cursor<'_>) -> Result<Option<Entry>, ReadError> {
    let (source, line) = (cursor.rest, cursor.line);
    let (form, length) = rewrite_form(source).map_err(|kind| kind.at(line))?;
    let parsed = edn::read_string(&form).map_err(|error| {
        let offset = error.line.map_or(0, |line| line.saturating_sub(1));
        ReadErrorKind::Syntax(excerpt(source.lines().nth(offset).unwrap_or(source))).at(line + offset as u64)
    })?;
    // A record such as `#jepsen.history.Op{…}` is a tagged map.
    let untagged = if let Edn::Tagged(_, inner) = &parsed { inner } else { &parsed };
    let Edn::Map(fields) = untagged else {
        return Err(ReadErrorKind::NotAnOperation(excerpt(source)).at(line));
    };
    cursor.skip(length);
    let field = |name: &str| {
        let found = fields.iter().find(|(key, _)| matches!(key, Edn::Key(key) if key == name));
        found.map(|(_, value)| to_value(value))
    };
    Entry::from_fields(line, &field)
}

/// Reads the form at the start of `text`, and returns it with the rest of the text.
pub(super) fn read_value(text: &str) -> Option<(Value, &str)> {
    let (form, length) = rewrite_form(text).ok()?;
    Some((to_value(&edn::read(&form).ok()?.0), &text[length..]))
}

fn to_value(edn: &Edn<'_>) -> Value {
    match edn {
        Edn::Nil => Value::Nil,
        Edn::Int(number) => Value::Integer(*number),
        Edn::Str(text) => Value::Text(text.to_string()),
        Edn::Vector(items) | Edn::List(items) => Value::List(items.iter().map(to_value).collect()),
        // As in Clojure, 1.0 differs from 1, so it must not look the same.
        Edn::Double(number) => Value::Other(format!("{:?}", number.0 + 0.0)),
        Edn::Set(items) => {
            // Neither the order of the items nor their being lists or vectors may matter.
            let mut items: Vec<String> = items.iter().map(|item| to_value(item).to_string()).collect();
            items.sort_unstable();
            Value::Other(format!("#{{{}}}", items.join(", ")))
        }
        Edn::Map(fields) => {
            Value::map(fields.iter().map(|(key, value)| (to_value(key), to_value(value))).collect())
        }
        Edn::Tagged(tag, inner) => Value::Other(format!("#{tag} {}", to_value(inner))),
        other => Value::Other(other.to_string()),
    }
}

/// Copies the first form of `source`, keeping its line breaks. Returns it and its length in `source`.
fn rewrite_form(source: &str) -> Result<(String, usize), ReadErrorKind> {
    let (mut form, mut rest, mut closers) = (String::with_capacity(128), source, Vec::new());
    loop {
        let first = rest.chars().next().ok_or(ReadErrorKind::Unclosed)?;
        let mut is_prefix = false;
        let length = match first {
            '"' => rewrite_string(rest, &mut form)?,
            '#' if rest.starts_with("#\"") => 1 + rewrite_string(&rest[1..], &mut form)?,
            '#' if rest.starts_with("#<") => {
                let line = rest.lines().next().unwrap_or_default();
                let length = 1 + line.find('>').ok_or(ReadErrorKind::Unclosed)?;
                form.push('"');
                form.extend(line[..length].chars().filter(|ch| !matches!(ch, '"' | '\\')));
                form.push('"');
                length
            }
            ';' => {
                is_prefix = true;
                rest.find('\n').unwrap_or(rest.len())
            }
            _ if is_delimiter(first) => {
                match first {
                    '(' => closers.push(')'),
                    '[' => closers.push(']'),
                    '{' => closers.push('}'),
                    ')' | ']' | '}' => {
                        // Report this form as unclosed, although the mismatched bracket may be many lines later.
                        if closers.pop().is_some_and(|closer| closer != first) {
                            return Err(ReadErrorKind::Unclosed);
                        }
                    }
                    _ => is_prefix = true,
                }
                form.push(first);
                first.len_utf8()
            }
            _ => {
                // The character after a backslash may be a delimiter.
                let mut chars = rest.char_indices().skip(if first == '\\' { 2 } else { 1 });
                let length = chars.find(|&(_, ch)| is_delimiter(ch)).map_or(rest.len(), |(index, _)| index);
                let start = form.len();
                rewrite_token(&rest[..length], &mut form);
                is_prefix = form[start..].starts_with('#');
                length
            }
        };
        rest = &rest[length..];
        if closers.len() > MAX_DEPTH {
            return Err(ReadErrorKind::Syntax(excerpt(source)));
        }
        if closers.is_empty() && !is_prefix {
            return Ok((form, source.len() - rest.len()));
        }
    }
}

fn is_delimiter(ch: char) -> bool {
    matches!(ch, '(' | ')' | '[' | ']' | '{' | '}' | ',' | ';' | '"') || ch.is_whitespace()
}

fn rewrite_token(token: &str, form: &mut String) {
    let is_integer = |text: &str| {
        let digits = text.strip_prefix('-').unwrap_or(text);
        !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
    };
    let integer = token.strip_suffix('N').unwrap_or(token);
    if is_integer(integer) {
        // An integer beyond 64 bits becomes a symbol, which is compared by its digits.
        form.push_str(if integer.parse::<i64>().is_ok() { "" } else { "N" });
        form.push_str(integer);
    } else if let Some(decimal) = token.strip_suffix('M').filter(|decimal| decimal.parse::<f64>().is_ok()) {
        form.push_str(decimal);
    } else {
        form.push_str(token.strip_prefix("##").or(token.strip_prefix("#'")).unwrap_or(token));
    }
}

/// Copies the string at the start of `source`, and returns its length there.
fn rewrite_string(source: &str, form: &mut String) -> Result<usize, ReadErrorKind> {
    form.push('"');
    let mut chars = source.char_indices().skip(1);
    while let Some((index, ch)) = chars.next() {
        if ch != '\\' {
            form.push(ch);
            if ch == '"' {
                return Ok(index + 1);
            }
            continue;
        }
        match chars.next().ok_or(ReadErrorKind::Unclosed)?.1 {
            'b' => form.push('\u{8}'),
            'f' => form.push('\u{c}'),
            escape @ ('t' | 'r' | 'n' | '\\' | '"') => form.extend(['\\', escape]),
            escape => {
                let code = source.get(index + 2..index + 6).filter(|_| escape == 'u');
                match code.and_then(|code| char::from_u32(u32::from_str_radix(code, 16).ok()?)) {
                    Some(decoded) => {
                        chars.nth(3);
                        form.extend(
                            matches!(decoded, '\\' | '"').then_some('\\').into_iter().chain([decoded]),
                        );
                    }
                    // Keep the escapes of a regular expression, and surrogates, as written.
                    None => form.extend(['\\', '\\', escape]),
                }
            }
        }
    }
    Err(ReadErrorKind::Unclosed)
}
