//! `faultscope experiment`: reproduces a paper's figure or a formula over many runs.

use faultscope_catalogue::{experiment, experiments};
use faultscope_framework::analysis::experiment::{ExperimentError, ExperimentRun, chart};
use faultscope_lab::experiment::TrialSample;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::{SEED_KEY, TRIALS_KEY};
use faultscope_lesson::language::settings::find_setting;
use faultscope_scene::{ColorToken, SvgOptions, svg};
use rayon::iter::{IntoParallelIterator, ParallelIterator};

use crate::arguments::{ExperimentArgs, ExperimentFormat, parse_settings};
use crate::prelude::*;
use crate::{progress, settings};

/// Width of a chart in pixels.
const CHART_WIDTH: f64 = 760.0;

/// Runs an experiment and prints its report, or lists the experiments if none is named.
pub(crate) fn execute(args: &ExperimentArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lang = Lang::from(args.lang);
    let invalid = |error: ExperimentError| CliError::Input(error.message(lang));
    let Some(name) = &args.name else {
        list(lang, out)?;
        return Ok(CliOutcome::Passed);
    };
    let (given, schema) =
        (parse_settings(&args.set)?, experiment(name).map_or_else(Vec::new, |it| (it.settings)()));
    let (mut pairs, mut trials, mut seed) = (Vec::new(), args.trials, args.seed);
    for (key, value) in &given {
        match find_setting(&schema, None, key) {
            None if key == SEED_KEY => seed = settings::parse_number(key, value)?,
            None if key == TRIALS_KEY => trials = Some(settings::parse_number(key, value)?),
            setting => settings::push_pair(&mut pairs, setting, (key, value))?,
        }
    }
    let suggestion = suggest_setting(name, &given);
    let experiment_run =
        faultscope_catalogue::open_experiment(name, &pairs, trials, seed).map_err(|error| {
            match &suggestion {
                // An out-of-range error already includes its own suggestion.
                Some(suggestion) if !matches!(error, ExperimentError::Setting(OpenError::BadSetting(..))) => {
                    CliError::Input(format!("{}; did you mean --set {suggestion}?", error.message(lang)))
                }
                _ => invalid(error),
            }
        })?;
    if let Some(suggestion) = suggestion {
        eprintln!(
            "faultscope: a time without a unit is in microseconds; for milliseconds, use --set {suggestion}"
        );
    }
    let report = experiment_run.report(&run_trials(&experiment_run));
    match args.format {
        ExperimentFormat::Table => out.write_all(report.table(lang).as_bytes())?,
        ExperimentFormat::Json => writeln!(out, "{}", report.json())?,
        ExperimentFormat::Csv => out.write_all(report.csv().as_bytes())?,
        ExperimentFormat::Svg => {
            let options = SvgOptions {
                background: Some(ColorToken::Sheet),
                language: lang.code(),
                ..SvgOptions::default()
            };
            writeln!(out, "{}", svg(&chart(&report, lang, CHART_WIDTH), args.theme.into(), &options))?;
        }
    }
    Ok(CliOutcome::Passed)
}

fn list(lang: Lang, out: &mut dyn Write) -> Result<(), CliError> {
    for (lab, experiment) in experiments() {
        writeln!(out, "{}  [{}]  {}", experiment.id, lab.id, experiment.question.get(lang))?;
        for setting in (experiment.settings)() {
            let (value, expected) = (setting.default_value(), setting.expected(lang));
            writeln!(out, "  --set {}={value}  ({expected})  {}", setting.key, setting.title.get(lang))?;
        }
    }
    Ok(())
}

/// Suggests a correction for the first setting with an implausible value.
fn suggest_setting(name: &str, pairs: &[(String, String)]) -> Option<String> {
    let settings = (experiment(name)?.settings)();
    pairs.iter().filter(|(_, value)| !value.ends_with('s')).find_map(|(key, value)| {
        let setting = settings.iter().find(|setting| setting.key == key)?;
        Some(format!("{key}={}", setting.suggestion(value)?))
    })
}

/// Runs all trials in parallel and returns their samples in order.
fn run_trials(experiment_run: &ExperimentRun) -> Vec<TrialSample> {
    let bar = progress::bar(experiment_run.total_trials(), experiment_run.experiment.id);
    let samples = (0..experiment_run.total_trials()).into_par_iter().map(|number| {
        let sample = experiment_run.trial(number);
        bar.inc(1);
        sample
    });
    let samples = samples.collect();
    bar.finish_and_clear();
    samples
}
