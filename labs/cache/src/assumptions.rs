//! What each correct variant needs in order to keep the cache fresh.

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{CACHE, Strategy};

use super::model::CacheModel;
use super::strings::{self, command_name, setting};
use super::{FRESH, FRESH_WHEN_ACKNOWLEDGED, Node};

/// The follower resumes after a crash, so no node has to survive.
pub(super) const ANY_FAULT: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, max_down_percent: 100, other: &[strings::DISK_INTACT] };

/// A writer that crashes after its commit never tells the cache.
pub(super) const SURVIVING_WRITER: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    other: &[strings::WRITER_SURVIVES, strings::DISK_INTACT],
    ..ANY_FAULT
};

/// A cache that restarts also forgets which version it had.
pub(super) const SURVIVING_CACHE: Assumptions = Assumptions {
    faults: &FaultKind::all_except::<10>(&[FaultKind::Crash, FaultKind::CrashClient, FaultKind::LostDisk]),
    max_down_percent: 0,
    other: &[strings::WRITER_SURVIVES, strings::CACHE_SURVIVES],
};

/// Any other fault can delay a reader or the replica for longer than the writer waits.
pub(super) const BOUNDED_DELAYS: Assumptions = Assumptions {
    faults: &[FaultKind::Duplication],
    max_down_percent: 0,
    other: &[strings::WRITER_SURVIVES],
};

/// Returns whether the second delete reaches the cache after every set of an older version.
fn is_delay_safe(settings: &Settings) -> bool {
    let (latency_us, disk_us) = (settings.read(engine::LATENCY_US), settings.read(engine::DISK_US).1);
    // The replica writes the log to its disk before and after it applies it.
    let replica_us = latency_us.1 + 2 * disk_us + settings.read(setting::LAG_US);
    let lag_us = if settings.read(setting::REPLICA) { replica_us } else { 0 };
    // A duplicate of the set takes up to half as long again.
    let set_us = disk_us + latency_us.1 + settings.read(setting::THINK_US).1 + latency_us.1 * 3 / 2;
    settings.read(setting::DELAY_US) + 2 * latency_us.0 > lag_us + set_us
}

impl LabAssumptions for CacheModel {
    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.0 {
            Strategy::Lease => &[SettingConstraint {
                description: strings::READS_FROM_PRIMARY,
                needed_for: FRESH_WHEN_ACKNOWLEDGED,
                needed_only_if: None,
                holds: |settings| !settings.read(setting::REPLICA),
            }],
            Strategy::Versioned => &[SettingConstraint {
                description: strings::ENTRY_STAYS,
                needed_for: FRESH_WHEN_ACKNOWLEDGED,
                needed_only_if: None,
                holds: |settings| settings.read(setting::TTL_US) == 0,
            }],
            Strategy::DoubleDelete => &[SettingConstraint {
                description: strings::LONG_DELAY,
                needed_for: FRESH,
                needed_only_if: None,
                holds: |settings| settings.read(setting::AUTOMATIC) && is_delay_safe(settings),
            }],
            _ => &[],
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        match self.0 {
            Strategy::Versioned => &[CommandConstraint {
                command: command_name::EVICT,
                description: strings::ENTRY_STAYS,
                needed_for: FRESH_WHEN_ACKNOWLEDGED,
                holds: |_, _| false,
            }],
            Strategy::DoubleDelete => &[CommandConstraint {
                command: command_name::MANUAL,
                description: strings::LONG_DELAY,
                needed_for: FRESH,
                holds: |_, _| false,
            }],
            _ => &[],
        }
    }

    /// A second delete whose delay is cut short can precede the set of an older version.
    fn timed_properties(&self, _: &Settings) -> &'static [PropertyId] {
        if self.0 == Strategy::DoubleDelete { FRESH } else { &[] }
    }

    /// Besides evictions, clients make requests between the rounds.
    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let command = if node.id == CACHE { command_name::EVICT } else { command_name::NEXT };
        Vec::from_iter((node.id == CACHE || node.id.is_client()).then(|| LabFault::unrepaired(command)))
    }
}
