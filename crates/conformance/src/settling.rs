//! Tests that liveness allows for long timers and slow disks, and that an unmet property says what is missing.

use faultscope_lab::schema::{Unit, engine};
use faultscope_lab::{liveness_timeout_us, properties};
use faultscope_sim::PropertyKind;

use crate::prelude::*;

pub fn settling_time_covers_every_duration(lab: &'static Lab) {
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

pub fn slow_disk_does_not_violate_liveness(lab: &'static Lab) {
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

pub fn liveness_properties_say_what_is_missing(lab: &'static Lab) {
    for variant in variants(lab) {
        for property in properties(variant, &Settings::defaults(&variant.settings())) {
            let has_text = lab.property(property.id).is_some_and(|strings| strings.evidence.is_some());
            let needs_text = property.kind == PropertyKind::Eventually && property.id != "answered";
            assert!(has_text || !needs_text, "{}: {} has no `unmet` text", lab.id, property.id);
        }
    }
}
