//! Runs a step's commands with their output redirected to a log file.

use std::io::{BufRead, BufReader, Seek, SeekFrom, Write};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};
use fs_err as fs;

use super::report::Tally;
use crate::console::{self, Stopwatch};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
/// The interval at which a running step's log is searched for failures.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How thorough the tests are, as `FAULTSCOPE_TIER` tells them. Both tiers of CI use `Full`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tier {
    Full,
    Exhaustive,
}

/// The log file and environment of one step.
pub(super) struct Runner {
    log: PathBuf,
    tier: Tier,
}

impl Runner {
    /// Creates or truncates the log.
    pub(super) fn new(log: PathBuf, tier: Tier) -> Result<Self> {
        fs::write(&log, "")?;
        Ok(Self { log, tier })
    }

    /// Returns a runner that appends to the same log, for another tier.
    pub(super) fn with_tier(&self, tier: Tier) -> Self {
        Self { log: self.log.clone(), tier }
    }

    /// Returns everything logged so far.
    pub(super) fn output(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.log)?).into_owned())
    }

    /// Sets a command's tier, and redirects its output.
    pub(super) fn configure(&self, command: &mut Command) -> Result<()> {
        let mut log = fs::OpenOptions::new().append(true).open(&self.log)?.into_file();
        writeln!(log, "$ {}", console::format_command(command))?;
        let tier = match self.tier {
            Tier::Full => "full",
            Tier::Exhaustive => "exhaustive",
        };
        command.env("FAULTSCOPE_TIER", tier).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        Ok(())
    }

    /// Runs a command. Prints its failures as they are logged, and a progress message every [`PROGRESS_INTERVAL`].
    pub(super) fn run(&self, command: &mut Command) -> Result<()> {
        self.configure(command)?;
        let stopwatch = Stopwatch::start();
        let step = self.log.file_stem().unwrap_or_default().display();
        let mut log = BufReader::new(fs::File::open(&self.log)?);
        log.seek(SeekFrom::End(0))?;
        thread::scope(|scope| {
            // Dropping the sender ends the progress thread.
            let (_running, finished) = channel::<()>();
            scope.spawn(move || {
                let (mut line, mut next_progress) = (Vec::new(), PROGRESS_INTERVAL);
                while finished.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                    for failure in read_failures(&mut log, &mut line) {
                        eprintln!("    {step}: {failure}");
                    }
                    if stopwatch.elapsed() >= next_progress {
                        next_progress += PROGRESS_INTERVAL;
                        eprintln!("    {step}: running for {}", stopwatch.format_elapsed());
                    }
                }
            });
            console::run(command)
        })
    }

    /// Like [`Self::run`], but also fails if the command runs no tests.
    pub(super) fn run_tests(&self, command: &mut Command) -> Result<()> {
        let before = Tally::parse(&self.output()?);
        self.run(command)?;
        ensure!(
            Tally::parse(&self.output()?) != before,
            "`{}` ran no tests",
            console::format_command(command)
        );
        Ok(())
    }
}

/// Reads the complete lines that `log` has gained, and returns those that name a failed test or that the browser tests
/// mark as its reason. `line` keeps an incomplete line for the next call.
fn read_failures(log: &mut impl BufRead, line: &mut Vec<u8>) -> Vec<String> {
    let mut failures = Vec::new();
    // A read error is reported when the whole log is read, at the end of the step.
    while log.read_until(b'\n', line).is_ok() && line.ends_with(b"\n") {
        let text = String::from_utf8_lossy(line).trim_end().to_owned();
        if text.starts_with("! ") || text.ends_with("... FAILED") {
            failures.push(text);
        }
        line.clear();
    }
    failures
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_failures_in_a_growing_log() {
        let mut line = Vec::new();
        let mut read = |text: &str| read_failures(&mut text.as_bytes(), &mut line);
        assert_eq!(read("test a ... ok\n! b failed: no canvas\ntest b ... FAI"), ["! b failed: no canvas"]);
        assert_eq!(read("LED\ntest c ... ok\n"), ["test b ... FAILED"]);
    }

    #[test]
    fn logs_output_and_reports_failures() {
        let folder = tempfile::tempdir().unwrap();
        let runner = Runner::new(folder.path().join("runner.log"), Tier::Full).unwrap();
        runner.run(Command::new("rustc").arg("--version")).unwrap();
        assert!(runner.run(Command::new("rustc").arg("--no-such-flag")).is_err());
        let error = runner.run_tests(Command::new("rustc").arg("--version")).unwrap_err();
        assert_eq!(error.to_string(), "`rustc --version` ran no tests");
        let output = runner.output().unwrap();
        assert!(output.starts_with("$ rustc --version\nrustc 1.") && output.contains("\nerror"), "{output}");
    }
}
