//! Subprocess execution and progress output.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

/// A wall-clock timer for progress messages.
pub(crate) struct Stopwatch(Instant);

impl Stopwatch {
    #[expect(clippy::disallowed_methods, reason = "times build tasks, never a simulation")]
    pub(crate) fn start() -> Self {
        Self(Instant::now())
    }

    pub(crate) fn elapsed(&self) -> Duration {
        self.0.elapsed()
    }

    /// Formats the elapsed time with [`format_duration`].
    pub(crate) fn format_elapsed(&self) -> String {
        format_duration(self.elapsed())
    }
}

/// Formats a duration, such as `12.3 s` or `3 min 5 s`.
pub(crate) fn format_duration(duration: Duration) -> String {
    match duration.as_secs() {
        0..60 => format!("{:.1} s", duration.as_secs_f64()),
        seconds => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

/// Runs a slow step, printing its description, typical duration and actual duration.
pub(crate) fn with_progress<T>(
    description: &str,
    typical_duration: &str,
    step: impl FnOnce() -> Result<T>,
) -> Result<T> {
    eprintln!("==> {description} (usually {typical_duration})");
    let stopwatch = Stopwatch::start();
    let value = step()?;
    eprintln!("    done in {}", stopwatch.format_elapsed());
    Ok(value)
}

/// Runs a command with inherited output. Errors name the command.
pub(crate) fn run(command: &mut Command) -> Result<()> {
    let status = command.status().with_context(|| spawn_error(command))?;
    ensure!(status.success(), "`{}` failed ({status})", format_command(command));
    Ok(())
}

/// Runs a command and returns its stdout without trailing whitespace.
pub(crate) fn read_stdout(command: &mut Command) -> Result<String> {
    let output = command.stdin(Stdio::null()).output().with_context(|| spawn_error(command))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "`{}` failed ({}) {}",
        format_command(command),
        output.status,
        stderr.trim()
    );
    Ok(String::from_utf8_lossy(&output.stdout).trim_end().to_owned())
}

/// Formats a command line, without the program's directory.
pub(crate) fn format_command(command: &Command) -> String {
    let program = command.get_program();
    let name = Path::new(program).file_name().unwrap_or(program);
    let argv = std::iter::once(name).chain(command.get_args());
    argv.map(|arg| arg.to_string_lossy().into_owned()).collect::<Vec<_>>().join(" ")
}

fn spawn_error(command: &Command) -> String {
    format!("cannot start `{}`", format_command(command))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_durations() {
        assert_eq!(format_duration(Duration::from_millis(1_234)), "1.2 s");
        assert_eq!(format_duration(Duration::from_secs(185)), "3 min 5 s");
    }

    #[test]
    fn errors_name_the_command() {
        let message =
            run(Command::new("rustc").arg("--no-such-flag").stderr(Stdio::null())).unwrap_err().to_string();
        assert!(message.starts_with("`rustc --no-such-flag` failed"), "{message}");
        let message = read_stdout(&mut Command::new("no-such-program-here")).unwrap_err().to_string();
        assert!(message.starts_with("cannot start `no-such-program-here`"), "{message}");
    }
}
