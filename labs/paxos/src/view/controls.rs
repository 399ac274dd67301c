//! The parts of the direct controls and of the summary that both kinds of Paxos share.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{ACCEPTOR, PROPOSER};

use crate::strings;

/// Returns the running nodes that have `role`.
pub(crate) fn running(world: &faultscope_sim::World, role: u8) -> impl Iterator<Item = NodeId> {
    world.servers().filter(move |node| node.role() == role && node.status == Status::Up).map(|node| node.id)
}

pub(crate) fn crash_acceptor(world: &faultscope_sim::World) -> Control {
    Control::crash("crash-acceptor", strings::CRASH_ACCEPTOR, world, running(world, ACCEPTOR).last())
}

/// Returns the numbers of running `proposers` and `acceptors`, and whether the latter are a majority. It adds:
///
/// - `able`, `stranded`: the running proposers that can exchange messages with a majority, and the others.
/// - `missing`: the acceptors that can answer no running proposer.
/// - `serves_client`: whether an able proposer can exchange messages with the first client.
pub(crate) fn summary(world: &faultscope_sim::World) -> Map<String, Value> {
    let all_acceptors = || world.servers().filter(|node| node.role() == ACCEPTOR);
    let half = all_acceptors().count() / 2;
    let reached =
        |id: NodeId, role: u8| running(world, role).filter(|&other| world.is_connected(id, other)).count();
    let (able, stranded): (Vec<NodeId>, Vec<NodeId>) =
        running(world, PROPOSER).partition(|&id| reached(id, ACCEPTOR) > half);
    let missing = all_acceptors().filter(|node| node.status != Status::Up || reached(node.id, PROPOSER) == 0);
    let acceptors = running(world, ACCEPTOR).count();
    merge_fields([json!({
        "proposers": running(world, PROPOSER).count() as u64,
        "acceptors": acceptors as u64,
        "has_majority": acceptors > half,
        "able": able,
        "stranded": stranded,
        "missing": missing.map(|node| node.id).collect::<Vec<_>>(),
        "serves_client": able.iter().any(|&id| world.is_connected(id, NodeId::client(1))),
    })])
}
