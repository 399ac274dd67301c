//! The steps that led to the failure of a property.

use serde_json::{Value, json};

use crate::units::format_seconds;

/// What led to the failure of a property.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailureTrace {
    /// A clause that adds to the property's own message, such as the values that a read could have returned.
    pub detail: Option<String>,
    /// The steps that bear on the failure, in order.
    pub steps: Vec<TracedStep>,
}

/// A step that bears on a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracedStep {
    /// The 1-based step number.
    pub number: u64,
    /// The virtual time in microseconds.
    pub at_us: u64,
    /// What happens in the step.
    pub text: String,
}

impl TracedStep {
    /// Returns the time, to the millisecond, and the text.
    pub fn label(&self) -> String {
        format!("{} {}", format_seconds(self.at_us / 1_000 * 1_000), self.text)
    }

    /// Returns an object with the keys `step`, `at_us` and `text`.
    pub fn to_json(&self) -> Value {
        json!({"step": self.number, "at_us": self.at_us, "text": self.text})
    }

    /// Reads the result of [`Self::to_json`]. Returns `None` if a key is missing.
    pub fn from_json(json: &Value) -> Option<Self> {
        let (number, at_us) = (json["step"].as_u64()?, json["at_us"].as_u64()?);
        Some(Self { number, at_us, text: json["text"].as_str()?.to_owned() })
    }
}
