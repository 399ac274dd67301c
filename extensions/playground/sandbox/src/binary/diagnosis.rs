//! Finds out from standard error why a Go or Rust program ended.

use super::Stop;
use crate::streams::{QUOTE_CHARS, shorten};

/// Parts of the errors that Go and Rust return for a file, a user's directory or a socket under WASI, in lower case.
const IO_ERRORS: [&str; 8] = [
    "$home is not defined",
    "$home are defined",
    "bad file number",
    "no such file or directory",
    "pre-opened file",
    "not implemented on wasip1",
    "dial tcp",
    "listen tcp",
];

/// Explains an exit with `status` or, without one, a trap. `stderr` is what the program logged in its last step.
pub(super) fn diagnose(stderr: &str, status: Option<u32>) -> Stop {
    let panic = match status {
        Some(0) => None,
        _ => go_panic(stderr).or_else(|| rust_panic(stderr)),
    };
    let last_line = stderr.trim_end().lines().next_back().unwrap_or_default();
    let (message, location) = panic.unwrap_or((last_line, None));
    let mut text = shorten(message, QUOTE_CHARS);
    if let Some(path) = location {
        text = format!("{text} ({})", shorten(path.rsplit(['/', '\\']).next().unwrap_or(path), QUOTE_CHARS));
    }
    let message = message.to_ascii_lowercase();
    match status {
        _ if message.contains("all goroutines are asleep") => Stop::Deadlock,
        _ if message.contains("failed to spawn thread") || message.contains("can't spawn worker thread") => {
            Stop::Thread
        }
        _ if IO_ERRORS.iter().any(|error| message.contains(error)) => Stop::FileOrNetwork(text),
        _ if panic.is_some() => Stop::Panic(text),
        Some(status) => Stop::Exit(status, text),
        None => Stop::Trap(text),
    }
}

/// Returns the message of a Go panic, and the position of its innermost frame in the user's own code.
fn go_panic(stderr: &str) -> Option<(&str, Option<&str>)> {
    let mut lines = stderr.lines();
    let message =
        lines.find_map(|line| line.strip_prefix("panic: ").or_else(|| line.strip_prefix("fatal error: ")))?;
    // A frame is a line with the function, and an indented one with `path:line +offset`.
    let frames = lines.clone().zip(lines.skip(1)).filter_map(|(function, position)| {
        Some((
            function,
            position.strip_prefix('\t')?.split(" +0x").next().filter(|path| path.contains(".go:"))?,
        ))
    });
    let mut own_frames = frames.filter(|(function, path)| !is_library_frame(function, path));
    Some((message, own_frames.next().map(|(_, path)| path)))
}

fn is_library_frame(function: &str, path: &str) -> bool {
    /// The top-level folders of the standard packages in which a caller's mistake may panic.
    const STANDARD: [&str; 20] = [
        "bufio",
        "bytes",
        "container",
        "context",
        "crypto",
        "encoding",
        "fmt",
        "internal",
        "log",
        "maps",
        "math",
        "os",
        "panic",
        "reflect",
        "runtime",
        "slices",
        "sort",
        "strings",
        "sync",
        "time",
    ];
    let function = function.trim_start_matches("created by ");
    let package = function.split(['.', '/', '(']).next().unwrap_or_default();
    // The folder of a downloaded module ends with its version.
    STANDARD.contains(&package)
        || function.starts_with("github.com/jepsen-io/maelstrom/demo/go.")
        || path.contains("@v")
}

/// Returns the message and position of a Rust panic.
fn rust_panic(stderr: &str) -> Option<(&str, Option<&str>)> {
    let mut lines = stderr.split_once(" panicked at ")?.1.lines();
    let location = lines.next()?.trim_end_matches(':');
    Some((lines.next()?, Some(location)))
}
