//! The part of a key that a configured program hashes.

use std::net::{IpAddr, Ipv4Addr};
use std::rc::Rc;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::{Text, text};

use crate::setup::strings;

/// The length in bytes of the longest key that is compared with an expression of nginx. The work grows with its square.
const MAX_VALUE_BYTES: usize = 1_024;
/// The position of Cassandra's token 0. Adding it keeps the order of signed tokens.
pub(super) const TOKEN_OFFSET: u64 = 1 << 63;

/// What a key stands for, and which part of it counts.
#[derive(Clone, PartialEq)]
pub(super) enum Part {
    Whole,
    /// The value of this expression of nginx.
    Value(String),
    /// The value of a header, which HAProxy would split at commas.
    Header,
    /// The text between two characters, unless that is missing or empty.
    Tag(char, char),
    /// The start of a URI, with at most `len` bytes and `depth` slashes.
    Uri {
        keeps_query: bool,
        len: usize,
        depth: usize,
    },
    /// A URI's path, which nginx would decode and normalise.
    NormalizedPath,
    /// A parameter of a URI. Any key that is not a URI is its value. nginx ignores the name's case, and an empty value.
    Parameter {
        name: String,
        is_nginx: bool,
    },
    /// The four bytes of an IPv4 address.
    Address,
    /// Cassandra's token, or a partition key of type `text`.
    Token,
}

impl Part {
    pub(super) const fn uri(keeps_query: bool) -> Self {
        Self::Uri { keeps_query, len: usize::MAX, depth: usize::MAX }
    }

    /// Returns this part of a key, or `None` if the key lacks it. Fails if the key has the wrong form.
    pub(super) fn of<'a>(&self, key: &'a str) -> Result<Option<&'a str>, Text> {
        let refuse = |reason| Err(text!(reason, key = excerpt(key)));
        let path = key.split('?').next().unwrap_or_default();
        let is_url = !key.starts_with('/') && path.contains("://");
        let is_uri = is_url || key.starts_with('/') || path != key;
        Ok(match self {
            Self::Value(source) if !can_be_value(key, source) => {
                return Err(text!(strings::KEY_NOT_VALUE, key = excerpt(key), source));
            }
            Self::Uri { .. } | Self::NormalizedPath | Self::Parameter { .. }
                if is_uri && key.contains('#') =>
            {
                return refuse(strings::KEY_HAS_FRAGMENT);
            }
            Self::Header if key.contains(',') => return refuse(strings::KEY_HAS_COMMA),
            Self::Address if key.parse::<Ipv4Addr>().is_err() => return refuse(strings::KEY_NOT_ADDRESS),
            Self::Token if key.split('-').map(str::len).eq([8, 4, 4, 4, 12]) => {
                return refuse(strings::KEY_IS_UUID);
            }
            // Cassandra's MurmurHash3 departs from the standard one for other bytes.
            Self::Token if !key.is_ascii() => return refuse(strings::KEY_NOT_ASCII),
            Self::Uri { .. } if is_url || !key.is_ascii() || key.contains(' ') => {
                return refuse(strings::KEY_NOT_PATH);
            }
            Self::NormalizedPath if !is_normal(path) => return refuse(strings::KEY_NOT_NORMAL),
            Self::NormalizedPath => Some(path),
            Self::Uri { keeps_query, len, depth } => {
                let uri = if *keeps_query { key } else { path };
                let end = uri.match_indices('/').nth(*depth).map_or(uri.len(), |(at, _)| at);
                uri.get(..end.min(*len))
            }
            Self::Parameter { name, is_nginx } if is_uri => {
                let query = key.get(path.len() + 1..).unwrap_or_default();
                parameter(query, name, *is_nginx)
            }
            Self::Tag(open, close) => {
                let tag = key.split_once(*open).and_then(|(_, rest)| rest.split_once(*close));
                tag.map(|(tag, _)| tag).filter(|tag| !tag.is_empty()).or(Some(key))
            }
            _ => Some(key),
        })
    }
}

/// Returns the value of the first parameter with this name in a query string.
fn parameter<'a>(query: &'a str, name: &str, is_nginx: bool) -> Option<&'a str> {
    let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let (_, value) = pairs.find(|&(own, _)| own == name || is_nginx && own.eq_ignore_ascii_case(name))?;
    if is_nginx && value.is_empty() { None } else { Some(value) }
}

/// Returns whether nginx would leave a path as it is.
fn is_normal(path: &str) -> bool {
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
fn can_be_value(key: &str, expression: &str) -> bool {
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

/// How a config turns a key into a position.
#[derive(Clone)]
pub(super) struct KeyRule {
    pub(super) part: Part,
    /// The config's words for the rule, such as `balance uri`.
    pub(super) source: String,
    /// Returns the position of a key's part.
    pub(super) position: Rc<dyn Fn(&str) -> u64>,
}

impl KeyRule {
    pub(super) fn new(part: Part, source: &str, position: impl Fn(&str) -> u64 + 'static) -> Self {
        Self { part, source: source.to_owned(), position: Rc::new(position) }
    }

    /// Like [`KeyRule::new`], for a hash that can also take a [`Part::Address`].
    pub(super) fn over_bytes(part: Part, source: &str, position: impl Fn(&[u8]) -> u64 + 'static) -> Self {
        let is_address = part == Part::Address;
        Self::new(part, source, move |text| match text.parse::<Ipv4Addr>() {
            Ok(address) if is_address => position(&address.octets()),
            _ => position(text.as_bytes()),
        })
    }

    /// Says what is hashed for a valid key.
    pub(super) fn describe(&self, key: &str) -> Text {
        let source = &self.source;
        let Ok(Some(part)) = self.part.of(key) else { return text!(strings::HASHED_NOTHING, source) };
        let template = match self.part {
            Part::Token if key.parse::<i64>().is_ok() => return text!(strings::HASHED_NUMBER),
            Part::Token => {
                let token = (self.position)(part).wrapping_sub(TOKEN_OFFSET).cast_signed();
                return text!(strings::HASHED_TOKEN, part = excerpt(part), token);
            }
            Part::Address => strings::HASHED_ADDRESS,
            Part::Uri { .. } | Part::NormalizedPath if !key.starts_with('/') => strings::HASHED_WITHOUT_SLASH,
            Part::Value(_) | Part::Header | Part::Parameter { .. } => strings::HASHED_VALUE,
            _ => strings::HASHED_PART,
        };
        text!(template, part = excerpt(part), source)
    }
}
