//! The violations that a span of steps contains, in words.

use std::ops::RangeInclusive;

use faultscope_lab::i18n::Lang;
use faultscope_sim::{MonitorStatus, Property};

use super::Session;

/// The violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribedViolation {
    /// The id of the violated property.
    pub property: &'static str,
    /// The step that violated it.
    pub step: u64,
    /// The virtual time of that step.
    pub at_us: u64,
    /// What was wrong then.
    pub description: String,
}

impl Session {
    /// Describes the invariants that are violated within `steps`, in the order of the properties. Returns none while
    /// verdicts are hidden.
    pub fn describe_violations(&self, steps: RangeInclusive<u64>, lang: Lang) -> Vec<DescribedViolation> {
        let describe = |property: &Property| {
            let MonitorStatus::Triggered { step, at_us, .. } = property.status else { return None };
            if self.hides_verdicts() || !steps.contains(&step) {
                return None;
            }
            let description = self.describe_violation(property, lang)?;
            Some(DescribedViolation { property: property.id, step, at_us, description })
        };
        self.properties().iter().filter_map(describe).collect()
    }
}
