//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::{run_for, violates};
use lab_detector::LAB;

/// See metallb/metallb#589.
#[test]
fn members_rejoin_only_if_they_probe_the_dead() {
    for (without, stays_apart) in [("without=ask-the-dead;", true), ("", false)] {
        let spec = format!("detector:swim;r1;s1;members=2;{without}@1000000cut.n1;@20000000heal");
        assert_eq!(violates(&run_for(&LAB, &spec, 90), "accuracy"), stays_apart, "{spec}");
    }
}
