//! TrueTime and commit wait, after Corbett et al., *Spanner* (2012), §3 and §4.1.2.
//!
//! The first server writes posts. A user who sees one writes a comment on the second server. The user passes on no
//! timestamp, so only the servers' clocks can order the two transactions.
//!
//! A server runs one transaction at a time, and a crash aborts it. Data and replication are not modelled.

use faultscope_core::{Effects, Input, NodeId, Protocol, Shaped, params, signed_us};
use serde::Serialize;

pub use crate::stepping::Reply;

faultscope_core::rules! {
    /// The two rules that together give external consistency.
    switchable { Start = "start", CommitWait = "commit-wait", }
    descriptive {}
}

/// The server that stores posts.
pub const POST_SERVER: NodeId = NodeId::server(1);
/// The server that stores comments.
pub const COMMENT_SERVER: NodeId = NodeId::server(2);

/// The shortest time between two readings of the clock during a wait, so that a faulty clock causes no busy loop.
const MIN_WAIT_US: u64 = 100;

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// ε, the bound that TrueTime assumes on a clock's error.
        uncertainty_us: u64 = 4_000,
        /// How far the clock of [`POST_SERVER`] is ahead, in addition to any clock fault.
        ahead_us: u64 = 4_000,
        /// How far the clock of [`COMMENT_SERVER`] is behind, in addition to any clock fault.
        behind_us: u64 = 4_000,
        /// The time between two posts.
        post_interval_us: u64 = 25_000,
        /// Whether posts are written without a command.
        is_automatic: bool = true,
    }
}

impl Params {
    /// Returns `TT.now()` on `server` when the simulator's clock for it reads `wall_us`.
    pub fn true_time(&self, server: NodeId, wall_us: i64) -> Interval {
        let offset_us =
            if server == POST_SERVER { signed_us(self.ahead_us) } else { -signed_us(self.behind_us) };
        let (clock_us, uncertainty_us) = (wall_us + offset_us, signed_us(self.uncertainty_us));
        Interval { earliest_us: clock_us - uncertainty_us, latest_us: clock_us + uncertainty_us }
    }
}

/// A closed interval that contains the true time, provided that the clock is within ε of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Interval {
    /// The clock's reading minus ε, which may be negative early in a run.
    pub earliest_us: i64,
    /// The clock's reading plus ε.
    pub latest_us: i64,
}

impl Interval {
    /// Returns the clock's reading.
    pub const fn clock_us(self) -> i64 {
        self.earliest_us.midpoint(self.latest_us)
    }
}

/// A message between the servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// A user has seen a post and comments on it.
    PostSeen {
        /// The post's number, from 1 since its server started.
        post: u64,
    },
}

/// A server's timers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next post is due.
    Post,
    /// The timestamp of the waiting transaction should have passed.
    CommitWait,
}

/// A request from the user.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Writes a post.
    Post,
}

/// A trace event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
pub enum Note {
    /// A transaction started and got its timestamp.
    #[note(cites(Start))]
    Started {
        /// The result of `TT.now()`.
        interval: Interval,
        /// The commit timestamp.
        timestamp_us: i64,
    },
    /// A transaction's write became visible.
    #[note(decision, cites(CommitWait))]
    Committed {
        /// The commit timestamp.
        timestamp_us: i64,
    },
    /// A write was rejected, because the previous transaction is still waiting.
    #[note(cites(CommitWait))]
    Rejected,
}

/// The state of a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// The timestamp of the latest transaction since the server started.
    pub timestamp_us: Option<i64>,
    /// Whether that transaction is in its commit wait.
    pub is_waiting: bool,
    /// The number of transactions committed since the server started.
    pub commits: u64,
}

impl Server {
    fn start(&mut self, fx: &mut Effects<'_, Self>) {
        if self.is_waiting {
            return fx.note(Note::Rejected);
        }
        let interval = fx.params().true_time(fx.id(), fx.now_us());
        let uses_latest = fx.params().is_enabled(Rule::Start);
        let timestamp_us = if uses_latest { interval.latest_us } else { interval.clock_us() };
        self.timestamp_us = Some(timestamp_us);
        self.is_waiting = true;
        fx.note(Note::Started { interval, timestamp_us });
        self.try_commit(fx);
    }

    /// Commits once `TT.after(timestamp)` holds. The timer alone does not prove that, as the clock may have been
    /// set back.
    fn try_commit(&mut self, fx: &mut Effects<'_, Self>) {
        let Some(timestamp_us) = self.timestamp_us.filter(|_| self.is_waiting) else { return };
        let earliest_us = fx.params().true_time(fx.id(), fx.now_us()).earliest_us;
        if earliest_us <= timestamp_us && fx.params().is_enabled(Rule::CommitWait) {
            return fx
                .set_timer(Timer::CommitWait, (timestamp_us.abs_diff(earliest_us) + 1).max(MIN_WAIT_US));
        }
        self.is_waiting = false;
        self.commits += 1;
        fx.note(Note::Committed { timestamp_us });
        if fx.id() == POST_SERVER {
            fx.send(COMMENT_SERVER, Message::PostSeen { post: self.commits });
        }
    }
}

impl Protocol for Server {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = ();

    fn boot((): (), fx: &mut Effects<'_, Self>) -> Self {
        if fx.id() == POST_SERVER && fx.params().is_automatic {
            fx.set_timer(Timer::Post, fx.params().post_interval_us);
        }
        Self::default()
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Timer(Timer::Post) => {
                fx.set_timer(Timer::Post, fx.params().post_interval_us);
                self.start(fx);
            }
            Input::Timer(Timer::CommitWait) => self.try_commit(fx),
            Input::Message { body: Message::PostSeen { .. }, .. } => self.start(fx),
            Input::Command { op, body: Command::Post } if fx.id() == POST_SERVER => {
                self.start(fx);
                fx.reply(op, Reply::Accepted);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Ignored),
        }
    }
}
