//! Swarm testing (Groce et al. 2012, "Swarm Testing"): each trial draws its own settings, a subset of the
//! tolerated fault kinds and a few commands.
//!
//! Leaving features out matters as much as adding them: later traffic often repairs a stuck protocol, so some bugs
//! show only with one client, a finite workload or a single fault.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_sim::{
    Action, ActionTime, ActiveFault, LinkSelector, Nemesis, ScheduledAction, SimConfig, sort_by_time,
    stable_hash,
};

use crate::analysis::assumptions::{drop_crashes_during_recovery, satisfies_constraints};
use crate::analysis::check::{FaultPlan, RunningTrial, Trial, TrialResult};
use crate::analysis::random_stream::RandomStream;
use crate::analysis::targeted_faults::{self, FaultTiming};
use crate::analysis::verdict::{InconclusiveReason, PropertyResult, PropertyVerdict};
use crate::lab::MIN_SETTLE_TIME_US;
use crate::lab::config_builder::{build_config, nemesis, parse_settings, validate_actions};
use crate::lab::request_liveness::oldest_request;
use crate::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, Setting, SettingKind, SettingValue, Settings, Unit, engine,
};

/// The mean number of settings that a trial changes.
const MEAN_CHANGES: u64 = 3;
/// The largest count that is drawn unless the default is larger, which keeps clusters and workloads small.
const MAX_COUNT: u64 = 9;
/// The threshold for recognising a workload length: a count setting whose maximum is at least this is one.
const MIN_LOAD_LIMIT: u64 = 1_000_000;
/// The exclusive upper bound on the length of a finite workload, in commands.
const MAX_FINITE_LOAD: u64 = 128;
/// The largest probability that is drawn, in parts per million.
const MAX_PPM: u64 = 200_000;
/// The maximum number of commands in a trial.
const MAX_COMMANDS: u64 = 3;
/// The maximum delay between an action and a command that is meant to race with it, in microseconds.
const MAX_RACE_US: u64 = 16_000;
/// The number of fault-free steps after which a trial with no pending obligation ends early.
const QUIET_STEPS: u64 = 4_096;
/// The maximum number of retries when the drawn settings are outside the variant's assumptions.
const MAX_REDRAWS: u32 = 12;
/// The inverse of the probability that a trial has a burst of short, overlapping faults.
const BURST_ONE_IN: u64 = 6;
/// The range of the mean time between the faults of a burst, in microseconds.
const BURST_GAP_US: Range<u64> = 8_000..32_000;
/// The mean number of faults that are active during a burst.
const BURST_OVERLAP: u64 = 4;
/// The equally likely ways to generate faults, where `None` is the nemesis.
const STRATEGIES: [Option<FaultTiming>; 8] = [
    None,
    None,
    None,
    Some(FaultTiming::AfterEvent),
    Some(FaultTiming::AfterEvent),
    Some(FaultTiming::AfterEvent),
    Some(FaultTiming::Isolated),
    Some(FaultTiming::AfterTakeover),
];

