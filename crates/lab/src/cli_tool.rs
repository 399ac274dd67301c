//! Lab-specific command-line tools.
//!
//! A tool declares its arguments with clap, reaches files through a [`Host`] and writes to a supplied output. It does
//! no I/O directly, so it also runs in tests. The page has no tools.

#[cfg(not(target_family = "wasm"))]
mod command_line;

use std::io;

#[cfg(not(target_family = "wasm"))]
pub use self::command_line::{ToolArguments, one_line, one_of, with_suggestion};
use crate::i18n::{LocalizedText, closest_match, excerpt};

/// The I/O that the command line does for a tool. Each error is a [`ToolError::Input`] that says what is wrong.
pub trait Host {
    /// Reads a text file.
    ///
    /// # Errors
    /// Fails if the file cannot be read.
    fn read(&mut self, path: &str) -> Result<String, ToolError>;

    /// Returns whether a folder, or any folder within it, has a file of this name.
    ///
    /// # Errors
    /// Fails if the folder cannot be read.
    fn contains_file(&mut self, folder: &str, name: &str) -> Result<bool, ToolError>;

    /// Runs a Go program of one file with the `go` in `PATH`, and returns its standard output.
    ///
    /// # Errors
    /// Fails if there is no Go, or with the program's standard error if it fails.
    fn run_go(&mut self, source: &str, arguments: &[&str]) -> Result<String, ToolError>;
}

/// A command-line tool that a lab provides.
#[derive(Clone, Copy, Debug)]
pub struct Tool {
    /// The name used on the command line.
    pub name: &'static str,
    /// A one-sentence description.
    pub about: LocalizedText,
    #[cfg(not(target_family = "wasm"))]
    entry_points: command_line::EntryPoints,
}

/// An error from running a tool.
#[derive(Debug, thiserror::Error)]
pub enum ToolError {
    /// Invalid input, with a message that states the problem and its location.
    #[error("{0}")]
    Input(String),
    /// The output cannot be written.
    #[error("cannot write the output: {0}")]
    Output(#[from] io::Error),
}

/// Formats an error for an unknown name, suggesting the closest known name or listing all of them.
pub fn unknown_name_message(kind: &str, word: &str, known: &[&str]) -> String {
    let suggestion = closest_match(word, known.iter().copied());
    let word = excerpt(word);
    match suggestion {
        Some(suggestion) => format!("unknown {kind} “{word}”; did you mean “{suggestion}”?"),
        None => format!("unknown {kind} “{word}”; known: {}", known.join(" ")),
    }
}
