//! Tests that random faults expose every naive variant, keep to the assumptions and outlast timeouts.

use crate::prelude::*;

/// With its default options, `faultscope check` exposes every naive variant.
pub fn mixed_faults_expose_naive_variants(lab: &'static Lab) {
    for variant in variants(lab).filter(|variant| variant.info().correctness != Correctness::Correct) {
        let is_exposed = (0..400).any(|seed| {
            let mixed = Trial { faults: FaultPlan::Mixed(seed), ..trial(lab, variant, seed, 20_000_000) };
            mixed.with_settling_time().evaluate().violations().next().is_some()
        });
        assert!(is_exposed, "{} survives 400 seeds", qualified_name(lab, variant));
    }
}

/// Targeted faults are valid actions within the assumptions, and correct variants tolerate them.
pub fn mixed_faults_keep_to_the_assumptions(lab: &'static Lab) {
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        for seed in 1..by_tier(4, 40) {
            let mixed = Trial { faults: FaultPlan::Mixed(seed), ..trial(lab, variant, seed, 4_000_000) };
            let mixed = mixed.with_settling_time();
            let outside = mixed.violated_assumptions().expect("the actions should be valid");
            assert_eq!(outside, [], "{}", mixed.spec());
            let (_, result) = mixed.evaluate_until_decided();
            let mut claimed = result.properties.iter().filter(|result| result.is_claimed);
            let failure = claimed.find(|result| result.is_violated() || result.verdict.is_undecided());
            assert_eq!(failure, None, "{}", result.run);
        }
    }
}
