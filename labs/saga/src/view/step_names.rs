//! An author's names for the steps and their compensations. Only the view reads them, so they cannot change a run.

use faultscope_lab::prelude::*;
use faultscope_lab::text_setting::COMMAS;

use crate::World;
use crate::strings::setting;

/// Returns the names of a service's step and of its compensation.
pub(super) fn of(settings: &Settings, service: NodeId) -> [Option<&'static str>; 2] {
    [setting::STEPS, setting::COMPENSATIONS].map(|key| name_in(settings.read(key), service))
}

fn name_in(list: &str, service: NodeId) -> Option<&str> {
    let index = usize::from(service.number()).checked_sub(2)?;
    list.split(COMMAS).nth(index).map(str::trim).filter(|name| !name.is_empty())
}

/// Returns the names in a setting's `list` by the ids of their services.
pub(super) fn by_service(world: World<'_>, list: &str) -> Map<String, Value> {
    world.servers().filter_map(|node| Some((node.id.to_string(), name_in(list, node.id)?.into()))).collect()
}
