//! Metadata that relates a lab to real systems: the scope of the model, and sourced claims.

use crate::i18n::LocalizedText;

/// The scope and limits of a lab's model.
#[derive(Clone, Copy, Debug)]
pub struct ModelScope {
    /// The behaviour that is modelled.
    pub modeled: LocalizedText,
    /// The behaviour that is omitted.
    pub omitted: LocalizedText,
}

/// A statement that a lab makes about a real system or paper.
#[derive(Clone, Copy, Debug)]
pub struct SourcedClaim {
    /// The id of the lesson or experiment that demonstrates the claim.
    pub shown_by: &'static str,
    /// The citation.
    pub source: &'static str,
    /// The statement itself.
    pub statement: LocalizedText,
}
