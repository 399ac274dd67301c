//! Worker requests that run an experiment in batches of trials.
//!
//! The page [`open`]s an experiment, and then asks to [`run`] some trials at a time. It can ask for the [`result`] so far
//! between any two batches.

use std::cell::RefCell;

use faultscope_framework::analysis::experiment::{ExperimentRun, chart};
use faultscope_lab::experiment::TrialSample;
use faultscope_lab::i18n::Lang;
use faultscope_scene::{ColorToken, SvgOptions, Theme, svg};
use serde_json::{Value, json};

use crate::worker::request::ExperimentOptions;

thread_local! {
    static EXPERIMENT: RefCell<Option<ActiveExperiment>> = const { RefCell::new(None) };
}

/// The maximum number of trials per request.
const MAX_TRIALS: u64 = 1_000_000;
/// The maximum chart width, in pixels.
const MAX_CHART_WIDTH: u64 = 4_000;

/// An experiment in progress and its samples so far.
struct ActiveExperiment {
    experiment: ExperimentRun,
    samples: Vec<TrialSample>,
    completed: u64,
}

pub(super) fn run(trials: u64) -> Result<Value, String> {
    with_experiment(|active| {
        active.run_trials(trials.min(MAX_TRIALS));
        active.progress()
    })
}

pub(super) fn result(lang: Lang, width_px: u64) -> Result<Value, String> {
    with_experiment(|active| active.result(lang, width_px.min(MAX_CHART_WIDTH) as f64))
}

pub(super) fn open(options: &ExperimentOptions) -> Result<Value, String> {
    let ExperimentOptions { id, trials, seed, settings, lang, .. } = options;
    let experiment = faultscope_catalogue::open_experiment(id, settings, Some(*trials), *seed)
        .map_err(|error| error.message(*lang))?;
    let samples = vec![TrialSample::Discarded; experiment.total_trials() as usize];
    let active = ActiveExperiment { experiment, samples, completed: 0 };
    let response = active.progress();
    EXPERIMENT.set(Some(active));
    Ok(response)
}

fn with_experiment(run: impl FnOnce(&mut ActiveExperiment) -> Value) -> Result<Value, String> {
    EXPERIMENT.with_borrow_mut(|experiment| {
        experiment.as_mut().map(run).ok_or_else(|| "no experiment is open".to_owned())
    })
}

impl ActiveExperiment {
    /// Runs more trials, round-robin so that all series grow evenly.
    fn run_trials(&mut self, trials: u64) {
        let series_count = self.experiment.series().len() as u64;
        let last = self.experiment.total_trials().min(self.completed.saturating_add(trials));
        for index in self.completed..last {
            let series = index % series_count;
            let trial_in_series = index / series_count;
            // Trials are numbered series by series.
            let number = series * self.experiment.trials + trial_in_series;
            self.samples[number as usize] = self.experiment.trial(number);
        }
        self.completed = last;
    }

    fn progress(&self) -> Value {
        json!({"completed": self.completed, "total": self.experiment.total_trials()})
    }

    fn result(&self, lang: Lang, width: f64) -> Value {
        let report = self.experiment.report(&self.samples);
        let options = SvgOptions {
            background: Some(ColorToken::Sheet),
            use_css_variables: true,
            id_prefix: "experiment-",
            language: lang.code(),
        };
        json!({
            "rows": report.rows(lang),
            "summary": report.summary(lang),
            "censoring_note": report.censoring_note(lang),
            "chart": svg(&chart(&report, lang, width), Theme::Light, &options),
        })
    }
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::experiments;

    use super::*;

    fn options() -> ExperimentOptions {
        let (lab, experiment) = experiments().next().unwrap();
        ExperimentOptions {
            lab: lab.id.to_owned(),
            id: experiment.id.to_owned(),
            trials: 3,
            seed: 1,
            settings: Vec::new(),
            lang: Lang::Zh,
        }
    }

    #[test]
    fn batched_trials_match_single_pass() {
        let opened = open(&options()).unwrap();
        let total = opened["total"].as_u64().unwrap();
        assert_eq!(opened["completed"], 0);
        assert!(result(Lang::En, 400).unwrap()["chart"].as_str().unwrap().starts_with("<svg"));
        assert_eq!(run(2).unwrap()["completed"], 2);
        assert_eq!(run(1_000).unwrap()["completed"], total);
        let response = result(Lang::Zh, 400).unwrap();
        // Running the trials in batches must give the same result as running them at once.
        let experiment = faultscope_catalogue::open_experiment(&options().id, &[], Some(3), 1).unwrap();
        let samples: Vec<TrialSample> = (0..total).map(|number| experiment.trial(number)).collect();
        assert_eq!(response["rows"], json!(experiment.report(&samples).rows(Lang::Zh)));
    }

    #[test]
    fn invalid_requests_are_rejected() {
        assert!(
            open(&ExperimentOptions { id: "nowhere".to_owned(), ..options() })
                .unwrap_err()
                .contains("nowhere")
        );
        let settings = vec![("nothing".to_owned(), "1".to_owned())];
        assert!(open(&ExperimentOptions { settings, ..options() }).unwrap_err().contains("没有名为"));
    }
}
