//! Experiment reports and their text, JSON and CSV formats.

use csv::WriterBuilder;
use faultscope_lab::experiment::{
    Experiment, ReportedStatistic, SampleUnit, Statistic, TrialSample, TrialSeries,
};
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use serde_json::{Map, Value, json};

use super::ExperimentRun;
use super::estimate::{Estimate, SortedSamples, estimate};
use crate::analysis::csv::format_csv;
use crate::strings;

/// The position of a reference value relative to a confidence interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReferencePosition {
    /// Inside the interval.
    Within,
    /// Below the interval: the measurement is higher than the reference.
    Below,
    /// Above the interval: the measurement is lower than the reference.
    Above,
}

/// The results of an experiment.
pub struct Report {
    /// The experiment's definition.
    pub experiment: &'static Experiment,
    /// The setting keys and formatted values.
    pub settings: Vec<(&'static str, String)>,
    /// The seed from which all trial seeds were derived.
    pub seed: u64,
    /// The results of each series, in order.
    pub series: Vec<SeriesReport>,
}

/// The results of one series.
pub struct SeriesReport {
    /// The name of the series.
    pub name: String,
    /// The unit of the samples.
    pub measure: SampleUnit,
    /// The number of trials that produced a sample.
    pub trials: u64,
    /// The number of those trials that were stopped before finishing.
    pub censored: u64,
    /// Each reported statistic and its estimate.
    pub estimates: Vec<(ReportedStatistic, Option<Estimate>)>,
    /// The samples in ascending order, with lower bounds for censored ones.
    pub sorted: Vec<f64>,
}

impl Report {
    pub(super) fn new(experiment_run: &ExperimentRun, samples: &[TrialSample]) -> Self {
        let series_samples = |series: usize| {
            let first = (series as u64 * experiment_run.trials) as usize;
            let last = first.saturating_add(experiment_run.trials as usize).min(samples.len());
            &samples[first.min(last)..last]
        };
        Self {
            experiment: experiment_run.experiment,
            settings: format_settings(experiment_run),
            seed: experiment_run.seed,
            series: (experiment_run.series().iter().enumerate())
                .map(|(index, series)| SeriesReport::new(series, series_samples(index)))
                .collect(),
        }
    }

    /// Formats the report as a plain-text table.
    pub fn table(&self, lang: Lang) -> String {
        let field = |text: LocalizedText, value: &str| format!("{}{value}\n", text.get(lang));
        let mut out = format!("{}: {}\n", self.experiment.id, self.experiment.title.get(lang));
        out += &field(strings::REPORT_QUESTION, self.experiment.question.get(lang));
        out += &field(strings::REPORT_METHOD, self.experiment.method.get(lang));
        out += &field(strings::REPORT_SOURCE, self.experiment.source.get(lang));
        let settings: Vec<String> =
            self.settings.iter().map(|(key, value)| format!("{key}={value}")).collect();
        out += &field(strings::REPORT_SETTINGS, &settings.join(" "));
        out += &field(strings::REPORT_SEED, &self.seed.to_string());
        out.push('\n');
        out += &align_columns(&self.rows(lang));
        match self.censoring_note(lang) {
            Some(remark) => format!("{out}\n{remark}\n"),
            None => out,
        }
    }

    /// Returns one sentence on the range of the first statistic, or the experiment's question while nothing is measured.
    pub fn summary(&self, lang: Lang) -> String {
        let mut measured = Vec::from_iter(self.series.iter().filter_map(|series| {
            let (reported, estimate) = series.estimates.first()?;
            Some(((reported.statistic, series.measure), series, estimate.as_ref()?))
        }));
        let quantity = measured.first().map(|it| it.0);
        measured.retain(|it| Some(it.0) == quantity);
        let least = measured.iter().min_by(|one, other| one.2.value.total_cmp(&other.2.value));
        let most = measured.iter().max_by(|one, other| one.2.value.total_cmp(&other.2.value));
        let (Some(((statistic, _), lowest, low)), Some((_, highest, high))) = (least, most) else {
            return self.experiment.question.get(lang).to_owned();
        };
        let (low, high) = (lowest.format_estimate(low, lang), highest.format_estimate(high, lang));
        let text = if low == high { strings::REPORT_ONE_VALUE } else { strings::REPORT_RANGE };
        fill!(
            text,
            lang,
            statistic = statistic.name().get(lang),
            low,
            high,
            lowest = lowest.name,
            highest = highest.name
        )
    }

