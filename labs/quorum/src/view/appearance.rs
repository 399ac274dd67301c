//! The summary of each node: a replica's value and whether it is stale, and a client's operation.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Client, Message, Quorum, Rule, dominates};

use super::{epoch_label, newest_epoch};
use crate::query::{self, Store, storage};
use crate::strings::{self, format_value};
use crate::{Node, World};

/// Summarises a server by its first key.
pub(super) fn replica_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((store, hints)) = storage(node) else { return NodeAppearance::default() };
    let first = store.iter().next();
    let epoch = first.map_or(0, |(_, records)| newest_epoch(records));
    let missing = missing_versions(world, node.id, store);
    let (remark, severity) = match missing[..] {
        _ if !hints.is_empty() => (strings::HOLDS_HINT.get(lang).to_owned(), Severity::Normal),
        [] => (String::new(), Severity::Normal),
        _ if missing.iter().all(|&(_, is_stale)| !is_stale) => {
            (strings::DIVERGED.get(lang).to_owned(), Severity::Warn)
        }
        [(key, _)] if store.len() > 1 => {
            (fill!(strings::STALE_KEY, lang, key = format!("k{key}")), Severity::Warn)
        }
        _ => (strings::STALE.get(lang).to_owned(), Severity::Warn),
    };
    NodeAppearance {
        epoch,
        epoch_label: epoch_label(epoch),
        outline: if hints.is_empty() { Outline::Plain } else { Outline::Tentative },
        role: first.map(|(key, records)| format!("k{key} = {}", format_value(records))).unwrap_or_default(),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

/// Returns each key for which another replica has a version that this one lacks, and whether this replica is
/// stale, as opposed to holding a concurrent version.
fn missing_versions(world: World<'_>, id: NodeId, store: &Store) -> Vec<(u8, bool)> {
    // Without tombstones, a replica that lacks a key may be the one that is up to date.
    let has_tombstones = world.params().is_some_and(|params| params.is_enabled(Rule::Tombstone));
    let compare = |key: u8| {
        let replicas = || query::replicas(world, key);
        replicas().find(|&replica| replica == id)?;
        let mut others = replicas().filter_map(|other| storage(world.node(other)?)?.0.get(&key));
        let Some(own) = store.get(&key) else { return others.next().map(|_| (key, has_tombstones)) };
        let unknown = others.filter(|other| !dominates(own, other));
        Some((key, unknown.map(|other| dominates(other, own)).max()?))
    };
    let keys = world.servers().filter_map(storage).flat_map(|(store, _)| store.keys().copied());
    VecSet::from_iter(keys)
        .iter()
        .copied()
        .filter_map(compare)
        .filter(|&(key, _)| !is_being_written(world, id, key))
        .collect()
}

/// Returns whether a write of `key` that its client has not yet completed is on its way to a replica.
fn is_being_written(world: World<'_>, id: NodeId, key: u8) -> bool {
    world.messages_in_flight().any(|message| {
        let Message::Put { op, key: written, .. } = *message.body else { return false };
        let Some(Quorum::Client(client)) = world.node(message.from).and_then(Node::machine) else {
            return false;
        };
        (message.to, written) == (id, key) && client.call.as_ref().is_some_and(|call| call.op == op)
    })
}

pub(super) fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let (command, status, severity) = match (&client.call, client.last) {
        (Some(call), _) => (call.command, strings::WAITING, Severity::Normal),
        (None, Some((command, Outcome::Ok))) => (command, strings::DONE, Severity::Normal),
        (None, Some((command, Outcome::Fail))) => (command, strings::NO_QUORUM, Severity::Danger),
        (None, Some((command, Outcome::Info))) => (command, strings::UNKNOWN, Severity::Warn),
        (None, None) => return NodeAppearance::default(),
    };
    NodeAppearance {
        role: strings::command(&command, lang.into()),
        remark: status.get(lang).to_owned(),
        severity,
        ..NodeAppearance::default()
    }
}
