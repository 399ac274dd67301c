//! The playground's state machines, and the values that its servers and clients exchange.

pub(super) mod client;
mod go_log;
pub(super) mod kafka;
pub(super) mod maelstrom;
mod names;
pub(super) mod server;
pub(super) mod service;
pub(super) mod setup;
pub(super) mod transactions;

use std::hash::{Hash, Hasher};
use std::ops::Bound;
use std::sync::{Arc, Mutex, PoisonError};

use faultscope_core::collections::VecSet;
use faultscope_core::{Effects, Input, NodeId, Outcome, Protocol, Shape, Shaped};
use faultscope_sandbox::Program;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::Value;

use self::client::Client;
use self::kafka::{Offsets, Records};
use self::server::Server;
use self::service::Service;
use self::transactions::{Accesses, Plan};

/// The words in the name of a Raft message's field that holds the term of an entry, rather than of the sender.
pub(super) const ENTRY_TERM_WORDS: [&str; 5] = ["last", "prev", "log", "conflict", "xterm"];
/// The longest message type that is used as a name, in bytes.
const MAX_NAME_LEN: usize = 32;
/// The number of distinct names per process. They are never freed.
const MAX_NAMES: usize = 4_096;
/// The name of a message whose type is missing or unusable.
const DEFAULT_NAME: &str = "message";

/// A node of the playground, which passes each input to a server, client or service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum PlaygroundNode {
    Server(Server),
    Client(Client),
    Service(Service),
}

impl PlaygroundNode {
    pub(super) const fn server(&self) -> Option<&Server> {
        if let Self::Server(server) = self { Some(server) } else { None }
    }

    pub(super) const fn service(&self) -> Option<&Service> {
        if let Self::Service(service) = self { Some(service) } else { None }
    }
}

impl Protocol for PlaygroundNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Request;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    /// The JSON value that the program has persisted.
    type Stable = Option<Arc<str>>;

    fn boot(stable: Self::Stable, fx: &mut Effects<'_, Self>) -> Self {
        Self::boot_with_quota(stable, 0, fx)
    }

    fn unshared_bytes(&self, later: &Self) -> usize {
        self.service().zip(later.service()).map_or(0, |(service, later)| service.unshared_bytes(later))
    }

    fn used_quota(&self) -> u32 {
        self.server().map_or(0, |server| server.process.retained_bytes() as u32)
    }

    fn boot_with_quota(stable: Self::Stable, used_quota: u32, fx: &mut Effects<'_, Self>) -> Self {
        if let Some(kind) = fx.params().service_at(fx.id()) {
            return Self::Service(Service::new(kind));
        }
        match fx.id().is_client() {
            true => Self::Client(Client::default()),
            false => Self::Server(Server::boot(stable.as_deref(), used_quota as usize, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match self {
            Self::Server(server) => server.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
            Self::Service(service) => service.handle(input, fx),
        }
    }
}

/// The problem that the servers must solve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum Challenge {
    #[default]
    Echo,
    UniqueIds,
    Broadcast,
    Counter,
    LeaderElection,
    KeyValue,
    Kafka,
    Transactions,
    Raft,
}

/// The parts of Raft, in the order in which they are usually written. Each includes those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum RaftPart {
    Elections,
    Replication,
    Persistence,
    #[default]
    Snapshots,
}

/// The parameters of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) struct Params {
    pub(super) challenge: Challenge,
    #[serde(skip)]
    pub(super) program: Program,
    pub(super) servers: u16,
    pub(super) services: Vec<service::ServiceKind>,
    /// The number of initial requests per client that may be updates. A finite workload ends after them.
    pub(super) update_window: u64,
    /// The time that a client waits for a reply, in microseconds.
    pub(super) timeout_us: u64,
    /// Whether the clients and properties follow Maelstrom's conventions, as they always do for a Maelstrom program.
    pub(super) is_maelstrom: bool,
    /// The most requests per second of all clients together, or 0 for no limit.
    pub(super) rate: u64,
    /// The last part that the Raft challenge checks.
    pub(super) part: RaftPart,
}

/// A Maelstrom message body.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Message {
    /// The body's `type`, or an empty string.
    pub(super) kind: Arc<str>,
    /// Whether the body has an `in_reply_to` field.
    pub(super) is_reply: bool,
    /// The body as JSON text.
    pub(super) json: Arc<str>,
    /// The node that the message names as its `src`, if that is not the sender.
    pub(super) origin: Option<NodeId>,
}

