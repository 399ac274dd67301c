//! Describes the failure of a user's program, with the steps that led to it, for the page and the CLI alike.

use faultscope_framework::analysis::explain::trace_failure;
use faultscope_framework::analysis::shrink::ShrunkRun;
use faultscope_framework::analysis::verdict::evaluate_property;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::failure_trace::{FailureTrace, TracedStep};
use faultscope_lab::i18n::Lang;
use faultscope_sim::Property;
use serde_json::Value;

use super::describe_failure;

/// The description of a shrunk failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailureReport {
    /// How the property is violated.
    pub message: String,
    /// The steps that led to the violation, in order.
    pub steps: Vec<TracedStep>,
}

impl FailureReport {
    /// Replays a run that violates the property `id`. There are no steps unless its variant is a coding task.
    pub fn new(lab: &'static Lab, id: &str, shrunk: &ShrunkRun, lang: Lang) -> Self {
        let Ok(mut session) = Session::at_start(lab, &shrunk.run) else {
            return Self { message: describe_failure(lab, id, shrunk, lang), steps: Vec::new() };
        };
        let trace = shrunk.run.cursor.and_then(|last| trace(&mut session, id, last, lang));
        let message = describe_failure(lab, id, shrunk, session.export_wording(lang));
        Self::from_trace(message, trace.unwrap_or_default(), lang)
    }

    fn from_trace(mut message: String, trace: FailureTrace, lang: Lang) -> Self {
        let FailureTrace { detail, steps } = trace;
        if let Some(detail) = detail {
            message = message + if lang == Lang::En { "; " } else { "；" } + &detail;
        }
        Self { message, steps }
    }

    /// Describes the failure of a session's program: a violated invariant, or a liveness property that is unmet at the
    /// last simulated step. Returns `None` if there is no program, or the property has not failed.
    pub fn of_violation(session: &Session, property: &Property, lang: Lang) -> Option<Self> {
        let trace = trace_failure(session, property, lang)?;
        let result = evaluate_property(session, property);
        let wording = session.export_wording(lang);
        let message = match result.verdict.evidence() {
            Some(evidence) => session.lab().describe_evidence(property.id, evidence, wording),
            None => result.reason(wording).unwrap_or_default(),
        };
        Some(Self::from_trace(message, trace, lang))
    }

    /// Returns the steps as an array of objects with the keys `step`, `at_us` and `text`.
    pub fn steps_json(&self) -> Value {
        self.steps.iter().map(TracedStep::to_json).collect()
    }
}

fn trace(session: &mut Session, id: &str, last: u64, lang: Lang) -> Option<FailureTrace> {
    session.play_ahead(u64::MAX, last.saturating_sub(session.len()));
    let state = session.run().state_after(last);
    let property = state.properties.iter().find(|property| property.id == id)?;
    Some((session.variant().coding_task()?.trace_failure)(
        session.run(),
        property,
        last,
        session.export_wording(lang),
    ))
}
