//! The direct controls: start an increment, pause or crash the lock holder, and heal.

use faultscope_framework::lab::control::Control;
use faultscope_protocol::lock::{Client, Phase, Variant};
use faultscope_sim::{Action, Status};

use super::{World, state, strings};

pub(super) fn controls(variant: Variant, world: World<'_>) -> Vec<Control> {
    let running = || {
        let running = world.clients().filter(|node| node.status == Status::Up);
        running.filter_map(|node| Some((node.id, state::as_client(node)?)))
    };
    let workload = |client: &Client| (client.job.is_some(), client.queue.len(), client.done);
    let least_busy = running().min_by_key(|(_, client)| workload(client)).map(|(id, _)| id);
    let has_read = |client: &Client| client.job.as_ref().is_some_and(|job| job.phase == Phase::Working);
    let holder = running().find(|(_, client)| match variant {
        Variant::None => has_read(client),
        _ => client.holding.is_some(),
    });
    let holder = holder.map(|(id, _)| id);
    let (freeze, crash) = match variant {
        Variant::None => (strings::FREEZE_CLIENT, strings::CRASH_CLIENT),
        _ => (strings::FREEZE_HOLDER, strings::CRASH_HOLDER),
    };
    vec![
        Control::command(strings::INCREMENT, &world, least_busy, "increment"),
        Control::button(freeze, holder.map(Action::Pause)),
        Control::crash(crash, &world, holder),
        Control::heal(&world),
    ]
}
