//! Shrinks the failure of a user's program in small parts, so that the caller can show progress and stop early.
//!
//! The adversary first plays excerpts of the run, and actions are then removed from the shortest that fails. Nearly all the
//! time goes to the program's own code, so each phase has a budget of steps. It is proportional to the number of actions
//! that are left, so that little is spent on a run that is already short.
//!
//! A run in which every action shifts the later elections stays long. A [thorough](Shrinking::thorough) third phase therefore
//! also looks for the same violation in the first rounds of other seeds.

use faultscope_framework::analysis::check::Trial;
use faultscope_framework::analysis::shrink::{Shrinker, ShrunkRun};
use faultscope_lab::SLOW_STEP_COST;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::Settings;

use super::adversary::{Excerpt, ExcerptSearch, Rounds};
use super::variation::{FIRST_VARIED_SEED, with_size_of};
use super::{FailureReport, FaultLevel, Violation};

/// The budgets for excerpts and for removing actions. A JavaScript program takes about a second for 20,000 steps.
const EXCERPT_STEPS_PER_ACTION: u64 = 2_000;
const REMOVAL_STEPS_PER_ACTION: u64 = 5_000;
/// The budget for excerpts in a challenge without keys. A round there uses the data of earlier ones, so that an excerpt
/// fails either at once or hardly ever.
const KEYLESS_EXCERPT_STEPS_PER_ACTION: u64 = 400;
/// The limit on any budget.
const MAX_STEPS: u64 = 150_000;
/// The number of steps as which a slow one counts.
const SLOW_STEP_WEIGHT: u64 = 2;
/// The number of replays for removing actions that are allowed however long they are.
const MIN_REPLAYS: u64 = 32;
/// The number of actions that is short enough to read.
const TARGET_ACTIONS: usize = 10;
/// The budget of the third phase, and the part of it that the failure of one other seed may use.
const RETRY_STEPS: u64 = 600_000;
const CANDIDATE_STEPS: u64 = 40_000;

/// The state of the third phase.
#[derive(Default)]
struct Retries {
    /// The number of other seeds that have been played.
    count: u64,
    /// The steps spent on them and their failures.
    seed_steps: u64,
    /// The steps spent on the shortest run.
    removal_steps: u64,
    /// The failure of the latest seed, while its actions are being removed.
    candidate: Option<Shrinker>,
}

/// A failure that is being shrunk.
pub struct Shrinking {
    /// The id of the violated property.
    pub property_id: &'static str,
    /// The level, and the trial before it got its faults.
    origin: (FaultLevel, Trial),
    /// That trial without the servers that the check has added.
    smaller_trial: Trial,
    /// The search for an excerpt, until it has ended.
    excerpts: Option<ExcerptSearch>,
    excerpt_steps: u64,
    shrinker: Shrinker,
    rounds: Rounds,
    is_thorough: bool,
    /// The third phase, once it has begun.
    retries: Option<Retries>,
}

impl Shrinking {
    /// Starts with the run as it was found. The cluster may shrink to its size in `settings`, which are the user's.
    pub fn new(violation: &Violation, settings: &Settings) -> Self {
        let (_, trial) = &violation.origin;
        let (smaller_trial, spare_servers) =
            with_size_of(trial, settings).unwrap_or_else(|| (trial.clone(), 0));
        Self {
            property_id: violation.property.id,
            origin: violation.origin.clone(),
            smaller_trial,
            excerpts: Some(ExcerptSearch::new(violation.rounds, spare_servers)),
            excerpt_steps: 0,
            shrinker: violation.shrinker(),
            rounds: violation.rounds,
            is_thorough: false,
            retries: None,
        }
    }

    /// Goes on while more than ten actions are left, which can take a minute or more.
    #[must_use]
    pub fn thorough(self) -> Self {
        Self { is_thorough: true, ..self }
    }

    /// Replays a few runs at most. Returns `false` once the run is as short as it will get.
    pub fn advance(&mut self) -> bool {
        let has_budget = self.phase_percent() < 100;
        if let Some(mut excerpts) = self.excerpts.take() {
            if has_budget && excerpts.advance(|excerpt| self.play_excerpt(excerpt)) {
                self.excerpts = Some(excerpts);
            }
            return true;
        }
        if self.retries.is_none() && has_budget && self.shrinker.advance() {
            return true;
        }
        let is_long = self.best().run.actions.len() > TARGET_ACTIONS;
        let goes_on = self.is_thorough && is_long && (has_budget || self.retries.is_none());
        if goes_on {
            let mut retries = self.retries.take().unwrap_or_default();
            self.retry(&mut retries);
            self.retries = Some(retries);
        } else if let Some(candidate) = self.retries.as_mut().and_then(|it| it.candidate.take()) {
            self.keep_if_shorter(candidate);
        }
        goes_on
    }

