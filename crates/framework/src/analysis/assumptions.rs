//! Detects where a run exceeds its variant's assumptions on settings, commands, fault kinds or concurrent crashes.
//!
//! These are reported alongside every verdict, because a correct variant may fail outside its assumptions. A
//! violated constraint excuses only the properties that need it.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, sort};
use faultscope_lab::config_builder::build_config;
use faultscope_lab::i18n::{Lang, LocalizedText, fault_kind_label, fill};
use faultscope_lab::schema::{SettingValue, Settings, engine};
use faultscope_lab::units::format_duration;
use faultscope_lab::{CommandConstraint, SettingConstraint, Variant};
use faultscope_sim::{Action, FaultKind, Latency, NodeAction, PropertyId, ScheduledAction, SimConfig};

use crate::run::session::Session;
use crate::strings;

/// The largest factor by which the simulator multiplies a message's latency to reorder it.
const REORDERING_FACTOR: u64 = 4;

/// An assumption that does not hold in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AssumptionViolation {
    /// The settings violate the constraint described by this text. The list holds the settings responsible, each
    /// as `key=value`. The properties are those that it excuses.
    Setting(LocalizedText, Vec<String>, &'static [PropertyId]),
    /// The commands violate the constraint described by this text. The string is the first offending command, with
    /// its arguments. The list holds the settings responsible, if any. The properties are those that it excuses.
    Command(LocalizedText, String, Vec<String>, &'static [PropertyId]),
    /// An action fired a timer before it was due. The properties are those that it excuses.
    EarlyTimer(&'static [PropertyId]),
    /// The rule with this id is disabled.
    DisabledRule(&'static str),
    /// A fault occurred that is outside the variant's fault model.
    Fault(FaultKind),
    /// A monitor witnessed a consequence of faults that violate the assumption described by this text. It excuses no
    /// property, because the monitors allow for it themselves.
    Witnessed(LocalizedText),
    /// More servers were down at once than the variant tolerates.
    TooManyDown {
        /// The peak number of servers down.
        down: usize,
        /// The number that the variant tolerates.
        max: usize,
        /// The time for which restarted servers were counted as down, in microseconds.
        recovery_us: u64,
    },
}

impl AssumptionViolation {
    /// Returns whether the property `id` may fail because of this violation. Every claim depends on the variant's
    /// rules and fault model.
    pub fn excuses(&self, id: &str) -> bool {
        match self {
            Self::Setting(.., excused) | Self::Command(.., excused) | Self::EarlyTimer(excused) => {
                excused.iter().any(|property| property.as_str() == id)
            }
            Self::Witnessed(_) => false,
            Self::DisabledRule(_) | Self::Fault(_) | Self::TooManyDown { .. } => true,
        }
    }

    /// Returns a short description.
    pub fn describe(&self, lang: Lang) -> String {
        let fill =
            |[without, with]: [LocalizedText; 2], text: LocalizedText, command: &str, settings: &[String]| {
                let what = text.clause(lang);
                let template = if settings.is_empty() { without } else { with };
                fill!(template, lang, what, command, settings = settings.join(", "))
            };
        match *self {
            Self::Setting(text, ref settings, _) => {
                fill([strings::ASSUMPTION_SETTINGS, strings::ASSUMPTION_NAMED_SETTINGS], text, "", settings)
            }
            Self::Command(text, ref command, ref settings, _) => fill(
                [strings::ASSUMPTION_COMMAND, strings::ASSUMPTION_COMMAND_SETTINGS],
                text,
                command,
                settings,
            ),
            Self::Witnessed(text) => fill([strings::ASSUMPTION_FAULTS; 2], text, "", &[]),
            Self::EarlyTimer(_) => strings::ASSUMPTION_EARLY_TIMER.get(lang).to_owned(),
            Self::DisabledRule(rule) => fill!(strings::ASSUMPTION_RULE_DISABLED, lang, rule),
            Self::Fault(kind) => fault_kind_label(kind).get(lang).to_owned(),
            Self::TooManyDown { down, max, recovery_us } => {
                let template = match recovery_us {
                    0 => strings::ASSUMPTION_TOO_MANY_DOWN,
                    _ => strings::ASSUMPTION_TOO_MANY_RECOVERING,
                };
                let time = format_duration(recovery_us);
                fill!(template, lang, down, max, time)
            }
        }
    }
}

/// Returns every assumption that the run has violated by `until_us`.
pub fn violations(session: &Session, until_us: u64) -> Vec<AssumptionViolation> {
    let (variant, config) = (session.variant(), session.run().config());
    let assumptions = variant.info().assumptions;
    let scheduled = || session.run().actions().iter().filter(|scheduled| scheduled.time.at_us <= until_us);
    let applied = || scheduled().map(|scheduled| &scheduled.action);
    let mut all: Vec<AssumptionViolation> =
        extra_disabled_rules(session).into_iter().map(AssumptionViolation::DisabledRule).collect();
    let mut kinds: Vec<FaultKind> =
        applied().filter_map(Action::fault_kind).chain(faults_from_settings(config)).collect();
    for constraint in variant.setting_constraints() {
        let deciding = deciding_settings(session, &|settings| is_satisfied(constraint, settings));
        let is_needed = constraint.is_needed(session.settings(), &kinds);
        let excused = if is_needed { constraint.needed_for } else { &[] };
        all.extend(
            deciding.map(|deciding| AssumptionViolation::Setting(constraint.description, deciding, excused)),
        );
    }
    for constraint in variant.command_constraints() {
        let violating = |settings: &Settings| violating_command(settings, constraint, applied());
        if let Some(command) = violating(session.settings()) {
            let deciding = deciding_settings(session, &|settings| violating(settings).is_none());
            all.push(AssumptionViolation::Command(
                constraint.description,
                command,
                deciding.unwrap_or_default(),
                constraint.needed_for,
            ));
        }
    }
    let timed = variant.timed_properties(session.settings());
    if !timed.is_empty() && applied().any(|action| matches!(action, Action::Fire { .. })) {
        all.push(AssumptionViolation::EarlyTimer(timed));
    }
    // A node that is not expected to fail keeps its data in memory.
    if applied().any(|action| matches!(action, Action::Crash { node, .. } if !config.may_fail(*node))) {
        kinds.push(FaultKind::LostDisk);
    }
    kinds.retain(|kind| !assumptions.faults.contains(kind));
    sort(&mut kinds);
    kinds.dedup();
    let max = max_tolerated_down(session);
    let peak = |recovery_us| (peak_servers_down(config, scheduled(), recovery_us), recovery_us);
    let excess =
        [0, variant.recovery_time_us(session.settings())].into_iter().map(peak).find(|(down, _)| *down > max);
    if let Some((down, recovery_us)) = excess.filter(|_| !kinds.contains(&FaultKind::Crash)) {
        all.push(AssumptionViolation::TooManyDown { down, max, recovery_us });
    }
    for property in session.properties() {
        if property.status.step_and_time().is_some_and(|(_, at_us)| at_us <= until_us) {
            all.extend(variant.witnessed_assumption(property.id).map(AssumptionViolation::Witnessed));
        }
    }
    all.extend(kinds.into_iter().map(AssumptionViolation::Fault));
    all
}

/// Returns whether any of the violations in `all` excuses the property `id`.
pub fn is_excused(all: &[AssumptionViolation], id: &str) -> bool {
    all.iter().any(|violation| violation.excuses(id))
}

/// Returns whether the faults that the network settings cause are within the variant's fault model.
pub(super) fn tolerates_network(variant: &dyn Variant, config: &SimConfig) -> bool {
    faults_from_settings(config).all(|kind| variant.info().assumptions.faults.contains(&kind))
}

/// Removes each crash that would exceed the tolerated number of servers down, counting those still recovering from
/// a restart. The matching restarts are kept, because restarting a running server has no effect. `actions` must be
/// sorted by time.
pub(super) fn drop_crashes_during_recovery(
    variant: &dyn Variant,
    settings: &Settings,
    seed: u64,
    actions: &mut Vec<ScheduledAction>,
) {
    let recovery_us = variant.recovery_time_us(settings);
    if recovery_us == 0 {
        return;
    }
    let config = build_config(variant, settings, seed, false);
    let max = config.servers.len() * usize::from(variant.info().assumptions.max_down_percent) / 100;
    for scheduled in std::mem::take(actions) {
        actions.push(scheduled);
        if peak_servers_down(&config, actions.iter(), recovery_us) > max {
            actions.pop();
        }
    }
}

/// Returns whether the commands among `actions` satisfy all of the variant's command constraints.
pub(super) fn satisfies_command_constraints<'a>(
    variant: &dyn Variant,
    settings: &Settings,
    actions: &(impl Iterator<Item = &'a Action> + Clone),
) -> bool {
    let mut constraints = variant.command_constraints().iter();
    constraints.all(|constraint| violating_command(settings, constraint, actions.clone()).is_none())
}

/// Returns the settings responsible for violating a constraint, or `None` if it holds. A setting is responsible if
/// resetting it alone satisfies the constraint. If no setting does, those whose change alone violates it are
/// returned.
fn deciding_settings(session: &Session, holds: &dyn Fn(&Settings) -> bool) -> Option<Vec<String>> {
    let (actual, defaults) = (session.settings(), Settings::defaults(session.schema()));
    if holds(actual) {
        return None;
    }
    let deciding = |base: &Settings, other: &Settings| -> Vec<String> {
        let flips = |key: &'static str| {
            let mut changed = base.clone();
            changed.set(key, other.get(key)?);
            (holds(&changed) != holds(base)).then_some(format!("{key}={}", actual.get(key)?))
        };
        session.schema().iter().filter_map(|setting| flips(setting.key)).collect()
    };
    let sufficient = deciding(actual, &defaults);
    Some(if sufficient.is_empty() && holds(&defaults) { deciding(&defaults, actual) } else { sufficient })
}

/// Returns the first command among `actions` that violates a constraint, with its arguments.
fn violating_command<'a>(
    settings: &Settings,
    constraint: &CommandConstraint,
    actions: impl Iterator<Item = &'a Action>,
) -> Option<String> {
    let mut uses = Vec::new();
    for action in actions {
        let Action::Command { tokens, .. } = action else { continue };
        if tokens.first().is_some_and(|name| name == constraint.command) {
            uses.push(tokens.get(1).map_or("", String::as_str));
            if !(constraint.holds)(settings, &uses) {
                return Some(tokens.join(" "));
            }
        }
    }
    None
}

/// Returns whether a constraint holds both for the configured latency and for the longest possible one.
pub(super) fn is_satisfied(constraint: &SettingConstraint, settings: &Settings) -> bool {
    (constraint.holds)(settings) && (constraint.holds)(&with_worst_case_latency(settings))
}

/// Returns `settings` with a latency range that covers every possible delay. Only a uniform distribution stays
/// within the configured range, and reordering works by delaying messages.
fn with_worst_case_latency(settings: &Settings) -> Settings {
    let (low_us, high_us) = settings.read(engine::LATENCY_US);
    let latency = Latency { distribution: settings.read(engine::LATENCY_SHAPE), range_us: low_us..high_us };
    let factor = if settings.read(engine::REORDER_PPM) > 0 { REORDERING_FACTOR } else { 1 };
    let mut worst = settings.clone();
    worst.set(engine::LATENCY_US.key, SettingValue::Range(low_us, latency.max_us().saturating_mul(factor)));
    worst
}

/// Returns the rules that the session disables but its variant enables by default.
pub fn extra_disabled_rules(session: &Session) -> Vec<&'static str> {
    let defaults = Settings::defaults(session.schema());
    session
        .settings()
        .disabled_rules()
        .filter(|rule| !defaults.disabled_rules().any(|known| known == *rule))
        .collect()
}

