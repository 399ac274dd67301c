//! The values from which one frame is drawn.

use faultscope_framework::lab::prelude::*;

use super::strings;

/// Everything that one frame shows, apart from messages and partitions.
pub(crate) struct Cluster<'a> {
    /// The servers, clockwise from the top.
    pub(crate) servers: &'a [Server],
    /// The number of servers that the run began with.
    pub(crate) initial_servers: usize,
    /// The largest number of seats that a tally can have during the run.
    pub(crate) max_seats: usize,
    /// Each client, and its latest request.
    pub(crate) clients: &'a [(NodeId, Option<Remark>)],
    pub(crate) table: Table<'a>,
    /// Returns the entry of the server with this position in `servers` at a log index. It is called only for the
    /// newest and the visible entries.
    pub(crate) entry: &'a dyn Fn(usize, u64) -> Option<Chip>,
    /// A log index that must be visible, even if the newest then are not.
    pub(crate) pinned_index: Option<u64>,
}

/// The table of logs, which replaces the logs beside the servers.
pub(crate) struct Table<'a> {
    /// Whether it is used even if the logs fit beside the servers.
    pub(crate) is_preferred: bool,
    /// The text above it, which may be empty. A table with a title is drawn even before the first entry.
    pub(crate) title: &'a str,
    /// The positions of the servers that have a row. Their number determines the layout.
    pub(crate) rows: Vec<usize>,
}

/// What is shown of one server.
pub(crate) struct Server {
    pub(crate) id: NodeId,
    /// The name in seats and in the table.
    pub(crate) name: String,
    pub(crate) zone: u16,
    pub(crate) term: Option<u64>,
    pub(crate) role: Option<Role>,
    pub(crate) timer: Option<Timer>,
    pub(crate) log: Log,
    /// The tally that is in view. Its seats replace a leader's crown unless they fit in its panel.
    pub(crate) tally: Option<Tally>,
    pub(crate) remark: Option<Remark>,
}

/// A server's role, or the fault that keeps it from having one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
    Frozen,
    Crashed,
    /// Its program has failed.
    Stopped,
}

impl Role {
    /// Returns `role` unless the node's status overrides it.
    pub(crate) const fn unless_faulty(role: Option<Self>, status: Status) -> Option<Self> {
        match status {
            Status::Up => role,
            Status::Paused => Some(Self::Frozen),
            Status::Down => Some(Self::Crashed),
            Status::Absent => None,
        }
    }

    pub(crate) const fn title(self) -> LocalizedText {
        match self {
            Self::Follower => strings::FOLLOWER,
            Self::PreCandidate => strings::PRECANDIDATE,
            Self::Candidate => strings::CANDIDATE,
            Self::Leader => strings::LEADER,
            Self::Frozen => strings::FROZEN,
            Self::Crashed => strings::CRASHED,
            Self::Stopped => strings::STOPPED,
        }
    }

    pub(crate) const fn outline(self) -> Outline {
        match self {
            Self::Leader => Outline::Thick,
            Self::PreCandidate | Self::Candidate => Outline::Tentative,
            _ => Outline::Plain,
        }
    }
}

/// An election timer, in fractions of its timeout.
#[derive(Clone, Copy, Default)]
pub(crate) struct Timer {
    pub(crate) remaining: f64,
    /// What was left of the previous timeout, if a leader's message reset it.
    pub(crate) refilled_from: Option<f64>,
}

/// The extent of a server's log. Indexes start at 1, and 0 means none.
#[derive(Clone, Copy, Default)]
pub(crate) struct Log {
    /// The last index that a snapshot covers.
    pub(crate) snapshot_index: u64,
    pub(crate) last_index: u64,
    /// Whether the missing entries are counted in words even if some of the log is visible.
    pub(crate) is_lagging: bool,
}

/// What a candidate or leader is counting towards a majority.
pub(crate) struct Tally {
    pub(crate) term: u64,
    /// Whether it counts votes, and not the replicas of an entry.
    pub(crate) is_vote: bool,
    /// The sets of servers that each need a majority. A joint configuration has two.
    pub(crate) electorates: Vec<Electorate>,
    /// The servers that have also voted for another leader in this term.
    pub(crate) double_voters: Vec<NodeId>,
    /// The time at which it reached a majority, in microseconds.
    pub(crate) succeeded_us: Option<u64>,
    /// Whether this frame shows that moment.
    pub(crate) is_victory: bool,
}

/// A set of servers of which a majority must agree.
pub(crate) struct Electorate {
    pub(crate) size: usize,
    /// The members that count, in the order of their seats.
    pub(crate) supporters: Vec<NodeId>,
}

/// The one line of text that a node gets when something unusual applies to it.
pub(crate) struct Remark {
    /// The wording, and one that is shorter or the same.
    pub(crate) texts: [String; 2],
    pub(crate) tint: Tint,
}

impl Remark {
    pub(crate) fn new(text: impl Into<String>, tint: Tint) -> Self {
        let text = text.into();
        Self { texts: [text.clone(), text], tint }
    }

    /// Returns the longer wording if it fits in `width` pixels, and otherwise the shorter.
    pub(super) fn text(&self, width: f64) -> &str {
        &self.texts[usize::from(font::CAPTION.width_of(&self.texts[0]) > width)]
    }
}