impl Hash for Message {
    /// Omits a missing `origin`, so that older links keep their fingerprints.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.kind, self.is_reply, &self.json).hash(hasher);
        if let Some(origin) = self.origin {
            origin.hash(hasher);
        }
    }
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        static NAMES: Mutex<VecSet<&str>> = Mutex::new(VecSet::new());
        let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
        let known =
            names.range::<str>((Bound::Included(&*self.kind), Bound::Included(&*self.kind))).next().copied();
        known.unwrap_or_else(|| {
            if !(1..=MAX_NAME_LEN).contains(&self.kind.len()) || names.len() >= MAX_NAMES {
                return DEFAULT_NAME;
            }
            let name = &*String::from(&*self.kind).leak();
            names.insert(name);
            name
        })
    }

    fn is_reply(&self) -> bool {
        self.is_reply
    }
}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(1))?;
        map.serialize_entry(faultscope_core::Message::name(self), &parse_body(&self.json))?;
        map.end()
    }
}

/// Parses a program's JSON for traces and the inspector, which have no floats: those become strings. Text that
/// JavaScript accepts but Rust does not, such as very deep nesting, is returned as a string too.
pub(super) fn parse_for_display(json: &str) -> Value {
    fn quote_floats(value: &mut Value) {
        match value {
            Value::Number(number) if number.is_f64() => *value = number.to_string().into(),
            Value::Array(items) => items.iter_mut().for_each(quote_floats),
            Value::Object(fields) => fields.values_mut().for_each(quote_floats),
            _ => {}
        }
    }
    let mut value = serde_json::from_str(json).unwrap_or_else(|_| json.into());
    quote_floats(&mut value);
    value
}

/// Like [`parse_for_display`], for a message's body. Omits the fields whose names begin with an underscore, in which
/// programs send what is not meant to be read.
pub(super) fn parse_body(json: &str) -> Value {
    let mut body = parse_for_display(json);
    if let Some(fields) = body.as_object_mut() {
        fields.retain(|name, _| !name.starts_with('_'));
    }
    body
}

/// Returns whether two JSON texts have the same value. The order of an object's fields does not matter.
pub(super) fn is_same_json(one: &str, other: &str) -> bool {
    one == other || parse_for_display(one) == parse_for_display(other)
}

/// Shortens text to `max_chars` characters, ending in an ellipsis.
pub(super) fn abbreviate(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// A timer of a server or a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub(super) enum Timer {
    /// A program's timer, with its name as JSON.
    #[timer(name = "timer")]
    Program(Arc<str>),
    /// The timeout of the request with this operation id.
    #[timer(name = "request timeout")]
    Request(u64),
    /// The timeout of a server's setup request.
    #[timer(name = "request timeout")]
    Setup,
}

/// An operation that a client requests from a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum Operation {
    Echo,
    Generate,
    /// Broadcasts the request's `msg_id`, which is unique in the run.
    Broadcast,
    ReadMessages,
    Add {
        delta: u64,
    },
    ReadCounter,
    GetLeader,
    ReadKey {
        key: u64,
    },
    Write {
        key: u64,
        value: u64,
    },
    CompareAndSet {
        key: u64,
        from: u64,
        to: u64,
    },
    /// Requests an id with `msg_id` 1, as a client does after it restarts.
    GenerateAfterRestart,
    /// Appends the request's `msg_id` to a log.
    Send {
        key: u64,
    },
    /// A poll or a commit, whichever the client's consumer needs next. The reply has that operation.
    Consume,
    Poll {
        offsets: Offsets,
    },
    CommitOffsets {
        offsets: Offsets,
    },
    ListOffsets,
    Transaction {
        plan: Plan,
    },
}

impl Operation {
    /// Returns the name and value of each argument that the client has chosen.
    pub(super) fn arguments(self) -> Vec<(&'static str, u64)> {
        match self {
            Self::Add { delta } => vec![("delta", delta)],
            Self::ReadKey { key } | Self::Send { key } => vec![("key", key)],
            Self::Write { key, value } => vec![("key", key), ("value", value)],
            Self::CompareAndSet { key, from, to } => vec![("key", key), ("from", from), ("to", to)],
            _ => Vec::new(),
        }
    }

    /// Returns the `msg_id` of the request with the simulator's operation id `op`.
    pub(super) const fn message_id(self, op: u64) -> u64 {
        if matches!(self, Self::GenerateAfterRestart) { 1 } else { message_id(op) }
    }

    /// Returns the `type` of the request.
    pub(super) const fn kind(self) -> &'static str {
        match self {
            Self::Echo => "echo",
            Self::Generate | Self::GenerateAfterRestart => "generate",
            Self::Broadcast => "broadcast",
            Self::ReadMessages | Self::ReadCounter | Self::ReadKey { .. } => "read",
            Self::Add { .. } => "add",
            Self::GetLeader => "leader",
            Self::Write { .. } => "write",
            Self::CompareAndSet { .. } => "cas",
            Self::Send { .. } => "send",
            Self::Consume => "consume",
            Self::Poll { .. } => "poll",
            Self::CommitOffsets { .. } => "commit_offsets",
            Self::ListOffsets => "list_committed_offsets",
            Self::Transaction { .. } => "txn",
        }
    }

    /// Returns the key of a key-value operation.
    pub(super) const fn key(self) -> Option<u64> {
        match self {
            Self::ReadKey { key } | Self::Write { key, .. } | Self::CompareAndSet { key, .. } => Some(key),
            _ => None,
        }
    }
}

