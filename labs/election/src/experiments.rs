//! Experiments that compare message counts of the classic algorithms, and the tie rate of the naive one, with
//! known formulas.

use faultscope_lab::config_builder::after_boots;
use faultscope_lab::prelude::*;
use faultscope_protocol::election::{RingOrder, StartMode};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{BULLY, RANDOM_MAX, RING, query};

pub(super) mod strings {
    use faultscope_protocol::election::Params;

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&BULLY_MESSAGES, &RING_ELECTION_MESSAGES, &RANDOM_MAX_TIES];

/// The duration of a trial: long enough for any election, and shorter than the followers' timeouts.
const TRIAL_DURATION_US: u64 = 5_000_000;
/// A timeout that never expires within a trial.
const NEVER_US: u64 = 10_000_000;
/// The one-way latency of all messages, in microseconds.
const LATENCY_US: u64 = 1_000;

/// Returns the cluster sizes to measure, ending with `max`.
fn cluster_sizes(max: u64) -> Vec<u64> {
    let mut sizes: Vec<u64> = [3, 5, 10, 20, 50].into_iter().filter(|&nodes| nodes < max).collect();
    sizes.push(max);
    sizes
}

/// Returns settings that leave the algorithm as the only source of randomness.
fn deterministic_settings(nodes: u64) -> Vec<Preset> {
    vec![
        lab_setting::PARTICIPANTS.preset(nodes as u16),
        engine::LATENCY_US.preset((LATENCY_US, LATENCY_US)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::HEARTBEAT_US.preset(NEVER_US),
        lab_setting::DETECT_US.preset(NEVER_US),
    ]
}

/// Counts the sent messages of the given kinds. The sample is censored if messages are still in flight at the
/// end.
fn count_messages(mut run: Run, kinds: &[&str]) -> TrialSample {
    let mut count = 0_u32;
    run.play_with_observer(TRIAL_DURATION_US, u64::MAX, |_, step| {
        count += step.sent.iter().filter(|sent| kinds.contains(&sent.body.name())).count() as u32;
    });
    let is_quiescent = run.head().world.messages_in_flight().next().is_none();
    if is_quiescent { TrialSample::Value(f64::from(count)) } else { TrialSample::Censored(f64::from(count)) }
}

/// Measures the number of messages that the bully algorithm sends after the highest node crashes.
static BULLY_MESSAGES: Experiment =
    experiment::BULLY_MESSAGES.build(2, || vec![setting::NODES.schema()], all_bully_series);

fn all_bully_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let mut all_series = Vec::new();
    for nodes in cluster_sizes(settings.read(setting::NODES)) {
        let n = nodes as f64;
        let lowest = [
            ("ELECTION", n * (n - 1.0) / 2.0),
            ("OK", (n - 1.0) * (n - 2.0) / 2.0),
            ("COORDINATOR", n - 2.0),
        ];
        all_series.extend(lowest.map(|(kind, value)| bully_series(nodes, 1, kind, value)));
        let second = [("ELECTION", 1.0), ("COORDINATOR", n - 2.0)];
        all_series.extend(second.map(|(kind, value)| bully_series(nodes, nodes - 1, kind, value)));
    }
    Ok(all_series)
}

fn bully_series(nodes: u64, initiator: u64, kind: &'static str, value: f64) -> TrialSeries {
    TrialSeries {
        name: format!("n = {nodes}, n{initiator}: {kind}"),
        measure: SampleUnit::Count,
        statistics: vec![ReportedStatistic::mean(value, strings::FORMULA)],
        trial: Box::new(move |seed| {
            let mut overrides = deterministic_settings(nodes);
            overrides.push(lab_setting::START.preset(StartMode::Settled));
            overrides.push(lab_setting::COORDINATOR_US.preset(NEVER_US));
            let node = |number: u64| NodeId::server(number as u16);
            let crash = Action::crash(node(nodes));
            let elect = Action::command(node(initiator), "elect");
            let actions = vec![after_boots(nodes, 0, crash), after_boots(nodes, 1, elect)];
            count_messages(trial_run(&BULLY, &overrides, seed, actions), &[kind])
        }),
    }
}

/// Measures the number of `ELECTION` hops in the Chang–Roberts algorithm.
static RING_ELECTION_MESSAGES: Experiment = experiment::RING_ELECTION_MESSAGES.build(
    500,
    || vec![setting::NODES.with_default(50).schema()],
    all_ring_series,
);

fn all_ring_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let mut all_series = Vec::new();
    for nodes in cluster_sizes(settings.read(setting::NODES)) {
        let n = nodes as f64;
        let harmonic: f64 = (1..=nodes).map(|k| 1.0 / k as f64).sum();
        let orders = [
            ("drawn", RingOrder::Random, n * harmonic),
            ("ascending", RingOrder::Ascending, 2.0 * n - 1.0),
            ("descending", RingOrder::Descending, n * (n + 1.0) / 2.0),
        ];
        all_series.extend(orders.map(|(name, order, value)| ring_series(nodes, name, order, value)));
    }
    Ok(all_series)
}

fn ring_series(nodes: u64, name: &str, order: RingOrder, value: f64) -> TrialSeries {
    let statistics = [ReportedStatistic::mean(value, strings::FORMULA)];
    TrialSeries::new(format!("n = {nodes}, {name}"), SampleUnit::Count, statistics, move |seed| {
        let mut overrides = deterministic_settings(nodes);
        overrides.push(lab_setting::ORDER.preset(order));
        count_messages(trial_run(&RING, &overrides, seed, Vec::new()), &["ELECTION"])
    })
}

/// Measures the probability of a tie for the highest random number.
static RANDOM_MAX_TIES: Experiment =
    experiment::RANDOM_MAX_TIES.build(4_000, || vec![setting::NUMBERS.schema()], all_tie_series);

fn all_tie_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let numbers = u64::from(settings.read(setting::NUMBERS));
    let series = |nodes: u64| TrialSeries {
        name: format!("n = {nodes}, M = {numbers}"),
        measure: SampleUnit::Fraction,
        statistics: vec![ReportedStatistic::mean(tie_probability(nodes, numbers), strings::FORMULA)],
        trial: Box::new(move |seed| {
            let mut overrides = deterministic_settings(nodes);
            overrides.push(lab_setting::NUMBERS.preset(numbers as u32));
            let mut run = trial_run(&RANDOM_MAX, &overrides, seed, Vec::new());
            run.play_until(TRIAL_DURATION_US, u64::MAX);
            let participants = query::participants((&run.head().world).into());
            let leaders = participants.filter_map(query::leader_view).filter(|view| view.is_leader).count();
            TrialSample::Value(f64::from(u8::from(leaders > 1)))
        }),
    };
    Ok([2, 3, 5, 10, 20].map(series).into())
}

/// Returns the probability that the maximum of `nodes` uniform samples from 1 to `numbers` is not unique.
fn tie_probability(nodes: u64, numbers: u64) -> f64 {
    let (n, max) = (nodes as f64, numbers as f64);
    let unique_max = (1..=numbers).map(|number| {
        let below = (number - 1) as f64 / max;
        (1..nodes).fold(n / max, |probability, _| probability * below)
    });
    1.0 - unique_max.sum::<f64>()
}
