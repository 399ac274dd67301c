//! The damage that a whole run does, such as writes lost or requests failed.
//!
//! A property stops at its first violation. These figures cover the run to its end.

use faultscope_sim::{Step, World};

use crate::lab::i18n::LocalizedText;

/// One count in the summary of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Figure {
    /// The key in JSON output.
    pub id: &'static str,
    /// The display name, in lowercase.
    pub label: LocalizedText,
    /// The number of affected items.
    pub count: u64,
    /// The number of all items.
    pub total: u64,
}

/// An observer that accumulates a lab's figures over the steps of a run.
pub trait ImpactMeter {
    /// Records a step, given the world after it.
    fn observe(&mut self, world: &World, step: &Step);

    /// Returns the figures, given the world after the last step.
    fn figures(&self, world: &World) -> Vec<Figure>;
}
