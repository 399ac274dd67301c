//! The error type of the catalogue compiler.

use std::fmt;

use crate::IndentationError;

/// An error in a catalogue. Displays as `LINE: MESSAGE`, to follow a file name.
#[derive(Debug)]
pub(crate) struct CodegenError {
    pub(crate) line: usize,
    pub(crate) message: String,
}

impl CodegenError {
    pub(crate) fn new(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
    }
}

impl From<IndentationError> for CodegenError {
    fn from(error: IndentationError) -> Self {
        Self::new(error.line, IndentationError::MESSAGE)
    }
}

impl fmt::Display for CodegenError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.line, self.message)
    }
}

impl std::error::Error for CodegenError {}
