//! Tests the experiments against formulas.

use faultscope_conformance::testing::{all_series, named_series, reference_value, trial_values};
use faultscope_lab::experiment::{SampleUnit, TrialSample};
use lab_election::EXPERIMENTS;

#[test]
fn tie_probability_matches_known_values() {
    let known =
        [(3, "10", 0.145), (5, "10", 0.2333), (5, "100", 0.0248), (10, "10", 0.4257), (10, "1000", 0.005)];
    for (nodes, numbers, probability) in known {
        let series =
            named_series(EXPERIMENTS, "random-max-ties", &[("numbers", numbers)], &format!("n = {nodes},"));
        assert!((reference_value(&series) - probability).abs() < 1e-4, "{nodes} {numbers}");
    }
}

#[test]
fn deterministic_counts_match_formulas() {
    for nodes in ["4", "7", "13", "31", "60"] {
        let [bully, ring] = ["bully-messages", "ring-election-messages"]
            .map(|id| all_series(EXPERIMENTS, id, &[("nodes", nodes)]));
        let largest = format!("n = {nodes},");
        let exact = bully.into_iter().chain(ring).filter(|series| !series.name.contains("drawn"));
        for series in exact.filter(|series| series.name.starts_with(&largest)) {
            assert_eq!((series.trial)(1), TrialSample::Value(reference_value(&series)), "{}", series.name);
        }
    }
}

#[test]
fn random_results_match_formulas() {
    let trials = 300;
    let ties = ["1", "2", "7", "33", "150"]
        .map(|numbers| all_series(EXPERIMENTS, "random-max-ties", &[("numbers", numbers)]));
    let rings = [4, 6, 9, 15, 24].map(|nodes: u32| {
        let series = named_series(
            EXPERIMENTS,
            "ring-election-messages",
            &[("nodes", &nodes.to_string())],
            &format!("n = {nodes}, drawn"),
        );
        let harmonic: f64 = (1..=nodes).map(|k| 1.0 / f64::from(k)).sum();
        assert!((reference_value(&series) - f64::from(nodes) * harmonic).abs() < 1e-9, "{}", series.name);
        series
    });
    for series in ties.into_iter().flatten().chain(rings) {
        let (samples, expected, count) =
            (trial_values(&series, trials), reference_value(&series), trials as f64);
        let mean = samples.iter().sum::<f64>() / count;
        // The variance about the expected value is known for a proportion and estimated otherwise.
        let measured =
            samples.iter().map(|sample| (sample - expected) * (sample - expected)).sum::<f64>() / count;
        let variance =
            if series.measure == SampleUnit::Fraction { expected * (1.0 - expected) } else { measured };
        let tolerance = 4.5 * (variance / count).sqrt() + 1e-9;
        assert!((mean - expected).abs() <= tolerance, "{}: {mean} {expected}", series.name);
    }
}
