//! Cross-platform determinism: every variant of every lab has the same fingerprints in WebAssembly and native
//! code, under random faults.

use faultscope_lab::Variant;
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_lab::schema::Settings;
use faultscope_sim::Run;

use crate::prelude::*;

checks![
    EveryLab(browser_fingerprints_match_native),
    Once(fingerprinted_runs_are_long),
    Once(worker_rejects_invalid_requests)
];

const STEPS_PER_RUN: u64 = 2_000;
const FIRST_VARIANT_SEEDS: u64 = 200;
const OTHER_VARIANT_SEEDS: u64 = 20;
/// Batch size, small enough to keep each worker request short.
const SEEDS_PER_REQUEST: u64 = 20;
/// End of the random-fault period. Must match the value that the worker uses.
const FAULTS_UNTIL_US: u64 = 10_000_000;

fn browser_fingerprints_match_native(lab: &'static Lab) {
    let mut page = Page::open("", View::DESKTOP);
    for (variant, first) in batches(lab) {
        let settings = Settings::defaults(&variant.settings());
        let last = first + SEEDS_PER_REQUEST - 1;
        let name = format!("{}:{}", lab.id, variant.info().id);
        let request = json!({"fingerprints": {
            "variant": name, "first": first, "last": last, "steps": STEPS_PER_RUN, "with_faults": true,
        }});
        let response = page.eval(&format!("faultscope_request({request})"));
        let expected: Vec<_> =
            (first..=last).map(|seed| native_fingerprint(variant, &settings, seed).1).collect();
        assert_eq!(response, expected.join("\n"), "{request}");
    }
    page.finish();
}

/// Equal fingerprints would prove little if most runs ended early. Samples one run of each batch.
fn fingerprinted_runs_are_long() {
    let (mut runs, mut steps) = (0, 0);
    for (variant, seed) in LABS.iter().copied().flat_map(batches) {
        runs += 1;
        steps += native_fingerprint(variant, &Settings::defaults(&variant.settings()), seed).0;
    }
    assert!(steps > runs * STEPS_PER_RUN / 2, "{runs} runs played only {steps} steps");
}

/// Returns the variant and first seed of each worker request.
fn batches(lab: &'static Lab) -> impl Iterator<Item = (&'static dyn Variant, u64)> {
    lab.variants.iter().enumerate().flat_map(|(index, &variant)| {
        let seeds = if index == 0 { FIRST_VARIANT_SEEDS } else { OTHER_VARIANT_SEEDS };
        (0..seeds).step_by(SEEDS_PER_REQUEST as usize).map(move |first| (variant, first))
    })
}

/// Simulates a run natively. Returns its step count and the line expected from the worker.
fn native_fingerprint(variant: &dyn Variant, settings: &Settings, seed: u64) -> (u64, String) {
    let config = build_config(variant, settings, seed, false);
    let actions = nemesis(variant, settings, &config, seed, FAULTS_UNTIL_US).actions(&config);
    let mut run = Run::new(config.into(), actions);
    let played = run.play_until(u64::MAX, STEPS_PER_RUN);
    (played, format!("{seed} {played} {:016x}", run.head().world.fingerprint()))
}

fn worker_rejects_invalid_requests() {
    let mut page = Page::open("", View::DESKTOP);
    for (request, needle) in
        [("'dance'", "invalid request"), ("{ fingerprint: { run: 'nowhere:x', steps: 10 } }", "nowhere")]
    {
        let reason = page.eval(&format!("faultscope_request({request}).then(() => '', (reason) => reason)"));
        assert!(reason.as_str().unwrap_or_default().contains(needle), "{request}: {reason}");
    }
    page.finish();
}