    /// Returns a footnote about censored trials, if there are any.
    pub fn censoring_note(&self, lang: Lang) -> Option<&'static str> {
        let text = strings::REPORT_UNFINISHED_NOTE;
        self.series.iter().any(|series| series.censored > 0).then(|| text.get(lang))
    }

    /// Returns the formatted table cells, starting with the header row.
    pub fn rows(&self, lang: Lang) -> Vec<[String; 6]> {
        let headers = [
            strings::REPORT_SERIES,
            strings::REPORT_TRIALS,
            strings::REPORT_MEASURED,
            strings::REPORT_INTERVAL,
            strings::REPORT_REFERENCE,
            strings::REPORT_COMPARISON,
        ];
        let mut rows = vec![headers.map(|header| header.get(lang).to_owned())];
        for series in &self.series {
            rows.extend(
                series
                    .estimates
                    .iter()
                    .map(|(reported, estimate)| series.row(reported, estimate.as_ref(), lang)),
            );
        }
        rows
    }

    /// Returns the report as JSON. Times are in microseconds and fractions range from 0 to 1.
    pub fn json(&self) -> Value {
        let settings: Map<String, Value> =
            self.settings.iter().map(|(key, value)| ((*key).to_owned(), json!(value))).collect();
        json!({
            "experiment": self.experiment.id,
            "source": self.experiment.source.get(Lang::En),
            "settings": settings,
            "seed": self.seed,
            "series": self.series.iter().map(SeriesReport::json).collect::<Vec<_>>(),
        })
    }

    /// Formats the report as CSV, with one row per statistic.
    pub fn csv(&self) -> String {
        let heading = [
            "series",
            "unit",
            "trials",
            "censored",
            "statistic",
            "measured",
            "low",
            "high",
            "reference",
            "source",
            "is_lower_bound",
        ];
        let mut records = vec![heading.map(str::to_owned).to_vec()];
        for series in &self.series {
            for (reported, estimate) in &series.estimates {
                let [measured, low, high] =
                    estimate.map_or([const { String::new() }; 3], |Estimate { value, low, high, .. }| {
                        [value, low, high]
                            .map(|number| if number.is_finite() { number.to_string() } else { String::new() })
                    });
                let reference =
                    reported.reference.map_or_else(String::new, |reference| reference.value.to_string());
                let source = reported.reference.map_or("", |reference| reference.source.get(Lang::En));
                records.push(vec![
                    series.name.clone(),
                    unit_key(series.measure).to_owned(),
                    series.trials.to_string(),
                    series.censored.to_string(),
                    reported.statistic.key(),
                    measured,
                    low,
                    high,
                    reference,
                    source.to_owned(),
                    estimate.is_some_and(|estimate| estimate.is_lower_bound).to_string(),
                ]);
            }
        }
        format_csv(&WriterBuilder::new(), records)
    }
}

impl SeriesReport {
    fn new(series: &TrialSeries, samples: &[TrialSample]) -> Self {
        let mut sorted: Vec<f64> = samples.iter().filter_map(|sample| sample.lower_bound()).collect();
        sorted.sort_by(f64::total_cmp);
        let censored = samples.iter().filter(|sample| matches!(sample, TrialSample::Censored(_)));
        let min_censored = censored.filter_map(|sample| sample.lower_bound()).fold(f64::INFINITY, f64::min);
        let first_censored = sorted.partition_point(|&sample| sample < min_censored);
        let is_binary = series.measure == SampleUnit::Fraction
            && sorted.iter().all(|&sample| sample == 0.0 || sample == 1.0);
        let reported = series.statistics.iter().map(|reported| {
            let estimate =
                estimate(reported.statistic, SortedSamples { samples: &sorted, first_censored }, is_binary);
            (reported.clone(), estimate)
        });
        Self {
            name: series.name.clone(),
            measure: series.measure,
            trials: sorted.len() as u64,
            censored: samples.iter().filter(|sample| matches!(sample, TrialSample::Censored(_))).count()
                as u64,
            estimates: reported.collect(),
            sorted,
        }
    }

