//! How long a liveness property has waited, and whether that is too long.

use faultscope_sim::{ActiveFault, Property, World};

use crate::lab::request_liveness;

/// Returns the time since which an undecided liveness property has waited without progress, in microseconds, or
/// `None` if it waits for nothing. A request without a reply counts until the monitor reports an obligation.
///
/// Monitors report an obligation only once it is overdue, so it may be up to half of `timeout_us` older. It must
/// still last for the other half, so that a run which ends during a brief delay does not fail.
pub(crate) fn waiting_since_us(property: &Property, world: &World, timeout_us: u64) -> Option<u64> {
    if property.had_obligation && property.id != request_liveness::STRINGS.id {
        let arose_us = property.due_us.saturating_sub(timeout_us / 2).max(property.held_us);
        return Some(arose_us.max(property.progress_us));
    }
    request_liveness::oldest_request(world).map(|(_, requested_us)| requested_us)
}

/// Returns whether a pending liveness property would be unmet if the run ended in this state.
pub(crate) fn is_unmet(property: &Property, world: &World, timeout_us: u64) -> bool {
    let Some(since_us) = waiting_since_us(property, world, timeout_us).filter(|_| property.is_due()) else {
        return false;
    };
    let has_settled = world.now_us().saturating_sub(world.last_intervention_us().max(since_us)) >= timeout_us;
    !world.is_manual()
        && match world.active_faults()[..] {
            [] => has_settled || world.is_quiescent(),
            [ActiveFault::Lossy] => world.is_quiescent(),
            _ => false,
        }
}
