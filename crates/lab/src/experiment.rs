//! Experiment definitions: settings, data series, and trials as functions of a seed.

use crate::i18n::LocalizedText;
use crate::schema::{Setting, Settings};
use crate::strings;

/// A repeatable measurement that a lab offers.
pub struct Experiment {
    /// The id used on the command line, such as `raft-downtime`.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// The question that the experiment answers.
    pub question: LocalizedText,
    /// A description of one trial and the quantity it measures.
    pub method: LocalizedText,
    /// The source of the reference values.
    pub source: LocalizedText,
    /// The default number of trials per series.
    pub trials: u64,
    /// Returns the schema of the experiment's settings.
    pub settings: fn() -> Vec<Setting>,
    /// Builds the series for the given settings, or explains why the settings are invalid.
    pub series: fn(&Settings) -> Result<Vec<TrialSeries>, LocalizedText>,
}

/// An experiment's strings, generated from the lab's `.i18n` file.
#[derive(Clone, Copy, Debug)]
pub struct ExperimentStrings {
    /// The id used on the command line.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// The question that the experiment answers.
    pub question: LocalizedText,
    /// A description of one trial and the quantity it measures.
    pub method: LocalizedText,
    /// The source of the reference values.
    pub source: LocalizedText,
}

impl ExperimentStrings {
    /// Builds the experiment, with a default of `trials` trials per series.
    pub const fn build(
        self,
        trials: u64,
        settings: fn() -> Vec<Setting>,
        series: fn(&Settings) -> Result<Vec<TrialSeries>, LocalizedText>,
    ) -> Experiment {
        let Self { id, title, question, method, source } = self;
        Experiment { id, title, question, method, source, trials, settings, series }
    }
}

/// A set of trials with the same configuration.
pub struct TrialSeries {
    /// A language-neutral name, such as `150–155 ms` or `n = 5`.
    pub name: String,
    /// The unit of the samples.
    pub measure: SampleUnit,
    /// The statistics to report, each with an optional reference value.
    pub statistics: Vec<ReportedStatistic>,
    /// Runs one trial with the given seed.
    pub trial: Box<dyn Fn(u64) -> TrialSample + Send + Sync>,
}

impl TrialSeries {
    /// Creates a series from the values of its fields.
    pub fn new(
        name: impl Into<String>,
        measure: SampleUnit,
        statistics: impl Into<Vec<ReportedStatistic>>,
        trial: impl Fn(u64) -> TrialSample + Send + Sync + 'static,
    ) -> Self {
        Self { name: name.into(), measure, statistics: statistics.into(), trial: Box::new(trial) }
    }
}

/// A statistic reported for a series.
#[derive(Clone, Debug, PartialEq)]
pub struct ReportedStatistic {
    /// The statistic to compute.
    pub statistic: Statistic,
    /// The published or analytical value to compare against.
    pub reference: Option<ReferenceValue>,
}

impl ReportedStatistic {
    /// Reports `statistic` without a reference value.
    pub const fn new(statistic: Statistic) -> Self {
        Self { statistic, reference: None }
    }

    /// Reports the mean alongside a reference value.
    pub const fn mean(value: f64, source: LocalizedText) -> Self {
        Self::with_reference(Statistic::Mean, value, source)
    }

    /// Reports `statistic` alongside a reference value.
    pub const fn with_reference(statistic: Statistic, value: f64, source: LocalizedText) -> Self {
        Self { statistic, reference: Some(ReferenceValue { value, source }) }
    }
}

/// The unit of a series' samples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SampleUnit {
    /// Microseconds of virtual time, displayed as milliseconds.
    Time,
    /// A count, such as a number of messages.
    Count,
    /// A fraction from 0 to 1, displayed as a percentage. A yes/no trial returns 1 or 0.
    Fraction,
}

impl SampleUnit {
    /// Formats `value` in the display unit, without the unit symbol.
    pub fn format(self, value: f64) -> String {
        let (value, digits) = match self {
            Self::Time => (value / 1_000.0, 1),
            Self::Count => (value, if value.fract() == 0.0 { 0 } else { 2 }),
            Self::Fraction => (value * 100.0, 2),
        };
        format!("{value:.digits$}")
    }

    /// Returns the symbol of the display unit.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::Time => "ms",
            Self::Count => "",
            Self::Fraction => "%",
        }
    }
}

/// A published or analytical value of a statistic.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReferenceValue {
    /// The value, in the unit of the series.
    pub value: f64,
    /// A formula or citation.
    pub source: LocalizedText,
}

/// The result of one trial.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum TrialSample {
    /// An exact measurement.
    Value(f64),
    /// A lower bound: the trial was stopped before it finished.
    Censored(f64),
    /// No measurement: the trial never reached the situation under study and is excluded.
    Discarded,
}

impl TrialSample {
    /// Returns the exact value or its lower bound.
    pub const fn lower_bound(self) -> Option<f64> {
        match self {
            Self::Value(value) | Self::Censored(value) => Some(value),
            Self::Discarded => None,
        }
    }
}

/// A summary statistic over the samples of a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statistic {
    /// The arithmetic mean.
    Mean,
    /// A quantile in thousandths. 500 is the median.
    Quantile(u16),
    /// The maximum. It grows with the sample size, so it has no confidence interval.
    Max,
    /// The square root of the mean, for samples that are already squared.
    RootMean,
}

impl Statistic {
    /// The 50th percentile.
    pub const MEDIAN: Self = Self::Quantile(500);

    /// Returns the display name.
    pub const fn name(self) -> LocalizedText {
        match self {
            Self::Mean => strings::STATISTIC_MEAN,
            Self::Quantile(500) => strings::STATISTIC_MEDIAN,
            Self::Quantile(990) => strings::STATISTIC_P99,
            Self::Quantile(999) => strings::STATISTIC_P999,
            Self::Quantile(_) => strings::STATISTIC_QUANTILE,
            Self::Max => strings::STATISTIC_WORST,
            Self::RootMean => strings::STATISTIC_DEVIATION,
        }
    }

    /// Returns the key used in exported files.
    pub fn key(self) -> String {
        match self {
            Self::Mean => "mean".to_owned(),
            Self::Quantile(500) => "median".to_owned(),
            Self::Quantile(thousandths) => format!("quantile_{thousandths}"),
            Self::Max => "worst".to_owned(),
            Self::RootMean => "deviation".to_owned(),
        }
    }
}
