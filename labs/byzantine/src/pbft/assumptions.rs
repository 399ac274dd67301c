//! What PBFT assumes: at most f traitors and, for liveness only, timely messages.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{MAX_DOUBLINGS, PbftNode};

use super::model::{PbftModel, build_params};
use super::strings::{self, command_name, setting};
use super::{CLAIMS, Node};

/// A lost disk is excluded, because a replica that forgets its votes is one more traitor.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::UNFORGEABLE_SIGNATURES],
};

const CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::FEW_TRAITORS,
        needed_for: CLAIMS,
        needed_only_if: None,
        holds: |settings| 3 * settings.read(setting::TRAITORS) < settings.read(setting::REPLICAS),
    },
    SettingConstraint {
        description: strings::QUORUMS_INTERSECT,
        needed_for: CLAIMS,
        needed_only_if: None,
        holds: |settings| {
            let quorum = settings.read(setting::QUORUM);
            quorum == 0 || 2 * quorum > settings.read(setting::REPLICAS) + settings.read(setting::TRAITORS)
        },
    },
    SettingConstraint {
        description: strings::QUORUM_AVAILABLE,
        needed_for: &[ANSWERED],
        needed_only_if: None,
        holds: |settings| {
            let params = build_params(settings);
            params.quorum() + params.tolerated() <= usize::from(params.replicas)
        },
    },
    SettingConstraint {
        description: strings::LONG_VIEW_TIMEOUT,
        needed_for: &[ANSWERED],
        needed_only_if: None,
        holds: |settings| {
            longest_view_timeout_us(settings)
                > 2 * settings.read(setting::RETRANSMIT_US) + 10 * settings.round_trip_us()
        },
    },
];

fn longest_view_timeout_us(settings: &Settings) -> u64 {
    settings.read(setting::VIEW_TIMEOUT_US) << MAX_DOUBLINGS
}

impl LabAssumptions for PbftModel {
    /// Allows two timeouts for the current view and for that of each traitor: one to start, and one to execute.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        2 * (u64::from(settings.read(setting::TRAITORS)) + 1) * longest_view_timeout_us(settings)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        CONSTRAINTS
    }

    /// These faults are never repaired, because the service must be live even if a traitor never relents.
    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let commands =
            [command_name::SILENCE, command_name::RANDOMIZE, "votes.withhold", "replies.lie", "proofs.lie"];
        node.machine()
            .and_then(PbftNode::traitor)
            .map_or_else(Vec::new, |_| commands.map(LabFault::unrepaired).into())
    }
}
