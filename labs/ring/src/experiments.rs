//! Experiments that check the known formulas for consistent hashing: load balance, lookup cost and key
//! movement.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{Algorithm, Placement, PlacementScheme, moved};
use strings::{experiment, setting};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&BALANCE, &MOVEMENT, &LOOKUP];

/// The variation in ring shares, by number of virtual nodes.
static BALANCE: Experiment =
    experiment::RING_BALANCE.build(400, || vec![setting::NODES.schema()], balance_series);

const VIRTUAL_NODES: [u32; 7] = [1, 2, 5, 10, 40, 100, 200];

fn balance_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let nodes = settings.read(setting::NODES);
    let series = |virtual_nodes: u32| {
        let (n, v) = (nodes as f64, f64::from(virtual_nodes));
        let reference =
            ReferenceValue { value: ((n - 1.0) / (n * v + 1.0)).sqrt(), source: strings::FORMULA };
        TrialSeries {
            name: format!("v = {virtual_nodes}"),
            measure: SampleUnit::Fraction,
            statistics: vec![ReportedStatistic {
                statistic: Statistic::RootMean,
                reference: Some(reference),
            }],
            trial: Box::new(move |seed| share_variance(seed, nodes, virtual_nodes)),
        }
    };
    Ok(VIRTUAL_NODES.into_iter().map(series).collect())
}

fn share_variance(seed: u64, nodes: u64, virtual_nodes: u32) -> TrialSample {
    let scheme = PlacementScheme { virtual_nodes, ..PlacementScheme::new(Algorithm::Ring) };
    let Some(shares) = Placement::new(scheme, node_names(seed, nodes)).shares_ppb() else {
        return TrialSample::Discarded;
    };
    let mean_share = 1e9 / nodes as f64;
    let square = |share: &u64| (*share as f64 / mean_share - 1.0) * (*share as f64 / mean_share - 1.0);
    TrialSample::Value(shares.iter().map(square).sum::<f64>() / nodes as f64)
}

fn node_names(seed: u64, nodes: u64) -> impl Iterator<Item = String> {
    (1..=nodes).map(move |node| format!("{seed:x}-{node}"))
}

/// The number of comparisons per lookup.
static LOOKUP: Experiment =
    experiment::RING_LOOKUP.build(200, || vec![setting::NODES.with_default(16).schema()], lookup_series);

fn lookup_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let nodes = settings.read(setting::NODES);
    let series = |virtual_nodes: u32| {
        let points = nodes * u64::from(virtual_nodes);
        // A binary search plus one final comparison.
        let reference = ReferenceValue {
            value: f64::from(points.next_power_of_two().ilog2() + 1),
            source: strings::FORMULA,
        };
        let scheme = PlacementScheme { virtual_nodes, ..PlacementScheme::new(Algorithm::Ring) };
        let placement = Placement::new(scheme, node_names(0, nodes));
        let statistics = [ReportedStatistic { statistic: Statistic::Mean, reference: Some(reference) }];
        TrialSeries::new(format!("nv = {points}"), SampleUnit::Count, statistics, move |seed| {
            let key = KeyedRandom::new(seed, "key", 0, 0).in_range(&(0..u64::MAX));
            TrialSample::Value(f64::from(placement.search(key).1))
        })
    };
    Ok([1, 4, 16, 64, 256].map(series).into())
}

/// The fraction of keys that move when a node joins.
static MOVEMENT: Experiment = experiment::RING_MOVEMENT.build(
    300,
    || vec![setting::NODES.with_default(8).schema(), setting::KEYS.schema()],
    movement_series,
);

fn movement_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (nodes, keys) = (settings.read(setting::NODES), settings.read(setting::KEYS));
    let series = |algorithm: Algorithm| {
        let value = expected_moved_fraction(algorithm, nodes, keys);
        let reference = ReferenceValue { value, source: strings::FORMULA };
        let statistics = [ReportedStatistic { statistic: Statistic::Mean, reference: Some(reference) }];
        TrialSeries::new(algorithm.name(), SampleUnit::Fraction, statistics, move |seed| {
            moved_fraction(seed, algorithm, nodes, keys)
        })
    };
    // Bounded loads have no formula, and the other omitted algorithms behave like the ring on a join.
    let is_included =
        |it: &Algorithm| *it == Algorithm::Ring || !it.has_virtual_nodes() && *it != Algorithm::FixedTotal;
    let all = Algorithm::ALL.into_iter().filter(is_included);
    Ok(all.map(series).collect())
}

/// Returns the expected fraction of keys that move when a node joins.
fn expected_moved_fraction(algorithm: Algorithm, nodes: u64, keys: u64) -> f64 {
    let numbers = match algorithm {
        // A 64-bit hash is effectively uniform.
        Algorithm::ModN => return nodes as f64 / (nodes + 1) as f64,
        Algorithm::Mod360 => 0..keys,
        Algorithm::OffByRing => 1..128_001,
        _ => return 1.0 / (nodes + 1) as f64,
    };
    let all = numbers.end - numbers.start;
    numbers.filter(|number| number % nodes != number % (nodes + 1)).count() as f64 / all as f64
}

fn moved_fraction(seed: u64, algorithm: Algorithm, nodes: u64, keys: u64) -> TrialSample {
    let keys: Vec<String> = (0..keys).map(|key| format!("{seed:x}/{key}")).collect();
    let build_placement = |nodes| Placement::new(PlacementScheme::new(algorithm), node_names(seed, nodes));
    let before = build_placement(nodes);
    let after = before.rebalance_to(build_placement(nodes + 1));
    let before = before.place(keys.iter().map(String::as_str));
    let after = after.place(keys.iter().map(String::as_str));
    TrialSample::Value(moved(&before, &after).len() as f64 / keys.len() as f64)
}
