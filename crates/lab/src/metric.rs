//! Metadata that relates a lab to real systems: operational metrics, the scope of the model, and sourced
//! claims.

use crate::i18n::LocalizedText;

/// A metric that operators monitor in the real system.
#[derive(Clone, Copy, Debug)]
pub struct MetricSpec {
    /// The metric's name in monitoring systems.
    pub name: &'static str,
    /// The product that uses this name. Empty if the metric has no established name.
    pub product: &'static str,
    /// The expression that computes the metric from node states. See `faultscope_framework::render::metrics`.
    pub expression: &'static str,
    /// A description of the quantity measured.
    pub description: LocalizedText,
}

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
