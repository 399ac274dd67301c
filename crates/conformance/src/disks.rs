//! Tests that monitors see as much when writes take no time. Such a run has no step that completes a forced write.

use faultscope_framework::analysis::verdict;
use faultscope_lab::schema::engine;
use faultscope_sim::PropertyKind;

use crate::prelude::*;

/// Returns `trial` with forced writes that take `disk_us`.
fn with_disk_us(mut trial: Trial, disk_us: u64) -> Trial {
    trial.settings.set(engine::DISK_US.key, SettingValue::Range(disk_us, disk_us));
    trial
}

/// A property that is checked at the default settings is also checked with `disk_us=0-0`, and a correct variant
/// keeps it.
pub fn instant_writes_hide_no_property(lab: &'static Lab) {
    let mut problems = Vec::new();
    for variant in variants(lab) {
        let usual = Trial { faults: FaultPlan::None, ..trial(lab, variant, 1, by_tier(4, 20) * 1_000_000) };
        let instant = with_disk_us(usual.clone(), 0).evaluate();
        let is_correct = variant.info().correctness == Correctness::Correct;
        for (usual, result) in usual.evaluate().properties.iter().zip(&instant.properties) {
            if usual.mode != PropertyKind::Sometimes && usual.premises > 0 && result.premises == 0 {
                problems.push(format!("{} is never checked in {}", result.id, instant.run));
            }
            if is_correct && result.is_violated() {
                problems.push(format!("{} is violated in {}", result.id, instant.run));
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Each naive variant is still exposed with `disk_us=0-0`.
///
/// A stored counterexample is timed for its own disk, so it is compared with writes of 1 µs, which have almost the
/// same timing as instant ones. If it no longer fails, random faults must expose the variant instead.
pub fn instant_writes_hide_no_violation(lab: &'static Lab) {
    let mut problems = Vec::new();
    for variant in variants(lab) {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        let (brief, instant) =
            (violated_claims(lab, broken_by, "1-1"), violated_claims(lab, broken_by, "0-0"));
        for id in brief.iter().filter(|id| !instant.contains(id)) {
            problems.push(format!("{id} is violated with disk_us=1-1 but not 0-0: {broken_by}"));
        }
        let is_exposed = |seed| {
            let mixed = Trial { faults: FaultPlan::Mixed(seed), ..trial(lab, variant, seed, 10_000_000) };
            with_disk_us(mixed, 0).with_settling_time().evaluate().violations().next().is_some()
        };
        if brief.is_empty() && instant.is_empty() && !(0..by_tier(100, 400)).any(is_exposed) {
            problems.push(format!("{} is not exposed with disk_us=0-0", qualified_name(lab, variant)));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Returns the claims that the run `link` violates when `disk_us` has the given value.
fn violated_claims(lab: &'static Lab, link: &str, disk_us: &str) -> Vec<&'static str> {
    let mut spec: RunSpec = link.parse().expect("the counterexample should parse");
    spec.settings.retain(|(key, _)| key != engine::DISK_US.key);
    spec.settings.push((engine::DISK_US.key.to_owned(), disk_us.to_owned()));
    spec.cursor = None;
    let mut session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
    let last_us = session.run().actions().last().map_or(0, |scheduled| scheduled.time.at_us);
    session.play_ahead(last_us + 10_000_000, 500_000);
    let results = session.properties().iter().map(|property| verdict::evaluate_property(&session, property));
    results.filter(|result| result.is_claimed && result.is_violated()).map(|result| result.id).collect()
}
