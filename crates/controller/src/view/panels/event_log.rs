//! The lines of the event log that match a filter and are in view.

use std::sync::Arc;

use faultscope_framework::render::eventlog::Filter;
use faultscope_framework::run::session::Session;
use faultscope_sim::{ScheduledAction, SimConfig};

/// The number of extra lines rendered above and below the viewport.
const OVERSCAN_LINES: u64 = 8;

/// The number of steps on each side of the cursor that a filter covers if it must replay them.
pub const REPLAY_RADIUS_STEPS: u64 = 2_000;

/// The assumed line height until one has been measured.
pub const DEFAULT_ROW_HEIGHT_PX: f64 = 24.0;

/// The list's scroll position, height and row height, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// The scroll position.
    pub top: f64,
    /// The height of the list.
    pub height: f64,
    /// The height of one line.
    pub row_height: f64,
}

impl Default for Viewport {
    fn default() -> Self {
        Self { top: 0.0, height: 480.0, row_height: DEFAULT_ROW_HEIGHT_PX }
    }
}

/// A cache of the steps that match a filter, extended as the run grows.
#[derive(Default)]
pub struct FilterCache {
    config: Option<Arc<SimConfig>>,
    actions: Vec<ScheduledAction>,
    filter: Filter,
    hides_background: bool,
    /// The number of steps before those that have been examined.
    skipped: u64,
    /// The last step that has been examined.
    len: u64,
    /// The line of the cursor's step, if only the cursor keeps it from being hidden.
    cursor_line: Option<usize>,
    /// The matching steps, or `None` if all match.
    steps: Option<Vec<u64>>,
}

impl FilterCache {
    /// Adds the run's new steps, or starts again if the run or the filter changed.
    ///
    /// With `hides_background`, lists only the foreground steps around the cursor, and the cursor's own.
    pub fn update(&mut self, session: &Session, filter: &Filter, hides_background: bool) {
        let run = session.run();
        let cursor = session.step();
        let radius = if hides_background { REPLAY_RADIUS_STEPS } else { u64::MAX };
        let skipped = cursor.saturating_sub(radius);
        let last = cursor.saturating_add(radius).min(run.len());
        let is_same = self.config.as_ref().is_some_and(|config| Arc::ptr_eq(config, run.config()))
            && self.filter == *filter
            && self.hides_background == hides_background
            && self.skipped <= cursor.saturating_sub(radius / 2)
            && (skipped..=run.len()).contains(&self.len)
            && self.actions == run.actions();
        if !is_same {
            *self = Self {
                config: Some(run.config().clone()),
                actions: run.actions().to_vec(),
                filter: filter.clone(),
                hides_background,
                skipped,
                len: skipped,
                cursor_line: None,
                steps: (hides_background || filter.node.is_some() || filter.category.is_some())
                    .then(Vec::new),
            };
        }
        let first = self.len + 1;
        self.len = self.len.max(last);
        let Some(steps) = &mut self.steps else { return };
        let matches =
            |step: &u64| run.index().get(*step as usize - 1).is_some_and(|entry| filter.may_match(entry));
        if !hides_background {
            return steps.extend((first..=last).filter(matches));
        }
        if let Some(line) = self.cursor_line.take() {
            steps.remove(line);
        }
        if first <= last {
            steps.extend(session.foreground_steps(first, last).into_iter().filter(matches));
        }
        if cursor > 0
            && matches(&cursor)
            && let Err(line) = steps.binary_search(&cursor)
        {
            steps.insert(line, cursor);
            self.cursor_line = Some(line);
        }
    }

    /// Returns the number of matching steps.
    pub fn line_count(&self) -> u64 {
        self.steps.as_ref().map_or(self.len, |steps| steps.len() as u64)
    }

