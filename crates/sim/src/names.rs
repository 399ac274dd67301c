//! Typed names of properties and of their evidence.
//!
//! Labs never spell these names. The catalogue compiler generates them with the `unchecked` constructors, whose
//! other users are code without a catalogue, such as tests.

use std::fmt::{self, Display};
use std::hash::Hash;

/// The id of a property, such as `money-conserved`.
///
/// Its methods create the property with a [`TypedMonitor`](crate::TypedMonitor).
/// [`Property::new`](crate::Property::new) takes any other monitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PropertyId(&'static str);

impl PropertyId {
    /// Creates an id without checking that a catalogue defines it.
    pub const fn unchecked(id: &'static str) -> Self {
        Self(id)
    }

    /// Returns the id as lessons, traces and the command line spell it.
    pub const fn as_str(self) -> &'static str {
        self.0
    }
}

impl Display for PropertyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

/// Named values that describe a violation or an example, to be substituted into a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Evidence(Vec<(&'static str, String)>);

impl Evidence {
    /// Creates evidence without checking that the names are the placeholders of a message.
    pub fn unchecked(values: &[(&'static str, &dyn Display)]) -> Self {
        Self(values.iter().map(|(name, value)| (*name, value.to_string())).collect())
    }

    /// Returns each name and its value.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.0.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// Returns whether there are no values.
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// A struct with one field for each placeholder of a property's message.
pub trait IntoEvidence {
    /// Formats the fields.
    fn into_evidence(self) -> Evidence;
}

/// The name of one value in the evidence of one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EvidenceKey {
    property: PropertyId,
    name: &'static str,
}

impl EvidenceKey {
    /// Creates a key without checking that the property's message has this placeholder.
    pub const fn unchecked(property: PropertyId, name: &'static str) -> Self {
        Self { property, name }
    }

    /// Returns the property whose evidence has the value.
    pub const fn property(self) -> PropertyId {
        self.property
    }

    /// Looks up the value in the evidence of [`EvidenceKey::property`].
    pub fn find_in(self, evidence: &Evidence) -> Option<&str> {
        evidence.iter().find(|(name, _)| *name == self.name).map(|(_, value)| value)
    }
}
