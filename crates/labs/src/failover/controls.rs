//! The direct controls: fail the active site or the link between the sites, switch sites, and repair everything.

use faultscope_framework::lab::control::Control;

use super::{World, state, strings};

pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let active = state::active_site(world).map(|(id, _)| id);
    let standby = state::sites(world).find(|(_, site)| site.leading.is_none()).map(|(id, _)| id);
    // An operator switches to the standby or, if it is down, lets the active site continue without it.
    let lone_site = state::active_site(world).filter(|(_, site)| !site.view.is_alone).map(|(id, _)| id);
    // The first client stays with the isolated site, so that both sides can receive orders.
    let isolated = active.map_or_else(Vec::new, |site| {
        std::iter::once(site).chain(world.clients().next().map(|client| client.id)).collect()
    });
    vec![
        Control::crash(strings::CRASH_ACTIVE, &world, active),
        Control::partition(strings::PARTITION_NETWORK, &world, isolated),
        Control::command(strings::SWITCH_MANUALLY, &world, standby.or(lone_site), "activate"),
        Control::heal(&world),
    ]
}
