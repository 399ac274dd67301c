//! The property of scans, checked against the clients' commands and replies.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{Command, Reply, key_name};

use crate::properties::for_any_placement;
use crate::strings::{evidence, property};
use crate::{Step, World};

pub(super) fn all() -> Vec<Property> {
    let mut properties = for_any_placement();
    properties.insert(0, property::SCAN_ONCE.always(ScanMonitor::default(), scan_once));
    properties
}

/// The keys that scans must return.
#[derive(Clone, Default, Hash)]
struct ScanMonitor {
    /// The keys whose writes have been acknowledged.
    acknowledged: VecSet<u32>,
    /// The client of each pending insert or scan, and the keys that it writes or must return, by operation.
    pending: VecMap<u64, (NodeId, Vec<u32>)>,
}

fn scan_once(monitor: &mut ScanMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(client) = step.node else { return Observation::NotApplicable };
    if step.kind == StepKind::Crash {
        // A crashed client's commands never complete.
        monitor.pending.retain(|_, (owner, _)| *owner != client);
    }
    let (Some(op), Some(params)) = (step.op, world.params()) else { return Observation::NotApplicable };
    let keys = match step.command() {
        Some(&Command::Insert { orders }) => Some(orders.keys().collect()),
        Some(&Command::Scan { orders }) => {
            let stored = params.key_ids().chain(monitor.acknowledged.iter().copied());
            Some(stored.filter(|&key| orders.covers(key)).collect())
        }
        _ => None,
    };
    if let Some(keys) = keys {
        monitor.pending.insert(op, (client, keys));
    }
    let Some(reply) = step.reply() else { return Observation::NotApplicable };
    let expected = monitor.pending.remove(&op).map(|(_, keys)| keys).unwrap_or_default();
    match reply {
        Reply::Stored { key, .. } => {
            monitor.acknowledged.extend(expected.into_iter().chain([*key]));
            Observation::NotApplicable
        }
        Reply::Scanned { orders, keys, .. } => {
            let copies = |key: u32| keys.iter().filter(|&&found| found == key).count();
            match expected.iter().chain(keys).find(|&&key| copies(key) != 1) {
                None => Observation::Held,
                Some(&key) => Observation::violated(evidence::ScanOnce {
                    client: &client,
                    orders,
                    count: &copies(key),
                    key: &key_name(key),
                }),
            }
        }
        _ => Observation::NotApplicable,
    }
}
