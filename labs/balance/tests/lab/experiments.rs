//! Tests the experiments against formulas.

use faultscope_conformance::testing::{all_series, named_series, reference_value, trial_mean};
use lab_balance::EXPERIMENTS;

/// The reference values are 1/(1−λ) and those in the paper's table.
#[test]
fn formulas_match_published_values() {
    let reference: Vec<f64> =
        all_series(EXPERIMENTS, "balance-sojourn", &[]).iter().map(reference_value).collect();
    assert!((reference[0] - 10.0).abs() < 1e-6 && (reference[1] - 2.614).abs() < 1e-3, "{reference:?}");
    let max = ["n = 1000, random", "n = 1000, two-choices"]
        .map(|name| reference_value(&named_series(EXPERIMENTS, "balance-max-load", &[], name)));
    assert!((5.3..5.7).contains(&max[0]) && (2.8..3.2).contains(&max[1]), "{max:?}");
}

#[test]
fn max_load_matches_fluid_limit() {
    for servers in ["20", "60", "200"] {
        for series in
            all_series(EXPERIMENTS, "balance-max-load", &[("most", servers)]).into_iter().rev().take(2)
        {
            let (mean, reference) = (trial_mean(&series, 300), reference_value(&series));
            assert!((mean - reference).abs() < 0.15, "{}: {mean} {reference}", series.name);
        }
    }
}