    /// Returns the steps of the zero-based lines `first..last`.
    pub fn steps(&self, first: u64, last: u64) -> Vec<u64> {
        match &self.steps {
            None => (first + 1..=last).collect(),
            Some(steps) => steps.get(first as usize..last as usize).unwrap_or_default().to_vec(),
        }
    }

    /// Returns the zero-based line of `step`, or of the last matching step before it.
    pub fn line_index(&self, step: u64) -> u64 {
        match &self.steps {
            None => step.saturating_sub(1),
            Some(steps) => (steps.partition_point(|&candidate| candidate <= step) as u64).saturating_sub(1),
        }
    }
}

/// Returns the half-open range of lines to render, including overscan.
pub fn visible_range(viewport: Viewport, length: u64) -> (u64, u64) {
    let first =
        ((viewport.top / viewport.row_height).max(0.0) as u64).saturating_sub(OVERSCAN_LINES).min(length);
    let count = (viewport.height / viewport.row_height).ceil().max(1.0) as u64 + 2 * OVERSCAN_LINES;
    (first, (first + count).min(length))
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_framework::render::eventlog::EventCategory;

    use super::*;

    #[test]
    fn heartbeats_are_hidden_except_at_the_cursor() {
        let mut session = faultscope_catalogue::open("raft:basic;r1;s7;clients=0;t9000").unwrap();
        let mut cache = FilterCache::default();
        for cursor in [9_000, 8_999, 500, 501] {
            session.seek_step(cursor);
            cache.update(&session, &Filter::default(), true);
            let (election, later): (Vec<_>, Vec<_>) =
                cache.steps(0, cache.line_count()).into_iter().partition(|step| *step < 100);
            assert_eq!((election.len() > 12, later), (cursor < REPLAY_RADIUS_STEPS, vec![cursor]));
        }
    }

    #[test]
    fn visible_range_is_bounded_by_viewport() {
        let viewport = Viewport { top: 24_000.0, height: 240.0, row_height: 24.0 };
        assert_eq!(visible_range(viewport, 1_000_000), (992, 1_018));
        assert_eq!(visible_range(Viewport { top: 0.0, ..viewport }, 5), (0, 5));
        assert_eq!(visible_range(viewport, 0), (0, 0));
        assert_eq!(visible_range(Viewport { top: 1e12, ..viewport }, 10), (10, 10));
    }

    #[test]
    fn step_maps_to_its_line_or_previous_match() {
        let cache = FilterCache { len: 99, steps: Some(vec![3, 7, 20]), ..FilterCache::default() };
        assert_eq!([1, 3, 8, 20, 99].map(|step| cache.line_index(step)), [0, 0, 1, 2, 2]);
        assert_eq!(cache.steps(1, 3), [7, 20]);
        assert_eq!(cache.steps(1, 9), [] as [u64; 0]);
        assert_eq!(FilterCache { len: 9, ..FilterCache::default() }.steps(2, 4), [3, 4]);
    }

    #[test]
    fn cache_grows_with_run_and_resets_on_change() {
        let mut session = faultscope_catalogue::open("raft:basic;r1;s7").unwrap();
        let filter = Filter { category: Some(EventCategory::Timers), ..Filter::default() };
        let mut cache = FilterCache::default();
        cache.update(&session, &filter, false);
        let initial_len = cache.line_count();
        session.play_ahead(5_000_000, 100_000);
        cache.update(&session, &filter, false);
        assert!(cache.line_count() > initial_len);
        let mut fresh = FilterCache::default();
        fresh.update(&session, &filter, false);
        assert_eq!(cache.steps, fresh.steps);
        session.seek_step(30);
        session.apply_action(faultscope_sim::Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
        cache.update(&session, &filter, false);
        let mut fresh = FilterCache::default();
        fresh.update(&session, &filter, false);
        assert_eq!(cache.steps, fresh.steps, "changing the actions should invalidate the cache");
        cache.update(&session, &Filter::default(), false);
        assert_eq!(cache.line_count(), session.len());
    }
}
