//! The results of running a handler: its effects, and the failure that stopped it.

use std::sync::Arc;

use crate::stop::Stop;

/// A call of the node API. JSON values are kept as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Sends a message.
    Send {
        /// The sender that a line of standard output names, unless that is the node itself.
        src: Option<String>,
        /// The recipient's id, such as `n2` or `c1`.
        dest: String,
        /// The body's `type`, or an empty string if it has none.
        kind: String,
        /// Whether the body has an `in_reply_to` field.
        is_reply: bool,
        /// The body, a JSON object.
        body: Arc<str>,
    },
    /// Sets the timer with this name to expire after this many microseconds.
    SetTimer(Arc<str>, u64),
    /// Cancels the timer with this name.
    ClearTimer(Arc<str>),
    /// Replaces the durable value with this JSON value.
    Persist(Arc<str>),
    /// Writes a line to the log.
    Log(Arc<str>),
    /// Sets the node's label and its colour: 0 for grey, 1 to 8 for the owner colours, or 9 for red.
    Show(Arc<str>, u8),
    /// Reports that the node has applied an entry of a replicated log.
    Applied {
        /// The entry's position in the log.
        index: u64,
        /// Its JSON value.
        value: Arc<str>,
        /// The term in which it was created, if the program says so.
        term: Option<u64>,
    },
    /// Reports that the node has replaced its state with a snapshot of the entries up to and including this index.
    Restored(u64),
    /// Reports the node's part in an election.
    Status(Status),
}

/// A server's role in an election (Ongaro and Ousterhout 2014, §5.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// It waits for a leader's messages.
    #[default]
    Follower,
    /// It asks for votes.
    Candidate,
    /// It has won its term.
    Leader,
}

impl Role {
    /// Returns the name that programs use.
    pub const fn name(self) -> &'static str {
        ["follower", "candidate", "leader"][self as usize]
    }
}

/// What a program reports about its part in an election.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Status {
    /// The server's current term.
    pub term: u64,
    /// Its role in that term.
    pub role: Role,
    /// The ids of the servers that have voted for it in that term, in order of arrival.
    pub votes: Vec<String>,
}

impl Status {
    /// Returns `None` if the term is not a number, or the role is unknown.
    pub(crate) fn parse(term: &str, role: &str, votes: Vec<String>) -> Option<Self> {
        let role =
            [Role::Follower, Role::Candidate, Role::Leader].into_iter().find(|it| it.name() == role)?;
        Some(Self { term: term.parse().ok()?, role, votes })
    }

    /// Returns whether each vote is that of a different server.
    pub(crate) fn has_valid_votes(&self, node_ids: &[String]) -> bool {
        node_ids.iter().filter(|id| self.votes.contains(id)).count() == self.votes.len()
    }
}

impl Effect {
    /// Returns `None` unless the index is a number, and the term a number or `null`.
    pub(crate) fn parse_applied(index: &str, value: &str, term: &str) -> Option<Self> {
        let term = if term == "null" { None } else { Some(term.parse().ok()?) };
        Some(Self::Applied { index: index.parse().ok()?, value: value.into(), term })
    }

    /// Parses a line of tab-separated fields, as `runtime.js` writes it.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let text = |json: &str| serde_json::from_str::<String>(json).ok();
        Some(match line.split('\t').collect::<Vec<_>>()[..] {
            ["send", dest, kind, is_reply, body] => Self::Send {
                src: None,
                dest: dest.to_owned(),
                kind: text(kind)?,
                is_reply: is_reply == "true",
                body: body.into(),
            },
            ["set", name, after_us] => Self::SetTimer(text(name)?.into(), after_us.parse().ok()?),
            ["clear", name] => Self::ClearTimer(text(name)?.into()),
            ["persist", value] => Self::Persist(value.into()),
            ["log", line] => Self::Log(text(line)?.into()),
            ["show", label, color] => Self::Show(text(label)?.into(), color.parse().ok()?),
            ["applied", index, value, term] => Self::parse_applied(index, value, term)?,
            ["restored", index] => Self::Restored(index.parse().ok()?),
            ["status", term, role, votes] => Self::Status(Status::parse(
                term,
                role,
                votes.split_terminator(',').map(str::to_owned).collect(),
            )?),
            _ => return None,
        })
    }
}

/// The reason why a process stopped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
#[error("{kind}")]
pub struct Failure {
    /// The cause.
    pub kind: FailureKind,
    /// The 1-based line of the program, if it is known.
    pub line: Option<u32>,
}

/// The cause of a [`Failure`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum FailureKind {
    /// A syntax error, uncaught exception or unhandled rejection, such as `TypeError: x is not a function`.
    #[error("{0}")]
    Exception(String),
    /// One handler reached the limit on computation for an input.
    #[error("LimitError: the handler did not finish; look for an infinite loop")]
    TooSlow,
    /// The node's inputs and effects were too frequent.
    #[error("LimitError: too many messages and timers per second")]
    TooManyEvents,
    /// Several handlers together computed too much.
    #[error("LimitError: too much work per second")]
    TooMuchWork,
    /// The heap is full.
    #[error("LimitError: out of memory; a node may use 16 MiB")]
    OutOfMemory,
    /// The interpreter trapped, or was not loaded.
    #[error("InternalError: the interpreter stopped")]
    Internal,
    /// An effect is invalid or beyond a limit, which is described.
    #[error("LimitError: {0}")]
    Limit(&'static str),
    /// The inputs and effects that are kept for time travel have reached their limit.
    #[error(
        "LimitError: a node may receive, send, persist and log 64 MiB in total; use smaller values or a shorter run"
    )]
    TooMuchRetained,
    /// The network has no recipient with this id. The caller detects this and the other protocol errors.
    #[error("ProtocolError: unknown destination “{0}”")]
    UnknownDestination(String),
    /// A message names this sender, which the network does not have.
    #[error("ProtocolError: unknown source “{0}”")]
    UnknownSource(String),
    /// The request of this type, `init` or `topology`, got no reply in time.
    #[error("ProtocolError: no reply to {0}")]
    SetupTimeout(&'static str),
    /// The request of this type got this reply, which does not report success.
    #[error("ProtocolError: {0} failed with {1}")]
    SetupRefused(&'static str, String),
    /// A cause that only a program with standard streams has.
    #[error("{0}")]
    Binary(Stop),
    /// An exception with this text, whose cause is known.
    #[error("{0}")]
    Unsupported(String, Unsupported),
}

/// Something in a JavaScript program that the sandbox cannot run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Unsupported {
    /// What looks like TypeScript.
    TypeScript {
        /// Whether the program is for the node API, so that its bundle must keep its exports.
        exports_handlers: bool,
    },
    /// Another file or a package.
    Import {
        /// Its specifier.
        name: String,
        /// As for [`Unsupported::TypeScript`].
        exports_handlers: bool,
    },
    /// The built-in module or function with this name.
    BuiltIn(String),
    /// The function with this name, which would block until input arrives or time passes.
    Blocking(String),
}

impl From<FailureKind> for Failure {
    fn from(kind: FailureKind) -> Self {
        Self { kind, line: None }
    }
}
