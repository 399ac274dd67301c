//! Keys of the network and disk settings common to all variants. See [`super::engine_settings`].

use faultscope_sim::LatencyDistribution;

use super::{Choice, SettingKey};
use crate::strings;

/// The one-way latency, in microseconds.
pub const LATENCY_US: SettingKey<(u64, u64)> =
    SettingKey::new("latency_us", strings::SETTING_LATENCY, strings::SETTING_LATENCY_HELP, &[]);
/// The distribution of latencies.
pub const LATENCY_SHAPE: SettingKey<LatencyDistribution> = SettingKey::new(
    "latency_shape",
    strings::SETTING_DISTRIBUTION,
    strings::SETTING_DISTRIBUTION_HELP,
    &[
        (LatencyDistribution::Uniform.name(), strings::SETTING_UNIFORM),
        (LatencyDistribution::Exponential.name(), strings::SETTING_EXPONENTIAL),
        (LatencyDistribution::HeavyTailed.name(), strings::SETTING_HEAVY_TAILED),
    ],
);
/// The probability that a message is lost, in parts per million.
pub const LOSS_PPM: SettingKey<u64> =
    SettingKey::new("loss_ppm", strings::SETTING_LOSS, strings::SETTING_LOSS_HELP, &[]);
/// The probability that a message is duplicated, in parts per million.
pub const DUPLICATE_PPM: SettingKey<u64> =
    SettingKey::new("duplicate_ppm", strings::SETTING_DUPLICATION, strings::SETTING_DUPLICATION_HELP, &[]);
/// The probability that a message is overtaken, in parts per million.
pub const REORDER_PPM: SettingKey<u64> =
    SettingKey::new("reorder_ppm", strings::SETTING_REORDERING, strings::SETTING_REORDERING_HELP, &[]);
/// The duration of a forced write, in microseconds.
pub const DISK_US: SettingKey<(u64, u64)> =
    SettingKey::new("disk_us", strings::SETTING_DISK, strings::SETTING_DISK_HELP, &[]);
/// The order of messages on a link.
pub const FIFO: SettingKey<Fifo> = SettingKey::new(
    "fifo",
    strings::SETTING_ORDER,
    strings::SETTING_ORDER_HELP,
    &[(Fifo::Free.id(), strings::SETTING_UNORDERED), (Fifo::Kept.id(), strings::SETTING_FIFO)],
);
/// The number of racks or sites.
pub const ZONES: SettingKey<u64> =
    SettingKey::new("zones", strings::SETTING_ZONES, strings::SETTING_ZONES_HELP, &[]);

/// The options of [`FIFO`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fifo {
    /// Messages may overtake each other.
    Free,
    /// Messages arrive in the order they were sent.
    Kept,
}

impl Fifo {
    /// Returns the id used in run specs.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Free => "free",
            Self::Kept => "kept",
        }
    }
}

impl Choice for Fifo {
    fn from_id(id: &str) -> Option<Self> {
        [Self::Free, Self::Kept].into_iter().find(|option| option.id() == id)
    }
}

impl Choice for LatencyDistribution {
    fn from_id(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|distribution| distribution.name() == id)
    }
}
