//! `cargo xtask test`: runs every check. It is the only command that CI runs.
//!
//! The steps share one target directory and feature set to avoid rebuilds. The browser tests' prerequisites
//! run in parallel with the other steps, because both have long single-threaded phases.

use std::collections::BTreeMap;
use std::process::{Command, ExitCode};
use std::thread;
use std::time::Duration;

use crate::console::{self, Result, Stopwatch};
use crate::workspace::{cargo, root};
use crate::{chromium, dist, npm, tidy};

/// One check or test suite.
struct Step {
    /// The name that selects this step on the command line.
    name: &'static str,
    description: &'static str,
    /// Steps that must not have failed. A step with prerequisites runs after all others.
    prerequisites: &'static [&'static str],
    run: fn() -> Result<Tally>,
}

/// All steps in execution order, fastest first.
const STEPS: [Step; 11] = [
    Step { name: "format", description: "check formatting", prerequisites: &[], run: check_format },
    Step {
        name: "tidy",
        description: "check project-specific source rules",
        prerequisites: &[],
        run: check_tidy,
    },
    Step { name: "lint", description: "clippy, native", prerequisites: &[], run: lint_native },
    Step { name: "lint-wasm", description: "clippy, WebAssembly", prerequisites: &[], run: lint_wasm },
    Step {
        name: "native",
        description: "unit, property, golden and lesson tests",
        prerequisites: &[],
        run: test_native,
    },
    Step {
        name: "docs",
        description: "build the documentation and check its links",
        prerequisites: &[],
        run: build_docs,
    },
    Step { name: "dist", description: "build the static site", prerequisites: &[], run: build_dist },
    Step {
        name: "chromium",
        description: "find or install Chromium",
        prerequisites: &[],
        run: find_chromium,
    },
    Step {
        name: "mermaid",
        description: "download Mermaid for the export tests",
        prerequisites: &[],
        run: find_mermaid,
    },
    Step {
        name: "axe",
        description: "download axe for the accessibility tests",
        prerequisites: &[],
        run: find_axe,
    },
    Step {
        name: "browser",
        description: "end-to-end tests in a real browser",
        prerequisites: &["dist", "chromium", "mermaid", "axe"],
        run: test_browser,
    },
];

/// The steps that run on a second thread to prepare the browser tests.
const BACKGROUND_STEPS: [&str; 4] = ["dist", "chromium", "mermaid", "axe"];

/// Counts of passed and failed checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Tally {
    passed: u32,
    failed: u32,
}

/// The result of one step.
struct Outcome {
    name: &'static str,
    tally: Tally,
    time: Duration,
}

