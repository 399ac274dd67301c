//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Acks, CommitMode, MAX_POLL_RECORDS};

use super::model::QueueModel;
use super::strings::{self, property, setting};

/// The properties that fail if a partition loses committed records or transaction markers.
const DURABILITY: &[PropertyId] = &[
    property::COMMITTED_KEPT,
    property::NO_GAP,
    property::NONE_SKIPPED,
    property::ATOMIC,
    property::NO_HANGING_TRANSACTION,
];

/// Any number of brokers may crash, because acknowledged records are on disk.
pub(super) const ANY_CRASHES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_CONTROLLER],
};

/// Only one broker at a time may lose its unflushed log tail.
pub(super) const ONE_CRASH_AT_A_TIME: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 25,
    other: &[strings::ONE_TAIL_AT_A_TIME, strings::ONE_CONTROLLER],
};

const ACKS_ALL: SettingConstraint = SettingConstraint {
    description: strings::ALL_HAVE_IT,
    needed_for: DURABILITY,
    needed_only_if: None,
    holds: |settings| settings.read(setting::ACKS) == Acks::All,
};
const MIN_ISR_TWO: SettingConstraint = SettingConstraint {
    description: strings::TWO_HAVE_IT,
    needed_for: DURABILITY,
    needed_only_if: None,
    holds: |settings| settings.read(setting::MIN_ISR) >= 2,
};
const FLUSH_EACH: SettingConstraint = SettingConstraint {
    description: strings::EACH_IS_FLUSHED,
    needed_for: DURABILITY,
    needed_only_if: None,
    holds: |settings| settings.read(setting::FLUSHES),
};
const CLEAN_ELECTION: SettingConstraint = SettingConstraint {
    description: strings::CLEAN,
    needed_for: DURABILITY,
    needed_only_if: None,
    holds: |settings| !settings.read(setting::UNCLEAN),
};
/// Transactions imply idempotence, whatever the `idempotence` setting.
const IDEMPOTENT: SettingConstraint = SettingConstraint {
    description: strings::NUMBERED,
    needed_for: &[property::IN_ORDER, property::NO_DUPLICATE, property::NO_GAP],
    needed_only_if: None,
    holds: |settings| settings.read(setting::IDEMPOTENCE) || settings.read(setting::TRANSACTIONS),
};
const FROM_EARLIEST: SettingConstraint = SettingConstraint {
    description: strings::FROM_THE_FIRST,
    needed_for: &[property::NONE_SKIPPED],
    needed_only_if: None,
    holds: |settings| !settings.read(setting::FROM_LATEST),
};
const COMMIT_AFTER_PROCESSING: SettingConstraint = SettingConstraint {
    description: strings::PROCESSED_FIRST,
    needed_for: &[property::NONE_SKIPPED],
    needed_only_if: Some(may_skip_batch),
    holds: |settings| settings.read(setting::OFFSET_COMMIT) != CommitMode::Before,
};
const READS_COMMITTED: SettingConstraint = SettingConstraint {
    description: strings::READS_COMMITTED,
    needed_for: &[property::ABORTED_UNREAD],
    needed_only_if: None,
    holds: |settings| settings.read(setting::READ_COMMITTED) || !settings.read(setting::TRANSACTIONS),
};

const TIMELY_POLLS: SettingConstraint = SettingConstraint {
    description: strings::TIMELY_POLLS,
    needed_for: &[property::GROUP_ADVANCES, ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        // The commit waits for one forced write per record, and the disk performs them in turn.
        let record_us = settings.read(setting::WORK_US) + settings.read(engine::DISK_US).1;
        let batch_us = MAX_POLL_RECORDS as u64 * record_us;
        settings.read(setting::POLL_INTERVAL_US)
            > settings.read(setting::FETCH_US)
                + batch_us
                + settings.round_trip_us()
                + settings.read(setting::THINK_US).1
    },
};
const FREQUENT_HEARTBEATS: SettingConstraint = SettingConstraint {
    description: strings::FREQUENT_HEARTBEATS,
    needed_for: &[property::GROUP_ADVANCES, ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::SESSION_US) > settings.read(setting::HEARTBEAT_US) + settings.round_trip_us()
    },
};

/// The constraints under which replication alone protects unflushed records.
pub(super) const REPLICATED_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    MIN_ISR_TWO,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];
/// The constraints without eligible leader replicas: every record is flushed, so a single in-sync replica is
/// safe.
pub(super) const FLUSHED_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    FLUSH_EACH,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];
pub(super) const TRANSACTIONAL_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    MIN_ISR_TWO,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    READS_COMMITTED,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];

/// Committing first skips a batch only if the consumer crashes, or if it loses its partitions before it learns that
/// the commit succeeded. Delays cannot cause that while links keep their order.
fn may_skip_batch(settings: &Settings, faults: &[FaultKind]) -> bool {
    use FaultKind::{Clock, Pause, SlowDisk, SlowProcessor};
    !settings.read(engine::FIFO)
        || faults.iter().any(|kind| !matches!(kind, Pause | SlowDisk | SlowProcessor | Clock))
}

impl LabAssumptions for QueueModel {
    /// Allows time for sessions to expire, leaders to be elected and clients to retry.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let timeouts = [
            setting::SESSION_US,
            setting::LAG_US,
            setting::DELIVERY_US,
            setting::TRANSACTION_US,
            setting::POLL_INTERVAL_US,
        ];
        let longest_us = timeouts.into_iter().map(|key| settings.read(key)).max().unwrap_or(0);
        longest_us.saturating_mul(4).max(MIN_SETTLE_TIME_US)
    }

    /// Allows a restarted broker to register, fetch the records it lost and rejoin the ISR, and the others to flush
    /// them. KIP-966 tolerates only `min.insync.replicas` − 1 unclean shutdowns before that.
    fn recovery_time_us(&self, correctness: Correctness, settings: &Settings) -> u64 {
        match correctness {
            Correctness::Correct => 4 * settings.round_trip_us() + settings.read(setting::FLUSH_US),
            Correctness::Naive { .. } => 0,
        }
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        self.setting_constraints
    }
}
