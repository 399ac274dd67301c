//! Swarm testing (Groce et al. 2012, "Swarm Testing"): each trial draws its own settings, a subset of the
//! tolerated fault kinds and a few commands.
//!
//! Leaving features out matters as much as adding them: later traffic often repairs a stuck protocol, so some bugs
//! show only with one client, a finite workload or a single fault. Some trials violate a constraint on
//! purpose, to test the claims that do not need it.

mod settings;

use std::ops::Range;
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_lab::MIN_SETTLE_TIME_US;
use faultscope_lab::config_builder::{at, build_config, nemesis, validate_actions};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::random_stream::RandomStream;
use faultscope_lab::request_liveness::ANSWERED;
use faultscope_lab::schema::{ArgumentKind, CommandSchema, CommandTarget, SettingValue, engine};
use faultscope_sim::{
    Action, ActiveFault, FaultKind, LinkSelector, Nemesis, Run, ScheduledAction, SimConfig, StepKind,
    hash_parts, sort_by_time,
};

use self::settings::MAX_COUNT;
use crate::analysis::MAX_TRIAL_STEPS;
use crate::analysis::assumptions::{AssumptionViolation, drop_crashes_during_recovery, is_excused};
use crate::analysis::check::{FaultPlan, RunningTrial, Trial, TrialResult, is_required};
use crate::analysis::targeted_faults::{self, FaultTiming};
use crate::analysis::verdict::{InconclusiveReason, PropertyResult, PropertyVerdict};

/// The maximum number of commands in a trial.
const MAX_COMMANDS: u64 = 3;
/// The inverse of the probability that a command's argument is an end of its range. The largest loads are costly.
const EXTREME_ARGUMENT_ONE_IN: u64 = 32;
/// The maximum delay between an action and a command that is meant to race with it, in microseconds.
const MAX_RACE_US: u64 = 16_000;
/// The number of fault-free steps after which a trial with no pending obligation ends early.
const QUIET_STEPS: u64 = 4_096;
/// The number of steps between two evaluations of a trial that is settling.
const EVALUATION_STEPS: u64 = 512;
/// The number of steps that a trial may take in addition to [`STEPS_PER_SECOND`].
const BASE_STEPS: u64 = 80_000;
/// The number of steps that a trial may take for each second of its requested duration. Extreme settings can
/// make a run arbitrarily long, or keep its clock from advancing.
const STEPS_PER_SECOND: u64 = 20_000;
/// The inverse of the probability that a trial crashes a node before its first write is durable.
const EARLY_CRASH_ONE_IN: u64 = 6;
/// The number of steps that are searched for a node's first durable write.
const FIRST_WRITE_STEPS: u64 = 1_024;
/// The range of the time for which a node stays down after an early crash, in microseconds.
const EARLY_DOWNTIME_US: Range<u64> = 1_000..512_000;
/// The inverse of the probability that a trial has a burst of short, overlapping faults.
const BURST_ONE_IN: u64 = 6;
/// The range of the mean time between the faults of a burst, in microseconds.
const BURST_GAP_US: Range<u64> = 8_000..32_000;
/// The mean number of faults that are active during a burst.
const BURST_OVERLAP: u64 = 4;
/// The inverse of the probability that a trial's only faults are long, overlapping pauses.
const PAUSES_ONE_IN: u64 = 8;
/// The range of the longest time between two such pauses, in microseconds.
const PAUSE_GAP_US: Range<u64> = 1_000..512_000;
/// The range of the number of such pauses.
const PAUSE_COUNT: Range<u64> = 3..24;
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

/// An evaluated swarm trial.
pub struct SwarmResult {
    /// The trial that gave the result.
    pub trial: Trial,
    /// The verdicts. If the trial hit its step limit, liveness may be undecided.
    pub result: TrialResult,
    /// The assumptions that the trial violates.
    pub violated: Vec<AssumptionViolation>,
}

