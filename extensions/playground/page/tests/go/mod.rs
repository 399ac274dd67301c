//! The programs in `examples/go` and `examples/rust`, in the installed CLI and in the page: verdicts, error messages,
//! fingerprints and benchmarks. `cargo xtask test dist go` builds them and runs this. Times are printed, not asserted.

mod raft;

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use faultscope_program_check::FaultLevel;

use self::raft::{
    each_layout_builds_and_elects, forgotten_vote_is_found_and_replayed, mistakes_in_a_lab_are_explained,
};
use super::benchmarks::timed_request;
use super::binaries::{drop_file, wait_for_text};
use super::playback::playhead_position;
use crate::prelude::*;

checks![
    Once(examples_get_their_verdicts),
    Once(engines_and_page_agree_under_faults),
    Once(mistakes_are_explained),
    Once(plain_rust_runs_on_both_engines),
    Once(lost_message_is_found_and_fixed),
    Once(each_layout_builds_and_elects),
    Once(mistakes_in_a_lab_are_explained),
    Once(forgotten_vote_is_found_and_replayed),
    Once(benchmark_time_per_seed),
    Once(benchmark_seeking_backwards),
];

/// The environment variable that names the directory of the built programs.
pub(crate) const PROGRAMS_VARIABLE: &str = "FAULTSCOPE_PROGRAMS";
/// Its subdirectories, one for each Go release.
const RELEASES: [&str; 2] = ["new", "old"];

/// Each example's name and variant, and the result of each level in the order of a check: `passed`, or the violated
/// property.
const EXAMPLES: [(&str, &str, [&str; 4]); 7] = [
    ("echo", "echo", ["passed"; 4]),
    ("unique-ids", "unique-ids", ["passed"; 4]),
    ("broadcast-naive", "broadcast", ["passed", "delivered", "delivered", "delivered"]),
    ("broadcast", "broadcast", ["passed", "passed", "passed", "delivered"]),
    ("counter", "g-counter", ["passed"; 4]),
    ("kafka", "kafka", ["passed"; 4]),
    ("transactions", "txn-rw-register", ["passed"; 4]),
];

/// The end of a run spec with a partition and a restart.
const FAULTY_RUN: &str = "r1;s3;servers=3;@50000cut.n1.n2_n3;@150000crash.n2;@300000restart.n2;@1500000heal";

const BENCHMARK_SEEDS: u32 = 8;
const SEED_BUDGET_MS: f64 = 1_000.0;
/// The budget for the CLI's time, as a multiple of the page's.
const CLI_BUDGET_RATIO: f64 = 2.0;
const SEEK_BUDGET_MS: f64 = 500.0;

fn program(name: &str) -> PathBuf {
    PathBuf::from(env::var_os(PROGRAMS_VARIABLE).unwrap()).join(name)
}

/// Returns a command that runs the CLI with a program on Wasmtime.
fn cli(name: &str, args: &[&str]) -> Command {
    let mut command =
        Command::new(env::var_os("FAULTSCOPE_CLI").expect("FAULTSCOPE_CLI should name the CLI"));
    command.args(args).arg("--node").arg(program(name)).env("FAULTSCOPE_ENGINE", "wasmtime");
    command
}

/// Returns the output of a command that reaches a verdict.
fn output(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(matches!(output.status.code(), Some(0 | 1)), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the value of a line in the summary of a run.
fn field<'a>(summary: &'a str, key: &str) -> &'a str {
    let value = summary.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(": "));
    value.unwrap_or_else(|| panic!("no {key} in {summary}"))
}

fn step_count(summary: &str) -> u64 {
    field(summary, "steps").split(' ').next().unwrap().parse().unwrap()
}

/// Runs a program on both native engines, asserts that the summaries are equal, and returns one.
fn run_natively(name: &str, spec: &str) -> String {
    let mut command = cli(name, &["run", spec, "--until", "20s"]);
    let summary = output(&mut command);
    assert_eq!(output(command.env("FAULTSCOPE_ENGINE", "wasmi")), summary, "{name}");
    summary
}

