//! Read-only views of a run: diagrams and the event log.

pub mod annotated_text;
pub mod diagram;
pub mod eventlog;
pub mod spacetime;
