//! Tests of the catalogue's experiments and their errors.

use faultscope_catalogue::{experiment, experiments, experiments_of, open_experiment};
use faultscope_conformance::prelude::*;
use faultscope_framework::analysis::experiment::{ExperimentError, ExperimentRun, chart};
use faultscope_lab::experiment::TrialSample;
use faultscope_scene::{out_of_view, overlaps};

#[test]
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

#[test]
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

/// The page selects an experiment by its index in the lab's list of strings.
#[test]
fn labs_list_exactly_their_experiments() {
    for lab in faultscope_catalogue::all_labs() {
        assert_eq!(
            Vec::from_iter(experiments_of(lab.id).iter().map(|experiment| experiment.id)),
            Vec::from_iter(lab.experiments.iter().map(|strings| strings.id)),
            "{}: `EXPERIMENTS` must follow `experiments.i18n`, and `catalogue!` must name their chunk",
            lab.id
        );
    }
}

#[test]
fn every_experiment_runs_and_renders() {
    for (_, experiment) in experiments() {
        let run = ExperimentRun::open(experiment, &[], Some(2), 1).expect("the experiment should open");
        let samples: Vec<TrialSample> = (0..run.total_trials()).map(|number| run.trial(number)).collect();
        assert!(!run.series().is_empty(), "{}", experiment.id);
        assert!(samples.iter().all(|sample| *sample != TrialSample::Discarded), "{}", experiment.id);
        assert_eq!(samples[0], run.trial(0), "{}: a trial should be determined by its seed", experiment.id);
        let report = run.report(&samples);
        for (lang, width) in Lang::ALL.into_iter().flat_map(|lang| [(lang, 320.0), (lang, 720.0)]) {
            let table = report.table(lang);
            assert!(run.series().iter().all(|series| table.contains(&series.name)), "{table}");
            let scene = chart(&report, lang, width);
            let layout_errors = (overlaps(&scene), out_of_view(&scene));
            assert!(
                layout_errors.0.is_empty() && layout_errors.1.is_empty(),
                "{}: {layout_errors:?}",
                experiment.id
            );
        }
        let json = report.json();
        assert_eq!(json["series"].as_array().map(Vec::len), Some(run.series().len()));
        assert!(report.csv().lines().count() > run.series().len());
    }
}

/// Each bound of a setting is either accepted by the underlying variant or rejected with a reason.
#[test]
fn setting_bounds_run_or_are_rejected() {
    for (_, experiment) in experiments() {
        for setting in (experiment.settings)() {
            let bounds = match setting.kind {
                SettingKind::Number { min, max, .. } => [min.to_string(), max.to_string()],
                SettingKind::Range { min, max, .. } => [format!("{min}-{min}"), format!("{max}-{max}")],
                SettingKind::Choice { .. }
                | SettingKind::Rules { .. }
                | SettingKind::FreeText { .. }
                | SettingKind::Lists
                | SettingKind::Code => {
                    continue;
                }
            };
            for bound in bounds {
                let overrides = [(setting.key.to_owned(), bound)];
                match ExperimentRun::open(experiment, &overrides, Some(2), 1) {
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
