//! Tests that the variants' default scenarios refute the naive variants, and only those.

use faultscope_catalogue::LABS;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer, seek_scenario_start};
use faultscope_lab::search_scenario::SearchScenario;
use faultscope_lab::{Correctness, Lab};
use faultscope_sim::{IncompleteReason, SearchVerdict};
use faultscope_testing::by_tier;

/// Each naive variant that violates safety, and the correct variant from which it differs.
const PAIRS: [(&Lab, &str, &str); 13] = [
    (&lab_raft::LAB, "commit-by-counting", "basic"),
    (&lab_raft::LAB, "forget-vote", "basic"),
    (&lab_raft::LAB, "no-log-check", "basic"),
    (&lab_raft::LAB, "local-read", "read-index"),
    (&lab_raft::LAB, "eager-membership", "membership"),
    (&lab_paxos::LAB, "forgetful-acceptor", "single"),
    (&lab_paxos::LAB, "ignores-accepted", "single"),
    (&lab_paxos::LAB, "counts-across-ballots", "single"),
    (&lab_commit::LAB, "impatient", "2pc"),
    (&lab_commit::LAB, "forgetful-coordinator", "2pc"),
    (&lab_commit::LAB, "silence-is-consent", "2pc"),
    (&lab_commit::LAB, "one-phase", "2pc"),
    (&lab_commit::LAB, "rollback-on-error", "2pc"),
];

/// Searches until the search ends or has passed `depth`. Returns it with the results of the claimed properties.
fn search(
    lab: &Lab,
    variant: &str,
    scenario: &SearchScenario,
    depth: u32,
) -> (Explorer, Vec<ExploredProperty>) {
    let spec = scenario.spec(lab.id, variant).expect("the scenario should parse");
    let mut session =
        faultscope_catalogue::open_spec(&spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    seek_scenario_start(&mut session);
    let mut explorer = Explorer::new(&session, scenario.bounds());
    while !explorer.run(1_000).is_done && explorer.progress().depth <= depth {}
    println!("{spec}: {:?}", explorer.progress());
    let claimed = explorer.results().into_iter().filter(|result| result.is_claimed).collect();
    (explorer, claimed)
}

#[test]
#[ignore = "slow"]
fn naive_variants_are_refuted_and_their_corrections_are_not() {
    for (lab, naive, correct) in PAIRS {
        let variant = lab.variant(naive).expect("the variant should exist");
        let scenario = variant.search_scenario().expect("the variant should have a scenario");
        let (explorer, results) = search(lab, naive, scenario, u32::MAX);
        let found = results.iter().find(|result| result.is_violated()).and_then(|result| result.run.as_ref());
        assert!(found.is_some_and(|run| run.is_reproduced), "{naive}: {results:?}");
        let is_new =
            |result: &ExploredProperty| !matches!(result.verdict, SearchVerdict::AlreadyTriggered(_));
        assert!(results.iter().all(is_new), "{naive}: the scenario should not contain the violation");
        let (_, results) = search(lab, correct, scenario, explorer.progress().depth);
        assert!(!results.iter().any(ExploredProperty::is_violated), "{correct} as {naive}: {results:?}");
    }
}

/// The search does not check liveness, which is all that fixed timeouts violate.
#[test]
fn only_fixed_timeouts_have_no_scenario() {
    let variants =
        [&lab_raft::LAB, &lab_paxos::LAB, &lab_commit::LAB].into_iter().flat_map(|lab| lab.variants);
    let naive =
        variants.map(|variant| variant.info()).filter(|info| info.correctness != Correctness::Correct);
    let others = naive.map(|info| info.id).filter(|id| PAIRS.iter().all(|(_, listed, _)| listed != id));
    assert_eq!(others.collect::<Vec<_>>(), ["fixed-timeout"]);
}

/// Only the exhaustive tier searches to the end.
#[test]
fn correct_variants_pass_their_scenarios() {
    for lab in LABS {
        for variant in
            lab.variants.iter().filter(|variant| variant.info().correctness == Correctness::Correct)
        {
            let Some(scenario) = variant.search_scenario() else { continue };
            let id = variant.info().id;
            let (explorer, results) = search(lab, id, scenario, by_tier(6, u32::MAX));
            assert!(!results.iter().any(ExploredProperty::is_violated), "{id}: {results:?}");
            if explorer.progress().is_done {
                assert!(explorer.limits().iter().all(|limit| *limit == IncompleteReason::Clock), "{id}");
                assert!(
                    results.iter().all(|result| result.verdict != SearchVerdict::Vacuous),
                    "{id}: {results:?}"
                );
            }
        }
    }
}
