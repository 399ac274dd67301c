//! Typed reads of the nodes' state.

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{App, CACHE, CacheAside, Database, Note, State, Store, Version};

use super::{Node, Step, World};

/// Returns the cache, unless it is down.
pub(super) fn store(world: World<'_>) -> Option<&Store> {
    if let State::Store(store) = &world.node(CACHE)?.machine()?.state { Some(store) } else { None }
}

/// Returns a database, unless it is down.
pub(super) fn database(world: World<'_>, id: NodeId) -> Option<&Database> {
    if let State::Database(database) = &world.node(id)?.machine()?.state { Some(database) } else { None }
}

pub(super) fn app(node: Node<'_>) -> Option<&App> {
    if let State::App(app) = &node.machine()?.state { Some(app) } else { None }
}

/// Returns whether any node takes steps without a command.
pub(super) fn is_automatic(world: World<'_>) -> bool {
    world.nodes().any(|node| node.machine().is_some_and(CacheAside::is_automatic))
}

/// Returns the version of the price on a database's disk.
pub(super) fn version(world: World<'_>, id: NodeId) -> Version {
    world.node(id).and_then(Node::durable).map_or(0, |stable| stable.version)
}

/// Returns the version with which a database answers: that on its disk or, if the disk was wiped, in its memory.
pub(super) fn served_version(world: World<'_>, id: NodeId) -> Version {
    match database(world, id) {
        Some(database) if world.node(id).is_some_and(|node| node.has_lost_disk()) => database.stable.version,
        _ => version(world, id),
    }
}

/// Returns whether the get that a step answered was a hit, or `None` if it answered none.
pub(super) fn is_hit(step: Step<'_>) -> Option<bool> {
    step.notes().find_map(|note| match note {
        Note::Hit { .. } => Some(true),
        Note::Missed { .. } | Note::Blocked { .. } => Some(false),
        _ => None,
    })
}

/// Returns whether everything has finished, so that only expiry or a new request can change the cache.
///
/// A crashed reader or writer has finished, because it forgets its request. A crashed server may have work left.
pub(super) fn is_settled(world: World<'_>) -> bool {
    let is_idle = |node: Node<'_>| match node.machine() {
        Some(machine) => !CacheAside::is_busy(machine) && node.pending_writes().all(|write| !write.force),
        None => node.id.is_client(),
    };
    world.messages_in_flight().next().is_none() && world.nodes().all(is_idle)
}
