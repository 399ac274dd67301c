//! The values from which one frame is drawn.

use std::ops::Range;

use faultscope_lab::prelude::*;

use super::strings;

/// Everything that one frame shows, apart from messages and partitions.
pub struct Cluster<'a> {
    /// The servers, clockwise from the top.
    pub servers: &'a [Server],
    /// The number of servers that the run began with.
    pub initial_servers: usize,
    /// The largest number of seats that a tally can have during the run.
    pub max_seats: usize,
    /// Each client, and its latest request.
    pub clients: &'a [(NodeId, Option<Remark>)],
    /// The table of logs.
    pub table: Table<'a>,
    /// Returns the entry of the server with this position in `servers` at a log index. It is called only for the
    /// newest and the visible entries.
    pub entry: &'a dyn Fn(usize, u64) -> Option<Chip>,
    /// A log index that must be visible, even if the newest then are not.
    pub pinned_index: Option<u64>,
}

/// The table of logs.
pub struct Table<'a> {
    /// Whether entries are expected. Otherwise the servers get its space.
    pub is_needed: bool,
    /// The length of the longest log at the start. The table grows, and its cells narrow, to show all of it.
    pub initial_entries: usize,
    /// The text above it, which may be empty. A table with a title is drawn even before the first entry.
    pub title: &'a str,
    /// The positions of the servers that have a row. Their number determines the layout.
    pub rows: Vec<usize>,
    /// The latest repair of a log, or `None` if the table keeps no space for one.
    pub probes: Option<Probes>,
}

/// A follower's answers to a leader that steps back through its log, one entry at a time.
#[derive(Clone, Default)]
pub struct Probes {
    /// The follower, or `None` before the first refusal.
    pub follower: Option<NodeId>,
    /// The indexes at which its log did not match.
    pub refused: Range<u64>,
    /// Whether it has matched at the index before those.
    pub is_matched: bool,
}

/// What is shown of one server.
pub struct Server {
    /// The server's id.
    pub id: NodeId,
    /// The name in seats and in the table.
    pub name: String,
    /// The zone in which it runs.
    pub zone: u16,
    /// Its current term, if known.
    pub term: Option<u64>,
    /// Its role, if known.
    pub role: Option<Role>,
    /// Its election timer, if that is armed.
    pub timer: Option<Timer>,
    /// The extent of its log.
    pub log: Log,
    /// The tally that is in view. Its seats replace a leader's crown unless they fit in its panel.
    pub tally: Option<Tally>,
    /// The text beside it.
    pub remark: Option<Remark>,
}

/// A server's role, or the fault that keeps it from having one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// It accepts a leader's entries.
    Follower,
    /// It asks whether it could win an election.
    PreCandidate,
    /// It asks for votes.
    Candidate,
    /// It has won the election of its term.
    Leader,
    /// It is paused.
    Frozen,
    /// It is down.
    Crashed,
    /// Its program has failed.
    Stopped,
}

impl Role {
    /// Returns `role` unless the node's status overrides it.
    pub const fn unless_faulty(role: Option<Self>, status: Status) -> Option<Self> {
        match status {
            Status::Up => role,
            Status::Paused => Some(Self::Frozen),
            Status::Down => Some(Self::Crashed),
            Status::Absent => None,
        }
    }

    /// Returns the display name.
    pub const fn title(self) -> LocalizedText {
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

    /// Returns the outline of the server's disc.
    pub const fn outline(self) -> Outline {
        match self {
            Self::Leader => Outline::Thick,
            Self::PreCandidate | Self::Candidate => Outline::Tentative,
            _ => Outline::Plain,
        }
    }
}

/// An election timer, in fractions of its timeout.
#[derive(Clone, Copy, Default)]
pub struct Timer {
    /// What is left of the timeout, from 0 to 1.
    pub remaining: f64,
    /// What was left of the previous timeout, if a leader's message reset it.
    pub refilled_from: Option<f64>,
    /// How much the timer is emphasised because it is the next to fire, from 0 to 1.
    pub urgency: f32,
}

/// The extent of a server's log. Indexes start at 1, and 0 means none.
#[derive(Clone, Copy, Default)]
pub struct Log {
    /// The last index that a snapshot covers.
    pub snapshot_index: u64,
    /// The index of the last entry.
    pub last_index: u64,
    /// Whether the missing entries are counted in words even if some of the log is visible.
    pub is_lagging: bool,
}

/// What a candidate or leader is counting towards a majority.
pub struct Tally {
    /// The term in which it counts.
    pub term: u64,
    /// Whether it counts votes, and not the replicas of an entry.
    pub is_vote: bool,
    /// The sets of servers that each need a majority. A joint configuration has two.
    pub electorates: Vec<Electorate>,
    /// The servers that have also voted for another leader in this term.
    pub double_voters: Vec<NodeId>,
    /// The time at which it reached a majority, in microseconds.
    pub succeeded_us: Option<u64>,
    /// Whether this frame shows that moment.
    pub is_victory: bool,
}

/// A set of servers of which a majority must agree.
pub struct Electorate {
    /// The number of members.
    pub size: usize,
    /// The members that count, in the order of their seats.
    pub supporters: Vec<NodeId>,
}

/// The one line of text that a node gets when something unusual applies to it.
pub struct Remark {
    /// The wording, and one that is shorter or the same.
    pub texts: [String; 2],
    /// The colour of the text.
    pub tint: Tint,
}

impl Remark {
    /// Creates a remark that has no shorter wording.
    pub fn new(text: impl Into<String>, tint: Tint) -> Self {
        let text = text.into();
        Self { texts: [text.clone(), text], tint }
    }

    /// Returns the longer wording if it fits in `width` pixels, and otherwise the shorter.
    pub(super) fn text(&self, width: f64) -> &str {
        &self.texts[usize::from(font::CAPTION.width_of(&self.texts[0]) > width)]
    }
}
