//! The direct controls of the incident response lab.

use faultscope_framework::lab::control::Control;
use faultscope_protocol::incident::{MACHINE_COUNT, Service, machine_of};
use faultscope_sim::Action;

use super::state::{responsive_hosts, running_hosts};
use super::strings::command_name;
use super::{World, strings};

pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let first = |service| responsive_hosts(world, service).next();
    let hosts_on =
        |machine| running_hosts(world).map(|(id, _)| id).filter(move |id| machine_of(*id) == machine);
    let machine = (0..MACHINE_COUNT).find(|&machine| hosts_on(machine).next().is_some());
    let crashes = machine.into_iter().flat_map(hosts_on).map(|node| Action::Crash { node, keep: 0 });
    vec![
        Control::crash(strings::CRASH_SHOP, &world, first(Service::Shop)),
        Control::command(strings::HANG_STOCK, &world, first(Service::Stock), command_name::HANG),
        Control::button(strings::CRASH_MACHINE, crashes),
        Control::heal(&world),
    ]
}
