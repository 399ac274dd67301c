//! Trace events.

use faultscope_core::NodeId;
use serde::Serialize;

use super::params::{Rule, Version};

/// A trace event. A version of `None` stands for a key that does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The cache returned an entry.
    #[note(cites(FixedTtl))]
    Hit {
        /// The reader.
        client: NodeId,
        version: Option<Version>,
    },
    /// The cache had no entry.
    Missed {
        /// The reader.
        client: NodeId,
        /// Whether it was granted a lease.
        has_lease: bool,
    },
    /// Another client holds the key's lease.
    #[note(cites(OneLease))]
    Blocked {
        /// The reader.
        client: NodeId,
    },
    /// The cache stored a value.
    Stored {
        /// The reader or writer.
        client: NodeId,
        /// The id of the set, which follows that of the read or commit that gave the value.
        id: u64,
        version: Option<Version>,
    },
    /// The cache refused a value, because its lease was cancelled.
    #[note(cites(CancelLease))]
    Refused {
        /// The reader.
        client: NodeId,
        version: Option<Version>,
    },
    /// The cache ignored a value that is not newer than its own.
    #[note(cites(CompareVersions))]
    Ignored {
        /// The reader or writer.
        client: NodeId,
        version: Option<Version>,
    },
    /// The cache handled a delete.
    Deleted {
        /// The writer or the follower.
        client: NodeId,
        had_value: bool,
        /// Whether a lease was cancelled.
        had_lease: bool,
    },
    /// The cache dropped everything.
    Evicted,
    /// An entry or a lease expired.
    Expired,
    /// A database answered a query.
    Read {
        /// The reader.
        client: NodeId,
        /// The id of its request.
        id: u64,
        version: Option<Version>,
    },
    /// A writer asked for the row's lock.
    #[note(name = if *is_granted { "locked" } else { "lock held" })]
    Locked {
        /// The writer.
        client: NodeId,
        /// Whether it got the lock.
        is_granted: bool,
    },
    /// The primary committed a version.
    #[note(decision)]
    Committed {
        /// The writer.
        client: NodeId,
        /// The id of its request.
        id: u64,
        version: Version,
    },
    /// The replica applied a version.
    Applied { version: Version },
    /// A reader or writer began a request, except in an open-loop workload.
    Began,
    /// A reader answered its user.
    Answered { version: Option<Version> },
    /// A reader's request timed out or was rejected.
    Failed,
    /// A writer told its user that the write succeeded.
    Acknowledged { version: Version },
}

impl Note {
    /// Returns the node whose request a server handled, if the note is about one.
    pub const fn client(self) -> Option<NodeId> {
        match self {
            Self::Hit { client, .. }
            | Self::Missed { client, .. }
            | Self::Blocked { client }
            | Self::Stored { client, .. }
            | Self::Refused { client, .. }
            | Self::Ignored { client, .. }
            | Self::Deleted { client, .. }
            | Self::Read { client, .. }
            | Self::Locked { client, .. }
            | Self::Committed { client, .. } => Some(client),
            _ => None,
        }
    }
}
