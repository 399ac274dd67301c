//! Transactions, their statements, and the results of statements.

use std::fmt;
use std::hash::{Hash, Hasher};

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The node that runs the database. Session `k` runs on client `k`.
pub const DATABASE: NodeId = NodeId::server(1);

/// A name in UTF-8, padded with zeros.
type Name = [u8; Key::MAX_NAME_BYTES];

/// The primary key of a row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, faultscope_core::SerializeDisplay)]
pub struct Key {
    /// The row's position in the table, starting at 0.
    pub index: u8,
    name: Name,
}

impl Key {
    /// The maximum length of a name in UTF-8.
    pub const MAX_NAME_BYTES: usize = 15;
    /// The first row of the default table.
    pub const X: Self = Self::letter(0, b'x');
    /// The second row of the default table.
    pub const Y: Self = Self::letter(1, b'y');
    /// The third row of the default table.
    pub const Z: Self = Self::letter(2, b'z');
    /// The keys of the default table, in order.
    pub const ALL: [Self; 3] = [Self::X, Self::Y, Self::Z];

    const fn letter(index: u8, letter: u8) -> Self {
        let mut name = [0; Self::MAX_NAME_BYTES];
        name[0] = letter;
        Self { index, name }
    }

    /// Creates a key, or returns `None` if `name` is longer than [`Key::MAX_NAME_BYTES`].
    pub(super) fn new(index: u8, name: &str) -> Option<Self> {
        let mut key = Self { index, name: [0; Self::MAX_NAME_BYTES] };
        key.name.get_mut(..name.len())?.copy_from_slice(name.as_bytes());
        Some(key)
    }

    /// Returns the row's initial value in a table that gives the rows no meaning: 10, 20 and so on.
    pub(super) const fn default_value(self) -> i32 {
        10 * (self.index as i32 + 1)
    }

    /// Returns the key's name in schedules and on the page.
    pub fn name(&self) -> &str {
        std::str::from_utf8(&self.name).unwrap_or_default().trim_end_matches('\0')
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Hashes only the index, and as an enum's discriminant, on which the fingerprints of published links depend.
impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_isize(self.index.into());
    }
}

/// Identifies a transaction. The transactions of session 2 are written `T2`, `T2.2`, `T2.3` and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct TxnId {
    /// The session that runs the transaction, starting at 1, or 0 for the database itself.
    pub session: u16,
    /// The sequence number within the session, starting at 1.
    pub number: u32,
}

impl TxnId {
    /// Returns the first transaction of `session`.
    pub const fn first(session: u16) -> Self {
        Self { session, number: 1 }
    }

    /// Returns the node of the transaction's session.
    pub const fn node(self) -> NodeId {
        if self.session == 0 { DATABASE } else { NodeId::client(self.session) }
    }
}

impl fmt::Display for TxnId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number {
            1 => write!(f, "T{}", self.session),
            number => write!(f, "T{}.{number}", self.session),
        }
    }
}

/// An SQL statement. A transaction begins with its first statement.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Statement {
    /// `SELECT`: reads the given rows.
    Read(Vec<Key>),
    /// `UPDATE`: sets a row to a value.
    Write(Key, i32),
    /// `COMMIT`.
    Commit,
    /// `ROLLBACK`.
    Abort,
}

impl Statement {
    /// Returns whether the statement is a commit or a rollback.
    pub const fn ends_transaction(&self) -> bool {
        matches!(self, Self::Commit | Self::Abort)
    }

    /// Returns the rows that the statement accesses.
    pub fn keys(&self) -> &[Key] {
        match self {
            Self::Read(keys) => keys,
            Self::Write(key, _) => std::slice::from_ref(key),
            Self::Commit | Self::Abort => &[],
        }
    }

    /// Returns the statement as an operation of `session` in a schedule, such as `w2(x=11)`.
    pub fn notation(&self, session: u16) -> String {
        match self {
            Self::Read(keys) => {
                let names: Vec<&str> = keys.iter().map(Key::name).collect();
                format!("r{session}({})", names.join(","))
            }
            Self::Write(key, value) => format!("w{session}({key}={value})"),
            Self::Commit => format!("c{session}"),
            Self::Abort => format!("a{session}"),
        }
    }
}

/// The reason why a transaction was aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum AbortReason {
    /// The session requested it.
    Rollback,
    /// A concurrent transaction updated the same row and committed (SQLSTATE 40001).
    ConcurrentUpdate,
    /// The transaction was part of a dangerous structure of read-write dependencies (SQLSTATE 40001).
    Dependencies,
    /// The transaction was the victim of deadlock detection (SQLSTATE 40P01).
    Deadlock,
    /// Wait-die: the transaction would have waited for an older one.
    WaitDie,
    /// Wound-wait: an older transaction would have waited for this one.
    WoundWait,
    /// The session was idle for too long, or restarted.
    Disconnected,
    /// The database crashed.
    Crash,
}

/// The database's response to a statement.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Response {
    /// The statement is waiting for a lock. Another response follows.
    Waiting,
    /// The values read, in the order of the statement's keys.
    Rows(Vec<i32>),
    /// The row was updated.
    Updated,
    /// The transaction committed with this timestamp.
    Committed(u64),
    /// The transaction was aborted.
    Aborted(AbortReason),
}

impl Response {
    /// Returns whether the transaction has committed or aborted.
    pub const fn ends_transaction(&self) -> bool {
        matches!(self, Self::Committed(_) | Self::Aborted(_))
    }
}

/// A version of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Version {
    /// The row.
    pub key: Key,
    /// The row's value.
    pub value: i32,
    /// The position in the row's history. The initial version is 1, and an aborted version's number is reused.
    pub number: u64,
    /// The transaction that wrote the version, or `None` for the initial one.
    pub writer: Option<TxnId>,
    /// The writer's commit timestamp, which is 0 for the initial version, or `None` while it is uncommitted.
    pub commit_ts: Option<u64>,
}