/// Returns the faults that the network settings cause without any action.
fn faults_from_settings(config: &SimConfig) -> impl Iterator<Item = FaultKind> {
    let network = &config.network;
    let probabilities = [
        (network.loss_ppm, FaultKind::Loss),
        (network.duplicate_ppm, FaultKind::Duplication),
        (network.reorder_ppm, FaultKind::Reordering),
    ];
    let has_tail = network.latency.max_us() > network.latency.range_us.end;
    let random = probabilities.into_iter().filter(|(parts_ppm, _)| *parts_ppm > 0).map(|(_, kind)| kind);
    random.chain(has_tail.then_some(FaultKind::Latency))
}

/// Returns the number of servers that the variant allows to be down at once.
pub fn max_tolerated_down(session: &Session) -> usize {
    session.run().config().servers.len() * usize::from(session.variant().info().assumptions.max_down_percent)
        / 100
}

/// Describes all violations in one sentence, or returns `None` if there are none.
pub fn summarize(all: &[AssumptionViolation], lang: Lang) -> Option<String> {
    let separator = strings::CLAUSE_SEPARATOR.get(lang);
    let descriptions: Vec<String> = all.iter().map(|violation| violation.describe(lang)).collect();
    (!descriptions.is_empty())
        .then(|| fill!(strings::ASSUMPTION_SUMMARY, lang, what = descriptions.join(separator)))
}

