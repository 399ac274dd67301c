//! Regression tests of verdicts: the runs in `tests/reported_runs.txt`, and a deadlock that short trials missed.

use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_framework::lab::Lab;
use faultscope_framework::lab::i18n::Lang;

use super::harness::{Check, once, per_lab};
use super::trial;

pub(super) const CHECKS: &[Check] =
    &[per_lab!(reported_runs_get_the_right_verdict), once!(short_trials_decide_liveness)];

fn reported_runs_get_the_right_verdict(lab: &'static Lab) {
    let lines = include_str!("../reported_runs.txt").lines().filter(|line| !line.starts_with('#'));
    let mut problems = Vec::new();
    for (expected, spec) in lines.filter_map(|line| line.split_once(' ')) {
        if spec.split(':').next() != Some(lab.id) {
            continue;
        }
        let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        let outside = assumptions::summarize(&assumptions::violations(&session, u64::MAX), Lang::En);
        if expected != "outside" {
            session.advance(15_000_000, 1_000_000);
        }
        let results =
            session.properties().iter().map(|property| verdict::evaluate_property(&session, property));
        let violated: Vec<&str> = results
            .filter(|result| result.is_claimed && result.is_violated())
            .map(|result| result.id)
            .collect();
        let is_right = match expected {
            "holds" => violated.is_empty() && outside.is_none(),
            "outside" => outside.is_some(),
            _ => expected.strip_prefix("violates:").is_some_and(|id| violated.contains(&id)),
        };
        if !is_right {
            problems.push(format!("expected {expected}, but {violated:?} violated and {outside:?}: {spec}"));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// A lock without a lease deadlocks when its holder crashes, however soon after that the trial would end.
fn short_trials_decide_liveness() {
    let lab = faultscope_labs::lab("lock").expect("the catalogue should contain the lock lab");
    let variant = lab.variant("setnx").expect("the lock lab should have a variant without leases");
    let trials = || (0..10).map(|seed| trial(lab, variant, seed, 4_000_000));
    assert!(trials().all(|trial| trial.evaluate().violations().all(|result| result.id != "answered")));
    let results: Vec<_> = trials().map(|trial| trial.with_settling_time().evaluate()).collect();
    assert!(results.iter().any(|result| result.violations().any(|result| result.id == "answered")));
    assert!(
        results.iter().flat_map(|result| &result.properties).all(|result| !result.verdict.is_undecided())
    );
}
