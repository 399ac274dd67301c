//! Verifies *Why?* explanations: removing any reported cause and replaying the run from its spec prevents the
//! violation.

use faultscope_framework::analysis::explain::{
    Cause, CauseSearch, CounterfactualEdit, DELAY_WINDOW_US, MAX_CAUSES, MAX_REPLAYS,
};
use faultscope_framework::analysis::verdict;
use faultscope_framework::analysis::verdict::PropertyVerdict;

use crate::lesson_runs::{played_runs, run_specs};
use crate::prelude::*;

/// Returns the edit and English description of every factor in the explanation of a run.
pub fn factors(lab: &'static Lab, spec: &str, id: &str) -> Vec<(CounterfactualEdit, String)> {
    let mut search = CauseSearch::new(&play_spec(lab, spec), id).expect("the property should be violated");
    let causes = search.run(MAX_REPLAYS).expect("the search should finish").causes.clone();
    let describe = |cause: &Cause| {
        assert_cause_is_minimal(lab, &search, cause);
        let text = search.describe_cause(cause, Lang::En.into());
        cause.factors.iter().map(|factor| (factor.change.clone(), text.clone())).collect::<Vec<_>>()
    };
    causes.iter().flat_map(describe).collect()
}

pub fn reported_causes_are_necessary_and_minimal(lab: &'static Lab) {
    for variant in variants(lab) {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        let mut runs = played_lessons(lab, variant);
        runs.push(play_spec(lab, broken_by));
        let mut explained = 0;
        for session in &runs {
            for property in session.properties() {
                explained += usize::from(explain(lab, session, property.id));
            }
        }
        assert!(explained > 0, "{}: no violation was explained", qualified_name(lab, variant));
    }
}

/// Plays each run of a variant in the lab's lessons to its end.
fn played_lessons(lab: &'static Lab, variant: &dyn Variant) -> Vec<Session> {
    let id = variant.info().id;
    let has_variant = |text: &&str| run_specs(text).iter().any(|run| run.variant == id);
    let texts = lab.lessons.iter().map(|source| source.text).filter(has_variant);
    texts
        .flat_map(|text| played_runs(lab, text))
        .filter(|session| session.variant().info().id == id)
        .collect()
}

fn play_spec(lab: &'static Lab, spec: &str) -> Session {
    let mut session = open_link(lab, spec).expect("the run spec should open");
    let last_us = session.run().actions().last().map_or(0, |scheduled| scheduled.time.at_us);
    session.play_ahead(last_us + 10_000_000, 500_000);
    session
}

/// Explains a violation and verifies each cause. Returns whether any cause was found.
fn explain(lab: &'static Lab, session: &Session, id: &str) -> bool {
    let Some(mut search) = CauseSearch::new(session, id) else { return false };
    let explanation = search.run(MAX_REPLAYS).expect("the search should finish").clone();
    assert!(!search.describe_violation(Lang::En.into()).is_empty(), "{} {id}", session.spec());
    assert!(explanation.causes.len() <= MAX_CAUSES);
    for cause in &explanation.causes {
        for lang in Lang::ALL {
            let description = search.describe_cause(cause, lang.into());
            assert!(!description.is_empty() && !description.contains(['{', '}']), "{description:?}");
        }
        assert_cause_is_minimal(lab, &search, cause);
    }
    !explanation.causes.is_empty()
}

/// Asserts that removing the whole cause prevents the violation, and that removing only part of it does not.
fn assert_cause_is_minimal(lab: &'static Lab, search: &CauseSearch, cause: &Cause) {
    let id = search.property();
    let without = search.counterfactual(cause).expect("the cause should be removable");
    let outcome = replay_verdict(lab, &without, search);
    assert!(!outcome.is_violated(), "{id} is still violated without the cause: #{without}: {outcome:?}");
    if cause.factors.len() > 1 {
        for omitted in 0..cause.factors.len() {
            let mut subset = cause.clone();
            subset.factors.remove(omitted);
            let spec = search.counterfactual(&subset).expect("the partial cause should be removable");
            assert!(
                replay_verdict(lab, &spec, search).is_violated(),
                "{id}: the cause is not minimal: #{spec}"
            );
        }
    }
}

/// Replays a run spec and returns the property's verdict a while after the original violation, so that a delayed
/// violation counts too.
fn replay_verdict(lab: &'static Lab, spec: &RunSpec, search: &CauseSearch) -> PropertyVerdict {
    let violation = search.verdict().step_and_time();
    let until_us = violation.map_or(search.session().end_us(), |(_, at_us)| at_us + DELAY_WINDOW_US);
    let mut session = open_link(lab, &spec.to_string()).unwrap_or_else(|error| panic!("#{spec}: {error:?}"));
    session.play_ahead(until_us, 500_000);
    let property = session.properties().iter().find(|property| property.id == search.property());
    let property = property.expect("the property should exist");
    // Opening the spec may have played past that time.
    match verdict::for_session(&session, property) {
        PropertyVerdict::Violated { at_us, .. } if at_us > until_us => PropertyVerdict::Held,
        outcome => outcome,
    }
}
