//! A client, which sends each request once and interprets the reply, and the workload of each challenge.

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Environment, Input, NodeId};
use faultscope_history::workload::echo::is_echoed;
use serde::Serialize;
use serde_json::Value;

use super::kafka::{self, Consumer, LOG_COUNT, Offsets};
use super::transactions::Plan;
use super::{
    Answer, Challenge, Message, Note, Operation, Params, PlaygroundNode, RaftPart, Reply, Request, Timer,
    abbreviate,
};

const KEY_DOES_NOT_EXIST: u64 = 20;
const PRECONDITION_FAILED: u64 = 22;
/// The time for which one key is written, in microseconds. Changing keys limits the writes of unknown outcome that
/// the linearizability checker must order.
const KEY_LIFETIME_US: u64 = 2_000_000;
/// The largest value that is written. It is small so that a compare-and-set often succeeds.
pub(crate) const MAX_VALUE: u32 = 5;
pub(crate) const MAX_DELTA: u32 = 9;
const EXCERPT_CHARS: usize = 120;

/// A client and its pending requests, by operation id.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Client {
    pub(crate) pending: VecMap<u64, Request>,
    #[serde(skip)]
    consumers: VecMap<NodeId, Consumer>,
    /// The 0-based index of the server that gets the requests for the leader.
    #[serde(skip)]
    leader_index: u16,
}

impl Client {
    pub(crate) fn handle(&mut self, input: Input<PlaygroundNode>, fx: &mut Effects<'_, PlaygroundNode>) {
        match input {
            Input::Command { op, body: mut request } => {
                if request.server.is_client() {
                    request.server = NodeId::server(self.leader_index + 1);
                }
                if request.operation == Operation::Consume {
                    request.operation = self.consumers.entry(request.server).or_default().next_operation();
                }
                let json = request_body(request.operation, request.operation.message_id(op)).into();
                fx.send(
                    request.server,
                    Message { kind: request.operation.kind().into(), is_reply: false, json, origin: None },
                );
                fx.set_timer(Timer::Request(op), fx.params().timeout_us);
                self.pending.insert(op, request);
            }
            Input::Message { from, body } => {
                let reply: Value = serde_json::from_str(&body.json).unwrap_or_default();
                let is_answered = |(op, request): &(&u64, &Request)| {
                    reply["in_reply_to"] == request.operation.message_id(**op)
                };
                // Requests to different servers may share a `msg_id`.
                let answered = self.pending.iter().filter(is_answered);
                let op = answered.min_by_key(|(_, request)| request.server != from).map(|(op, _)| *op);
                let Some((op, request)) = op.and_then(|op| Some((op, self.pending.remove(&op)?))) else {
                    return fx.note(Note::Ignored);
                };
                let msg_id = request.operation.message_id(op);
                let reply =
                    if fx.params().is_maelstrom { conform(request.operation, reply) } else { Some(reply) };
                let answer =
                    reply.and_then(|reply| interpret(request.operation, msg_id, &reply, fx.params()));
                let (answer, excerpt) =
                    (answer.unwrap_or(Answer::Malformed), abbreviate(&body.json, EXCERPT_CHARS));
                if let Some(consumer) = self.consumers.get_mut(&request.server) {
                    consumer.record(request.operation, &answer);
                }
                fx.cancel_timer(Timer::Request(op));
                self.complete(op, Reply { request, msg_id, answer, excerpt }, fx);
            }
            Input::Timer(Timer::Request(op)) => {
                if let Some(request) = self.pending.remove(&op) {
                    let (answer, excerpt) = (Answer::Timeout, String::new());
                    let msg_id = request.operation.message_id(op);
                    self.complete(op, Reply { request, msg_id, answer, excerpt }, fx);
                }
            }
            Input::Timer(Timer::Program(_) | Timer::Setup) => {}
        }
    }

    /// Reports a result. Requests for the leader then stay with a server that has succeeded, and leave one that has not.
    fn complete(&mut self, op: u64, reply: Reply, fx: &mut Effects<'_, PlaygroundNode>) {
        let index = reply.request.server.number() - 1;
        if reply.is_ok() || index == self.leader_index {
            self.leader_index = (index + u16::from(!reply.is_ok())) % fx.params().servers;
        }
        fx.reply(op, reply);
    }
}

fn echo_text(msg_id: u64) -> String {
    format!("Please echo {msg_id}")
}