fn assert_verdicts(name: &str, variant: &str, expected: [&str; 4]) {
    let text = output(&mut cli(name, &["check", "playground", "--variant", variant, "--json"]));
    let report: Value = serde_json::from_str(&text).unwrap();
    let verdicts = report["levels"].as_array().unwrap().iter().map(|level| {
        let otherwise = if level["passed"] == true { "passed" } else { "inconclusive" };
        level["failure"]["property"].as_str().unwrap_or(otherwise)
    });
    assert_eq!(Vec::from_iter(verdicts), expected, "{name}: {text}");
}

fn drop_program(page: &mut Page, name: &str) {
    let file_name = format!("{}.wasm", name.replace('/', "-"));
    drop_file(page, &file_name, &fs::read(program(name)).unwrap());
    wait_for_text(page, ".code-source", &file_name);
}

fn open_with(name: &str, variant: &str) -> Page {
    let mut page = Page::open(&format!("#playground:{variant}"), View::DESKTOP);
    page.wait_for("document.querySelector('.CodeMirror')");
    drop_program(&mut page, name);
    page
}

fn assert_page_agrees(page: &mut Page, summary: &str) {
    let steps = step_count(summary);
    let request = json!({"fingerprint": {"run": field(summary, "run"), "steps": steps}});
    let expected = format!("{steps} {}", field(summary, "fingerprint"));
    assert_eq!(page.eval(&format!("faultscope_request({request})")), expected, "{summary}");
}

fn examples_get_their_verdicts() {
    for release in RELEASES {
        for (example, variant, expected) in EXAMPLES {
            assert_verdicts(&format!("{release}/{example}"), variant, expected);
        }
    }
}

fn engines_and_page_agree_under_faults() {
    for release in RELEASES {
        for (example, variant, _) in EXAMPLES {
            let name = format!("{release}/{example}");
            let summary = run_natively(&name, &format!("playground:{variant};{FAULTY_RUN}"));
            assert!(
                field(&summary, "no-errors").starts_with("held") && step_count(&summary) > 100,
                "{summary}"
            );
            let mut page = open_with(&name, variant);
            assert_page_agrees(&mut page, &summary);
            page.finish();
        }
    }
}

fn mistakes_are_explained() {
    for release in RELEASES {
        let name = format!("{release}/mistakes");
        let mut page = open_with(&name, "echo");
        for (servers, cause, advice) in [
            (1, "not written yet (main.go:", "build again"),
            (2, "exited with status 3", "keep reading"),
            (3, "got a request", "log to standard error"),
            (4, "busy loop", "sleep"),
        ] {
            let summary = run_natively(&name, &format!("playground:echo;r1;s1;servers={servers}"));
            for part in ["n0 stopped", "at step", cause, advice] {
                assert!(field(&summary, "no-errors").contains(part), "{name} lacks {part:?}: {summary}");
            }
            assert_page_agrees(&mut page, &summary);
        }
        page.finish();
    }
}

fn plain_rust_runs_on_both_engines() {
    assert_verdicts("rust-unique-ids", "unique-ids", ["passed", "passed", "passed", "unique"]);
    let summary = run_natively("rust-unique-ids", &format!("playground:unique-ids;{FAULTY_RUN}"));
    assert!(field(&summary, "no-errors").starts_with("held"), "{summary}");
}

/// Follows `docs/gossip-glomers.md`.
fn lost_message_is_found_and_fixed() {
    let mut page = open_with("new/broadcast-naive", "broadcast");
    page.click(".code-find");
    wait_for_text(&mut page, ".bug-search .found", "has not returned message");
    wait_for_text(&mut page, ".code-steps", "is lost");
    drop_program(&mut page, "new/broadcast");
    wait_for_text(&mut page, ".code-find", "Find a bug");
    page.click(".code-find");
    wait_for_text(&mut page, ".bug-search", "passes every level that the challenge demands");
    page.finish();
}

#[expect(clippy::disallowed_methods, reason = "measures wall-clock time")]
fn elapsed_ms(work: impl FnOnce()) -> f64 {
    let start = Instant::now();
    work();
    start.elapsed().as_secs_f64() * 1e3
}

fn describe_budget(value: f64, budget: f64) -> String {
    format!("{} the budget of {budget}", if value <= budget { "within" } else { "OVER" })
}