impl SwarmResult {
    /// Returns the results for the claims that need none of the violated assumptions.
    pub fn required(&self) -> impl Iterator<Item = &PropertyResult> {
        self.result.properties.iter().filter(|result| is_required(result, &self.violated))
    }
}

impl Trial {
    /// Returns a swarm trial for this trial's seed and duration. Settings that differ from their defaults, and
    /// those in `fixed_keys`, are kept.
    #[must_use]
    pub fn swarm(self, fixed_keys: &[&str]) -> Self {
        // Variants of a lab have the same settings, so a common stream would try the same values on each.
        let seed = hash_parts(&[self.seed], &[self.variant.info().id]);
        let draws = &mut RandomStream::new(seed, "swarm");
        let settings = settings::draw(draws, self.variant, &self.settings, fixed_keys);
        let config = build_config(self.variant, &settings, self.seed, false);
        let all_faults = nemesis(self.variant, &settings, &config, seed, self.until_us);
        let kinds = all_faults.kinds.iter().copied().filter(|_| draws.one_in(2)).collect();
        let max_faults = draws.choose(&[0, 1, 1, 2, 4, 8, u32::MAX, u32::MAX]).unwrap_or_default();
        // A short window concentrates faults at the start of the run, while a finite workload is still active.
        let end_us = all_faults.window_us.end >> draws.in_range(0..4);
        let early_crash = match draws.one_in(EARLY_CRASH_ONE_IN) {
            true => draw_early_crash(draws, &config, &all_faults),
            false => Vec::new(),
        };
        let start_us = early_crash.last().map_or(0, |restart| restart.time.at_us.min(end_us));
        let pauses = draw_pauses(&config, &all_faults, start_us);
        let nemesis = Nemesis { kinds, max_faults, window_us: start_us..end_us, ..all_faults };
        let mut actions = match draws.choose(&STRATEGIES).flatten() {
            _ if !pauses.is_empty() => pauses,
            // Some bugs need a fault during the recovery from several others.
            _ if draws.one_in(BURST_ONE_IN) => {
                let max_gap_us = 2 * draws.log_uniform(BURST_GAP_US);
                let (gap_us, duration_us) = (1..max_gap_us, 1..BURST_OVERLAP * max_gap_us);
                Nemesis { gap_us, duration_us, max_faults: u32::MAX, ..nemesis }.actions(&config)
            }
            strategy @ Some(_) => {
                let window_us = draws.in_range(start_us..end_us / 2)..end_us;
                let nemesis = Nemesis { window_us, ..nemesis };
                let context = (self.variant, &settings);
                targeted_faults::generate(strategy, context, &config, &nemesis, self.max_swarm_steps())
            }
            None => nemesis.actions(&config),
        };
        actions.splice(..0, early_crash);
        sort_by_time(&mut actions);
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
            let scheduled = action.map(|action| at(at_us, action));
            if validate_actions(&config, scheduled.as_slice()).is_ok() {
                actions.extend(scheduled);
            }
        }
        sort_by_time(&mut actions);
        Self { settings, faults: FaultPlan::Scheduled(actions), ..self }
    }

    /// Runs a swarm trial until its claims are decided, or until its step limit.
    ///
    /// Liveness cannot fail under permanent message loss. If a trial with `loss_ppm` violates nothing but stays
    /// undecided, it is repeated with a loss that ends.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the trial's run spec is invalid.
    pub fn evaluate_swarm(self) -> Result<SwarmResult, OpenError> {
        let first = self.clone().evaluate_until_settled()?;
        let lossy = PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(ActiveFault::Lossy));
        if !first.required().any(PropertyResult::is_violated)
            && first.required().any(|result| result.verdict == lossy)
        {
            self.with_temporary_loss().evaluate_until_settled()
        } else {
            Ok(first)
        }
    }

    fn max_swarm_steps(&self) -> u64 {
        (BASE_STEPS + self.until_us / 1_000_000 * STEPS_PER_SECOND).min(MAX_TRIAL_STEPS)
    }

    /// Runs the trial with settling time, but ends it early once it has run without faults for
    /// [`MIN_SETTLE_TIME_US`] and [`QUIET_STEPS`], if no request is stalled and no claim is undecided. Some settings
    /// allow minutes for settling. It also ends when a claim fails, even if the claim would be met later.
    fn evaluate_until_settled(self) -> Result<SwarmResult, OpenError> {
        let (min_us, max_steps, violated) =
            (self.until_us, self.max_swarm_steps(), self.violated_assumptions()?);
        let mut trial = self.with_settling_time();
        let mut execution = RunningTrial::new(&trial);
        execution.max_steps = max_steps;
        let last_action_us = execution.run.actions().last().map_or(0, |scheduled| scheduled.time.at_us);
        execution.play(min_us.max(last_action_us.saturating_add(MIN_SETTLE_TIME_US)), u64::MAX);
        let needs_answers = !is_excused(&violated, ANSWERED.as_str());
        let (quiet_from_us, quiet_from_step) = (execution.run.head().world.now_us(), execution.run.len());
        while execution.play(trial.until_us, EVALUATION_STEPS) {
            // A trial ends at a time, so it must include every step of its last instant.
            let now_us = execution.run.head().world.now_us();
            execution.play(now_us, u64::MAX);
            let mut results = trial.evaluate_properties(&execution.run);
            results.retain(|result| is_required(result, &violated));
            let oldest = execution.run.head().world.live_commands().next().filter(|_| needs_answers);
            let is_settled = execution.run.len() >= quiet_from_step + QUIET_STEPS
                && oldest.is_none_or(|request| request.called_us > quiet_from_us)
                && !results.iter().any(|result| result.verdict.is_undecided());
            if is_settled || results.iter().any(PropertyResult::is_violated) {
                trial.until_us = now_us;
                break;
            }
        }
        if execution.run.len() == max_steps {
            trial.until_us = execution.run.head().world.now_us();
        }
        let (trial, result) = trial.finish(execution, &violated);
        Ok(SwarmResult { trial, result, violated })
    }

    /// Replaces the setting `loss_ppm` with actions that apply the same loss rate until the trial's end or its
    /// last action, whichever is later.
    fn with_temporary_loss(mut self) -> Self {
        let loss =
            |at_us, probability_ppm| at(at_us, Action::Loss { links: LinkSelector::All, probability_ppm });
        let mut actions = self.actions();
        let end_us = actions.last().map_or(0, |scheduled| scheduled.time.at_us + 1).max(self.until_us);
        actions.insert(0, loss(0, self.settings.read(engine::LOSS_PPM)));
        actions.push(loss(end_us, 0));
        self.settings.set(engine::LOSS_PPM.key, SettingValue::Number(0));
        Self { faults: FaultPlan::Scheduled(actions), ..self }
    }
}

