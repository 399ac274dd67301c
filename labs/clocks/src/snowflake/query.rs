//! The ids that the workers have issued, for the monitors and the view.

use std::collections::VecDeque;

use faultscope_protocol::clocks::snowflake::{Id, Note};

use super::{Step, WORKERS};

/// The number of ids remembered for each worker: 2.5 s at the default interval.
pub(super) const REMEMBERED_IDS: u32 = 128;

/// Returns the 0-based position of the worker with this number.
pub(super) fn worker_index(number: u16) -> usize {
    usize::from(number.saturating_sub(1)) % WORKERS
}

/// Returns the ids that a step issued. A step that completes a forced write may release several.
pub(super) fn issued_ids(step: Step<'_>) -> impl Iterator<Item = Id> {
    step.notes().filter_map(|note| if let Note::Issued { id } = note { Some(*id) } else { None })
}

/// The latest ids with one worker number.
#[derive(Clone, Default, Hash)]
pub(super) struct RecentIds {
    ids: VecDeque<Id>,
    largest_forgotten: Option<Id>,
}

impl RecentIds {
    /// Adds an id, and returns whether it is a duplicate, or `None` if it could be that of a forgotten one.
    pub(super) fn add(&mut self, id: Id) -> Option<bool> {
        let is_duplicate = self.ids.contains(&id);
        let is_certain = is_duplicate || Some(id) > self.largest_forgotten;
        self.ids.push_back(id);
        if self.ids.len() > REMEMBERED_IDS as usize {
            self.largest_forgotten = self.largest_forgotten.max(self.ids.pop_front());
        }
        is_certain.then_some(is_duplicate)
    }
}
