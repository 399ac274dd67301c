//! Shrinks the failure of a user's program in small parts, so that the caller can show progress and stop early.
//!
//! The adversary first plays excerpts of the run, and actions are then removed from the shortest that fails. Nearly all the
//! time goes to the program's own code, so each phase has a budget of steps. It is proportional to the number of actions
//! that are left, so that little is spent on a run that is already short.

use faultscope_framework::analysis::check::Trial;
use faultscope_framework::analysis::shrink::{Shrinker, ShrunkRun};
use faultscope_lab::SLOW_STEP_COST;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::Settings;

use super::adversary::{Excerpt, ExcerptSearch};
use super::variation::with_size_of;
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
        }
    }

    /// Replays a few runs at most. Returns `false` once the run is as short as it will get.
    pub fn advance(&mut self) -> bool {
        let has_budget = self.phase_percent() < 100;
        let Some(mut excerpts) = self.excerpts.take() else { return has_budget && self.shrinker.advance() };
        if has_budget && excerpts.advance(|excerpt| self.play_excerpt(excerpt)) {
            self.excerpts = Some(excerpts);
        }
        true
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
        let shrinker = violation.shrinker();
        if shrinker.best.run.actions.len() < self.best().run.actions.len() {
            self.shrinker = shrinker;
        }
        true
    }

    /// Returns the share of the current phase's budget that is used, from 0 to 100.
    fn phase_percent(&self) -> u64 {
        let ((_, trial), best) = (&self.origin, self.best());
        let weight =
            if trial.variant.step_cost(&trial.settings) >= SLOW_STEP_COST { SLOW_STEP_WEIGHT } else { 1 };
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
        self.phase_percent() / 2 + if self.excerpts.is_some() { 0 } else { 50 }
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
