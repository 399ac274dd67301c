//! The time that a healed system is given to satisfy its liveness properties.

use crate::Variant;
use crate::schema::{Setting, SettingValue, Settings, Unit, engine};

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