/// Sometimes draws overlapping pauses that outlast the timeouts, from `start_us` on. They lose nothing, but let other
/// nodes overtake work that is still in progress. Returns no action if `nemesis` allows no pause.
fn draw_pauses(config: &SimConfig, nemesis: &Nemesis, start_us: u64) -> Vec<ScheduledAction> {
    let draws = &mut RandomStream::new(nemesis.seed, "pauses");
    if !nemesis.kinds.contains(&FaultKind::Pause) || !draws.one_in(PAUSES_ONE_IN) {
        return Vec::new();
    }
    let pauses = Nemesis {
        kinds: vec![FaultKind::Pause],
        window_us: start_us..nemesis.window_us.end,
        gap_us: 1..draws.log_uniform(PAUSE_GAP_US),
        duration_us: 1..nemesis.max_timeout_us.saturating_mul(3).min(nemesis.window_us.end / 2),
        max_faults: draws.in_range(PAUSE_COUNT) as u32,
        ..nemesis.clone()
    };
    pauses.actions(config)
}

/// Draws the crash of a node before its first write is durable, and its restart. The node then finds an empty disk,
/// although others may have heard from it. Returns no action if `nemesis` allows no crash.
fn draw_early_crash(draws: &mut RandomStream, config: &SimConfig, nemesis: &Nemesis) -> Vec<ScheduledAction> {
    let may_crash = |node: &NodeId| match node.is_client() {
        true => nemesis.kinds.contains(&FaultKind::CrashClient),
        false => nemesis.kinds.contains(&FaultKind::Crash) && nemesis.max_down > 0,
    };
    let nodes: Vec<NodeId> =
        config.servers.iter().chain(&*config.clients).copied().filter(may_crash).collect();
    let Some(node) = draws.choose(&nodes) else { return Vec::new() };
    let mut run = Run::new(Arc::new(SimConfig { properties: Vec::new(), ..config.clone() }), Vec::new());
    let mut durable_us = None;
    run.play_with_observer(nemesis.window_us.end, FIRST_WRITE_STEPS, |_, step| {
        if step.kind == StepKind::Durable && step.node == Some(node) {
            durable_us.get_or_insert(step.at_us);
        }
    });
    let crash_us = match durable_us {
        Some(durable_us) if draws.one_in(2) => durable_us.saturating_sub(1),
        _ => draws.in_range(1..durable_us.unwrap_or(EARLY_DOWNTIME_US.start)),
    };
    let restart_us = crash_us + draws.log_uniform(EARLY_DOWNTIME_US);
    let actions = [(crash_us, Action::Crash { node, keep: 0 }), (restart_us, Action::Restart(node))];
    actions.map(|(at_us, action)| at(at_us, action)).into()
}

