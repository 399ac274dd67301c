//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Client, Log, MANAGER, Manager, Record, Replication, Server, Stable};

use crate::Node;
use crate::query::{applied_lsn, as_server, flushed_lsn};
use crate::strings::format_epoch;

/// Returns a node's state as JSON, or its durable state if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Replication::Server(server)) => server_state(node, server),
        Some(Replication::Manager(manager)) => manager_state(manager),
        Some(Replication::Client(client)) => client_state(client),
        None => node.durable().map_or_else(|| json!({}), disk_state),
    };
    // A node that has not booted yet has only a role.
    merge_fields([json!({ "role": role_name(node) }), value])
}

/// Returns the role. A server that is down has none, unless its disk makes it a standby.
fn role_name(node: Node<'_>) -> Option<&'static str> {
    let saved_primary = match node.durable() {
        Some(disk) if disk.epoch > 0 => disk.primary,
        _ => node.params().and_then(|params| params.servers().next()),
    };
    Some(match as_server(node) {
        _ if node.id.is_client() => "client",
        _ if node.role() == MANAGER => "manager",
        Some(server) if server.leading.is_some() => "primary",
        Some(server) if server.primary.is_none() => "fenced",
        None if saved_primary.is_none_or(|primary| primary == node.id) => return None,
        _ => "standby",
    })
}

fn server_state(node: Node<'_>, server: &Server) -> Value {
    let standbys = server.leading.as_ref().map(|leading| {
        let entries =
            leading.standbys.iter().map(|(standby, progress)| (standby.to_string(), json!(progress)));
        entries.collect::<Map<_, _>>()
    });
    let waiting = server
        .leading
        .as_ref()
        .map_or(Vec::new(), |leading| leading.waiting.iter().map(|(_, row)| row.write).collect());
    json!({
        "epoch": server.epoch,
        "primary": server.primary,
        "last_lsn": server.log.end(),
        "flushed": flushed_lsn(node),
        "applied": applied_lsn(node, server),
        "unapplied": server.log.end() - applied_lsn(node, server),
        "log": log_tail(&server.log),
        "standbys": standbys,
        "waiting": waiting,
        "degraded": server.leading.as_ref().is_some_and(|leading| leading.is_degraded),
        "replication_stopped": server.has_stopped_replication,
    })
}

/// Returns the ids of the newest records, oldest first.
fn log_tail(log: &Log) -> Vec<String> {
    let id =
        |record: Record| record.write.map_or_else(|| format_epoch(record.epoch), |write| write.to_string());
    let mut names: Vec<String> =
        log.iter().rev().take(MAX_VISIBLE_CELLS).map(|(_, record)| id(record)).collect();
    names.reverse();
    names
}

fn manager_state(manager: &Manager) -> Value {
    json!({
        "epoch": manager.epoch,
        "primary": manager.primary,
        "confirmed": manager.is_confirmed,
        "responders": manager.positions.iter().map(|(server, _)| *server).collect::<Vec<NodeId>>(),
    })
}

fn client_state(client: &Client) -> Value {
    json!({
        "pending_write": client.call.and_then(|call| call.write),
        "target": client.call.map(|call| call.server),
        "last_acknowledged": client.last.map(|last| last.write),
        "acknowledged_by": client.last.map(|last| last.by),
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(disk: &Stable) -> Value {
    json!({ "epoch": disk.epoch, "primary": disk.primary, "last_lsn": disk.log.end(), "log": log_tail(&disk.log) })
}
