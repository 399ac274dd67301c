//! Tests the staleness experiment against published results.

use faultscope_conformance::testing::{all_series, trial_mean};
use lab_quorum::EXPERIMENTS;

/// The stale read rate is within sampling error of the paper's, and is zero with overlapping quorums.
#[test]
fn staleness_matches_the_paper() {
    let trials = 400;
    let mut published = 0;
    for series in all_series(EXPERIMENTS, "quorum-staleness", &[]) {
        let Some(reference) = series.statistics[0].reference else { continue };
        let tolerance = 4.5 * (reference.value * (1.0 - reference.value) / trials as f64).sqrt() + 0.005;
        let rate = trial_mean(&series, trials);
        assert!((rate - reference.value).abs() < tolerance, "{}: {rate} {}", series.name, reference.value);
        published += 1;
    }
    assert_eq!(published, 4);
    let overlapping =
        all_series(EXPERIMENTS, "quorum-staleness", &[("read_quorum", "2"), ("write_quorum", "2")]);
    assert!(overlapping.iter().all(|series| trial_mean(series, trials) == 0.0));
}
