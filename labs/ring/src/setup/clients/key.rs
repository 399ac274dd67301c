//! The part of a key that a configured program hashes.
//!
//! Many configs hash less than the whole key. Redis hashes only `42` of `user:{42}:name`, and HAProxy's `balance uri`
//! only `/cart` of `/cart?id=7`. A [`Part`] selects that text, and a [`KeyRule`] adds the hash function. A key is refused
//! if the real program would first change it in a way that is not reproduced here.

mod nginx;

use std::net::Ipv4Addr;
use std::rc::Rc;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::{Text, text};

use self::nginx::{can_be_value, is_normal};
use crate::setup::strings;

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
        self.check(key)?;
        let path = path_of(key);
        Ok(match self {
            Self::NormalizedPath => Some(path),
            Self::Uri { keeps_query, len, depth } => {
                let uri = if *keeps_query { key } else { path };
                let end = uri.match_indices('/').nth(*depth).map_or(uri.len(), |(at, _)| at);
                uri.get(..end.min(*len))
            }
            Self::Parameter { name, is_nginx } if is_uri(key) => {
                let query = key.get(path.len() + 1..).unwrap_or_default();
                parameter(query, name, *is_nginx)
            }
            Self::Tag(open, close) => Some(tag(key, *open, *close).unwrap_or(key)),
            _ => Some(key),
        })
    }

    /// Refuses a key that the program could not receive, or would not hash as it is.
    fn check(&self, key: &str) -> Result<(), Text> {
        let reason = match self {
            Self::Value(source) if !can_be_value(key, source) => {
                return Err(text!(strings::KEY_NOT_VALUE, key = excerpt(key), source));
            }
            Self::Uri { .. } | Self::NormalizedPath | Self::Parameter { .. }
                if is_uri(key) && key.contains('#') =>
            {
                strings::KEY_HAS_FRAGMENT
            }
            Self::Header if key.contains(',') => strings::KEY_HAS_COMMA,
            Self::Address if key.parse::<Ipv4Addr>().is_err() => strings::KEY_NOT_ADDRESS,
            Self::Token if looks_like_uuid(key) => strings::KEY_IS_UUID,
            // Cassandra's MurmurHash3 departs from the standard one for other bytes.
            Self::Token if !key.is_ascii() => strings::KEY_NOT_ASCII,
            Self::Uri { .. } if is_full_url(key) || !key.is_ascii() || key.contains(' ') => {
                strings::KEY_NOT_PATH
            }
            Self::NormalizedPath if !is_normal(path_of(key)) => strings::KEY_NOT_NORMAL,
            _ => return Ok(()),
        };
        Err(text!(reason, key = excerpt(key)))
    }
}

/// Returns a key without its query string.
fn path_of(key: &str) -> &str {
    key.split('?').next().unwrap_or_default()
}

/// Returns whether a key starts with a scheme, such as `https://`.
fn is_full_url(key: &str) -> bool {
    !key.starts_with('/') && path_of(key).contains("://")
}

fn is_uri(key: &str) -> bool {
    is_full_url(key) || key.starts_with('/') || key.contains('?')
}

fn looks_like_uuid(key: &str) -> bool {
    key.split('-').map(str::len).eq([8, 4, 4, 4, 12])
}

/// Returns the text between the first `open` and the next `close`, unless it is empty.
fn tag(key: &str, open: char, close: char) -> Option<&str> {
    let (_, rest) = key.split_once(open)?;
    let (tag, _) = rest.split_once(close)?;
    if tag.is_empty() { None } else { Some(tag) }
}

/// Returns the value of the first parameter with this name in a query string.
fn parameter<'a>(query: &'a str, name: &str, is_nginx: bool) -> Option<&'a str> {
    let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let (_, value) = pairs.find(|&(own, _)| own == name || is_nginx && own.eq_ignore_ascii_case(name))?;
    if is_nginx && value.is_empty() { None } else { Some(value) }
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
