//! Tests the experiments against formulas.

use faultscope_conformance::testing::{
    all_series, mean_and_error, reference_value, trial_mean, trial_values,
};
use lab_ring::EXPERIMENTS;

#[test]
fn formulas_hold_at_arbitrary_settings() {
    for (nodes, keys) in [("2", "10"), ("3", "100"), ("8", "700"), ("13", "77"), ("40", "333")] {
        for series in all_series(EXPERIMENTS, "ring-movement", &[("nodes", nodes), ("keys", keys)]) {
            let ((mean, error), expected) =
                (mean_and_error(&trial_values(&series, 60)), reference_value(&series));
            assert!(
                (mean - expected).abs() <= 4.5 * error + 1e-9,
                "{} {nodes} {keys}: {mean} {expected}",
                series.name
            );
        }
        for series in all_series(EXPERIMENTS, "ring-lookup", &[("nodes", nodes)]) {
            assert!(!series.name.is_empty());
            assert_eq!(trial_mean(&series, 20), reference_value(&series), "{}", series.name);
        }
        // The reference is a root mean square, whereas each sample is a square.
        for series in all_series(EXPERIMENTS, "ring-balance", &[("nodes", nodes)]).into_iter().take(4) {
            let ((mean, error), expected) =
                (mean_and_error(&trial_values(&series, 200)), reference_value(&series));
            assert!(
                (mean - expected * expected).abs() <= 4.5 * error,
                "{} {nodes}: {mean} {expected}",
                series.name
            );
        }
    }
}
