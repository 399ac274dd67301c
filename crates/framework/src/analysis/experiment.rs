//! Runs experiments, which reproduce a published figure or formula over many simulated trials.
//!
//! An experiment has several series, such as one per timeout range. Each trial is a pure function from a seed
//! to one sample, so the caller can parallelise them. Reports show estimates and confidence intervals beside
//! the reference values, whether or not they agree.

mod chart;
mod estimate;
mod report;

pub use chart::chart;
pub use estimate::Estimate;
use faultscope_lab::config_builder::parse_settings;
use faultscope_lab::experiment::{Experiment, SampleUnit, TrialSample, TrialSeries};
use faultscope_lab::i18n::{Lang, LocalizedText, unknown_name_message};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::Settings;
use faultscope_sim::KeyedRandom;
pub use report::{ReferencePosition, Report, SeriesReport};

use crate::strings;

/// The maximum number of trials per series.
pub const MAX_TRIALS: u64 = 1_000_000;

/// An experiment configured with settings, a trial count and a seed.
pub struct ExperimentRun {
    /// The experiment's definition.
    pub experiment: &'static Experiment,
    /// The values of the experiment's settings.
    pub settings: Settings,
    /// The seed from which all trial seeds are derived.
    pub seed: u64,
    /// The number of trials per series.
    pub trials: u64,
    series: Vec<TrialSeries>,
}

/// An error from configuring an experiment.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum ExperimentError {
    /// No experiment has this name.
    Unknown {
        /// The requested id.
        id: String,
        /// The available ids.
        known: Vec<&'static str>,
    },
    /// A setting is unknown or has an invalid value.
    Setting(OpenError),
    /// The settings are incompatible with each other.
    IncompatibleSettings(LocalizedText),
    /// The number of trials is out of range.
    TrialCount,
}

impl ExperimentError {
    /// Returns a one-line localised message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Unknown { id, known } => {
                let text = strings::UNKNOWN_EXPERIMENT;
                unknown_name_message(text, id, known, lang)
            }
            Self::Setting(error) => error.message(lang),
            Self::IncompatibleSettings(text) => text.get(lang).to_owned(),
            Self::TrialCount => {
                let text = strings::EXPERIMENT_TRIAL_RANGE;
                text.fill(lang, &[("max", &MAX_TRIALS.to_string())])
            }
        }
    }
}

impl ExperimentRun {
    /// Configures an experiment. Settings that are not in `pairs` take their defaults.
    ///
    /// # Errors
    /// Returns [`ExperimentError`] if the settings or trial count are invalid.
    pub fn open(
        experiment: &'static Experiment,
        pairs: &[(String, String)],
        trials: Option<u64>,
        seed: u64,
    ) -> Result<Self, ExperimentError> {
        let pairs = pairs.iter().map(|(key, value)| (key.as_str(), value.as_str()));
        let settings = parse_settings(&(experiment.settings)(), pairs).map_err(ExperimentError::Setting)?;
        let trials = trials.unwrap_or(experiment.trials);
        if !(2..=MAX_TRIALS).contains(&trials) {
            return Err(ExperimentError::TrialCount);
        }
        let series = (experiment.series)(&settings).map_err(ExperimentError::IncompatibleSettings)?;
        Ok(Self { experiment, settings, seed, trials, series })
    }

    /// Returns the data series.
    pub fn series(&self) -> &[TrialSeries] {
        &self.series
    }

    /// Returns the number of trials across all series.
    pub fn total_trials(&self) -> u64 {
        self.series.len() as u64 * self.trials
    }

    /// Runs one trial. `number` is `series_index * trials + trial_index`.
    pub fn trial(&self, number: u64) -> TrialSample {
        let (series_index, trial) = (number / self.trials, number % self.trials);
        let seed = KeyedRandom::new(self.seed, self.experiment.id, series_index, trial).bits();
        self.series.get(series_index as usize).map_or(TrialSample::Discarded, |series| (series.trial)(seed))
    }

    /// Summarises `samples`, which must be in trial order. Trailing trials may be missing.
    pub fn report(&self, samples: &[TrialSample]) -> Report {
        Report::new(self, samples)
    }
}
