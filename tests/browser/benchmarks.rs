//! Benchmarks of simulation and seeking in the browser. Only the results are asserted. The exhaustive tier
//! repeats them and prints the times measured in the worker.

use faultscope_labs::bench::{Workload, seek_positions};
use serde_json::{Value, json};

use super::harness::{Page, View, checks, is_exhaustive};

checks![Once(throughput_benchmark_matches_native), Once(seek_benchmark_reaches_requested_steps)];

/// Virtual duration of a throughput run.
const RUN_SECONDS: u64 = 600;
/// Number of measured rounds, after one warm-up round that includes compilation.
const ROUNDS: usize = 5;
/// Length of the runs in the seek benchmark.
const SEEK_RUN_STEPS: u64 = 1_000_000;

fn throughput_benchmark_matches_native() {
    let mut page = Page::open("", View::DESKTOP);
    for name in ["raft", "ring"] {
        let expected = expected_bench_response(name);
        for properties in ["without", "with"] {
            let request = json!({"bench": {
                "workload": name, "seconds": RUN_SECONDS, "with_properties": properties == "with",
            }});
            let mut durations_ms = Vec::new();
            let measured_rounds = if is_exhaustive() { ROUNDS } else { 0 };
            for _ in 0..=measured_rounds {
                let (response, ms) = timed_request(&mut page, &request);
                assert_eq!(response, expected, "{request}");
                durations_ms.push(ms);
            }
            if measured_rounds == 0 {
                continue;
            }
            let mut measured = durations_ms.split_off(1);
            measured.sort_by(f64::total_cmp);
            let median_ms = measured[ROUNDS / 2];
            let messages: f64 = expected.split(' ').nth(1).and_then(|count| count.parse().ok()).unwrap();
            println!(
                "{name}, {properties} properties: {messages} messages in {median_ms:.1} ms, {:.2} M a second",
                messages / median_ms / 1e3
            );
        }
    }
    page.finish();
}

fn seek_benchmark_reaches_requested_steps() {
    let seek_count = if is_exhaustive() { 500 } else { 25 };
    let mut page = Page::open("", View::DESKTOP);
    for name in ["raft", "ring"] {
        let (response, ms) =
            timed_request(&mut page, &json!({"store_run": {"workload": name, "steps": SEEK_RUN_STEPS}}));
        let fields: Vec<&str> = response.split(' ').collect();
        assert_eq!(fields.len(), 3, "{response}");
        assert_eq!(fields[0], SEEK_RUN_STEPS.to_string(), "{response}");
        println!("{name}: {SEEK_RUN_STEPS} steps in {ms:.0} ms, {} snapshots", fields[1]);
        let mut durations_ms = Vec::new();
        for step in seek_positions(SEEK_RUN_STEPS, seek_count) {
            let (response, ms) = timed_request(&mut page, &json!({"seek": {"step": step}}));
            assert!(response.starts_with(&format!("{step} ")), "{response}");
            durations_ms.push(ms);
        }
        let (response, _) = timed_request(&mut page, &json!({"seek": {"step": SEEK_RUN_STEPS}}));
        assert_eq!(response, format!("{SEEK_RUN_STEPS} {}", fields[2]));
        durations_ms.sort_by(f64::total_cmp);
        let percentile = |percent: usize| durations_ms[durations_ms.len() * percent / 100];
        println!(
            "{name}: {seek_count} seeks, p50 {:.1} ms, p90 {:.1} ms, p99 {:.1} ms, max {:.1} ms",
            percentile(50),
            percentile(90),
            percentile(99),
            durations_ms[durations_ms.len() - 1]
        );
    }
    page.finish();
}

/// Computes natively the response expected for a `bench` request.
fn expected_bench_response(name: &str) -> String {
    let mut run = Workload::by_name(name).unwrap().run(false).unwrap();
    let played = run.play_until(RUN_SECONDS * 1_000_000, u64::MAX);
    let world = &run.head().world;
    format!("{played} {} {:016x}", world.messages_sent(), world.fingerprint())
}

/// Returns the worker's response and the time it took, in milliseconds by the worker's clock.
fn timed_request(page: &mut Page, request: &Value) -> (String, f64) {
    let response = page.eval(&format!("faultscope_request({{ timed: {request} }})"));
    let response = response.as_str().unwrap_or_else(|| panic!("{request}: {response}"));
    let (elapsed_ms, body) = response.split_once(' ').unwrap_or_else(|| panic!("{request}: {response}"));
    (body.to_owned(), elapsed_ms.parse().unwrap_or_else(|error| panic!("{request}: {response}: {error}")))
}
