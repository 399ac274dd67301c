//! Checks a user's program under increasingly hard faults.

use faultscope_sim::{Action, ActionTime, FaultKind, LinkSelector, Nemesis, ScheduledAction, SimConfig};

use crate::analysis::check::{FaultPlan, Trial, TrialResult};
use crate::analysis::random_stream::RandomStream;
use crate::analysis::shrink::ShrunkRun;
use crate::analysis::targeted_faults::{self, FaultTiming};
use crate::analysis::verdict::{PropertyResult, PropertyVerdict};
use crate::lab::Lab;
use crate::lab::coding_task::OperationCost;
use crate::lab::config_builder::{build_config, nemesis};
use crate::lab::i18n::{Lang, LocalizedText};
use crate::strings;

/// The default number of seeds per level.
pub const DEFAULT_SEEDS: u64 = 40;
/// The default duration of a run, in microseconds. Random faults end within its first three quarters.
pub const DEFAULT_DURATION_US: u64 = 6_000_000;
/// The time after the last repair in which a run keeps serving requests, in microseconds.
const RECOVERY_US: u64 = 2_000_000;
/// The length of a lasting fault, in microseconds. It exceeds any reasonable timeout and a few retries.
const LASTING_FAULT_US: u64 = 7_000_000;
const LASTING_LOSS_PPM: u32 = 300_000;

/// A set of fault kinds. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultLevel {
    /// No faults.
    None,
    /// Lost messages.
    Loss,
    /// Network partitions.
    Partitions,
    /// Servers that crash and restart.
    Crashes,
}

impl FaultLevel {
    /// Every level, easiest first.
    pub const ALL: [Self; 4] = [Self::None, Self::Loss, Self::Partitions, Self::Crashes];

    /// Returns the id used in arguments and JSON.
    pub const fn id(self) -> &'static str {
        ["none", "loss", "partitions", "crashes"][self as usize]
    }

    /// Returns the display name.
    pub const fn title(self) -> LocalizedText {
        [strings::LEVEL_NONE, strings::LEVEL_LOSS, strings::LEVEL_PARTITIONS, strings::LEVEL_CRASHES]
            [self as usize]
    }

    fn kinds(self) -> &'static [FaultKind] {
        &[FaultKind::Loss, FaultKind::Partition, FaultKind::Crash][..self as usize]
    }

    /// Runs a trial with this level's faults in place of its own, until liveness is decided.
    pub fn check(self, trial: Trial) -> LevelRun {
        let config = build_config(trial.variant, &trial.settings, trial.seed, false);
        let actions = self.actions(&trial, &config);
        let until_us = trial.until_us.max(actions.last().map_or(0, |last| last.time.at_us + RECOVERY_US));
        let (trial, result) =
            Trial { faults: FaultPlan::Scheduled(actions), until_us, ..trial }.evaluate_until_decided();
        // The earliest violation is the likeliest cause of the others.
        let first_step =
            |result: &&PropertyResult| result.verdict.step_and_time().map_or(u64::MAX, |(step, _)| step);
        let violation = result.violations().min_by_key(first_step).cloned();
        let is_undecided =
            result.hit_step_limit || result.properties.iter().any(|it| it.verdict.is_undecided());
        LevelRun {
            cost: result.cost,
            is_undecided,
            violation: violation.map(|property| Violation { trial, result, property }),
        }
    }

    /// Generates a seed's faults. Consecutive seeds cycle through the timing strategies.
    fn actions(self, trial: &Trial, config: &SimConfig) -> Vec<ScheduledAction> {
        let Trial { variant, settings, seed, until_us, .. } = trial;
        let nemesis =
            Nemesis { kinds: self.kinds().to_vec(), ..nemesis(*variant, settings, config, *seed, *until_us) };
        let targeted = |strategy| targeted_faults::generate(strategy, (*variant, settings), config, &nemesis);
        match seed % 4 {
            _ if self == Self::None => Vec::new(),
            0 => self.lasting_fault(*seed, config, nemesis.window_us.end),
            1 => targeted(FaultTiming::AfterEvent),
            2 if self >= Self::Partitions => targeted(FaultTiming::AfterTakeover),
            _ => nemesis.actions(config),
        }
    }

    /// Returns one long fault of the level's hardest kind, or a brief crash of the whole cluster. The victim
    /// rotates with the seed, so that some seed hits a fixed leader.
    fn lasting_fault(self, seed: u64, config: &SimConfig, window_end_us: u64) -> Vec<ScheduledAction> {
        let start_us =
            RandomStream::new(seed, "lasting fault").in_range(window_end_us / 8..window_end_us / 2 + 1);
        let (round, servers) = (seed / 4, &config.servers);
        let victim = |round: u64| servers[(round % servers.len() as u64) as usize];
        let crash = |node| (Action::Crash { node, keep: 0 }, Action::Restart(node));
        let loss = |probability_ppm| Action::Loss { links: LinkSelector::All, probability_ppm };
        let (pairs, duration_us) = match self {
            Self::Crashes if round % 2 == 0 => {
                (servers.iter().copied().map(crash).collect(), start_us / 4 + 1)
            }
            Self::Crashes => (vec![crash(victim(round / 2))], LASTING_FAULT_US),
            // Clients can still reach the victim, so that it accepts requests which it cannot pass on.
            Self::Partitions if servers.len() > 1 => {
                let to = servers.iter().copied().filter(|&server| server != victim(round)).collect();
                let partition = Action::Partition { from: vec![victim(round)], to, one_way: false };
                (vec![(partition, Action::Heal)], LASTING_FAULT_US)
            }
            _ => (vec![(loss(LASTING_LOSS_PPM), loss(0))], LASTING_FAULT_US),
        };
        let at = |at_us| move |action| ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action };
        let (faults, repairs): (Vec<Action>, Vec<Action>) = pairs.into_iter().unzip();
        faults
            .into_iter()
            .map(at(start_us))
            .chain(repairs.into_iter().map(at(start_us + duration_us)))
            .collect()
    }
}

/// The result of one run at one level.
pub struct LevelRun {
    /// The messages and latencies of the run.
    pub cost: OperationCost,
    /// Whether a property could be neither confirmed nor refuted. Such a run has not passed.
    pub is_undecided: bool,
    /// The first violation, if any.
    pub violation: Option<Violation>,
}

/// A property that a run violated.
pub struct Violation {
    trial: Trial,
    result: TrialResult,
    property: PropertyResult,
}

impl Violation {
    /// Returns the id of the property.
    pub const fn property_id(&self) -> &'static str {
        self.property.id
    }

    /// Removes the faults that the violation does not need.
    pub fn shrink(&self) -> ShrunkRun {
        self.trial.shrink(&self.result, &self.property)
    }
}

/// Describes how a shrunk run violates the property `id`.
pub fn describe_failure(lab: &Lab, id: &str, shrunk: &ShrunkRun, lang: Lang) -> String {
    match &shrunk.verdict {
        PropertyVerdict::Violated { evidence, .. } => lab.describe_evidence(id, evidence, lang),
        _ => shrunk.reason(lang).unwrap_or_default(),
    }
}
