//! Tests of *Why?* on runs whose causes are known.

use faultscope_conformance::explain::factors;
use faultscope_framework::analysis::explain::CounterfactualEdit;

use crate::lab_of;

/// Without a consumer's join at 10 ms, the same write is lost 0.5 ms later, so the join is not a cause.
#[test]
fn event_that_only_shifts_the_violation_is_no_cause() {
    let factors =
        factors(&lab_queue::LAB, "queue:acks-1;r1;s11;@900000cut.n2_n4_c1_c2.n1_n3", "committed-kept");
    assert!(
        factors.iter().any(|(change, _)| matches!(change, CounterfactualEdit::RemoveAction(_))),
        "{factors:#?}"
    );
    assert!(!factors.iter().any(|(_, text)| text.contains("Join")), "{factors:#?}");
}

/// Each is sent again, and the same violation follows 0.6 to 0.8 s later.
#[test]
fn message_that_is_retried_is_no_cause() {
    for (spec, id, message) in [
        ("ring:mod-n;r1;s2", "one-owner", "JoinRequest"),
        ("detector:tcp-check;r1;s1;@1182000do.n3.hang", "completeness", "“SYN”"),
    ] {
        let factors = factors(lab_of(spec), spec, id);
        assert!(
            !factors.is_empty() && !factors.iter().any(|(_, text)| text.contains(message)),
            "{factors:#?}"
        );
    }
}

#[test]
fn deciding_setting_is_named_beside_the_fault() {
    let spec = "lock:ttl-fenced;r1;s13;fsync=everysec;@225021crash.n2.1;@958288restart.n2";
    let factors = factors(lab_of(spec), spec, "tokens-rise");
    assert!(
        factors.iter().any(|(change, _)| *change == CounterfactualEdit::ResetSetting("fsync".into())),
        "{factors:#?}"
    );
    assert!(factors.iter().any(|(_, text)| text.starts_with("n2 crashes")), "{factors:#?}");
}

#[test]
fn suggested_variant_has_the_rule_and_tolerates_the_faults() {
    let suggestion = |spec, id| {
        factors(lab_of(spec), spec, id).into_iter().find_map(|(change, text)| match change {
            CounterfactualEdit::SwitchVariant(variant) => Some((variant, text.contains("has the rule"))),
            _ => None,
        })
    };
    // The orchestrated saga survives this run too, and has the same settings, but it has no outbox.
    assert_eq!(
        suggestion("saga:dual-write;r1;s1;@500000cut.n3;@700000heal", "order-ends"),
        Some(("choreographed", true))
    );
    // The ring assumes that no node crashes, and no correct variant draws random numbers.
    let restart =
        suggestion("election:unique-max;r1;s7;@400000crash.n2;@400001restart.n2", "one-leader-an-epoch");
    assert!(restart.is_some_and(|(variant, has_rule)| variant != "ring" && !has_rule), "{restart:?}");
}
