//! Parses test output and formats the summary of a run.

use std::fmt;
use std::time::Duration;

use crate::console::format_duration;

/// Length of each list of slowest items.
const SLOWEST_COUNT: usize = 10;

/// Counts of passed and failed checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Tally {
    passed: u32,
    pub(super) failed: u32,
}

impl Tally {
    /// Sums the `test result: ok. 3 passed; 0 failed; ...` lines of all test binaries.
    pub(super) fn parse(output: &str) -> Self {
        let number_before = |line: &str, word: &str| -> u32 {
            line.split(['.', ';'])
                .find_map(|part| part.strip_suffix(word)?.trim().parse().ok())
                .unwrap_or_default()
        };
        output
            .lines()
            .filter(|line| line.starts_with("test result: "))
            .map(|line| Self { passed: number_before(line, "passed"), failed: number_before(line, "failed") })
            .fold(Self::default(), Self::plus)
    }

    fn plus(self, other: Self) -> Self {
        Self { passed: self.passed + other.passed, failed: self.failed + other.failed }
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} passed, {} failed", self.passed, self.failed)
    }
}

/// The result of one step.
pub(super) struct StepReport {
    pub(super) name: String,
    pub(super) tally: Tally,
    pub(super) time: Duration,
    slowest: Vec<(Duration, String)>,
}

impl StepReport {
    /// Summarises a step's output. A step without tests counts as one check.
    pub(super) fn new(name: String, succeeded: bool, output: &str, time: Duration) -> Self {
        let mut tally = Tally::parse(output);
        let count = if succeeded { &mut tally.passed } else { &mut tally.failed };
        *count = (*count).max(1);
        Self { name, tally, time, slowest: slowest_tests(output) }
    }
}

/// Returns the slowest tests, from lines such as `time golden::raft: 12 ms`. Rust's built-in harness does not
/// time single tests, so its binaries are listed as a whole.
fn slowest_tests(output: &str) -> Vec<(Duration, String)> {
    let mut times = Vec::new();
    let mut untimed_binary = None;
    for line in output.lines() {
        if let Some(binary) = line.trim_start().strip_prefix("Running ") {
            untimed_binary = Some(binary);
        } else if let Some((_, timing)) = line.rsplit_once("time ")
            && let Some((name, ms)) = timing.strip_suffix(" ms").and_then(|rest| rest.rsplit_once(": "))
            && let Ok(ms) = ms.parse()
        {
            untimed_binary = None;
            times.push((Duration::from_millis(ms), name.to_owned()));
        } else if let Some((_, seconds)) = line.split_once("; finished in ")
            && let Ok(Ok(time)) = seconds.trim_end_matches('s').parse().map(Duration::try_from_secs_f64)
            && let Some(binary) = untimed_binary.take()
        {
            times.push((time, format!("all of {binary}")));
        }
    }
    times.sort();
    times.into_iter().rev().take_while(|(time, _)| time.as_secs() > 0).take(SLOWEST_COUNT).collect()
}

/// Formats each step's slowest tests, a table of the steps, and the totals.
pub(super) fn format_summary(outcomes: &[StepReport], time: Duration) -> String {
    let mut text = String::new();
    for outcome in outcomes.iter().filter(|outcome| !outcome.slowest.is_empty()) {
        text += &format!("\nslowest tests of `{}`:\n", outcome.name);
        for (time, name) in &outcome.slowest {
            text += &format!("{:>12}  {name}\n", format_duration(*time));
        }
    }
    text += &format!("\n{:<12} {:>8} {:>8} {:>14}\n", "step", "passed", "failed", "time");
    let total = outcomes.iter().fold(Tally::default(), |sum, outcome| sum.plus(outcome.tally));
    let rows = outcomes.iter().map(|outcome| (outcome.name.as_str(), outcome.tally, outcome.time));
    for (name, Tally { passed, failed }, time) in rows.chain([("total", total, time)]) {
        text += &format!("{name:<12} {passed:>8} {failed:>8} {:>14}\n", format_duration(time));
    }
    format!("{text}\n{total}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    const OUTPUT: &str = "  Running a.rs\n\
        test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out; finished in 2.00s\n\
        Running b.rs\ntime golden::raft: 1000 ms\ntest x ... time golden::ring: 3000 ms\ntime x: many ms\n\
        test result: FAILED. 3 passed; 2 failed; 0 ignored; 0 measured; 7 filtered out; finished in 4.00s\n\
        this line is no test result: 5 passed; 5 failed\n";

    #[test]
    fn tests_are_ranked_by_time() {
        let names: Vec<String> = slowest_tests(OUTPUT).into_iter().map(|(_, name)| name).collect();
        assert_eq!(names, ["golden::ring", "all of a.rs", "golden::raft"]);
    }

    #[test]
    fn summary_adds_up_binaries_and_steps() {
        let time = Duration::from_secs(65);
        let steps = [("native", false, OUTPUT), ("lint", false, ""), ("tidy", true, "")];
        let text = format_summary(
            &steps.map(|(name, ok, output)| StepReport::new(name.to_owned(), ok, output, time)),
            time,
        );
        assert!(
            text.lines().any(|line| line.split_whitespace().eq("native 15 2 1 min 5 s".split(' '))),
            "{text}"
        );
        assert!(text.ends_with("\n16 passed, 3 failed\n"), "{text}");
    }
}
