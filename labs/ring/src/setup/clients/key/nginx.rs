//! The values that nginx's variables can have.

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

/// Returns whether `key` can be the value of nginx's `expression`.
pub(super) fn can_be_value(key: &str, expression: &str) -> bool {
    // Checked separately, `$is_args` could match nothing while `$args` matches the end of the path.
    let expression = expression.replace("$is_args$args", "$is_args_and_args");
    let mut pieces = expression.split('$');
    let prefix = pieces.next().unwrap_or_default();
    let variables: Vec<_> = pieces
        .map(|piece| {
            let end = piece.find(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_').unwrap_or(piece.len());
            piece.strip_prefix('{').and_then(|it| it.split_once('}')).unwrap_or_else(|| piece.split_at(end))
        })
        .collect();
    let Some(rest) = key.strip_prefix(prefix).filter(|rest| rest.len() <= MAX_VALUE_BYTES) else {
        return false;
    };
    // Each offset in `rest` at which the expression read so far can end. A variable may match several lengths.
    let mut reached = vec![0];
    for (name, literal) in variables {
        let can_end_at = |end: usize| {
            let Some(before) = rest.get(..end).and_then(|it| it.strip_suffix(literal)) else { return false };
            reached.iter().any(|&start| before.get(start..).is_some_and(|value| can_be_variable(name, value)))
        };
        reached = (0..=rest.len()).filter(|&end| can_end_at(end)).collect();
    }
    reached.contains(&rest.len())
}