/// Returns the JSON body of a request.
pub(crate) fn request_body(operation: Operation, msg_id: u64) -> String {
    let fields = match operation {
        Operation::Echo => format!(r#","echo":"{}""#, echo_text(msg_id)),
        Operation::Broadcast => format!(r#","message":{msg_id}"#),
        Operation::Send { key } => format!(r#","key":"{key}","msg":{msg_id}"#),
        Operation::Poll { offsets } | Operation::CommitOffsets { offsets } => {
            format!(r#","offsets":{offsets}"#)
        }
        Operation::ListOffsets => format!(r#","keys":{}"#, kafka::keys()),
        Operation::Transaction { plan } => format!(r#","txn":{}"#, plan.to_json(msg_id, "null")),
        _ => operation.arguments().into_iter().map(|(name, value)| format!(r#","{name}":{value}"#)).collect(),
    };
    format!(r#"{{"type":"{}"{fields},"msg_id":{msg_id}}}"#, operation.kind())
}

/// Returns the form of a successful reply, for error messages.
pub(crate) fn expected_reply(operation: Operation, msg_id: u64) -> String {
    let fields = match operation {
        Operation::Echo => format!(r#","echo":"{}""#, echo_text(msg_id)),
        Operation::Generate | Operation::GenerateAfterRestart => r#","id":…"#.to_owned(),
        Operation::ReadMessages => r#","messages":[1,2,…]"#.to_owned(),
        Operation::ReadCounter | Operation::ReadKey { .. } => r#","value":0|1|…"#.to_owned(),
        Operation::GetLeader => r#","term":0|1|…,"leader":"n1"|…|null"#.to_owned(),
        Operation::Send { .. } => r#","offset":0|1|…"#.to_owned(),
        Operation::Poll { .. } => r#","msgs":{"0":[[offset,msg],…],…}"#.to_owned(),
        Operation::ListOffsets => r#","offsets":{"0":0|1|…,…}"#.to_owned(),
        Operation::Transaction { plan } => format!(r#","txn":{}"#, plan.to_json(msg_id, "null|…")),
        _ => String::new(),
    };
    format!(r#"{{"type":"{}_ok"{fields}}}"#, operation.kind())
}

/// Applies the workloads' schemas in jepsen-io/maelstrom to a reply. Returns `None` if it has a field that they do not
/// allow.
fn conform(operation: Operation, mut reply: Value) -> Option<Value> {
    // Maelstrom has no election, and does not validate errors.
    if operation == Operation::GetLeader || reply["type"] == "error" {
        return Some(reply);
    }
    let result = match operation {
        Operation::Echo => Some("echo"),
        Operation::Generate | Operation::GenerateAfterRestart => Some("id"),
        Operation::ReadMessages => Some("messages"),
        Operation::ReadCounter | Operation::ReadKey { .. } => Some("value"),
        Operation::Send { .. } => Some("offset"),
        Operation::Consume | Operation::Poll { .. } => Some("msgs"),
        Operation::ListOffsets => Some("offsets"),
        Operation::Transaction { .. } => Some("txn"),
        Operation::Broadcast
        | Operation::CommitOffsets { .. }
        | Operation::Add { .. }
        | Operation::GetLeader
        | Operation::Write { .. }
        | Operation::CompareAndSet { .. } => None,
    };
    // An empty list may be `null`, as Go writes it. Values that nobody has broadcast are ignored.
    match reply.get_mut("messages") {
        Some(messages @ Value::Null) => *messages = Value::Array(Vec::new()),
        Some(Value::Array(messages)) => messages.retain(Value::is_u64),
        _ => {}
    }
    let is_allowed =
        |key: &String| ["type", "msg_id", "in_reply_to"].contains(&key.as_str()) || result == Some(key);
    reply.as_object()?.keys().all(is_allowed).then_some(reply)
}

/// Returns the meaning of a reply, or `None` if it is malformed.
fn interpret(operation: Operation, msg_id: u64, reply: &Value, params: &Params) -> Option<Answer> {
    let kind = reply["type"].as_str()?;
    if kind == "error" {
        return Some(match (operation, reply["code"].as_u64()?) {
            (Operation::ReadKey { .. }, KEY_DOES_NOT_EXIST) => Answer::Missing,
            (Operation::CompareAndSet { .. }, KEY_DOES_NOT_EXIST | PRECONDITION_FAILED) => Answer::Mismatch,
            (_, code) => Answer::Error(code),
        });
    }
    if kind.strip_suffix("_ok") != Some(operation.kind()) {
        return None;
    }
    match operation {
        Operation::Echo => is_echoed(&*echo_text(msg_id), reply["echo"].as_str()).then_some(Answer::Done),
        Operation::Generate | Operation::GenerateAfterRestart => {
            (!reply["id"].is_null()).then(|| Answer::Id(reply["id"].to_string()))
        }
        Operation::ReadMessages => reply["messages"]
            .as_array()?
            .iter()
            .map(Value::as_u64)
            .collect::<Option<_>>()
            .map(Answer::Messages),
        Operation::ReadKey { .. } if reply.get("value")?.is_null() => Some(Answer::Missing),
        Operation::ReadCounter | Operation::ReadKey { .. } => reply["value"].as_u64().map(Answer::Value),
        Operation::GetLeader => {
            let leader = match &reply["leader"] {
                Value::Null => None,
                leader => Some(params.server_ids().find(|&id| *leader == params.name_of(id))?),
            };
            Some(Answer::Leader { term: reply["term"].as_u64()?, leader })
        }
        Operation::Send { .. } => reply["offset"].as_i64().map(Answer::Offset),
        Operation::Consume | Operation::Poll { .. } => {
            kafka::parse_records(&reply["msgs"]).map(Answer::Records)
        }
        Operation::ListOffsets => Offsets::parse(&reply["offsets"]).map(Answer::Offsets),
        Operation::Transaction { plan } => plan.parse_reply(msg_id, &reply["txn"]).map(Answer::Accesses),
        Operation::Broadcast
        | Operation::CommitOffsets { .. }
        | Operation::Add { .. }
        | Operation::Write { .. }
        | Operation::CompareAndSet { .. } => Some(Answer::Done),
    }
}

/// Generates a client's request with this 0-based number. Requests other than updates and key-value operations
/// go to the servers in turn, so that each is polled regularly. In Raft, all go to the leader.
pub(crate) fn next_request(
    params: &Params,
    client: NodeId,
    number: u64,
    env: &mut dyn Environment,
) -> Request {
    let servers = u64::from(params.servers);
    let in_turn = (number + u64::from(client.number() - 1) * servers.div_ceil(2)) % servers;
    let current_key = env.now_us().unsigned_abs() / KEY_LIFETIME_US;
    let mut draw = |label, count: u32| if count > 1 { u64::from(env.choose(label, count)) } else { 0 };
    let is_update = number < params.update_window && draw("update", 5) < 3;
    let operation = match params.challenge {
        Challenge::Echo => Operation::Echo,
        Challenge::UniqueIds => Operation::Generate,
        Challenge::Broadcast if is_update => Operation::Broadcast,
        Challenge::Broadcast => Operation::ReadMessages,
        Challenge::Counter if is_update => Operation::Add { delta: 1 + draw("delta", MAX_DELTA) },
        Challenge::Counter => Operation::ReadCounter,
        Challenge::Kafka if is_update => Operation::Send { key: draw("key", LOG_COUNT as u32) },
        Challenge::Kafka if (number / servers + u64::from(client.number())).is_multiple_of(4) => {
            Operation::ListOffsets
        }
        Challenge::Kafka => Operation::Consume,
        Challenge::Transactions if is_update => Operation::Transaction { plan: Plan::random(&mut draw) },
        Challenge::Transactions => Operation::Transaction { plan: Plan::read_all() },
        Challenge::LeaderElection => Operation::GetLeader,
        Challenge::Raft if params.part == RaftPart::Elections => Operation::GetLeader,
        Challenge::KeyValue | Challenge::Raft => match draw("operation", 10) {
            0..3 => Operation::Write { key: current_key, value: 1 + draw("value", MAX_VALUE) },
            3..5 => {
                let (from, to) = (1 + draw("value", MAX_VALUE), 1 + draw("value", MAX_VALUE));
                Operation::CompareAndSet { key: current_key, from, to }
            }
            // Reading an older key checks that its value has survived later faults.
            5 => Operation::ReadKey { key: current_key.saturating_sub(1 + draw("age", 3)) },
            _ => Operation::ReadKey { key: current_key },
        },
    };
    if params.challenge == Challenge::Raft {
        return Request { server: client, operation };
    }
    let index = match operation {
        Operation::Echo | Operation::Generate | Operation::GetLeader => in_turn,
        Operation::ReadMessages | Operation::ReadCounter => in_turn,
        Operation::Consume | Operation::ListOffsets | Operation::Transaction { .. } if !is_update => in_turn,
        _ => draw("server", params.servers.into()),
    };
    Request { server: NodeId::server(index as u16 + 1), operation }
}
