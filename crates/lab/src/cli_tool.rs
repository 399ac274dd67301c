//! Lab-specific command-line tools.
//!
//! A tool parses its own arguments, reaches files through a [`Host`] and writes to a supplied output. It does
//! no I/O directly, so it also runs in tests and in the browser.

use std::io::{self, Write};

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

/// The function that runs a tool.
pub type EntryPoint =
    fn(arguments: &[String], host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError>;

/// A command-line tool that a lab provides.
#[derive(Clone, Copy, Debug)]
pub struct Tool {
    /// The name used on the command line.
    pub name: &'static str,
    /// A one-sentence description.
    pub about: LocalizedText,
    /// The argument synopsis.
    pub usage: &'static str,
    /// The entry point.
    pub run: EntryPoint,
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

/// Parsed arguments: options (`--flag value` or `--flag=value`) and switches.
#[derive(Debug, Default)]
pub struct Arguments {
    values: Vec<(&'static str, String)>,
    switches: Vec<&'static str>,
}

impl Arguments {
    /// Parses command-line arguments.
    ///
    /// # Errors
    /// Returns [`ToolError::Input`] if a flag is unknown, repeated or missing its value.
    pub fn parse(
        args: &[String],
        options: &'static [&'static str],
        switches: &'static [&'static str],
    ) -> Result<Self, ToolError> {
        let mut parsed = Self::default();
        let mut args = args.iter();
        while let Some(arg) = args.next() {
            let (flag, inline_value) = match arg.split_once('=') {
                Some((flag, value)) => (flag, Some(value.to_owned())),
                None => (arg.as_str(), None),
            };
            if let Some(&known) = options.iter().find(|known| **known == flag) {
                let value = inline_value.or_else(|| args.next().cloned());
                let value = value.ok_or_else(|| ToolError::Input(format!("{flag} needs a value")))?;
                if parsed.value(known).is_some() {
                    return Err(ToolError::Input(format!("{flag} was given more than once")));
                }
                parsed.values.push((known, value));
            } else if let Some(&known) = switches.iter().find(|known| **known == arg) {
                parsed.switches.push(known);
            } else {
                let known: Vec<&str> = options.iter().chain(switches).copied().collect();
                return Err(ToolError::Input(unknown_name_message("argument", arg, &known)));
            }
        }
        Ok(parsed)
    }

    /// Returns the value of an option, if given.
    pub fn value(&self, flag: &str) -> Option<&str> {
        self.values.iter().find(|(known, _)| *known == flag).map(|(_, value)| value.as_str())
    }

    /// Returns the value of a required option.
    ///
    /// # Errors
    /// Returns [`ToolError::Input`] if the option is missing.
    pub fn required(&self, flag: &str) -> Result<&str, ToolError> {
        self.value(flag).ok_or_else(|| ToolError::Input(format!("{flag} is missing")))
    }

    /// Returns whether a switch was given.
    pub fn has(&self, flag: &str) -> bool {
        self.switches.contains(&flag)
    }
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
