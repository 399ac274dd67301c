//! A node's state as traces print it and the inspector shows it, and what pictures and verdicts ask of the world.

use faultscope_protocol::NodeId;
use faultscope_protocol::failover::{
    Client, Failover, Outage, Rule, SITES, Setup, Site, Stable, THIRD, View, Witness,
};
use faultscope_protocol::ordered::Set;
use faultscope_protocol::replication::{Log, Write};
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;
use crate::look::CELLS_SHOWN;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<Failover>() {
        Some(Failover::Site(site)) => site_state(site),
        Some(Failover::Witness(witness)) => witness_state(witness),
        Some(Failover::Client(client)) => client_state(client),
        None => node.durable::<Stable>().map_or_else(|| json!({}), disk_state),
    };
    // A node that has not booted yet has a role, and nothing else.
    fields([json!({ "role": role_word(node) }), value])
}

fn role_word(node: &Node) -> &'static str {
    match site_of(node).map(|site| site.leading.as_ref().map(|leading| leading.is_started)) {
        _ if node.id.is_client() => "client",
        _ if node.id == THIRD => "witness",
        Some(Some(true)) => "active",
        Some(Some(false)) => "starting",
        _ => "standby",
    }
}

/// The machine of a site that is up.
pub(super) fn site_of(node: &Node) -> Option<&Site> {
    match node.machine::<Failover>()? {
        Failover::Site(site) => Some(site),
        Failover::Witness(_) | Failover::Client(_) => None,
    }
}

/// The sites that are up.
pub(super) fn sites(world: &World) -> impl Iterator<Item = (NodeId, &Site)> {
    world.servers().filter_map(|node| Some((node.id, site_of(node)?)))
}

/// The site that takes writes, or will soon; of two the one with the newer view.
pub(super) fn active(world: &World) -> Option<(NodeId, &Site)> {
    sites(world).filter(|(_, site)| site.leading.is_some()).max_by_key(|(_, site)| site.view)
}

/// The other site.
pub(super) fn other(site: NodeId) -> NodeId {
    if site == SITES[0] { SITES[1] } else { SITES[0] }
}

/// The latest view that anybody knows of.
pub(super) fn view(world: &World) -> Option<View> {
    let of = |node: &Node| match node.machine::<Failover>() {
        Some(Failover::Site(site)) => Some(site.view),
        Some(Failover::Witness(witness)) => Some(witness.view),
        Some(Failover::Client(_)) => None,
        None => node.durable::<Stable>().map(|disk| disk.view),
    };
    world.servers().filter(|node| node.status != Status::Absent).filter_map(of).max()
}

/// What an epoch is called.
pub(super) fn epoch_words(epoch: u32) -> String {
    format!("E{epoch}")
}

/// The site for which the active one waits in vain, if somebody waits for it: it is down, or the line is.
pub(super) fn awaited(world: &World, node: &Node) -> Option<NodeId> {
    let site = site_of(node)?;
    let is_waiting = site.leading.as_ref().is_some_and(|leading| !leading.waiting.is_empty());
    let other = world.node(other(node.id))?;
    let is_reached =
        other.status == Status::Up && !world.is_cut(node.id, other.id) && !world.is_cut(other.id, node.id);
    let waits = is_waiting && !site.view.is_alone && node.setup::<Setup>()?.keeps(Rule::BothSites);
    (waits && !is_reached).then_some(other.id)
}

/// Among so many of a client's last writes, lost ones are looked for.
const LOST_SHOWN: u32 = 12;
/// Among so many of the newest records.
const RECORDS_SEEN: usize = 200;

/// Recent writes of which clients were told that they are done, and that the active site does not have.
pub(super) fn lost(world: &World) -> Vec<Write> {
    let Some((_, site)) = active(world) else { return Vec::new() };
    let held: Set<Write> =
        site.log.iter().rev().take(RECORDS_SEEN).filter_map(|(_, record)| record.write).collect();
    let told = world.clients().filter_map(|node| match node.machine::<Failover>()? {
        Failover::Client(client) => Some((client.before, client.last?)),
        Failover::Site(_) | Failover::Witness(_) => None,
    });
    let writes = told.flat_map(|(before, last)| {
        let first = last.serial.saturating_sub(LOST_SHOWN).max(before) + 1;
        (first..=last.serial).map(move |serial| Write { serial, ..last })
    });
    writes.filter(|write| !held.contains(write)).collect()
}

/// The four parts of the way back to a working service, each as long as it took, in microseconds: to notice, to decide, to
/// start, and until a client was served. None for what has not come yet.
pub(super) fn parts(outage: Outage) -> [Option<u64>; 4] {
    let Outage { heard_us, missed_us, decided_us, started_us, served_us } = outage;
    [(heard_us, missed_us), (missed_us, decided_us), (decided_us, started_us), (started_us, served_us)]
        .map(|(from_us, until_us)| (until_us > 0).then(|| until_us.saturating_sub(from_us)))
}

fn site_state(site: &Site) -> Value {
    let leading = site.leading.as_ref();
    let [noticed_us, decided_us, started_us, found_us] = parts(site.outage);
    json!({
        "epoch": site.view.epoch,
        "active": site.view.active,
        "alone": site.view.is_alone,
        "synced": site.synced == site.view.epoch,
        "end": site.log.end(),
        "on_both": leading.map(|leading| leading.flushed.unwrap_or(0)),
        "log": newest(&site.log),
        "waiting": leading.map_or(Vec::new(), |it| it.waiting.iter().map(|(_, write, _)| *write).collect()),
        "outage": {
            "noticed_us": noticed_us, "decided_us": decided_us, "started_us": started_us, "found_us": found_us,
        },
    })
}

/// The newest records by their names, oldest first.
fn newest(log: &Log) -> Vec<Write> {
    let mut writes: Vec<Write> =
        log.iter().rev().take(CELLS_SHOWN).filter_map(|(_, record)| record.write).collect();
    writes.reverse();
    writes
}

fn witness_state(witness: &Witness) -> Value {
    let View { epoch, active, is_alone } = witness.view;
    json!({ "epoch": epoch, "active": active, "alone": is_alone, "claimant": witness.claimant })
}

fn client_state(client: &Client) -> Value {
    json!({
        "writes": client.call.map(|call| call.write),
        "address": client.site,
        "fresh": client.is_fresh,
        "last": client.last,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(disk: &Stable) -> Value {
    json!({ "epoch": disk.view.epoch, "end": disk.log.end(), "log": newest(&disk.log) })
}
