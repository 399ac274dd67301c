//! Node state as JSON for traces and the inspector, and global queries used by rendering and properties.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::MAX_VISIBLE_CELLS;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::failover::{
    Client, Failover, FailoverMilestones, Rule, SITES, Site, Stable, View, WITNESS_ID, Witness,
};
use faultscope_protocol::replication::{Log, Write};
use faultscope_sim::Status;
use serde_json::{Map, Value, json};

use super::{Node, World};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Failover::Site(site)) => site_state(site),
        Some(Failover::Witness(witness)) => witness_state(witness),
        Some(Failover::Client(client)) => client_state(client),
        None => node.durable().map_or_else(|| json!({}), disk_state),
    };
    // A node that has not booted yet has only a role.
    merge_fields([json!({ "role": role_name(node) }), value])
}

fn role_name(node: Node<'_>) -> &'static str {
    match site_of(node).map(|site| site.leading.as_ref().map(|leading| leading.is_started)) {
        _ if node.id.is_client() => "client",
        _ if node.id == WITNESS_ID => "witness",
        Some(Some(true)) => "active",
        Some(Some(false)) => "starting",
        _ => "standby",
    }
}

/// Returns the node's state if it is a running site.
pub(super) fn site_of(node: Node<'_>) -> Option<&Site> {
    match node.machine()? {
        Failover::Site(site) => Some(site),
        Failover::Witness(_) | Failover::Client(_) => None,
    }
}

/// Returns the running sites.
pub(super) fn sites(world: World<'_>) -> impl Iterator<Item = (NodeId, &Site)> {
    world.servers().filter_map(|node| Some((node.id, site_of(node)?)))
}

/// Returns the site that is active or starting. If both are, the newer view wins.
pub(super) fn active_site(world: World<'_>) -> Option<(NodeId, &Site)> {
    sites(world).filter(|(_, site)| site.leading.is_some()).max_by_key(|(_, site)| site.view)
}

/// Returns the other site.
pub(super) fn peer_of(site: NodeId) -> NodeId {
    if site == SITES[0] { SITES[1] } else { SITES[0] }
}

/// Returns the latest view known to any server.
pub(super) fn latest_view(world: World<'_>) -> Option<View> {
    let view_of = |node: Node<'_>| match node.machine() {
        Some(Failover::Site(site)) => Some(site.view),
        Some(Failover::Witness(witness)) => Some(witness.view),
        Some(Failover::Client(_)) => None,
        None => node.durable().map(|disk| disk.view),
    };
    world.servers().filter(|node| node.status != Status::Absent).filter_map(view_of).max()
}

/// Formats an epoch, such as `E2`.
pub(super) fn format_epoch(epoch: u32) -> String {
    format!("E{epoch}")
}

/// Returns the standby if writes at `node` are blocked because it is down or partitioned.
pub(super) fn blocking_peer(world: World<'_>, node: Node<'_>) -> Option<NodeId> {
    let site = site_of(node)?;
    let is_waiting = site.leading.as_ref().is_some_and(|leading| !leading.waiting.is_empty());
    let other = world.node(peer_of(node.id))?;
    let is_reachable = other.status == Status::Up
        && !world.is_partitioned(node.id, other.id)
        && !world.is_partitioned(other.id, node.id);
    let waits = is_waiting && !site.view.is_alone && node.params()?.is_enabled(Rule::BothSites);
    (waits && !is_reachable).then_some(other.id)
}

/// Returns a site's log, from its disk if it is down.
pub(super) fn log_of(node: Node<'_>) -> Option<&Log> {
    site_of(node).map(|site| &site.log).or_else(|| node.durable().map(|disk| &disk.log))
}

/// Returns whether both sites acknowledge writes without the other.
pub(super) fn is_split_brain(world: World<'_>) -> bool {
    let is_asynchronous = world.params().is_some_and(|params| !params.is_enabled(Rule::BothSites));
    let acknowledges = |site: &Site| {
        site.leading.as_ref().is_some_and(|leading| leading.is_started)
            && (site.view.is_alone || is_asynchronous)
    };
    sites(world).filter(|(_, site)| acknowledges(site)).count() == SITES.len()
}

/// Returns the durations in microseconds of detection, decision, start-up and rediscovery by a client.
///
/// A phase that has not finished is `None`.
pub(super) fn outage_phases(outage: FailoverMilestones) -> [Option<u64>; 4] {
    let FailoverMilestones { heard_us, detected_us, decided_us, started_us, served_us } = outage;
    [(heard_us, detected_us), (detected_us, decided_us), (decided_us, started_us), (started_us, served_us)]
        .map(|(from_us, until_us)| (until_us > 0).then(|| until_us.saturating_sub(from_us)))
}

fn site_state(site: &Site) -> Value {
    let leading = site.leading.as_ref();
    let [noticed_us, decided_us, started_us, found_us] = outage_phases(site.outage);
    json!({
        "epoch": site.view.epoch,
        "active": site.view.active,
        "alone": site.view.is_alone,
        "synced": site.synced == site.view.epoch,
        "end": site.log.end(),
        "on_both": leading.map(|leading| leading.flushed.unwrap_or(0)),
        "log": recent_writes(&site.log),
        "waiting": leading.map_or(Vec::new(), |active| active.waiting.iter().map(|(_, write, _)| *write).collect()),
        "outage": {
            "noticed_us": noticed_us, "decided_us": decided_us, "started_us": started_us, "found_us": found_us,
        },
    })
}

/// Returns the most recent writes in the log, oldest first.
fn recent_writes(log: &Log) -> Vec<Write> {
    let mut writes: Vec<Write> =
        log.iter().rev().take(MAX_VISIBLE_CELLS).filter_map(|(_, record)| record.write).collect();
    writes.reverse();
    writes
}

fn witness_state(witness: &Witness) -> Value {
    let View { epoch, active, is_alone } = witness.view;
    json!({ "epoch": epoch, "active": active, "alone": is_alone, "claimant": witness.claimant })
}

fn client_state(client: &Client) -> Value {
    json!({
        "writes": client.pending.map(|call| call.write),
        "address": client.site,
        "fresh": client.is_fresh,
        "last": client.last_acknowledged,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(disk: &Stable) -> Value {
    json!({ "epoch": disk.view.epoch, "end": disk.log.end(), "log": recent_writes(&disk.log) })
}
