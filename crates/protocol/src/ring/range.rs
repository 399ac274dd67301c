//! Range partitioning: ordered keys, and the table that assigns ranges of them to servers (Chang et al., "Bigtable",
//! OSDI 2006, §2 and §5).
//!
//! The keys are those of numbered orders, such as `order-1001`. A key may start with a digit, as in `2-order-1001`. Key
//! IDs sort as the names do, so prefixed keys come first.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The number of the first preloaded order.
pub const FIRST_ORDER: u32 = 1001;
/// The greatest order number. Larger ones are clamped.
pub const MAX_ORDER: u32 = 1999;

/// The lowest ID of an order's key, which is above those of all other keys.
const FIRST_ORDER_KEY: u32 = 100_000;
/// The number of IDs that share a prefix.
const KEYS_PER_PREFIX: u32 = 10_000;
/// The rank of the keys without a prefix, which follow the ten digits.
const NO_PREFIX: u32 = 10;
/// The number of preloaded keys in each initial range but the last.
const INITIAL_RANGE_KEYS: u32 = 5;

/// The key of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OrderKey {
    /// The leading digit, from 0 to 9, if there is one.
    pub prefix: Option<u32>,
    /// The order number, at most [`MAX_ORDER`].
    pub number: u32,
}

impl OrderKey {
    /// Returns the key with this ID, or `None` if it is not an order's.
    pub fn from_id(key: u32) -> Option<Self> {
        let offset = key.checked_sub(FIRST_ORDER_KEY)?;
        let prefix = Some(offset / KEYS_PER_PREFIX).filter(|&rank| rank < NO_PREFIX);
        Some(Self { prefix, number: offset % KEYS_PER_PREFIX })
    }

    /// Returns the key's ID.
    pub fn id(self) -> u32 {
        let rank = self.prefix.map_or(NO_PREFIX, |digit| digit.min(NO_PREFIX - 1));
        FIRST_ORDER_KEY + rank * KEYS_PER_PREFIX + self.number.min(MAX_ORDER)
    }
}

impl fmt::Display for OrderKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(digit) = self.prefix {
            write!(f, "{digit}-")?;
        }
        write!(f, "order-{}", self.number)
    }
}

/// The rule that derives a key's prefix from its order number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum KeyPrefix {
    /// No prefix.
    None,
    /// The thousands digit of the number.
    FirstDigit,
    /// The number modulo 2.
    Mod2,
    /// The number modulo 3.
    Mod3,
}

impl KeyPrefix {
    /// Returns the ID of the key of order `number`.
    pub fn key(self, number: u32) -> u32 {
        let prefix = match self {
            Self::None => None,
            Self::FirstDigit => Some(number / 1000),
            Self::Mod2 => Some(number % 2),
            Self::Mod3 => Some(number % 3),
        };
        OrderKey { prefix, number }.id()
    }
}

/// Consecutive orders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Orders {
    /// The first order number.
    pub first: u32,
    /// The last order number, inclusive and at least `first`.
    pub last: u32,
    /// The prefix of their keys.
    pub prefix: KeyPrefix,
}

impl Orders {
    /// Returns the IDs of the orders' keys, by order number.
    pub fn keys(self) -> impl Iterator<Item = u32> {
        (self.first..=self.last).map(move |number| self.prefix.key(number))
    }

    /// Returns the intervals of key IDs that a scan of the orders reads: one for each prefix.
    pub fn spans(self) -> impl Iterator<Item = RangeInclusive<u32>> {
        let digits = match self.prefix {
            KeyPrefix::None => None,
            KeyPrefix::FirstDigit => Some(self.first / 1000..=self.last / 1000),
            KeyPrefix::Mod2 => Some(0..=1),
            KeyPrefix::Mod3 => Some(0..=2),
        };
        let plain = digits.is_none().then_some(None);
        digits.into_iter().flatten().map(Some).chain(plain).map(move |prefix| {
            OrderKey { prefix, number: self.first }.id()..=OrderKey { prefix, number: self.last }.id()
        })
    }

    /// Returns whether a scan of the orders reads `key`.
    pub fn covers(self, key: u32) -> bool {
        self.spans().any(|span| span.contains(&key))
    }
}

impl fmt::Display for Orders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}–{}", self.first, self.last)
    }
}

/// The first key and the owner of each range, in key order. A split point thus belongs to the range on its right.
///
/// Empty if keys are placed by hash. An empty table does not affect a run's fingerprint.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct RangeTable(Vec<(u32, NodeId)>);

impl RangeTable {
    /// The greatest number of ranges that splits can produce.
    pub const MAX_RANGES: usize = 12;

    /// Returns a table with one range per member, split at `order-1006`, `order-1011` and so on.
    pub(super) fn initial(members: &[NodeId]) -> Self {
        let split_points = (1..).map(|index| KeyPrefix::None.key(FIRST_ORDER + index * INITIAL_RANGE_KEYS));
        Self(std::iter::once(0).chain(split_points).zip(members.iter().copied()).collect())
    }

    /// Returns the first key ID and the owner of each range. The first range starts at 0.
    pub fn ranges(&self) -> &[(u32, NodeId)] {
        &self.0
    }

    /// Returns whether keys are placed by hash instead.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the index of the range that contains `key`.
    pub fn index_of(&self, key: u32) -> usize {
        self.0.partition_point(|&(start, _)| start <= key).saturating_sub(1)
    }

    /// Returns the owner of `key`, or `None` if the table is empty.
    pub fn owner(&self, key: u32) -> Option<NodeId> {
        self.0.get(self.index_of(key)).map(|&(_, owner)| owner)
    }

    /// Returns whether a range starts at `key`.
    pub fn is_split_at(&self, key: u32) -> bool {
        self.0.iter().any(|&(start, _)| start == key)
    }

    /// Returns the owner of each range that overlaps `span`.
    pub(super) fn owners(&self, span: &RangeInclusive<u32>) -> impl Iterator<Item = NodeId> + use<'_> {
        let ranges = self.0.get(self.index_of(*span.start())..=self.index_of(*span.end()));
        ranges.into_iter().flatten().map(|&(_, owner)| owner)
    }

    /// Splits the range that contains `key`, and gives the part from `key` onwards to `owner`.
    pub(super) fn split(&mut self, key: u32, owner: NodeId) {
        self.0.insert(self.0.partition_point(|&(start, _)| start <= key), (key, owner));
    }

    /// Gives the ranges of `from` to `to`.
    pub(super) fn reassign(&mut self, from: NodeId, to: NodeId) {
        self.0.iter_mut().filter(|(_, owner)| *owner == from).for_each(|(_, owner)| *owner = to);
    }
}

impl Hash for RangeTable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}
