//! Command outcomes, errors and exit codes.

use std::io;
use std::process::ExitCode;

use faultscope_glossary::GlossaryError;
use faultscope_lab::i18n::Lang;
use faultscope_lab::open_error::OpenError;
use faultscope_raster::RasterError;

use crate::script::ScriptError;

/// The exit code that shells report for a program that `SIGPIPE` has ended.
const BROKEN_PIPE_EXIT_CODE: u8 = 141;

/// The outcome of a command that ran to completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CliOutcome {
    /// All checks passed.
    Passed,
    /// A property was violated, a lesson's claim failed, or random runs established nothing.
    Failed,
    /// The check of a history, or a search of the state space, was inconclusive.
    Undecided,
}

/// An error that prevented a command from completing.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// Invalid input, with a one-line description.
    #[error("{0}")]
    Input(String),
    /// The output cannot be written.
    #[error("cannot write the output: {0}")]
    Output(#[from] io::Error),
}

impl From<ScriptError> for CliError {
    fn from(error: ScriptError) -> Self {
        Self::Input(error.to_string())
    }
}

impl From<RasterError> for CliError {
    fn from(error: RasterError) -> Self {
        Self::Input(error.to_string())
    }
}

impl From<GlossaryError> for CliError {
    fn from(error: GlossaryError) -> Self {
        Self::Input(error.to_string())
    }
}

impl From<OpenError> for CliError {
    fn from(error: OpenError) -> Self {
        let advice =
            if matches!(error, OpenError::MissingBinary(_)) { "; pass it with --node FILE" } else { "" };
        Self::Input(error.message(Lang::En) + advice)
    }
}

/// Converts a result to an exit code, printing any error to stderr.
pub(crate) fn exit_code(result: Result<CliOutcome, CliError>) -> ExitCode {
    match result {
        Ok(CliOutcome::Passed) => ExitCode::SUCCESS,
        Ok(CliOutcome::Failed) => ExitCode::from(1),
        Ok(CliOutcome::Undecided) => ExitCode::from(3),
        Err(CliError::Input(line)) => {
            // The message may echo user input, so strip terminal control characters.
            let line: String = line.chars().filter(|ch| !ch.is_control()).collect();
            eprintln!("faultscope: {line}");
            ExitCode::from(2)
        }
        // A reader such as `head` may close the pipe early. That needs no message, but the verdict is unknown.
        Err(CliError::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => {
            ExitCode::from(BROKEN_PIPE_EXIT_CODE)
        }
        Err(error) => {
            eprintln!("faultscope: {error}");
            ExitCode::from(2)
        }
    }
}
