//! The parts of the direct controls that both kinds of Paxos share.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::paxos::ACCEPTOR;

use crate::paxos::strings;

/// Returns the running nodes that have `role`.
pub(in crate::paxos) fn running(world: &faultscope_sim::World, role: u8) -> impl Iterator<Item = NodeId> {
    world.servers().filter(move |node| node.role() == role && node.status == Status::Up).map(|node| node.id)
}

pub(in crate::paxos) fn crash_acceptor(world: &faultscope_sim::World) -> Control {
    Control::crash(strings::CRASH_ACCEPTOR, world, running(world, ACCEPTOR).last())
}
