//! Cross-platform determinism: every variant of every lab has the same fingerprints in WebAssembly and native
//! code, under random faults.

use std::time::{Duration, Instant};

use faultscope_framework::lab::Variant;
use faultscope_framework::lab::builder::{build_config, nemesis};
use faultscope_framework::lab::schema::Settings;
use faultscope_labs::LABS;
use faultscope_sim::Run;

use super::harness::{Page, View};

const STEPS_PER_RUN: u64 = 2_000;
const FIRST_VARIANT_SEEDS: u64 = 200;
const OTHER_VARIANT_SEEDS: u64 = 20;
/// Batch size, small enough to keep each worker request short.
const SEEDS_PER_REQUEST: u64 = 20;
/// End of the random-fault period. Must match the value that the worker uses.
const FAULTS_UNTIL_US: u64 = 10_000_000;

#[test]
fn browser_fingerprints_match_native() {
    let mut page = Page::open("", View::DESKTOP);
    let (mut browser_time, mut native_time) = (Duration::ZERO, Duration::ZERO);
    let (mut runs, mut steps) = (0, 0);
    for lab in LABS {
        for (index, variant) in lab.variants.iter().enumerate() {
            let seeds = if index == 0 { FIRST_VARIANT_SEEDS } else { OTHER_VARIANT_SEEDS };
            let settings = Settings::defaults(&variant.settings());
            for first in (0..seeds).step_by(SEEDS_PER_REQUEST as usize) {
                let last = first + SEEDS_PER_REQUEST - 1;
                let name = format!("{}:{}", lab.id, variant.info().id);
                let request = format!("fingerprints {name} {first} {last} {STEPS_PER_RUN} faults");
                let (response, elapsed) = timed(|| page.eval(&format!("faultscope_request('{request}')")));
                browser_time += elapsed;
                let (expected, elapsed) = timed(|| {
                    (first..=last)
                        .map(|seed| native_fingerprint(*variant, &settings, seed))
                        .collect::<Vec<(u64, String)>>()
                });
                native_time += elapsed;

                let lines: Vec<&str> = expected.iter().map(|(_, line)| line.as_str()).collect();
                assert_eq!(response.as_str(), Some(lines.join("\n").as_str()), "{request}");
                runs += expected.len();
                steps += expected.iter().map(|(played, _)| played).sum::<u64>();
            }
        }
    }
    assert!(steps > runs as u64 * STEPS_PER_RUN / 2, "{runs} runs played only {steps} steps");
    println!("{runs} runs, {steps} steps: {browser_time:.1?} in the browser, {native_time:.1?} natively");
    page.finish();
}

/// Runs `work` and returns its result and duration.
#[expect(clippy::disallowed_methods, reason = "measures wall-clock time")]
fn timed<T>(work: impl FnOnce() -> T) -> (T, Duration) {
    let start = Instant::now();
    (work(), start.elapsed())
}

/// Simulates a run natively. Returns its step count and the line expected from the worker.
fn native_fingerprint(variant: &dyn Variant, settings: &Settings, seed: u64) -> (u64, String) {
    let config = build_config(variant, settings, seed, false);
    let actions = nemesis(variant, settings, &config, seed, FAULTS_UNTIL_US).actions(&config);
    let mut run = Run::new(config.into(), actions);
    let played = run.play_until(u64::MAX, STEPS_PER_RUN);
    (played, format!("{seed} {played} {:016x}", run.head().world.fingerprint()))
}

#[test]
fn worker_rejects_invalid_requests() {
    let mut page = Page::open("", View::DESKTOP);
    for (request, needle) in [("dance", "no known question"), ("fingerprint nowhere:x 10", "nowhere")] {
        let response = page.eval(&format!("faultscope_request('{request}')"));
        let response = response.as_str().unwrap_or_default();
        assert!(response.starts_with("error ") && response.contains(needle), "{request}: {response}");
    }
    page.finish();
}
