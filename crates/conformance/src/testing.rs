//! Drivers shared by the labs' tests.
//!
//! They only run simulations. Each lab's oracle stays in its own tests and shares no logic with its monitors.

use std::collections::BTreeSet;
use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_framework::analysis::ablation;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::analysis::verdict::{self, PropertyVerdict};
use faultscope_framework::render::diagram::{hotspots, render};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::cli_tool::{Host, ToolError};
use faultscope_lab::config_builder::{parse_settings, resolve};
use faultscope_lab::experiment::{Experiment, TrialSeries};
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::{Interaction, PlacedHotspot};
use faultscope_lab::{Correctness, Lab};
use faultscope_scene::{HitTarget, Mark, Scene, Shape};
use faultscope_sim::{KeyedRandom, MonitorStatus, Property, Run, RunSpec, SimState, Step, StepKind};
use faultscope_testing::by_tier;
use serde_json::Value;

use crate::{data_lines, open_at_start, open_link};

/// The most steps that a test simulates at once.
const MAX_STEPS: u64 = 1_000_000;
/// The width and height of the diagram on a large desktop, in pixels.
pub const DESKTOP: (f64, f64) = (1_000.0, 560.0);
/// The width and height of the diagram on a laptop, in pixels.
pub const LAPTOP_SCREEN: (f64, f64) = (870.0, 570.0);

/// Returns the run spec that breaks a naive variant.
pub fn counterexample(lab: &Lab, variant: &str) -> &'static str {
    match lab.variant(variant).map(|variant| variant.info().correctness) {
        Some(Correctness::Naive { broken_by, .. }) => broken_by,
        _ => panic!("{}:{variant} should be a naive variant", lab.id),
    }
}

/// Returns the stored run spec that violates a property because it disables `rule`.
pub fn rule_counterexample(lab: &Lab, rule: &str) -> &'static str {
    let stored = ablation::stored_results(lab).find(|it| it.rule == rule).and_then(|it| it.counterexample);
    stored.unwrap_or_else(|| panic!("{} has no counterexample for the rule {rule}", lab.id)).1
}

/// Returns the seeds of an oracle test, given their number in the full tier.
pub fn oracle_seeds(full: u64) -> Range<u64> {
    1_000..1_000 + by_tier(full, 100)
}

/// Returns a trial that uses `seed` for both the run and its faults, with `overrides` in run spec syntax.
pub fn random_trial(
    lab: &'static Lab,
    id: &str,
    overrides: &[(&str, &str)],
    seed: u64,
    until_us: u64,
) -> Trial {
    let variant = lab.variant(id).unwrap_or_else(|| panic!("{} has no variant {id}", lab.id));
    let settings = parse_settings(&variant.settings(), overrides.iter().copied())
        .unwrap_or_else(|error| panic!("{id}: {error:?}"));
    Trial { lab, variant, settings, seed, faults: FaultPlan::Random(seed), until_us }
}

/// Returns a [`random_trial`] for each of the lab's variants and each of the [`oracle_seeds`].
pub fn oracle_trials(lab: &'static Lab, overrides: &[(&str, &str)], seeds: u64, until_us: u64) -> Vec<Trial> {
    let trials = |id| oracle_seeds(seeds).map(move |seed| random_trial(lab, id, overrides, seed, until_us));
    lab.variants.iter().flat_map(|variant| trials(variant.info().id)).collect()
}

/// Asserts that an oracle has `found` exactly those of `ids` that the monitors have `reported`, except that it may
/// miss `unobservable`.
pub fn assert_agrees(
    found: &BTreeSet<&str>,
    reported: &BTreeSet<&str>,
    ids: &[&str],
    unobservable: &str,
    spec: &str,
) {
    for &id in ids.iter().filter(|&&id| id != unobservable || !reported.contains(id)) {
        assert_eq!(found.contains(id), reported.contains(id), "{id}: {spec}");
    }
}

