//! Describes the failure of a user's program, with the steps that led to it, for the page and the CLI alike.

use faultscope_sim::Property;
use serde_json::Value;

use crate::analysis::fault_level::describe_failure;
use crate::analysis::shrink::ShrunkRun;
use crate::analysis::verdict::evaluate_property;
use crate::lab::Lab;
use crate::lab::coding_task::{FailureTrace, TracedStep};
use crate::lab::i18n::Lang;
use crate::run::session::{Aliases, Session};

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
        let trace = trace(lab, id, shrunk, lang).unwrap_or_default();
        Self::from_trace(
            describe_failure(lab, id, shrunk, lang),
            trace,
            &Aliases::of_run(lab, &shrunk.run),
            lang,
        )
    }

    fn from_trace(mut message: String, trace: FailureTrace, aliases: &Aliases, lang: Lang) -> Self {
        let FailureTrace { detail, mut steps } = trace;
        if let Some(detail) = detail {
            message = message + if lang == Lang::En { "; " } else { "；" } + &detail;
        }
        for step in &mut steps {
            step.text = aliases.apply(&step.text);
        }
        Self { message: aliases.apply(&message), steps }
    }

    /// Describes the failure of a session's program: a violated invariant, or a liveness property that is unmet at the
    /// last simulated step. Returns `None` if there is no program, or the property has not failed.
    pub fn of_violation(session: &Session, property: &Property, lang: Lang) -> Option<Self> {
        let task = session.variant().coding_task()?;
        let result = Some(evaluate_property(session, property)).filter(|it| it.verdict.is_violated())?;
        let step = result.verdict.step_and_time().map_or(session.len(), |(step, _)| step);
        let message = match result.verdict.evidence() {
            Some(evidence) => session.lab().describe_evidence(property.id, evidence, lang),
            None => result.reason(lang).unwrap_or_default(),
        };
        Some(Self::from_trace(
            message,
            (task.trace_failure)(session.run(), property, step, lang),
            &session.aliases(),
            lang,
        ))
    }

    /// Returns the steps as an array of objects with the keys `step`, `at_us` and `text`.
    pub fn steps_json(&self) -> Value {
        self.steps.iter().map(TracedStep::to_json).collect()
    }
}

fn trace(lab: &'static Lab, id: &str, shrunk: &ShrunkRun, lang: Lang) -> Option<FailureTrace> {
    let (mut session, last) = (Session::at_start(lab, &shrunk.run).ok()?, shrunk.run.cursor?);
    session.play_ahead(u64::MAX, last.saturating_sub(session.len()));
    let state = session.run().state_after(last);
    let property = state.properties.iter().find(|property| property.id == id)?;
    Some((session.variant().coding_task()?.trace_failure)(session.run(), property, last, lang))
}
