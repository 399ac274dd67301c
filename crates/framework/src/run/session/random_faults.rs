//! Random fault injection requested by the user.

use faultscope_lab::Variant;
use faultscope_lab::schema::Settings;
use faultscope_sim::{FaultKind, Nemesis, ScheduledAction, SimConfig};

/// Options for injecting random faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RandomFaults {
    /// The seed of the fault schedule.
    pub seed: u64,
    /// The mean number of faults per 1,000 seconds.
    pub per_thousand_s: u32,
    /// The maximum number of faults.
    pub budget: u32,
    /// The length of the injection window, in microseconds.
    pub duration_us: u64,
    /// Whether every fault is eventually healed.
    pub heals: bool,
    /// Whether to ignore the variant's assumptions, allowing every fault kind and any number of servers down.
    pub ignores_assumptions: bool,
}

/// The maximum injection window, in microseconds (ten minutes).
pub const MAX_FAULT_WINDOW_US: u64 = 600_000_000;
/// The maximum number of faults per injection.
pub const MAX_RANDOM_FAULTS: u32 = 1_000;

impl RandomFaults {
    /// Generates the fault actions from `now_us` onwards, in time order.
    pub(super) fn actions(
        &self,
        variant: &dyn Variant,
        settings: &Settings,
        config: &SimConfig,
        now_us: u64,
    ) -> Vec<ScheduledAction> {
        let assumptions = variant.info().assumptions;
        let servers = config.servers.len();
        let (kinds, max_down) = if self.ignores_assumptions {
            (FaultKind::ALL.to_vec(), servers)
        } else {
            (assumptions.faults.to_vec(), servers * usize::from(assumptions.max_down_percent) / 100)
        };
        let window_us = now_us..now_us.saturating_add(self.duration_us.min(MAX_FAULT_WINDOW_US));
        let nemesis = Nemesis {
            max_faults: self.budget.min(MAX_RANDOM_FAULTS),
            heals: self.heals,
            max_timeout_us: settings.max_duration_us(&variant.settings()),
            ..Nemesis::new(self.seed, kinds, window_us, max_down).with_rate(self.per_thousand_s)
        };
        nemesis.actions(config)
    }
}
