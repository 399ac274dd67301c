//! Tests that no rule loses its counterexample unnoticed.

use faultscope_framework::analysis::ablation;

#[test]
fn number_of_rules_without_counterexample_is_known() {
    let ablations = faultscope_catalogue::LABS.iter().flat_map(|lab| ablation::stored_results(lab));
    let count = ablations.filter(|ablation| ablation.counterexample.is_none()).count();
    assert_eq!(count, 66, "update the number, if the change to a lab's rule_gaps.txt is intended");
}
