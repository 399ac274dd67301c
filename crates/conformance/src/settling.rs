//! Tests that liveness allows for long timers and slow disks, and that an unmet property says what is missing.

use faultscope_framework::analysis::explain::CauseSearch;
use faultscope_framework::analysis::verdict::{self, PropertyVerdict};
use faultscope_framework::lab::schema::{Unit, engine};
use faultscope_framework::lab::{liveness_timeout_us, properties};
use faultscope_sim::PropertyKind;

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    per_lab!(settling_time_covers_every_duration),
    per_lab!(slow_disk_does_not_violate_liveness),
    per_lab!(liveness_properties_say_what_is_missing),
    once!(liveness_allows_for_a_timeout_per_replica),
    once!(slow_progress_satisfies_liveness),
    once!(explanations_describe_only_what_happened),
];

fn settling_time_covers_every_duration(lab: &'static Lab) {
    for variant in variants(lab) {
        let schema = variant.settings();
        for setting in schema.iter().filter(|setting| setting.unit == Unit::Micros) {
            let (value, max_us) = match setting.kind {
                SettingKind::Number { max, .. } => (SettingValue::Number(max), max),
                SettingKind::Range { max, .. } => (SettingValue::Range(max, max), max),
                _ => continue,
            };
            let mut settings = Settings::defaults(&schema);
            settings.set(setting.key, value);
            let timeout_us = liveness_timeout_us(variant, &settings);
            assert!(timeout_us > 2 * max_us, "{}: {}", qualified_name(lab, variant), setting.key);
        }
    }
}

fn slow_disk_does_not_violate_liveness(lab: &'static Lab) {
    let mut failures = Vec::new();
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        for &disk_us in &[100_000, 20_000, 1_000_000][..by_tier(2, 3)] {
            let mut trial = Trial { faults: FaultPlan::None, ..trial(lab, variant, 1, 0) };
            trial.settings.set(engine::DISK_US.key, SettingValue::Range(disk_us, disk_us * 3 / 2));
            if trial.violated_assumptions().expect("the trial should be valid").is_empty() {
                let result = trial.with_settling_time().evaluate();
                let unmet = result.violations().filter(|it| it.mode == PropertyKind::Eventually);
                failures.extend(unmet.map(|it| format!("{}: {}", it.id, result.run)));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

fn liveness_properties_say_what_is_missing(lab: &'static Lab) {
    for variant in variants(lab) {
        for property in properties(variant, &Settings::defaults(&variant.settings())) {
            let has_text = lab.property(property.id).is_some_and(|strings| strings.finding.is_some());
            let needs_text = property.kind == PropertyKind::Eventually && property.id != "answered";
            assert!(has_text || !needs_text, "{}: {} has no `unmet` text", lab.id, property.id);
        }
    }
}

/// The customer whose request is lost gives up after 40 s.
fn liveness_allows_for_a_timeout_per_replica() {
    let spec = "incident:whole;r1;s1;call_us=5000000;@1000000cut.c1;@1200000heal";
    let mut session = faultscope_labs::open(spec).expect("the run spec should open");
    session.advance(39_000_000, u64::MAX);
    assert!(session.properties().iter().all(|it| !verdict::for_session(&session, it).is_violated()));
}

/// The verdict must not depend on whether the run ends just before or just after the next record is reached.
fn slow_progress_satisfies_liveness() {
    let spec = "queue:eligible-leader-replicas;r1;s3;disk_us=20000-30000";
    let mut session = faultscope_labs::open(spec).expect("the run spec should open");
    for tenths in 50..150 {
        session.advance(tenths * 100_000, u64::MAX);
        let property = session.properties().iter().find(|property| property.id == "group-advances");
        let verdict = verdict::for_session(&session, property.expect("the property should exist"));
        assert!(matches!(verdict, PropertyVerdict::Reached { .. }), "{tenths}: {verdict:?}");
    }
}

fn explanations_describe_only_what_happened() {
    let explain = |spec: &str, id: &str| {
        let mut session = faultscope_labs::open(spec).expect("the run spec should open");
        session.advance(10_000_000, u64::MAX);
        let mut search = CauseSearch::new(&session, id).expect("the property should be violated");
        let causes = search.run(u32::MAX).expect("the search should finish").causes.clone();
        let causes: String = causes.iter().map(|cause| search.describe_cause(cause, Lang::En)).collect();
        (search.describe_violation(Lang::En), causes)
    };
    let (violation, causes) = explain("raft:fixed-timeout;r1;s1", "leader-elected");
    assert!(violation.starts_with("the cluster has no") && !violation.contains("repaired"), "{violation}");
    assert!(causes.contains("in general, which this run may show in another way: All servers"), "{causes}");
    let (_, causes) = explain("raft:basic;r1;s1;servers=3;election_timeout_us=5000-6500", "leader-elected");
    assert!(causes.contains("is 5–6.5 ms, not 150–300 ms"), "{causes}");
}
