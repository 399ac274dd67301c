//! The direct controls of single-decree Paxos, and the parts that Multi-Paxos shares.

use faultscope_core::NodeId;
use faultscope_framework::lab::control::Control;
use faultscope_protocol::paxos::{ACCEPTOR, PROPOSER, Paxos};
use faultscope_sim::{Action, Status};

use super::state::durable_slots;
use super::variants::MAX_INSTANCE;
use super::{Node, World, strings};

/// Returns the running nodes that have `role`.
pub(super) fn running(world: &faultscope_sim::World, role: u8) -> impl Iterator<Item = NodeId> {
    world.servers().filter(move |node| node.role() == role && node.status == Status::Up).map(|node| node.id)
}

pub(super) fn crash_acceptor(world: &faultscope_sim::World) -> Control {
    Control::crash(strings::CRASH_ACCEPTOR, world, running(world, ACCEPTOR).last())
}

pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let used = world.servers().filter_map(|node| Some(*durable_slots(node)?.iter().next_back()?.0));
    let instance = (used.max().unwrap_or(0) + 1).min(MAX_INSTANCE);
    let proposals = running(&world, PROPOSER).take(2).zip(7..).map(|(node, value): (_, u32)| {
        Action::Command { node, tokens: vec!["propose".to_owned(), instance.to_string(), value.to_string()] }
    });
    let is_busy = |id: &NodeId| {
        let machine = world.node(*id).and_then(Node::machine);
        matches!(machine, Some(Paxos::Proposer(proposer)) if !proposer.attempts.is_empty())
    };
    let proposer = running(&world, PROPOSER).find(is_busy).or_else(|| running(&world, PROPOSER).next());
    vec![
        Control::button(strings::PROPOSE_TWO_VALUES, proposals),
        Control::crash(strings::CRASH_PROPOSER, &world, proposer),
        crash_acceptor(&world),
        Control::heal(&world),
    ]
}
