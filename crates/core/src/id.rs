//! Node ids: `n1`, `n2`, … for servers and `c1`, `c2`, … for clients, the same in the UI, in traces and in
//! code.

use std::fmt;
use std::str::FromStr;

use serde::{Serialize, Serializer};

/// The id of a node. Ids are assigned in increasing order and never reused within a run.
///
/// Servers sort before clients, and each group sorts by number.
///
/// # Examples
///
/// ```
/// use faultscope_core::NodeId;
///
/// let server: NodeId = "n2".parse()?;
/// assert_eq!(server, NodeId::server(2));
/// assert_eq!(NodeId::client(1).to_string(), "c1");
/// assert!(server < NodeId::client(1));
/// # Ok::<(), faultscope_core::ParseNodeIdError>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(u16);

const CLIENT_BIT: u16 = 1 << 15;

impl NodeId {
    /// Returns the id of server `n<number>`.
    ///
    /// # Panics
    ///
    /// Panics if `number` is not in `1..=32767`.
    pub const fn server(number: u16) -> Self {
        assert!(number > 0 && number < CLIENT_BIT);
        Self(number)
    }

    /// Returns the id of client `c<number>`.
    ///
    /// # Panics
    ///
    /// Panics if `number` is not in `1..=32767`.
    pub const fn client(number: u16) -> Self {
        assert!(number > 0 && number < CLIENT_BIT);
        Self(number | CLIENT_BIT)
    }

    /// Returns whether this id belongs to a client.
    pub const fn is_client(self) -> bool {
        self.0 & CLIENT_BIT != 0
    }

    /// Encodes the id as a single integer, for use in scenes and hashes.
    pub const fn code(self) -> u16 {
        self.0
    }

    /// Decodes the result of [`NodeId::code`]. Returns `None` if `code` is not a valid id.
    pub const fn from_code(code: u16) -> Option<Self> {
        if code & !CLIENT_BIT == 0 { None } else { Some(Self(code)) }
    }

    /// Returns the 1-based number after the `n` or `c` prefix.
    pub const fn number(self) -> u16 {
        self.0 & !CLIENT_BIT
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let prefix = if self.is_client() { 'c' } else { 'n' };
        write!(f, "{prefix}{}", self.number())
    }
}

impl fmt::Debug for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for NodeId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The error returned when a string is not a valid node id.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid node id: expected a server such as n1 or a client such as c1")]
pub struct ParseNodeIdError;

impl FromStr for NodeId {
    type Err = ParseNodeIdError;

    fn from_str(text: &str) -> Result<Self, ParseNodeIdError> {
        let (client_bit, digits) = match text.as_bytes().first() {
            Some(b'n') => (0, &text[1..]),
            Some(b'c') => (CLIENT_BIT, &text[1..]),
            _ => return Err(ParseNodeIdError),
        };
        if digits.starts_with(['0', '+']) {
            return Err(ParseNodeIdError);
        }
        let number: u16 = digits.parse().map_err(|_| ParseNodeIdError)?;
        if number == 0 || number >= CLIENT_BIT {
            Err(ParseNodeIdError)
        } else {
            Ok(Self(number | client_bit))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_round_trip_through_strings() {
        for id in [NodeId::server(1), NodeId::server(32767), NodeId::client(1), NodeId::client(12)] {
            assert_eq!(id.to_string().parse(), Ok(id));
        }
    }

    #[test]
    fn parse_rejects_non_canonical_ids() {
        for text in ["", "n", "c", "n0", "n01", "n+1", "n32768", "n65536", "x1", "N1", "n1 ", "n-1", "é1"] {
            assert_eq!(text.parse::<NodeId>(), Err(ParseNodeIdError), "{text}");
        }
    }

    #[test]
    fn servers_sort_before_clients() {
        assert!(NodeId::server(9) < NodeId::client(1));
    }
}