    /// Takes one turn of the third phase. The shortest run gets up to a third of the steps.
    fn retry(&mut self, retries: &mut Retries) {
        let remove = |shrinker: &mut Shrinker, steps: &mut u64| {
            let (before, has_more) = (shrinker.steps, shrinker.advance());
            *steps += shrinker.steps - before;
            has_more
        };
        if let Some(mut candidate) = retries.candidate.take() {
            if remove(&mut candidate, &mut retries.seed_steps) && candidate.steps < CANDIDATE_STEPS {
                retries.candidate = Some(candidate);
            } else {
                self.keep_if_shorter(candidate);
            }
        } else if 2 * retries.removal_steps >= retries.seed_steps
            || !remove(&mut self.shrinker, &mut retries.removal_steps)
        {
            // These periods share no factor with each other, or with that of the seeds' strategies.
            let ((level, original), count) = (&self.origin, retries.count);
            let excerpt = Excerpt::first_rounds(1 + count % 3, count % 7 >= 4, self.rounds);
            let trial = if count % 5 == 4 { original } else { &self.smaller_trial };
            let run = level
                .check_excerpt(Trial { seed: FIRST_VARIED_SEED + count, ..trial.clone() }, Some(&excerpt));
            retries.count += 1;
            retries.seed_steps += run.steps;
            retries.candidate =
                run.violation.filter(|it| it.property.id == self.property_id).map(|it| it.shrinker());
        }
    }

    fn keep_if_shorter(&mut self, shrinker: Shrinker) {
        if shrinker.best.run.actions.len() < self.best().run.actions.len() {
            self.shrinker = shrinker;
        }
    }

    /// Returns whether an excerpt violates the property, and keeps it if it does so with fewer actions.
    fn play_excerpt(&mut self, excerpt: &Excerpt) -> bool {
        let (level, original) = &self.origin;
        let trial = if excerpt.omitted_servers() > 0 { &self.smaller_trial } else { original };
        let run = level.check_excerpt(trial.clone(), Some(excerpt));
        self.excerpt_steps += run.steps;
        let Some(violation) = run.violation.filter(|it| it.property.id == self.property_id) else {
            return false;
        };
        self.keep_if_shorter(violation.shrinker());
        true
    }

    /// Returns the share of the current phase's budget that is used, from 0 to 100.
    fn phase_percent(&self) -> u64 {
        let ((_, trial), best) = (&self.origin, self.best());
        let weight =
            if trial.variant.step_cost(&trial.settings) >= SLOW_STEP_COST { SLOW_STEP_WEIGHT } else { 1 };
        if let Some(retries) = &self.retries {
            return (100 * weight * (retries.seed_steps + retries.removal_steps) / RETRY_STEPS).min(100);
        }
        let used = |steps: u64, per_action: u64| {
            let budget = (per_action * best.run.actions.len() as u64).clamp(1, MAX_STEPS);
            (100 * weight * steps / budget).min(100)
        };
        let has_keys = trial.variant.coding_task().is_some_and(|task| task.search.has_keys);
        match self.excerpts {
            Some(_) if has_keys => used(self.excerpt_steps, EXCERPT_STEPS_PER_ACTION),
            Some(_) => used(self.excerpt_steps, KEYLESS_EXCERPT_STEPS_PER_ACTION),
            None => used(self.shrinker.steps, REMOVAL_STEPS_PER_ACTION)
                .min(100 * u64::from(best.replays) / MIN_REPLAYS),
        }
    }

    /// Returns the progress, which never falls, from 0 to 100. Shrinking often ends well before 100.
    pub fn percent(&self) -> u64 {
        let ended_phases = u64::from(self.excerpts.is_none()) + u64::from(self.retries.is_some());
        (100 * ended_phases + self.phase_percent()) / (2 + u64::from(self.is_thorough))
    }

    /// Returns the shortest failing run so far.
    pub const fn best(&self) -> &ShrunkRun {
        &self.shrinker.best
    }

    /// Describes that run, for which it is replayed.
    pub fn report(&self, lang: Lang) -> FailureReport {
        FailureReport::new(self.origin.1.lab, self.property_id, self.best(), lang)
    }
}
