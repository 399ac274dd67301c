//! Verifies *Why?* explanations: removing any reported cause and replaying the run from its spec prevents the
//! violation.

use faultscope_framework::analysis::explain::{
    Cause, CauseSearch, CounterfactualEdit, DELAY_WINDOW_US, MAX_CAUSES, MAX_REPLAYS,
};
use faultscope_framework::analysis::verdict;
use faultscope_framework::analysis::verdict::PropertyVerdict;

use crate::lesson_runs::{played_runs, run_specs};
use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(reported_causes_are_necessary_and_minimal),
    once!(event_that_only_shifts_the_violation_is_no_cause),
    once!(message_that_is_retried_is_no_cause),
    once!(deciding_setting_is_named_beside_the_fault),
    once!(suggested_variant_has_the_rule_and_tolerates_the_faults),
];

/// Returns the edit and English description of every factor in the explanation of a run.
fn factors(spec: &str, id: &str) -> Vec<(CounterfactualEdit, String)> {
    let mut search = CauseSearch::new(&play_spec(spec), id).expect("the property should be violated");
    let causes = search.run(MAX_REPLAYS).expect("the search should finish").causes.clone();
    let describe = |cause: &Cause| {
        assert_cause_is_minimal(&search, cause);
        let text = search.describe_cause(cause, Lang::En);
        cause.factors.iter().map(|factor| (factor.change.clone(), text.clone())).collect::<Vec<_>>()
    };
    causes.iter().flat_map(describe).collect()
}

/// Without a consumer's join at 10 ms, the same write is lost 0.5 ms later, so the join is not a cause.
fn event_that_only_shifts_the_violation_is_no_cause() {
    let factors = factors("queue:acks-1;r1;s11;@900000cut.n2_n4_c1_c2.n1_n3", "committed-kept");
    assert!(
        factors.iter().any(|(change, _)| matches!(change, CounterfactualEdit::RemoveAction(_))),
        "{factors:#?}"
    );
    assert!(!factors.iter().any(|(_, text)| text.contains("Join")), "{factors:#?}");
}

/// Each is sent again, and the same violation follows 0.6 to 0.8 s later.
fn message_that_is_retried_is_no_cause() {
    for (spec, id, message) in [
        ("ring:mod-n;r1;s2", "one-owner", "JoinRequest"),
        ("detector:tcp-check;r1;s1;@1182000do.n3.hang", "completeness", "“SYN”"),
    ] {
        let factors = factors(spec, id);
        assert!(
            !factors.is_empty() && !factors.iter().any(|(_, text)| text.contains(message)),
            "{factors:#?}"
        );
    }
}

fn deciding_setting_is_named_beside_the_fault() {
    let spec = "lock:ttl-fenced;r1;s13;fsync=everysec;@225021crash.n2.1;@958288restart.n2";
    let factors = factors(spec, "tokens-rise");
    assert!(
        factors.iter().any(|(change, _)| *change == CounterfactualEdit::ResetSetting("fsync".into())),
        "{factors:#?}"
    );
    assert!(factors.iter().any(|(_, text)| text.starts_with("n2 crashes")), "{factors:#?}");
}

fn suggested_variant_has_the_rule_and_tolerates_the_faults() {
    let suggestion = |spec, id| {
        factors(spec, id).into_iter().find_map(|(change, text)| match change {
            CounterfactualEdit::SwitchVariant(variant) => Some((variant, text.contains("has the rule"))),
            _ => None,
        })
    };
    // The orchestrated saga survives this run too, and has the same settings, but it has no outbox.
    assert_eq!(
        suggestion("saga:dual-write;r1;s1;@500000cut.n3;@700000heal", "order-ends"),
        Some(("choreographed", true))
    );
    // The ring assumes that no node crashes, and no correct variant draws random numbers.
    let restart =
        suggestion("election:unique-max;r1;s7;@400000crash.n2;@400001restart.n2", "one-leader-an-epoch");
    assert!(restart.is_some_and(|(variant, has_rule)| variant != "ring" && !has_rule), "{restart:?}");
}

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

/// Replays a run spec and returns the property's verdict a while after the original violation, so that a delayed
/// violation counts too.
fn replay_verdict(spec: &RunSpec, search: &CauseSearch) -> PropertyVerdict {
    let violation = search.verdict().step_and_time();
    let until_us = violation.map_or(search.session().end_us(), |(_, at_us)| at_us + DELAY_WINDOW_US);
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
