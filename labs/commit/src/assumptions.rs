//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{PARTICIPANT, Params, Variant as Protocol};

use super::Node;
use super::model::CommitModel;
use super::strings::{self, command_name, property, setting};

/// The properties of three-phase commit that need accurate timeouts, since it takes a silent node to have crashed.
const SYNCHRONY: &[PropertyId] =
    &[property::AC1, property::AC2, property::AC4, property::MONEY_CONSERVED, property::NONBLOCKING];

/// Allows every crash-recovery fault, even all nodes down at once: 2PC loses only availability.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ALL_COME_BACK],
};

/// The synchronous, partition-free model that three-phase commit requires.
pub(super) const SYNCHRONOUS_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::CrashClient, FaultKind::Duplication],
    max_down_percent: 100,
    other: &[strings::NEVER_CUT, strings::SYNCHRONY, strings::ALL_COME_BACK],
};

const LONG_VOTE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_VOTE_TIMEOUT,
    needed_for: &[property::AC4],
    needed_only_if: None,
    holds: |settings| settings.read(setting::VOTE_TIMEOUT_US) > voting_time_us(settings),
};
/// In Paxos Commit, a vote reaches the coordinator through an acceptor, which logs it. The same timeout starts a
/// new ballot, so none finishes if it is too short.
const LONG_PAXOS_VOTE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_PAXOS_VOTE_TIMEOUT,
    needed_for: &[property::AC4, property::AC5],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::VOTE_TIMEOUT_US) > voting_time_us(settings) + settings.round_trip_us() / 2
    },
};
/// A premature inquiry makes other participants abort, except in plain 2PC, where inquiries go only to the
/// coordinator.
const LONG_DECISION_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_DECISION_TIMEOUT,
    needed_for: &[property::AC4],
    needed_only_if: None,
    holds: |settings| settings.read(setting::INQUIRY_US) > 2 * settings.round_trip_us(),
};

impl LabAssumptions for CommitModel {
    /// Allows ten periods of the slowest timer, and at least enough time for a client to exhaust its retries.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let timers =
            [setting::VOTE_TIMEOUT_US, setting::RETRY_US, setting::INQUIRY_US].map(|key| settings.read(key));
        let slowest_us = timers.into_iter().max().unwrap_or_default();
        let Params { begin_retry_us, begin_attempts, .. } = self.params(settings);
        slowest_us.saturating_mul(10).max(begin_retry_us.saturating_mul(u64::from(begin_attempts) + 1))
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.protocol {
            Protocol::OnePhase => &[],
            Protocol::TwoPhase | Protocol::Basic | Protocol::RollbackOnError => &[LONG_VOTE_TIMEOUT],
            Protocol::PaxosCommit => &[LONG_PAXOS_VOTE_TIMEOUT, LONG_DECISION_TIMEOUT],
            Protocol::ThreePhase => &[
                SettingConstraint { needed_for: SYNCHRONY, ..LONG_VOTE_TIMEOUT },
                SettingConstraint { needed_for: SYNCHRONY, ..LONG_DECISION_TIMEOUT },
            ],
            _ => &[LONG_VOTE_TIMEOUT, LONG_DECISION_TIMEOUT],
        }
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_vote = node.role() == PARTICIPANT;
        can_vote.then(|| LabFault::unrepaired(command_name::REFUSE)).into_iter().collect()
    }
}

/// Returns the time to allow for collecting votes, in microseconds. A disk does one forced write at a time,
/// so a vote can wait behind a vote and a decision for each client.
fn voting_time_us(settings: &Settings) -> u64 {
    let writes_us = u64::from(settings.read(setting::CLIENTS)) * settings.read(engine::DISK_US).1;
    2 * (settings.read(engine::LATENCY_US).1 + writes_us) + settings.read(setting::PREPARE_WORK_US)
}
