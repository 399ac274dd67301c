//! A node's state as traces print it and the inspector shows it, and what pictures and verdicts ask of the world.

use faultscope_protocol::NodeId;
use faultscope_protocol::replication::{
    Client, Log, MANAGER, Manager, Record, Replication, SERVER, Server, Setup, Stable, Write,
};
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;
use crate::look::CELLS_SHOWN;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<Replication>() {
        Some(Replication::Server(server)) => server_state(node, server),
        Some(Replication::Manager(manager)) => manager_state(manager),
        Some(Replication::Client(client)) => client_state(client),
        None => node.durable::<Stable>().map_or_else(|| json!({}), disk_state),
    };
    // A node that has not booted yet has a role, and nothing else.
    fields([json!({ "role": role_word(node) }), value])
}

fn role_word(node: &Node) -> &'static str {
    match server_of(node) {
        _ if node.id.is_client() => "client",
        _ if node.role() == MANAGER => "manager",
        Some(server) if server.leading.is_some() => "primary",
        Some(server) if server.primary.is_none() => "fenced",
        _ => "standby",
    }
}

/// The machine of a server that keeps data and is up.
pub(super) fn server_of(node: &Node) -> Option<&Server> {
    match node.machine::<Replication>()? {
        Replication::Server(server) => Some(server),
        Replication::Manager(_) | Replication::Client(_) => None,
    }
}

/// The epoch that a server, or the manager, knows of.
pub(super) fn epoch_of(node: &Node) -> Option<u32> {
    match node.machine::<Replication>()? {
        Replication::Server(server) => Some(server.epoch),
        Replication::Manager(manager) => Some(manager.epoch),
        Replication::Client(_) => None,
    }
}

/// What an epoch is called.
pub(super) fn epoch_words(epoch: u32) -> String {
    if epoch == 0 { String::new() } else { format!("E{epoch}") }
}

/// What a record is called: its write, or the epoch that begins.
pub(super) fn record_words(record: Record) -> String {
    record.write.map_or_else(|| epoch_words(record.epoch), |write| write.to_string())
}

/// Up to where a server's log is on its disk.
pub(super) fn flushed(node: &Node) -> u64 {
    node.durable::<Stable>().map_or(0, |disk| disk.log.end())
}

/// Up to where reads on a server see the log: what it says waits until the disk has it.
pub(super) fn applied(node: &Node, server: &Server) -> u64 {
    server.applied.min(flushed(node))
}

/// The primary of the latest epoch that is up; of two in one epoch, the one that became it last.
pub(super) fn primary(world: &World) -> Option<&Node> {
    let rank = |node: &Node| {
        let server = server_of(node)?;
        Some((server.epoch, server.leading.as_ref()?.since, node.id))
    };
    let leading = world.servers().filter_map(|node| Some((rank(node)?, node)));
    leading.max_by_key(|(rank, _)| *rank).map(|(_, node)| node)
}

/// For how many standbys a primary waits, and how many of them it reaches.
pub(super) fn standbys_of(world: &World, primary: &Node) -> Option<(usize, usize)> {
    let setup = primary.setup::<Setup>()?;
    let is_reached = |node: &&Node| {
        node.status == Status::Up && !world.is_cut(primary.id, node.id) && !world.is_cut(node.id, primary.id)
    };
    let standbys = world.servers().filter(|node| node.role() == SERVER && node.id != primary.id);
    let named = standbys.take(usize::from(setup.named));
    let needed = usize::from(setup.wait_for.min(setup.named).min(setup.standbys));
    Some((needed, named.filter(is_reached).count()))
}

/// For how many more writes a lost one is shown.
const LOST_SHOWN: u32 = 20;

/// The write that the picture follows by its name, and whether it was acknowledged: one that c1 was told of and that the
/// primary does not have; or the last one before another primary took over, until every server that runs has it; else
/// the write of c1 that is under way, or its last one.
pub(super) fn followed(world: &World) -> Option<(Write, bool)> {
    let client = world.clients().find_map(|node| match node.machine::<Replication>()? {
        Replication::Client(client) => Some(client),
        Replication::Server(_) | Replication::Manager(_) => None,
    })?;
    let [before, last] = [client.followed, client.last].map(|told| told.map(|told| told.write));
    let leading = primary(world).and_then(server_of);
    let is_recent = |write: &Write| client.serial < write.serial.saturating_add(LOST_SHOWN);
    let is_lost = |write: &Write| is_recent(write) && leading.is_some_and(|server| !server.log.has(*write));
    let is_missed = |write: &Write| {
        is_recent(write) && world.servers().filter_map(server_of).any(|server| !server.log.has(*write))
    };
    let told = before.filter(is_lost).or(last.filter(is_lost)).or(before.filter(is_missed));
    let under_way = client.call.and_then(|call| call.write).map(|write| (write, false));
    told.map(|write| (write, true)).or(under_way).or(last.map(|write| (write, true)))
}

fn server_state(node: &Node, server: &Server) -> Value {
    let standbys = server.leading.as_ref().map(|leading| {
        let each = leading.standbys.iter().map(|(standby, progress)| (standby.to_string(), json!(progress)));
        each.collect::<Map<_, _>>()
    });
    let waiting = server
        .leading
        .as_ref()
        .map_or(Vec::new(), |leading| leading.waiting.iter().map(|(_, row)| row.write).collect());
    json!({
        "epoch": server.epoch,
        "primary": server.primary,
        "end": server.log.end(),
        "flushed": flushed(node),
        "applied": applied(node, server),
        "unapplied": server.log.end() - applied(node, server),
        "log": newest(&server.log),
        "standbys": standbys,
        "waiting": waiting,
        "degraded": server.leading.as_ref().is_some_and(|leading| leading.is_degraded),
        "gave_up": server.has_given_up,
    })
}

/// The newest records by their names, oldest first.
fn newest(log: &Log) -> Vec<String> {
    let mut names: Vec<String> =
        log.iter().rev().take(CELLS_SHOWN).map(|(_, record)| record_words(record)).collect();
    names.reverse();
    names
}

fn manager_state(manager: &Manager) -> Value {
    json!({
        "epoch": manager.epoch,
        "primary": manager.primary,
        "confirmed": manager.is_confirmed,
        "answers": manager.answers.iter().map(|(server, _)| *server).collect::<Vec<NodeId>>(),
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
    json!({ "epoch": disk.epoch, "primary": disk.primary, "end": disk.log.end(), "log": newest(&disk.log) })
}
