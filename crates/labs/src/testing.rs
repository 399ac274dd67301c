//! Drivers shared by the labs' unit tests.
//!
//! They only run simulations. Each lab's oracle stays in its own tests and shares no logic with its monitors.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::analysis::verdict;
use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::{Lab, Variant};
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_scene::{HitTarget, Shape};
use faultscope_sim::{Property, Run, RunSpec, SimState, Step};
use faultscope_testing::by_tier;

/// Returns `count` seeds for an oracle test, or more in the exhaustive tier. The quick tier uses them all,
/// because the tests also assert that certain violations occur.
pub(crate) fn oracle_seeds(count: u64) -> Range<u64> {
    1_000..1_000 + by_tier(count, count, 100)
}

/// Returns a trial with default settings that uses `seed` for both the run and its faults.
pub(crate) fn random_trial(
    lab: &'static Lab,
    variant: &'static dyn Variant,
    seed: u64,
    until_us: u64,
) -> Trial {
    let settings = Settings::defaults(&variant.settings());
    Trial { lab, variant, settings, seed, faults: FaultPlan::Random(seed), until_us }
}

/// Returns a [`random_trial`] for each of the lab's variants and each of the [`oracle_seeds`].
pub(crate) fn oracle_trials(lab: &'static Lab, seeds: u64, until_us: u64) -> impl Iterator<Item = Trial> {
    lab.variants.iter().flat_map(move |&variant| {
        oracle_seeds(seeds).map(move |seed| random_trial(lab, variant, seed, until_us))
    })
}

/// Simulates a run spec once, passing every step to `observer`.
pub(crate) fn observe(spec: &str, until_us: u64, observer: impl FnMut(&SimState, &Step)) -> Run {
    let spec: RunSpec = spec.parse().expect("the run spec should parse");
    let lab = crate::lab(&spec.lab).expect("the lab should exist");
    let mut run = Session::at_start(lab, &spec).expect("the run spec should open").run().clone();
    run.play_with_observer(until_us, u64::MAX, observer);
    run
}

fn play(spec: &str, seconds: u64) -> Session {
    let mut session = crate::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(seconds * 1_000_000, 500_000);
    session
}

/// Returns the safety properties that a run violates within `seconds`.
pub(crate) fn violated_invariants(spec: &str, seconds: u64) -> Vec<&'static str> {
    let session = play(spec, seconds);
    session
        .properties()
        .iter()
        .filter(|property| property.is_violated())
        .map(|property| property.id)
        .collect()
}

/// Returns the safety and liveness properties that a run violates within `seconds`.
pub(crate) fn violated_properties(spec: &str, seconds: u64) -> Vec<&'static str> {
    let session = play(spec, seconds);
    let is_violated = |property: &&Property| verdict::for_session(&session, property).is_violated();
    session.properties().iter().filter(is_violated).map(|property| property.id).collect()
}

/// Asserts for each `(run spec, flawed variant, property)` that the run violates the property within `seconds`,
/// and violates nothing with the `correct` variant instead.
pub(crate) fn assert_only_flawed_variants_fail(correct: &str, seconds: u64, runs: &[(&str, &str, &str)]) {
    for (spec, flawed, property) in runs {
        let violated = violated_properties(spec, seconds);
        assert!(violated.contains(property), "{spec} violates {violated:?}, not {property}");
        let fixed = spec.replace(flawed, correct);
        assert_eq!(violated_properties(&fixed, seconds), [""; 0], "{fixed}");
    }
}

/// Opens a run spec and plays it until `at_us`.
pub(crate) fn session_at(spec: &str, at_us: u64) -> Session {
    let mut session = crate::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.seek_step(0);
    session.advance(at_us, 500_000);
    session
}

/// Visits a dozen evenly spaced steps up to `until_us`, first in order and then in reverse.
pub(crate) fn visit_forwards_and_backwards(spec: &str, until_us: u64, mut visit: impl FnMut(&Session)) {
    const SAMPLES: u64 = 12;
    let mut session = session_at(spec, until_us);
    let last = session.step();
    for sample in (1..=SAMPLES).chain((1..SAMPLES).rev()) {
        session.seek_step(last * sample / SAMPLES);
        visit(&session);
    }
}

/// Returns the labels that a desktop-sized diagram draws for `owner`. With `None`, returns those of no node.
pub(crate) fn node_labels(session: &Session, owner: impl Into<Option<NodeId>>) -> Vec<String> {
    let target = owner.into().map_or(HitTarget::None, |id| HitTarget::Node(id.code()));
    let now_us = session.now_us();
    let scene =
        render(session, &RenderOptions { width: 1_000.0, height: 560.0, now_us, ..Default::default() });
    let marks = scene.marks().filter(|mark| mark.hit_target == target);
    marks
        .filter_map(|mark| match &mark.shape {
            Shape::Text(text) => Some(text.content.to_string()),
            _ => None,
        })
        .collect()
}

/// Returns whether any of `labels` contains `part`.
pub(crate) fn any_contains(labels: &[String], part: &str) -> bool {
    labels.iter().any(|label| label.contains(part))
}

/// Asserts that the diagram draws `label` for a node.
pub(crate) fn assert_shows(session: &Session, id: NodeId, label: &str) {
    let labels = node_labels(session, id);
    assert!(
        labels.iter().any(|shown| shown == label),
        "{id} lacks {label:?} in {}: {labels:?}",
        session.link()
    );
}
