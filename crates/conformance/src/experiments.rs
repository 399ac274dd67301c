//! Tests that every experiment runs, renders in every language and rejects invalid input.

use faultscope_framework::analysis::experiment::{ExperimentError, chart};
use faultscope_framework::lab::experiment::TrialSample;
use faultscope_labs::catalogue::{experiment, experiments, open_experiment};
use faultscope_scene::{out_of_view, overlaps};

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    once!(experiments_have_unique_ids_and_translations),
    per_lab!(every_experiment_runs_and_renders),
    per_lab!(setting_bounds_run_or_are_rejected),
    once!(shared_trial_series_sum_to_total),
    once!(invalid_input_is_named_in_error),
];

fn experiments_have_unique_ids_and_translations() {
    let mut ids: Vec<&str> = experiments().map(|(_, experiment)| experiment.id).collect();
    ids.sort_unstable();
    let total = ids.len();
    ids.dedup();
    assert!(total > 0 && ids.len() == total, "{ids:?}");
    for (_, experiment) in experiments() {
        for lang in Lang::ALL {
            let texts = [experiment.title, experiment.question, experiment.method, experiment.source];
            assert!(texts.iter().all(|text| !text.get(lang).is_empty()), "{}", experiment.id);
        }
    }
}

fn every_experiment_runs_and_renders(lab: &'static Lab) {
    for experiment in lab.experiments {
        let run = open_experiment(experiment.id, &[], Some(2), 1).expect("the experiment should open");
        let samples: Vec<TrialSample> = (0..run.total_trials()).map(|number| run.trial(number)).collect();
        assert!(!run.series().is_empty(), "{}", experiment.id);
        assert!(samples.iter().all(|sample| *sample != TrialSample::Discarded), "{}", experiment.id);
        assert_eq!(samples[0], run.trial(0), "{}: a trial should be determined by its seed", experiment.id);
        let report = run.report(&samples);
        for lang in Lang::ALL {
            let table = report.table(lang);
            assert!(run.series().iter().all(|series| table.contains(&series.name)), "{table}");
            let scene = chart(&report, lang, 720.0);
            let layout_errors = (overlaps(&scene), out_of_view(&scene));
            assert!(
                layout_errors.0.is_empty() && layout_errors.1.is_empty(),
                "{}: {layout_errors:?}",
                experiment.id
            );
        }
        let json = report.json();
        assert_eq!(json["lines"].as_array().map(Vec::len), Some(run.series().len()));
        assert!(report.csv().lines().count() > run.series().len());
    }
}

/// Each bound of a setting is either accepted by the underlying variant or rejected with a reason.
fn setting_bounds_run_or_are_rejected(lab: &'static Lab) {
    for experiment in lab.experiments {
        for setting in (experiment.settings)() {
            let bounds = match setting.kind {
                SettingKind::Number { min, max, .. } => [min.to_string(), max.to_string()],
                SettingKind::Range { min, max, .. } => [format!("{min}-{min}"), format!("{max}-{max}")],
                SettingKind::Choice { .. }
                | SettingKind::Rules { .. }
                | SettingKind::FreeText { .. }
                | SettingKind::Code => {
                    continue;
                }
            };
            for bound in bounds {
                let overrides = [(setting.key.to_owned(), bound)];
                match open_experiment(experiment.id, &overrides, Some(2), 1) {
                    Ok(run) => {
                        assert_ne!(run.trial(0), TrialSample::Discarded, "{} {overrides:?}", experiment.id);
                    }
                    Err(error) => {
                        assert!(matches!(error, ExperimentError::IncompatibleSettings(_)), "{error}");
                    }
                }
            }
        }
    }
}

/// Series that share trials are components of a total, which is the last series.
fn shared_trial_series_sum_to_total() {
    let shared: Vec<&str> = experiments()
        .filter(|(_, experiment)| experiment.shares_trials)
        .map(|(_, experiment)| experiment.id)
        .collect();
    assert_eq!(shared, ["failover-rto", "incident-stages"]);
    for id in shared {
        let run = open_experiment(id, &[], Some(8), 2).expect("the experiment should open");
        let samples: Vec<TrialSample> = (0..run.total_trials()).map(|number| run.trial(number)).collect();
        let totals: Vec<f64> = samples
            .chunks(8)
            .map(|samples| samples.iter().filter_map(|sample| sample.lower_bound()).sum())
            .collect();
        let (sum, parts) = totals.split_last().expect("there should be a series");
        assert_eq!(parts.iter().sum::<f64>(), *sum, "{id}");
    }
}

fn invalid_input_is_named_in_error() {
    let id = experiments().next().expect("there should be an experiment").1.id;
    let error_for = |id: &str, overrides: &[(&str, &str)], trials| {
        let overrides: Vec<(String, String)> =
            overrides.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        open_experiment(id, &overrides, trials, 1)
            .err()
            .map(|error| error.message(Lang::En))
            .unwrap_or_default()
    };
    assert!(error_for("nowhere", &[], None).contains("unknown experiment “nowhere”"));
    assert!(error_for(id, &[("nothing", "1")], None).contains("unknown setting “nothing”"));
    assert!(error_for(id, &[], Some(0)).contains("trials"));
    let setting = &(experiment(id).expect("the experiment should exist").settings)()[0];
    assert!(error_for(id, &[(setting.key, "?")], None).contains("=?: expected"));
    // A common mistake is to give milliseconds without a unit.
    let milliseconds = [("election_timeout_us", "150-300")];
    for id in ["raft-downtime", "raft-wan"] {
        let message = error_for(id, &milliseconds, None);
        assert!(message.contains("did you mean “election_timeout_us=150ms-300ms”?"), "{message}");
    }
}
