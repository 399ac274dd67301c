//! The requests that a Maelstrom program gets before any other: `init`, and in `broadcast` then `topology`.

use std::sync::Arc;

use faultscope_core::NodeId;
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::{Challenge, Message, Params, RaftPart};

/// The sender of these requests. No such client is simulated.
pub(crate) const SETUP_CLIENT: &str = "c0";
/// The time that a program has for each reply, in microseconds. It is Maelstrom's timeout for `init`.
pub(super) const SETUP_TIMEOUT_US: u64 = 10_000_000;
/// The number of entries after which a Raft server is asked to take a snapshot.
const SNAPSHOT_INTERVAL: u64 = 10;

/// A request that prepares a server. Its value is its `msg_id`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum SetupRequest {
    Init = 1,
    Topology = 2,
}

impl SetupRequest {
    pub(super) const fn kind(self) -> &'static str {
        match self {
            Self::Init => "init",
            Self::Topology => "topology",
        }
    }

    pub(super) fn next(self, challenge: Challenge) -> Option<Self> {
        match (self, challenge) {
            (Self::Init, Challenge::Broadcast) => Some(Self::Topology),
            _ => None,
        }
    }

    /// Returns the request. `init` carries the JSON value that the server has `stored`, if there is one.
    pub(super) fn body(self, params: &Params, id: NodeId, stored: Option<&str>) -> Arc<str> {
        match self {
            Self::Init => init_body(params, id, stored).into(),
            Self::Topology => grid_topology(&server_names(params), self as u64).into(),
        }
    }

    /// Returns whether a message to the setup client reports success, or `None` if it is no reply to this request.
    pub(super) fn has_succeeded(self, body: &str) -> Option<bool> {
        let reply: Value = serde_json::from_str(body).ok()?;
        if reply["in_reply_to"] != self as u64 {
            return None;
        }
        Some(reply["type"] == format!("{}_ok", self.kind()))
    }
}

/// The state of a server that has yet to answer a setup request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) struct Setup {
    pub(super) request: SetupRequest,
    /// Whether the program may need its peers' requests in order to answer: all servers are starting, or it has called
    /// a peer, which may be waiting for it in turn.
    pub(super) needs_peers: bool,
    /// Whether the program has sent a message that may get a reply.
    pub(super) has_sent: bool,
    /// The messages that wait until the setup is complete, in order of arrival.
    pub(super) held: Vec<(NodeId, Message)>,
}

impl Setup {
    /// Returns whether the program gets a message at once, because it may be waiting for it.
    pub(super) const fn admits(&self, from: NodeId, message: &Message) -> bool {
        !from.is_client() && (self.needs_peers || (self.has_sent && message.is_reply))
    }
}

pub(super) fn server_names(params: &Params) -> Vec<String> {
    params.server_ids().map(|id| params.name_of(id)).collect()
}

/// Returns the `init` request for server `id`.
fn init_body(params: &Params, id: NodeId, stored: Option<&str>) -> String {
    let mut body = json!({
        "type": "init",
        "node_id": params.name_of(id),
        "node_ids": server_names(params),
        "msg_id": SetupRequest::Init as u64,
    });
    if params.challenge == Challenge::Raft && params.part == RaftPart::Snapshots {
        body["snapshot_interval"] = SNAPSHOT_INTERVAL.into();
    }
    let body = body.to_string();
    // The stored value is inserted as text, because parsing it would round its large numbers.
    if let Some(stored) = stored
        && let Some(fields) = body.strip_suffix('}')
    {
        return format!(r#"{fields},"stored":{stored}}}"#);
    }
    body
}

/// Returns the `topology` request for a square grid, which is Maelstrom's default.
pub(super) fn grid_topology(node_ids: &[String], msg_id: u64) -> String {
    let side = (1..).find(|side| side * side >= node_ids.len()).unwrap_or(1);
    let distance =
        |one: usize, other: usize| (one / side).abs_diff(other / side) + (one % side).abs_diff(other % side);
    let mut topology = Map::new();
    for (index, id) in node_ids.iter().enumerate() {
        let neighbors: Value = (0..node_ids.len())
            .filter(|&other| distance(index, other) == 1)
            .map(|other| node_ids[other].as_str())
            .collect();
        topology.insert(id.clone(), neighbors);
    }
    json!({ "type": "topology", "topology": topology, "msg_id": msg_id }).to_string()
}
