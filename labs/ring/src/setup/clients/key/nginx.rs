//! Checks that a typed key can be the value of an expression in nginx's `hash` directive.
//!
//! With `hash $host$request_uri`, the key `example.org/cart` is possible, but `/cart` lacks the host. Hashing it anyway
//! would name a server that no real request reaches by that key.

use std::net::IpAddr;

/// The length in bytes of the longest key that is compared with an expression of nginx. The work grows with its square.
const MAX_VALUE_BYTES: usize = 1_024;

/// Returns whether nginx would leave a path as it is.
pub(super) fn is_normal(path: &str) -> bool {
    !["%", "//", "/./", "/.."].iter().any(|it| path.contains(it)) && !path.ends_with("/.")
}

/// Returns whether `value` can be that of one of nginx's variables. Only those whose form is known are checked.
fn can_be_variable(name: &str, value: &str) -> bool {
    let is_host = |ch: char| ch.is_ascii_lowercase() || ch.is_ascii_digit() || ".-_".contains(ch);
    match name.to_ascii_lowercase().as_str() {
        "uri" | "document_uri" => value.starts_with('/') && is_normal(value) && !value.contains(['?', '#']),
        "request_uri" => value.starts_with('/') && !value.contains('#'),
        "host" => !value.is_empty() && value.chars().all(is_host),
        "http_host" | "proxy_host" | "server_name" => !value.contains(['/', '?', '#']),
        "remote_addr" => value.parse::<IpAddr>().is_ok(),
        "scheme" => ["http", "https"].contains(&value),
        "request_method" => !value.is_empty() && value.chars().all(|ch| ch.is_ascii_uppercase()),
        "is_args" => ["", "?"].contains(&value),
        "is_args_and_args" => value.is_empty() || value.starts_with('?') && !value.contains('#'),
        "args" | "query_string" => {
            !value.starts_with(['/', '?']) && !value.contains('#') && !value.contains("://")
        }
        _ => true,
    }
}

/// A variable of an expression, with the literal text that follows it.
struct Variable<'a> {
    name: &'a str,
    literal: &'a str,
}

impl<'a> Variable<'a> {
    /// Parses the text from one `$` to the next, such as `host:` or `{host}_1`.
    fn parse(piece: &'a str) -> Self {
        if let Some((name, literal)) = piece.strip_prefix('{').and_then(|rest| rest.split_once('}')) {
            return Self { name, literal };
        }
        let end = piece.find(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_').unwrap_or(piece.len());
        let (name, literal) = piece.split_at(end);
        Self { name, literal }
    }

    /// Returns each offset in `text` at which the variable and its literal can end, if they begin at one of `starts`.
    fn ends(&self, text: &str, starts: &[usize]) -> Vec<usize> {
        let mut ends = Vec::new();
        for end in 0..=text.len() {
            let Some(before_literal) = text.get(..end).and_then(|head| head.strip_suffix(self.literal))
            else {
                continue;
            };
            let mut values = starts.iter().filter_map(|&start| before_literal.get(start..));
            if values.any(|value| can_be_variable(self.name, value)) {
                ends.push(end);
            }
        }
        ends
    }
}

/// Returns whether `key` can be the value of nginx's `expression`.
pub(super) fn can_be_value(key: &str, expression: &str) -> bool {
    // Checked separately, `$is_args` could match nothing while `$args` matches the end of the path.
    let expression = expression.replace("$is_args$args", "$is_args_and_args");
    let mut pieces = expression.split('$');
    let prefix = pieces.next().unwrap_or_default();
    let Some(rest) = key.strip_prefix(prefix) else { return false };
    if rest.len() > MAX_VALUE_BYTES {
        return false;
    }
    // A variable may match several lengths, so this keeps every offset at which the pieces read so far can end.
    let mut offsets = vec![0];
    for piece in pieces {
        offsets = Variable::parse(piece).ends(rest, &offsets);
    }
    offsets.contains(&rest.len())
}