    fn row(&self, reported: &ReportedStatistic, estimate: Option<&Estimate>, lang: Lang) -> [String; 6] {
        let statistic = reported.statistic.name().get(lang);
        [
            self.name.clone(),
            self.format_trials(lang),
            estimate.map_or_else(
                || "–".to_owned(),
                |estimate| format!("{statistic} {}", self.format_estimate(estimate, lang)),
            ),
            match estimate {
                Some(Estimate { low, high, .. }) if high.is_infinite() => {
                    format!("≥ {}", self.measure.format(*low))
                }
                Some(Estimate { low, high, .. }) if reported.statistic != Statistic::Max => {
                    format!("{} – {}", self.measure.format(*low), self.measure.format(*high))
                }
                _ => String::new(),
            },
            reported.reference.map_or_else(String::new, |reference| {
                format!("{} ({})", self.with_unit(reference.value), reference.source.get(lang))
            }),
            match (reported.reference, estimate) {
                (Some(reference), Some(estimate)) => {
                    // A relative difference from zero is undefined.
                    let difference = if reference.value == 0.0 {
                        self.with_unit(estimate.value.abs())
                    } else {
                        format!("{:.1} %", (estimate.value / reference.value - 1.0).abs() * 100.0)
                    };
                    describe_comparison(reported.statistic, reference.value, estimate, &difference, lang)
                }
                _ => String::new(),
            },
        ]
    }

    fn with_unit(&self, value: f64) -> String {
        let unit = self.measure.unit();
        let gap = if unit.is_empty() { "" } else { " " };
        format!("{}{gap}{unit}", self.measure.format(value))
    }

    fn format_estimate(&self, estimate: &Estimate, lang: Lang) -> String {
        let at_least = if estimate.is_lower_bound { strings::REPORT_AT_LEAST.get(lang) } else { "" };
        format!("{at_least}{}", self.with_unit(estimate.value))
    }

    fn format_trials(&self, lang: Lang) -> String {
        let total = self.trials.to_string();
        if self.censored == 0 {
            return total;
        }
        let text = strings::REPORT_TRIAL_COUNT;
        text.fill(lang, &[("all", &total), ("unfinished", &self.censored.to_string())])
    }

    fn json(&self) -> Value {
        let reported = self.estimates.iter().map(|(reported, estimate)| {
            json!({
                "statistic": reported.statistic.key(),
                "measured": estimate.map(|point| point.value),
                "is_lower_bound": estimate.is_some_and(|point| point.is_lower_bound),
                "low": estimate.map(|point| point.low),
                "high": estimate.map(|point| point.high).filter(|high| high.is_finite()),
                "reference": reported.reference.map(|reference| reference.value),
                "source": reported.reference.map(|reference| reference.source.get(Lang::En)),
            })
        });
        json!({
            "name": self.name,
            "unit": unit_key(self.measure),
            "trials": self.trials,
            "censored": self.censored,
            "min": self.sorted.first(),
            "max": self.sorted.last(),
            "statistics": reported.collect::<Vec<_>>(),
        })
    }
}

/// Returns a unit's name in JSON and CSV.
const fn unit_key(unit: SampleUnit) -> &'static str {
    match unit {
        SampleUnit::Time => "us",
        SampleUnit::Count => "count",
        SampleUnit::Fraction => "fraction",
    }
}

