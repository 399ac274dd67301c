//! Benchmarks of simulation, seeking, playback, hints and grading in the browser. Only the results are asserted.
//! The exhaustive tier repeats them, and prints the measured times.

use faultscope_assignment::AssignmentRoute;
use faultscope_catalogue::bench::{Workload, seek_positions};
use faultscope_lesson::puzzle::{GameStatus, Hint};

use super::assignments::{TOTALS_JS, assignment, completed, drop_js};
use super::harness::is_exhaustive;
use super::onboarding::FIRST_VISIT_JS;
use super::playground::{spec_with, wait_for_editor};
use crate::prelude::*;

checks![
    Once(throughput_benchmark_matches_native),
    Once(seek_benchmark_reaches_requested_steps),
    Once(grading_time_of_a_class),
    Once(hint_time_of_every_puzzle),
    Once(pass_time_on_one_and_two_workers),
    Once(frame_time_of_every_lab)
];

/// Virtual duration of a throughput run.
const RUN_SECONDS: u64 = 600;
/// Number of measured rounds, after one warm-up round that includes compilation.
const ROUNDS: usize = 5;
/// Length of the runs in the seek benchmark.
const SEEK_RUN_STEPS: u64 = 1_000_000;

/// The budget for a frame's script time in a lab's opening scenario, in milliseconds.
const FRAME_BUDGET_MS: f64 = 2.0;

/// The budget for grading 200 hand-ins of 20 questions, in seconds.
const GRADING_BUDGET_SECONDS: f64 = 10.0;

/// The budget for 95% of hints, in milliseconds.
const HINT_BUDGET_MS: f64 = 1_000.0;

/// A script that makes the harness's frames of 50 ms look like those of a 60 Hz display, so that each does as much
/// work as it would there. `timeFrames(count)` returns the duration of each, including the renders that it causes.
const FRAME_TIMER_JS: &str = "{
    const request = window.requestAnimationFrame;
    let startMs;
    window.requestAnimationFrame = (callback) => request((nowMs) => {
        startMs = performance.now();
        callback(nowMs / 3);
    });
    window.timeFrames = async (count) => {
        const durationsMs = [];
        while (durationsMs.length < count) {
            startMs = undefined;
            await harness.advance(50);
            if (startMs === undefined) break;
            durationsMs.push(performance.now() - startMs);
        }
        return durationsMs;
    };
}";

/// Plays each lab's opening scenario as a first-time visitor sees it. The labs take turns, so that they do not compete
/// for the processor.
fn frame_time_of_every_lab() {
    let (warm_up, count) = if is_exhaustive() { (120, 600) } else { (0, 10) };
    let view = View { width: 1280, height: 720, ..View::DESKTOP };
    let script = format!("{FIRST_VISIT_JS}\n{FRAME_TIMER_JS}");
    let is_measured = |lab: &&Lab| is_exhaustive() || faultscope_testing::SAMPLE_LABS.contains(&lab.id);
    for lab in faultscope_catalogue::all_labs().filter(is_measured) {
        let mut page = Page::open_with_script(&format!("#{}", lab.id), view, &script);
        wait_for_lab(&mut page, lab.id);
        let start_us = now_us(&mut page);
        page.eval(&format!("timeFrames({warm_up})"));
        let mut durations_ms: Vec<f64> =
            serde_json::from_value(page.eval(&format!("timeFrames({count})"))).unwrap();
        assert!(durations_ms.len() == count && now_us(&mut page) > start_us, "{} stopped playing", lab.id);
        durations_ms.sort_by(f64::total_cmp);
        let mean_ms = durations_ms.iter().sum::<f64>() / count as f64;
        println!(
            "{:<12} {count} frames, mean {mean_ms:.2} ms, p50 {:.1} ms, p95 {:.1} ms: the mean is {} the budget of {FRAME_BUDGET_MS} ms",
            lab.id,
            durations_ms[count / 2],
            durations_ms[count * 95 / 100],
            if mean_ms <= FRAME_BUDGET_MS { "within" } else { "OVER" }
        );
        page.finish();
    }
}

