//! The error of this crate.

/// A mistake in a built-in lesson or in the list of related terms, with its location.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct GlossaryError(pub(crate) String);
