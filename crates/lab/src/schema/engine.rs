//! The network and disk settings common to all variants. See [`super::engine_settings`].

use faultscope_sim::LatencyDistribution;

use super::{MAX_ZONES, SettingKey, SettingStrings, Unit};
use crate::i18n::LocalizedText;
use crate::{choice_setting, strings};

/// The one-way latency, in microseconds. Each model gives its own default.
pub const LATENCY_US: SettingKey<(u64, u64)> =
    delay(named("latency_us", strings::SETTING_LATENCY, strings::SETTING_LATENCY_HELP));
choice_setting! {
    /// The distribution of latencies.
    pub const LATENCY_SHAPE: LatencyShapeSetting for LatencyDistribution =
        named("latency_shape", strings::SETTING_DISTRIBUTION, strings::SETTING_DISTRIBUTION_HELP);
    default LatencyDistribution::Uniform;
    option LatencyDistribution::Uniform.name(), strings::SETTING_UNIFORM => (LatencyDistribution::Uniform);
    option LatencyDistribution::Exponential.name(), strings::SETTING_EXPONENTIAL
        => (LatencyDistribution::Exponential);
    option LatencyDistribution::HeavyTailed.name(), strings::SETTING_HEAVY_TAILED
        => (LatencyDistribution::HeavyTailed);
}
/// The probability that a message is lost, in parts per million.
pub const LOSS_PPM: SettingKey<u32> =
    probability(named("loss_ppm", strings::SETTING_LOSS, strings::SETTING_LOSS_HELP));
/// The probability that a message is duplicated, in parts per million.
pub const DUPLICATE_PPM: SettingKey<u32> =
    probability(named("duplicate_ppm", strings::SETTING_DUPLICATION, strings::SETTING_DUPLICATION_HELP));
/// The probability that a message is overtaken, in parts per million.
pub const REORDER_PPM: SettingKey<u32> =
    probability(named("reorder_ppm", strings::SETTING_REORDERING, strings::SETTING_REORDERING_HELP));
/// The duration of a forced write, in microseconds. Each model gives its own default.
pub const DISK_US: SettingKey<(u64, u64)> =
    delay(named("disk_us", strings::SETTING_DISK, strings::SETTING_DISK_HELP));
choice_setting! {
    /// Whether the messages on a link arrive in the order they were sent.
    pub const FIFO: FifoSetting for bool = named("fifo", strings::SETTING_ORDER, strings::SETTING_ORDER_HELP);
    default false;
    option "free", strings::SETTING_UNORDERED => (false);
    option "kept", strings::SETTING_FIFO => (true);
}
/// The number of racks or sites.
pub const ZONES: SettingKey<u16> = SettingKey::<u16>::number(
    named("zones", strings::SETTING_ZONES, strings::SETTING_ZONES_HELP),
    Unit::Count,
    1..=MAX_ZONES,
    1,
);

const fn named(key: &'static str, title: LocalizedText, help: LocalizedText) -> SettingStrings {
    SettingStrings { key, title, help }
}

const fn delay(strings: SettingStrings) -> SettingKey<(u64, u64)> {
    SettingKey::range(strings, 0..=10_000_000, (0, 0))
}

const fn probability(strings: SettingStrings) -> SettingKey<u32> {
    SettingKey::<u32>::number(strings, Unit::Ppm, 0..=1_000_000, 0)
}
