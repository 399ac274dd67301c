//! A variant's default start and bounds for a state-space search.

use faultscope_sim::{Bounds, DiskModel, ParseError, RunSpec};

/// A run and bounds that are small enough to search: for a naive variant, ones that contain a counterexample.
///
/// The search starts after the run's last action, or after boot if it has none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchScenario {
    /// The seed, settings and actions in run spec syntax, such as `s1;servers=3;@10000fire.n1.0`.
    pub run: &'static str,
    /// The maximum number of crashes per path.
    pub crashes: u32,
    /// The maximum number of timer firings per path.
    pub timers: u32,
    /// The maximum number of workload commands per path.
    pub commands: u32,
    /// The durability model for writes.
    pub disks: DiskModel,
}

impl SearchScenario {
    /// Creates a scenario that only reorders messages.
    pub const fn new(run: &'static str) -> Self {
        Self { run, crashes: 0, timers: 0, commands: 0, disks: DiskModel::Immediate }
    }

    /// Returns the scenario's run for the lab and variant with these ids.
    ///
    /// # Errors
    /// Returns [`ParseError`] if [`Self::run`] is malformed.
    pub fn spec(&self, lab: &str, variant: &str) -> Result<RunSpec, ParseError> {
        format!("{lab}:{variant};r1;{}", self.run).parse()
    }

    /// Returns the scenario's bounds, with the default limits on states and memory.
    pub fn bounds(&self) -> Bounds {
        Bounds {
            crashes: Some(self.crashes),
            timers: Some(self.timers),
            commands: Some(self.commands),
            disks: self.disks,
            ..Bounds::default()
        }
    }
}
