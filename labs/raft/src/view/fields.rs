//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{
    Client, Entry, Log, Params, Raft, ReadMode, Role, Rule, Server, Stable, key_name,
};

use super::appearance::{DurableState, durable_state};
use crate::Node;
use crate::query::is_writing;
use crate::strings::{format_command, format_op};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    state_with(node, log_json)
}

pub(super) fn state_with(node: Node<'_>, log_json: fn(&Log) -> Value) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Raft::Server(server)) => server_state(node, server, log_json),
        Some(Raft::Client(client)) => client_state(client),
        None => node
            .durable()
            .map_or_else(|| json!({}), |stable| disk_state(stable, node.id.is_client(), log_json)),
    };
    merge_fields([value])
}

fn log_json(log: &Log) -> Value {
    log.iter().map(|Entry { term, op }| json!([term, format_op(op)])).collect()
}

/// Returns a server's state. While a forced write is pending, persistent fields come from disk and the new
/// values are listed separately, because they are unacknowledged and a crash could undo them.
fn server_state(node: Node<'_>, server: &Server, log_json: fn(&Log) -> Value) -> Value {
    let DurableState { term, voted_for, log } = durable_state(node, server);
    let commit_bound = durable_commit_bound(server, &log);
    let clamp_to_durable =
        |index: u64| index.min(commit_bound).min(last_matching_index(&log, &server.log, index));
    let mut state = json!({
        "role": server.role,
        "term": term,
        "voted_for": voted_for,
        "leader": server.leader_id,
        "log": log_json(&log),
        "snapshot_index": log.snapshot_index(),
        "snapshot_term": log.snapshot_term(),
        "commit": clamp_to_durable(server.commit_index),
        "applied": clamp_to_durable(server.last_applied),
    });
    let params = node.params().copied().unwrap_or_default();
    if let Value::Object(map) = &mut state {
        match server.role {
            Role::Candidate | Role::PreCandidate => {
                map.insert("votes".to_owned(), json!(server.votes_granted));
            }
            Role::Leader => {
                map.insert("next_index".to_owned(), json!(server.next_index));
                map.insert("match_index".to_owned(), json!(server.match_index));
                if let Some(index) = server.blocked_commit_index() {
                    // The entry is on a majority but is from an earlier term.
                    map.insert("blocked_commit_index".to_owned(), json!(index));
                }
            }
            Role::Follower => {}
        }
        let values: Map<String, Value> =
            server.values.iter().map(|(&key, &value)| (key_name(key), json!(value))).collect();
        map.insert("values".to_owned(), Value::Object(values));
        add_extension_state(map, server, &params);
        if is_writing(node) {
            let writing = json!({
                "term": server.current_term,
                "voted_for": server.voted_for,
                "log_length": server.log.last_index(),
            });
            map.insert("pending_write".to_owned(), writing);
        }
    }
    state
}

/// Adds the fields that only some variants use.
fn add_extension_state(map: &mut Map<String, Value>, server: &Server, params: &Params) {
    let mut put = |key: &str, value: Value| map.insert(key.to_owned(), value);
    if params.allows_membership_changes() {
        put("members", json!(server.config.members));
        put("outgoing", json!(server.config.outgoing));
        put("config_index", json!(server.config.index));
    }
    if params.remembers_leader() {
        put("heard_leader", json!(server.heard_leader));
    }
    if params.checks_quorum() && server.role == Role::Leader {
        put("heard_from", json!(server.heard_from));
    }
    if params.reads != ReadMode::Log && params.is_enabled(Rule::Read) && server.role == Role::Leader {
        put("round", json!(server.reads.round));
        put("waiting_reads", json!(server.reads.waiting.len() as u64));
    }
    if params.reads == ReadMode::Lease && server.role == Role::Leader {
        put("lease_until_us", json!(server.reads.lease_until_us.unwrap_or(0)));
    }
}

/// Returns an upper bound on the committed prefix of the durable log. While a leader's snapshot is being
/// persisted, this is the earlier commit index, because the entries being replaced may conflict with the
/// snapshot.
fn durable_commit_bound(server: &Server, disk: &Log) -> u64 {
    match server.installed {
        Some((index, previous_commit)) if disk.snapshot_index() < index => previous_commit,
        _ => u64::MAX,
    }
}

/// Returns the highest index, at most `index`, at which the durable and in-memory logs agree. Later committed
/// entries have not yet overwritten the old ones on disk.
fn last_matching_index(disk: &Log, memory: &Log, index: u64) -> u64 {
    let upper = index.min(disk.last_index());
    let agrees = |position: u64| {
        // Entries compacted in memory are committed, and the durable log extends past them.
        position <= memory.snapshot_index() || disk.term_at(position) == memory.term_at(position)
    };
    (1..=upper).rev().find(|&position| agrees(position)).unwrap_or(0)
}

fn client_state(client: &Client) -> Value {
    json!({
        "pending": client.call.map(|call| format_command(&call.command)),
        "target": client.call.map(|call| call.server),
        "attempts": client.call.map(|call| call.attempts),
        "serial": client.last_serial,
        "leader": client.leader_hint,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(stable: &Stable, is_client: bool, log_json: fn(&Log) -> Value) -> Value {
    if is_client {
        json!({ "serial": stable.last_serial })
    } else {
        json!({
            "term": stable.current_term,
            "voted_for": stable.voted_for,
            "log": log_json(&stable.log),
            "snapshot_index": stable.log.snapshot_index(),
            "snapshot_term": stable.log.snapshot_term(),
        })
    }
}