/// Simulates a run spec once, passing every step to `observer`.
pub fn observe(lab: &'static Lab, spec: &str, until_us: u64, observer: impl FnMut(&SimState, &Step)) -> Run {
    let spec: RunSpec = spec.parse().expect("the run spec should parse");
    let mut run = Session::at_start(lab, &spec).expect("the run spec should open").run().clone();
    run.play_with_observer(until_us, u64::MAX, observer);
    run
}

/// Returns every note of a run, with its node and its time in milliseconds.
pub fn notes_of<N: Clone + 'static>(lab: &'static Lab, spec: &str, until_us: u64) -> Vec<(u64, NodeId, N)> {
    let mut all = Vec::new();
    observe(lab, spec, until_us, |_, step| {
        all.extend(
            step_notes::<N>(step).filter_map(|note| Some((step.at_us / 1_000, step.node?, note.clone()))),
        );
    });
    all
}

/// Returns the notes of type `N` that a step emitted.
pub fn step_notes<N: 'static>(step: &Step) -> impl Iterator<Item = &N> {
    step.notes.iter().filter_map(|note| note.get())
}

/// Returns the messages of type `M` that a step sent.
pub fn sent_messages<M: 'static>(step: &Step) -> impl Iterator<Item = &M> {
    step.sent.iter().filter_map(|sent| sent.body.get())
}

/// Returns the message, command or reply of a step of this kind.
pub fn body_of<B: 'static>(step: &Step, kind: StepKind) -> Option<&B> {
    step.body.as_ref().filter(|_| step.kind == kind)?.get()
}

/// Returns the safety properties that `run` has violated.
pub fn violations_of(run: &Run) -> BTreeSet<&'static str> {
    let properties = run.head().properties.iter();
    properties.filter(|property| property.is_violated()).map(|property| property.id).collect()
}

/// Opens a run spec, which simulates its first seconds and at least one second after its last action.
pub fn open(lab: &'static Lab, spec: &str) -> Session {
    open_link(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"))
}

/// Opens a run spec, simulates at least until `until_us`, and moves the cursor to the last step.
pub fn play(lab: &'static Lab, spec: &str, until_us: u64) -> Session {
    let mut session = open(lab, spec);
    session.play_ahead(until_us, MAX_STEPS);
    session.seek_step(session.len());
    session
}

/// Returns the property with this id, as of the last simulated step.
pub fn property_of<'a>(session: &'a Session, id: &str) -> &'a Property {
    let found = session.properties().iter().find(|property| property.id == id);
    found.unwrap_or_else(|| panic!("{} has no property {id}", session.link()))
}

/// Returns the verdict on a property at the last simulated step.
pub fn verdict_on(session: &Session, id: &str) -> PropertyVerdict {
    verdict::for_session(session, property_of(session, id))
}

/// Returns whether a safety property has been violated, or a reachability property witnessed.
pub fn is_triggered(session: &Session, id: &str) -> bool {
    matches!(property_of(session, id).status, MonitorStatus::Triggered { .. })
}

/// Returns whether the monitor of a liveness property has nothing left to wait for.
pub fn is_satisfied(session: &Session, id: &str) -> bool {
    matches!(property_of(session, id).status, MonitorStatus::Satisfied { .. })
}

/// Returns the properties for which [`is_triggered`] holds after [`play`].
pub fn triggered_properties(lab: &'static Lab, spec: &str, until_us: u64) -> Vec<&'static str> {
    let session = play(lab, spec, until_us);
    session.properties().iter().map(|property| property.id).filter(|id| is_triggered(&session, id)).collect()
}

/// Returns the safety and liveness properties that a session's run violates.
pub fn violated_in(session: &Session) -> Vec<&'static str> {
    let ids = session.properties().iter().map(|property| property.id);
    ids.filter(|id| verdict_on(session, id).is_violated()).collect()
}

/// Returns a node's exported state at the cursor.
pub fn state_of(session: &Session, id: NodeId) -> Value {
    Value::Object(session.variant().state(session.world().node(id).expect("the node should exist")))
}

