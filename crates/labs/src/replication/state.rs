//! Node state as JSON for traces and the inspector, and accessors shared by the diagram and the properties.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::MAX_VISIBLE_CELLS;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::replication::{
    Client, Log, MANAGER, Manager, Record, Replication, SERVER, Server, Stable,
};
use faultscope_sim::Status;
use serde_json::{Map, Value, json};

use super::{Node, World};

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

fn role_name(node: Node<'_>) -> &'static str {
    match as_server(node) {
        _ if node.id.is_client() => "client",
        _ if node.role() == MANAGER => "manager",
        Some(server) if server.leading.is_some() => "primary",
        Some(server) if server.primary.is_none() => "fenced",
        _ => "standby",
    }
}

/// Returns the node's state, if it is a live data server.
pub(super) fn as_server(node: Node<'_>) -> Option<&Server> {
    match node.machine()? {
        Replication::Server(server) => Some(server),
        Replication::Manager(_) | Replication::Client(_) => None,
    }
}

/// Returns the epoch of a live server or manager.
pub(super) fn epoch_of(node: Node<'_>) -> Option<u32> {
    match node.machine()? {
        Replication::Server(server) => Some(server.epoch),
        Replication::Manager(manager) => Some(manager.epoch),
        Replication::Client(_) => None,
    }
}

/// Returns a label such as `E2`, or an empty string for epoch 0.
pub(super) fn format_epoch(epoch: u32) -> String {
    if epoch == 0 { String::new() } else { format!("E{epoch}") }
}

/// Labels a record with its write, or with the epoch that it opens.
pub(super) fn record_label(record: Record) -> String {
    record.write.map_or_else(|| format_epoch(record.epoch), |write| write.to_string())
}

/// Returns the last LSN on a server's disk.
pub(super) fn flushed_lsn(node: Node<'_>) -> u64 {
    node.durable().map_or(0, |disk| disk.log.end())
}

/// Returns the last LSN visible to reads. This is capped at the flushed LSN because responses wait for the
/// disk.
pub(super) fn applied_lsn(node: Node<'_>, server: &Server) -> u64 {
    server.applied.min(flushed_lsn(node))
}

/// Returns the live primary with the highest epoch, preferring the one promoted last.
pub(super) fn primary(world: World<'_>) -> Option<Node<'_>> {
    let rank = |node: Node<'_>| {
        let server = as_server(node)?;
        Some((server.epoch, server.leading.as_ref()?.epoch_start_lsn, node.id))
    };
    let leading = world.servers().filter_map(|node| Some((rank(node)?, node)));
    leading.max_by_key(|(rank, _)| *rank).map(|(_, node)| node)
}

/// Returns how many standbys a primary needs, and how many of the candidates are reachable.
pub(super) fn standby_availability(world: World<'_>, primary: Node<'_>) -> Option<(usize, usize)> {
    let params = primary.params()?;
    let is_reachable = |node: &Node<'_>| {
        node.status == Status::Up
            && !world.is_partitioned(primary.id, node.id)
            && !world.is_partitioned(node.id, primary.id)
    };
    let standbys = world.servers().filter(|node| node.role() == SERVER && node.id != primary.id);
    let candidates = standbys.take(usize::from(params.sync_candidates));
    let needed = usize::from(params.wait_for.min(params.sync_candidates).min(params.standbys));
    Some((needed, candidates.filter(is_reachable).count()))
}

/// Returns a data server's log, from disk if it is down.
pub(super) fn stored_log(node: Node<'_>) -> Option<&Log> {
    let log = as_server(node).map(|server| &server.log).or_else(|| Some(&node.durable()?.log));
    log.filter(|_| node.role() == SERVER)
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
        "end": server.log.end(),
        "flushed": flushed_lsn(node),
        "applied": applied_lsn(node, server),
        "unapplied": server.log.end() - applied_lsn(node, server),
        "log": log_tail(&server.log),
        "standbys": standbys,
        "waiting": waiting,
        "degraded": server.leading.as_ref().is_some_and(|leading| leading.is_degraded),
        "gave_up": server.has_given_up,
    })
}

/// Returns the labels of the newest records, oldest first.
fn log_tail(log: &Log) -> Vec<String> {
    let mut names: Vec<String> =
        log.iter().rev().take(MAX_VISIBLE_CELLS).map(|(_, record)| record_label(record)).collect();
    names.reverse();
    names
}

fn manager_state(manager: &Manager) -> Value {
    json!({
        "epoch": manager.epoch,
        "primary": manager.primary,
        "confirmed": manager.is_confirmed,
        "answers": manager.positions.iter().map(|(server, _)| *server).collect::<Vec<NodeId>>(),
    })
}

fn client_state(client: &Client) -> Value {
    json!({
        "writes": client.call.and_then(|call| call.write),
        "asks": client.call.map(|call| call.server),
        "last": client.last.map(|last| last.write),
        "by": client.last.map(|last| last.by),
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(disk: &Stable) -> Value {
    json!({ "epoch": disk.epoch, "primary": disk.primary, "end": disk.log.end(), "log": log_tail(&disk.log) })
}
