//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Client, Failover, Site, Stable, View, WITNESS_ID, Witness};
use faultscope_protocol::replication::{Log, Write};

use crate::Node;
use crate::query::{outage_phases, site_of};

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

/// Returns the role. An active site that is down has none: it serves nobody, but does not restart as a standby.
fn role_name(node: Node<'_>) -> Option<&'static str> {
    Some(match site_of(node).map(|site| site.leading.as_ref().map(|leading| leading.is_started)) {
        _ if node.id.is_client() => "client",
        _ if node.id == WITNESS_ID => "witness",
        Some(Some(true)) => "active",
        Some(Some(false)) => "starting",
        None if node.durable().map_or_else(View::default, |disk| disk.view).active == node.id => return None,
        _ => "standby",
    })
}

fn site_state(site: &Site) -> Value {
    let leading = site.leading.as_ref();
    let [detection_us, decision_us, startup_us, redirect_us] = outage_phases(site.outage);
    json!({
        "epoch": site.view.epoch,
        "active": site.view.active,
        "standalone": site.view.is_alone,
        "synced": site.synced == site.view.epoch,
        "last_lsn": site.log.end(),
        "replicated_lsn": leading.map(|leading| leading.flushed.unwrap_or(0)),
        "log": recent_writes(&site.log),
        "waiting": leading.map_or(Vec::new(), |active| active.waiting.iter().map(|(_, write, _)| *write).collect()),
        "outage": {
            "detection_us": detection_us, "decision_us": decision_us, "startup_us": startup_us, "redirect_us": redirect_us,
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
    json!({ "epoch": epoch, "active": active, "standalone": is_alone, "candidate": witness.candidate })
}

fn client_state(client: &Client) -> Value {
    json!({
        "pending_write": client.pending.map(|call| call.write),
        "address": client.site,
        "within_ttl": client.is_fresh,
        "last_acknowledged": client.last_acknowledged,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(disk: &Stable) -> Value {
    json!({ "epoch": disk.view.epoch, "last_lsn": disk.log.end(), "log": recent_writes(&disk.log) })
}