impl Trial {
    /// Returns a swarm trial for this trial's seed and duration. Settings that differ from their defaults, and
    /// those in `fixed_keys`, are kept.
    #[must_use]
    pub fn swarm(self, fixed_keys: &[&str]) -> Self {
        // Variants of a lab have the same settings, so a common stream would try the same values on each.
        let seed = stable_hash(&(self.seed, self.variant.info().id));
        let draws = &mut RandomStream::new(seed, "swarm");
        let mut draw = || {
            let settings = draw_settings(draws, &self.variant.settings(), &self.settings, fixed_keys);
            (build_config(self.variant, &settings, self.seed, false), settings)
        };
        let (mut config, mut settings) = draw();
        // A trial outside the assumptions cannot find a bug, so it is drawn again.
        for _ in 0..MAX_REDRAWS {
            if satisfies_constraints(self.variant, &settings, &config) {
                break;
            }
            (config, settings) = draw();
        }
        let all_faults = nemesis(self.variant, &settings, &config, seed, self.until_us);
        let kinds = all_faults.kinds.iter().copied().filter(|_| draws.one_in(2)).collect();
        let max_faults = draws.choose(&[0, 1, 1, 2, 4, 8, u32::MAX, u32::MAX]).unwrap_or_default();
        // A short window concentrates faults at the start of the run, while a finite workload is still active.
        let end_us = all_faults.window_us.end >> draws.in_range(0..4);
        let nemesis = Nemesis { kinds, max_faults, window_us: 0..end_us, ..all_faults };
        let mut actions = match draws.choose(&STRATEGIES).flatten() {
            // Some bugs need a fault during the recovery from several others.
            _ if draws.one_in(BURST_ONE_IN) => {
                let max_gap_us = 2 * draws.log_uniform(BURST_GAP_US);
                let (gap_us, duration_us) = (1..max_gap_us, 1..BURST_OVERLAP * max_gap_us);
                Nemesis { gap_us, duration_us, max_faults: u32::MAX, ..nemesis }.actions(&config)
            }
            Some(strategy) => {
                let window_us = draws.in_range(0..end_us / 2)..end_us;
                let nemesis = Nemesis { window_us, ..nemesis };
                targeted_faults::generate(strategy, (self.variant, &settings), &config, &nemesis)
            }
            None => nemesis.actions(&config),
        };
        drop_crashes_during_recovery(self.variant, &settings, self.seed, &mut actions);
        for _ in 0..draws.in_range(0..MAX_COMMANDS + 1) {
            // Half of the commands closely follow another action, where races are most likely.
            let earlier = draws.choose(&actions).filter(|_| draws.one_in(2));
            let at_us = match &earlier {
                Some(earlier) => earlier.time.at_us + draws.in_range(1..MAX_RACE_US),
                None => draws.in_range(1..end_us),
            };
            let preferred = earlier.and_then(|earlier| earlier.action.node());
            let command = draws.choose(self.variant.commands());
            let action = command.and_then(|command| draw_command(draws, &command, &config, preferred));
            let scheduled =
                action.map(|action| ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action });
            if validate_actions(&config, scheduled.as_slice()).is_ok() {
                actions.extend(scheduled);
            }
        }
        sort_by_time(&mut actions);
        Self { settings, faults: FaultPlan::Scheduled(actions), ..self }
    }

    /// Runs a swarm trial until its claims are decided, and returns the trial that gave the result.
    ///
    /// Liveness cannot fail under permanent message loss. If a trial with `loss_ppm` violates nothing but stays
    /// undecided, it is repeated with a loss that ends.
    pub fn evaluate_swarm(self) -> (Self, TrialResult) {
        let (trial, result) = self.clone().evaluate_until_settled();
        let lossy = PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(ActiveFault::Lossy));
        let is_lossy = |result: &PropertyResult| result.is_claimed && result.verdict == lossy;
        if result.violations().next().is_none() && result.properties.iter().any(is_lossy) {
            self.with_temporary_loss().evaluate_until_settled()
        } else {
            (trial, result)
        }
    }

    /// Runs the trial with settling time, but ends it early once it has run without faults for
    /// [`MIN_SETTLE_TIME_US`] and [`QUIET_STEPS`], if no request is stalled and no property is violated or
    /// undecided. Some settings allow minutes for settling.
    fn evaluate_until_settled(self) -> (Self, TrialResult) {
        let min_us = self.until_us;
        let mut trial = self.with_settling_time();
        let mut execution = RunningTrial::new(&trial);
        let last_action_us = execution.run.actions().last().map_or(0, |scheduled| scheduled.time.at_us);
        execution.play(min_us.max(last_action_us.saturating_add(MIN_SETTLE_TIME_US)), u64::MAX);
        let is_open = |result: &PropertyResult| result.is_violated() || result.verdict.is_undecided();
        let mut checked_us = execution.run.head().world.now_us();
        while execution.play(trial.until_us, QUIET_STEPS) {
            let world = &execution.run.head().world;
            let is_stalled = oldest_request(world).is_some_and(|(_, called_us)| called_us <= checked_us);
            checked_us = world.now_us();
            if !is_stalled && !trial.evaluate_properties(&execution.run).iter().any(is_open) {
                trial.until_us = checked_us;
                break;
            }
        }
        trial.finish(execution)
    }

    /// Replaces the setting `loss_ppm` with actions that apply the same loss rate until the trial's end or its
    /// last action, whichever is later.
    fn with_temporary_loss(mut self) -> Self {
        let loss = |at_us, probability_ppm| ScheduledAction {
            time: ActionTime { at_us, after_steps: 0 },
            action: Action::Loss { links: LinkSelector::All, probability_ppm },
        };
        let mut actions = self.actions();
        let end_us = actions.last().map_or(0, |scheduled| scheduled.time.at_us + 1).max(self.until_us);
        actions.insert(0, loss(0, self.settings.read(engine::LOSS_PPM)));
        actions.push(loss(end_us, 0));
        self.settings.set(engine::LOSS_PPM.key, SettingValue::Number(0));
        Self { faults: FaultPlan::Scheduled(actions), ..self }
    }
}