/// A client's command: an operation and the server to send it to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Request {
    /// The recipient. A client's own id stands for the server that it takes to be the leader, which the reply names.
    pub(super) server: NodeId,
    pub(super) operation: Operation,
}

impl Serialize for Request {
    /// Writes the arguments at the top level, where `faultscope history` expects them.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("server", &self.server)?;
        map.serialize_entry("type", self.operation.kind())?;
        if self.operation == Operation::GenerateAfterRestart {
            map.serialize_entry("msg_id", &self.operation.message_id(0))?;
        }
        match self.operation {
            Operation::Poll { offsets } | Operation::CommitOffsets { offsets } => {
                map.serialize_entry("offsets", &offsets)?;
            }
            Operation::Transaction { plan } => map.serialize_entry("txn", &plan.to_string())?,
            _ => {}
        }
        for (name, value) in self.operation.arguments() {
            map.serialize_entry(name, &value)?;
        }
        map.end()
    }
}

impl Shaped for Request {
    const SHAPE: Shape = Shape::Fields(&[
        ("server", Shape::Node),
        ("type", Shape::Text),
        ("offsets", Shape::Unknown),
        ("txn", Shape::Text),
        ("msg_id", Shape::Number),
        ("delta", Shape::Number),
        ("key", Shape::Number),
        ("value", Shape::Number),
        ("from", Shape::Number),
        ("to", Shape::Number),
    ]);
}

impl faultscope_core::Command for Request {
    const BODY: Shape = Self::SHAPE;

    fn name(&self) -> &'static str {
        self.operation.kind()
    }
}

/// Returns the `msg_id` of the request with the simulator's operation id `op`. Maelstrom counts from 1.
pub(super) const fn message_id(op: u64) -> u64 {
    op + 1
}

/// The meaning of a server's reply.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub(super) enum Answer {
    /// The operation succeeded and returned nothing else of interest.
    Done,
    /// A generated id, as JSON.
    Id(String),
    Messages(Arc<[u64]>),
    Value(u64),
    /// The key does not exist.
    Missing,
    /// A compare-and-set found another value, or none.
    Mismatch,
    Leader {
        term: u64,
        leader: Option<NodeId>,
    },
    /// An error with a Maelstrom error code.
    Error(u64),
    /// The reply does not have the required form.
    Malformed,
    /// No reply arrived in time.
    Timeout,
    /// The offset of a sent message.
    Offset(i64),
    Records(Records),
    /// The committed offsets.
    Offsets(Offsets),
    Accesses(Accesses),
}

/// The error codes which state that an operation did not happen. After any other, its outcome is unknown.
const DEFINITE_ERROR_CODES: [u64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

/// The result of a request, as its client reports it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub(super) struct Reply {
    pub(super) request: Request,
    pub(super) msg_id: u64,
    pub(super) answer: Answer,
    /// The start of the reply's body, or an empty string after a timeout.
    #[serde(skip)]
    pub(super) excerpt: String,
}

impl Reply {
    pub(super) fn is_ok(&self) -> bool {
        faultscope_core::Reply::outcome(self) == Outcome::Ok
    }
}

impl faultscope_core::Reply for Reply {
    const BODY: Shape = Self::SHAPE;

    fn outcome(&self) -> Outcome {
        match &self.answer {
            Answer::Error(code) if DEFINITE_ERROR_CODES.contains(code) => Outcome::Fail,
            Answer::Error(_) | Answer::Malformed | Answer::Timeout => Outcome::Info,
            _ => Outcome::Ok,
        }
    }
}

/// An entry in the event log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Note)]
pub(super) enum Note {
    /// The program's `onTimer` ran.
    TimerRan { name: Arc<str> },
    /// The program logged a line.
    Logged { text: Arc<str> },
    /// The program failed, and the server does nothing more until it restarts.
    Stopped { error: String },
    /// A client received a message that answers none of its pending requests.
    Ignored,
    /// The program applied a JSON value at an index of its log. It may name the term in which the entry was created.
    #[note(unhashed)]
    Applied {
        index: u64,
        value: Arc<str>,
        #[serde(skip_serializing_if = "Option::is_none")]
        term: Option<u64>,
    },
    /// A service answered from an old value.
    StaleRead { read: service::StaleRead },
    /// A service received a message that is not one of its requests. As in Maelstrom, it does not reply.
    Unsupported { from: NodeId },
    /// The program loaded a snapshot of the entries up to and including an index.
    Restored { index: u64 },
    /// The program reported that it follows, and a term or role that it did not have before.
    BecameFollower { term: u64 },
    /// The same, for a candidate.
    BecameCandidate { term: u64 },
    /// The same, for a leader.
    BecameLeader { term: u64 },
    /// The program reported another server's vote for it.
    GotVote { voter: NodeId, term: u64 },
}
