//! What the generals assume: a synchronous system with few enough traitors.

use faultscope_lab::prelude::*;

use super::model::GeneralsModel;
use super::strings::{self, command_name, setting};
use super::{CLAIMS, Node};

/// Every other kind of fault can make a loyal general miss a round, which makes it one more traitor.
pub(super) const ORAL_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Duplication, FaultKind::SlowDisk],
    max_down_percent: 0,
    other: &[strings::SYNCHRONY],
};

pub(super) const SIGNED_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::SYNCHRONY, strings::LOYAL_SIGNATURES], ..ORAL_ASSUMPTIONS };

const LONG_ROUNDS: SettingConstraint = SettingConstraint {
    description: strings::LONG_ROUNDS,
    needed_for: CLAIMS,
    needed_only_if: None,
    holds: |settings| settings.read(setting::ROUND_US) > settings.read(engine::LATENCY_US).1,
};

const ENOUGH_ROUNDS: SettingConstraint = SettingConstraint {
    description: strings::ENOUGH_ROUNDS,
    needed_for: &[strings::property::AGREEMENT],
    needed_only_if: None,
    holds: |settings| settings.read(setting::TRAITORS) <= settings.read(setting::DEPTH),
};

/// The bound of the paper's Lemma 1, which is n > 3m for m traitors.
const ENOUGH_GENERALS: SettingConstraint = SettingConstraint {
    description: strings::ENOUGH_GENERALS,
    needed_for: CLAIMS,
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::GENERALS)
            > 2 * settings.read(setting::TRAITORS) + settings.read(setting::DEPTH)
    },
};

impl LabAssumptions for GeneralsModel {
    /// A round that is cut short takes a loyal general's message for a missing one.
    fn timed_properties(&self, _: &Settings) -> &'static [PropertyId] {
        CLAIMS
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        if correctness == Correctness::Correct && !self.is_signed {
            &[LONG_ROUNDS, ENOUGH_ROUNDS, ENOUGH_GENERALS]
        } else {
            &[LONG_ROUNDS, ENOUGH_ROUNDS]
        }
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let is_traitor = node.params().is_some_and(|params| params.is_traitor(node.id));
        Vec::from_iter(is_traitor.then(|| LabFault::unrepaired(command_name::RANDOMIZE)))
    }
}