/// Returns the summary of the benchmarks' run: a broadcast on five servers with 50 requests.
fn benchmark_run(name: &str) -> String {
    let summary = output(&mut cli(name, &["run", "playground:broadcast;r1;s99;servers=5", "--until", "20s"]));
    assert_eq!(field(&summary, "commands"), "50 issued, 50 ok");
    summary
}

/// Times a check on one thread, like the page's, and on the default engine. Includes starting the CLI.
fn cli_ms_per_seed(name: &str, level: FaultLevel, is_cached: bool) -> f64 {
    let mut command = cli(name, &["check", "playground", "--variant", "broadcast", "--level", level.id()]);
    command.arg(format!("--seeds=0..{BENCHMARK_SEEDS}"));
    command.env_remove("FAULTSCOPE_ENGINE").env("RAYON_NUM_THREADS", "1");
    let empty = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("empty-cache-{}", std::process::id()));
    fs::create_dir_all(&empty).unwrap();
    if !is_cached {
        command.env("HOME", &empty).env("XDG_CACHE_HOME", &empty);
    }
    let passed = format!("passed {BENCHMARK_SEEDS} runs");
    let total_ms = elapsed_ms(|| assert!(output(&mut command).contains(&passed), "{command:?}"));
    fs::remove_dir_all(empty).unwrap();
    total_ms / f64::from(BENCHMARK_SEEDS)
}

/// Times a check in a new page, so that no result is memoised. Includes loading the program into the worker.
fn page_ms_per_seed(name: &str, run: &str, level: FaultLevel) -> f64 {
    let mut page = open_with(name, "broadcast");
    let durations_ms = (0..BENCHMARK_SEEDS).map(|seed| {
        let check = json!({"run": run, "level": level as usize, "seed": seed, "lang": "en"});
        let (response, ms) = timed_request(&mut page, &json!({"check_program": check}));
        let result: Value = serde_json::from_str(&response).expect(&response);
        assert!(result["failure"].is_null() && result["cost"][1].as_u64() >= Some(50), "{response}");
        ms
    });
    let total_ms: f64 = durations_ms.sum();
    page.finish();
    total_ms / f64::from(BENCHMARK_SEEDS)
}

fn benchmark_time_per_seed() {
    for release in RELEASES {
        let name = format!("{release}/broadcast");
        let summary = benchmark_run(&name);
        for level in [FaultLevel::None, FaultLevel::Partitions] {
            let page_ms = page_ms_per_seed(&name, field(&summary, "run"), level);
            let budget = describe_budget(page_ms, SEED_BUDGET_MS);
            println!("{name}, {}: {page_ms:.0} ms per seed in the page, {budget} ms", level.id());
            for (is_cached, file) in [(false, "a new file"), (true, "cached code")] {
                let ratio = cli_ms_per_seed(&name, level, is_cached) / page_ms;
                let budget = describe_budget(ratio, CLI_BUDGET_RATIO);
                println!("  the CLI with {file}: {ratio:.2} times as long, {budget}");
            }
        }
    }
}

/// Measures from a click on the timeline to the rendered frame, including the harness's round trips.
fn benchmark_seeking_backwards() {
    let summary = benchmark_run("new/broadcast");
    let steps = step_count(&summary);
    let mut page = open_with("new/broadcast", "broadcast");
    page.eval(&format!("location.hash = '{};t{steps}'", field(&summary, "run")));
    wait_for_step(&mut page, steps);
    let (end_x, y) = playhead_position(&mut page);
    page.key("Home");
    wait_for_step(&mut page, 0);
    let (start_x, _) = playhead_position(&mut page);
    let mut max_ms = 0.0_f64;
    // The requests are at the start of the run, before the quiet period.
    for fraction in [0.12, 0.1, 0.08, 0.06, 0.04, 0.02] {
        page.click_at(end_x, y);
        page.advance(50);
        let from = current_step(&mut page);
        max_ms = max_ms.max(elapsed_ms(|| {
            page.click_at(start_x + (end_x - start_x) * fraction, y);
            page.fast_forward_until(&format!("Number(document.querySelector('.app').dataset.step) < {from}"));
        }));
    }
    println!(
        "seeking back from step {steps}: at most {max_ms:.0} ms, {} ms",
        describe_budget(max_ms, SEEK_BUDGET_MS)
    );
    page.finish();
}
