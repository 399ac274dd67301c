//! The direct controls of the failure detectors.

use faultscope_core::NodeId;
use faultscope_framework::lab::control::{Control, ControlKind};
use faultscope_protocol::detector::DetectionMethod;
use faultscope_sim::{Action, Status};

use super::diagram_history::OBSERVER;
use super::strings::{self, command_name};
use super::{World, state};

/// Returns buttons that each inject a fault into the last healthy member other than the observer, and one that
/// heals.
pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let is_undisturbed = |id: &NodeId| {
        *id != OBSERVER
            && !world.is_partitioned(*id, OBSERVER)
            && world.node(*id).is_some_and(|node| node.status == Status::Up)
    };
    let target = state::healthy_members(world).map(|(id, _)| id).filter(is_undisturbed).last();
    // Only a ping can be answered by the kernel, so only there does a hang differ from a freeze.
    let stall = match world.params().map(|params| params.method) {
        Some(DetectionMethod::Ping) => {
            Control::command(strings::HANG_MEMBER, &world, target, command_name::HANG)
        }
        _ => Control::button(strings::FREEZE_MEMBER, target.map(Action::Pause)),
    };
    let members = world.servers().filter_map(|node| Some((node.id, node.machine()?)));
    let repairs = members.flat_map(|(id, member)| {
        [(member.hangs, command_name::WAKE), (member.is_unplugged, command_name::PLUG)]
            .into_iter()
            .filter_map(move |(is_needed, command)| is_needed.then_some((id, command)))
    });
    vec![
        Control::crash(strings::CRASH_MEMBER, &world, target),
        stall,
        Control::partition(strings::ISOLATE_MEMBER, &world, target.into_iter().collect()),
        heal(&world, repairs),
    ]
}

/// Returns the *Heal* button, extended with commands that undo the faults which the protocol models itself.
pub(super) fn heal(
    world: &faultscope_sim::World,
    commands: impl Iterator<Item = (NodeId, &'static str)>,
) -> Control {
    let mut control = Control::heal(world);
    if let ControlKind::Button(actions) = &mut control.kind {
        actions.extend(
            commands.map(|(node, command)| Action::Command { node, tokens: vec![command.to_owned()] }),
        );
    }
    control
}
