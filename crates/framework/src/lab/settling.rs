//! The time that a healed system is given to satisfy its liveness properties.

use faultscope_sim::{ActiveFault, Property, World};

use crate::lab::schema::{Setting, SettingValue, Settings, Unit, engine};
use crate::lab::{Variant, request_liveness};

/// The minimum fault-free time before a liveness property counts as unmet, in microseconds.
pub const MIN_SETTLE_TIME_US: u64 = 3_000_000;

/// The number of times in succession that recovery may wait for one timer.
const TIMER_WAITS: u64 = 4;
/// The number of messages, and of forced writes, that recovery may wait for in succession.
const TRANSFER_WAITS: u64 = 20;

/// Returns the fault-free time after which a liveness property counts as unmet, in microseconds.
///
/// This is at least the variant's own settling time. Since that may leave out whatever is short by default, every
/// duration that exceeds its default is also allowed for.
pub fn liveness_timeout_us(variant: &dyn Variant, settings: &Settings) -> u64 {
    let longest_us = |value| match value {
        SettingValue::Number(us) | SettingValue::Range(_, us) => us,
        _ => 0,
    };
    let allowance_us = |setting: &Setting| {
        let is_transfer = [engine::LATENCY_US.key, engine::DISK_US.key].contains(&setting.key);
        let excess_us = settings
            .get(setting.key)
            .map_or(0, longest_us)
            .saturating_sub(longest_us(setting.default_value()));
        excess_us * if is_transfer { TRANSFER_WAITS } else { TIMER_WAITS }
    };
    let allowance_us: u64 =
        variant.settings().iter().filter(|setting| setting.unit == Unit::Micros).map(allowance_us).sum();
    variant.settle_time_us(settings).max(MIN_SETTLE_TIME_US + allowance_us)
}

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
