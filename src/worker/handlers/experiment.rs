//! Worker requests that run an experiment in batches of trials.
//!
//! - `experiment open LAB:ID TRIALS SEED [KEY=VALUE]…` starts an experiment, replacing any other. `lang=en`
//!   or `lang=zh` selects the language of errors.
//! - `experiment run TRIALS` runs that many more trials, round-robin across the series.
//! - `experiment result LANG WIDTH` returns the results so far as table rows and a chart.
//!
//! The first two return the number of completed trials and the total.

use std::cell::RefCell;

use faultscope_framework::analysis::experiment::{ExperimentRun, chart};
use faultscope_framework::lab::experiment::Sample;
use faultscope_framework::lab::i18n::Lang;
use faultscope_scene::{ColorToken, SvgOptions, Theme, svg};
use serde_json::{Value, json};

thread_local! {
    static STUDY: RefCell<Option<ActiveStudy>> = const { RefCell::new(None) };
}

/// The maximum number of trials per request.
const MAX_TRIALS: u64 = 1_000_000;
/// The maximum chart width, in pixels.
const MAX_CHART_WIDTH: u64 = 4_000;

/// A study in progress and its samples so far.
struct ActiveStudy {
    study: ExperimentRun,
    samples: Vec<Sample>,
    completed: u64,
}

/// Handles an experiment request, given the arguments after the first word.
pub(super) fn handle_request(args: &[&str]) -> Result<String, String> {
    match *args {
        ["open", id, trials, seed, ref settings @ ..] => open(id, trials, seed, settings),
        ["run", trials] => {
            let trials = super::parse_number("trials", trials)?.min(MAX_TRIALS);
            with_study(|active| {
                active.run_trials(trials);
                active.progress().to_string()
            })
        }
        ["result", lang, width] => {
            let (lang, width) = (parse_lang(lang)?, super::parse_number("width", width)?);
            with_study(|active| active.result(lang, width.min(MAX_CHART_WIDTH) as f64).to_string())
        }
        _ => Err("experiment: expected open, run or result".to_owned()),
    }
}

fn open(id: &str, trials: &str, seed: &str, settings: &[&str]) -> Result<String, String> {
    let mut pairs = Vec::new();
    let mut lang = Lang::En;
    for arg in settings {
        match arg.split_once('=') {
            Some(("lang", code)) => lang = parse_lang(code)?,
            Some((key, value)) => pairs.push((key.to_owned(), value.to_owned())),
            None => return Err(format!("`{arg}` is not KEY=VALUE")),
        }
    }
    let (trials, seed) = (super::parse_number("trials", trials)?, super::parse_number("seed", seed)?);
    let (_, id) = id.split_once(':').ok_or_else(|| format!("`{id}` is not LAB:ID"))?;
    let study = faultscope_labs::catalogue::open_experiment(id, &pairs, Some(trials), seed)
        .map_err(|error| error.message(lang))?;
    let samples = vec![Sample::Discarded; study.total_trials() as usize];
    let active = ActiveStudy { study, samples, completed: 0 };
    let response = active.progress().to_string();
    STUDY.set(Some(active));
    Ok(response)
}

fn parse_lang(code: &str) -> Result<Lang, String> {
    let lang = Lang::ALL.into_iter().find(|known| known.code() == code);
    lang.ok_or_else(|| format!("unknown language `{code}`"))
}

fn with_study(run: impl FnOnce(&mut ActiveStudy) -> String) -> Result<String, String> {
    STUDY.with_borrow_mut(|study| study.as_mut().map(run).ok_or_else(|| "no experiment is open".to_owned()))
}

impl ActiveStudy {
    /// Runs more trials, round-robin so that all series grow evenly.
    fn run_trials(&mut self, trials: u64) {
        let series_count = self.study.series().len() as u64;
        let last = self.study.total_trials().min(self.completed.saturating_add(trials));
        for index in self.completed..last {
            let number = index % series_count * self.study.trials + index / series_count;
            self.samples[number as usize] = self.study.trial(number);
        }
        self.completed = last;
    }

    fn progress(&self) -> Value {
        json!({"played": self.completed, "of": self.study.total_trials()})
    }

    fn result(&self, lang: Lang, width: f64) -> Value {
        let report = self.study.report(&self.samples);
        let options = SvgOptions {
            background: Some(ColorToken::Sheet),
            use_css_variables: true,
            id_prefix: "experiment-",
            language: lang.code(),
        };
        json!({
            "rows": report.rows(lang),
            "remark": report.censoring_note(lang),
            "chart": svg(&chart(&report, lang, width), Theme::Light, &options),
        })
    }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::catalogue::experiments;

    use super::*;

    fn send(request: &str) -> Result<Value, String> {
        let args: Vec<&str> = request.split_whitespace().collect();
        handle_request(&args).map(|response| serde_json::from_str(&response).unwrap())
    }

    #[test]
    fn batched_trials_match_single_pass() {
        let (lab, experiment) = experiments().next().unwrap();
        let opened = send(&format!("open {}:{} 3 1", lab.id, experiment.id)).unwrap();
        let total = opened["of"].as_u64().unwrap();
        assert_eq!(opened["played"], 0);
        assert!(send("result en 400").unwrap()["chart"].as_str().unwrap().starts_with("<svg"));
        assert_eq!(send("run 2").unwrap()["played"], 2);
        assert_eq!(send("run 1000").unwrap()["played"], total);
        let response = send("result zh 400").unwrap();
        // Running the trials in batches must give the same result as running them at once.
        let study = faultscope_labs::catalogue::open_experiment(experiment.id, &[], Some(3), 1).unwrap();
        let samples: Vec<Sample> = (0..total).map(|number| study.trial(number)).collect();
        assert_eq!(response["rows"], json!(study.report(&samples).rows(Lang::Zh)));
    }

    #[test]
    fn invalid_requests_are_rejected() {
        let error_for = |request: &str| send(request).unwrap_err();
        assert!(error_for("open nowhere 3 1").contains("LAB:ID"));
        assert!(error_for("open raft:nowhere 3 1").contains("nowhere"));
        let (_, experiment) = experiments().next().unwrap();
        assert!(error_for(&format!("open :{} 3 1 nothing=1 lang=zh", experiment.id)).contains("没有名为"));
        assert!(error_for(&format!("open :{} x 1", experiment.id)).contains("not a number"));
        assert!(error_for("result xx 3").contains("unknown language"));
        assert!(error_for("dance").contains("expected open"));
    }
}