/// Returns a node's state machine at the cursor. Panics if the node is down.
pub fn machine_of<M: 'static>(session: &Session, id: NodeId) -> &M {
    session.world().node(id).and_then(|node| node.machine()).unwrap_or_else(|| panic!("{id} should be up"))
}

/// Returns the safety properties that a run violates within `seconds`.
pub fn violated_invariants(lab: &'static Lab, spec: &str, seconds: u64) -> Vec<&'static str> {
    let session = play(lab, spec, seconds * 1_000_000);
    session.properties().iter().filter(|it| it.is_violated()).map(|it| it.id).collect()
}

/// Returns the safety and liveness properties that a run violates within `seconds`.
pub fn violated_properties(lab: &'static Lab, spec: &str, seconds: u64) -> Vec<&'static str> {
    violated_in(&play(lab, spec, seconds * 1_000_000))
}

/// Opens a run spec and plays it until `at_us`.
pub fn session_at(lab: &'static Lab, spec: &str, at_us: u64) -> Session {
    let mut session = open(lab, spec);
    session.seek_step(0);
    session.advance(at_us, MAX_STEPS);
    session
}

/// Visits a dozen evenly spaced steps up to `until_us`, first in order and then in reverse.
pub fn visit_forwards_and_backwards(
    lab: &'static Lab,
    spec: &str,
    until_us: u64,
    mut visit: impl FnMut(&Session),
) {
    const SAMPLES: u64 = 12;
    let mut session = session_at(lab, spec, until_us);
    let last = session.step();
    for sample in (1..=SAMPLES).chain((1..SAMPLES).rev()) {
        session.seek_step(last * sample / SAMPLES);
        visit(&session);
    }
}

/// Visits `samples` evenly spaced steps of a variant's run under random faults, from the last one backwards.
pub fn visit_random_run(
    lab: &'static Lab,
    id: &str,
    until_us: u64,
    samples: u64,
    mut visit: impl FnMut(&Session),
) {
    let mut session = play(lab, &random_trial(lab, id, &[], 3, until_us).spec().to_string(), until_us);
    for sample in (0..=samples).rev() {
        session.seek_step(session.len() * sample / samples);
        visit(&session);
    }
}

/// Opens a run spec and plays it until `seconds`. Panics if that takes too many steps.
pub fn run_for(lab: &'static Lab, spec: &str, seconds: u64) -> Session {
    let mut session = open(lab, spec);
    assert!(session.advance(seconds * 1_000_000, MAX_STEPS), "{spec}");
    session
}

/// Counts the matching steps before the cursor.
pub fn count_steps(session: &Session, is_match: impl Fn(&Step) -> bool) -> u32 {
    let mut count = 0;
    session.run().replay(1, session.step(), |_, step| count += u32::from(is_match(step)));
    count
}

/// Counts the steps before the cursor that emitted a note with this name.
pub fn count_notes(session: &Session, name: &str) -> u32 {
    count_steps(session, |step| step.notes.iter().any(|note| note.name() == name))
}

/// Returns whether the property with this id is violated.
pub fn violates(session: &Session, id: &str) -> bool {
    verdict::evaluate_property(session, property_of(session, id)).is_violated()
}

/// Plays a run for five seconds, and returns it with its English summary.
pub fn summarize_run(lab: &'static Lab, spec: &str) -> (Session, String) {
    let mut session = open_at_start(lab, spec).expect(spec);
    session.advance(5_000_000, u64::MAX);
    let summary = faultscope_export::summary(&session, u64::MAX).format(Lang::En);
    (session, summary)
}

/// Returns the options that draw the session's current moment at a width and height, in pixels.
pub fn render_options(session: &Session, (width, height): (f64, f64)) -> RenderOptions {
    RenderOptions { width, height, now_us: session.now_us(), ..RenderOptions::default() }
}

/// Draws the diagram at a width and height, in pixels.
pub fn diagram_at(session: &Session, size: (f64, f64)) -> Scene {
    render(session, &render_options(session, size))
}

/// Returns the marks that belong to `owner`. With `None`, returns those of no node, link or message.
pub fn marks_of(scene: &Scene, owner: impl Into<Option<NodeId>>) -> impl Iterator<Item = &Mark> {
    let target = owner.into().map_or(HitTarget::None, |id| HitTarget::Node(id.code()));
    scene.marks().filter(move |mark| mark.hit_target == target)
}

/// Returns the texts among `marks`, in drawing order.
pub fn texts_of<'a>(marks: impl Iterator<Item = &'a Mark>) -> Vec<String> {
    let text =
        |mark: &Mark| if let Shape::Text(text) = &mark.shape { Some(text.content.to_string()) } else { None };
    marks.filter_map(text).collect()
}

/// Returns every text of [`diagram_at`].
pub fn texts_at(session: &Session, size: (f64, f64)) -> Vec<String> {
    texts_of(diagram_at(session, size).marks())
}

/// Returns the labels that a desktop-sized diagram draws for `owner`. With `None`, returns those of no node.
pub fn node_labels(session: &Session, owner: impl Into<Option<NodeId>>) -> Vec<String> {
    texts_of(marks_of(&diagram_at(session, DESKTOP), owner))
}

/// Returns whether any of `labels` contains `part`.
pub fn any_contains(labels: &[String], part: &str) -> bool {
    labels.iter().any(|label| label.contains(part))
}

/// Asserts that the diagram draws `label` for a node.
pub fn assert_shows(session: &Session, id: NodeId, label: &str) {
    let labels = node_labels(session, id);
    assert!(
        labels.iter().any(|shown| shown == label),
        "{id} lacks {label:?} in {}: {labels:?}",
        session.link()
    );
}

/// A session with the view state that the page keeps for it.
pub struct Page {
    pub session: Session,
    pub options: RenderOptions,
}

impl Page {
    /// Shows a run at `at_us`, in a diagram with this width and height.
    pub fn open(lab: &'static Lab, spec: &str, at_us: u64, size: (f64, f64)) -> Self {
        let session = session_at(lab, spec, at_us);
        Self { options: render_options(&session, size), session }
    }

    /// Moves the cursor forwards by `duration_us`.
    pub fn play(&mut self, duration_us: u64) {
        self.options.now_us += duration_us;
        self.session.advance(self.options.now_us, MAX_STEPS);
    }

    pub fn scene(&self) -> Scene {
        render(&self.session, &self.options)
    }

    pub fn texts(&self) -> Vec<String> {
        texts_of(self.scene().marks())
    }

    /// Returns whether any text contains `part`.
    pub fn shows(&self, part: &str) -> bool {
        any_contains(&self.texts(), part)
    }

    pub fn hotspots(&self) -> Vec<PlacedHotspot> {
        hotspots(&self.session, &self.options)
    }

    /// Returns the first hotspot whose label starts with `prefix`.
    pub fn find(&self, prefix: &str) -> Option<PlacedHotspot> {
        self.hotspots().into_iter().find(|it| it.hotspot.label.starts_with(prefix))
    }

    /// Taps the first hotspot whose label starts with `prefix`, and then plays for `duration_us`.
    #[track_caller]
    pub fn tap(&mut self, prefix: &str, duration_us: u64) {
        self.tap_where(|label| label.starts_with(prefix), duration_us);
    }

    /// Taps the first hotspot whose label matches, and then plays for `duration_us`.
    #[track_caller]
    pub fn tap_where(&mut self, is_match: impl Fn(&str) -> bool, duration_us: u64) {
        let all = Vec::from_iter(self.hotspots().into_iter().map(|placed| placed.hotspot));
        let Some(hotspot) = all.iter().find(|it| is_match(&it.label)) else { panic!("no match in {all:#?}") };
        if !hotspot.keeps_selection {
            self.options.selection.clear();
        }
        let (session, label) = (&mut self.session, &hotspot.label);
        match &hotspot.interaction {
            Interaction::Act(actions) => session.apply_actions(actions).expect(label),
            // No other lab's hotspots may change the past.
            Interaction::Insert(added) if matches!(session.lab().id, "byzantine" | "clocks") => {
                session.rewrite(session.actions_with(added)).expect(label);
            }
            Interaction::Select(selection) => self.options.selection.clone_from(selection),
            other => panic!("{label}: {other:?}"),
        }
        self.play(duration_us);
    }
}

/// Returns the series of the experiment with this id, with `overrides` in run spec syntax.
pub fn all_series(experiments: &[&Experiment], id: &str, overrides: &[(&str, &str)]) -> Vec<TrialSeries> {
    let experiment = experiments.iter().find(|experiment| experiment.id == id);
    let experiment = experiment.unwrap_or_else(|| panic!("there is no experiment {id}"));
    let settings = parse_settings(&(experiment.settings)(), overrides.iter().copied())
        .unwrap_or_else(|error| panic!("{id}: {error:?}"));
    (experiment.series)(&settings).unwrap_or_else(|error| panic!("{id}: {error:?}"))
}

/// Returns the first of [`all_series`] whose name starts with `name`.
pub fn named_series(
    experiments: &[&Experiment],
    id: &str,
    overrides: &[(&str, &str)],
    name: &str,
) -> TrialSeries {
    let found =
        all_series(experiments, id, overrides).into_iter().find(|series| series.name.starts_with(name));
    found.unwrap_or_else(|| panic!("{id} has no series {name:?}"))
}

/// Returns the value of one trial, or its lower bound if it is censored. Panics if the trial is discarded.
fn trial_value(series: &TrialSeries, seed: u64) -> f64 {
    (series.trial)(seed).lower_bound().unwrap_or_else(|| panic!("{}: seed {seed} was discarded", series.name))
}

/// Returns the value, or its lower bound, of the trial of each of the first `count` seeds.
pub fn trial_values(series: &TrialSeries, count: u64) -> Vec<f64> {
    (0..count).map(|seed| trial_value(series, seed)).collect()
}

/// Returns the mean of [`trial_values`].
pub fn trial_mean(series: &TrialSeries, count: u64) -> f64 {
    trial_values(series, count).iter().sum::<f64>() / count as f64
}

/// Returns the median of a measurement over the first `count` seeds.
pub fn median_over_seeds(count: u64, measure: impl Fn(u64) -> f64) -> f64 {
    let mut values = Vec::from_iter((0..count).map(measure));
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// Returns the sample mean and its standard error.
pub fn mean_and_error(samples: &[f64]) -> (f64, f64) {
    let count = samples.len() as f64;
    let mean = samples.iter().sum::<f64>() / count;
    let squares: f64 = samples.iter().map(|sample| (sample - mean) * (sample - mean)).sum();
    (mean, (squares / (count * (count - 1.0))).sqrt())
}

/// Returns the published or predicted value of a series' first statistic.
pub fn reference_value(series: &TrialSeries) -> f64 {
    series.statistics[0].reference.expect("the series should have a reference value").value
}

/// Settings that model a specific version of a real product.
#[derive(Clone, Copy, Debug)]
pub struct ProductPreset {
    /// The product, version and non-default options, such as `HAProxy 2.6.12, redispatch`.
    pub name: &'static str,
    /// A run spec that shows the behaviour measured on the real product.
    pub run: &'static str,
}

/// Returns the presets in the lab's `tests/data/presets.txt`, if it has one.
pub fn products(lab: &Lab) -> Vec<ProductPreset> {
    let parse = |line: String| {
        let line: &'static str = line.leak();
        let (name, run) = line.rsplit_once(" = ").unwrap_or_else(|| panic!("expected NAME = RUN: {line}"));
        ProductPreset { name, run }
    };
    data_lines(lab, "presets.txt").into_iter().map(parse).collect()
}

/// Returns the lab's product preset with this name.
pub fn product(lab: &Lab, name: &str) -> ProductPreset {
    let found = products(lab).into_iter().find(|product| product.name == name);
    found.unwrap_or_else(|| panic!("{} has no product {name:?}", lab.id))
}

/// Returns the run spec of a [`product`] with the given seed and actions in place of its own.
pub fn product_spec(lab: &Lab, name: &str, seed: u64, actions: &str) -> String {
    let spec: RunSpec = product(lab, name).run.parse().expect("the preset's run spec should parse");
    format!("{};{actions}", RunSpec { seed, actions: Vec::new(), ..spec })
}

/// Starts a run of a [`product`] without monitors. `fields` has settings and actions in run spec syntax: the settings
/// override the preset's, and the actions replace its own.
pub fn product_run(lab: &Lab, name: &str, seed: u64, fields: &str) -> Run {
    let mut preset: RunSpec = product(lab, name).run.parse().expect("the preset's run spec should parse");
    let text = format!("{}:{};r1;s{seed};{fields}", preset.lab, preset.variant);
    let mut spec: RunSpec = text.parse().expect(&text);
    preset.settings.retain(|(key, _)| spec.settings.iter().all(|(given, _)| given != key));
    spec.settings.append(&mut preset.settings);
    let mut resolved = resolve(lab, &spec).expect(&text);
    assert!(resolved.inapplicable_keys.is_empty(), "{spec} ignores {:?}", resolved.inapplicable_keys);
    resolved.config.properties.clear();
    Run::new(resolved.config.into(), spec.actions)
}

/// Returns a duration below `limit_us` that depends only on the seed and the purpose.
pub fn random_us(seed: u64, purpose: &'static str, limit_us: u64) -> u64 {
    KeyedRandom::new(seed, purpose, 0, 0).in_range(&(0..limit_us))
}

/// Plays until the first matching note at or after `from_us`, and returns the seconds since `from_us`. Returns `None`
/// if there is none within `limit_us`.
pub fn seconds_until_note<N: 'static>(
    run: &mut Run,
    from_us: u64,
    limit_us: u64,
    is_match: impl Fn(&N) -> bool,
) -> Option<f64> {
    run.play_until_found(from_us + limit_us, |_, step| {
        let elapsed_us = step.at_us.checked_sub(from_us)?;
        step_notes(step).any(&is_match).then_some(elapsed_us as f64 / 1e6)
    })
}

/// A computer without Go, whose files a function reads.
struct Files<F>(F);

impl<F: Fn(&str) -> Result<String, String>> Host for Files<F> {
    fn read(&mut self, path: &str) -> Result<String, ToolError> {
        self.0(path).map_err(ToolError::Input)
    }

    fn contains_file(&mut self, folder: &str, name: &str) -> Result<bool, ToolError> {
        Ok(self.read(&format!("{folder}/{name}")).is_ok())
    }

    fn run_go(&mut self, _: &str, _: &[&str]) -> Result<String, ToolError> {
        Err(ToolError::Input("no Go".to_owned()))
    }
}

/// Runs the lab's only command-line tool, and returns its output or its complaint about the input.
pub fn tool_output(
    lab: &Lab,
    args: &[&str],
    read: impl Fn(&str) -> Result<String, String>,
) -> Result<String, String> {
    let [tool] = lab.tools else { panic!("{} should have one tool", lab.id) };
    let args: Vec<String> = args.iter().map(|&word| word.to_owned()).collect();
    let mut out = Vec::new();
    match tool.run(&args, &mut Files(read), &mut out) {
        Ok(()) => Ok(String::from_utf8(out).expect("the output should be text")),
        Err(ToolError::Input(reason)) => Err(reason),
        Err(ToolError::Output(error)) => panic!("{error}"),
    }
}
