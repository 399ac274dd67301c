//! The form that configures an experiment.

use faultscope_lab::experiment::Experiment;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::Settings;

use crate::strings;
use crate::worker::request::{ExperimentOptions, Request};

/// The values of the experiment form.
#[derive(Clone, Debug, PartialEq)]
pub struct ExperimentForm {
    /// The experiment's settings.
    pub settings: Settings,
    /// The number of trials, as typed.
    pub trials: String,
    /// The seed, as typed.
    pub seed: String,
}

impl ExperimentForm {
    /// Creates the form with an experiment's defaults.
    pub fn new(experiment: &Experiment) -> Self {
        Self {
            settings: Settings::defaults(&(experiment.settings)()),
            trials: experiment.trials.to_string(),
            seed: "1".to_owned(),
        }
    }

    /// Builds the worker request that starts the experiment, or an error that names the invalid field.
    pub fn open_request(&self, lab: &str, experiment: &Experiment, lang: Lang) -> Result<Request, String> {
        let number = |label: &str, text: &str| {
            let digits: String = text.split_whitespace().collect();
            digits.parse().map_err(|_| format!("{label}: {}", strings::EXPECTED_SEED.get(lang)))
        };
        let mut settings = Vec::new();
        for setting in (experiment.settings)() {
            if let Some(value) = self.settings.get(setting.key) {
                settings.push((setting.key.to_owned(), value.to_string()));
            }
        }
        Ok(Request::OpenExperiment(ExperimentOptions {
            lab: lab.to_owned(),
            id: experiment.id.to_owned(),
            trials: number(strings::TRIALS.get(lang), &self.trials)?,
            seed: number(strings::SEED.get(lang), &self.seed)?,
            settings,
            lang,
        }))
    }
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::experiments;

    use super::*;

    #[test]
    fn worker_accepts_request_of_every_form() {
        for (lab, experiment) in experiments() {
            let form = ExperimentForm { trials: " 2".to_owned(), ..ExperimentForm::new(experiment) };
            let response = crate::worker::handlers::handle_request(
                form.open_request(lab.id, experiment, Lang::Zh).unwrap(),
            )
            .unwrap();
            assert!(response.starts_with('{'), "{response}");
            let empty = ExperimentForm { trials: String::new(), ..form };
            assert!(empty.open_request(lab.id, experiment, Lang::En).is_err());
        }
    }
}
