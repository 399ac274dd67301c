//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap as FlatMap;
use faultscope_protocol::quorum::{Quorum, Records};

use super::{Node, World};

/// A server's records, by key.
pub(super) type Store = FlatMap<u8, Records>;
/// A server's hinted writes, by intended replica and key.
pub(super) type Hints = FlatMap<(NodeId, u8), Records>;

/// Returns a server's records and hints, from disk if it is down.
pub(super) fn storage(node: Node<'_>) -> Option<(&Store, &Hints)> {
    match node.machine() {
        Some(Quorum::Replica(replica)) => Some((&replica.store, &replica.hints)),
        Some(Quorum::Client(_)) => None,
        None => node.durable().map(|stable| (&stable.store, &stable.hints)),
    }
}

/// Returns the replicas of `key`.
pub(super) fn replicas(world: World<'_>, key: u8) -> impl Iterator<Item = NodeId> {
    let params = world.params();
    params.into_iter().flat_map(move |params| params.replicas_of(key, &world.config().servers))
}