/// Changes a few settings, skipping any change that the variant would reject.
fn draw_settings(
    draws: &mut RandomStream,
    schema: &[Setting],
    base: &Settings,
    fixed_keys: &[&str],
) -> Settings {
    let is_fixed = |setting: &&Setting| {
        fixed_keys.contains(&setting.key) || base.get(setting.key) != Some(setting.default_value())
    };
    let fixed = schema.iter().filter(is_fixed);
    let mut overrides: Vec<(&str, String)> =
        fixed.filter_map(|setting| Some((setting.key, base.get(setting.key)?.to_string()))).collect();
    let mut settings = base.clone();
    let is_minimal = draws.one_in(3);
    for setting in schema.iter().filter(|setting| !is_fixed(setting)) {
        // Each of a lab's options selects different code, whereas most numbers only change the timing.
        let is_option =
            matches!(setting.kind, SettingKind::Choice { .. }) && setting.key != engine::LATENCY_SHAPE.key;
        let value = match draw_small_count(draws, setting, is_minimal) {
            Some(count) => Some(count.to_string()),
            None if is_option && draws.one_in(3) => draw_value(draws, setting),
            None if draws.in_range(0..schema.len() as u64) < MEAN_CHANGES => draw_value(draws, setting),
            None => None,
        };
        let Some(value) = value else { continue };
        overrides.push((setting.key, value));
        match parse_settings(schema, overrides.iter().map(|(key, value)| (*key, value.as_str()))) {
            Ok(valid) => settings = valid,
            Err(_) => _ = overrides.pop(),
        }
    }
    settings
}

/// With probability 1/2, draws a finite length for a workload or, if `is_minimal`, reduces a small count to one.
/// Independent draws would hardly ever give one server and one client together.
fn draw_small_count(draws: &mut RandomStream, setting: &Setting, is_minimal: bool) -> Option<u64> {
    let (SettingKind::Number { min, max, .. }, SettingValue::Number(default), Unit::Count) =
        (setting.kind, setting.default_value(), setting.unit)
    else {
        return None;
    };
    let count = match default {
        2..=MAX_COUNT if is_minimal => 1,
        MAX_FINITE_LOAD.. if max >= MIN_LOAD_LIMIT => draws.log_uniform(1..MAX_FINITE_LOAD),
        _ => return None,
    };
    draws.one_in(2).then_some(count.max(min))
}

