//! The typed traits for what a lab simulates and assumes.

use faultscope_core::Protocol;
use faultscope_sim::{InterchangeableNodes, Property, PropertyId, TypedFactory, TypedNode, TypedWorld};

use crate::coding_task::CodingTask;
use crate::i18n::LocalizedText;
use crate::impact::ImpactMeter;
use crate::open_error::OpenError;
use crate::request_liveness::StallReason;
use crate::schema::{CommandSchema, Preset, Setting, Settings};
use crate::search_scenario::SearchScenario;
use crate::{
    ClusterSpec, CommandConstraint, ConservedQuantity, Correctness, LabFault, MIN_SETTLE_TIME_US,
    SettingConstraint, VariantInfo,
};

/// A cluster whose nodes all run the protocol `P`.
pub type TypedCluster<P> = ClusterSpec<TypedFactory<P>>;

/// The simulation shared by the variants that run one protocol: settings, cluster, commands and properties.
///
/// The same type also implements [`LabAssumptions`] and [`LabView`](super::view::LabView), and a [`VariantRow`]
/// turns it into a variant. See `examples/ball` for a complete lab.
pub trait LabModel: Sync {
    /// The state machine that every node runs.
    type Machine: Protocol;

    /// The commands of every variant, usually `command::ALL`. Override [`LabModel::commands`] instead if they differ by variant.
    const COMMANDS: &'static [CommandSchema] = &[];

    /// Returns the variant's own settings, followed by the engine's. See [`crate::schema::SettingList`].
    fn settings(&self) -> Vec<Setting>;

    /// Returns the commands that clients or the user can issue.
    fn commands(&self) -> &'static [CommandSchema] {
        Self::COMMANDS
    }

    /// Returns the message types, notes and timers that only the lab's other variants have, whatever the settings. A
    /// condition on one is then an error, instead of a check that cannot fail.
    fn unused_names(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Returns the defaults that a setup in `settings` implies: the sizes that its lists give, and no traffic. The setup
    /// has not been checked yet, but each value must be within its setting's bounds.
    fn setup_presets(&self, settings: &Settings) -> Vec<Preset> {
        let _ = settings;
        Vec::new()
    }

    /// Checks a setup, and that the other settings agree with it.
    ///
    /// # Errors
    /// Returns [`OpenError::BadSetup`], which names the item at fault.
    fn check_setup(&self, settings: &Settings) -> Result<(), OpenError> {
        let _ = settings;
        Ok(())
    }

    /// Returns the cluster to simulate under `settings`.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Self::Machine>;

    /// Creates the properties to check, each in its initial state.
    fn properties(&self, settings: &Settings) -> Vec<Property>;

    /// Returns groups of interchangeable nodes for symmetry reduction. The search visits only one of the
    /// states that differ by a permutation within a group. A group is sound if:
    ///
    /// - the protocol treats its nodes alike: none is distinguished, none wins by id, and nothing depends on
    ///   the order in which a step sends messages;
    /// - the properties treat them alike;
    /// - states, messages and commands serialise a node as a bare `NodeId` value or key, never within a
    ///   longer string or as a number, and omit nothing that affects future behaviour;
    /// - order is irrelevant in any list, set or tuple that contains only nodes.
    ///
    /// The reduction is off while clients have workload left, because a generated command may name a node.
    /// `crates/catalogue/tests/catalogue/search/symmetry.rs` checks soundness by replaying random paths with permuted ids.
    fn symmetry(&self, settings: &Settings) -> Option<InterchangeableNodes> {
        let _ = settings;
        None
    }

    /// Returns the key of the setting, if any, whose current value overrides the setting `key`.
    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        let _ = (key, settings);
        None
    }

    /// Creates the meter for lab-specific impact figures, such as writes lost.
    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        None
    }

    /// Returns a protocol-specific reason why requests are stalled, such as a leader without a majority or a
    /// crashed lock holder.
    ///
    /// Called when a request is overdue or its node has crashed. The framework itself detects paused and
    /// partitioned nodes.
    fn stall_reason(&self, world: TypedWorld<'_, Self::Machine>, settings: &Settings) -> Option<StallReason> {
        let _ = (world, settings);
        None
    }

    /// Returns the coding task, if the variant's servers run a user's program.
    fn coding_task(&self) -> Option<&'static CodingTask> {
        None
    }

    /// Returns the approximate CPU time of a step, as a multiple of that of a Raft step. At least 1. Searches that
    /// run while the user waits simulate fewer steps in proportion. From 200, so does each frame of playback.
    fn step_cost(&self, settings: &Settings) -> u32 {
        let _ = settings;
        1
    }

    /// Returns a node's share of a conserved quantity, such as money, so that it can be summed over a cut.
    /// Returns `None` if the node or lab has no such quantity.
    fn conserved_quantity(&self, node: TypedNode<'_, Self::Machine>) -> Option<ConservedQuantity> {
        let _ = node;
        None
    }
}

