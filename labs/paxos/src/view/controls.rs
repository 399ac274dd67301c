//! The parts of the direct controls that both kinds of Paxos share.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::ACCEPTOR;

use crate::strings;

/// Returns the running nodes that have `role`.
pub(crate) fn running(world: &faultscope_sim::World, role: u8) -> impl Iterator<Item = NodeId> {
    world.servers().filter(move |node| node.role() == role && node.status == Status::Up).map(|node| node.id)
}

pub(crate) fn crash_acceptor(world: &faultscope_sim::World) -> Control {
    Control::crash(strings::CRASH_ACCEPTOR, world, running(world, ACCEPTOR).last())
}
