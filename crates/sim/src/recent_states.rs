//! A cache of the states that a run has most recently reconstructed.
//!
//! Playback, the panels and a lesson's goal each ask for a state near the cursor in every frame. Without the cache, each
//! request would replay from the last snapshot, which in a long run lies thousands of steps back.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The number of states that are kept: enough for the cursor of this frame and the last, and for a replay elsewhere.
const CAPACITY: usize = 4;

/// States with their step numbers, least recently used first.
pub(crate) struct RecentStates<T>(Mutex<Vec<(u64, Arc<T>)>>);

impl<T> RecentStates<T> {
    /// Returns the latest state after a step in `first..=last`.
    pub(crate) fn latest_in(&self, first: u64, last: u64) -> Option<Arc<T>> {
        let mut states = self.lock();
        let candidates = states.iter().enumerate().filter(|(_, (step, _))| (first..=last).contains(step));
        let (index, _) = candidates.max_by_key(|(_, (step, _))| *step)?;
        states[index..].rotate_left(1);
        states.last().map(|(_, state)| state.clone())
    }

    /// Adds the state after `step`, and evicts the least recently used one if the cache is full.
    pub(crate) fn insert(&self, step: u64, state: T) {
        let mut states = self.lock();
        states.retain(|(other, _)| *other != step);
        if states.len() == CAPACITY {
            states.remove(0);
        }
        states.push((step, Arc::new(state)));
    }

    /// Discards the states after later steps than `step`.
    pub(crate) fn discard_after(&mut self, step: u64) {
        self.lock().retain(|(other, _)| *other <= step);
    }

    fn lock(&self) -> MutexGuard<'_, Vec<(u64, Arc<T>)>> {
        // Every entry is valid on its own, so a panic cannot leave the list inconsistent.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> Default for RecentStates<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> Clone for RecentStates<T> {
    fn clone(&self) -> Self {
        Self(Mutex::new(self.lock().clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evicts_the_least_recently_used_state() {
        let mut states = RecentStates::default();
        for step in [10, 20, 30, 40] {
            states.insert(step, step);
        }
        assert_eq!(states.latest_in(0, 19).as_deref(), Some(&10));
        states.insert(50, 50);
        assert_eq!(states.latest_in(0, 29).as_deref(), Some(&10));
        assert_eq!(states.latest_in(11, 29), None);
        states.discard_after(40);
        assert_eq!(states.latest_in(0, 99).as_deref(), Some(&40));
    }
}
