//! Which fault levels a check runs, and which of them a program must pass.

use std::ops::Range;

use faultscope_lab::Variant;
use faultscope_lab::coding_task::{MaelstromTest, maelstrom_test};
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lab::schema::Settings;

use super::situations::Situations;
use super::{DEFAULT_SEEDS, FaultLevel};
use crate::strings;

/// The default number of seeds per level under Maelstrom's conventions, because compiled programs are slower.
const MAELSTROM_SEEDS: u64 = 8;
/// The factor by which each longer search has more seeds than the one before it.
const LONGER_FACTOR: u64 = 4;

/// The default extent of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckPlan {
    /// Every level, in the order in which they run. The required ones come first.
    pub levels: [FaultLevel; 4],
    /// The number of seeds per level.
    pub seeds: u64,
    /// The last level that the challenge demands.
    pub last_required: FaultLevel,
    /// See [`MaelstromTest::is_finite`].
    pub is_finite: bool,
}

impl CheckPlan {
    /// Returns the plan for the program and the conventions that `settings` select.
    pub fn new(variant: &dyn Variant, settings: &Settings) -> Self {
        use FaultLevel::{Crashes, Loss, Partitions};
        match maelstrom_test(variant, settings) {
            None => Self {
                levels: FaultLevel::ALL,
                seeds: DEFAULT_SEEDS,
                last_required: match variant
                    .coding_task()
                    .is_none_or(|task| (task.requires_crashes)(settings))
                {
                    true => Crashes,
                    false => Partitions,
                },
                is_finite: false,
            },
            // Maelstrom loses messages only in partitions.
            Some(&MaelstromTest { has_partitions, is_finite, .. }) => Self {
                levels: [FaultLevel::None, Partitions, Loss, Crashes],
                seeds: MAELSTROM_SEEDS,
                last_required: if has_partitions { Partitions } else { FaultLevel::None },
                is_finite,
            },
        }
    }

    /// Returns the levels up to and including `last`.
    pub fn levels_through(&self, last: FaultLevel) -> &[FaultLevel] {
        self.levels.split_inclusive(|level| *level == last).next().unwrap_or_default()
    }

    /// Returns whether the challenge demands `level`. Any other level goes beyond it.
    pub fn is_required(&self, level: FaultLevel) -> bool {
        self.levels_through(self.last_required).contains(&level)
    }

    /// Returns the display name of a level, which says so if it goes beyond the challenge.
    pub fn title(&self, level: FaultLevel, lang: Lang) -> String {
        self.annotate(level.title().get(lang), level, lang)
    }

    /// Returns `name`, with a remark if `level` goes beyond the challenge.
    pub fn annotate(&self, name: &str, level: FaultLevel, lang: Lang) -> String {
        match self.is_required(level) {
            true => name.to_owned(),
            false => strings::LEVEL_EXTRA.fill(lang, &[("level", name)]),
        }
    }

    /// Says that a program has passed the required levels. Returns `None` if there are no others.
    pub fn describe_pass(&self, lang: Lang) -> Option<String> {
        (!self.is_required(FaultLevel::Crashes)).then(|| strings::CHALLENGE_PASSED.get(lang).to_owned())
    }

    /// Returns the seeds for a longer search, which follow those that have passed.
    pub fn seeds_after(&self, passed: &Range<u64>) -> Range<u64> {
        let count = (passed.end - passed.start).saturating_mul(LONGER_FACTOR).max(self.seeds);
        passed.end..passed.end.saturating_add(count)
    }

    /// Describes what so many passing runs at these levels have and have not shown, in two sentences.
    pub fn describe_coverage(
        &self,
        passed: &[FaultLevel],
        runs: u64,
        situations: Situations,
        lang: Lang,
    ) -> [String; 2] {
        let separator = if lang == Lang::En { "; " } else { "；" };
        // In a finite test, each level has only its own kind of fault.
        let is_included = |level: FaultLevel| match self.is_finite {
            true => level == FaultLevel::None || passed.contains(&level),
            false => passed.iter().any(|harder| level <= *harder),
        };
        let untried =
            self.levels.into_iter().filter(|level| !is_included(*level)).map(|level| self.tried(level));
        let untried: Vec<&str> = untried.chain([strings::NEVER_TRIED]).map(|text| text.get(lang)).collect();
        let (result, named) = match (situations.missing(), situations.reached()) {
            (missing, _) if !missing.is_empty() => (strings::NEVER_AROSE, missing),
            (_, reached) if !reached.is_empty() => (strings::ALL_AROSE, reached),
            (none, _) => (strings::RUNS_PASSED, none),
        };
        let named: Vec<&str> = named.iter().map(|(_, text)| text.get(lang)).collect();
        let rest = if self.is_finite { strings::NOT_SHOWN } else { strings::NOT_TRIED };
        [
            result.fill(lang, &[("count", &runs.to_string()), ("situations", &named.join(separator))]),
            rest.fill(lang, &[("faults", &untried.join(separator))]),
        ]
    }

    /// Describes the faults that are particular to a level, as a phrase.
    const fn tried(&self, level: FaultLevel) -> LocalizedText {
        match (level, self.is_finite) {
            (FaultLevel::None, _) => strings::TRIED_NONE,
            (FaultLevel::Loss, false) => strings::TRIED_LOSS,
            (FaultLevel::Loss, true) => strings::TRIED_SERVER_LOSS,
            (FaultLevel::Partitions, false) => strings::TRIED_PARTITIONS,
            (FaultLevel::Partitions, true) => strings::TRIED_SERVER_PARTITIONS,
            (FaultLevel::Crashes, false) => strings::TRIED_CRASHES,
            (FaultLevel::Crashes, true) => strings::TRIED_RESTARTS,
        }
    }
}
