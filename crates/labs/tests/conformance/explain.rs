//! Verifies *Why?* explanations: removing any reported cause and replaying the run from its spec prevents the
//! violation.

use faultscope_framework::analysis::explain::{Cause, CauseSearch, MAX_CAUSES, MAX_REPLAYS};
use faultscope_framework::analysis::verdict;
use faultscope_framework::analysis::verdict::PropertyVerdict;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::{Correctness, Lab, Variant};
use faultscope_framework::run::lesson::Lesson;
use faultscope_framework::run::session::Session;
use faultscope_sim::RunSpec;

use super::harness::{Check, per_lab};
use super::{qualified_name, variants};

pub(super) const CHECKS: &[Check] = &[per_lab!(reported_causes_are_necessary_and_minimal)];

fn reported_causes_are_necessary_and_minimal(lab: &'static Lab) {
    for variant in variants(lab) {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        let mut runs = played_lessons(lab, variant);
        runs.push(play_spec(broken_by));
        let mut explained = 0;
        for session in &runs {
            for property in session.properties() {
                explained += usize::from(explain(session, property.id));
            }
        }
        assert!(explained > 0, "{}: no violation was explained", qualified_name(lab, variant));
    }
}

/// Plays each of a variant's lessons to its end.
fn played_lessons(lab: &Lab, variant: &dyn Variant) -> Vec<Session> {
    let lessons =
        lab.lessons.iter().map(|source| Lesson::parse(source.text).expect("the lesson should parse"));
    let lessons = lessons.filter(|lesson| lesson.run.variant == variant.info().id);
    let play = |lesson: Lesson| {
        let (mut session, mut player) =
            faultscope_labs::catalogue::start_lesson(&lesson).expect("the lesson's run should open");
        while player.next(&mut session).expect("the lesson step should pass") {}
        session
    };
    lessons.map(play).collect()
}

fn play_spec(spec: &str) -> Session {
    let mut session = faultscope_labs::open(spec).expect("the run spec should open");
    let last_us = session.run().actions().last().map_or(0, |scheduled| scheduled.time.at_us);
    session.play_ahead(last_us + 10_000_000, 500_000);
    session
}

/// Explains a violation and verifies each cause. Returns whether any cause was found.
fn explain(session: &Session, id: &str) -> bool {
    let Some(mut search) = CauseSearch::new(session, id) else { return false };
    let explanation = search.run(MAX_REPLAYS).expect("the search should finish").clone();
    assert!(!search.describe_violation(Lang::En).is_empty(), "{} {id}", session.spec());
    assert!(explanation.causes.len() <= MAX_CAUSES);
    for cause in &explanation.causes {
        for lang in Lang::ALL {
            let description = search.describe_cause(cause, lang);
            assert!(!description.is_empty() && !description.contains(['{', '}']), "{description:?}");
        }
        assert_cause_is_minimal(&search, cause);
    }
    !explanation.causes.is_empty()
}

/// Asserts that removing the whole cause prevents the violation, and that removing only part of it does not.
fn assert_cause_is_minimal(search: &CauseSearch, cause: &Cause) {
    let id = search.property();
    let without = search.counterfactual(cause).expect("the cause should be removable");
    let outcome = replay_verdict(&without, search);
    assert!(!outcome.is_violated(), "{id} is still violated without the cause: #{without}: {outcome:?}");
    if cause.factors.len() > 1 {
        for omitted in 0..cause.factors.len() {
            let mut subset = cause.clone();
            subset.factors.remove(omitted);
            let spec = search.counterfactual(&subset).expect("the partial cause should be removable");
            assert!(replay_verdict(&spec, search).is_violated(), "{id}: the cause is not minimal: #{spec}");
        }
    }
}

/// Replays a run spec and returns the property's verdict at the time of the original violation.
fn replay_verdict(spec: &RunSpec, search: &CauseSearch) -> PropertyVerdict {
    let until_us = search.verdict().step_and_time().map_or(search.session().end_us(), |(_, at_us)| at_us);
    let mut session =
        faultscope_labs::open(&spec.to_string()).unwrap_or_else(|error| panic!("#{spec}: {error:?}"));
    session.play_ahead(until_us, 500_000);
    let property = session.properties().iter().find(|property| property.id == search.property());
    let property = property.expect("the property should exist");
    // Opening the spec may have played past that time.
    match verdict::for_session(&session, property) {
        PropertyVerdict::Violated { at_us, .. } if at_us > until_us => PropertyVerdict::Held,
        outcome => outcome,
    }
}
