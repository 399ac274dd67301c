//! The impact of faults over a whole run, such as writes lost or requests failed.
//!
//! A property stops at its first violation. These figures cover the run to its end.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;
use faultscope_sim::{Payload, Step, World};

use crate::i18n::LocalizedText;
use crate::strings;

/// One count in the summary of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImpactCount {
    /// The key in JSON output.
    pub id: &'static str,
    /// The display name, in lowercase.
    pub label: LocalizedText,
    /// The number of affected items.
    pub count: u64,
    /// The total number of items, affected or not.
    pub total: u64,
}

/// An observer that accumulates a lab's figures over the steps of a run.
pub trait ImpactMeter {
    /// Records a step, given the world after it.
    fn observe(&mut self, world: &World, step: &Step);

    /// Returns the figures, given the world after the last step.
    fn figures(&self, world: &World) -> Vec<ImpactCount>;

    /// Returns how far each clock that the protocol maintains is ahead of true time, in microseconds, given the world
    /// after the last step. A clock that is behind has a negative error.
    fn clock_errors_us(&self, _: &World) -> Vec<(NodeId, i64)> {
        Vec::new()
    }
}

/// A meter of the requests that failed.
pub struct FailedRequests {
    outcome: fn(&Payload) -> Option<bool>,
    completed: u64,
    failed: u64,
}

impl FailedRequests {
    /// Creates a meter. For a note that completes a request, `outcome` returns whether the request succeeded.
    pub fn new(outcome: fn(&Payload) -> Option<bool>) -> Self {
        Self { outcome, completed: 0, failed: 0 }
    }
}

impl ImpactMeter for FailedRequests {
    fn observe(&mut self, _: &World, step: &Step) {
        for has_succeeded in step.notes.iter().filter_map(self.outcome) {
            self.completed += 1;
            self.failed += u64::from(!has_succeeded);
        }
    }

    fn figures(&self, _: &World) -> Vec<ImpactCount> {
        let label = strings::IMPACT_REQUESTS_FAILED;
        vec![ImpactCount { id: "requests_failed", label, count: self.failed, total: self.completed }]
    }
}

/// A meter of the acknowledged writes, identified by a `W`, that are missing at the end of a run.
pub struct LostWrites<W> {
    acknowledged_in: fn(&Step) -> Option<W>,
    stored_in: fn(&World) -> Option<Vec<W>>,
    acknowledged: Vec<W>,
}

impl<W> LostWrites<W> {
    /// Creates a meter. `stored_in` returns the writes of the authoritative replica; if there is none, the meter
    /// reports no figure.
    pub fn new(acknowledged_in: fn(&Step) -> Option<W>, stored_in: fn(&World) -> Option<Vec<W>>) -> Self {
        Self { acknowledged_in, stored_in, acknowledged: Vec::new() }
    }
}

impl<W: Ord> ImpactMeter for LostWrites<W> {
    fn observe(&mut self, _: &World, step: &Step) {
        self.acknowledged.extend((self.acknowledged_in)(step));
    }

    fn figures(&self, world: &World) -> Vec<ImpactCount> {
        let Some(mut stored) = (self.stored_in)(world) else { return Vec::new() };
        sort(&mut stored);
        let count =
            self.acknowledged.iter().filter(|write| stored.binary_search(write).is_err()).count() as u64;
        let total = self.acknowledged.len() as u64;
        vec![ImpactCount { id: "writes_lost", label: strings::IMPACT_WRITES_LOST, count, total }]
    }
}