/// Returns the largest number of servers that were down at once, or had restarted less than `recovery_us` before.
fn peak_servers_down<'a>(
    config: &SimConfig,
    actions: impl Iterator<Item = &'a ScheduledAction>,
    recovery_us: u64,
) -> usize {
    let mut recovered_at_us: VecMap<NodeId, u64> = VecMap::new();
    let mut max = 0;
    for ScheduledAction { time, action } in actions {
        let zone_of = |id: NodeId| config.nodes.iter().find(|node| node.id == id).map(|node| node.zone);
        let restarts = |id: NodeId| match *action {
            Action::Restart(node) => node == id,
            Action::Zone { zone, node_action: NodeAction::Restart } => zone_of(id) == Some(zone),
            _ => *action == Action::RepairAll,
        };
        for (_, at_us) in recovered_at_us.iter_mut().filter(|(id, _)| restarts(**id)) {
            *at_us = time.at_us.saturating_add(recovery_us).min(*at_us);
        }
        recovered_at_us.retain(|_, at_us| *at_us > time.at_us);
        match *action {
            Action::Crash { node, .. } if !node.is_client() => _ = recovered_at_us.insert(node, u64::MAX),
            Action::Zone { zone, node_action: NodeAction::Crash } => {
                for node in config.servers_in_zone(zone) {
                    recovered_at_us.insert(node, u64::MAX);
                }
            }
            _ => {}
        }
        max = max.max(recovered_at_us.len());
    }
    max
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::verdict::{PropertyVerdict, for_session as end_of};
    use crate::examples::open;

    #[test]
    fn network_settings_count_as_faults() {
        let violated = |text: &str| violations(&open(text).unwrap(), u64::MAX);
        assert_eq!(violated("ball:again;r1;s1;loss_ppm=1"), [], "the retrying variant should tolerate loss");
        assert_eq!(
            violated("ball:again;r1;s1;duplicate_ppm=1;reorder_ppm=1"),
            [
                AssumptionViolation::Fault(FaultKind::Duplication),
                AssumptionViolation::Fault(FaultKind::Reordering)
            ]
        );
    }

    /// A quiescent run can no longer satisfy a liveness property, but one that keeps retrying still can.
    #[test]
    fn liveness_under_loss_is_unmet_only_when_quiescent() {
        let verdict = |text: &str| {
            let mut session = open(text).unwrap();
            session.play_ahead(60_000_000, 200_000);
            end_of(&session, &session.properties()[0])
        };
        assert_eq!(verdict("ball:once;r1;s1;loss_ppm=1000000"), PropertyVerdict::Unmet { quiet_us: None });
        assert!(matches!(verdict("ball:again;r1;s1;loss_ppm=1000000"), PropertyVerdict::Inconclusive(_)));
    }
}