/// Draws a value in run spec syntax. Durations range from an eighth to eight times the default.
fn draw_value(draws: &mut RandomStream, setting: &Setting) -> Option<String> {
    let eighths = draws.choose(&[1, 2, 4, 6, 12, 16, 32, 64])?;
    let scaled = |us: u64| us.saturating_mul(eighths) / 8;
    Some(match (setting.kind, setting.default_value()) {
        (SettingKind::Number { min, max, .. }, SettingValue::Number(default)) => {
            let value = match setting.unit {
                Unit::Micros => scaled(default.max(1_000)),
                Unit::Ppm => draws.in_range(0..MAX_PPM),
                Unit::Count if default > MAX_COUNT && eighths > 2 => scaled(default).min(2 * default),
                Unit::Count => draws.in_range(min..max.min(MAX_COUNT).max(min) + 1),
            };
            value.clamp(min, max).to_string()
        }
        (SettingKind::Range { min, max, .. }, SettingValue::Range(low, high)) => {
            let high = if draws.one_in(4) { low } else { high };
            format!("{}-{}", scaled(low).clamp(min, max), scaled(high).clamp(min, max))
        }
        (SettingKind::Choice { options }, _) => draws.choose(options)?.0.to_owned(),
        _ => return None,
    })
}

/// Draws a command with valid arguments for a node that accepts it, which is `preferred` if possible.
fn draw_command(
    draws: &mut RandomStream,
    schema: &CommandSchema,
    config: &SimConfig,
    preferred: Option<NodeId>,
) -> Option<Action> {
    let nodes = |is_client: bool, role: Option<u8>| -> Vec<NodeId> {
        let specs = config.nodes.iter().filter(|spec| spec.id.is_client() == is_client);
        specs.filter(|spec| role.is_none_or(|role| spec.role == role)).map(|spec| spec.id).collect()
    };
    let targets = match schema.target {
        CommandTarget::Client => nodes(!config.clients.is_empty(), None),
        CommandTarget::Server => nodes(false, None),
        CommandTarget::ClientRole(role) => nodes(true, Some(role)),
        CommandTarget::Role(role) => nodes(false, Some(role)),
        CommandTarget::JoiningServer => Vec::new(),
    };
    let node = preferred.filter(|node| targets.contains(node)).or_else(|| draws.choose(&targets))?;
    let mut tokens = vec![schema.name.to_owned()];
    for argument in schema.arguments {
        tokens.push(match argument.kind {
            ArgumentKind::Number { min, max, default } => draws
                .in_range(min..max.min(default.saturating_mul(2).max(MAX_COUNT)).max(min) + 1)
                .to_string(),
            ArgumentKind::Choice(options) => draws.choose(options)?.to_owned(),
            ArgumentKind::Server => draws.choose(&nodes(false, None))?.to_string(),
            ArgumentKind::Role(role) => draws.choose(&nodes(false, Some(role)))?.to_string(),
        });
    }
    Some(Action::Command { node, tokens })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::ball::LAB;
    use crate::run::session::Session;

    #[test]
    fn trials_vary_keep_fixed_settings_and_replay_from_their_spec() {
        let variant = LAB.variants[0];
        let settings = Settings::defaults(&variant.settings());
        let trial = |seed| {
            Trial {
                lab: &LAB,
                variant,
                settings: settings.clone(),
                seed,
                faults: FaultPlan::None,
                until_us: 400_000,
            }
            .swarm(&["hold_us"])
        };
        let results: Vec<_> = (0..30).map(|seed| trial(seed).evaluate()).collect();
        let count_with = |key: &str| {
            results.iter().filter(|result| result.run.settings.iter().any(|(known, _)| known == key)).count()
        };
        assert!((1..30).contains(&count_with("players")) && count_with("hold_us") == 0);
        for result in results {
            let mut session = Session::at_start(&LAB, &result.run.to_string().parse().unwrap()).unwrap();
            session.play_ahead(400_000, u64::MAX);
            assert_eq!(session.run().head().world.fingerprint(), result.fingerprint, "{}", result.run);
        }
    }
}