/// Runs the named steps, or all if none is named. Continues after a failure so that one run reports
/// everything.
pub(crate) fn run(names: &[String]) -> Result<ExitCode> {
    let stopwatch = Stopwatch::start();
    let steps = select_steps(names)?;
    let (dependent, independent): (Vec<&Step>, Vec<&Step>) =
        steps.into_iter().partition(|step| !step.prerequisites.is_empty());
    let (background, independent): (Vec<&Step>, Vec<&Step>) =
        independent.into_iter().partition(|step| BACKGROUND_STEPS.contains(&step.name));
    let mut outcomes = thread::scope(|scope| {
        let background = scope.spawn(|| run_all(&background, Vec::new()));
        let outcomes = run_all(&independent, Vec::new());
        let background = background.join().map_err(|_| "test: a step panicked".to_owned())?;
        Ok::<_, String>(outcomes.into_iter().chain(background).collect())
    })?;
    outcomes = run_all(&dependent, outcomes);
    let total = outcomes.iter().fold(Tally::default(), |sum, outcome| sum.plus(outcome.tally));
    print!("{}", format_summary(&outcomes, total, stopwatch.elapsed()));
    Ok(if total.failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs steps in sequence and appends their results to `outcomes`.
fn run_all(steps: &[&Step], mut outcomes: Vec<Outcome>) -> Vec<Outcome> {
    for step in steps {
        eprintln!("==> {}: {}", step.name, step.description);
        outcomes.push(run_step(step, &outcomes));
    }
    outcomes
}

/// Returns the browser test command, using the same workspace-wide features as the other steps.
pub(crate) fn browser_test_command() -> Command {
    let mut command = cargo();
    command.args(["test", "--workspace", "--features", "faultscope/browser", "--test", "browser"]);
    command
}

fn select_steps(names: &[String]) -> Result<Vec<&'static Step>> {
    let all_names = || STEPS.iter().map(|step| step.name).collect::<Vec<_>>().join(", ");
    if let Some(unknown) = names.iter().find(|name| STEPS.iter().all(|step| step.name != *name)) {
        return Err(format!("test: unknown step `{unknown}`; the steps are {}", all_names()));
    }
    let is_selected = |step: &&Step| names.is_empty() || names.iter().any(|name| name == step.name);
    Ok(STEPS.iter().filter(is_selected).collect())
}

fn run_step(step: &Step, earlier: &[Outcome]) -> Outcome {
    let stopwatch = Stopwatch::start();
    let failed =
        earlier.iter().find(|outcome| outcome.tally.failed > 0 && step.prerequisites.contains(&outcome.name));
    let result = match failed {
        Some(prerequisite) => Err(format!("not run, because `{}` failed", prerequisite.name)),
        None => (step.run)(),
    };
    let tally = result.unwrap_or_else(|message| {
        eprintln!("error: {}: {message}", step.name);
        Tally { passed: 0, failed: 1 }
    });
    let time = stopwatch.elapsed();
    let verdict = if tally.failed == 0 { "ok" } else { "FAILED" };
    let Tally { passed, failed } = tally;
    eprintln!(
        "    {}: {verdict}: {passed} passed, {failed} failed, {}",
        step.name,
        console::format_duration(time)
    );
    Outcome { name: step.name, tally, time }
}

fn check_format() -> Result<Tally> {
    run_check(cargo().args(["fmt", "--all", "--check"]))
}

fn check_tidy() -> Result<Tally> {
    let findings = tidy::check_all(&root())?;
    for finding in &findings {
        eprintln!("{finding}");
    }
    Ok(if findings.is_empty() {
        Tally::ONE_PASSED
    } else {
        Tally { passed: 0, failed: saturating_u32(findings.len()) }
    })
}

fn lint_native() -> Result<Tally> {
    let features = ["--features", "faultscope/browser"];
    run_check(
        cargo()
            .args(["clippy", "--workspace", "--all-targets"])
            .args(features)
            .args(["--", "-D", "warnings"]),
    )
}

fn lint_wasm() -> Result<Tally> {
    let target = ["--target", "wasm32-unknown-unknown"];
    run_check(cargo().args(["clippy", "--package", "faultscope"]).args(target).args(["--", "-D", "warnings"]))
}

fn test_native() -> Result<Tally> {
    run_tests(cargo().args(["test", "--workspace", "--no-fail-fast"]).env("FAULTSCOPE_COSTS", "yes"))
}

fn build_docs() -> Result<Tally> {
    run_check(
        cargo()
            .args(["doc", "--workspace", "--no-deps", "--document-private-items"])
            .env("RUSTDOCFLAGS", "-D warnings"),
    )
}

fn build_dist() -> Result<Tally> {
    dist::build().map(|()| Tally::ONE_PASSED)
}

fn find_chromium() -> Result<Tally> {
    chromium::ensure_installed().map(|_| Tally::ONE_PASSED)
}

fn find_mermaid() -> Result<Tally> {
    npm::MERMAID.ensure_installed().map(|_| Tally::ONE_PASSED)
}

fn find_axe() -> Result<Tally> {
    npm::AXE.ensure_installed().map(|_| Tally::ONE_PASSED)
}

fn test_browser() -> Result<Tally> {
    let mut tests = browser_test_command();
    tests.env("CHROME", chromium::ensure_installed()?);
    tests
        .env("FAULTSCOPE_MERMAID", npm::MERMAID.ensure_installed()?)
        .env("FAULTSCOPE_AXE", npm::AXE.ensure_installed()?);
    run_tests(&mut tests)
}

/// Runs a command that counts as a single check.
fn run_check(command: &mut Command) -> Result<Tally> {
    let output = console::capture(&console::format_command(command), command)?;
    if output.status.success() {
        return Ok(Tally::ONE_PASSED);
    }
    print_output(&output);
    Err(format!("`{}` failed ({})", console::format_command(command), console::format_status(output.status)))
}

/// Runs a test command and counts its results.
fn run_tests(command: &mut Command) -> Result<Tally> {
    let output = console::capture(&console::format_command(command), command)?;
    let tally = parse_tally(&String::from_utf8_lossy(&output.stdout));
    for (lab, time) in parse_lab_times(&String::from_utf8_lossy(&output.stderr)) {
        eprintln!("    {lab}: {} in conformance tests, summed over threads", console::format_duration(time));
    }
    if output.status.success() && tally.failed == 0 && tally.passed > 0 {
        return Ok(tally);
    }
    print_output(&output);
    if tally.failed > 0 {
        return Ok(tally);
    }
    // Compilation failed, a test binary crashed, or no tests ran.
    let status = console::format_status(output.status);
    Err(format!("`{}`: {status} after {} passed tests", console::format_command(command), tally.passed))
}

fn print_output(output: &std::process::Output) {
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    eprint!("{}", String::from_utf8_lossy(&output.stdout));
}

/// Sums the `test result: ok. 3 passed; 0 failed; ...` lines of all test binaries.
fn parse_tally(text: &str) -> Tally {
    let number_before = |line: &str, word: &str| -> u32 {
        line.split(['.', ';'])
            .find_map(|part| part.trim().strip_suffix(word)?.trim().parse().ok())
            .unwrap_or_default()
    };
    text.lines()
        .filter(|line| line.starts_with("test result: "))
        .map(|line| Tally { passed: number_before(line, "passed"), failed: number_before(line, "failed") })
        .fold(Tally::default(), Tally::plus)
}

/// Sums the test time per lab from lines such as `lab raft: 12 ms`.
fn parse_lab_times(text: &str) -> BTreeMap<&str, Duration> {
    let mut times = BTreeMap::new();
    for line in text.lines() {
        let entry = line.strip_prefix("lab ").and_then(|line| line.strip_suffix(" ms")?.split_once(": "));
        if let Some((lab, Ok(ms))) = entry.map(|(lab, ms)| (lab, ms.parse())) {
            *times.entry(lab).or_default() += Duration::from_millis(ms);
        }
    }
    times
}

fn format_summary(outcomes: &[Outcome], total: Tally, time: Duration) -> String {
    let row = |name: &str, passed: &str, failed: &str, time: &str| {
        format!("{name:<12} {passed:>8} {failed:>8} {time:>14}\n")
    };
    let mut text = row("step", "passed", "failed", "time");
    for Outcome { name, tally, time } in outcomes {
        text += &row(
            name,
            &tally.passed.to_string(),
            &tally.failed.to_string(),
            &console::format_duration(*time),
        );
    }
    text +=
        &row("total", &total.passed.to_string(), &total.failed.to_string(), &console::format_duration(time));
    format!("\n{text}\n{} passed, {} failed\n", total.passed, total.failed)
}

fn saturating_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

impl Tally {
    const ONE_PASSED: Self = Self { passed: 1, failed: 0 };

    fn plus(self, other: Self) -> Self {
        Self { passed: self.passed + other.passed, failed: self.failed + other.failed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_of_test_binaries_add_up() {
        let text = "running 2 tests\n\
            test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.01s\n\
            test result: FAILED. 3 passed; 2 failed; 0 ignored; 0 measured; 7 filtered out; finished in 0.00s\n\
            this line is no test result: 5 passed; 5 failed\n";
        assert_eq!(parse_tally(text), Tally { passed: 15, failed: 2 });
    }

    #[test]
    fn lab_times_add_up() {
        let text = "lab raft: 12 ms\nlab ring: 5 ms\nlab raft: 3 ms\nlab x: many ms\n";
        let times = [("raft", Duration::from_millis(15)), ("ring", Duration::from_millis(5))];
        assert_eq!(parse_lab_times(text), BTreeMap::from(times));
    }

    #[test]
    fn command_that_runs_no_tests_fails() {
        let message = run_tests(Command::new("rustc").arg("--version")).unwrap_err();
        assert_eq!(message, "`rustc --version`: exit code 0 after 0 passed tests");
    }

    #[test]
    fn failed_check_is_an_error() {
        assert_eq!(run_check(Command::new("rustc").arg("--version")), Ok(Tally::ONE_PASSED));
        assert!(run_check(Command::new("rustc").arg("--no-such-flag")).is_err());
    }

    #[test]
    fn step_fails_if_prerequisite_failed() {
        let step = Step {
            name: "b",
            description: "",
            prerequisites: &["a"],
            run: || Ok(Tally { passed: 5, failed: 0 }),
        };
        let earlier =
            |failed| [Outcome { name: "a", tally: Tally { passed: 0, failed }, time: Duration::ZERO }];
        assert_eq!(run_step(&step, &earlier(0)).tally, Tally { passed: 5, failed: 0 });
        assert_eq!(run_step(&step, &earlier(1)).tally, Tally { passed: 0, failed: 1 });
    }

    #[test]
    fn steps_are_chosen_by_name() {
        let names = |args: &[&str]| {
            let args: Vec<String> = args.iter().map(ToString::to_string).collect();
            select_steps(&args).map(|steps| steps.iter().map(|step| step.name).collect::<Vec<_>>())
        };
        assert_eq!(names(&[]).unwrap().len(), STEPS.len());
        assert_eq!(names(&["tidy", "format"]).unwrap(), ["format", "tidy"]);
        assert!(names(&["tydi"]).unwrap_err().starts_with("test: unknown step `tydi`; the steps are format"));
    }

    #[test]
    fn summary_ends_with_totals() {
        let tally = Tally { passed: 3, failed: 1 };
        let outcome = Outcome { name: "native", tally, time: Duration::from_secs(65) };
        let text = format_summary(&[outcome], tally, Duration::from_secs(65));
        let lines: Vec<Vec<&str>> = text.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(lines[2], ["native", "3", "1", "1", "min", "5", "s"]);
        assert!(text.ends_with("\n3 passed, 1 failed\n"), "{text}");
    }
}
