//! The parts of the direct controls and of the summary that both kinds of Paxos share.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{ACCEPTOR, PROPOSER};

use crate::strings;

/// Returns the running nodes that have `role`.
pub(crate) fn running(world: &faultscope_sim::World, role: u8) -> impl Iterator<Item = NodeId> {
    world.servers().filter(move |node| node.role() == role && node.status == Status::Up).map(|node| node.id)
}

pub(crate) fn crash_acceptor(world: &faultscope_sim::World) -> Control {
    Control::crash(strings::CRASH_ACCEPTOR, world, running(world, ACCEPTOR).last())
}

/// Returns the numbers of running `proposers` and `acceptors`, whether the latter are a majority, and the number of running
/// proposers `with_majority`, which can exchange messages with one.
pub(crate) fn summary(world: &faultscope_sim::World) -> Map<String, Value> {
    let half = world.servers().filter(|node| node.role() == ACCEPTOR).count() / 2;
    let reaches_majority = |&proposer: &NodeId| {
        let is_connected =
            |&id: &NodeId| !world.is_partitioned(proposer, id) && !world.is_partitioned(id, proposer);
        running(world, ACCEPTOR).filter(is_connected).count() > half
    };
    let acceptors = running(world, ACCEPTOR).count();
    merge_fields([json!({
        "proposers": running(world, PROPOSER).count() as u64,
        "acceptors": acceptors as u64,
        "has_majority": acceptors > half,
        "with_majority": running(world, PROPOSER).filter(reaches_majority).count() as u64,
    })])
}