/// The conditions under which a model's variants claim their properties, beyond the fault model in each
/// variant's [`VariantInfo`].
pub trait LabAssumptions: LabModel {
    /// Returns the time that a healed world may need to satisfy its liveness properties, in microseconds.
    /// It is a lower bound: see [`liveness_timeout_us`](super::liveness_timeout_us).
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let _ = settings;
        MIN_SETTLE_TIME_US
    }

    /// Returns the time for which a restarted server still counts as down in the variant's assumptions, because it
    /// has yet to recover data from its peers, in microseconds.
    fn recovery_time_us(&self, correctness: Correctness, settings: &Settings) -> u64 {
        let _ = (correctness, settings);
        0
    }

    /// Returns the constraints assumed of the settings. Violations are reported alongside a run's verdicts.
    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        let _ = correctness;
        &[]
    }

    /// Returns the constraints that correct variants assume of the commands.
    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[]
    }

    /// Returns the properties for which correct variants assume that no timer fires before it is due, such as those
    /// that rely on a lease.
    fn timed_properties(&self, settings: &Settings) -> &'static [PropertyId] {
        let _ = settings;
        &[]
    }

    /// Returns the assumption that a run has left if it witnesses the reachability property `id`. This reports
    /// assumptions that neither the settings nor the kinds of fault decide.
    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText> {
        let _ = id;
        None
    }

    /// Returns the lab's own faults that can hit a running node in its current state. They must not depend on
    /// whether the variant is correct. The web build, which does not inject them, returns none.
    fn lab_faults(&self, node: TypedNode<'_, Self::Machine>, settings: &Settings) -> Vec<LabFault> {
        let _ = (node, settings);
        Vec::new()
    }
}

/// One row of a lab's table of variants. Create it with [`VariantInfo::row`].
pub struct VariantRow<M> {
    pub(super) info: &'static VariantInfo,
    pub(super) presets: &'static [Preset],
    pub(super) search_scenario: Option<&'static SearchScenario>,
    /// The protocol-specific code and data.
    pub model: M,
}

impl VariantInfo {
    /// Declares that the variant may starve a client, so that it does not claim request liveness.
    #[must_use]
    pub const fn unfair(self) -> Self {
        Self { is_fair: false, ..self }
    }

    /// Creates the row of the variant that runs `model` with the model's default settings.
    pub const fn row<M>(&'static self, model: M) -> VariantRow<M> {
        VariantRow { info: self, presets: &[], search_scenario: None, model }
    }
}

impl<M> VariantRow<M> {
    /// Gives the settings whose defaults differ from the model's.
    pub const fn preset(mut self, presets: &'static [Preset]) -> Self {
        self.presets = presets;
        self
    }

    /// Gives the default start and bounds of a state-space search.
    pub const fn search(mut self, scenario: &'static SearchScenario) -> Self {
        self.search_scenario = Some(scenario);
        self
    }
}