/// Draws a command with valid arguments for a node that accepts it, which is `preferred` if possible.
fn draw_command(
    draws: &mut RandomStream,
    schema: &CommandSchema,
    config: &SimConfig,
    preferred: Option<NodeId>,
) -> Option<Action> {
    let has_clients = !config.clients.is_empty();
    let nodes = |target: CommandTarget| -> Vec<NodeId> {
        let specs = config
            .nodes
            .iter()
            .filter(|spec| spec.may_fail() && target.includes(spec.id, spec.role, has_clients));
        specs.map(|spec| spec.id).collect()
    };
    let targets = nodes(schema.target);
    let node = preferred.filter(|node| targets.contains(node)).or_else(|| draws.choose(&targets))?;
    let mut tokens = vec![schema.name.to_owned()];
    for argument in schema.arguments {
        tokens.push(match argument.kind {
            ArgumentKind::Number { min, max, .. } if draws.one_in(EXTREME_ARGUMENT_ONE_IN) => {
                draws.choose(&[min, max])?.to_string()
            }
            ArgumentKind::Number { min, max, default } => draws
                .in_range(min..max.min(default.saturating_mul(2).max(MAX_COUNT)).max(min) + 1)
                .to_string(),
            ArgumentKind::Choice(options) => draws.choose(options)?.to_owned(),
            ArgumentKind::Server => draws.choose(&nodes(CommandTarget::Server))?.to_string(),
            ArgumentKind::Role(role) => draws.choose(&nodes(CommandTarget::Role(role)))?.to_string(),
        });
    }
    Some(Action::Command { node, tokens })
}

#[cfg(test)]
mod tests {
    use faultscope_lab::schema::Settings;
    use lab_ball::LAB;

    use super::*;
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
        let results: Vec<_> = (0..30).map(|seed| trial(seed).evaluate_swarm().unwrap().result).collect();
        let count_with = |key: &str| {
            results.iter().filter(|result| result.run.settings.iter().any(|(known, _)| known == key)).count()
        };
        assert!((1..30).contains(&count_with("players")) && count_with("hold_us") == 0);
        for result in results {
            let mut session = Session::at_start(&LAB, &result.run.to_string().parse().unwrap()).unwrap();
            session.play_ahead(u64::MAX, result.steps);
            assert_eq!(session.run().head().world.fingerprint(), result.fingerprint, "{}", result.run);
        }
    }
}
