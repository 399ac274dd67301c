//! Tests that every experiment runs, renders in every language and rejects invalid input.

use faultscope_framework::analysis::experiment::{ExperimentError, ExperimentRun, chart};
use faultscope_lab::experiment::TrialSample;
use faultscope_scene::{out_of_view, overlaps};

use crate::prelude::*;

pub fn every_experiment_runs_and_renders(lab: &'static Lab) {
    for experiment in lab.experiments {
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
pub fn setting_bounds_run_or_are_rejected(lab: &'static Lab) {
    for experiment in lab.experiments {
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
