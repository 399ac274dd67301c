//! Blocks that show an experiment's chart.

use faultscope_framework::analysis::experiment::ExperimentError;
use faultscope_lab::experiment::Experiment;
use faultscope_lab::i18n::SYNTAX_DUPLICATE;

use super::error::{BlockError, Line};
use super::lines::Block;
use super::run::SEED_KEY;
use crate::language::settings::{find_setting, short_key};
use crate::strings;

/// The key that sets the number of trials per series.
pub const TRIALS_KEY: &str = "trials";
/// The most trials per series that a block may ask of its reader's device.
const MAX_TRIALS: u64 = 100_000;

/// What an `experiment` block measures.
#[derive(Clone)]
pub struct ExperimentPlan {
    /// The experiment.
    pub experiment: &'static Experiment,
    /// The settings that the author gave, as a run spec writes them.
    pub settings: Vec<(String, String)>,
    /// The number of trials per series.
    pub trials: u64,
    /// The seed from which those of the trials are derived.
    pub seed: u64,
}

impl Block<'_> {
    /// Reads an `experiment` block, given the experiments of its lab.
    ///
    /// # Errors
    /// Returns the first line with an unknown experiment, or an unknown, repeated or invalid setting.
    pub fn experiment_plan(&self, experiments: &[&'static Experiment]) -> Result<ExperimentPlan, BlockError> {
        if self.link.is_some() {
            return Err(self.source.refusal(strings::BLOCK_EXPERIMENT_HAS_RUNS, self.lab_id()));
        }
        let line = self.line("experiment").unwrap_or(self.source);
        let known: Vec<&str> = experiments.iter().map(|it| it.id).collect();
        let experiment = match experiments.iter().find(|it| it.id == line.value) {
            Some(experiment) => *experiment,
            None if known.is_empty() => {
                return Err(line.refusal(strings::BLOCK_NO_EXPERIMENTS, self.lab_id()));
            }
            None => return Err(line.unknown(strings::BLOCK_EXPERIMENT, line.value, known)),
        };
        let mut plan =
            ExperimentPlan { experiment, settings: Vec::new(), trials: experiment.trials, seed: 1 };
        for (index, line) in self.lines("set").map(Line::inner).enumerate() {
            if self.lines("set").take(index).any(|earlier| earlier.inner().keyword == line.keyword) {
                return Err(line.refusal(SYNTAX_DUPLICATE, line.keyword));
            }
            plan.set(line)?;
        }
        Ok(plan)
    }
}

impl ExperimentPlan {
    /// Returns the plan with which the reader measures again.
    #[must_use]
    pub fn with_next_seed(&self) -> Self {
        Self { seed: self.seed.wrapping_add(1), ..self.clone() }
    }

    fn set(&mut self, line: Line<'_>) -> Result<(), BlockError> {
        let key = line.keyword.replace('-', "_");
        let schema = (self.experiment.settings)();
        let number = line.value.parse().ok();
        match find_setting(&schema, None, &key) {
            Some(setting) if self.settings.iter().any(|(given, _)| given == setting.key) => {
                return Err(line.refusal(SYNTAX_DUPLICATE, &key));
            }
            Some(setting) => {
                self.settings.push((setting.key.to_owned(), line.read_value(setting)?.to_string()));
            }
            None if key == SEED_KEY => {
                self.seed = number.ok_or_else(|| line.refusal(strings::BLOCK_INVALID_SEED, line.value))?;
            }
            None if key == TRIALS_KEY => {
                let message = |lang| ExperimentError::TrialCount.message(lang);
                self.trials =
                    number.filter(|it| (2..=MAX_TRIALS).contains(it)).ok_or_else(|| line.error(&message))?;
            }
            None => {
                let known = schema.iter().map(|it| short_key(it.key)).chain([TRIALS_KEY, SEED_KEY]);
                return Err(line.unknown(strings::BLOCK_SETTING, line.keyword, known.collect()));
            }
        }
        Ok(())
    }
}
