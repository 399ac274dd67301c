//! Tests the experiments against formulas and against measurements of real proxies.

use faultscope_conformance::testing::{
    all_series, mean_and_error, reference_value, trial_mean, trial_median, trial_values,
};
use lab_ring::LAB;

#[test]
fn formulas_hold_at_arbitrary_settings() {
    for (nodes, keys) in [("2", "10"), ("3", "100"), ("8", "700"), ("13", "77"), ("40", "333")] {
        for series in all_series(&LAB, "ring-movement", &[("nodes", nodes), ("keys", keys)]) {
            let ((mean, error), expected) =
                (mean_and_error(&trial_values(&series, 60)), reference_value(&series));
            assert!(
                (mean - expected).abs() <= 4.5 * error + 1e-9,
                "{} {nodes} {keys}: {mean} {expected}",
                series.name
            );
        }
        for series in all_series(&LAB, "ring-lookup", &[("nodes", nodes)]) {
            assert!(!series.name.is_empty());
            assert_eq!(trial_mean(&series, 20), reference_value(&series), "{}", series.name);
        }
        // The reference is a root mean square, whereas each sample is a square.
        for series in all_series(&LAB, "ring-balance", &[("nodes", nodes)]).into_iter().take(4) {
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

/// The ring is identical to HAProxy's; only the keys differ from the measurement.
#[test]
fn key_movement_matches_measurements() {
    for series in all_series(&LAB, "ring-configuration", &[]) {
        let (median, expected) = (trial_median(&series, 9), reference_value(&series));
        assert!((median - expected).abs() < 0.04, "{}: {median}, expected {expected}", series.name);
    }
}

#[test]
fn only_mixing_hashes_balance_numbered_keys() {
    let medians: Vec<f64> =
        all_series(&LAB, "ring-numbered-keys", &[]).iter().map(|series| trial_median(series, 15)).collect();
    assert!(medians[0] < 1.3 && medians[1] > 2.0 && medians[2] > 3.0, "{medians:?}");
    assert!(medians[3] > 1.3 && medians[4] == 4.0, "{medians:?}");
}
