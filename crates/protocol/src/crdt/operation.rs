//! The edits that a user can request, and the operations that they become.

use faultscope_core::Shaped;
use serde::Serialize;

use super::params::Kind;
use super::version::{Tag, Timestamp, VersionVector};

/// An item of a shopping list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the names are the values")]
pub enum Item {
    Milk,
    Eggs,
    Bread,
    Tea,
    Jam,
}

impl Item {
    /// All items, in ascending order.
    pub const ALL: [Self; 5] = [Self::Milk, Self::Eggs, Self::Bread, Self::Tea, Self::Jam];
    /// The ids of [`Item::ALL`].
    pub const IDS: [&str; 5] = ["milk", "eggs", "bread", "tea", "jam"];

    /// Returns the id that names the item in links and traces.
    pub const fn id(self) -> &'static str {
        Self::IDS[self as usize]
    }
}

/// An edit, or a change of mode. Indices start at 0 and count visible characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Command {
    /// Add an item to the set, even if it is present.
    Add(Item),
    /// Remove an item that is present.
    Remove(Item),
    /// Add 1 to the counter.
    Increment,
    /// Subtract 1 from the counter.
    Decrement,
    /// Write the register.
    Set(u32),
    /// Insert a character, which will have this index.
    Insert { index: u8, character: char },
    /// Delete the character at this index.
    Delete { index: u8 },
    /// Stop the replica's automatic edits.
    Manual,
    /// Start the replica's automatic edits.
    Automatic,
}

impl Command {
    /// Returns the interface that the command belongs to, or `None` if it is not an edit.
    pub const fn kind(self) -> Option<Kind> {
        Some(match self {
            Self::Add(_) | Self::Remove(_) => Kind::Set,
            Self::Increment | Self::Decrement => Kind::Counter,
            Self::Set(_) => Kind::Register,
            Self::Insert { .. } | Self::Delete { .. } => Kind::Text,
            Self::Manual | Self::Automatic => return None,
        })
    }
}

/// The reason why an edit had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
pub enum Refusal {
    /// The command belongs to another kind of data type.
    Unsupported,
    /// The replica has no such item or index.
    NotFound,
    /// The text has reached [`MAX_TEXT_LENGTH`](super::MAX_TEXT_LENGTH).
    TextFull,
    /// Another replica has yet to acknowledge [`WINDOW`](super::WINDOW) operations of this one.
    WindowFull,
}

/// An update: a command, and what its replica had observed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Operation {
    /// The identity of the update.
    pub tag: Tag,
    /// The updates that happened before it.
    pub context: VersionVector,
    /// The time of its [`Timestamp`].
    pub time: i64,
    /// The edit.
    pub command: Command,
    /// The tags that a remove observed, the writes that a write replaces, the deleted character, or the character that
    /// an insertion follows, if any.
    pub targets: Vec<Tag>,
    /// The inserted character's [`position`](super::Character::position).
    pub position: Option<u32>,
}

impl Operation {
    /// Returns the update's timestamp.
    pub const fn timestamp(&self) -> Timestamp {
        Timestamp { time: self.time, tag: self.tag }
    }
}
