//! Tests that liveness verdicts allow for slow recovery.

use faultscope_conformance::prelude::*;
use faultscope_framework::analysis::explain::CauseSearch;
use faultscope_framework::analysis::verdict::{self, PropertyVerdict};

/// The customer whose request is lost gives up after 40 s.
#[test]
fn liveness_allows_for_a_timeout_per_replica() {
    let spec = "incident:whole;r1;s1;call_us=5000000;@1000000cut.c1;@1200000heal";
    let mut session = faultscope_catalogue::open(spec).expect("the run spec should open");
    session.advance(39_000_000, u64::MAX);
    assert!(session.properties().iter().all(|it| !verdict::for_session(&session, it).is_violated()));
}

/// The verdict must not depend on whether the run ends just before or just after the next record is reached.
#[test]
fn slow_progress_satisfies_liveness() {
    let spec = "queue:eligible-leader-replicas;r1;s3;disk_us=20000-30000";
    let mut session = faultscope_catalogue::open(spec).expect("the run spec should open");
    for tenths in 50..150 {
        session.advance(tenths * 100_000, u64::MAX);
        let property = session.properties().iter().find(|property| property.id == "group-advances");
        let verdict = verdict::for_session(&session, property.expect("the property should exist"));
        assert!(matches!(verdict, PropertyVerdict::Reached { .. }), "{tenths}: {verdict:?}");
    }
}

#[test]
fn explanations_describe_only_what_happened() {
    let explain = |spec: &str, id: &str| {
        let mut session = faultscope_catalogue::open(spec).expect("the run spec should open");
        session.advance(10_000_000, u64::MAX);
        let mut search = CauseSearch::new(&session, id).expect("the property should be violated");
        let causes = search.run(u32::MAX).expect("the search should finish").causes.clone();
        let causes: String =
            causes.iter().map(|cause| search.describe_cause(cause, Lang::En.into())).collect();
        (search.describe_violation(Lang::En.into()), causes)
    };
    let (violation, causes) = explain("raft:fixed-timeout;r1;s1", "leader-elected");
    assert!(violation.starts_with("the cluster has no") && !violation.contains("repaired"), "{violation}");
    assert!(causes.contains("in general, which this run may show in another way: All servers"), "{causes}");
    let (_, causes) = explain("raft:basic;r1;s1;servers=3;election_timeout_us=5000-6500", "leader-elected");
    assert!(causes.contains("is 5–6.5 ms, not 150–300 ms"), "{causes}");
}
