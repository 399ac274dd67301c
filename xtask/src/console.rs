//! Subprocess execution, progress output and the error type shared by all tasks.

use std::path::Path;
use std::process::{Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// A result whose error is a one-line message with context.
pub(crate) type Result<T> = std::result::Result<T, String>;

/// Interval between progress messages while a command's output is captured.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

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
    let status = command.status().map_err(|error| spawn_error(command, &error))?;
    if status.success() {
        Ok(())
    } else {
        Err(format!("`{}` failed ({})", format_command(command), format_status(status)))
    }
}

/// Runs a command and returns its stdout without trailing whitespace.
pub(crate) fn read_stdout(command: &mut Command) -> Result<String> {
    let output = command.stdin(Stdio::null()).output().map_err(|error| spawn_error(command, &error))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        return Err(format!(
            "`{}` failed ({}): {}",
            format_command(command),
            format_status(output.status),
            stderr.trim()
        ));
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim_end().to_owned())
}

/// Runs a command and captures stdout and stderr, printing progress every [`PROGRESS_INTERVAL`].
pub(crate) fn capture(description: &str, command: &mut Command) -> Result<Output> {
    let child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|error| spawn_error(command, &error))?;
    let stopwatch = Stopwatch::start();
    let (done_sender, done_receiver) = channel();
    let waiter = thread::spawn(move || {
        let output = child.wait_with_output();
        // The receiver outlives this thread, so sending cannot fail.
        let _ = done_sender.send(());
        output
    });
    while done_receiver.recv_timeout(PROGRESS_INTERVAL) == Err(RecvTimeoutError::Timeout) {
        eprintln!("    {description}: running for {}", stopwatch.format_elapsed());
    }
    match waiter.join() {
        Ok(output) => output.map_err(|error| format!("`{}`: {error}", format_command(command))),
        Err(_) => Err(format!("`{}`: the waiting thread panicked", format_command(command))),
    }
}

/// Returns an error if a subcommand that takes no arguments was given any.
pub(crate) fn reject_arguments(command: &str, arguments: &[String]) -> Result<()> {
    match arguments.first() {
        None => Ok(()),
        Some(argument) => Err(format!("`{command}` takes no arguments, but got `{argument}`")),
    }
}

/// Formats a command line, without the program's directory.
pub(crate) fn format_command(command: &Command) -> String {
    let program = command.get_program();
    let name = Path::new(program).file_name().unwrap_or(program);
    let argv = std::iter::once(name).chain(command.get_args());
    argv.map(|arg| arg.to_string_lossy().into_owned()).collect::<Vec<_>>().join(" ")
}

pub(crate) fn format_status(status: ExitStatus) -> String {
    match status.code() {
        Some(code) => format!("exit code {code}"),
        None => status.to_string(),
    }
}

fn spawn_error(command: &Command, error: &std::io::Error) -> String {
    format!("cannot start `{}`: {error}", format_command(command))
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
        let message = run(Command::new("rustc").arg("--no-such-flag").stderr(Stdio::null())).unwrap_err();
        assert!(message.starts_with("`rustc --no-such-flag` failed"), "{message}");
        let message = read_stdout(&mut Command::new("no-such-program-here")).unwrap_err();
        assert!(message.starts_with("cannot start `no-such-program-here`"), "{message}");
    }

    #[test]
    fn capture_returns_stdout() {
        let output = capture("version", Command::new("rustc").arg("--version")).unwrap();
        assert!(String::from_utf8_lossy(&output.stdout).starts_with("rustc "));
    }
}
