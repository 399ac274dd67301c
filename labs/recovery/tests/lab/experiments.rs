//! Tests the experiments against their formulas.

use faultscope_conformance::testing::{all_series, reference_value, trial_mean};
use lab_recovery::EXPERIMENTS;

/// Young's interval wastes the least time, and the amounts roughly match his formula.
#[test]
fn youngs_interval_minimizes_waste() {
    let mut means = Vec::new();
    for series in all_series(EXPERIMENTS, "recovery-interval", &[]) {
        let (mean, expected) = (trial_mean(&series, 60), reference_value(&series));
        assert!((mean - expected).abs() < 0.25 * expected, "{}: {mean} {expected}", series.name);
        means.push(mean);
    }
    assert!(means[2] < means[0] && means[2] < means[4], "{means:?}");
}
