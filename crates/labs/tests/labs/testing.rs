//! Drivers shared by the labs' tests.
//!
//! They only run simulations. Each lab's oracle stays in its own tests and shares no logic with its monitors.

use std::collections::BTreeSet;
use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::analysis::verdict;
use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::cli_tool::ToolError;
use faultscope_framework::lab::config_builder::parse_settings;
use faultscope_framework::lab::experiment::{ProductPreset, TrialSeries};
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::{Correctness, Lab, Variant};
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_scene::{HitTarget, Scene, Shape};
use faultscope_sim::{Property, Run, RunSpec, SimState, Step};
use faultscope_testing::by_tier;

/// Returns the run spec that breaks a naive variant.
pub(crate) fn counterexample(lab: &Lab, variant: &str) -> &'static str {
    match lab.variant(variant).map(|variant| variant.info().correctness) {
        Some(Correctness::Naive { broken_by, .. }) => broken_by,
        _ => panic!("{}:{variant} should be a naive variant", lab.id),
    }
}

/// Returns the seeds of an oracle test, given their number in the quick and full tiers. Many of these tests also
/// assert that certain violations occur, which limits how few seeds the quick tier can use.
pub(crate) fn oracle_seeds(quick: u64, full: u64) -> Range<u64> {
    1_000..1_000 + by_tier(quick, full, 100)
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

/// Returns a [`random_trial`] for each of the lab's variants and each of the seeds.
pub(crate) fn oracle_trials(
    lab: &'static Lab,
    seeds: Range<u64>,
    until_us: u64,
) -> impl Iterator<Item = Trial> {
    lab.variants
        .iter()
        .flat_map(move |&variant| seeds.clone().map(move |seed| random_trial(lab, variant, seed, until_us)))
}

/// Simulates a run spec once, passing every step to `observer`.
pub(crate) fn observe(spec: &str, until_us: u64, observer: impl FnMut(&SimState, &Step)) -> Run {
    let spec: RunSpec = spec.parse().expect("the run spec should parse");
    let lab = faultscope_labs::lab(&spec.lab).expect("the lab should exist");
    let mut run = Session::at_start(lab, &spec).expect("the run spec should open").run().clone();
    run.play_with_observer(until_us, u64::MAX, observer);
    run
}

/// Returns the safety properties that `run` has violated.
pub(crate) fn violations_of(run: &Run) -> BTreeSet<&'static str> {
    let properties = run.head().properties.iter();
    properties.filter(|property| property.is_violated()).map(|property| property.id).collect()
}

fn play(spec: &str, seconds: u64) -> Session {
    let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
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
    let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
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

/// Draws the diagram at the size of a desktop.
pub(crate) fn desktop_diagram(session: &Session) -> Scene {
    let now_us = session.now_us();
    render(session, &RenderOptions { width: 1_000.0, height: 560.0, now_us, ..Default::default() })
}

/// Returns the labels that a desktop-sized diagram draws for `owner`. With `None`, returns those of no node.
pub(crate) fn node_labels(session: &Session, owner: impl Into<Option<NodeId>>) -> Vec<String> {
    let target = owner.into().map_or(HitTarget::None, |id| HitTarget::Node(id.code()));
    let scene = desktop_diagram(session);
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

/// Returns the series of one of the lab's experiments, with `overrides` in run spec syntax.
pub(crate) fn all_series(lab: &Lab, id: &str, overrides: &[(&str, &str)]) -> Vec<TrialSeries> {
    let experiment = lab.experiments.iter().find(|experiment| experiment.id == id);
    let experiment = experiment.unwrap_or_else(|| panic!("{} has no experiment {id}", lab.id));
    let settings = parse_settings(&(experiment.settings)(), overrides.iter().copied())
        .unwrap_or_else(|error| panic!("{id}: {error:?}"));
    (experiment.series)(&settings).unwrap_or_else(|error| panic!("{id}: {error:?}"))
}

/// Returns the first of [`all_series`] whose name starts with `name`.
pub(crate) fn named_series(lab: &Lab, id: &str, overrides: &[(&str, &str)], name: &str) -> TrialSeries {
    let found = all_series(lab, id, overrides).into_iter().find(|series| series.name.starts_with(name));
    found.unwrap_or_else(|| panic!("{id} has no series {name:?}"))
}

/// Returns the value of one trial, or its lower bound if it is censored. Panics if the trial is discarded.
pub(crate) fn trial_value(series: &TrialSeries, seed: u64) -> f64 {
    (series.trial)(seed).lower_bound().unwrap_or_else(|| panic!("{}: seed {seed} was discarded", series.name))
}

/// Returns the [`trial_value`] of each of the first `count` seeds.
pub(crate) fn trial_values(series: &TrialSeries, count: u64) -> Vec<f64> {
    (0..count).map(|seed| trial_value(series, seed)).collect()
}

/// Returns the mean of [`trial_values`].
pub(crate) fn trial_mean(series: &TrialSeries, count: u64) -> f64 {
    trial_values(series, count).iter().sum::<f64>() / count as f64
}

/// Returns the median of [`trial_values`].
pub(crate) fn trial_median(series: &TrialSeries, count: u64) -> f64 {
    let mut values = trial_values(series, count);
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// Returns the sample mean and its standard error.
pub(crate) fn mean_and_error(samples: &[f64]) -> (f64, f64) {
    let count = samples.len() as f64;
    let mean = samples.iter().sum::<f64>() / count;
    let squares: f64 = samples.iter().map(|sample| (sample - mean) * (sample - mean)).sum();
    (mean, (squares / (count * (count - 1.0))).sqrt())
}

/// Returns the published or predicted value of a series' first statistic.
pub(crate) fn reference_value(series: &TrialSeries) -> f64 {
    series.statistics[0].reference.expect("the series should have a reference value").value
}

/// Returns the lab's product preset with this name.
pub(crate) fn product(lab: &Lab, name: &str) -> ProductPreset {
    let found = lab.products.iter().find(|product| product.name == name);
    *found.unwrap_or_else(|| panic!("{} has no product {name:?}", lab.id))
}

/// Returns the run spec of a [`product`] with the given seed and actions in place of its own.
pub(crate) fn product_spec(lab: &Lab, name: &str, seed: u64, actions: &str) -> String {
    let spec: RunSpec = product(lab, name).run.parse().expect("the preset's run spec should parse");
    format!("{};{actions}", RunSpec { seed, actions: Vec::new(), ..spec })
}

/// Runs the lab's only command-line tool, and returns its output or its complaint about the input.
pub(crate) fn tool_output(
    lab: &Lab,
    args: &[&str],
    read: impl Fn(&str) -> Result<String, String>,
) -> Result<String, String> {
    let [tool] = lab.tools else { panic!("{} should have one tool", lab.id) };
    let args: Vec<String> = args.iter().map(|&word| word.to_owned()).collect();
    let mut out = Vec::new();
    match (tool.run)(&args, &mut |path: &str| read(path).map_err(ToolError::Input), &mut out) {
        Ok(()) => Ok(String::from_utf8(out).expect("the output should be text")),
        Err(ToolError::Input(reason)) => Err(reason),
        Err(ToolError::Output(error)) => panic!("{error}"),
    }
}
