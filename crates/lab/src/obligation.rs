//! How long a liveness property has waited, and whether that is too long.

use faultscope_sim::{ActiveFault, Property, World};

use crate::request_liveness;

/// The liveness timeout divided by the time that work routinely takes, which is 200 ms by default.
const ROUTINE_DIVISOR: u64 = 20;

/// Returns when the oldest unfinished work arose, in microseconds, if it is not yet reported as overdue but earlier
/// successes say nothing about it. The run ends at `end_us`.
///
/// A steady workload always has unfinished work, which alone casts no doubt. It does if no event remains that could
/// finish it, or if an intervention may affect it and either nothing has finished since or it is taking unusually long.
pub fn stalled_since_us(property: &Property, world: &World, end_us: u64, timeout_us: u64) -> Option<u64> {
    let since_us = if property.id == request_liveness::STRINGS.id {
        request_liveness::oldest_request(world)?.1
    } else {
        property.unfinished_since_us(world)?
    };
    if world.is_quiescent() {
        return Some(since_us);
    }
    let (intervention_us, routine_us) = (world.last_intervention_us(), timeout_us / ROUTINE_DIVISOR);
    let is_affected = world.active_faults().iter().any(|fault| *fault != ActiveFault::Lossy)
        || intervention_us > 0 && since_us <= intervention_us.saturating_add(routine_us);
    let is_slow = property.held_us <= intervention_us || end_us.saturating_sub(since_us) >= routine_us;
    // While events remain, the monitor decides when work is overdue, as in `waiting_since_us`.
    (is_affected && is_slow).then(|| since_us.max(end_us.saturating_sub(timeout_us / 2)))
}

/// Returns the time since which an undecided liveness property has waited without progress, in microseconds, or
/// `None` if it waits for nothing. A request without a reply counts until the monitor reports an obligation.
///
/// Monitors report an obligation only once it is overdue, so it may be up to half of `timeout_us` older. It must
/// still last for the other half, so that a run which ends during a brief delay does not fail.
pub fn waiting_since_us(property: &Property, world: &World, timeout_us: u64) -> Option<u64> {
    if property.had_obligation && property.id != request_liveness::STRINGS.id {
        let arose_us = property.due_us.saturating_sub(timeout_us / 2).max(property.held_us);
        return Some(arose_us.max(property.progress_us));
    }
    request_liveness::oldest_request(world).map(|(_, requested_us)| requested_us)
}

/// Returns whether a pending liveness property would be unmet if the run ended in this state.
pub fn is_unmet(property: &Property, world: &World, timeout_us: u64) -> bool {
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
