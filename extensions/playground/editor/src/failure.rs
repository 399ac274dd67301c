//! A failure that *Find a bug* has found, and the navigation to the steps that led to it.

use faultscope_controller::intent::Intent;
use faultscope_controller::view::violations;
use faultscope_framework::run::session::Session;
use faultscope_lab::failure_trace::TracedStep;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::FailureReport;
use faultscope_sim::{Property, RunSpec};
use serde_json::Value;

/// The failure of a user's program.
pub struct Failure {
    /// The run, with its cursor at the violation.
    pub run: RunSpec,
    /// How the property is violated.
    pub message: String,
    /// The steps that led to the violation, in order.
    pub steps: Vec<TracedStep>,
    property: String,
}

impl Failure {
    /// Reads the field `failure` of the worker's response. Returns `None` if there was no failure.
    pub fn from_json(json: &Value) -> Option<Self> {
        Some(Self {
            run: json["run"].as_str()?.parse().ok()?,
            message: json["message"].as_str()?.to_owned(),
            steps: json["steps"].as_array()?.iter().filter_map(TracedStep::from_json).collect(),
            property: json["property"].as_str()?.to_owned(),
        })
    }

    /// Returns the earliest violation of an invariant in a binary's run, and its step. A binary's panel has room to
    /// explain one that no search has found, as in a link from the CLI.
    pub fn first_violation(session: &Session) -> Option<(&Property, u64)> {
        session.settings().binary_digest()?;
        violations::first_within(session, 0..=session.len())
    }

    /// Describes the [first violation](Self::first_violation), for which it replays the run.
    pub fn of_session(session: &Session, lang: Lang) -> Option<Self> {
        let (property, step) = Self::first_violation(session)?;
        let FailureReport { message, steps } = FailureReport::of_violation(session, property, lang)?;
        let run = RunSpec { cursor: Some(step), ..session.spec_without_cursor() };
        Some(Self { run, message, steps, property: property.id.to_owned() })
    }

    /// Returns whether a session has the failing run, simulated up to the violation.
    pub fn is_shown(&self, session: &Session) -> bool {
        let shown = session.spec_without_cursor();
        let run = &self.run;
        (shown.seed, shown.manual, &shown.variant) == (run.seed, run.manual, &run.variant)
            && shown.actions == run.actions
            && shown.settings == run.settings
            && run.cursor <= Some(session.len())
    }

    /// Returns the intent that shows a step. Unless the failing run [is shown](Self::is_shown), it is reopened,
    /// because the step's number means nothing in another run.
    pub fn show_step(&self, step: u64, is_shown: bool) -> Intent {
        if is_shown { Intent::SeekStep(step) } else { Intent::ShowRunAt(self.run.to_string(), Some(step)) }
    }

    /// Returns the id of the violated property, if it checks a history.
    pub fn history_property(&self, session: &Session) -> Option<&'static str> {
        let property = session.properties().iter().find(|property| property.id == self.property)?;
        property.history_source().map(|_| property.id)
    }
}