/// Measures from the drop to the finished table. The hand-ins are written natively, so full marks also show that both
/// platforms generate the same questions.
fn grading_time_of_a_class() {
    let set = assignment(&[
        "skill.raft.votes.2",
        "skill.raft.committed.2",
        "skill.raft.next-leader.2",
        "skill.raft.append-entries.2",
        "skill.ring.owner.2",
        "skill.ring.join.2",
        "skill.ring.replicas.2",
        "skill.commit.restart.2",
        "skill.commit.blocked.2",
        "skill.commit.cost.2",
    ]);
    let count = if is_exhaustive() { 200 } else { 2 };
    let names = Vec::from_iter((0..count).map(|number| format!("Student {number:03}")));
    let files = Vec::from_iter(names.iter().map(|name| completed(&set, name).to_file()));
    let mut page = Page::open(&format!("#{}", AssignmentRoute::teacher(&set, &[])), View::DESKTOP);
    page.wait_for("document.querySelector('.hand-in-drop')");
    page.eval(&format!("window.startMs = performance.now(), {}", drop_js(&files)));
    page.wait_for("document.querySelector('.grade-table[aria-busy=false]')");
    let seconds = page.eval("(performance.now() - startMs) / 1000").as_f64().unwrap();
    assert_eq!(page.eval(TOTALS_JS), Value::from_iter(names.iter().map(|name| format!("{name} 20"))));
    println!(
        "{count} hand-ins of 20 questions in {seconds:.1} s: the budget for 200 is {GRADING_BUDGET_SECONDS} s"
    );
    page.finish();
}

/// Asks the worker for hints up to three random moves off each solution, and plays them natively.
fn hint_time_of_every_puzzle() {
    let report = |name: &str, durations_ms: &mut [f64]| {
        durations_ms.sort_by(f64::total_cmp);
        let count = durations_ms.len();
        let [p50, p95] = [50, 95].map(|percent| durations_ms[count * percent / 100]);
        println!(
            "{name:<20} {count} hints, p50 {p50:.0} ms, p95 {p95:.0} ms: the budget is {HINT_BUDGET_MS} ms"
        );
    };
    let (mut page, mut durations_ms) = (Page::open("", View::DESKTOP), Vec::new());
    for source in LABS.iter().flat_map(|lab| lab.puzzles) {
        let (puzzle, first) = (faultscope_catalogue::open_puzzle(source.text).unwrap(), durations_ms.len());
        let detours = (0..3).flat_map(|seed| puzzle.detours(seed));
        for detour in detours.take(if is_exhaustive() { usize::MAX } else { 1 }) {
            let run = puzzle.spec(&puzzle.play(&detour).unwrap()).to_string();
            let (response, ms) =
                timed_request(&mut page, &json!({"hint": {"run": run, "puzzle": source.text}}));
            let hint: Hint = response.parse().unwrap_or_else(|_| panic!("{run}: {response}"));
            let won = puzzle.play(&[&detour[..hint.kept_moves], &hint.moves[..]].concat()).unwrap();
            assert_eq!(puzzle.standing(&won).outcome, GameStatus::Won, "{run}: {hint}");
            durations_ms.push(ms);
        }
        report(source.id, &mut durations_ms[first..]);
    }
    report("all puzzles", &mut durations_ms);
    page.finish();
}

/// Times *Find a bug* on a correct program. Its report must not depend on the number of workers.
fn pass_time_on_one_and_two_workers() {
    let link = match is_exhaustive() {
        true => spec_with(
            "lin-kv",
            include_str!("../../extensions/playground/lab/tests/lab/cases/lin-kv.leases.good.js"),
        ),
        false => "playground:echo;r1;s1;code=solution;clients=1".to_owned(),
    };
    let [one, two] = [1, 2].map(|workers| {
        let script =
            format!("Object.defineProperty(navigator, 'hardwareConcurrency', {{ value: {workers} }});");
        let mut page = Page::open_with_script(&format!("#{link};t5"), View::DESKTOP, &script);
        wait_for_editor(&mut page);
        page.eval("window.startMs = performance.now()");
        page.click(".code-find");
        page.wait_for("document.querySelector('.bug-search[data-running=false]')");
        let seconds = page.eval("(performance.now() - startMs) / 1000").as_f64().unwrap();
        println!("workers: {workers}, a pass takes {seconds:.1} s");
        let report = text_content(&mut page, ".bug-search");
        page.finish();
        report
    });
    assert!(one.contains("160 runs passed"), "{one}");
    assert_eq!(one, two);
}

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
pub(crate) fn timed_request(page: &mut Page, request: &Value) -> (String, f64) {
    let response = page.eval(&format!("faultscope_request({{ timed: {request} }})"));
    let response = response.as_str().unwrap_or_else(|| panic!("{request}: {response}"));
    let (elapsed_ms, body) = response.split_once(' ').unwrap_or_else(|| panic!("{request}: {response}"));
    (body.to_owned(), elapsed_ms.parse().unwrap_or_else(|error| panic!("{request}: {response}: {error}")))
}
