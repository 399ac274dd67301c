//! The summary of each node: a replica's value and whether it is stale, and a client's operation.

use faultscope_core::{NodeId, Outcome};
use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::quorum::{Client, MAX_KEYS, dominates};

use super::{epoch_label, newest_epoch};
use crate::quorum::query::{self, Store, storage};
use crate::quorum::strings::{self, format_value};
use crate::quorum::{Node, World};

/// Summarises a server by its first key.
pub(super) fn replica_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((store, hints)) = storage(node) else { return NodeAppearance::default() };
    let first = store.iter().next();
    let epoch = first.map_or(0, |(_, records)| newest_epoch(records));
    let stale: Vec<String> = stale_keys(world, node.id, store).map(|key| format!("k{key}")).collect();
    let (remark, severity) = match &stale[..] {
        _ if !hints.is_empty() => (strings::HOLDS_HINT.get(lang).to_owned(), Severity::Normal),
        [] => (String::new(), Severity::Normal),
        [key] if store.len() > 1 => (strings::STALE_KEY.fill(lang, &[("key", key)]), Severity::Warn),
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

/// Returns the keys of `store` for which another replica has a version that this one lacks.
fn stale_keys(world: World<'_>, id: NodeId, store: &Store) -> impl Iterator<Item = u8> {
    (1..=MAX_KEYS).filter(move |key| {
        let replicas = || query::replicas(world, *key);
        let mut others = replicas().filter_map(|other| storage(world.node(other)?)?.0.get(key));
        replicas().any(|replica| replica == id)
            && others.any(|newer| store.get(key).is_none_or(|own| !dominates(own, newer)))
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
        role: strings::command(&command, lang),
        remark: status.get(lang).to_owned(),
        severity,
        ..NodeAppearance::default()
    }
}