impl ReferencePosition {
    /// Locates a reference value relative to `estimate`, allowing for rounding error.
    pub fn locate(reference: f64, estimate: &Estimate) -> Self {
        let tolerance = estimate.value.abs() * 1e-9;
        match reference {
            reference if reference < estimate.low - tolerance => Self::Below,
            reference if reference > estimate.high + tolerance => Self::Above,
            _ => Self::Within,
        }
    }
}

/// Describes how an estimate compares with its reference value.
fn describe_comparison(
    statistic: Statistic,
    reference: f64,
    estimate: &Estimate,
    difference: &str,
    lang: Lang,
) -> String {
    let text = match ReferencePosition::locate(reference, estimate) {
        ReferencePosition::Within if estimate.is_lower_bound => strings::REPORT_NOT_RULED_OUT,
        ReferencePosition::Within if estimate.low == estimate.high => strings::REPORT_EQUAL,
        ReferencePosition::Within => strings::REPORT_WITHIN_INTERVAL,
        ReferencePosition::Below if statistic == Statistic::Max => strings::REPORT_HIGHER,
        ReferencePosition::Above if statistic == Statistic::Max => strings::REPORT_LOWER,
        ReferencePosition::Below => strings::REPORT_ABOVE_INTERVAL,
        ReferencePosition::Above => strings::REPORT_BELOW_INTERVAL,
    };
    text.fill(lang, &[("difference", difference)])
}

fn format_settings(experiment_run: &ExperimentRun) -> Vec<(&'static str, String)> {
    let schema = (experiment_run.experiment.settings)();
    let value = |key| experiment_run.settings.get(key).map(|value| value.to_string()).unwrap_or_default();
    schema.iter().map(|setting| (setting.key, value(setting.key))).collect()
}

/// Pads cells into aligned terminal columns.
fn align_columns<const N: usize>(rows: &[[String; N]]) -> String {
    let mut widths = [0; N];
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = (*width).max(display_width(cell));
        }
    }
    let line = |row: &[String; N]| {
        let cells = row
            .iter()
            .zip(widths)
            .map(|(cell, width)| format!("{cell}{}", " ".repeat(width - display_width(cell))));
        let line: Vec<String> = cells.collect();
        format!("{}\n", line.join("  ").trim_end())
    };
    rows.iter().map(line).collect()
}

/// Returns the terminal width of `text`, counting CJK characters as two columns.
fn display_width(text: &str) -> usize {
    text.chars().map(|ch| if ch >= '\u{2e80}' { 2 } else { 1 }).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locates_reference_relative_to_interval() {
        let estimate = Estimate { value: 10.0, low: 9.0, high: 11.0, is_lower_bound: false };
        assert_eq!(ReferencePosition::locate(9.5, &estimate), ReferencePosition::Within);
        assert_eq!(ReferencePosition::locate(8.0, &estimate), ReferencePosition::Below);
        assert_eq!(ReferencePosition::locate(12.0, &estimate), ReferencePosition::Above);
    }

    #[test]
    fn difference_from_zero_is_absolute() {
        let reference = |value| {
            let reported = ReportedStatistic::with_reference(
                Statistic::Mean,
                value,
                LocalizedText::new("formula", "公式"),
            );
            let estimate = Estimate { value: 6_500.0, low: 6_000.0, high: 7_000.0, is_lower_bound: false };
            let series = SeriesReport {
                name: String::new(),
                measure: SampleUnit::Time,
                trials: 2,
                censored: 0,
                estimates: Vec::new(),
                sorted: Vec::new(),
            };
            series.row(&reported, Some(&estimate), Lang::En)[5].clone()
        };
        assert_eq!(reference(5_200.0), "outside: 25.0 % higher");
        assert_eq!(reference(0.0), "outside: 6.5 ms higher");
    }

    #[test]
    fn columns_align() {
        let rows = [["中位数".to_owned(), "1".to_owned()], ["mean".to_owned(), "2".to_owned()]];
        assert_eq!(align_columns(&rows), "中位数  1\nmean    2\n");
    }
}
